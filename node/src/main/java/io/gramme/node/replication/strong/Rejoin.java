package io.gramme.node.replication.strong;

import io.gramme.node.base.runtime.Invariants;
import io.gramme.node.base.runtime.ScatterGather;
import io.gramme.node.cluster.membership.OwnerLiveness;
import io.gramme.node.cluster.transport.Reply;
import io.gramme.node.cluster.transport.StrongMessage.BallotRejected;
import io.gramme.node.cluster.transport.StrongMessage.Prepare;
import io.gramme.node.cluster.transport.StrongMessage.Promise;
import io.gramme.node.replication.coordinator.quorum.Route;
import io.gramme.node.replication.coordinator.shard.PeerFailure;
import io.gramme.node.replication.coordinator.shard.Shard;
import io.gramme.node.store.causality.StrongBallot;
import io.gramme.ring.ReplicaSet;
import io.gramme.ring.Ring;
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;

/**
 * Lets this node vote in one partition again, after it may have lost promises or votes. Confined to the shard's event
 * loop.
 *
 * <ol>
 *   <li>It has a fresh ballot promised by <em>every</em> other owner. A proposer promises to itself first, so the
 *       ballot is above all that this node may have promised, and no vote that it has lost can still complete a quorum.
 *       A restore also sets the ring back, and only the target owners may know that the move has ended.
 *   <li>Then it fetches what each current owner has. If those that vote intersect every majority, that includes every
 *       chosen record. Otherwise it goes on only if the loss has been accepted.
 * </ol>
 */
final class Rejoin {
    private final StrongDependencies dependencies;
    private final ShardStrongKeys.PartitionCopier copier;
    private final Route route;
    private final Plan plan;
    private final Consumer<Result> onEnd;
    private final int lossCountAtStart;
    private final Set<Integer> votingSources = new TreeSet<>();

    /**
     * @param others the current and target owners that must promise
     * @param sources the current owners among them
     * @param votersNeeded how many of the sources must vote
     * @param lossAccepted whether to go on with fewer
     */
    record Plan(List<Integer> others, List<Integer> sources, int votersNeeded, boolean lossAccepted) {
        /**
         * A node that is only a target owner has made no promise that matters, so it needs no departing owner that is
         * down.
         */
        static Plan of(Route route, boolean lossAccepted) {
            Ring ring = route.ring();
            int self = route.view().selfIndex();
            ReplicaSet current = ring.current(route.partition());
            ReplicaSet target = ring.target(route.partition());
            boolean isOwner = current.contains(self);
            OwnerLiveness liveness = new OwnerLiveness(route.view(), ring);
            List<Integer> others = Arrays.stream(new MajorityTracker(current, target).members())
                    .filter(node -> node != self
                            && !ring.isLost(node)
                            && !(lossAccepted && liveness.isLostOrDownAndLeaving(node)))
                    .filter(node -> isOwner || target.contains(node) || liveness.isUp(node))
                    .boxed()
                    .toList();
            int votersNeeded =
                    isOwner ? current.majorityOverlapSize() : ring.survivorsToIntersectMajority(route.partition());
            return new Plan(
                    others, others.stream().filter(current::contains).toList(), votersNeeded, isOwner && lossAccepted);
        }
    }

    enum Result {
        REJOINED,
        /** It has rejoined, but chosen records may be lost. */
        REJOINED_WITH_LOSS,
        /** Too few owners vote, and the loss has not been accepted. */
        NEEDS_RECOVERY,
        /** Another ballot came between, or a {@link Takeover} must compare again; another try may follow at once. */
        PREEMPTED,
        INTERRUPTED
    }

    /** @param onEnd called once, unless the node stops */
    Rejoin(
            StrongDependencies dependencies,
            ShardStrongKeys.PartitionCopier copier,
            Route route,
            Plan plan,
            Consumer<Result> onEnd) {
        this.dependencies = dependencies;
        this.copier = copier;
        this.route = route;
        this.plan = plan;
        this.onEnd = onEnd;
        this.lossCountAtStart = dependencies.promises().lossCount();
    }

    void start() {
        int partition = route.partition();
        StrongBallot newBallot = dependencies
                .promises()
                .of(partition)
                .next(
                        StrongAcceptor.replicaSetsId(route.ring(), partition),
                        route.view().selfIndex(),
                        dependencies.shard().ports.randomness().nextLong());
        Prepare prepare = new Prepare(partition, route.replicaSetVersion(), newBallot, null);
        dependencies.acceptor().prepare(prepare, localReply -> {
            if (localReply instanceof Promise) {
                ScatterGather.<Integer, Result>queryEach(
                        plan.others, (node, done) -> sendPrepare(node, prepare, done), this::onPrepared);
            } else {
                onEnd.accept(Result.INTERRUPTED);
            }
        });
    }

    private void sendPrepare(int node, Prepare prepare, Consumer<Result> done) {
        dependencies
                .owners()
                .send(
                        route,
                        node,
                        prepare,
                        dependencies.shard().settings.replicaTimeoutMillis(),
                        new Shard.ReplyCallback() {
                            @Override
                            public void onReply(Reply reply) {
                                if (reply instanceof BallotRejected rejected) {
                                    dependencies.promises().raise(route.partition(), rejected.ballot());
                                } else if (reply instanceof Promise promise
                                        && promise.isVoting()
                                        && plan.sources.contains(node)) {
                                    votingSources.add(node);
                                }
                                done.accept(reply instanceof Promise ? Result.REJOINED : Result.PREEMPTED);
                            }

                            @Override
                            public void onFailure(PeerFailure failure) {
                                done.accept(Result.INTERRUPTED);
                            }
                        });
    }

    private void onPrepared(List<Result> results) {
        if (results.contains(Result.INTERRUPTED)) {
            onEnd.accept(Result.INTERRUPTED);
        } else if (results.contains(Result.PREEMPTED)) {
            onEnd.accept(Result.PREEMPTED);
        } else {
            fetchFrom(0);
        }
    }

    private void fetchFrom(int position) {
        if (votingSources.size() < plan.votersNeeded && !plan.lossAccepted) {
            onEnd.accept(Result.NEEDS_RECOVERY);
        } else if (position == plan.sources.size()) {
            finish();
        } else {
            int node = plan.sources.get(position);
            copier.catchUp(route.partition(), node, (complete, votes) -> {
                if (!votes) {
                    votingSources.remove(node);
                }
                if (complete) {
                    fetchFrom(position + 1);
                } else {
                    onEnd.accept(Result.INTERRUPTED);
                }
            });
        }
    }

    private void finish() {
        int partition = route.partition();
        Ring currentRing = Invariants.checkNotNull(
                dependencies.shard().ports.views().current().ring(), "a ring is known");
        if (lossCountAtStart != dependencies.promises().lossCount()
                || !dependencies.acceptor().mayPromise(partition)
                || StrongAcceptor.replicaSetsId(currentRing, partition)
                        != StrongAcceptor.replicaSetsId(route.ring(), partition)) {
            onEnd.accept(Result.INTERRUPTED);
            return;
        }
        dependencies.promises().onRejoined(partition, StrongAcceptor.homeRegionId(currentRing));
        onEnd.accept(votingSources.size() < plan.votersNeeded ? Result.REJOINED_WITH_LOSS : Result.REJOINED);
    }
}
