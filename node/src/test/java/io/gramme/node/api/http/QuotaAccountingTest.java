package io.gramme.node.api.http;

import static io.gramme.node.api.http.TenantFixture.assertOverQuota;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.gramme.node.app.NodeInspector;
import io.gramme.node.base.runtime.sim.SimFiles;
import io.gramme.node.store.storage.engine.IndexGroups;
import io.gramme.ring.FeatureLevel;
import io.gramme.ring.Key;
import io.gramme.ring.Partitions;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.MethodSource;

/** A quota counts index entries, but not the bookkeeping of records. JSON has single quotes. */
@Tag("full")
class QuotaAccountingTest {
    private static final int BATCH_KEYS = 50;
    private static final String ARRAY =
            "{'a':" + IntStream.range(0, 100).boxed().toList() + "}";

    private SimHttpCluster cluster;

    /** A kind of key: its bucket's siblings, and the extra members of its operations in a batch. */
    enum Kind {
        PLAIN("keep", ""),
        LWW("lww", ""),
        ITEMS("keep", ",'sort':'s'"),
        DOCUMENTS("merge", ""),
        STRONG("keep", ",'strong':true");

        private final String siblings;
        private final String members;

        Kind(String siblings, String members) {
            this.siblings = siblings;
            this.members = members;
        }

        String operation(String name, String key, String more) {
            return "{'op':'" + name + "','bucket':'b','key':'" + key + "'" + members + more + "}";
        }
    }

    /** The shapes of data that take the most disk for their size. */
    enum Shape {
        TINY_VALUES,
        LONG_KEYS,
        /** Each key is written four times, with request ids. */
        REWRITTEN,
        INDEXED_ARRAYS
    }

    private SimHttpClient client() {
        return new SimHttpClient(cluster.data(0));
    }

    private void set(String settings) {
        Response response = client().send("PATCH /v1/buckets/b " + DocumentClient.json(settings));
        assertThat(response.status()).as("%s", response).isIn(200, 201);
    }

    private void createIndex() {
        Response response = client().send("PUT /v1/indexes/b/by-a " + DocumentClient.json("{'fields':['/a']}"));
        assertThat(response.status()).as("%s", response).isBetween(200, 202);
        cluster.run(Duration.ofSeconds(10));
    }

    private JsonNode usage() {
        return cluster.admin(0).get("/v1/admin/usage?bucket=b").json().at("/buckets/0");
    }

    private double used() {
        return usage().path("used").asDouble();
    }

    /** Runs an operation for each key, and returns the results. */
    private List<JsonNode> run(int from, int to, IntFunction<String> operation) {
        List<JsonNode> results = new ArrayList<>();
        for (int start = from; start < to; start += BATCH_KEYS) {
            List<String> operations = IntStream.range(start, Math.min(to, start + BATCH_KEYS))
                    .mapToObj(operation)
                    .toList();
            JsonNode response = client().batch("", operations);
            (response.isArray() ? response : response.path("results")).forEach(results::add);
        }
        assertThat(results).hasSize(to - from);
        return results;
    }

    private List<JsonNode> succeed(int keys, IntFunction<String> operation) {
        List<JsonNode> results = run(0, keys, operation);
        assertThat(results)
                .filteredOn(result -> result.path("status").asInt() != 204)
                .isEmpty();
        return results;
    }

    private void putArrays(int keys) {
        succeed(keys, key -> Kind.PLAIN.operation("put", "k" + key, ",'value':" + ARRAY));
    }

    @ParameterizedTest
    @EnumSource
    void aStateThatFittedCanBeRestored(Kind kind) {
        clearAndWriteBack(kind, ",'restore':true" + (kind == Kind.DOCUMENTS ? ",'document':true" : ""));
    }

    @ParameterizedTest
    @EnumSource
    void aStateThatFittedCanBeImportedAgain(Kind kind) {
        clearAndWriteBack(kind, "");
    }

    /** Unlike the first writes, those that bring the keys back have request ids and follow a tombstone. */
    private void clearAndWriteBack(Kind kind, String members) {
        cluster = SimHttpCluster.start(3).withStrongKeys();
        set("{'siblings':'" + kind.siblings + "','quota':20000}");
        String value = ",'value':{'on':1}";
        int keys = 0;
        for (; used() < 0.97; keys++) {
            run(keys, keys + 1, key -> kind.operation("put", "user-" + key, value));
        }
        double usedBefore = used();

        succeed(keys, key -> kind.operation("delete", "user-" + key, kind == Kind.STRONG ? "" : ",'force':true"));
        String conditional = value + members + ",'ifNoneMatch':'*','idempotencyKey':'id";
        succeed(keys, key -> kind.operation("put", "user-" + key, conditional + key + "'"));

        assertThat(used()).isLessThanOrEqualTo(usedBefore + 0.01);
        succeed(1, key -> kind.operation("put", "new", value));
    }

