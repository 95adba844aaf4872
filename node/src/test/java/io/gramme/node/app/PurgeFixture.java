package io.gramme.node.app;

import static org.assertj.core.api.Assertions.assertThat;

import io.gramme.node.app.SimCluster.Process;
import io.gramme.node.app.SimCluster.Spec;
import io.gramme.node.base.admission.Deadline;
import io.gramme.node.cluster.transport.PeerOutcome;
import io.gramme.node.cluster.transport.ReplicaMessage.ReplicaWrite;
import io.gramme.node.cluster.transport.ReplicaMessage.WriteKind;
import io.gramme.node.cluster.transport.ReplicaSetVersion;
import io.gramme.node.cluster.transport.Request;
import io.gramme.node.replication.coordinator.Mutation;
import io.gramme.node.replication.coordinator.Preconditions;
import io.gramme.node.replication.coordinator.ReadRequest;
import io.gramme.node.replication.coordinator.ReadResult;
import io.gramme.node.replication.coordinator.WriteRequest;
import io.gramme.node.replication.coordinator.WriteResult;
import io.gramme.node.store.causality.CausalContext;
import io.gramme.node.store.causality.Content;
import io.gramme.node.store.causality.KeyRecord;
import io.gramme.node.store.causality.RecordCodec;
import io.gramme.node.store.causality.ValueBytes;
import io.gramme.node.store.storage.KeySpace;
import io.gramme.node.store.storage.RecordStore;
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
public final class PurgeFixture {
    public static final List<Integer> PORTS = List.of(7072, 7172, 7272, 7372);
    /** Longer than the purge age, two passes and the ledger retention. */
    public static final Duration PURGE_CYCLE = Duration.ofMinutes(4);

    public final SimCluster cluster;
    public final List<Process> nodes = new ArrayList<>();

    public PurgeFixture(long seed) {
        this.cluster = new SimCluster(seed);
    }

    /** Bootstraps a cluster of three nodes. */
    public static PurgeFixture threeNodes(long seed, String... flags) throws Exception {
        return of(seed, 3, FeatureLevel.SUPPORTED, flags);
    }

    /** Bootstraps a cluster of up to four nodes at a feature level. */
    public static PurgeFixture of(long seed, int size, FeatureLevel level, String... flags) throws Exception {
        PurgeFixture fixture = new PurgeFixture(seed);
        for (int i = 0; i < size; i++) {
            Spec spec = new Spec("n" + (i + 1), PORTS.get(i), PORTS.subList(0, size))
                    .with("repair.purgeAfter", "1m")
                    .with("repair.ledgerKeep", "10m");
            spec.maxLevel = level;
            for (int flagIndex = 0; flagIndex < flags.length; flagIndex += 2) {
                spec.with(flags[flagIndex], flags[flagIndex + 1]);
            }
            fixture.nodes.add(fixture.cluster.start(spec));
        }
        fixture.awaitServing();
        return fixture;
    }

    public void awaitServing() {
        RingChangeFixture.awaitServing(cluster, nodes);
    }

    public void kill(int node) {
        nodes.get(node).kill();
    }

    /** Restarts a killed node on its disk. */
    public void restart(int node) throws Exception {
        nodes.set(node, cluster.start(nodes.get(node).spec));
        awaitServing();
    }

    public void run(Duration duration) {
        cluster.run(duration);
    }

    public void put(int nodeIndex, Key key, String value) {
        put(nodeIndex, key, value, null);
    }

    public void put(int nodeIndex, Key key, String value, @Nullable CausalContext context) {
        write(
                nodeIndex,
                key,
                new Mutation.Put(Content.value(bytes(value), "text/plain", wallMillis(nodeIndex))),
                context);
    }

    /** Puts with W=1. */
    void putAlone(int nodeIndex, Key key, String value) {
        Mutation put = new Mutation.Put(Content.value(bytes(value), "text/plain", wallMillis(nodeIndex)));
        WriteRequest.Options options = new WriteRequest.Options(1, null, Preconditions.NONE, false);
        write(nodeIndex, new WriteRequest(key, put, null, null, options, "write", Deadline.after(2_000)));
    }

    public void putExpiring(int nodeIndex, Key key, String value, Duration ttl) {
        Content content = Content.value(bytes(value), "text/plain", wallMillis(nodeIndex))
                .expiringAt(wallMillis(nodeIndex) + ttl.toMillis());
        write(nodeIndex, key, new Mutation.Put(content), null);
    }

    /** Deletes the versions that a quorum read returns. */
    public void delete(int nodeIndex, Key key) {
        write(nodeIndex, key, new Mutation.Delete(wallMillis(nodeIndex), true), null);
    }

    void write(int nodeIndex, Key key, Mutation mutation, @Nullable CausalContext context) {
        WriteRequest request = new WriteRequest(
                key, mutation, context, null, WriteRequest.Options.DEFAULT, "write", Deadline.after(2_000));
        write(nodeIndex, request);
    }

