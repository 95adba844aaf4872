package io.gramme.node.replication.strong;

import io.gramme.node.cluster.transport.Message;
import io.gramme.node.cluster.transport.Refusal;
import io.gramme.node.cluster.transport.Refusal.NotServed;
import io.gramme.node.cluster.transport.ReplicaMessage.WriteAck;
import io.gramme.node.cluster.transport.ReplicaMessage.WriteStatus;
import io.gramme.node.cluster.transport.Reply;
import io.gramme.node.cluster.transport.StrongMessage.Accept;
import io.gramme.node.cluster.transport.StrongMessage.BallotRejected;
import io.gramme.node.cluster.transport.StrongMessage.OwnerRequest;
import io.gramme.node.cluster.transport.StrongMessage.Prepare;
import io.gramme.node.cluster.transport.StrongMessage.Promise;
import io.gramme.node.cluster.transport.StrongMessage.VoteCheck;
import io.gramme.node.cluster.transport.StrongMessage.VoteCheckReply;
import io.gramme.node.replication.coordinator.quorum.Route;
import io.gramme.node.replication.coordinator.shard.PeerFailure;
import io.gramme.node.replication.coordinator.shard.RequestTimer;
import io.gramme.node.replication.coordinator.shard.Shard;
import io.gramme.node.replication.strong.ProposalOutcome.Cause;
import io.gramme.node.store.causality.KeyRecord;
import io.gramme.node.store.causality.StrongBallot;
import io.gramme.node.store.causality.StrongState;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * One prepare, accept or vote check: it queries the owners of a partition, this node first, until a quorum agrees or
 * cannot. Confined to the shard's event loop.
 */
final class PaxosRound implements RequestTimer.Timed {
    /** How long a vote check waits for a minimal quorum before it queries the other owners too. */
    private static final long HEDGE_NANOS = 20_000_000;

    private final StrongDependencies dependencies;
    private final Route route;
    private final OwnerRequest request;
    private final MajorityTracker majority;
    private final int[] members;
    private final long startNanos;
    private final Consumer<@Nullable Cause> onEnd;
    private Consumer<Promise> onPromise = promise -> {};
    private StrongBallot ballot = StrongBallot.NONE;
    private Cause failureCause = Cause.NO_MAJORITY;
    /** The members before this position have been sent the request. This node, a current owner, is the first. */
    private int sentCount = 1;

    private boolean ended;

    /** @param onEnd called once, possibly at the start: with {@code null} if a quorum agrees */
    PaxosRound(StrongDependencies dependencies, Route route, OwnerRequest request, Consumer<@Nullable Cause> onEnd) {
        this.dependencies = dependencies;
        this.route = route;
        this.request = request;
        this.onEnd = onEnd;
        this.majority = newMajority();
        this.members = majority.members();
        this.startNanos = dependencies.shard().nowNanos();
        swap(0, route.ring().current(route.partition()).slotOf(route.view().selfIndex()));
    }

    private MajorityTracker newMajority() {
        return new MajorityTracker(
                route.ring().current(route.partition()), route.ring().target(route.partition()));
    }

    /**
     * The others are queried only once this node's own promise is durable, because a rejoin relies on finding it here.
     */
    void prepare(Consumer<Promise> listener) {
        onPromise = listener;
        ballot = ((Prepare) request).ballot();
        dependencies.shard().timer.add(this);
        dependencies.acceptor().prepare((Prepare) request, response -> {
            onLocalReply(response);
            sendToAll();
        });
    }

    /**
     * Sends the record only if this node has applied it, so that this node's record is always the last one proposed
     * under its ballot.
     *
     * @param onApplied runs before the record is sent, and before the round can end
     */
    void accept(KeyRecord record, Runnable onApplied) {
        ballot = StrongState.of(record).ballot();
        if (dependencies.acceptor().accept((Accept) request, record, this::onLocalReply)) {
            onApplied.run();
            dependencies.shard().timer.add(this);
            sendToAll();
        }
    }

