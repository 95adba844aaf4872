package io.gramme.node.app;

import static org.assertj.core.api.Assertions.assertThat;

import io.gramme.node.app.SimCluster.Process;
import io.gramme.node.app.SimCluster.Spec;
import io.gramme.node.cluster.transport.Outcome;
import io.gramme.node.cluster.transport.ReplicaMessage.ReplicaWrite;
import io.gramme.node.cluster.transport.ReplicaMessage.WriteKind;
import io.gramme.node.cluster.transport.ReplicaSetVersion;
import io.gramme.node.cluster.transport.Request;
import io.gramme.node.replication.coordinator.Mutation;
import io.gramme.node.replication.coordinator.ReadRequest;
import io.gramme.node.replication.coordinator.ReadResult;
import io.gramme.node.replication.coordinator.WriteRequest;
import io.gramme.node.replication.coordinator.WriteResult;
import io.gramme.node.store.causality.CausalContext;
import io.gramme.node.store.causality.Content;
import io.gramme.node.store.causality.KeyRecord;
import io.gramme.node.store.causality.RecordCodec;
import io.gramme.node.store.causality.ValueBytes;
import io.gramme.node.store.storage.RecordStore;
import io.gramme.node.store.storage.Space;
import io.gramme.node.store.storage.Storage;
import io.gramme.ring.FeatureLevel;
import io.gramme.ring.Key;
import io.gramme.ring.Ring;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** Complete nodes that purge after a minute, with methods to write and read as a client. */
public final class PurgeScene {
    static final List<Integer> PORTS = List.of(7072, 7172, 7272, 7372);
    /** Longer than the purge age, two passes and the ledger retention. */
    static final Duration LONG = Duration.ofMinutes(4);

    public final SimCluster cluster;
    public final List<Process> nodes = new ArrayList<>();

    PurgeScene(long seed) {
        this.cluster = new SimCluster(seed);
    }

    /** Bootstraps a cluster of three nodes. */
    public static PurgeScene three(long seed, String... flags) throws Exception {
        return of(seed, 3, SimCluster.NEW_RELEASE, flags);
    }

    /** Bootstraps a cluster of up to four nodes at a feature level. */
    static PurgeScene of(long seed, int size, FeatureLevel level, String... flags) throws Exception {
        PurgeScene scene = new PurgeScene(seed);
        for (int i = 0; i < size; i++) {
            Spec spec = new Spec("n" + (i + 1), PORTS.get(i), PORTS.subList(0, size))
                    .with("repair.purgeAfter", "1m")
                    .with("repair.ledgerKeep", "10m");
            spec.maxLevel = level;
            for (int flag = 0; flag < flags.length; flag += 2) {
                spec.with(flags[flag], flags[flag + 1]);
            }
            scene.nodes.add(scene.cluster.start(spec));
        }
        scene.untilServing();
        return scene;
    }

    void untilServing() {
        RingMoves.untilServing(cluster, nodes);
    }

    public void kill(int node) {
        nodes.get(node).kill();
    }

    /** Restarts a killed node on its disk. */
    void restart(int node) throws Exception {
        nodes.set(node, cluster.start(nodes.get(node).spec));
        untilServing();
    }

    public void run(Duration duration) {
        cluster.run(duration);
    }

    void put(int at, Key key, String value) {
        put(at, key, value, null);
    }

    void put(int at, Key key, String value, @Nullable CausalContext context) {
        write(at, key, new Mutation.Put(Content.value(bytes(value), "text/plain", now(at))), context);
    }

    void putExpiring(int at, Key key, String value, Duration ttl) {
        Content content = Content.value(bytes(value), "text/plain", now(at)).expiringAt(now(at) + ttl.toMillis());
        write(at, key, new Mutation.Put(content), null);
    }

    /** Deletes the versions that a quorum read returns. */
    void delete(int at, Key key) {
        write(at, key, new Mutation.Delete(now(at), true), null);
    }

    void write(int at, Key key, Mutation mutation, @Nullable CausalContext context) {
        WriteRequest request =
                new WriteRequest(key, mutation, context, null, WriteRequest.Options.DEFAULT, 2_000, "write");
        List<WriteResult> results = new ArrayList<>();
        Node node = nodes.get(at).node;
        node.control().execute(() -> node.coordinator(0).execute(request, results::add));
        cluster.runUntil("an answer", () -> !results.isEmpty());
        assertThat(results.get(0)).isInstanceOf(WriteResult.Written.class);
    }

