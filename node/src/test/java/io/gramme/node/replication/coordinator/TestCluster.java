package io.gramme.node.replication.coordinator;

import io.gramme.node.base.admission.AdmissionGate;
import io.gramme.node.base.admission.Deadline;
import io.gramme.node.base.metrics.AdmissionMetrics;
import io.gramme.node.base.metrics.CoordinatorMetrics;
import io.gramme.node.base.metrics.ObjectiveMetrics;
import io.gramme.node.base.requests.RecentRequests;
import io.gramme.node.base.requests.ServiceLevels;
import io.gramme.node.base.runtime.SeededRandomness;
import io.gramme.node.base.runtime.sim.SimClock;
import io.gramme.node.base.runtime.sim.SimExecutor;
import io.gramme.node.base.runtime.sim.SimLoop;
import io.gramme.node.base.runtime.sim.SimTimers;
import io.gramme.node.cluster.buckets.BucketSettings;
import io.gramme.node.cluster.membership.ClusterView;
import io.gramme.node.cluster.membership.ClusterViews;
import io.gramme.node.cluster.membership.Liveness;
import io.gramme.node.cluster.transport.Transport;
import io.gramme.node.replication.coordinator.service.Coordinators;
import io.gramme.node.replication.coordinator.service.ShardCoordinator;
import io.gramme.node.replication.coordinator.shard.CoordinatorPorts;
import io.gramme.node.replication.coordinator.shard.ShardStore;
import io.gramme.node.replication.coordinator.shard.TargetMisses;
import io.gramme.node.store.causality.ActorIdentity;
import io.gramme.node.store.causality.CausalContext;
import io.gramme.node.store.causality.Content;
import io.gramme.node.store.causality.CounterRangeAllocator;
import io.gramme.node.store.causality.KeyRecord;
import io.gramme.node.store.causality.RequestId;
import io.gramme.node.store.causality.ShardActorNumbers;
import io.gramme.node.store.causality.SipHash;
import io.gramme.node.store.causality.ValueBytes;
import io.gramme.node.store.storage.KeySpace;
import io.gramme.node.store.storage.RecordStore;
import io.gramme.node.store.storage.TrustedRecords;
import io.gramme.node.store.storage.memory.MemoryStorage;
import io.gramme.node.store.storage.memory.MerkleTreeStorage;
import io.gramme.node.store.tree.TreeKey;
import io.gramme.ring.Addresses;
import io.gramme.ring.ClusterId;
import io.gramme.ring.Epoch;
import io.gramme.ring.Key;
import io.gramme.ring.Member;
import io.gramme.ring.NodeId;
import io.gramme.ring.ReplicaSet;
import io.gramme.ring.Ring;
import io.gramme.ring.RingShape;
import io.gramme.ring.change.ChangeResult;
import io.gramme.ring.change.InitialRing;
import io.gramme.ring.plan.JoiningNode;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Real coordinators over memory storage, on virtual time. Unlike in {@code SimCluster}, there is no membership: the
 * test sets each node's ring and its view of its peers, and injects faults for individual links.
 */
public final class TestCluster {
    public static final SipHash TREE_KEY = SipHash.withKey(1, 2);

    public final SimLoop loop = new SimLoop();
    public final FakeNetwork network = new FakeNetwork(loop);
    public final List<TestNode> nodes = new ArrayList<>();
    BucketSettings bucketSettings = BucketSettings.NONE;
    CoordinatorSettings settings = CoordinatorSettings.DEFAULT;
    private Ring ring;

    public TestCluster(int size) {
        this(size, 3);
    }

    public TestCluster(int size, int replicas) {
        this(size, replicas, 16);
    }

    public TestCluster(int size, int replicas, int partitions) {
        this(initialRing(size, replicas, partitions));
    }

    /** @param initial a ring whose member {@code i} has the id {@code NodeId(0, i)} */
    TestCluster(Ring initial) {
        ring = initial;
        for (int i = 0; i < initial.members().all().size(); i++) {
            nodes.add(new TestNode(i));
        }
    }

