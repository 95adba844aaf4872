package io.gramme.node.replication.strong;

import io.gramme.node.base.runtime.Gather;
import io.gramme.node.base.runtime.Invariants;
import io.gramme.node.cluster.membership.OwnerLiveness;
import io.gramme.node.cluster.transport.Reply;
import io.gramme.node.cluster.transport.StrongMessage.Outbid;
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
 * Lets this node vote in one partition again, after it may have lost promises or votes. Confined to the shard's event loop.
 *
 * <ol>
 *   <li>It has a fresh ballot promised by <em>every</em> other owner. A proposer promises to itself first, so the ballot is
 *       above all that this node may have promised, and no vote that it has lost can still complete a quorum. A restore
 *       also sets the ring back, and only the target owners may know that the move has ended.
 *   <li>Then it fetches what each current owner has. If those that vote intersect every majority, that includes every
 *       chosen record. Otherwise it goes on only if the loss has been accepted.
 * </ol>
 */
final class Rejoin {
    private final Parts parts;
    private final ShardStrong.Moves moves;
    private final Route route;
    private final Plan plan;
    private final Consumer<Result> onEnd;
    private final int losses;
    private final Set<Integer> voting = new TreeSet<>();

    /**
     * @param others the current and target owners that must promise
     * @param sources the current owners among them
     * @param needed how many of the sources must vote
     * @param accepted whether to go on with fewer
     */
    record Plan(List<Integer> others, List<Integer> sources, int needed, boolean accepted) {
        /** A node that is only a target owner has made no promise that matters, so it needs no departing owner that is down. */
        static Plan of(Route route, boolean accepted) {
            Ring ring = route.ring();
            int self = route.view().selfIndex();
            ReplicaSet current = ring.current(route.partition());
            ReplicaSet target = ring.target(route.partition());
            boolean owner = current.contains(self);
            OwnerLiveness liveness = new OwnerLiveness(route.view(), ring);
            List<Integer> others = Arrays.stream(new Majority(current, target).members())
                    .filter(node -> node != self && !ring.isLost(node) && !(accepted && liveness.isWrittenOff(node)))
                    .filter(node -> owner || target.contains(node) || liveness.isUp(node))
                    .boxed()
                    .toList();
            int needed = owner ? current.witnesses() : ring.survivingWitnesses(route.partition());
            return new Plan(others, others.stream().filter(current::contains).toList(), needed, owner && accepted);
        }
    }

    enum Result {
        REJOINED,
        /** It has rejoined, but chosen records may be lost. */
        CUT,
        /** Too few owners vote, and the loss has not been accepted. */
        NEEDS_RECOVERY,
        /** Another ballot came between, or a {@link Takeover} must compare again; another try may follow at once. */
        OUTBID,
        INTERRUPTED
    }

    /** @param onEnd called once, unless the node stops */
    Rejoin(Parts parts, ShardStrong.Moves moves, Route route, Plan plan, Consumer<Result> onEnd) {
        this.parts = parts;
        this.moves = moves;
        this.route = route;
        this.plan = plan;
        this.onEnd = onEnd;
        this.losses = parts.promises().losses();
    }

    void start() {
        int partition = route.partition();
        StrongBallot fresh = parts.promises()
                .of(partition)
                .next(
                        StrongAcceptor.replicaSets(route.ring(), partition),
                        route.view().selfIndex(),
                        parts.shard().ports.randomness().nextLong());
        Prepare prepare = new Prepare(partition, route.setVersion(), fresh, null);
        parts.acceptor().prepare(prepare, own -> {
            if (own instanceof Promise) {
                Gather.<Integer, Result>each(
                        plan.others, (node, done) -> sendPrepare(node, prepare, done), this::onPrepared);
            } else {
                onEnd.accept(Result.INTERRUPTED);
            }
        });
    }

    private void sendPrepare(int node, Prepare prepare, Consumer<Result> done) {
        parts.owners().send(route, node, prepare, parts.shard().settings.replicaMillis(), new Shard.OnAnswer() {
            @Override
            public void onReply(Reply reply) {
                if (reply instanceof Outbid outbid) {
                    parts.promises().raise(route.partition(), outbid.ballot());
                } else if (reply instanceof Promise promise && promise.votes() && plan.sources.contains(node)) {
                    voting.add(node);
                }
                done.accept(reply instanceof Promise ? Result.REJOINED : Result.OUTBID);
            }

            @Override
            public void onFailure(PeerFailure failure) {
                done.accept(Result.INTERRUPTED);
            }
        });
    }

    private void onPrepared(List<Result> each) {
        if (each.contains(Result.INTERRUPTED)) {
            onEnd.accept(Result.INTERRUPTED);
        } else if (each.contains(Result.OUTBID)) {
            onEnd.accept(Result.OUTBID);
        } else {
            fetchFrom(0);
        }
    }

    private void fetchFrom(int position) {
        if (voting.size() < plan.needed && !plan.accepted) {
            onEnd.accept(Result.NEEDS_RECOVERY);
        } else if (position == plan.sources.size()) {
            finish();
        } else {
            int node = plan.sources.get(position);
            moves.catchUp(route.partition(), node, (complete, votes) -> {
                if (!votes) {
                    voting.remove(node);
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
        Ring now = Invariants.present(parts.shard().ports.views().current().ring(), "a ring is known");
        if (losses != parts.promises().losses()
                || !parts.acceptor().takesPart(partition)
                || StrongAcceptor.replicaSets(now, partition) != StrongAcceptor.replicaSets(route.ring(), partition)) {
            onEnd.accept(Result.INTERRUPTED);
            return;
        }
        parts.promises().onRejoined(partition, StrongAcceptor.home(now));
        onEnd.accept(voting.size() < plan.needed ? Result.CUT : Result.REJOINED);
    }
}
