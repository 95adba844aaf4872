package io.gramme.cli.api;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.gramme.cli.ClosedPort;
import io.gramme.cli.FakeNode;
import io.gramme.cli.InProcess;
import io.gramme.cli.command.ExitCodes;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * A request for one node reaches that node or none, even if every node advertises 127.0.0.1:7071 as its admin address.
 */
class NodeSelectionIT {
    private static final String FIRST = "c1";
    private static final String SECOND = "c2";

    @TempDir
    Path home;

    private FakeNode n1;
    private FakeNode n2;

    @BeforeEach
    void start() throws IOException {
        System.setProperty("gramme.dir", home.toString());
        n1 = new FakeNode();
        n2 = new FakeNode();
    }

    @AfterEach
    void stop() {
        System.clearProperty("gramme.dir");
        n1.close();
        n2.close();
    }

    /** @param admins the admin addresses that the two nodes advertise */
    private void cluster(String... admins) {
        List<String> members = new ArrayList<>();
        for (int i = 0; i < admins.length; i++) {
            members.add("{\"name\":\"n%d\",\"id\":\"c%d\",\"state\":\"alive\",\"data\":\"%s\",\"admin\":\"%s\"}"
                    .formatted(i + 1, i + 1, i == 0 ? n1.address() : n2.address(), admins[i]));
        }
        String document = "{\"node\":\"%s\",\"healthy\":true,\"members\":[" + String.join(",", members) + "]}";
        for (FakeNode node : List.of(n1, n2)) {
            String name = node == n1 ? "n1" : "n2";
            node.on("GET /v1/ring", 200, Map.of(), document.formatted(name));
            node.on("GET /v1/admin/cluster", 200, Map.of(), document.formatted(name));
            node.on("GET /version", 200, Map.of(), "{}");
            for (String route : List.of("drain", "repair")) {
                node.on("POST /v1/admin/" + route, 200, Map.of(), "{\"state\":\"done\"}");
            }
        }
    }

    private InProcess.Ran run(String... args) {
        List<String> all = new ArrayList<>(Arrays.asList(args));
        all.addAll(List.of("-e", n1.address()));
        return InProcess.run(all);
    }

    @Test
    void statusDoesNotWaitForAMemberThatNeverResponds() {
        cluster(n1.address(), n2.address());
        n1.on("GET /v1/admin/hints", 200, Map.of(), "{\"pending\":7}").cutFrom(SECOND);
        // The request to n2 outlasts this test. The command omits n1's count too if that takes more than a second.
        await().atMost(Duration.ofMinutes(1))
                .untilAsserted(() -> assertThat(
                                run("cluster", "status", "--timeout", "1h").out())
                        .containsPattern("n1 +alive .* 7\n")
                        .containsPattern("n2 +alive .* -\n"));
    }

    @Test
    void statusDoesNotQueryAnUnreachableMember() {
        String members = "{\"members\":[{\"name\":\"n1\",\"id\":\"c1\",\"state\":\"alive\",\"data\":\"%1$s\","
                + "\"admin\":\"%1$s\"},{\"name\":\"n2\",\"id\":\"c2\",\"state\":\"alive\",\"reachable\":false,"
                + "\"data\":\"%2$s\",\"admin\":\"%2$s\"}]}";
        cluster(n1.address(), n2.address());
        n1.on("GET /v1/admin/cluster", 200, Map.of(), members.formatted(n1.address(), n2.address()));
        assertThat(run("cluster", "status").out()).containsPattern("n2 +alive .* -\n");
        assertThat(n1.requests).noneMatch(request -> request.node().equals(SECOND));
        assertThat(n2.requests).isEmpty();
    }

    private static List<String> changes(FakeNode node) {
        return node.requests.stream()
                .filter(request -> request.line().startsWith("POST "))
                .map(request -> request.line() + " for " + request.node())
                .toList();
    }