    /** Returns the first ring of a cluster in one zone. Member {@code i} has the id {@code NodeId(0, i)}. */
    public static Ring initialRing(int size, int replicas, int partitions) {
        List<JoiningNode> initialMembers = new ArrayList<>();
        for (int i = 0; i < size; i++) {
            String address = "127.0.0.1:" + (7070 + i);
            initialMembers.add(
                    new JoiningNode(new NodeId(0, i), "n" + i, "z", 1, new Addresses(address, address, address)));
        }
        ChangeResult change =
                InitialRing.create(RingShape.of(new ClusterId(1, 1), partitions, replicas), initialMembers);
        return ((ChangeResult.Changed) change).next();
    }

    public Ring ring() {
        return ring;
    }

    /** Publishes a ring to all nodes. */
    public void publish(Ring next) {
        ring = next;
        nodes.forEach(node -> node.publish(next));
    }

    List<TestNode> nodes() {
        return nodes;
    }

    public TestNode node(int index) {
        return nodes.get(index);
    }

    public ReplicaSet replicaSet(Key key) {
        return ring.ownersOf(key);
    }

    public TestNode owner(Key key, int slot) {
        return node(replicaSet(key).owner(slot));
    }

    /** Returns the key's fallback with the given zero-based rank. */
    public TestNode fallback(Key key, int rank) {
        return node(ring.fallbacks(ring.partition(key))[rank]);
    }

    /** Makes a node unreachable, as if its process had been killed. */
    public void kill(TestNode dead) {
        setFault(dead, FakeNetwork.Fault.UNREACHABLE);
    }

    public void revive(TestNode node) {
        setFault(node, FakeNetwork.Fault.NONE);
        runFor(1_100);
    }

    public void setFault(TestNode node, FakeNetwork.Fault fault) {
        for (TestNode other : nodes) {
            network.setFault(other.id, node.id, fault);
            network.setFault(node.id, other.id, fault);
        }
    }

    public void runFor(long millis) {
        loop.runFor(Duration.ofMillis(millis));
    }

    /** One node. */
    public final class TestNode implements ClusterViews {
        public final int index;
        public final NodeId id;
        public final SimExecutor executor;
        final SimExecutor logWriter;
        public final MemoryStorage storage;
        public final MerkleTreeStorage merkleStorage;
        public final Transport transport;
        public final SimTimers timers;
        public final RecordStore records;
        final MapHints hints;
        public final SimClock clock = new SimClock(loop);
        final AdmissionGate gate = new AdmissionGate(1_000, 1_000, AdmissionMetrics.NONE);
        final ShardCoordinator shard;
        final Coordinator coordinator;
        final List<Epoch> requestedEpochs = new ArrayList<>();
        final List<Integer> targetMisses = new ArrayList<>();
        boolean sealed;
        private final Map<Integer, ClusterView.PeerView> peers = new HashMap<>();
        private final List<Listener> listeners = new ArrayList<>();
        private @Nullable Ring localRing = ring;
        boolean mayCoordinate = true;
        long peerTimeMillis = -1;
        private ClusterView view;

        TestNode(int index) {
            this.index = index;
            this.id = new NodeId(0, index);
            this.executor = new SimExecutor(loop, "n" + index);
            this.logWriter = new SimExecutor(loop, "log" + index);
            this.storage = new MemoryStorage(
                    ring.shape().partitions(),
                    new MemoryStorage.Loops(executor, logWriter, (message, cause) -> {
                        throw new AssertionError(message, cause);
                    }),
                    MemoryStorage.Limits.GENEROUS);
            this.merkleStorage = new MerkleTreeStorage(storage, ring.shape().partitions(), new TreeKey(3, 4));
            this.transport = network.join(id);
            this.timers = new SimTimers(loop, executor, clock);
            ActorIdentity identity = new ActorIdentity(index, 0, 0);
            this.records = TrustedRecords.of(merkleStorage, identity, TREE_KEY, RecordStore.LedgerLookup.NONE);
            this.hints = new MapHints(executor, identity);
            this.view = buildView();
            this.shard = new ShardCoordinator(
                    new CoordinatorPorts(
                            clock,
                            timers,
                            transport,
                            this,
                            name -> bucketSettings,
                            new SeededRandomness(index),
                            gate,
                            CoordinatorMetrics.NONE,
                            () -> peerTimeMillis,
                            new RecentRequests(ServiceLevels.DEFAULT, ObjectiveMetrics.NONE)),
                    settings);
            shard.setTrust(TrustedRecords.FULL_TRUST);
            ShardActorNumbers actorNumbers = new ShardActorNumbers();
            actorNumbers.refill(new CounterRangeAllocator.Granted(0, 1_000_000));
            this.coordinator = new Coordinators(0, this, List.of(executor), List.of(shard));
            shard.open(new ShardStore(records, hints, actorNumbers, (partition, onRecorded) -> {
                targetMisses.add(partition);
                onRecorded.accept(!sealed);
            }));
        }

