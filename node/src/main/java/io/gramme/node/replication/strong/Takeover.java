package io.gramme.node.replication.strong;

import io.gramme.node.base.runtime.Invariants;
import io.gramme.node.cluster.membership.OwnerLiveness;
import io.gramme.node.replication.coordinator.quorum.Route;
import io.gramme.ring.Epoch;
import io.gramme.ring.HomeChange;
import io.gramme.ring.Region;
import io.gramme.ring.ReplicaSet;
import io.gramme.ring.Ring;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.IntStream;

/**
 * Lets this node vote in one partition for the first time since its region became the home region. Confined to the
 * shard's event loop.
 *
 * <p>The node has no promises or votes to recover, but it needs every record that was chosen before. It compares its
 * strong keys with those of other owners, until one of these holds:
 *
 * <ul>
 *   <li>An owner in its own region votes, and so has all those records.
 *   <li>The owners of the former home region that have kept their votes intersect every majority there. An owner responds
 *       only once it has the new ring, under which it accepts nothing, so no record can be chosen there afterwards.
 *   <li>The loss of the former home region is accepted, and it has compared with every owner that is up.
 * </ul>
 */
final class Takeover {
    private final Parts parts;
    private final ShardStrong.Moves moves;
    private final Route route;
    private final Plan plan;
    private final Set<Integer> stopped;
    private final int losses;
    private final boolean fenced;
    private Consumer<Rejoin.Result> onEnd = result -> {};
    private int pending;
    private int witnesses;
    private boolean incomplete;
    private boolean ended;

    /**
     * @param sources the owners to compare with
     * @param former the owners in the former home region; empty if that is gone or has finished handing over
     * @param awaited the owners that are down and must return before the node may go on without a witness
     * @param accepted whether it may go on without a witness
     */
    record Plan(List<Integer> sources, ReplicaSet former, List<Integer> awaited, boolean accepted) {
        static Plan of(Route route) {
            Ring ring = route.ring();
            int partition = route.partition();
            HomeChange change = ring.regions().homeChange();
            Region from = ring.regions().byId(change.from());
            ReplicaSet former = from == null ? ReplicaSet.EMPTY : from.current(partition);
            boolean accepted = (change.isPending() && from == null)
                    || ring.level().strongSince()
                            >= Epoch.unpack(change.since()).number();
            OwnerLiveness liveness = new OwnerLiveness(route.view(), ring);
            List<Integer> awaited = IntStream.of((change.isPending() ? former : ring.current(partition)).toArray())
                    .filter(node -> !liveness.isUp(node) && !ring.isLost(node))
                    .boxed()
                    .toList();
            boolean takesAll = accepted && change.isPending() && awaited.isEmpty();
            boolean includesFormer = awaited.isEmpty()
                    || IntStream.of(former.toArray()).filter(liveness::isUp).count() >= former.witnesses();
            List<Integer> sources = IntStream.of(ring.ownersEverywhere(partition))
                    .filter(node -> node != route.view().selfIndex() && liveness.isUp(node))
                    .filter(node -> takesAll || ring.isLocal(node) || (includesFormer && former.contains(node)))
                    .boxed()
                    .toList();
            return new Plan(sources, former, awaited, accepted);
        }
    }

    /**
     * @param stopped the nodes that are known to have the new ring, shared by the shard's takeovers. A restore sets an
     *     owner's ring back, so its votes count only if enough others had the new ring before the comparison began.
     *     Otherwise it could rejoin them and vote under the old ring again
     */
    Takeover(Parts parts, ShardStrong.Moves moves, Route route, Set<Integer> stopped) {
        this.parts = parts;
        this.moves = moves;
        this.route = route;
        this.plan = Plan.of(route);
        this.stopped = stopped;
        this.losses = parts.promises().losses();
        this.fenced = areWitnesses(
                IntStream.of(plan.former.toArray()).filter(stopped::contains).count());
    }

    private boolean areWitnesses(long owners) {
        return !plan.former.isEmpty() && owners >= plan.former.witnesses();
    }

    /** @param onResult called once, unless the node stops */
    void start(Consumer<Rejoin.Result> onResult) {
        onEnd = onResult;
        pending = plan.sources.size();
        if (pending == 0) {
            onNoWitness();
        }
        for (int node : plan.sources) {
            moves.fetchStrongKeys(route.partition(), node, (complete, votes) -> onCompared(node, complete, votes));
        }
    }

    private void onCompared(int node, boolean complete, boolean votes) {
        pending--;
        incomplete |= !complete;
        if (complete) {
            stopped.add(node);
        }
        witnesses += complete && votes && plan.former.contains(node) ? 1 : 0;
        if (complete && votes && route.ring().isLocal(node)) {
            join(Rejoin.Result.REJOINED);
        } else if (areWitnesses(witnesses) && fenced) {
            join(Rejoin.Result.REJOINED);
        } else if (areWitnesses(witnesses)) {
            end(Rejoin.Result.OUTBID);
        } else if (pending == 0) {
            onNoWitness();
        }
    }

    private void onNoWitness() {
        if (incomplete || !plan.awaited.isEmpty()) {
            end(Rejoin.Result.INTERRUPTED);
        } else if (plan.accepted) {
            join(Rejoin.Result.CUT);
        } else {
            end(Rejoin.Result.NEEDS_RECOVERY);
        }
    }

    private void join(Rejoin.Result result) {
        int partition = route.partition();
        Ring now = Invariants.present(parts.shard().ports.views().current().ring(), "a ring is known");
        if (ended
                || losses != parts.promises().losses()
                || !parts.acceptor().takesPart(partition)
                || StrongAcceptor.replicaSets(now, partition) != StrongAcceptor.replicaSets(route.ring(), partition)) {
            end(Rejoin.Result.INTERRUPTED);
        } else {
            parts.promises().onRejoined(partition, StrongAcceptor.home(now));
            end(result);
        }
    }

    private void end(Rejoin.Result result) {
        if (!ended) {
            ended = true;
            onEnd.accept(result);
        }
    }
}
