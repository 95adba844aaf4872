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
 *   <li>The owners of the former home region that have kept their votes intersect every majority there. An owner
 *       responds only once it has the new ring, under which it accepts nothing, so no record can be chosen there
 *       afterwards.
 *   <li>The loss of the former home region is accepted, and it has compared with every owner that is up.
 * </ul>
 */
final class Takeover {
    private final StrongDependencies dependencies;
    private final ShardStrongKeys.PartitionCopier copier;
    private final Route route;
    private final Plan plan;
    private final Set<Integer> nodesWithNewRing;
    private final int lossCountAtStart;
    private final boolean wasFencedAtStart;
    private Consumer<Rejoin.Result> onEnd = result -> {};
    private int pendingComparisons;
    private int witnessCount;
    private boolean hasFailedComparison;
    private boolean ended;

    /**
     * @param sources the owners to compare with
     * @param formerOwners the owners in the former home region; empty if that is gone or has finished handing over
     * @param awaitedOwners the owners that are down and must return before the node may proceed without a witness, an
     *     owner that has kept its votes
     * @param lossAccepted whether it may proceed without a witness
     */
    record Plan(List<Integer> sources, ReplicaSet formerOwners, List<Integer> awaitedOwners, boolean lossAccepted) {
        static Plan of(Route route) {
            Ring ring = route.ring();
            int partition = route.partition();
            HomeChange change = ring.regions().homeChange();
            Region formerHome = ring.regions().byId(change.formerHomeId());
            ReplicaSet formerOwners = formerHome == null ? ReplicaSet.EMPTY : formerHome.current(partition);
            boolean lossAccepted = (change.isPending() && formerHome == null)
                    || ring.level().strongSince()
                            >= Epoch.unpack(change.since()).number();
            OwnerLiveness liveness = new OwnerLiveness(route.view(), ring);
            List<Integer> awaitedOwners = IntStream.of(
                            (change.isPending() ? formerOwners : ring.current(partition)).toArray())
                    .filter(node -> !liveness.isUp(node) && !ring.isLost(node))
                    .boxed()
                    .toList();
            boolean includesAllOwners = lossAccepted && change.isPending() && awaitedOwners.isEmpty();
            boolean includesFormer = awaitedOwners.isEmpty()
                    || IntStream.of(formerOwners.toArray())
                                    .filter(liveness::isUp)
                                    .count()
                            >= formerOwners.majorityOverlapSize();
            List<Integer> sources = IntStream.of(ring.ownersInAllRegions(partition))
                    .filter(node -> node != route.view().selfIndex() && liveness.isUp(node))
                    .filter(node ->
                            includesAllOwners || ring.isLocal(node) || (includesFormer && formerOwners.contains(node)))
                    .boxed()
                    .toList();
            return new Plan(sources, formerOwners, awaitedOwners, lossAccepted);
        }
    }

    /**
     * @param nodesWithNewRing the nodes that are known to have the new ring, shared by the shard's takeovers. A restore
     *     sets an owner's ring back, so its votes count only if enough others had the new ring before the comparison
     *     began. Otherwise it could rejoin them and vote under the old ring again
     */
    Takeover(
            StrongDependencies dependencies,
            ShardStrongKeys.PartitionCopier copier,
            Route route,
            Set<Integer> nodesWithNewRing) {
        this.dependencies = dependencies;
        this.copier = copier;
        this.route = route;
        this.plan = Plan.of(route);
        this.nodesWithNewRing = nodesWithNewRing;
        this.lossCountAtStart = dependencies.promises().lossCount();
        this.wasFencedAtStart = intersectsEveryMajority(IntStream.of(plan.formerOwners.toArray())
                .filter(nodesWithNewRing::contains)
                .count());
    }

    private boolean intersectsEveryMajority(long ownerCount) {
        return !plan.formerOwners.isEmpty() && ownerCount >= plan.formerOwners.majorityOverlapSize();
    }

    /** @param onResult called once, unless the node stops */
    void start(Consumer<Rejoin.Result> onResult) {
        onEnd = onResult;
        pendingComparisons = plan.sources.size();
        if (pendingComparisons == 0) {
            onNoWitness();
        }
        for (int node : plan.sources) {
            copier.fetchStrongKeys(
                    route.partition(), node, (complete, hasVotes) -> onCompared(node, complete, hasVotes));
        }
    }

    private void onCompared(int node, boolean complete, boolean hasVotes) {
        pendingComparisons--;
        hasFailedComparison |= !complete;
        if (complete) {
            nodesWithNewRing.add(node);
        }
        witnessCount += complete && hasVotes && plan.formerOwners.contains(node) ? 1 : 0;
        if (complete && hasVotes && route.ring().isLocal(node)) {
            join(Rejoin.Result.REJOINED);
        } else if (intersectsEveryMajority(witnessCount) && wasFencedAtStart) {
            join(Rejoin.Result.REJOINED);
        } else if (intersectsEveryMajority(witnessCount)) {
            end(Rejoin.Result.PREEMPTED);
        } else if (pendingComparisons == 0) {
            onNoWitness();
        }
    }

    private void onNoWitness() {
        if (hasFailedComparison || !plan.awaitedOwners.isEmpty()) {
            end(Rejoin.Result.INTERRUPTED);
        } else if (plan.lossAccepted) {
            join(Rejoin.Result.REJOINED_WITH_LOSS);
        } else {
            end(Rejoin.Result.NEEDS_RECOVERY);
        }
    }

    private void join(Rejoin.Result result) {
        int partition = route.partition();
        Ring currentRing = Invariants.checkNotNull(
                dependencies.shard().ports.views().current().ring(), "a ring is known");
        if (ended
                || lossCountAtStart != dependencies.promises().lossCount()
                || !dependencies.acceptor().mayPromise(partition)
                || StrongAcceptor.replicaSetsId(currentRing, partition)
                        != StrongAcceptor.replicaSetsId(route.ring(), partition)) {
            end(Rejoin.Result.INTERRUPTED);
        } else {
            dependencies.promises().onRejoined(partition, StrongAcceptor.homeRegionId(currentRing));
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