    /**
     * Queries a minimal quorum first. The first owner that differs ends the round, because a rewrite then repairs it.
     */
    void checkVotes() {
        dependencies.acceptor().checkVote((VoteCheck) request, this::onLocalReply);
        if (!ended) {
            dependencies.shard().timer.add(this);
        }
        MajorityTracker expected = newMajority();
        expected.recordVote(members[0], true);
        while (!ended && sentCount < members.length && !expected.isReached()) {
            swap(sentCount, leastBusy());
            expected.recordVote(members[sentCount], true);
            send(members[sentCount++]);
        }
    }

    private int leastBusy() {
        int best = sentCount;
        for (int i = sentCount + 1; i < members.length; i++) {
            best = load(members[i]) < load(members[best]) ? i : best;
        }
        return best;
    }

    private int load(int node) {
        return dependencies.owners().isUsable(route, node)
                ? dependencies.shard().requestsInFlight(node)
                : Integer.MAX_VALUE;
    }

    private void swap(int i, int j) {
        int node = members[i];
        members[i] = members[j];
        members[j] = node;
    }

    private void sendToAll() {
        while (!ended && sentCount < members.length) {
            send(members[sentCount++]);
        }
    }

    private void send(int node) {
        if (route.ring().isLost(node)) {
            recordVote(node, false);
            return;
        }
        dependencies
                .owners()
                .send(
                        route,
                        node,
                        request,
                        dependencies.shard().settings.replicaTimeoutMillis(),
                        new Shard.ReplyCallback() {
                            @Override
                            public void onReply(Reply reply) {
                                recordVote(node, agrees(reply));
                            }

                            @Override
                            public void onFailure(PeerFailure failure) {
                                if (failure.kind() == PeerFailure.Kind.STALE_RING) {
                                    end(Cause.PREEMPTED);
                                }
                                recordVote(node, false);
                            }
                        });
    }

    private void onLocalReply(Message response) {
        if (response instanceof Reply reply && agrees(reply)) {
            recordVote(members[0], true);
        } else if (response instanceof NotServed refusal) {
            end(refusal.reason() == Refusal.Reason.OVERLOADED ? Cause.OVERLOADED : Cause.NOT_READY);
        } else if (response instanceof Refusal.StaleRing) {
            end(Cause.PREEMPTED);
        } else {
            end(failureCause == Cause.DISK_FULL ? failureCause : Cause.NOT_READY);
        }
    }

    private boolean agrees(Reply reply) {
        if (reply instanceof Promise promise) {
            if (!ended) {
                onPromise.accept(promise);
            }
            return true;
        } else if (reply instanceof WriteAck ack) {
            failureCause = ack.status() == WriteStatus.DISK_FULL ? Cause.DISK_FULL : failureCause;
            return ack.status() == WriteStatus.STORED;
        } else if (reply instanceof VoteCheckReply checkReply && checkReply.matches()) {
            return true;
        } else if (reply instanceof BallotRejected rejected) {
            dependencies.promises().raise(route.partition(), rejected.ballot());
            if (!rejected.ballot().isAbove(ballot)) {
                return false;
            }
        }
        end(Cause.PREEMPTED);
        return false;
    }

    private void recordVote(int node, boolean yes) {
        majority.recordVote(node, yes);
        if (majority.isReached()) {
            end(null);
        } else if (!majority.isPossible()) {
            end(failureCause);
        } else if (!yes) {
            sendToAll();
        }
    }

    @Override
    public boolean onTick(long nowNanos) {
        if (!ended && request instanceof VoteCheck && nowNanos - startNanos >= HEDGE_NANOS) {
            sendToAll();
        }
        // The transport times out the requests to other nodes. This covers a stalled local disk.
        if (!ended
                && (nowNanos - startNanos) / 1_000_000
                        > dependencies.shard().settings.replicaTimeoutMillis()) {
            end(failureCause);
        }
        return !ended;
    }

    private void end(@Nullable Cause failure) {
        if (!ended) {
            ended = true;
            onEnd.accept(failure);
        }
    }
}
