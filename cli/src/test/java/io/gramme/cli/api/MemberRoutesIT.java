package io.gramme.cli.api;

import static org.assertj.core.api.Assertions.assertThat;

import io.gramme.cli.FakeNode;
import io.gramme.cli.InProcessCli;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Where an import writes. With {@code --outstanding=1} it sends single requests, and otherwise batches. */
class MemberRoutesIT {
    private static final String RING = "GET /v1/ring";
    private static final String PROBE = "OPTIONS /v1/ring";

    @TempDir
    Path dir;

    private FakeNode endpoint;
    private FakeNode advertised;

    @BeforeEach
    void start() throws IOException {
        System.setProperty("gramme.dir", dir.toString());
        endpoint = new FakeNode();
        advertised = new FakeNode();
        for (FakeNode node : List.of(endpoint, advertised)) {
            node.on(PROBE, 204, Map.of("Gramme-Cluster", "ours"), "")
                    .on("POST /v1/batch", 200, Map.of(), "{\"results\":[{\"status\":204}]}")
                    .on("PUT /v1/kv/b/1", 204, Map.of(), "");
        }
    }

    @AfterEach
    void stop() {
        endpoint.close();
        advertised.close();
        System.clearProperty("gramme.dir");
    }

    /** The first member owns every key. */
    private void listMembers(FakeNode... members) {
        String ring = IntStream.range(0, members.length)
                .mapToObj(i ->
                        "{'index':%d,'state':'alive','data':'%2$s','admin':'%2$s'}".formatted(i, members[i].address()))
                .collect(Collectors.joining(",", "{'cluster':'ours','epoch':'2.1','rows':[[0]],'members':[", "]}"))
                .replace('\'', '"');
        endpoint.on(RING, 200, Map.of(), ring);
        advertised.on(RING, 200, Map.of(), ring);
    }

    private void importOneRecord(int outstanding) throws IOException {
        Path file = Files.writeString(dir.resolve("input"), "{\"id\":1}\n");
        String options = " --bucket=b --key-field=id --token=t --outstanding=" + outstanding;
        InProcessCli.Result result =
                InProcessCli.run(List.of(("import " + file + options + " -e " + endpoint.address()).split(" ", -1)));
        assertThat(result.code()).as(result.err()).isZero();
    }

    private static List<FakeNode.Request> writes(FakeNode node) {
        return node.requests.stream()
                .filter(request -> request.line().matches("(PUT|POST) .*"))
                .toList();
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 64})
    void staysBehindAnEndpointThatIsNoMember(int outstanding) throws IOException {
        listMembers(advertised);
        importOneRecord(outstanding);
        assertThat(advertised.requests).isEmpty();
        assertThat(writes(endpoint))
                .singleElement()
                .satisfies(write -> assertThat(write.headers()).containsEntry("Gramme-Cluster", "ours"));
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 64})
    void sendsNeitherTokenNorWriteToAnotherClusterAtAMembersAddress(int outstanding) throws IOException {
        listMembers(advertised, endpoint);
        advertised.on(PROBE, 421, Map.of(), "{\"type\":\"x/wrong-cluster\"}");
        importOneRecord(outstanding);
        assertThat(writes(advertised)).isEmpty();
        assertThat(writes(endpoint)).hasSize(1);
        assertThat(advertised.requests).noneMatch(request -> request.headers().containsKey("Authorization"));
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 64})
    void returnsToTheEndpointIfAMemberRefusesTheCredentials(int outstanding) throws IOException {
        listMembers(advertised, endpoint);
        advertised.on("HEAD /v1/ring", 401, Map.of(), "");
        importOneRecord(outstanding);
        assertThat(writes(advertised)).isEmpty();
    }

    @Test
    void sendsNoWriteToTheOriginalOfARestoredCopy() throws IOException {
        listMembers(advertised, endpoint);
        advertised.on(PROBE, 204, Map.of("Gramme-Cluster", "ours", "Gramme-Ring-Epoch", "7"), "");
        importOneRecord(64);
        assertThat(writes(advertised)).isEmpty();
    }

    @Test
    void sendsNoTokenToAnotherClusterAtAnAdminAddress() {
        listMembers(advertised);
        advertised.on(PROBE, 421, Map.of(), "{\"type\":\"x/wrong-cluster\"}");

        InProcessCli.Result result =
                InProcessCli.run(List.of("cluster", "status", "--token=t", "-e", endpoint.address()));

        assertThat(result.err()).contains("belongs to another cluster", "--admin");
        assertThat(advertised.requests)
                .isNotEmpty()
                .noneMatch(request -> request.headers().containsKey("Authorization"));
    }

    /** Only a recovery gives the cluster itself a new term, and then its endpoints have that term too. */
    @ParameterizedTest
    @CsvSource({"2.1,false", "3.1,true"})
    void usesAMemberInANewerTermOnlyIfTheEndpointHasReachedIt(String epoch, boolean isUsed) throws IOException {
        listMembers(advertised, endpoint);
        advertised.on(PROBE, 204, Map.of("Gramme-Cluster", "ours", "Gramme-Ring-Epoch", "3.1"), "");
        endpoint.on(PROBE, 204, Map.of("Gramme-Cluster", "ours", "Gramme-Ring-Epoch", epoch), "");
        importOneRecord(64);
        assertThat(writes(advertised)).hasSize(isUsed ? 1 : 0);
    }

    @Test
    void aSingleRequestLeavesAnEndpointThatIsCutOff() {
        endpoint.on("PUT /v1/kv/b/1", 503, Map.of(), "{\"type\":\"x/not-enough-replicas\",\"outcome\":\"none\"}");

        InProcessCli.Result result =
                InProcessCli.run(List.of("put", "b/1", "v", "-e", endpoint.address() + "," + advertised.address()));

        assertThat(result.code()).as(result.err()).isZero();
        assertThat(writes(advertised)).hasSize(1);
    }

    @Test
    void writesToAConfirmedOwner() throws IOException {
        listMembers(advertised, endpoint);
        importOneRecord(64);
        assertThat(writes(advertised)).hasSize(1);
    }
}