    @Test
    void aNodeOfTheSameAdminAddressIsNamedInTheRequest() {
        cluster(n1.address(), n1.address());
        assertThat(run("node", "drain", "n2").code()).isZero();
        assertThat(changes(n1)).containsExactly("POST /v1/admin/drain for " + SECOND);
    }

    @Test
    void aCommandForAllNodesAddressesEachOnce() {
        cluster(n1.address(), n1.address());
        assertThat(run("repair", "start").code()).isZero();
        assertThat(changes(n1))
                .containsExactly("POST /v1/admin/repair for " + FIRST, "POST /v1/admin/repair for " + SECOND);
    }

    @Test
    void anOlderReleaseGetsNoCommandForAnotherNode() {
        n1.older();
        cluster(n1.address(), n1.address());
        InProcess.Ran ran = run("node", "drain", "n2");
        assertThat(ran.code()).isEqualTo(ExitCodes.UNAVAILABLE);
        assertThat(ran.err())
                .contains("n2 is not reachable from here")
                .contains("older release")
                .contains("n1 responds at its admin address")
                .contains("run the CLI on the machine of n2");
        assertThat(changes(n1)).isEmpty();
    }

    @Test
    void anOlderReleaseIsContactedDirectlyOnceItReportsItsName() {
        n1.older();
        n2.older();
        cluster(n1.address(), n2.address());
        assertThat(run("node", "drain", "n2").code()).isZero();
        assertThat(changes(n1)).isEmpty();
        assertThat(changes(n2)).containsExactly("POST /v1/admin/drain for ");
    }

    @Test
    void oneOlderNodeAmongNewerOnesIsContactedDirectly() {
        n2.older();
        cluster(n1.address(), n2.address());
        n1.on("GET /version", 501, Map.of(), "{\"type\":\"x/older-release\",\"detail\":\"n2 runs an older release\"}");
        assertThat(run("node", "drain", "n2").code()).isZero();
        assertThat(changes(n1)).isEmpty();
        assertThat(changes(n2)).containsExactly("POST /v1/admin/drain for ");
    }

    @Test
    void anotherClusterAtTheSameAddressIsNotTouched() {
        cluster(n2.address(), n2.address());
        n2.on("GET /version", 404, Map.of(), "{\"type\":\"x/no-such-member\",\"detail\":\"there is no node c2\"}");
        InProcess.Ran ran = run("node", "drain", "n2");
        assertThat(ran.code()).isEqualTo(ExitCodes.UNAVAILABLE);
        assertThat(ran.err()).contains("a different cluster");
        assertThat(changes(n2)).isEmpty();
    }

    @Test
    void reportsThatNoAdminAddressIsReachable() {
        cluster(ClosedPort.ADDRESS, ClosedPort.ADDRESS);
        InProcess.Ran ran = run("node", "drain", "n2");
        assertThat(ran.code()).isEqualTo(ExitCodes.UNAVAILABLE);
        assertThat(ran.err())
                .contains("no admin address of the cluster can be reached from here: " + ClosedPort.ADDRESS)
                .contains("--admin");
    }

    @Test
    void waitFromAnotherMachineUsesTheDataPorts() {
        cluster(ClosedPort.ADDRESS, ClosedPort.ADDRESS);
        assertThat(run("cluster", "wait", "--timeout", "1m").code()).isZero();
        n2.on("GET /v1/ring", 503, Map.of(), "{\"type\":\"x/starting\",\"detail\":\"no ring yet\"}");
        InProcess.Ran ran = run("cluster", "wait", "--timeout", "100ms");
        assertThat(ran.code()).isEqualTo(ExitCodes.UNHEALTHY);
        assertThat(ran.err()).contains("n2 is not serving yet: starting: no ring yet");
    }

    @Test
    void oneAdminAddressThatCanBeReachedIsEnough() {
        cluster(ClosedPort.ADDRESS, n1.address());
        assertThat(run("node", "drain", "n1").code()).isZero();
        assertThat(changes(n1)).containsExactly("POST /v1/admin/drain for " + FIRST);
    }
}
