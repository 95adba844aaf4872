package io.gramme.node.replication.handoff;

import io.gramme.node.base.background.Background;
import io.gramme.node.base.metrics.HandoffMetrics;
import io.gramme.node.base.runtime.sim.SimClock;
import io.gramme.node.base.runtime.sim.SimExecutor;
import io.gramme.node.base.runtime.sim.SimLoop;
import io.gramme.node.base.runtime.sim.SimTimers;
import io.gramme.node.cluster.membership.ClusterView;
import io.gramme.node.cluster.membership.ClusterViews;
import io.gramme.node.cluster.membership.Liveness;
import io.gramme.node.cluster.transport.PeerAddress;
import io.gramme.node.cluster.transport.PeerOutcome;
import io.gramme.node.cluster.transport.ReplicaMessage.ReplicaWrite;
import io.gramme.node.cluster.transport.ReplicaMessage.WriteAck;
import io.gramme.node.cluster.transport.ReplicaMessage.WriteStatus;
import io.gramme.node.cluster.transport.Request;
import io.gramme.node.cluster.transport.Transport;
import io.gramme.node.replication.coordinator.TestCluster;
import io.gramme.node.replication.coordinator.shard.HintStore;
import io.gramme.node.store.causality.Actor;
import io.gramme.node.store.causality.ActorIdentity;
import io.gramme.node.store.causality.CausalContext;
import io.gramme.node.store.causality.Content;
import io.gramme.node.store.causality.Dot;
import io.gramme.node.store.causality.KeyRecord;
import io.gramme.node.store.causality.MalformedRecordException;
import io.gramme.node.store.causality.RecordCodec;
import io.gramme.node.store.causality.Sibling;
import io.gramme.node.store.causality.SiblingsMode;
import io.gramme.node.store.causality.SipHash;
import io.gramme.node.store.causality.ValueBytes;
import io.gramme.node.store.storage.KeySpace;
import io.gramme.node.store.storage.RecordStore;
import io.gramme.node.store.storage.TrustedRecords;
import io.gramme.node.store.storage.memory.MemoryStorage;
import io.gramme.ring.Epoch;
import io.gramme.ring.Key;
import io.gramme.ring.NodeId;
import io.gramme.ring.Ownership;
import io.gramme.ring.ReplicaSet;
import io.gramme.ring.Ring;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.BiFunction;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * The hint store and hint delivery of one shard, on virtual time. There are no other nodes: the test scripts their
 * responses, and a map holds the records that they have received.
 */
final class HandoffNode extends HandoffMetrics implements ClusterViews, Transport {
    static final HandoffSettings SETTINGS = new HandoffSettings(1 << 20, 600_000, true);
    static final int SELF = 5;
    private static final int NODES = 7;

    final SimLoop loop = new SimLoop();
    final SimClock clock = new SimClock(loop);
    SimExecutor executor = new SimExecutor(loop, "shard");
    SimTimers timers = new SimTimers(loop, executor, clock);
    final Map<Integer, ClusterView.PeerView> peers = new TreeMap<>();
    final Map<Integer, Map<Key, KeyRecord>> peerRecords = new TreeMap<>();
    final List<ReplicaWrite> sent = new ArrayList<>();
    final List<Integer> duePartitions = new ArrayList<>();
    final List<Epoch> requestedEpochs = new ArrayList<>();
    private final List<Listener> listeners = new ArrayList<>();
    /** Produces a peer's response; by default, the peer stores the record. */
    BiFunction<Integer, ReplicaWrite, PeerOutcome> responder = this::storeAtPeer;

    long pendingHints;
    long pendingBytes;
    long replayedHints;
    long droppedHints;
    long refusedHints;
    int inFlight;
    int maxInFlight;

    Ring ring = TestCluster.initialRing(NODES, 3, 16);
    MemoryStorage storage;
    RecordStore records;
    Hints hints;
    HintDelivery delivery;
    /** The background budget for hint delivery; {@code null} means unlimited. */
    @Nullable
    Background background;

    private ClusterView view;

    HandoffNode() {
        this(SETTINGS);
    }

    HandoffNode(HandoffSettings settings) {
        storage = new MemoryStorage(ring.shape().partitions(), loops(), MemoryStorage.Limits.GENEROUS);
        view = buildView();
        boot(settings);
    }

    private MemoryStorage.Loops loops() {
        return new MemoryStorage.Loops(executor, new SimExecutor(loop, "log"), (message, cause) -> {
            throw new AssertionError(message, cause);
        });
    }

    private void boot(HandoffSettings settings) {
        records = TrustedRecords.of(
                storage, new ActorIdentity(SELF, 0, 0), SipHash.withKey(1, 2), RecordStore.LedgerLookup.NONE);
        int[] partitions = IntStream.range(0, ring.shape().partitions().count()).toArray();
        hints = new Hints(records, new Hints.Ports(clock, timers, this, duePartitions::add), settings, partitions);
        delivery = new HintDelivery(
                hints,
                new HintDelivery.Ports(
                        clock,
                        timers,
                        this,
                        this,
                        background == null ? Background.unlimited(executor) : background,
                        TrustedRecords.FULL_TRUST),
                settings);
        onChange((before, after) -> delivery.onView(after));
        delivery.start();
        hints.start();
    }

    /** Restarts the shard with only its durable state. */
    void restart() {
        executor.end();
        executor = new SimExecutor(loop, "shard");
        timers = new SimTimers(loop, executor, clock);
        listeners.clear();
        pendingHints = 0;
        pendingBytes = 0;
        storage = storage.restarted(loops());
        boot(SETTINGS);
    }

