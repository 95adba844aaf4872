package io.gramme.node.cluster.transport;

import io.gramme.ring.Key;

/**
 * The messages that wake watches and order the waiters of a lock. They affect only when a client receives a response,
 * so any of them may be lost. A <em>ticket</em> is a waiter's place in a lock's queue; lower tickets go first.
 */
public sealed interface WatchMessage extends Message {
    long NO_TICKET = 0;

    /** Asks an owner to send one {@link Wake} at the next change of a key. The reply is {@link WatchAck}. */
    record Subscribe(int partition, Key key) implements WatchMessage, Request {
        public Subscribe {
            WireLimits.checkPartition(partition);
        }
    }

    /**
     * Reports that a key has changed, or that a waiter should check its place again. The reply is {@link WatchAck}.
     *
     * @param ticket the waiter's ticket, or {@link #NO_TICKET} for the key's watches
     */
    record Wake(int partition, Key key, long ticket) implements WatchMessage, Request {
        public Wake {
            WireLimits.checkPartition(partition);
        }
    }

    /** Nothing waits for it. It exists because a one-way request is dropped while its connection is being opened. */
    record WatchAck() implements WatchMessage, Reply {}

    /**
     * Takes or keeps a place in a lock's queue. The reply is {@link QueuePlace}.
     *
     * @param ticket {@link #NO_TICKET} requests a new one
     */
    record JoinQueue(int partition, Key key, long ticket) implements WatchMessage, Request {
        public JoinQueue {
            WireLimits.checkPartition(partition);
        }
    }

    /** @param isFirst whether no waiter is ahead, which includes that the queue is full or unavailable */
    record QueuePlace(long ticket, boolean isFirst) implements WatchMessage, Reply {}

    /**
     * Reports that a waiter's request has ended. One-way.
     *
     * @param hasTurn whether the response reported a free lock, so that the client is about to acquire it
     */
    record LeaveQueue(int partition, Key key, long ticket, boolean hasTurn) implements WatchMessage, Request {
        public LeaveQueue {
            WireLimits.checkPartition(partition);
        }
    }
}