    private void write(int nodeIndex, WriteRequest request) {
        List<WriteResult> results = new ArrayList<>();
        Node node = nodes.get(nodeIndex).node;
        node.control().execute(() -> node.coordinator(0).execute(request, results::add));
        cluster.runUntil("a response", () -> !results.isEmpty());
        assertThat(results.get(0)).isInstanceOf(WriteResult.Written.class);
    }

    private static ValueBytes bytes(String value) {
        return ValueBytes.of(value.getBytes(StandardCharsets.UTF_8));
    }

    private long wallMillis(int nodeIndex) {
        return nodes.get(nodeIndex).clock.wallMillis();
    }

    /** Reads with the default quorum, and returns the values in the order of their dots. */
    public List<String> get(int nodeIndex, Key key) {
        ReadResult result = read(nodeIndex, key, null);
        if (result instanceof ReadResult.Found found) {
            return found.view().siblings().stream()
                    .map(sibling -> new String(sibling.content().value().toByteArray(), StandardCharsets.UTF_8))
                    .toList();
        }
        assertThat(result).isInstanceOf(ReadResult.NotFound.class);
        return List.of();
    }

    public ReadResult read(int nodeIndex, Key key, @Nullable Integer r) {
        List<ReadResult> results = new ArrayList<>();
        Node node = nodes.get(nodeIndex).node;
        ReadRequest request = new ReadRequest(key, r, null, Deadline.after(2_000), false, null, "get");
        node.control().execute(() -> node.coordinator(0).execute(request, results::add));
        cluster.runUntil("a response", () -> !results.isEmpty());
        return results.get(0);
    }

    public RecordStore records(int nodeIndex) {
        return Objects.requireNonNull(nodes.get(nodeIndex).node.records(0));
    }

    /** Returns the record that a node stores as an owner of the key, or {@code null}. */
    @Nullable
    public KeyRecord storedRecord(int nodeIndex, Key key) {
        return records(nodeIndex).lookup(KeySpace.LIVE, key) instanceof RecordStore.Present present
                ? present.stored().record()
                : null;
    }

    public boolean isInLedger(int nodeIndex, Key key) {
        return records(nodeIndex).storage().header(KeySpace.LEDGER, key) instanceof Storage.HeaderFound;
    }

    /** Whether no owner stores a record of the key. */
    public boolean isPurged(Key key) {
        return List.of(0, 1, 2).stream().allMatch(node -> storedRecord(node, key) == null);
    }

    public Ring ring() {
        return nodes.get(0).knownRing();
    }

    /** Sends a copy of a record from one node to another, as hinted handoff does. */
    public void deliverLate(int from, int to, Key key, KeyRecord copy) {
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
                        ValueBytes.of(RecordCodec.encode(copy))));
    }

    /** Stores a hint on a node for another one. */
    void storeHint(int from, int nodeIndex, int owner, Key key, KeyRecord copy) {
        request(
                from,
                nodeIndex,
                new ReplicaWrite(
                        ring().partition(key),
                        ReplicaSetVersion.exactly(ring().epoch()),
                        WriteKind.FOREGROUND,
                        new int[] {owner},
                        2,
                        false,
                        key,
                        ValueBytes.of(RecordCodec.encode(copy))));
    }

    PeerOutcome request(int from, int to, Request request) {
        List<PeerOutcome> outcomes = new ArrayList<>();
        Node node = nodes.get(from).node;
        node.control()
                .execute(() -> node.transport(0)
                        .request(nodes.get(to).node.membership().self(), request, 2_000, outcomes::add));
        cluster.runUntil("an outcome", () -> !outcomes.isEmpty());
        return outcomes.get(0);
    }

    /** Partitions these nodes from the others until {@link io.gramme.node.cluster.transport.sim.SimNetwork#heal}. */
    public void isolate(int... isolatedNodes) {
        List<Integer> isolated = new ArrayList<>();
        for (int node : isolatedNodes) {
            isolated.add(node);
        }
        cluster.partition(
                isolated.stream()
                        .map(isolatedNode -> nodes.get(isolatedNode).spec.address)
                        .toList(),
                List.of(0, 1, 2).stream()
                        .filter(candidate -> !isolated.contains(candidate))
                        .map(otherNode -> nodes.get(otherNode).spec.address)
                        .toList());
    }

    public static void damageLedgerEntry(Storage storage, Key key) {
        Storage.HeaderFound found = (Storage.HeaderFound) storage.header(KeySpace.LEDGER, key);
        Storage.Reserved reserved = (Storage.Reserved) storage.reserve(Storage.WriteKind.RELIEF, 1);
        Storage.Entry undecodable = new Storage.Entry(found.header(), new byte[] {-1});
        storage.write(reserved.reservation(), KeySpace.LEDGER, key, undecodable, durability -> {});
    }
}
