package io.gramme.node.replication.repair;

import io.gramme.node.base.metrics.AntiEntropyMetrics;
import io.gramme.node.base.metrics.BackgroundMetrics.Task;
import io.gramme.node.base.runtime.Timers;
import io.gramme.node.cluster.membership.ClusterView;
import io.gramme.node.replication.repair.ExchangeOperation.LocalReplica;
import io.gramme.node.replication.repair.ExchangeOperation.Parameters;
import io.gramme.node.replication.repair.RepairSchedule.Pair;
import io.gramme.node.store.storage.MerkleTrees;
import io.gramme.node.store.storage.RecordStore;
import io.gramme.ring.Member;
import io.gramme.ring.Partitions;
import io.gramme.ring.ReplicaSet;
import io.gramme.ring.Ring;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.IntPredicate;
import org.jspecify.annotations.Nullable;

/**
 * Runs one shard's anti-entropy. It serves peers' requests, compares each partition with each other owner once per
 * interval (partitions marked due first), and runs exchanges with a given peer on request. Confined to the shard's
 * event loop.
 */
public final class AntiEntropy {
    /** Maximum concurrent exchanges started on request, in addition to the scheduled ones. */
    public static final int MAX_REQUESTED_EXCHANGES = 16;

    /** Maximum concurrent scheduled exchanges, including those paused between their two leaf comparisons. */
    static final int MAX_SCHEDULED = 16;

    private static final long TICK_MILLIS = 500;

    private final ExchangePorts ports;
    private final Settings settings;
    private final ExchangeService service;
    private final RepairSchedule schedule;
    private final TreeMap<Pair, ExchangeOperation> running =
            new TreeMap<>(java.util.Comparator.comparingInt(Pair::partition).thenComparingInt(Pair::peer));
    private final List<RoundListener> listeners = new ArrayList<>();
    private @Nullable LocalReplica localReplica;
    private int[] partitions = {};
    private int scheduledCount;
    private int requestedCount;
    private IntPredicate mayCompare = partition -> false;
    private boolean stopped;
    private boolean paused;
    private boolean ticking;
    private int reportedDue;
    private volatile Agreement agreement = Agreement.NONE;
    private Totals totals = new Totals(0, 0, 0, 0);

    /**
     * The anti-entropy settings.
     *
     * @param interval the time within which every pair of owners is compared, if there is no other work
     * @param maxConcurrent the number of active (not paused) exchanges on this shard at which no more are scheduled
     */
    public record Settings(Duration interval, int maxConcurrent) {}

    /** Receives the result of each exchange that this node started. {@code peer} is a node index. */
    @FunctionalInterface
    public interface RoundListener {
        void onRound(int partition, int peer, ExchangeResult result);
    }

    /** This shard's totals since startup. */
    public record Totals(long rounds, long failed, long repaired, long bytes) {
        /** Returns the combined totals. */
        public Totals plus(Totals other) {
            return new Totals(
                    rounds + other.rounds, failed + other.failed, repaired + other.repaired, bytes + other.bytes);
        }

        Totals with(ExchangeResult result) {
            return new Totals(
                    rounds + 1,
                    failed + (result.failure() == null ? 0 : 1),
                    repaired + result.repaired(),
                    bytes + result.bytes());
        }
    }

    /**
     * The state of one partition and peer, as reported to operators.
     *
     * @param lastExchangeSecondsAgo the time since this node last completed an exchange; negative if there was none
     *     since startup
     * @param lastResult the result of the last exchange that this node started, or {@code null}
     */
    public record PairStatus(
            int partition,
            int peer,
            boolean due,
            boolean running,
            long lastExchangeSecondsAgo,
            @Nullable ExchangeResult lastResult) {}

    /** Registers with the transport. Peers receive "not ready" until {@link #open} is called. */
    public AntiEntropy(ExchangePorts ports, Settings settings) {
        this.ports = ports;
        this.settings = settings;
        this.schedule = new RepairSchedule(settings.interval().toNanos(), ports.randomness());
        this.service = new ExchangeService(ports, new ExchangeService.LocalExchanges() {
            @Override
            public void onPeerExchange(int partition, int peer) {
                schedule.onPeerStarted(new Pair(partition, peer), nowNanos());
            }

            @Override
            public boolean differsFromAnother(int partition, int peer) {
                return runningFor(partition).entrySet().stream()
                        .anyMatch(entry -> entry.getKey().peer() != peer
                                && entry.getValue().isDiffering());
            }
        });
        service.listen();
    }

