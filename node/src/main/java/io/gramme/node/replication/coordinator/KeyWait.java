package io.gramme.node.replication.coordinator;

import io.gramme.node.cluster.transport.WatchMessage.QueuePlace;
import java.util.function.Consumer;

/**
 * One request's wait for a change of a key, or for its turn at a lock. A wake-up is only a reason to read again: it may
 * be spurious or lost. Confined to the event loop that opened it.
 */
public interface KeyWait {
    /** Asks the key's owners for a wake-up at the next change. Call it before each read, so that none is missed. */
    void subscribe();

    /**
     * Takes or keeps a place in the lock's queue, which wakes the first waiter when the lock is released. Call it every
     * second, or the place expires.
     *
     * @param ticket a ticket from an earlier place, or 0 to join at the end
     * @param onPlace called once
     */
    void joinQueue(long ticket, Consumer<QueuePlace> onPlace);

    /** @param hasTurn whether the client is about to acquire the lock, so that later waiters are held back briefly */
    void close(boolean hasTurn);
}
