package io.gramme.node.replication.strong;

import io.gramme.node.base.runtime.Invariants;
import io.gramme.node.cluster.membership.ClusterView;
import io.gramme.node.cluster.membership.OwnerLiveness;
import io.gramme.node.replication.coordinator.quorum.Route;
import io.gramme.node.store.storage.ReplicaUse;
import io.gramme.ring.Epoch;
import io.gramme.ring.Ring;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;

/**
 * Runs the {@link Rejoin}s and {@link Takeover}s of a shard, a few at a time, and reports what they wait for. It is
 * idle outside the home region. Confined to the shard's event loop.
 */
final class RejoinScheduler {
    private static final long TICK_MILLIS = 500;
    /** Each try ends the ballots of the other owners, so one that needs an operator is repeated rarely. */
    private static final long BLOCKED_RETRY_MILLIS = 5_000;

    private static final int MAX_RUNNING = 8;
    /** A takeover mostly waits for another region, and no strong key is served meanwhile. */
    private static final int MAX_RUNNING_IN_HANDOVER = 32;

    private static final int MAX_PREEMPTED_RETRIES = 3;

    private final StrongDependencies dependencies;
    private final ShardStrongKeys.Ports ports;
    private final int[] partitions;
    private final ArrayDeque<Integer> due = new ArrayDeque<>();
    private final Set<Integer> running = new TreeSet<>();
    private final Map<Integer, Blocked> blocked = new TreeMap<>();
    private final Set<Integer> rejoinedWithLoss = new TreeSet<>();
    private Set<Integer> nodesWithNewRing = new TreeSet<>();
    private long homeEpoch;
    private int lossCount;
    private DataLossTracker lossTracker = new DataLossTracker();
    private boolean homeWasLost;
    private boolean scheduled;
    private boolean stopped;

    private record Blocked(Epoch epoch, long untilMillis) {}

    RejoinScheduler(StrongDependencies dependencies, ShardStrongKeys.Ports ports, int[] partitions) {
        this.dependencies = dependencies;
        this.ports = ports;
        this.partitions = partitions.clone();
    }

    /** Call whenever the ring, the state of the disk or the promises may have changed. */
    void check() {
        ClusterView view = dependencies.shard().ports.views().current();
        if (lossCount != dependencies.promises().lossCount()) {
            lossCount = dependencies.promises().lossCount();
            lossTracker = new DataLossTracker();
        }
        Ring ring = view.ring();
        if (ring != null) {
            lossTracker.onRing(ring, view.isRestoreRuledOut());
            if (homeEpoch != StrongAcceptor.homeRegionId(ring)) {
                homeEpoch = StrongAcceptor.homeRegionId(ring);
                nodesWithNewRing = new TreeSet<>();
                blocked.clear();
            }
        }
        if (!scheduled && !stopped && !partitionsToRejoin().isEmpty()) {
            scheduled = true;
            dependencies.shard().ports.timers().schedule(TICK_MILLIS, this::tick);
        }
    }

    void stop() {
        stopped = true;
    }

    /** The partitions of which this node is a current or target owner, and which it must rejoin. */
    private List<Integer> partitionsToRejoin() {
        ClusterView view = dependencies.shard().ports.views().current();
        Ring ring = view.ring();
        if (ring == null || !ring.hasAcceptors() || dependencies.shard().store() == null) {
            return List.of();
        }
        return Arrays.stream(partitions)
                .filter(partition -> !dependencies.promises().hasAllVotes(partition, StrongAcceptor.homeRegionId(ring))
                        && ring.isOwnerOrTarget(partition, view.selfIndex()))
                .boxed()
                .toList();
    }

    private void tick() {
        scheduled = false;
        if (due.isEmpty()) {
            due.addAll(partitionsToRejoin());
        }
        check();
        startDue();
    }

    private void startDue() {
        Ring ring = dependencies.shard().ports.views().current().ring();
        boolean handover = ring != null && ring.regions().homeChange().isPending();
        while (!stopped
                && running.size() < dependencies.shard().scaled(handover ? MAX_RUNNING_IN_HANDOVER : MAX_RUNNING)
                && !due.isEmpty()) {
            int partition = due.remove();
            if (!running.contains(partition)) {
                start(partition, 0);
            }
        }
        if (running.isEmpty() && !rejoinedWithLoss.isEmpty()) {
            ports.alarm()
                    .accept("the strong keys of partitions " + rejoinedWithLoss
                            + " are served again with what their owners still have; "
                            + (homeWasLost ? "the former home region" : "a majority of those owners")
                            + " had lost data, so recent writes and leases may be missing");
            rejoinedWithLoss.clear();
            homeWasLost = false;
        }
    }

