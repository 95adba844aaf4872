package io.gramme.node.replication.rebalance;

import io.gramme.node.base.runtime.Timers;
import io.gramme.node.cluster.membership.ClusterView;
import io.gramme.node.cluster.transport.TransferMessage.SourceState;
import io.gramme.node.cluster.transport.TransferMessage.VerifiedCopy;
import io.gramme.node.replication.rebalance.PartitionOwnership.State;
import io.gramme.node.replication.rebalance.ShardReport.TransferActivity;
import io.gramme.node.replication.rebalance.TransferStatus.Progress;
import io.gramme.node.store.tree.PartitionTree;
import io.gramme.ring.Epoch;
import io.gramme.ring.Key;
import io.gramme.ring.Member;
import io.gramme.ring.Ring;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Drives one shard's rebalancing step by step: it copies incoming partitions and cleans up those that moved away.
 * Confined to the shard's event loop.
 */
public final class ShardRebalancer {
    private static final long TICK_MILLIS = 100;
    private static final long IDLE_MILLIS = 10_000;
    /** The interval of progress reports while there is work. A member that proposes a switch polls separately. */
    private static final long REPORT_MILLIS = 500;
    /** Maximum concurrent transfers. */
    private static final int MAX_ACTIVE_TRANSFERS = 4;

    private final ShardRebalancePorts ports;
    private final PartitionOwnerships ownerships;
    private final Listener listener;
    private final LiveMembers members;
    private final FormerOwnerCleanup cleanup;
    private final Map<Integer, PartitionTransfer> transfers = new TreeMap<>();
    /** The comparisons outside any move. */
    private final List<TransferVerification> fetches = new ArrayList<>();

    private @Nullable TransferStore store;
    private long receivedBytes;
    private long lastReportMillis = -REPORT_MILLIS;
    private Timers.@Nullable Timer nextTick;
    private long nextTickMillis;
    private boolean hasWork;
    private boolean stopped;

    /** Receives the shard's ring changes and reports, on the shard's event loop. */
    record Listener(Consumer<Epoch> onRing, Consumer<ShardReport> onReport) {}

    ShardRebalancer(ShardRebalancePorts ports, PartitionOwnerships ownerships, Listener listener) {
        this.ports = ports;
        this.ownerships = ownerships;
        this.listener = listener;
        this.members = new LiveMembers(ports);
        this.cleanup = new FormerOwnerCleanup(ports, ownerships, members, this::onCleanupDone, () -> tickIn(0));
        new TransferServer(ports, ownerships, this::store).listen();
    }

    /**
     * Sets the store when this node joins the ring or changes its identity. A change of identity restarts all
     * transfers, because copied data may have been lost.
     */
    public void open(TransferStore newStore) {
        boolean firstOpen = store == null;
        store = newStore;
        newStore.trust()
                .setRefillFactory(partition -> new RemoteRefill(
                        ports,
                        newStore,
                        partition,
                        owner -> members.ownerLiveness().isUp(owner),
                        () -> stopped));
        if (!firstOpen) {
            transfers.values().forEach(PartitionTransfer::abandon);
            transfers.clear();
            ownerships.discardCursors();
        }
        Ring ring = ports.views().current().ring();
        if (ring != null) {
            applyRing(ring);
            cleanup.retireStrays(newStore);
        }
    }

    /** Stops copying, cleaning up, serving and measuring before the store closes. */
    public void stop() {
        stopped = true;
        transfers.values().forEach(PartitionTransfer::abandon);
        fetches.forEach(TransferVerification::abandon);
    }

    /** Counts a write that missed the target replica set. Returns {@code false} if it must be rejected. */
    public boolean admitMissedWrite(int partition) {
        return ownerships.admitMissedWrite(partition);
    }

    /** Whether a partition accepts records, which it does not while data from an earlier ownership remains. */
    public boolean acceptsRecords(int partition) {
        return ownerships.of(partition).acceptsRecords();
    }

    /** Whether the owners may lack data that this node holds as a former owner of the partition. */
    public boolean hasUnpushedData(int partition) {
        return ownerships.of(partition).hasUnpushedData();
    }

    /** Whether this node, as a new owner, has copied and verified the partition. */
    public boolean hasCopied(int partition) {
        PartitionTransfer transfer = transfers.get(partition);
        return transfer != null && transfer.state() == PartitionTransfer.State.CHECKED;
    }

