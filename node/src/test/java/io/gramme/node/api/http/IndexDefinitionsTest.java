package io.gramme.node.api.http;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.gramme.common.bytes.ByteSink;
import io.gramme.node.base.runtime.sim.SimFiles;
import io.gramme.node.cluster.transport.FindMessage.IndexesPush;
import io.gramme.node.cluster.transport.FindMessage.IndexesReply;
import io.gramme.node.store.terms.IndexSpec;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The replication of index definitions under faults. A find must be complete or fail. */
@Tag("full")
class IndexDefinitionsTest {
    private static final String INDEX = "/v1/indexes/b/i";
    private static final List<Integer> NODES = List.of(0, 1, 2);

    private final SimHttpCluster cluster = SimHttpCluster.start(3);

    private SimHttpClient client(int node) {
        return new SimHttpClient(cluster.data(node));
    }

    private static String define(String name, String field) {
        return "PUT /v1/indexes/b/" + name + " {\"fields\":[\"" + field + "\"]}";
    }

    private void putKeys() {
        client(0).expect(204, "PUT /v1/kv/b/x?w=3 {\"a\":1}");
        client(0).expect(204, "PUT /v1/kv/b/y?w=3 {\"a\":2,\"b\":1}");
        client(0).expect(204, "PUT /v1/kv/b/z?w=3 {\"b\":0}");
    }

    /** Returns the keys of the first page, or the type of the problem. */
    private String find(int node, String query) {
        Response response = cluster.data(node).get("/v1/find/b/i" + query);
        return response.status() == 200
                ? String.join("", response.json().findValuesAsText("key"))
                : response.problemType();
    }

    private void awaitBuilt() {
        for (int node : NODES) {
            cluster.await(
                    "all nodes have built the indexes",
                    () -> cluster.data(node).get("/v1/indexes/b").json().path("indexes"),
                    all -> !all.isEmpty()
                            && all.findValues("pendingNodes").stream().allMatch(JsonNode::isEmpty));
        }
    }

    @Test
    void theNewerOfTwoDefinitionsAcrossACutWins() {
        putKeys();
        cluster.nodes().isolate(2);
        assertThat(client(0).expect(201, define("i", "/a")).text()).contains("n3");
        client(2).expect(201, define("i", "/b"));
        cluster.await("the majority finds by its field", () -> find(1, ""), "xy"::equals);
        assertThat(cluster.data(2).get("/v1/find/b/i").status()).isGreaterThanOrEqualTo(503);

        cluster.nodes().heal();
        cluster.await(
                "all nodes find by the newer field",
                () -> {
                    List<String> results =
                            NODES.stream().map(node -> find(node, "")).toList();
                    assertThat(results).allMatch(result -> result.matches("xy|zy|\\w+-[\\w-]+"));
                    return results;
                },
                List.of("zy", "zy", "zy")::equals);
    }

    @Test
    void aNodeThatWasDownDoesNotBringADroppedIndexBack() {
        putKeys();
        client(0).expect(201, define("i", "/a"));
        awaitBuilt();
        cluster.nodes().kill(2);
        client(0).expect(200, "DELETE " + INDEX);
        client(0).expect(204, "PUT /v1/kv/b/w {\"a\":0}");
        cluster.startNodes(2);
        assertThat(NODES).map(node -> find(node, "")).containsOnly("no-such-index");
        assertThat(hasBuilt(2)).isFalse();

        client(2).expect(201, define("i", "/a"));
        awaitBuilt();
        assertThat(NODES).map(node -> find(node, "")).containsOnly("wxy");
    }

    private boolean hasBuilt(int node) {
        long id = new IndexSpec(new byte[] {'b'}, List.of("/a")).id();
        return Objects.requireNonNull(cluster.node(node).records(0))
                .storage()
                .terms()
                .isReady(0, id);
    }

    @Test
    void aNodeThatLostItsDefinitionsKeepsItsIndexesUntilItHasFetchedThem() throws IOException {
        putKeys();
        client(0).expect(201, define("i", "/a"));
        awaitBuilt();
        cluster.nodes().kill(2);
        cluster.nodes().disk(2).delete("meta/indexes");
        cluster.nodes().isolate(2);
        cluster.startWithoutWaiting(2);
        cluster.run(Duration.ofSeconds(10));
        assertThat(hasBuilt(2)).isTrue();

        cluster.nodes().heal();
        cluster.await("the node has the definition", () -> find(2, ""), "xy"::equals);
    }

    @Test
    void anIndexFindsMergedValuesOnceItsBucketMerges() {
        client(0).expect(201, "PUT " + INDEX + " {\"fields\":[\"/a\",\"/b\"]}");
        client(0).expect(204, "PUT /v1/kv/b/k?w=3 {\"a\":1}");
        client(1).expect(204, "PUT /v1/kv/b/k?w=3 {\"b\":2}");
        awaitBuilt();
        assertThat(List.of(find(2, "?eq=%5B1,null%5D"), find(2, "?eq=%5B1,2%5D")))
                .containsExactly("k", "");
        client(0).expect(201, "PUT /v1/buckets/b?discardSiblings=true {\"siblings\":\"merge\"}");
        assertThat(client(2).expect(200, "GET /v1/kv/b/k").text()).isEqualTo("{\"a\":1,\"b\":2}");
        assertThat(List.of(find(2, "?eq=%5B1,null%5D"), find(2, "?eq=%5B1,2%5D")))
                .containsExactly("", "k");
    }