        /** Starts a write with the deadline that a route would give it. */
        public void enter(WriteRequest request, Consumer<WriteResult> onResult) {
            Deadline deadline = shard.shard()
                    .pauses
                    .deadline(Deadline.Limits.of(request.deadline().timeoutMillis()));
            coordinator.execute(request.withDeadline(deadline), onResult);
        }

        private ClusterView buildView() {
            return new ClusterView(localRing == null ? null : localRing.seenBy(index), id, peers, mayCoordinate);
        }

        public void publish(@Nullable Ring next) {
            localRing = next;
            ClusterView before = view;
            view = buildView();
            listeners.forEach(listener -> listener.onView(before, view));
        }

        /** Switches the coordinator to another record store. */
        public void useStore(RecordStore other) {
            ShardActorNumbers actorNumbers = new ShardActorNumbers();
            actorNumbers.refill(new CounterRangeAllocator.Granted(0, 1_000_000));
            shard.open(new ShardStore(other, hints, actorNumbers, TargetMisses.NONE));
        }

        /** The epochs whose rings this node has requested. */
        public List<Epoch> requestedEpochs() {
            return requestedEpochs;
        }

        /** Sets this node's view of a peer's liveness; the peer remains reachable. */
        void setLiveness(TestNode other, Liveness liveness) {
            peers.put(other.index, new ClusterView.PeerView(liveness, true));
            publish(localRing);
        }

        /** Sets whether this node considers a peer alive and reachable. */
        public void setLiveness(TestNode other, boolean reachable) {
            peers.put(other.index, new ClusterView.PeerView(reachable ? Liveness.ALIVE : Liveness.DEAD, reachable));
            publish(localRing);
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

        /** Like membership, treats a peer as unreachable from a failure until its next message. */
        @Override
        public void reportPeerDelivery(NodeId peer, boolean reachable) {
            for (TestNode other : nodes) {
                if (other.id.equals(peer) && view.peer(other.index).reachable() != reachable) {
                    setLiveness(other, reachable);
                }
            }
        }

        String name() {
            Member member = ring.member(index);
            return member == null ? "?" : member.name();
        }

        public @Nullable KeyRecord localRecord(Key key) {
            return records.lookup(KeySpace.LIVE, key) instanceof RecordStore.Present localRecord
                    ? localRecord.stored().record()
                    : null;
        }

        public WriteResult put(Key key, String value, @Nullable CausalContext context) {
            return put(request(key, value, context, null, WriteRequest.Options.DEFAULT));
        }

        WriteResult put(WriteRequest request) {
            return await(callback -> enter(request, callback));
        }

        ReadResult get(Key key) {
            return get(new ReadRequest(key, null, null, Deadline.after(2_000), false, null, "r"));
        }

        ReadResult get(ReadRequest request) {
            return await(callback -> coordinator.execute(request, callback));
        }
    }

    /** Runs for at most five virtual seconds until an action completes, which it must do exactly once. */
    public <R> R await(Consumer<Consumer<R>> action) {
        AtomicReference<@Nullable R> result = new AtomicReference<>();
        action.accept(value -> {
            if (!result.compareAndSet(null, value)) {
                throw new AssertionError("a second result: " + value);
            }
        });
        long deadlineNanos = loop.nowNanos() + 5_000_000_000L;
        while (result.get() == null && loop.nowNanos() < deadlineNanos && loop.step()) {
            continue;
        }
        R value = result.get();
        if (value == null) {
            throw new AssertionError("no result within five seconds");
        }
        return value;
    }

    static WriteRequest request(
            Key key,
            String value,
            @Nullable CausalContext context,
            @Nullable RequestId id,
            WriteRequest.Options options) {
        Content content = Content.value(ValueBytes.of(value), "text/plain", SimClock.START_MILLIS);
        return new WriteRequest(key, Mutation.of(content, false), context, id, options, "w", Deadline.after(2_000));
    }
}
