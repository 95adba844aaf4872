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
import io.gramme.node.store.storage.ChangeCause;
import io.gramme.node.store.storage.KeySpace;
import io.gramme.node.store.storage.RecordStore;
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

/** Writes to a {@link RegionFixture}, and inspects its replicas and lag without causing read repair. */
public final class RegionReplicas {
    public static final Duration ROUND_TRIP = Duration.ofMillis(200);

    private final RegionFixture fixture;

    public RegionReplicas(RegionFixture fixture) {
        this.fixture = fixture;
    }

    /** Writes over the key's current value. */
    public void put(int node, String key, String value) {
        Response read = fixture.http.data(node).get("/v1/kv/b/" + key);
        Map<String, String> headers =
                read.status() == 200 ? Map.of("Gramme-Context", read.header("Gramme-Context")) : Map.of();
        Response written = fixture.http
                .data(node)
                .request("PUT", "/v1/kv/b/" + key, headers, value.getBytes(java.nio.charset.StandardCharsets.UTF_8));
        assertThat(written.status()).as("%s", written).isBetween(200, 204);
    }

    /** Writes the keys {@code prefix0} and so on, and returns their names. */
    public List<String> putAll(int node, String prefix, int count, int valueBytes) {
        List<String> keys = IntStream.range(0, count).mapToObj(i -> prefix + i).toList();
        keys.forEach(key -> put(node, key, "v".repeat(valueBytes)));
        return keys;
    }

    public void delete(int node, String key) {
        Map<String, String> headers = Map.of(
                "Gramme-Context", fixture.http.data(node).get("/v1/kv/b/" + key).header("Gramme-Context"));
        assertThat(fixture.http
                        .data(node)
                        .request("DELETE", "/v1/kv/b/" + key, headers, new byte[0])
                        .status())
                .isBetween(200, 204);
    }

    /** Returns a record that no node of the fixture has coordinated, so that none has relayed it. */
    public static KeyRecord unrelayedRecord() {
        Dot dot = new Dot(Actor.of(99, 0, 1), 1);
        Sibling value = new Sibling(dot, 1, Content.value(ValueBytes.EMPTY, "", 1), null, List.of());
        return new KeyRecord(CausalContext.of(dot, 1), List.of(value), SiblingsMode.KEEP, List.of());
    }

    /** Whether a node has neither a record nor a ledger entry of the key. */
    boolean hasNoRecordOrLedgerEntry(int node, String key) {
        return record(node, key) == null && records(node, key).purgedRecord(Key.of("b", key)) == null;
    }

    private RecordStore records(int node, String key) {
        int shard = new Shards(fixture.node(node).shardCount()).of(partition(node, key));
        return Objects.requireNonNull(fixture.node(node).records(shard));
    }

    int partition(int node, String key) {
        return fixture.ring(node).partition(Key.of("b", key));
    }

    @Nullable
    public KeyRecord record(int node, String key) {
        return records(node, key).lookup(KeySpace.LIVE, Key.of("b", key)) instanceof RecordStore.Present present
                ? present.stored().record()
                : null;
    }

    /** Stores a record on one node only, as if all other replicas had missed it. */
    public void storeOnlyOn(int node, String key, @Nullable KeyRecord record) {
        fixture.node(node)
                .control()
                .execute(() -> records(node, key)
                        .receive(
                                Storage.WriteKind.RELIEF,
                                ChangeCause.REPAIR,
                                Key.of("b", key),
                                Objects.requireNonNull(record),
                                durability -> {}));
        fixture.run(Duration.ofMillis(10));
    }

    /** Returns the number of these nodes that store a key. */
    public long countStoring(String key, int... nodes) {
        return IntStream.of(nodes).filter(node -> record(node, key) != null).count();
    }

    /** Returns the nodes of a region that own a key, in the order of the replica set. */
    public int[] owners(String region, String key) {
        int[] nodes = fixture.nodesIn(region);
        return IntStream.of(
                        fixture.ring(nodes[0]).current(partition(nodes[0], key)).toArray())
                .map(owner -> IntStream.of(nodes)
                        .filter(node -> fixture.ringIndex(node) == owner)
                        .findFirst()
                        .orElseThrow())
                .toArray();
    }

    public int regionId(String region) {
        return fixture.ring(0).regions().byName(region).map(Region::id).orElseThrow();
    }

    public RegionLag lag(int node, String toRegion) {
        return Objects.requireNonNull(fixture.node(node).regionStatus().localLag(regionId(toRegion)));
    }

    /** Runs until none of these nodes has a due partition, in a status that is newer than this call. */
    public void awaitCaughtUp(int... nodes) {
        fixture.run(Duration.ofSeconds(2));
        fixture.http.await("no partition is due", () -> IntStream.of(nodes).allMatch(this::isCaughtUp), done -> done);
    }

    public void awaitAllCaughtUp() {
        awaitCaughtUp(IntStream.range(0, fixture.nodes.specs().size()).toArray());
    }

    private boolean isCaughtUp(int node) {
        Ring ring = fixture.ring(node);
        return ring.regions().remoteRegions().stream()
                .map(region -> fixture.node(node).regionStatus().localLag(region.id()))
                .allMatch(lag -> lag != null && lag.partitionsDue() == 0);
    }

    /** Returns the keys of all records that push rounds have delivered since the cross-region traffic was reset. */
    public List<Key> pushedKeys() {
        return fixture.crossRegion.messagesOf(RoundRecords.class).stream()
                .flatMap(recorded -> ((RoundRecords) recorded.message()).records().stream())
                .map(record -> record.key())
                .toList();
    }

    /** Returns the value of one of a node's series. */
    public double metric(int node, String series) {
        return fixture.http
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
