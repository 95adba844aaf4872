package io.gramme.cli.api;

import static org.assertj.core.api.Assertions.assertThat;

import io.gramme.cli.FakeNode;
import io.gramme.cli.InProcessCli;
import io.gramme.cli.InProcessCli.Result;
import io.gramme.cli.command.ExitCodes;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** How a profile with one endpoint follows the ring. Each node returns its own name as the value of a key. */
class KnownMembersIT {
    private static final String READ = "GET /v1/kv/b/k";

    @TempDir
    Path dir;

    private Properties previousProperties;
    private FakeNode founder;
    private FakeNode second;
    private FakeNode third;

    @BeforeEach
    void start() throws IOException {
        previousProperties = (Properties) System.getProperties().clone();
        System.setProperty("gramme.dir", dir.toString());
        founder = new FakeNode().on(READ, 200, Map.of(), "founder");
        second = new FakeNode().on(READ, 200, Map.of(), "second");
        third = new FakeNode().on(READ, 200, Map.of(), "third");
        run("profile", "set", "shop", "endpoints=" + founder.address());
        run("profile", "use", "shop");
    }

    @AfterEach
    void stop() {
        System.setProperties(previousProperties);
        List.of(founder, second, third).forEach(FakeNode::close);
    }

    private static Result run(String... args) {
        return InProcessCli.runWithoutReadTimeouts(List.of(args));
    }

    private static String read() {
        return run("get", "b/k").out().strip();
    }

    private static void serveRing(FakeNode node, String cluster, FakeNode... members) {
        List<String> entries = Stream.of(members)
                .map(member -> "{'state':'alive','data':'%1$s','admin':'%1$s'}".formatted(member.address()))
                .toList();
        String ring = "{'cluster':'%s','members':%s}".formatted(cluster, entries);
        node.on("OPTIONS /v1/ring", 204, Map.of("Gramme-Cluster", cluster), "");
        node.on("GET /v1/ring", 200, Map.of(), ring.replace('\'', '"'));
    }

    /** Unlike closing it, this keeps other tests from taking its port. */
    private static void takeDown(FakeNode node) {
        for (String request : List.of("GET /v1/ring", READ)) {
            node.on(request, 503, Map.of(), "{\"type\":\"x/starting\"}");
        }
    }

    private void replaceFounderWithSecond() {
        serveRing(founder, "ours", founder, second);
        assertThat(read()).isEqualTo("founder");
        takeDown(founder);
        serveRing(second, "ours", second, third);
    }

    @Test
    void followsSuccessiveReplacementsAndLeavesTheDepartedEndpointAlone() {
        replaceFounderWithSecond();
        assertThat(read()).isEqualTo("second");

        takeDown(second);
        serveRing(third, "ours", third);
        founder.requests.clear();

        assertThat(read()).isEqualTo("third");
        assertThat(founder.requests).isEmpty();
    }

    @Test
    void sendsNeitherTokenNorCommandToAnotherClusterAtARecordedAddress() {
        replaceFounderWithSecond();
        serveRing(second, "theirs", second);

        assertThat(run("get", "b/k", "--token", "secret").code()).isEqualTo(ExitCodes.UNAVAILABLE);
        assertThat(second.requests).extracting(FakeNode.Request::line).containsExactly("OPTIONS /v1/ring");
        assertThat(second.requests.get(0).headers())
                .doesNotContainKey("Authorization")
                .containsEntry("Gramme-Cluster", "ours");
    }

    @ParameterizedTest
    @CsvSource({"unknown,1", "alive,2.1"})
    void neverLeadsFromARestoredCopyToItsOriginal(String state, String epoch) {
        serveRing(second, "ours", second);
        second.on("OPTIONS /v1/ring", 204, Map.of("Gramme-Cluster", "ours", "Gramme-Ring-Epoch", "1"), "");
        serveRingOfFounder(state, epoch);
        assertThat(read()).isEqualTo("founder");
        takeDown(founder);

        assertThat(run("get", "b/k").code()).isEqualTo(ExitCodes.UNAVAILABLE);
    }

    @ParameterizedTest
    @CsvSource({"dead,not-enough-replicas", "alive,quorum-failed"})
    void readsFromTheOthersIfTheEndpointIsCutOff(String state, String problem) {
        serveRing(second, "ours", founder, second);
        serveRingOfFounder(state, "1");
        founder.on(READ, 503, Map.of(), "{\"type\":\"x/" + problem + "\",\"outcome\":\"none\"}");

        assertThat(read()).isEqualTo("second");
    }

