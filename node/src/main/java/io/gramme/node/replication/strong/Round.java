package io.gramme.node.replication.strong;

import io.gramme.node.cluster.transport.Message;
import io.gramme.node.cluster.transport.Refusal;
import io.gramme.node.cluster.transport.Refusal.NotServed;
import io.gramme.node.cluster.transport.ReplicaMessage.WriteAck;
import io.gramme.node.cluster.transport.ReplicaMessage.WriteStatus;
import io.gramme.node.cluster.transport.Reply;
import io.gramme.node.cluster.transport.StrongMessage.Accept;
import io.gramme.node.cluster.transport.StrongMessage.Outbid;
import io.gramme.node.cluster.transport.StrongMessage.Peek;
import io.gramme.node.cluster.transport.StrongMessage.Peeked;
import io.gramme.node.cluster.transport.StrongMessage.Prepare;
import io.gramme.node.cluster.transport.StrongMessage.Promise;
import io.gramme.node.cluster.transport.StrongMessage.ToOwner;
import io.gramme.node.replication.coordinator.quorum.Route;
import io.gramme.node.replication.coordinator.shard.PeerFailure;
import io.gramme.node.replication.coordinator.shard.RequestTimer;
import io.gramme.node.replication.coordinator.shard.Shard;
import io.gramme.node.replication.strong.Verdict.Obstacle;
import io.gramme.node.store.causality.KeyRecord;
import io.gramme.node.store.causality.StrongBallot;
import io.gramme.node.store.causality.StrongState;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * One prepare, accept or peek: it asks the owners of a partition, this node first, until a quorum agrees or cannot.
 * Confined to the shard's event loop.
 */
final class Round implements RequestTimer.Timed {
    /** How long a peek waits for a bare quorum before it asks the other owners too. */
    private static final long HEDGE_NANOS = 20_000_000;

    private final Parts parts;
    private final Route route;
    private final ToOwner request;
    private final Majority majority;
    private final int[] members;
    private final long startNanos;
    private final Consumer<@Nullable Obstacle> onEnd;
    private Consumer<Promise> onPromise = promise -> {};
    private StrongBallot ballot = StrongBallot.NONE;
    private Obstacle obstacle = Obstacle.NO_MAJORITY;
    /** The members before this position have been asked. This node, a current owner, is the first. */
    private int asked = 1;

    private boolean ended;

    /** @param onEnd called once, possibly at the start: with {@code null} if a quorum agrees */
    Round(Parts parts, Route route, ToOwner request, Consumer<@Nullable Obstacle> onEnd) {
        this.parts = parts;
        this.route = route;
        this.request = request;
        this.onEnd = onEnd;
        this.majority = newMajority();
        this.members = majority.members();
        this.startNanos = parts.shard().nowNanos();
        swap(0, route.ring().current(route.partition()).slotOf(route.view().selfIndex()));
    }

    private Majority newMajority() {
        return new Majority(
                route.ring().current(route.partition()), route.ring().target(route.partition()));
    }

    /** The others are asked only once this node's own promise is durable, because a rejoin relies on finding it here. */
    void prepare(Consumer<Promise> promised) {
        onPromise = promised;
        ballot = ((Prepare) request).ballot();
        parts.shard().timer.add(this);
        parts.acceptor().prepare((Prepare) request, response -> {
            onLocalReply(response);
            sendToAll();
        });
    }

    /**
     * Sends the record only if this node has applied it, so that this node's record is always the last one proposed under
     * its ballot.
     *
     * @param onApplied runs before the record is sent, and before the round can end
     */
    void accept(KeyRecord record, Runnable onApplied) {
        ballot = StrongState.of(record).ballot();
        if (parts.acceptor().accept((Accept) request, record, this::onLocalReply)) {
            onApplied.run();
            parts.shard().timer.add(this);
            sendToAll();
        }
    }

    /** Asks a bare quorum first. The first owner that differs ends the round, because a rewrite then repairs it. */
    void peek() {
        parts.acceptor().peek((Peek) request, this::onLocalReply);
        if (!ended) {
            parts.shard().timer.add(this);
        }
        Majority expected = newMajority();
        expected.count(members[0], true);
        while (!ended && asked < members.length && !expected.isReached()) {
            swap(asked, leastBusy());
            expected.count(members[asked], true);
            send(members[asked++]);
        }
    }

    private int leastBusy() {
        int best = asked;
        for (int i = asked + 1; i < members.length; i++) {
            best = load(members[i]) < load(members[best]) ? i : best;
        }
        return best;
    }

    private int load(int node) {
        return parts.owners().isUsable(route, node) ? parts.shard().outstanding(node) : Integer.MAX_VALUE;
    }

    private void swap(int one, int other) {
        int node = members[one];
        members[one] = members[other];
        members[other] = node;
    }

    private void sendToAll() {
        while (!ended && asked < members.length) {
            send(members[asked++]);
        }
    }

    private void send(int node) {
        if (route.ring().isLost(node)) {
            count(node, false);
            return;
        }
        parts.owners().send(route, node, request, parts.shard().settings.replicaMillis(), new Shard.OnAnswer() {
            @Override
            public void onReply(Reply reply) {
                count(node, agrees(reply));
            }

            @Override
            public void onFailure(PeerFailure failure) {
                if (failure.kind() == PeerFailure.Kind.STALE_RING) {
                    end(Obstacle.OUTBID);
                }
                count(node, false);
            }
        });
    }

    private void onLocalReply(Message response) {
        if (response instanceof Reply reply && agrees(reply)) {
            count(members[0], true);
        } else if (response instanceof NotServed refusal) {
            end(refusal.reason() == Refusal.Reason.OVERLOADED ? Obstacle.OVERLOADED : Obstacle.NOT_READY);
        } else if (response instanceof Refusal.StaleRing) {
            end(Obstacle.OUTBID);
        } else {
            end(obstacle == Obstacle.DISK_FULL ? obstacle : Obstacle.NOT_READY);
        }
    }

    private boolean agrees(Reply reply) {
        if (reply instanceof Promise promise) {
            if (!ended) {
                onPromise.accept(promise);
            }
            return true;
        } else if (reply instanceof WriteAck ack) {
            obstacle = ack.status() == WriteStatus.DISK_FULL ? Obstacle.DISK_FULL : obstacle;
            return ack.status() == WriteStatus.STORED;
        } else if (reply instanceof Peeked peeked && peeked.same()) {
            return true;
        } else if (reply instanceof Outbid outbid) {
            parts.promises().raise(route.partition(), outbid.ballot());
            if (!outbid.ballot().isAbove(ballot)) {
                return false;
            }
        }
        end(Obstacle.OUTBID);
        return false;
    }

    private void count(int node, boolean yes) {
        majority.count(node, yes);
        if (majority.isReached()) {
            end(null);
        } else if (!majority.isPossible()) {
            end(obstacle);
        } else if (!yes) {
            sendToAll();
        }
    }

    @Override
    public boolean onTick(long nowNanos) {
        if (!ended && request instanceof Peek && nowNanos - startNanos >= HEDGE_NANOS) {
            sendToAll();
        }
        // The transport times out the requests to other nodes. This covers a stalled local disk.
        if (!ended
                && (nowNanos - startNanos) / 1_000_000 > parts.shard().settings.replicaMillis()) {
            end(obstacle);
        }
        return !ended;
    }

    private void end(@Nullable Obstacle failure) {
        if (!ended) {
            ended = true;
            onEnd.accept(failure);
        }
    }
}
