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
 * Runs the {@link Rejoin}s and {@link Takeover}s of a shard, a few at a time, and reports what they wait for. It is idle
 * outside the home region. Confined to the shard's event loop.
 */
final class Rejoins {
    private static final long TICK_MILLIS = 500;
    /** Each try ends the ballots of the other owners, so one that needs an operator is repeated rarely. */
    private static final long BLOCKED_MILLIS = 5_000;

    private static final int MAX_RUNNING = 8;
    /** A takeover mostly waits for another region, and no strong key is served meanwhile. */
    private static final int MAX_RUNNING_IN_HANDOVER = 32;

    private static final int MAX_OUTBID_RETRIES = 3;

    private final Parts parts;
    private final ShardStrong.Ports ports;
    private final int[] owned;
    private final ArrayDeque<Integer> due = new ArrayDeque<>();
    private final Set<Integer> running = new TreeSet<>();
    private final Map<Integer, Blocked> blocked = new TreeMap<>();
    private final Set<Integer> cut = new TreeSet<>();
    private Set<Integer> withNewRing = new TreeSet<>();
    private long home;
    private int losses;
    private Loss loss = new Loss();
    private boolean homeWasLost;
    private boolean scheduled;
    private boolean stopped;

    private record Blocked(Epoch ring, long untilMillis) {}

    Rejoins(Parts parts, ShardStrong.Ports ports, int[] owned) {
        this.parts = parts;
        this.ports = ports;
        this.owned = owned.clone();
    }

    /** Call whenever the ring, the state of the disk or the promises may have changed. */
    void check() {
        ClusterView view = parts.shard().ports.views().current();
        if (losses != parts.promises().losses()) {
            losses = parts.promises().losses();
            loss = new Loss();
        }
        Ring ring = view.ring();
        if (ring != null) {
            loss.onRing(ring, view.isDiskConfirmed());
            if (home != StrongAcceptor.home(ring)) {
                home = StrongAcceptor.home(ring);
                withNewRing = new TreeSet<>();
                blocked.clear();
            }
        }
        if (!scheduled && !stopped && !incomplete().isEmpty()) {
            scheduled = true;
            parts.shard().ports.timers().schedule(TICK_MILLIS, this::tick);
        }
    }

    void stop() {
        stopped = true;
    }

    /** The partitions of which this node is a current or target owner, and which it must rejoin. */
    private List<Integer> incomplete() {
        ClusterView view = parts.shard().ports.views().current();
        Ring ring = view.ring();
        if (ring == null || !ring.hasAcceptors() || parts.shard().store() == null) {
            return List.of();
        }
        return Arrays.stream(owned)
                .filter(partition -> !parts.promises().isComplete(partition, StrongAcceptor.home(ring))
                        && ring.isOwnerOrTarget(partition, view.selfIndex()))
                .boxed()
                .toList();
    }

    private void tick() {
        scheduled = false;
        if (due.isEmpty()) {
            due.addAll(incomplete());
        }
        check();
        startSome();
    }

    private void startSome() {
        Ring ring = parts.shard().ports.views().current().ring();
        boolean handover = ring != null && ring.regions().homeChange().isPending();
        while (!stopped && running.size() < (handover ? MAX_RUNNING_IN_HANDOVER : MAX_RUNNING) && !due.isEmpty()) {
            int partition = due.remove();
            if (!running.contains(partition)) {
                start(partition, 0);
            }
        }
        if (running.isEmpty() && !cut.isEmpty()) {
            ports.alarm()
                    .accept("the strong keys of partitions " + cut
                            + " are served again with what their owners still have; "
                            + (homeWasLost ? "the former home region" : "a majority of those owners")
                            + " had lost data, so recent writes and leases may be missing");
            cut.clear();
            homeWasLost = false;
        }
    }

