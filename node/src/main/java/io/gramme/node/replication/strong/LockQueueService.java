package io.gramme.node.replication.strong;

import static io.gramme.node.cluster.transport.WatchMessage.NO_TICKET;

import io.gramme.node.cluster.transport.Refusal;
import io.gramme.node.cluster.transport.Reply;
import io.gramme.node.cluster.transport.Transport;
import io.gramme.node.cluster.transport.WatchMessage.JoinQueue;
import io.gramme.node.cluster.transport.WatchMessage.LeaveQueue;
import io.gramme.node.cluster.transport.WatchMessage.QueuePlace;
import io.gramme.node.replication.coordinator.Leases;
import io.gramme.node.replication.coordinator.quorum.Route;
import io.gramme.node.replication.coordinator.service.ShardWatches;
import io.gramme.node.replication.coordinator.shard.PeerFailure;
import io.gramme.node.replication.coordinator.shard.Shard;
import io.gramme.node.store.causality.Sibling;
import io.gramme.node.store.storage.KeySpace;
import io.gramme.node.store.storage.RecordStore;
import io.gramme.ring.Key;
import io.gramme.ring.Member;
import io.gramme.ring.NodeId;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Takes this node's waiters to the queues of their locks, and runs the queues on this node. A lock's queue is on the
 * owner that all nodes prefer as its proposer. A waiter that cannot reach it counts as the first, so a queue never
 * makes a lock less available. Confined to the shard's event loop.
 */
final class LockQueueService implements ShardWatches.Queues {
    private static final int EXPIRY_INTERVAL_MILLIS = 100;

    private final Shard shard;
    private final OwnerClient owners;
    private final StrongAcceptor acceptor;
    private final LockQueues queues;
    private boolean isExpiryScheduled;

    LockQueueService(StrongDependencies dependencies, LockQueues.Waker waker) {
        this.shard = dependencies.shard();
        this.owners = dependencies.owners();
        this.acceptor = dependencies.acceptor();
        this.queues = new LockQueues(waker);
        Transport transport = shard.ports.transport();
        transport.handle(JoinQueue.class, (join, peer) -> {
            // An owner that does not vote would see neither grants nor releases.
            if (acceptor.mayVote(join.partition())) {
                peer.reply(onJoin(join, peer.from()));
            } else {
                peer.refuse(new Refusal.NotServed(Refusal.Reason.NOT_READY));
            }
        });
        transport.handle(LeaveQueue.class, (leave, peer) -> onLeave(leave, peer.from()));
    }

    /** Follows the grants and releases in a newly opened store. Renewals and receipts leave the token unchanged. */
    void open(RecordStore records) {
        records.beforeStore((key, entry) -> {
            if (!queues.hasWaiters(key)) {
                return;
            }
            long token = tokenOf(RecordStore.decode(entry));
            if (token == tokenOf(records.lookup(KeySpace.LIVE, key))) {
                return;
            }
            if (token == 0) {
                queues.onReleased(key);
            } else {
                queues.onGranted(key);
            }
        });
    }

    /** Returns the holder's fencing token, or 0 if the lock is free. */
    private static long tokenOf(RecordStore.Lookup lookup) {
        Sibling value = ShardWatches.strongValue(lookup);
        return value != null && Leases.isLease(value.content()) ? Leases.token(value.content()) : 0;
    }

    @Override
    public void join(Key key, long ticket, Consumer<QueuePlace> onPlace) {
        Route route = owners.route(key);
        // On a draining node, the read of a first waiter fails, which sends its client to another node.
        Member owner = route == null || shard.ports.gate().isDraining() ? null : queueOwner(route, key);
        QueuePlace unqueued = new QueuePlace(ticket, true);
        if (route == null || owner == null) {
            onPlace.accept(unqueued);
            return;
        }
        JoinQueue join = new JoinQueue(route.partition(), key, ticket);
        if (owner.index() == route.view().selfIndex()) {
            onPlace.accept(onJoin(join, owner.id()));
            return;
        }
        int budgetMillis =
                OwnerClient.isRemote(route) ? shard.settings.replicaTimeoutMillis() : OwnerClient.UNRESPONSIVE_MILLIS;
        owners.send(route, owner.index(), join, budgetMillis, new Shard.ReplyCallback() {
            @Override
            public void onReply(Reply reply) {
                onPlace.accept(reply instanceof QueuePlace place ? place : unqueued);
            }

            @Override
            public void onFailure(PeerFailure failure) {
                onPlace.accept(unqueued);
            }
        });
    }

    @Override
    public void leave(Key key, long ticket, boolean hasTurn) {
        Route route = owners.route(key);
        Member owner = route == null ? null : queueOwner(route, key);
        if (route == null || owner == null) {
            return;
        }
        LeaveQueue leave = new LeaveQueue(route.partition(), key, ticket, hasTurn);
        if (owner.index() == route.view().selfIndex()) {
            onLeave(leave, owner.id());
        } else {
            shard.ports.transport().send(owner.id(), leave);
        }
    }

    private @Nullable Member queueOwner(Route route, Key key) {
        if (!route.ring().hasStrongKeys()) {
            return null;
        }
        for (int node : OwnerClient.proposerOrder(route)) {
            boolean isSelf = node == route.view().selfIndex();
            if (isSelf ? acceptor.mayVote(route.partition()) : owners.isUsable(route, node)) {
                return route.ring().member(node);
            } else if (!isSelf) {
                owners.probe(route, node, key);
            }
        }
        return null;
    }

    private QueuePlace onJoin(JoinQueue join, NodeId node) {
        long ticket = join.ticket() == NO_TICKET || queues.endUnusedTurn(join.key(), join.ticket())
                ? queues.newTicket(shard.ports.clock().wallMicros())
                : join.ticket();
        QueuePlace place = queues.join(join.key(), ticket, node, nowMillis());
        scheduleExpiry();
        return place;
    }

    private void onLeave(LeaveQueue leave, NodeId node) {
        if (leave.hasTurn()) {
            queues.beginTurn(leave.key(), leave.ticket(), node, nowMillis());
        } else {
            queues.leave(leave.key(), leave.ticket(), node);
        }
    }

    private void scheduleExpiry() {
        if (!isExpiryScheduled && !queues.isEmpty()) {
            isExpiryScheduled = true;
            shard.ports.timers().schedule(EXPIRY_INTERVAL_MILLIS, () -> {
                isExpiryScheduled = false;
                queues.expire(nowMillis());
                scheduleExpiry();
            });
        }
    }

    private long nowMillis() {
        return shard.ports.clock().monotonicMillis();
    }
}