    private void serveRingOfFounder(String stateOfSecond, String epoch) {
        serveRing(founder, "ours");
        String ring =
                "{'cluster':'ours','epoch':'%s','members':[{'state':'alive','data':'%s'},{'state':'%s','data':'%s'}]}"
                        .formatted(epoch, founder.address(), stateOfSecond, second.address());
        founder.on("GET /v1/ring", 200, Map.of(), ring.replace('\'', '"'));
    }

    @Test
    void leavesADepartedEndpointThatHasPassedToAnotherCluster() {
        replaceFounderWithSecond();
        serveRing(founder.on(READ, 200, Map.of(), "stranger"), "theirs", founder);
        founder.on("OPTIONS /v1/ring", 421, Map.of(), "{}").requests.clear();

        assertThat(read()).isEqualTo("second");
        assertThat(founder.requests).extracting(FakeNode.Request::line).containsExactly("OPTIONS /v1/ring");
    }

    @Test
    void failsIfTheOnlyEndpointLeadsToAnotherClusterWhileAMemberResponds() throws IOException {
        replaceFounderWithSecond();
        serveRing(founder.on(READ, 200, Map.of(), "new"), "theirs", founder);
        founder.on("OPTIONS /v1/ring", 421, Map.of(), "{}");
        serveRing(second, "ours", founder, second);

        Result result = run("get", "b/k");

        assertThat(result.code()).isEqualTo(ExitCodes.UNAVAILABLE);
        assertThat(result.err()).contains("wrong-cluster");
        assertThat(run("node", "drain").err()).contains("wrong-cluster");
        Files.delete(Path.of(result.err().replaceFirst("(?s).*delete (.*?);.*", "$1")));
        assertThat(read()).isEqualTo("new");
    }

    @Test
    void followsTheRingFromTheNameOfAMember() {
        run(
                "profile",
                "set",
                "shop",
                "endpoints=" + founder.address().toString().replace("127.0.0.1", "localhost"));
        replaceFounderWithSecond();

        assertThat(read()).isEqualTo("second");
    }

    @Test
    void skipsAnAddressThatReturnsNoRing() {
        replaceFounderWithSecond();
        assertThat(read()).isEqualTo("second");
        second.on("GET /v1/ring", 200, Map.of(), "<html>");
        serveRing(third, "ours", third);

        assertThat(read()).isEqualTo("third");
    }

    @Test
    void neverBypassesALoadBalancer() {
        serveRing(founder, "ours", second, third);
        serveRing(second, "ours", second, third);
        assertThat(read()).isEqualTo("founder");
        takeDown(founder);

        assertThat(run("get", "b/k").code()).isEqualTo(ExitCodes.UNAVAILABLE);
        assertThat(second.requests).isEmpty();
    }

    @Test
    void explicitEndpointsMeanOnlyThoseNodes() {
        replaceFounderWithSecond();

        assertThat(run("get", "b/k", "-e", founder.address()).code()).isEqualTo(ExitCodes.UNAVAILABLE);
        assertThat(second.requests).isEmpty();
    }

    @Test
    void drainWithoutANameDoesNotDrainARecordedMember() {
        replaceFounderWithSecond();
        assertThat(read()).isEqualTo("second");
        second.requests.clear();

        assertThat(run("node", "drain").code()).isEqualTo(ExitCodes.UNAVAILABLE);
        assertThat(second.requests).allMatch(request -> request.line().endsWith(" /v1/ring"));
    }

    @Test
    void adoptsAClusterThatWasRebuiltAtTheEndpoint() {
        replaceFounderWithSecond();
        assertThat(read()).isEqualTo("second");
        List.of(second, third).forEach(KnownMembersIT::takeDown);
        serveRing(founder.on(READ, 200, Map.of(), "rebuilt"), "new", founder);
        founder.on("OPTIONS /v1/ring", 421, Map.of(), "{}");

        assertThat(read()).isEqualTo("rebuilt");
    }

    @Test
    void reportsThatARecordedMemberRefusesTheCredentials() {
        replaceFounderWithSecond();
        for (String request : List.of("GET /v1/ring", READ)) {
            second.on(request, 401, Map.of(), "{\"type\":\"x/unauthorized\"}");
        }

        assertThat(run("get", "b/k").code()).isEqualTo(ExitCodes.AUTH);
    }

    @Test
    void worksIfTheMembersCannotBeSaved() throws IOException {
        Files.createFile(dir.resolve("members"));
        serveRing(founder, "ours", founder, second);

        assertThat(read()).isEqualTo("founder");
    }
}