    private void start(int partition, int outbid) {
        Route route = parts.shard().route(partition);
        if (route == null || !mayStart(route)) {
            return;
        }
        boolean takesOver = takesOver(route);
        Consumer<Rejoin.Result> onResult =
                result -> parts.shard().ports.timers().schedule(0, () -> {
                    running.remove(partition);
                    onEnd(route, result, takesOver);
                    if (result == Rejoin.Result.OUTBID && outbid < MAX_OUTBID_RETRIES && !stopped) {
                        start(partition, outbid + 1);
                    }
                    startSome();
                });
        Rejoin.Plan plan = plan(route);
        if (takesOver) {
            running.add(partition);
            new Takeover(parts, ports.moves(), route, withNewRing).start(onResult);
        } else if (absent(route, plan).isEmpty()) {
            running.add(partition);
            new Rejoin(parts, ports.moves(), route, plan, onResult).start();
        }
    }

    /** Whether this node has never voted under the present home region. A disk that was restored since cannot show it. */
    private boolean takesOver(Route route) {
        long since = StrongAcceptor.home(route.ring());
        return parts.promises().isNewTo(route.partition(), since)
                && ports.restoredAt().getAsLong() < since;
    }

    private boolean mayStart(Route route) {
        int partition = route.partition();
        Blocked last = blocked.get(partition);
        boolean backingOff = last != null
                && last.ring.equals(route.epoch())
                && parts.shard().ports.clock().monotonicMillis() < last.untilMillis;
        return !backingOff
                && !parts.promises().isComplete(partition, StrongAcceptor.home(route.ring()))
                && parts.acceptor().takesPart(partition)
                // Until then, records that others have purged may be left on a restored disk.
                && parts.shard().trust().allows(partition, ReplicaUse.VOTE)
                && (route.ring().isOwner(partition, route.view().selfIndex())
                        || ports.moves().hasCopied(partition));
    }

    private Rejoin.Plan plan(Route route) {
        return Rejoin.Plan.of(
                route,
                loss.isAccepted(
                        route.ring(),
                        ports.restoredAt().getAsLong(),
                        ports.resumedFromBackup().getAsBoolean()));
    }

    private static List<Integer> absent(Route route, Rejoin.Plan plan) {
        OwnerLiveness liveness = new OwnerLiveness(route.view(), route.ring());
        return plan.others().stream().filter(node -> !liveness.isUp(node)).toList();
    }

    private void onEnd(Route route, Rejoin.Result result, boolean tookOver) {
        int partition = route.partition();
        if (result == Rejoin.Result.NEEDS_RECOVERY) {
            blocked.put(
                    partition,
                    new Blocked(route.epoch(), parts.shard().ports.clock().monotonicMillis() + BLOCKED_MILLIS));
        } else if (result == Rejoin.Result.REJOINED || result == Rejoin.Result.CUT) {
            blocked.remove(partition);
            boolean lost = result == Rejoin.Result.CUT && (tookOver || !loss.precedesStrongKeys(route.ring()));
            homeWasLost |= lost && tookOver;
            parts.metrics().rejoined(lost);
            if (lost) {
                cut.add(partition);
            }
        }
    }

    ShardStrong.Status status() {
        List<Integer> rejoining = new ArrayList<>();
        List<Integer> waitingForOwner = new ArrayList<>();
        List<Integer> waitingForRecovery = new ArrayList<>();
        for (int partition : incomplete()) {
            Route route = Invariants.present(parts.shard().route(partition), "a ring is known");
            Rejoin.Plan plan = plan(route);
            Takeover.Plan takeover = takesOver(route) ? Takeover.Plan.of(route) : null;
            if (!(takeover == null ? absent(route, plan) : takeover.awaited()).isEmpty()) {
                waitingForOwner.add(partition);
            } else if (blocked.containsKey(partition)
                    && !(takeover == null ? plan.accepted() : takeover.accepted())
                    && route.ring().isOwner(partition, route.view().selfIndex())) {
                waitingForRecovery.add(partition);
            } else {
                rejoining.add(partition);
            }
        }
        return new ShardStrong.Status(rejoining, waitingForOwner, waitingForRecovery);
    }
}