    /**
     * Fetches what a current owner has and this node lacks, outside any move.
     *
     * @param onEnd receives whether this node has everything that the owner had at the start, and whether that owner
     *     voted for strong keys then
     */
    public void catchUp(int partition, int owner, BiConsumer<Boolean, Boolean> onEnd) {
        RemoteOwner source = members.liveOwnersOf(partition).stream()
                .filter(candidate -> candidate.node() == owner)
                .findFirst()
                .orElse(null);
        fetch(source, key -> true, onEnd);
    }

    /** Like {@link #catchUp}, for the strong keys alone and an owner in any region. */
    public void fetchStrongKeys(int partition, int owner, BiConsumer<Boolean, Boolean> onEnd) {
        Ring ring = members.ownerLiveness().ring();
        Member member = ring.member(owner);
        fetch(
                member == null ? null : new RemoteOwner(ports, partition, ring.epoch(), owner, member.id()),
                Key::isStrong,
                onEnd);
    }

    private void fetch(@Nullable RemoteOwner source, Predicate<Key> filter, BiConsumer<Boolean, Boolean> onEnd) {
        TransferStore openStore = store();
        if (openStore == null || source == null) {
            onEnd.accept(false, false);
            return;
        }
        fetches.removeIf(TransferVerification::isFinished);
        fetches.add(TransferVerification.start(source, ports, openStore, filter, result -> {
            if (result instanceof TransferVerification.Repaired repaired) {
                onEnd.accept(repaired.complete(), repaired.ownerCanVote());
            } else if (result instanceof TransferVerification.Clean clean) {
                onEnd.accept(true, clean.ownerCanVote());
            } else {
                onEnd.accept(false, false);
            }
        }));
    }

    /** Counts the keys in the partitions that this node owns. */
    long countKeys() {
        TransferStore openStore = store();
        LongAdder keys = new LongAdder();
        ownerships.forEach((partition, ownership) -> {
            boolean isOwner = ownership.state() == State.OWNER;
            PartitionTree tree =
                    openStore != null && isOwner ? openStore.trees().tree(partition) : null;
            keys.add(tree == null ? 0 : tree.keyCount());
        });
        return keys.sum();
    }

    PartitionOwnerships ownerships() {
        return ownerships;
    }

    /** Returns the store, or {@code null} before it is open and after {@link #stop}. */
    private @Nullable TransferStore store() {
        return stopped ? null : store;
    }

    /** Updates the roles and transfers if the ring has changed. */
    @SuppressWarnings("ReferenceEquality") // rings are shared snapshots
    public void onView(ClusterView before, ClusterView after) {
        Ring ring = after.ring();
        if (ring != null && ring != ownerships.ring()) {
            applyRing(ring);
        } else if (ownerships.anyMatch(ownership -> ownership.state() == State.HANDED_OFF)) {
            // The owners' liveness decides whether retired data is still needed.
            tickSoon();
        }
    }

    private void applyRing(Ring ring) {
        ownerships.applyRing(ring, store != null);
        updateTransfers(ring);
        listener.onRing().accept(ring.epoch());
        tickSoon();
    }

    /** Called when a former owner's cleanup step for a partition is complete. */
    private void onCleanupDone() {
        Ring ring = ownerships.ring();
        if (ring != null) {
            updateTransfers(ring);
        }
        tickSoon();
    }

    private void updateTransfers(Ring ring) {
        TransferStore openStore = store;
        if (openStore == null) {
            return;
        }
        transfers.values().removeIf(transfer -> {
            int partition = transfer.partition();
            boolean switched = ownerships.of(partition).state() == State.OWNER
                    && ring.target(partition).isEmpty();
            boolean obsolete = switched || ring.changedAt(partition) != transfer.targetEpoch();
            if (obsolete) {
                transfer.abandon();
            }
            return obsolete;
        });
        PartitionTransfer.Dependencies dependencies = new PartitionTransfer.Dependencies(
                ports, openStore, ownerships, members, bytes -> receivedBytes += bytes);
        int self = ports.views().current().selfIndex();
        ownerships.forEach((partition, ownership) -> {
            boolean incoming = ownership.state() == State.INCOMING;
            boolean mustCompare = ownership.state() == State.OWNER
                    && SwitchRules.survivorsMustVerify(ring, partition)
                    && ring.target(partition).contains(self);
            if ((incoming || mustCompare) && !transfers.containsKey(partition)) {
                transfers.put(
                        partition, new PartitionTransfer(dependencies, partition, ring.changedAt(partition), incoming));
            }
        });
    }

