package io.gramme.node.api.http;

import static io.gramme.node.api.http.TenantFixture.forEachKind;
import static org.assertj.core.api.Assertions.assertThat;

import io.gramme.node.api.http.TenantFixture.Kind;
import io.gramme.node.base.runtime.Files;
import io.gramme.node.base.runtime.sim.SimFiles;
import io.gramme.node.store.storage.BucketSize;
import io.gramme.node.store.storage.KeySpace;
import io.gramme.node.store.storage.Storage;
import io.gramme.ring.Key;
import io.gramme.ring.Ring;
import io.gramme.ring.plan.Edit;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Closing and dropping buckets on whole nodes, for every kind of key. */
@Tag("full")
class BucketDropTest {
    private static final int KEYS = 12;
    private static final String OTHER = "/v1/kv/other/k";

    private static TenantFixture withKeys(String layout, Map<String, String> settings) {
        TenantFixture tenants = new TenantFixture(layout, settings);
        forEachKind(kind -> tenants.writeKeys(0, kind, 0, KEYS));
        tenants.client(0).expect(204, "PUT " + OTHER + " kept");
        return tenants;
    }

    private static void assertRefused(TenantFixture tenants, int node, int status, String type) {
        forEachKind(kind -> {
            tenants.client(node).expectRejected(status, type, "GET " + kind.path(0));
            tenants.client(node).expectRejected(status, type, "GET /v1/kv/" + kind.bucket());
            tenants.client(node).expectRejected(status, type, "GET /v1/changes/" + kind.bucket());
            StatusTableTest.assertProblem(tenants.write(node, kind, 0, 1), status, type, "none");
        });
        tenants.client(node).expectRejected(status, type, "GET /v1/items/items/c0");
        tenants.client(node).expectRejected(status, type, "GET /v1/strong/strong");
        assertThat(tenants.client(node).expect(200, "GET " + OTHER).text()).isEqualTo("kept");
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aCompactionErasesDroppedValuesFromSegmentsThatAreAlmostEntirelyLive(boolean afterRestart) throws IOException {
        TenantFixture tenants = new TenantFixture("eu:1", Map.of("storage.compression", "false"));
        tenants.client(0).expect(204, "PUT " + Kind.PLAIN.path(0) + " a-secret");
        tenants.client(0).expect(204, "PUT " + OTHER + " " + "x".repeat(100_000));
        tenants.drop(0, Kind.PLAIN);
        if (afterRestart) {
            tenants.awaitRemoved(0);
            tenants.cluster.nodes().stop(0);
            tenants.cluster.startNodes(0);
        }

        tenants.cluster.admin(0).send("POST", "/v1/admin/compact", "");
        tenants.cluster.run(Duration.ofSeconds(10));

        SimFiles disk = tenants.cluster.nodes().disk(0);
        for (String segment : disk.list("log")) {
            try (Files.ReadFile file = disk.open("log/" + segment)) {
                String content = StandardCharsets.ISO_8859_1
                        .decode(file.load(0, (int) file.size()))
                        .toString();
                assertThat(content.contains("a-secret"))
                        .as("%s holds the value", segment)
                        .isFalse();
            }
        }
        tenants.client(0).expect(200, "GET " + OTHER);
    }

    @Test
    void aClosedBucketServesNobodyAndKeepsItsKeys() {
        TenantFixture tenants = withKeys("eu:3", Map.of());

        forEachKind(kind -> tenants.set(0, kind.bucket(), "{'state':'closed'}"));

        assertRefused(tenants, 1, 403, "bucket-closed");
        tenants.cluster.run(Duration.ofSeconds(10));
        forEachKind(kind -> tenants.set(2, kind.bucket(), "{'state':'open'}"));
        forEachKind(kind -> tenants.client(1).expect(200, "GET " + kind.path(KEYS - 1)));
    }

    @Test
    void aDropEmptiesEveryKeySpaceEvenOnAFullDiskAndEndsFeeds() {
        TenantFixture tenants = withKeys("eu:4", Map.of("repair.purgeAfter", "1m"));
        forEachKind(kind -> IntStream.range(0, KEYS / 2).forEach(key -> tenants.delete(0, kind, key)));
        tenants.cluster.run(Duration.ofMinutes(2));
        tenants.regions.commit(0, new Edit.Join(tenants.regions.joiningNode(tenants.regions.startNode("eu"))));
        tenants.regions.awaitBalanced();
        tenants.cluster.nodes().stop(3);
        tenants.writeKeys(0, Kind.PLAIN, KEYS, 3 * KEYS);
        tenants.cluster.run(Duration.ofSeconds(20));
        SimFeed feed = new SimFeed(tenants.cluster, "/v1/changes/plain");
        assertThat(IntStream.of(0, 1, 2, 4).boxed().flatMap(node -> tenants.occupiedSpaces(node).stream()))
                .contains(KeySpace.values());
        tenants.cluster.nodes().fillDisk(1);

        forEachKind(kind -> tenants.drop(0, kind));

        assertThat(feed.awaitEnd().toString()).containsPattern("bucket-(closed|dropped)");
        tenants.awaitRemoved(0, 1, 2, 4);
        assertRefused(tenants, 2, 410, "bucket-dropped");
        tenants.cluster.run(Duration.ofSeconds(1));
        assertThat(tenants.inspector(1).countedSizes().keySet()).isSubsetOf("other");
    }

    @Test
    void aNodeThatMissedTheDropDiscardsWhatItAcceptedMeanwhile() {
        TenantFixture tenants = withKeys("eu:3", Map.of());
        forEachKind(kind -> tenants.set(0, kind.bucket(), "{'r':1,'w':1}"));
        tenants.cluster.nodes().isolate(2);
        tenants.cluster.run(Duration.ofSeconds(20));
        forEachKind(kind -> tenants.drop(0, kind));
        tenants.awaitRemoved(0, 1);
        for (Kind kind : List.of(Kind.PLAIN, Kind.ITEMS, Kind.DOCUMENTS)) {
            tenants.writeKeys(2, kind, KEYS - 1, KEYS + 2);
            // A later change of the state must not revive the bucket.
            tenants.set(2, kind.bucket(), "{'state':'closed'}");
            tenants.set(2, kind.bucket(), "{'state':'open'}");
        }

        tenants.cluster.nodes().heal();

        tenants.awaitRemoved(2, 0, 1);
        tenants.cluster.run(Duration.ofSeconds(30));
        tenants.awaitRemoved(2, 0, 1);
        assertRefused(tenants, 2, 410, "bucket-dropped");
    }

    @Test
    void removesARecordThatIsRetiredAfterThePass() {
        TenantFixture tenants = withKeys("eu:1", Map.of());
        Key key = Key.of("plain", "k0");
        Storage storage = tenants.cluster.node(0).records(0).storage();
        Storage.Entry entry = ((Storage.Found) storage.read(KeySpace.LIVE, key)).entry();
        forEachKind(kind -> tenants.drop(0, kind));
        tenants.cluster.run(Duration.ofSeconds(10));

        tenants.cluster.node(0).control().execute(() -> {
            Storage.Reserved reserved =
                    (Storage.Reserved) storage.reserve(Storage.WriteKind.REPAIR, entry.payload().length);
            storage.write(reserved.reservation(), KeySpace.RETIRED, key, entry, durability -> {});
        });

        tenants.cluster.runUntil("it is stored", () -> tenants.occupiedSpaces(0).contains(KeySpace.RETIRED));
        tenants.awaitRemoved(0);
    }

    @Test
    void aRestoredNodeLearnsTheDropAndRemovesItsCopy() throws IOException {
        TenantFixture tenants = withKeys("eu:3", Map.of());
        SimFiles backup = tenants.cluster.nodes().backUp(2);
        forEachKind(kind -> tenants.drop(0, kind));
        tenants.awaitRemoved(0, 1, 2);
        tenants.cluster.nodes().stop(2);

        tenants.cluster.nodes().replaceDisk(2, backup);
        tenants.cluster.startNodes(2);

        tenants.awaitRemoved(2, 0, 1);
        assertRefused(tenants, 2, 410, "bucket-dropped");
        awaitVoting(tenants, 2);
    }

    private static void awaitVoting(TenantFixture tenants, int node) {
        Ring ring = tenants.regions.ring(node);
        int self = tenants.regions.ringIndex(node);
        tenants.cluster.await(
                "the node is trusted, and votes",
                () -> IntStream.range(0, ring.shape().partitions().count())
                        .filter(partition -> ring.isOwner(partition, self))
                        .filter(partition -> !tenants.inspector(node).canVote(partition)
                                || !tenants.inspector(node).trusts(partition))
                        .boxed()
                        .toList(),
                List::isEmpty);
    }

    @Test
    void aMoveFinishesAfterADrop() {
        TenantFixture tenants = withKeys("eu:3", Map.of());
        int added = tenants.regions.startNode("eu");
        tenants.regions.commit(0, new Edit.Join(tenants.regions.joiningNode(added)));
        tenants.cluster.runUntil(
                "the first keys have moved",
                () -> !tenants.inspector(added).countedSizes().isEmpty());
        tenants.cluster.nodes().addLatency(added, Duration.ofMillis(100));

        forEachKind(kind -> tenants.drop(0, kind));

        assertThat(IntStream.range(0, 16)).anyMatch(tenants.regions.ring(0)::isMovingAnywhere);
        tenants.cluster.run(Duration.ofSeconds(3));
        tenants.cluster.nodes().heal();
        tenants.regions.awaitBalanced();
        tenants.awaitRemoved(0, 1, 2, added);
        awaitVoting(tenants, added);
        assertRefused(tenants, added, 410, "bucket-dropped");
    }

    @Test
    void aRejoinFinishesAfterADrop() throws IOException {
        TenantFixture tenants = withKeys("eu:3", Map.of());
        SimFiles backup = tenants.cluster.nodes().backUp(2);
        tenants.writeKeys(0, Kind.STRONG, 0, 4 * KEYS);
        tenants.set(0, "strong", "{'state':'closed'}");
        tenants.cluster.nodes().stop(2);
        tenants.cluster.nodes().replaceDisk(2, backup);
        tenants.cluster.nodes().addLatency(2, Duration.ofMillis(100));
        tenants.cluster.startWithoutWaiting(2);
        tenants.cluster.runUntil("the first strong keys have returned", () -> {
            BucketSize size = tenants.inspector(2).countedSizes().get("strong");
            return size != null && size.keys() > KEYS;
        });

        tenants.set(0, "strong", "{'state':'dropped'}");

        assertThat(IntStream.range(0, 16))
                .anyMatch(partition -> !tenants.inspector(2).canVote(partition));
        awaitVoting(tenants, 2);
        forEachKind(kind ->
                tenants.set(0, kind.bucket(), kind == Kind.STRONG ? "{'state':'dropped'}" : "{'state':'closed'}"));
        forEachKind(kind -> tenants.set(0, kind.bucket(), "{'state':'dropped'}"));
        tenants.awaitRemoved(0, 1, 2);
    }
}
