package io.gramme.node.replication.strong;

import static io.gramme.node.cluster.transport.WatchMessage.NO_TICKET;

import io.gramme.node.cluster.transport.WatchMessage.QueuePlace;
import io.gramme.ring.Key;
import io.gramme.ring.NodeId;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;

/**
 * Orders the waiters of each lock by their tickets. The order decides only which waiter learns first that a lock is
 * free; the proposer never consults it. Pure, and confined to the shard's event loop.
 *
 * <p>A ticket is the time of a waiter's arrival. The waiter keeps it, so it regains its place whenever it joins again,
 * also in another node's queue. Removing a waiter is therefore always harmless.
 */
final class LockQueues {
    /** The bound on the waiters of all locks. Further ones are not held back. */
    static final int MAX_WAITERS = 16_384;
    /** How long a waiter keeps its place without joining again, which it does every second. */
    static final int PLACE_MILLIS = 3_000;
    /** How long a waiter has to acquire a lock that was reported to it as free. */
    static final int TURN_MILLIS = 500;

    private final Waker waker;
    private final Map<Key, NavigableMap<Long, Place>> queues = new LinkedHashMap<>();
    private int waiters;
    private long lastTicket;

    /** Makes a waiter join again, if its request is still open. It must not call back. */
    @FunctionalInterface
    interface Waker {
        void wake(NodeId node, Key key, long ticket);
    }

    private record Place(NodeId node, long expiryMillis, boolean hasTurn) {}

    LockQueues(Waker waker) {
        this.waker = waker;
    }

    long newTicket(long wallMicros) {
        lastTicket = Math.max(lastTicket + 1, wallMicros);
        return lastTicket;
    }

    /**
     * Ends the turn of a waiter that returns although the lock was not granted, and returns whether it had one. That
     * waiter needs a new ticket, or its failing acquires would keep a free lock from all others.
     */
    boolean endUnusedTurn(Key key, long ticket) {
        Place place = queueOf(key).get(ticket);
        if (place == null || !place.hasTurn) {
            return false;
        }
        remove(key, List.of(ticket));
        return true;
    }

    QueuePlace join(Key key, long ticket, NodeId node, long nowMillis) {
        if (waiters >= MAX_WAITERS && !queueOf(key).containsKey(ticket)) {
            return new QueuePlace(NO_TICKET, true);
        }
        NavigableMap<Long, Place> queue = queues.computeIfAbsent(key, _ -> new TreeMap<>());
        waiters += queue.put(ticket, new Place(node, nowMillis + PLACE_MILLIS, false)) == null ? 1 : 0;
        return new QueuePlace(ticket, queue.firstKey() == ticket);
    }

    /** Does nothing if the waiter has joined through another node meanwhile. */
    void leave(Key key, long ticket, NodeId node) {
        if (isPlaceOf(key, ticket, node)) {
            remove(key, List.of(ticket));
        }
    }

    /** Keeps the place of a waiter whose request has ended, until the lock is granted or its time is over. */
    void beginTurn(Key key, long ticket, NodeId node, long nowMillis) {
        if (isPlaceOf(key, ticket, node)) {
            queueOf(key).put(ticket, new Place(node, nowMillis + TURN_MILLIS, true));
        }
    }

    private boolean isPlaceOf(Key key, long ticket, NodeId node) {
        Place place = queueOf(key).get(ticket);
        return place != null && place.node.equals(node);
    }

    /**
     * Removes the waiters that may be the new holder. The first is woken, so that it joins again if a client from
     * outside the queue has taken the lock.
     */
    void onGranted(Key key) {
        NavigableMap<Long, Place> queue = queueOf(key);
        wakeFirst(key);
        do {
            waiters -= queue.pollFirstEntry() == null ? 0 : 1;
        } while (!queue.isEmpty() && queue.firstEntry().getValue().hasTurn);
        if (queue.isEmpty()) {
            queues.remove(key);
        }
    }

    void onReleased(Key key) {
        wakeFirst(key);
    }

    void expire(long nowMillis) {
        for (Key key : List.copyOf(queues.keySet())) {
            remove(
                    key,
                    queueOf(key).entrySet().stream()
                            .filter(entry -> entry.getValue().expiryMillis <= nowMillis)
                            .map(Map.Entry::getKey)
                            .toList());
        }
    }

    private void remove(Key key, List<Long> tickets) {
        NavigableMap<Long, Place> queue = queueOf(key);
        long first = queue.firstKey();
        tickets.forEach(queue::remove);
        waiters -= tickets.size();
        if (queue.isEmpty()) {
            queues.remove(key);
        } else if (queue.firstKey() != first) {
            wakeFirst(key);
        }
    }

    private void wakeFirst(Key key) {
        Map.Entry<Long, Place> first = queueOf(key).firstEntry();
        if (first != null) {
            waker.wake(first.getValue().node, key, first.getKey());
        }
    }

    private NavigableMap<Long, Place> queueOf(Key key) {
        NavigableMap<Long, Place> queue = queues.get(key);
        return queue == null ? new TreeMap<>() : queue;
    }

    boolean hasWaiters(Key key) {
        return queues.containsKey(key);
    }

    boolean isEmpty() {
        return waiters == 0;
    }
}
