package io.gramme.node.cluster.transport.wire;

import io.gramme.node.cluster.transport.Failure;
import io.gramme.node.cluster.transport.PeerOutcome;
import io.gramme.node.cluster.transport.Transport.OnOutcome;
import java.util.Arrays;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Tracks one shard's in-flight requests in a slot table. A timing wheel with coarse ticks replaces per-request timers.
 * Adding, finding and removing a request cost a few array accesses and one small allocation.
 *
 * <p>A request id holds its slot in the low bits and a use count above them, so a late reply to a finished request
 * matches nothing. Not thread-safe.
 */
final class PendingRequests {
    /** The resolution of the timing wheel. */
    static final int TICK_MILLIS = 10;

    private static final int SLOT_BITS = 17;
    /** The maximum number of in-flight requests per shard. */
    static final int MAX_REQUESTS = 1 << SLOT_BITS;

    private static final int WHEEL_SIZE = 512;
    private static final int NONE = -1;

    /** The link whose in-flight limit a request counts against. */
    interface Owner {
        void onCompleted(Pending pending);
    }

    /** An in-flight request. */
    static final class Pending {
        final long id;
        final OnOutcome onOutcome;
        final Owner owner;

        private final int slot;
        private final long deadlineTick;
        private int previous = NONE;
        private int next = NONE;

        Pending(long id, int slot, long deadlineTick, OnOutcome onOutcome, Owner owner) {
            this.id = id;
            this.slot = slot;
            this.deadlineTick = deadlineTick;
            this.onOutcome = onOutcome;
            this.owner = owner;
        }
    }

    private final int[] wheel = new int[WHEEL_SIZE];
    private @Nullable Pending[] slots = new Pending[256];
    private int[] freeSlots = new int[256];
    private long[] expiredIds = new long[16];
    private int freeCount;
    private int usedSlots;
    private int count;
    private long useCount;
    private long tick;

    PendingRequests(long nowMillis) {
        Arrays.fill(wheel, NONE);
        tick = nowMillis / TICK_MILLIS;
    }

    int count() {
        return count;
    }

    /** Adds a request with a timeout, or returns {@code null} if the table is full. */
    @Nullable
    Pending add(long nowMillis, int budgetMillis, OnOutcome onOutcome, Owner owner) {
        if (count == 0) {
            tick = nowMillis / TICK_MILLIS;
        }
        int slot = allocateSlot();
        if (slot == NONE) {
            return null;
        }
        long id = (++useCount << SLOT_BITS) | slot;
        long deadlineTick = Math.max(tick + 1, (nowMillis + budgetMillis + TICK_MILLIS - 1) / TICK_MILLIS);
        Pending pending = new Pending(id, slot, deadlineTick, onOutcome, owner);
        slots[slot] = pending;
        count++;
        linkInto(bucket(pending), pending);
        return pending;
    }

    private int allocateSlot() {
        if (freeCount > 0) {
            return freeSlots[--freeCount];
        }
        if (usedSlots == MAX_REQUESTS) {
            return NONE;
        }
        if (usedSlots == slots.length) {
            slots = Arrays.copyOf(slots, usedSlots * 2);
            freeSlots = Arrays.copyOf(freeSlots, usedSlots * 2);
        }
        return usedSlots++;
    }

    private static int bucket(Pending pending) {
        return (int) (pending.deadlineTick % WHEEL_SIZE);
    }

    private void linkInto(int bucket, Pending pending) {
        int head = wheel[bucket];
        pending.next = head;
        if (head != NONE) {
            at(head).previous = pending.slot;
        }
        wheel[bucket] = pending.slot;
    }

    private Pending at(int slot) {
        return Objects.requireNonNull(slots[slot]);
    }

    boolean contains(Pending pending) {
        return slots[pending.slot] == pending;
    }

    /** Completes the request with this id if it is still pending. */
    boolean complete(long id, PeerOutcome outcome) {
        int slot = (int) id & (MAX_REQUESTS - 1);
        Pending pending = slot < usedSlots ? slots[slot] : null;
        if (pending == null || pending.id != id) {
            return false;
        }
        remove(pending);
        pending.owner.onCompleted(pending);
        pending.onOutcome.onOutcome(outcome);
        return true;
    }

    private void remove(Pending pending) {
        if (pending.previous == NONE) {
            wheel[bucket(pending)] = pending.next;
        } else {
            at(pending.previous).next = pending.next;
        }
        if (pending.next != NONE) {
            at(pending.next).previous = pending.previous;
        }
        slots[pending.slot] = null;
        freeSlots[freeCount++] = pending.slot;
        count--;
    }

    /** Times out all overdue requests, in the order of their deadline ticks. */
    void expire(long nowMillis) {
        long nowTick = nowMillis / TICK_MILLIS;
        if (count == 0) {
            tick = nowTick;
        }
        if (nowTick - tick > WHEEL_SIZE) {
            tick = nowTick - WHEEL_SIZE;
        }
        while (tick < nowTick) {
            tick++;
            expireBucket((int) (tick % WHEEL_SIZE));
        }
    }

    private void expireBucket(int bucket) {
        int expiredCount = 0;
        for (int slot = wheel[bucket]; slot != NONE; slot = at(slot).next) {
            if (at(slot).deadlineTick <= tick) {
                if (expiredCount == expiredIds.length) {
                    expiredIds = Arrays.copyOf(expiredIds, expiredCount * 2);
                }
                expiredIds[expiredCount++] = at(slot).id;
            }
        }
        // Callbacks may add and complete requests, so collect the ids first. The oldest are last in the list.
        while (expiredCount > 0) {
            complete(expiredIds[--expiredCount], Failure.TimedOut.TIMED_OUT);
        }
    }

    /** Completes all requests of this owner, in slot order. */
    @SuppressWarnings("ReferenceEquality") // an owner is identified by its object
    void completeAll(Owner owner, PeerOutcome outcome) {
        for (int slot = 0; slot < usedSlots; slot++) {
            Pending pending = slots[slot];
            if (pending != null && pending.owner == owner) {
                complete(pending.id, outcome);
            }
        }
    }
}
