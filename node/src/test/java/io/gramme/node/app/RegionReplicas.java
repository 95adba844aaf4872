package io.gramme.node.app;

import static org.assertj.core.api.Assertions.assertThat;

import io.gramme.node.api.http.Response;
import io.gramme.node.cluster.transport.RoundMessage.RoundRecords;
import io.gramme.node.cluster.transport.Shards;
import io.gramme.node.replication.region.RegionLag;
import io.gramme.node.store.causality.Actor;
import io.gramme.node.store.causality.CausalContext;
import io.gramme.node.store.causality.Content;
import io.gramme.node.store.causality.Dot;
import io.gramme.node.store.causality.KeyRecord;
import io.gramme.node.store.causality.Sibling;
import io.gramme.node.store.causality.SiblingsMode;
import io.gramme.node.store.causality.ValueBytes;
import io.gramme.node.store.storage.Cause;
import io.gramme.node.store.storage.RecordStore;
import io.gramme.node.store.storage.Space;
import io.gramme.node.store.storage.Storage;
import io.gramme.ring.Key;
import io.gramme.ring.Region;
import io.gramme.ring.Ring;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** Writes to a {@link RegionScene}, and inspects its replicas and lag without causing read repair. */
final class RegionReplicas {
    static final Duration ROUND_TRIP = Duration.ofMillis(200);

    private final RegionScene scene;

    RegionReplicas(RegionScene scene) {
        this.scene = scene;
    }

    /** Writes over the key's current value. */
    void put(int node, String key, String value) {
        Response read = scene.http.data(node).get("/v1/kv/b/" + key);
        Map<String, String> headers =
                read.status() == 200 ? Map.of("Gramme-Context", read.header("Gramme-Context")) : Map.of();
        Response written = scene.http
                .data(node)
                .request("PUT", "/v1/kv/b/" + key, headers, value.getBytes(java.nio.charset.StandardCharsets.UTF_8));
        assertThat(written.status()).as("%s", written).isBetween(200, 204);
    }

    /** Writes the keys {@code prefix0} and so on, and returns their names. */
    List<String> putAll(int node, String prefix, int count, int valueBytes) {
        List<String> keys = IntStream.range(0, count).mapToObj(i -> prefix + i).toList();
        keys.forEach(key -> put(node, key, "v".repeat(valueBytes)));
        return keys;
    }

    void delete(int node, String key) {
        Map<String, String> headers = Map.of(
                "Gramme-Context", scene.http.data(node).get("/v1/kv/b/" + key).header("Gramme-Context"));
        assertThat(scene.http
                        .data(node)
                        .request("DELETE", "/v1/kv/b/" + key, headers, new byte[0])
                        .status())
                .isBetween(200, 204);
    }

    /** Returns a record that no node of the scene has coordinated, so that none has relayed it. */
    static KeyRecord foreignRecord() {
        Dot dot = new Dot(Actor.of(99, 0, 1), 1);
        Sibling value = new Sibling(dot, 1, Content.value(ValueBytes.EMPTY, "", 1), null, List.of());
        return new KeyRecord(CausalContext.of(dot, 1), List.of(value), SiblingsMode.KEEP, List.of());
    }

    /** Whether a node has neither a record nor a ledger entry of the key. */
    boolean isForgotten(int node, String key) {
        return record(node, key) == null && records(node, key).purged(Key.of("b", key)) == null;
    }

    private RecordStore records(int node, String key) {
        int shard = new Shards(scene.node(node).shardCount()).of(partition(node, key));
        return Objects.requireNonNull(scene.node(node).records(shard));
    }

    int partition(int node, String key) {
        return scene.ring(node).partition(Key.of("b", key));
    }

    @Nullable
    KeyRecord record(int node, String key) {
        return records(node, key).lookup(Space.LIVE, Key.of("b", key)) instanceof RecordStore.Held held
                ? held.stored().record()
                : null;
    }

    /** Stores a record on one node only, as if all other replicas had missed it. */
    void plant(int node, String key, @Nullable KeyRecord record) {
        scene.node(node)
                .control()
                .execute(() -> records(node, key)
                        .receive(
                                Storage.WriteKind.RELIEF,
                                Cause.REPAIR,
                                Key.of("b", key),
                                Objects.requireNonNull(record),
                                durability -> {}));
        scene.run(Duration.ofMillis(10));
    }

    /** Returns the number of these nodes that hold a key. */
    long holders(String key, int... nodes) {
        return IntStream.of(nodes).filter(node -> record(node, key) != null).count();
    }

    /** Returns the nodes of a region that own a key, in the order of the replica set. */
    int[] owners(String region, String key) {
        int[] nodes = scene.in(region);
        return IntStream.of(
                        scene.ring(nodes[0]).current(partition(nodes[0], key)).toArray())
                .map(owner -> IntStream.of(nodes)
                        .filter(node -> scene.ringIndex(node) == owner)
                        .findFirst()
                        .orElseThrow())
                .toArray();
    }

    int id(String region) {
        return scene.ring(0).regions().byName(region).map(Region::id).orElseThrow();
    }

    RegionLag lag(int node, String to) {
        return Objects.requireNonNull(scene.node(node).regions().localLag(id(to)));
    }

    /** Runs until none of these nodes has a due partition, in a status that is newer than this call. */
    void untilCaughtUp(int... nodes) {
        scene.run(Duration.ofSeconds(2));
        scene.http.await("no partition is due", () -> IntStream.of(nodes).allMatch(this::isCaughtUp), done -> done);
    }

    void untilAllCaughtUp() {
        untilCaughtUp(IntStream.range(0, scene.nodes.specs().size()).toArray());
    }

    private boolean isCaughtUp(int node) {
        Ring ring = scene.ring(node);
        return ring.regions().others().stream()
                .map(region -> scene.node(node).regions().localLag(region.id()))
                .allMatch(lag -> lag != null && lag.partitionsDue() == 0);
    }

    /** Returns the keys of all records that push rounds have delivered since the crossings were reset. */
    List<Key> pushed() {
        return scene.crossings.of(RoundRecords.class).stream()
                .flatMap(crossing -> ((RoundRecords) crossing.message()).records().stream())
                .map(record -> record.key())
                .toList();
    }

    /** Returns the value of one of a node's series. */
    double metric(int node, String series) {
        return scene.http
                .admin(node)
                .get("/metrics")
                .text()
                .lines()
                .filter(line -> line.startsWith(series + " "))
                .mapToDouble(line -> Double.parseDouble(line.substring(series.length() + 1)))
                .findFirst()
                .orElse(Double.NaN);
    }
}