    /** Publishes a new ring version with the given replica sets for a key's partition. */
    void setReplicaSets(Key key, ReplicaSet current, ReplicaSet target) {
        Epoch next = ring.epoch().next();
        Ownership ownership =
                ring.ownership().with(Map.of(ring.partition(key), new Ownership.ReplicaSets(current, target)), next);
        ring = new Ring(ring.shape(), next, ring.members(), ownership, ring.voters(), ring.level());
        publish();
    }

    void markAlive(int... nodes) {
        for (int node : nodes) {
            peers.put(node, new ClusterView.PeerView(Liveness.ALIVE, true));
        }
        publish();
    }

    void markDead(int node) {
        peers.put(node, new ClusterView.PeerView(Liveness.DEAD, false));
        publish();
    }

    private void publish() {
        ClusterView before = view;
        view = buildView();
        listeners.forEach(listener -> listener.onView(before, view));
    }

    private ClusterView buildView() {
        return new ClusterView(ring, new NodeId(0, SELF), new HashMap<>(peers), true);
    }

    /** Returns a key that this node does not own. */
    Key unownedKey(int ordinal) {
        return key(ordinal, false);
    }

    /** Returns a key that this node owns. */
    Key ownedKey(int ordinal) {
        return key(ordinal, true);
    }

    private Key key(int ordinal, boolean owned) {
        return IntStream.range(0, 10_000)
                .mapToObj(i -> Key.of("b", "k" + i))
                .filter(key -> ring.ownersOf(key).contains(SELF) == owned)
                .skip(ordinal)
                .findFirst()
                .orElseThrow();
    }

    HintStore.Recipients recipients(Key key, int... owners) {
        return new HintStore.Recipients(ring.partition(key), owners, 2);
    }

    HintStore.Outcome storeHint(Key key, KeyRecord record, int... owners) {
        return hints.merge(key, record, recipients(key, owners), durability -> {});
    }

    static KeyRecord record(int writer, String value) {
        Dot dot = new Dot(Actor.of(writer, 0, 1), 1);
        Content content = Content.value(ValueBytes.of(value), "text/plain", SimClock.START_MILLIS);
        Sibling sibling = new Sibling(dot, 100 + writer, content, null, List.of());
        return new KeyRecord(CausalContext.of(dot, 100 + writer), List.of(sibling), SiblingsMode.KEEP, List.of());
    }

    void runFor(long millis) {
        loop.runFor(Duration.ofMillis(millis));
    }

    @Nullable
    KeyRecord peerRecord(int node, Key key) {
        return peerRecords.getOrDefault(node, Map.of()).get(key);
    }

    int[] hintedOwners(Key key) {
        return hints.lookup(key) instanceof HintStore.Hint hint ? hint.owners() : new int[0];
    }

    private PeerOutcome storeAtPeer(int node, ReplicaWrite write) {
        try {
            peerRecords
                    .computeIfAbsent(node, ignored -> new HashMap<>())
                    .merge(write.key(), RecordCodec.decode(write.record()), KeyRecord::merge);
        } catch (MalformedRecordException e) {
            throw new AssertionError(e);
        }
        return new WriteAck(WriteStatus.STORED, true);
    }

    @Override
    public void request(NodeId peer, Request message, int budgetMillis, OnOutcome onOutcome) {
        ReplicaWrite write = (ReplicaWrite) message;
        sent.add(write);
        inFlight++;
        maxInFlight = Math.max(maxInFlight, inFlight);
        timers.schedule(1, () -> {
            PeerOutcome outcome = responder.apply((int) peer.low(), write);
            timers.schedule(1, () -> {
                inFlight--;
                onOutcome.onOutcome(outcome);
            });
        });
    }

    @Override
    public void requestAt(PeerAddress address, Request message, int budgetMillis, OnOutcome onOutcome) {
        throw new UnsupportedOperationException();
    }

    @Override
    public void onPeerAlive(NodeId peer) {
        // Nothing pauses here.
    }

    @Override
    public void send(NodeId peer, Request message) {
        throw new UnsupportedOperationException();
    }

    @Override
    public <M extends Request> void handle(Class<M> type, RequestHandler<M> handler) {
        throw new UnsupportedOperationException();
    }

    @Override
    public ClusterView current() {
        return view;
    }

    @Override
    public void onChange(Listener listener) {
        listeners.add(listener);
    }

    @Override
    public void requestRing(Epoch epoch, NodeId from) {
        requestedEpochs.add(epoch);
    }

    @Override
    public void reportPeerDelivery(NodeId peer, boolean reachable) {}

    @Override
    public void stored(long count, long bytes) {
        pendingHints += count;
        pendingBytes += bytes;
    }

    @Override
    public void replayed(long count, long bytes) {
        replayedHints += count;
        pendingHints -= count;
        pendingBytes -= bytes;
    }

    @Override
    public void dropped(DropReason reason, long count, long bytes) {
        droppedHints += count;
        pendingHints -= count;
        pendingBytes -= bytes;
    }

    @Override
    public void refused() {
        refusedHints++;
    }

    /** Counts the stored hints by scanning the hint space. */
    long countHintsByScan() {
        long found = 0;
        for (int p = 0; p < ring.shape().partitions().count(); p++) {
            try (var cursor = storage.scan(KeySpace.HINT, p, null)) {
                while (cursor.next()) {
                    found++;
                }
            }
        }
        return found;
    }
}