    /**
     * Sets the records to compare, when this node's store opens as a ring member or its identity changes.
     *
     * @param hashSpace the division of the hash space
     * @param shardPartitions this shard's partitions, ascending
     */
    public void open(RecordStore records, MerkleTrees trees, Partitions hashSpace, int[] shardPartitions) {
        // Cancel running exchanges, because they merge under the previous identity.
        List.copyOf(running.values()).forEach(exchange -> exchange.cancel("this node has a new identity"));
        PartitionContents contents = new PartitionContents(hashSpace, records, trees);
        localReplica = new LocalReplica(records, contents);
        service.open(contents);
        partitions = shardPartitions.clone();
        Ring ring = ports.views().current().ring();
        if (ring != null) {
            rebuildSchedule(ring);
        }
        tick();
    }

    /** Sets the partitions that may be compared. Until then, none is. */
    public void setPartitionFilter(IntPredicate partitions) {
        mayCompare = partitions;
        service.setPartitionFilter(partitions);
    }

    /** Registers a permanent listener for the exchanges that this node starts. */
    public void addRoundListener(RoundListener listener) {
        listeners.add(listener);
    }

    /** Schedules an early comparison, because an owner may be missing data. Cheap enough to call often. */
    public void markDue(int partition) {
        schedule.markDue(partition, nowNanos());
        reportDue();
    }

    /** Marks all partitions of this shard as due. */
    public void markAllDue() {
        for (int partition : partitions) {
            markDue(partition);
        }
    }

    /** Pauses or resumes scheduled exchanges. */
    public void setPaused(boolean pause) {
        paused = pause;
        tick();
    }

    /** Stops scheduling and cancels running exchanges before the store closes. */
    public void stop() {
        stopped = true;
        paused = true;
        List.copyOf(running.values()).forEach(exchange -> exchange.cancel("this node is stopping"));
    }

    /**
     * Compares a partition with the given peer now and merges the differences in both directions. Both nodes must be
     * current or target owners in the newest ring.
     *
     * @param peer a node index
     * @param task the task whose share of the background budget is used
     * @param onEnd called once; within this call only if the exchange cannot start. {@link ExchangeResult#isEqual}
     *     means that the trees did not differ
     */
    public void exchange(int partition, int peer, Task task, Consumer<ExchangeResult> onEnd) {
        Pair pair = new Pair(partition, peer);
        if (stopped || !mayCompare.test(partition)) {
            onEnd.accept(ExchangeResult.failed(
                    stopped ? "this node is stopping" : "the partition is being checked after a restore or restart"));
            return;
        }
        if (requestedCount >= MAX_REQUESTED_EXCHANGES || running.containsKey(pair)) {
            onEnd.accept(ExchangeResult.failed(
                    requestedCount >= MAX_REQUESTED_EXCHANGES
                            ? "too many exchanges are running"
                            : "an exchange with this peer is running"));
            return;
        }
        requestedCount++;
        startExchange(pair, task, result -> {
            requestedCount--;
            onEnd.accept(result);
        });
    }

    private void reportDue() {
        int dueCount = schedule.dueCount();
        if (dueCount != reportedDue) {
            ports.metrics().addDue(dueCount - reportedDue);
            reportedDue = dueCount;
        }
    }

    /** Returns the number of pairs that are due. */
    public int dueCount() {
        return schedule.dueCount();
    }

    /** Returns the totals since startup. */
    public Totals totals() {
        return totals;
    }

    /** Thread-safe. */
    Agreement agreement() {
        return agreement;
    }

    /** Returns every pair, ordered by partition. */
    public List<PairStatus> pairStatuses() {
        return schedule.statuses(nowNanos()).stream()
                .map(status -> new PairStatus(
                        status.pair().partition(),
                        status.pair().peer(),
                        status.due(),
                        running.containsKey(status.pair()),
                        status.secondsAgo(),
                        status.lastResult()))
                .toList();
    }

    private long nowNanos() {
        return ports.clock().monotonicNanos();
    }

    /** Reschedules the exchanges if the ring has changed. */
    @SuppressWarnings("ReferenceEquality") // rings are shared snapshots
    void onView(ClusterView before, ClusterView after) {
        Ring ring = after.ring();
        if (ring != null && before.ring() != ring && localReplica != null) {
            rebuildSchedule(ring);
        }
    }