    static Stream<Arguments> kindsAndShapes() {
        return Stream.of(Kind.values())
                .flatMap(kind -> Stream.of(Shape.values())
                        .filter(shape -> kind != Kind.STRONG || shape != Shape.INDEXED_ARRAYS)
                        .map(shape -> Arguments.of(kind, shape)));
    }

    /** Without compression, which would only shrink the log. */
    @ParameterizedTest
    @MethodSource("kindsAndShapes")
    void aFullBucketTakesAtMostTwiceItsQuotaOnDisk(Kind kind, Shape shape) throws IOException {
        int quotaBytes = 1_000_000;
        cluster =
                SimHttpCluster.start(1, Map.of("storage.compression", "false")).withStrongKeys();
        set("{'siblings':'" + kind.siblings + "','quota':" + quotaBytes + "}");
        if (shape == Shape.INDEXED_ARRAYS) {
            createIndex();
        }
        succeed(500, key -> "{'op':'put','bucket':'other','key':'" + key + "','value':1}");
        long fixedBytes = compactedBytes();

        int from = 0;
        while (writeBatch(kind, shape, from)) {
            from += shape == Shape.INDEXED_ARRAYS ? 5 : BATCH_KEYS;
        }

        long diskBytes = compactedBytes() - fixedBytes;
        assertThat(diskBytes).isBetween(quotaBytes / 2L, 2L * quotaBytes);
    }

    /** Returns whether the quota accepted all writes. */
    private boolean writeBatch(Kind kind, Shape shape, int from) {
        int to = from + (shape == Shape.INDEXED_ARRAYS ? 5 : BATCH_KEYS);
        String value = ",'value':" + (shape == Shape.INDEXED_ARRAYS ? ARRAY : "{'a':1}");
        List<JsonNode> results = List.of();
        for (int round = 0; round < (shape == Shape.REWRITTEN ? 4 : 1); round++) {
            List<JsonNode> previous = results;
            results = run(from, to, key -> {
                JsonNode context =
                        previous.isEmpty() ? null : previous.get(key - from).get("context");
                String more = (context == null ? "" : ",'context':'" + context.asText() + "'")
                        + (shape == Shape.REWRITTEN
                                ? ",'idempotencyKey':'" + cluster.clock(0).monotonicNanos() + "-" + key + "'"
                                : "");
                return kind.operation("put", randomName(key, shape == Shape.LONG_KEYS ? 400 : 8), value + more);
            });
        }
        List<JsonNode> refused = results.stream()
                .filter(result -> result.path("status").asInt() != 204)
                .toList();
        assertThat(refused)
                .allMatch(result -> result.at("/problem/type").asText().endsWith("quota-exceeded"));
        return refused.isEmpty();
    }

    /** All names are in one index group, because each sorted run of each group ends with a partly used page. */
    private String randomName(int seed, int bytes) {
        Partitions partitions =
                cluster.node(0).views(0).current().ring().shape().partitions();
        SplittableRandom random = new SplittableRandom(seed);
        byte[] name = new byte[bytes];
        do {
            random.nextBytes(name);
        } while (IndexGroups.ofPartition(
                        partitions.of(Key.of("b", HexFormat.of().formatHex(name))))
                != 3);
        return HexFormat.of().formatHex(name);
    }

    private long compactedBytes() throws IOException {
        new SimHttpClient(cluster.admin(0)).expect(202, "POST /v1/admin/compact");
        cluster.run(Duration.ofSeconds(20));
        List<String> directories = new ArrayList<>(List.of("log"));
        IntStream.range(0, IndexGroups.COUNT).mapToObj(IndexGroups::directory).forEach(directories::add);
        long bytes = 0;
        for (String directory : directories) {
            for (String file : cluster.nodes().disk(0).list(directory)) {
                bytes += cluster.nodes().disk(0).size(directory + "/" + file);
            }
        }
        return bytes;
    }

    @Test
    void indexEntriesCountUntilTheirKeysOrTheirIndexAreRemoved() throws IOException {
        cluster = SimHttpCluster.start(1);
        set("{'quota':100000}");
        putArrays(80);
        double usedWithoutIndex = used();

        createIndex();

        assertOverQuota(client().send("PUT /v1/kv/b/new v"));
        double usedWithIndex = used();
        cluster.nodes().kill(0);
        cluster.startNodes(0);
        assertThat(used()).isEqualTo(usedWithIndex);
        cluster.nodes().stop(0);
        for (int group = 0; group < IndexGroups.COUNT; group++) {
            cluster.nodes().disk(0).delete(IndexGroups.directory(group) + "/trees");
        }
        cluster.startNodes(0);
        assertThat(used()).as("after a recount").isEqualTo(usedWithIndex);
        client().expect(204, "DELETE /v1/kv/b/k0?force");
        assertThat(used()).isLessThan(usedWithIndex - 0.01);
        client().expect(200, "DELETE /v1/indexes/b/by-a");
        assertThat(used()).isLessThan(usedWithoutIndex);
        client().expect(204, "PUT /v1/kv/b/new v");
    }