    private static ValueBytes bytes(String value) {
        return ValueBytes.of(value.getBytes(StandardCharsets.UTF_8));
    }

    private long now(int at) {
        return nodes.get(at).clock.wallMillis();
    }

    /** Reads with the default quorum, and returns the values in the order of their dots. */
    List<String> get(int at, Key key) {
        ReadResult result = read(at, key, null);
        if (result instanceof ReadResult.Found found) {
            return found.view().siblings().stream()
                    .map(each -> new String(each.content().value().toByteArray(), StandardCharsets.UTF_8))
                    .toList();
        }
        assertThat(result).isInstanceOf(ReadResult.NotFound.class);
        return List.of();
    }

    ReadResult read(int at, Key key, @Nullable Integer r) {
        List<ReadResult> results = new ArrayList<>();
        Node node = nodes.get(at).node;
        ReadRequest request = new ReadRequest(key, r, null, 2_000, false, null, "get");
        node.control().execute(() -> node.coordinator(0).execute(request, results::add));
        cluster.runUntil("an answer", () -> !results.isEmpty());
        return results.get(0);
    }

    RecordStore records(int at) {
        return Objects.requireNonNull(nodes.get(at).node.records(0));
    }

    /** Returns the record that a node stores as an owner of the key, or {@code null}. */
    @Nullable
    KeyRecord storedRecord(int at, Key key) {
        return records(at).lookup(Space.LIVE, key) instanceof RecordStore.Held storedRecord
                ? storedRecord.stored().record()
                : null;
    }

    boolean isListed(int at, Key key) {
        return records(at).storage().header(Space.LEDGER, key) instanceof Storage.HeaderFound;
    }

    /** Whether no owner stores a record of the key. */
    boolean isPurged(Key key) {
        return List.of(0, 1, 2).stream().allMatch(node -> storedRecord(node, key) == null);
    }

    Ring ring() {
        return nodes.get(0).knownRing();
    }

    /** Sends a copy of a record from one node to another, as hinted handoff does. */
    void deliverLate(int from, int to, Key key, KeyRecord copy) {
        deliver(from, to, key, copy, WriteKind.HINT_DELIVERY);
    }

    void deliver(int from, int to, Key key, KeyRecord copy, WriteKind kind) {
        request(
                from,
                to,
                new ReplicaWrite(
                        ring().partition(key),
                        ReplicaSetVersion.of(ring(), ring().partition(key)),
                        kind,
                        new int[0],
                        0,
                        false,
                        key,
                        RecordCodec.encode(copy)));
    }

    /** Stores a hint on a node for another one. */
    void keepAsHint(int from, int at, int owner, Key key, KeyRecord copy) {
        request(
                from,
                at,
                new ReplicaWrite(
                        ring().partition(key),
                        ReplicaSetVersion.exactly(ring().epoch()),
                        WriteKind.FOREGROUND,
                        new int[] {owner},
                        2,
                        false,
                        key,
                        RecordCodec.encode(copy)));
    }

    Outcome request(int from, int to, Request request) {
        List<Outcome> outcomes = new ArrayList<>();
        Node node = nodes.get(from).node;
        node.control()
                .execute(() -> node.transport(0)
                        .request(nodes.get(to).node.membership().self(), request, 2_000, outcomes::add));
        cluster.runUntil("an outcome", () -> !outcomes.isEmpty());
        return outcomes.get(0);
    }

    /** Partitions these nodes from the others until {@link io.gramme.node.cluster.transport.sim.SimNetwork#heal}. */
    public void cut(int... some) {
        List<Integer> left = new ArrayList<>();
        for (int each : some) {
            left.add(each);
        }
        cluster.cut(
                left.stream().map(each -> nodes.get(each).spec.at).toList(),
                List.of(0, 1, 2).stream()
                        .filter(each -> !left.contains(each))
                        .map(each -> nodes.get(each).spec.at)
                        .toList());
    }

    static void damageLedgerEntry(Storage storage, Key key) {
        Storage.HeaderFound found = (Storage.HeaderFound) storage.header(Space.LEDGER, key);
        Storage.Reserved room = (Storage.Reserved) storage.reserve(Storage.WriteKind.RELIEF, 1);
        Storage.Entry undecodable = new Storage.Entry(found.header(), new byte[] {-1});
        storage.write(room.reservation(), Space.LEDGER, key, undecodable, durability -> {});
    }
}