    /** Rebuilds the schedule's pairs from a ring. */
    private void rebuildSchedule(Ring ring) {
        int self = ports.views().current().selfIndex();
        List<Pair> pairs = new ArrayList<>();
        for (int partition : partitions) {
            ReplicaSet replicaSet = ring.current(partition);
            if (replicaSet.contains(self)) {
                for (int owner : replicaSet.toArray()) {
                    if (owner != self) {
                        pairs.add(new Pair(partition, owner));
                    }
                }
            }
        }
        schedule.setPairs(self, pairs, nowNanos());
        agreement = schedule.agreement();
        reportDue();
    }

    private void tick() {
        if (!ticking && !paused && localReplica != null) {
            ticking = true;
            Timers.Timer _ = ports.timers().schedule(TICK_MILLIS, () -> {
                ticking = false;
                startScheduled();
                tick();
            });
        }
    }

    private void startScheduled() {
        while (!paused && scheduledCount < MAX_SCHEDULED && activeCount() < settings.maxConcurrent()) {
            Pair pair = schedule.next(nowNanos(), this::canStart);
            if (pair == null) {
                return;
            }
            scheduledCount++;
            schedule.onStarted(pair);
            startExchange(pair, Task.REPAIR, result -> {
                scheduledCount--;
                // In a separate task, because an exchange that cannot start ends synchronously.
                ports.timers().schedule(0, this::startScheduled);
            });
        }
    }

    /** Counts the running exchanges, except those paused between their two comparisons. */
    private long activeCount() {
        return running.values().stream()
                .filter(exchange -> !exchange.isPaused())
                .count();
    }

    /**
     * Allows one exchange per partition at a time, so that an owner that lost data does not receive it from every other
     * owner.
     */
    private boolean canStart(Pair pair) {
        return runningFor(pair.partition()).isEmpty()
                && !service.isServing(pair.partition())
                && mayCompare.test(pair.partition())
                && ports.views().current().peer(pair.peer()).reachable();
    }

    private SortedMap<Pair, ExchangeOperation> runningFor(int partition) {
        return running.subMap(new Pair(partition, -1), new Pair(partition + 1, -1));
    }

    private void startExchange(Pair pair, Task task, Consumer<ExchangeResult> onEnd) {
        ClusterView view = ports.views().current();
        Ring ring = view.ring();
        Member member = ring == null ? null : ring.member(pair.peer());
        LocalReplica replica = localReplica;
        boolean bothOwners = ring != null
                && ring.isOwnerOrTarget(pair.partition(), view.selfIndex())
                && ring.isOwnerOrTarget(pair.partition(), pair.peer());
        if (ring == null || member == null || replica == null || !bothOwners) {
            endExchange(
                    pair,
                    ExchangeResult.failed("this node and the peer are not both owners of the partition"),
                    0,
                    onEnd);
            return;
        }
        Parameters parameters = new Parameters(pair.partition(), pair.peer(), ring.epoch(), task);
        long startNanos = nowNanos();
        ExchangeOperation operation = new ExchangeOperation(ports, replica, parameters, member, result -> {
            running.remove(pair);
            endExchange(pair, result, nowNanos() - startNanos, onEnd);
        });
        operation.setPauseListener(() -> ports.timers().schedule(0, this::startScheduled));
        running.put(pair, operation);
        operation.start();
    }

    private void endExchange(Pair pair, ExchangeResult result, long elapsedNanos, Consumer<ExchangeResult> onEnd) {
        schedule.onEnded(pair, result, nowNanos());
        if (result.complete()) {
            schedule.onAgreed(pair, nowNanos() - elapsedNanos);
            agreement = schedule.agreement();
        }
        totals = result.isPostponed() ? totals : totals.with(result);
        ports.metrics().exchanged(outcome(result), elapsedNanos);
        ports.metrics().repaired(result.repaired());
        ports.metrics().sent(result.bytes());
        reportDue();
        listeners.forEach(listener -> listener.onRound(pair.partition(), pair.peer(), result));
        onEnd.accept(result);
    }

    private static AntiEntropyMetrics.Outcome outcome(ExchangeResult result) {
        if (result.failure() != null) {
            return AntiEntropyMetrics.Outcome.FAILED;
        }
        if (result.isPostponed()) {
            return AntiEntropyMetrics.Outcome.POSTPONED;
        }
        return result.repaired() > 0 ? AntiEntropyMetrics.Outcome.REPAIRED : AntiEntropyMetrics.Outcome.EQUAL;
    }
}