    private void start(int partition, int retries) {
        Route route = dependencies.shard().route(partition);
        if (route == null || !mayStart(route)) {
            return;
        }
        boolean isTakeover = needsTakeover(route);
        Consumer<Rejoin.Result> onResult =
                result -> dependencies.shard().ports.timers().schedule(0, () -> {
                    running.remove(partition);
                    onEnd(route, result, isTakeover);
                    if (result == Rejoin.Result.PREEMPTED && retries < MAX_PREEMPTED_RETRIES && !stopped) {
                        start(partition, retries + 1);
                    }
                    startDue();
                });
        Rejoin.Plan plan = plan(route);
        if (isTakeover) {
            running.add(partition);
            new Takeover(dependencies, ports.copier(), route, nodesWithNewRing).start(onResult);
        } else if (downOwners(route, plan).isEmpty()) {
            running.add(partition);
            new Rejoin(dependencies, ports.copier(), route, plan, onResult).start();
        }
    }

    /**
     * Whether this node has never voted under the present home region. A disk that was restored since cannot show it.
     */
    private boolean needsTakeover(Route route) {
        long homeSince = StrongAcceptor.homeRegionId(route.ring());
        return dependencies.promises().neverHadVote(route.partition(), homeSince)
                && ports.restoredEpoch().getAsLong() < homeSince;
    }

    private boolean mayStart(Route route) {
        int partition = route.partition();
        Blocked backoff = blocked.get(partition);
        boolean backingOff = backoff != null
                && backoff.epoch.equals(route.epoch())
                && dependencies.shard().ports.clock().monotonicMillis() < backoff.untilMillis;
        return !backingOff
                && !dependencies.promises().hasAllVotes(partition, StrongAcceptor.homeRegionId(route.ring()))
                && dependencies.acceptor().mayPromise(partition)
                // Until then, records that others have purged may be left on a restored disk.
                && dependencies.shard().trust().allows(partition, ReplicaUse.VOTE)
                && (route.ring().isOwner(partition, route.view().selfIndex())
                        || ports.copier().hasCopied(partition));
    }

    private Rejoin.Plan plan(Route route) {
        return Rejoin.Plan.of(
                route,
                lossTracker.isLossAccepted(
                        route.ring(),
                        ports.restoredEpoch().getAsLong(),
                        ports.resumedFromBackup().getAsBoolean()));
    }

    private static List<Integer> downOwners(Route route, Rejoin.Plan plan) {
        OwnerLiveness liveness = new OwnerLiveness(route.view(), route.ring());
        return plan.others().stream().filter(node -> !liveness.isUp(node)).toList();
    }

    private void onEnd(Route route, Rejoin.Result result, boolean wasTakeover) {
        int partition = route.partition();
        if (result == Rejoin.Result.NEEDS_RECOVERY) {
            blocked.put(
                    partition,
                    new Blocked(
                            route.epoch(),
                            dependencies.shard().ports.clock().monotonicMillis() + BLOCKED_RETRY_MILLIS));
        } else if (result == Rejoin.Result.REJOINED || result == Rejoin.Result.REJOINED_WITH_LOSS) {
            blocked.remove(partition);
            boolean lost = result == Rejoin.Result.REJOINED_WITH_LOSS
                    && (wasTakeover || !lossTracker.precedesStrongKeys(route.ring()));
            homeWasLost |= lost && wasTakeover;
            dependencies.metrics().rejoined(lost);
            if (lost) {
                rejoinedWithLoss.add(partition);
            }
        }
    }

    ShardStrongKeys.Status status() {
        List<Integer> rejoining = new ArrayList<>();
        List<Integer> waitingForOwner = new ArrayList<>();
        List<Integer> waitingForRecovery = new ArrayList<>();
        for (int partition : partitionsToRejoin()) {
            Route route = Invariants.checkNotNull(dependencies.shard().route(partition), "a ring is known");
            Rejoin.Plan plan = plan(route);
            Takeover.Plan takeover = needsTakeover(route) ? Takeover.Plan.of(route) : null;
            if (!(takeover == null ? downOwners(route, plan) : takeover.awaitedOwners()).isEmpty()) {
                waitingForOwner.add(partition);
            } else if (blocked.containsKey(partition)
                    && !(takeover == null ? plan.lossAccepted() : takeover.lossAccepted())
                    && route.ring().isOwner(partition, route.view().selfIndex())) {
                waitingForRecovery.add(partition);
            } else {
                rejoining.add(partition);
            }
        }
        return new ShardStrongKeys.Status(rejoining, waitingForOwner, waitingForRecovery);
    }
}