    @Test
    void aFullBucketRefusesAValueOfTheSameSizeWithMoreIndexEntries() {
        cluster = SimHttpCluster.start(1);
        set("{'siblings':'lww'}");
        createIndex();
        client().expect(204, "PUT /v1/kv/b/k " + DocumentClient.json("{'a':'abcde'}"));
        set("{'quota':1}");

        assertOverQuota(client().send("PUT /v1/kv/b/k " + DocumentClient.json("{'a':[1,2,3]}")));
        client().expect(204, "PUT /v1/kv/b/k " + DocumentClient.json("{'a':'f'    }"));
        assertOverQuota(client().send("PUT /v1/kv/b/k " + DocumentClient.json("{'a':'fghij'}")));
    }

    @Test
    void aFullBucketGrantsNoLockWhoseNameWasOnlyDeleted() {
        cluster = SimHttpCluster.start(1).withStrongKeys();
        client().expect(204, "PUT /v1/kv/b/k v");
        set("{'quota':1}");

        client().send("DELETE /v1/strong/b/new");

        assertOverQuota(client().send("POST /v1/locks/b/new"));
    }

    @Test
    void theBuildOfAnIndexWaitsAtTwiceTheQuotaAndLeavesTheClusterHealthy() {
        cluster = SimHttpCluster.start(1);
        set("{'quota':200000}");
        putArrays(400);

        createIndex();
        cluster.run(Duration.ofMinutes(11));

        assertThat(used()).isBetween(2.0, 2.2);
        assertThat(client().send("GET /v1/indexes/b/by-a").text())
                .contains("the build waits on n1: the bucket has used twice its quota")
                .doesNotContain("remainingSeconds");
        assertThat(cluster.admin(0).get("/health/cluster").json().findValuesAsText("reason"))
                .isEmpty();
        set("{'quota':'1MiB'}");
        cluster.run(Duration.ofSeconds(10));
        client().expect(200, "GET /v1/find/b/by-a?eq=[7]");
    }

    @Test
    void aLostIndexIsRebuiltHoweverFullItsBucketIs() throws IOException {
        cluster = SimHttpCluster.start(1);
        putArrays(100);
        createIndex();
        set("{'quota':1000}");
        cluster.nodes().stop(0);
        SimFiles disk = cluster.nodes().disk(0);
        for (String group : disk.list("index")) {
            for (String name : disk.list("index/" + group)) {
                disk.delete("index/" + group + "/" + name);
            }
        }

        cluster.startNodes(0);
        cluster.run(Duration.ofSeconds(30));

        client().expect(200, "GET /v1/find/b/by-a?eq=[7]");
    }

    @Test
    void theLevelDoesNotRiseAutomaticallyWhileIndexEntriesWouldFillABucket() {
        cluster = SimHttpCluster.startAt(FeatureLevel.SUPPORTED.atMost(7), 1, Map.of());
        set("{'quota':100000}");
        createIndex();
        putArrays(80);
        cluster.nodes().stop(0);
        cluster.nodes().setMaxLevel(0, FeatureLevel.SUPPORTED);
        cluster.startNodes(0);

        cluster.run(Duration.ofMinutes(11));

        assertThat(level()).isEqualTo(7);
        assertThat(cluster.admin(0).get("/health/cluster").json().findValuesAsText("reason"))
                .containsExactly("upgrade-fills-bucket");
        client().expect(204, "PUT /v1/kv/b/before v", "Idempotency-Key", "id");
        assertThat(new NodeInspector(cluster.node(0)).scannedSizes().get("b").bookkeepingBytes())
                .as("what release 0.7.0 could not read")
                .isZero();

        set("{'quota':"
                + (usage().path("bytes").asLong() + usage().path("indexBytes").asLong() + 1_000) + "}");
        cluster.run(Duration.ofMinutes(11));

        assertThat(level()).isEqualTo(FeatureLevel.NEWEST);
        assertThat(cluster.admin(0).get("/health/cluster").json().findValuesAsText("reason"))
                .isEmpty();
        assertThat(used()).isGreaterThan(0.99);
        client().expect(204, "PUT /v1/kv/b/after v");
    }

    @Test
    void valuesThatWereEmptiedBeforeTheUpgradeStopCounting() {
        cluster = SimHttpCluster.startAt(FeatureLevel.SUPPORTED.atMost(7), 1, Map.of());
        set("{'ttl':'1m'}");
        putArrays(80);
        cluster.run(Duration.ofMinutes(15));
        assertThat(usage().path("bytes").asLong()).isLessThan(80L * ARRAY.length());
        set("{'quota':" + usage().path("bytes").asLong() * 3 / 2 + "}");
        cluster.nodes().stop(0);
        cluster.nodes().setMaxLevel(0, FeatureLevel.SUPPORTED);
        cluster.startNodes(0);

        cluster.run(Duration.ofMinutes(15));

        assertThat(used()).isZero();
    }

    private int level() {
        return cluster.admin(0).get("/v1/admin/upgrade").json().path("level").asInt();
    }
}