    /** Records the live members, all of which use the given ring version or a newer one. */
    void onBarrier(long packedEpoch, Set<Integer> liveMembers) {
        members.onBarrier(packedEpoch, liveMembers);
        tickSoon();
    }

    /** Handles an owner's report of missed writes. */
    void onSourceStates(int source, List<SourceState> states) {
        for (SourceState reported : states) {
            PartitionTransfer transfer = transfers.get(reported.partition());
            if (transfer != null) {
                transfer.onSourceState(source, reported);
            }
        }
    }

    private void tickSoon() {
        tickIn(hasWork ? TICK_MILLIS : 0);
    }

    /** Schedules the next tick, unless an earlier one is scheduled. */
    private void tickIn(long delayMillis) {
        long dueMillis = ports.clock().monotonicMillis() + delayMillis;
        if (nextTick != null) {
            if (nextTickMillis <= dueMillis) {
                return;
            }
            nextTick.cancel();
        }
        nextTickMillis = dueMillis;
        nextTick = ports.timers().schedule(delayMillis, this::tick);
    }

    private void tick() {
        nextTick = null;
        TransferStore openStore = store();
        // At startup, the store may open before this shard has received the ring.
        if (openStore == null || ownerships.ring() == null) {
            return;
        }
        int activeCount = 0;
        for (PartitionTransfer transfer : List.copyOf(transfers.values())) {
            if (activeCount < openStore.records().storage().scaled(MAX_ACTIVE_TRANSFERS)) {
                transfer.advance();
                activeCount += transfer.isBusy() ? 1 : 0;
            }
        }
        boolean cleaning = cleanup.advance(openStore);
        hasWork = !transfers.isEmpty() || cleaning;
        long nowMillis = ports.clock().monotonicMillis();
        if (!hasWork || nowMillis - lastReportMillis >= REPORT_MILLIS) {
            lastReportMillis = nowMillis;
            listener.onReport().accept(report());
        }
        if (hasWork || ownerships.anyMatch(ownership -> ownership.state() == State.HANDED_OFF)) {
            tickIn(hasWork ? TICK_MILLIS : IDLE_MILLIS);
        }
    }

    /** Returns the current progress of the shard's partitions. */
    ShardReport report() {
        List<VerifiedCopy> verified = new ArrayList<>();
        List<Progress> incoming = new ArrayList<>();
        for (PartitionTransfer transfer : transfers.values()) {
            VerifiedCopy copy = transfer.report();
            if (copy != null) {
                verified.add(copy);
            }
            if (ownerships.of(transfer.partition()).state() == State.INCOMING) {
                double fraction = transfer.copiedFraction(
                        members.ownerLiveness().ring().shape().partitions());
                incoming.add(new Progress(
                        transfer.partition(), transfer.state().text(), transfer.receivedBytes(), fraction));
            }
        }
        boolean settled = !ports.hasHints().getAsBoolean() && !ownerships.anyMatch(PartitionOwnership::hasUnpushedData);
        List<Progress> retired = new ArrayList<>();
        ownerships.forEach((partition, ownership) -> {
            if (ownership.hasUnpushedData()
                    || ownership.state() == State.HANDED_OFF
                    || ownership.state() == State.DROPPING) {
                retired.add(new Progress(partition, ownership.state().text(), 0, 0));
            }
        });
        TransferActivity activity =
                new TransferActivity(receivedBytes, transfers.size() - incoming.size(), incoming, retired);
        return new ShardReport(settled, verified, ownerships.sourceStates(), activity);
    }

    /** Estimates the size in bytes of each partition that this node owns. */
    void estimateSizes(Consumer<Map<Integer, Long>> onSizes) {
        TransferStore openStore = store();
        Ring ring = ports.views().current().ring();
        if (openStore == null || ring == null) {
            onSizes.accept(Map.of());
            return;
        }
        Deque<Integer> owned = new ArrayDeque<>();
        ownerships.forEach((partition, ownership) -> {
            if (ownership.state() == State.OWNER) {
                owned.add(partition);
            }
        });
        new PartitionSizes(openStore, ring.shape().partitions(), ports.loop(), onSizes).estimate(owned);
    }
}
