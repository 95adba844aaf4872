package io.gramme.cli.api;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.gramme.cli.ClosedPort;
import io.gramme.cli.FakeNode;
import io.gramme.cli.InProcessCli;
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
    private static final String N1_ID = "c1";
    private static final String N2_ID = "c2";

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

    /** @param adminAddresses the admin addresses that the two nodes advertise */
    private void stubCluster(String... adminAddresses) {
        List<String> members = new ArrayList<>();
        for (int i = 0; i < adminAddresses.length; i++) {
            members.add("{\"name\":\"n%d\",\"id\":\"c%d\",\"state\":\"alive\",\"data\":\"%s\",\"admin\":\"%s\"}"
                    .formatted(i + 1, i + 1, i == 0 ? n1.address() : n2.address(), adminAddresses[i]));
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

    private InProcessCli.Result run(String... args) {
        List<String> allArgs = new ArrayList<>(Arrays.asList(args));
        allArgs.addAll(List.of("-e", n1.address()));
        return InProcessCli.run(allArgs);
    }

    @Test
    void statusDoesNotWaitForAMemberThatNeverResponds() {
        stubCluster(n1.address(), n2.address());
        n1.on("GET /v1/admin/hints", 200, Map.of(), "{\"pending\":7}").makeUnreachable(N2_ID);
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
        stubCluster(n1.address(), n2.address());
        n1.on("GET /v1/admin/cluster", 200, Map.of(), members.formatted(n1.address(), n2.address()));
        assertThat(run("cluster", "status").out()).containsPattern("n2 +alive .* -\n");
        assertThat(n1.requests).noneMatch(request -> request.node().equals(N2_ID));
        assertThat(n2.requests).isEmpty();
    }

    private static List<String> postRequests(FakeNode node) {
        return node.requests.stream()
                .filter(request -> request.line().startsWith("POST "))
                .map(request -> request.line() + " for " + request.node())
                .toList();
    }

    @Test
    void namesTheTargetNodeIfNodesShareAnAdminAddress() {
        stubCluster(n1.address(), n1.address());
        assertThat(run("node", "drain", "n2").code()).isZero();
        assertThat(postRequests(n1)).containsExactly("POST /v1/admin/drain for " + N2_ID);
    }

    @Test
    void aCommandForAllNodesAddressesEachOnce() {
        stubCluster(n1.address(), n1.address());
        assertThat(run("repair", "start").code()).isZero();
        assertThat(postRequests(n1))
                .containsExactly("POST /v1/admin/repair for " + N1_ID, "POST /v1/admin/repair for " + N2_ID);
    }

    @Test
    void anOlderReleaseGetsNoCommandForAnotherNode() {
        n1.disableForwarding();
        stubCluster(n1.address(), n1.address());
        InProcessCli.Result result = run("node", "drain", "n2");
        assertThat(result.code()).isEqualTo(ExitCodes.UNAVAILABLE);
        assertThat(result.err())
                .contains("n2 is not reachable from here")
                .contains("older release")
                .contains("n1 responds at its admin address")
                .contains("run the CLI on the machine of n2");
        assertThat(postRequests(n1)).isEmpty();
    }

    @Test
    void anOlderReleaseIsContactedDirectlyOnceItReportsItsName() {
        n1.disableForwarding();
        n2.disableForwarding();
        stubCluster(n1.address(), n2.address());
        assertThat(run("node", "drain", "n2").code()).isZero();
        assertThat(postRequests(n1)).isEmpty();
        assertThat(postRequests(n2)).containsExactly("POST /v1/admin/drain for ");
    }

    @Test
    void oneOlderNodeAmongNewerOnesIsContactedDirectly() {
        n2.disableForwarding();
        stubCluster(n1.address(), n2.address());
        n1.on("GET /version", 501, Map.of(), "{\"type\":\"x/older-release\",\"detail\":\"n2 runs an older release\"}");
        assertThat(run("node", "drain", "n2").code()).isZero();
        assertThat(postRequests(n1)).isEmpty();
        assertThat(postRequests(n2)).containsExactly("POST /v1/admin/drain for ");
    }

    @Test
    void anotherClusterAtTheSameAddressIsNotTouched() {
        stubCluster(n2.address(), n2.address());
        n2.on("GET /version", 404, Map.of(), "{\"type\":\"x/no-such-member\",\"detail\":\"there is no node c2\"}");
        InProcessCli.Result result = run("node", "drain", "n2");
        assertThat(result.code()).isEqualTo(ExitCodes.UNAVAILABLE);
        assertThat(result.err()).contains("a different cluster");
        assertThat(postRequests(n2)).isEmpty();
    }

    private void serveOnlyData() {
        List.of(n1, n2).forEach(node -> node.on("GET /version", 404, Map.of(), "{}"));
    }

    @Test
    void staysBehindAnEndpointThatIsAForwardedAdminPort() {
        stubCluster(n2.address(), n2.address());
        String ring = "{'members':[{'name':'n2','id':'c2','state':'alive','data':'%1$s','admin':'%1$s'}]}";
        n1.on("GET /v1/ring", 200, Map.of(), ring.formatted(n2.address()).replace('\'', '"'));
        assertThat(run("node", "drain", "n2").code()).isZero();
        assertThat(postRequests(n1)).containsExactly("POST /v1/admin/drain for " + N2_ID);
        assertThat(n2.requests).isEmpty();
    }

    @Test
    void reportsThatNoAdminAddressIsReachable() {
        stubCluster(ClosedPort.ADDRESS, ClosedPort.ADDRESS);
        serveOnlyData();
        InProcessCli.Result result = run("node", "drain", "n2");
        assertThat(result.code()).isEqualTo(ExitCodes.UNAVAILABLE);
        assertThat(result.err())
                .contains("no admin address of the cluster can be reached from here: http://" + ClosedPort.ADDRESS)
                .contains("--admin");
    }

    @Test
    void waitFromAnotherMachineUsesTheDataPorts() {
        stubCluster(ClosedPort.ADDRESS, ClosedPort.ADDRESS);
        serveOnlyData();
        assertThat(run("cluster", "wait", "--timeout", "1m").code()).isZero();
        n2.on("GET /v1/ring", 503, Map.of(), "{\"type\":\"x/starting\",\"detail\":\"no ring yet\"}");
        InProcessCli.Result result = run("cluster", "wait", "--timeout", "100ms");
        assertThat(result.code()).isEqualTo(ExitCodes.UNHEALTHY);
        assertThat(result.err()).contains("n2 is not serving yet: starting: no ring yet");
    }

    @Test
    void oneAdminAddressThatCanBeReachedIsEnough() {
        stubCluster(ClosedPort.ADDRESS, n1.address());
        assertThat(run("node", "drain", "n1").code()).isZero();
        assertThat(postRequests(n1)).containsExactly("POST /v1/admin/drain for " + N1_ID);
    }
}