    @Test
    void creationsAcrossACutMayExceedTheLimitOfABucket() {
        putKeys();
        cluster.nodes().isolate(2);
        client(2).expect(201, define("i", "/a"));
        for (int i = 0; i < 8; i++) {
            client(0).expect(201, define("other" + i, "/f" + i));
        }
        cluster.nodes().heal();
        cluster.await("the majority finds by the ninth index", () -> find(0, ""), "xy"::equals);
        awaitBuilt();
        assertThat(cluster.data(2).get("/v1/indexes/b").json().path("indexes")).hasSize(9);
        client(1).expect(409, define("tenth", "/b"));
    }

    private void replaceAllCopiesInTransit(byte[] body) {
        cluster.nodes()
                .intercept((node, message) -> message instanceof IndexesPush
                        ? new IndexesPush(body)
                        : message instanceof IndexesReply ? new IndexesReply(body) : message);
    }

    @Test
    void anEditSeesDefinitionsThatItsNodeHadMissed() {
        replaceAllCopiesInTransit(new byte[] {1, 0});
        client(0).expect(201, define("i", "/a"));
        cluster.run(Duration.ofSeconds(3));
        client(2).expect(404, "GET " + INDEX);
        cluster.nodes().intercept((node, message) -> message);
        client(2).expectRejected(409, "conflict", define("i", "/b"));
    }

    @Test
    void aDropMarkerIsDisplacedOnlyWhileAllNodesRespond() {
        ByteSink markers = new ByteSink(1 << 15).fixed8(1).varint(2_047);
        for (int i = 1; i <= 2_047; i++) {
            markers.text("b").text("dropped" + i).varint(i).fixed8(0);
        }
        replaceAllCopiesInTransit(markers.toByteArray());
        client(0).expect(201, define("i", "/a"));
        cluster.nodes().intercept((node, message) -> message);

        cluster.nodes().kill(2);
        assertThat(client(0).expect(409, define("new", "/a")).text()).contains("n3 did not respond");
        client(0).expect(201, define("dropped1", "/a"));
        cluster.startNodes(2);
        client(0).expect(201, define("new", "/a"));
    }

    @Test
    void snapshotsAndTheBackupsSourceCarryTheDefinitions() throws IOException {
        putKeys();
        client(0).expect(201, define("i", "/a"));
        awaitBuilt();
        assertThat(cluster.admin(1).get("/v1/admin/backup/source").json().path("indexes"))
                .hasToString("[{\"bucket\":\"b\",\"name\":\"i\",\"fields\":[\"/a\"],\"entersArrays\":true}]");
        var disks = List.of(
                cluster.nodes().backUp(0),
                cluster.nodes().backUp(1),
                cluster.nodes().backUp(2));
        client(0).expect(200, "DELETE " + INDEX);
        NODES.forEach(cluster.nodes()::kill);
        NODES.forEach(node -> cluster.nodes().replaceDisk(node, disks.get(node)));
        cluster.startNodes(0, 1, 2);
        cluster.await("the restored index is complete", () -> find(1, ""), "xy"::equals);
    }

    /** {@code gramme cluster wait --for healthy} relies on the gauge, because the status ignores builds. */
    @Test
    void aNodeThatLostItsIndexFilesReportsTheBuildAsSoonAsItServes() throws IOException {
        for (int i = 0; i < 40; i++) {
            client(0).expect(204, "PUT /v1/kv/b/k" + i + "?w=3 {\"a\":1,\"b\":\"" + "x".repeat(60_000) + "\"}");
        }
        client(0).expect(201, define("i", "/a"));
        awaitBuilt();
        cluster.nodes().kill(2);
        deleteFiles(cluster.nodes().disk(2), "index");
        cluster.startWithoutWaiting(2);
        cluster.nodes().stallBackground(2);
        cluster.await(
                "the node is ready", () -> cluster.admin(2).get("/health/ready").status(), status -> status == 200);

        assertThat(hasBuilt(2)).isFalse();
        assertThat(cluster.admin(2).get("/metrics").text()).contains("\ngramme_indexes_building 1\n");
    }

    private static void deleteFiles(SimFiles disk, String directory) throws IOException {
        for (String group : disk.list(directory)) {
            for (String file : disk.list(directory + "/" + group)) {
                disk.delete(directory + "/" + group + "/" + file);
            }
        }
    }

    @Test
    void aNodeThatMissedACreationHasTheIndexBeforeItServesTheBackupsSource() {
        cluster.nodes().kill(2);
        client(0).expect(201, define("i", "/a"));
        cluster.run(Duration.ofSeconds(60));
        cluster.startWithoutWaiting(2);
        Response source = cluster.admin(2).get("/v1/admin/backup/source");
        for (int i = 0; i < 5_000 && source.status() != 200; i++) {
            cluster.run(Duration.ofMillis(1));
            source = cluster.admin(2).get("/v1/admin/backup/source");
        }
        assertThat(source.json().path("indexes")).hasSize(1);
    }

    @Test
    void aGaugeCountsTheIndexesThatANodeHasYetToBuild() {
        putKeys();
        cluster.nodes().stallBackground(2);
        client(0).expect(201, define("i", "/a"));
        client(0).expect(201, define("j", "/b"));
        cluster.run(Duration.ofSeconds(10));
        assertThat(cluster.admin(2).get("/metrics").text()).contains("\ngramme_indexes_building 2\n");
        assertThat(cluster.admin(0).get("/metrics").text()).contains("\ngramme_indexes_building 0\n");
    }
}
