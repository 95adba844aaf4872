package io.gramme.node.replication.coordinator.shard;

import io.gramme.node.cluster.transport.ReplicaMessage.RequestState;
import io.gramme.node.store.causality.HybridClock;
import io.gramme.node.store.causality.KeyRecord;
import io.gramme.node.store.causality.RecordMarks;
import io.gramme.node.store.causality.RecordedRequest;
import io.gramme.node.store.causality.RequestId;
import io.gramme.node.store.causality.SipHash;
import io.gramme.ring.Key;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.Deque;
import org.jspecify.annotations.Nullable;

/**
 * The recent requests of a shard's busy keys, which their records have no room for. Every write replicates the whole
 * record, so a record keeps few requests, however many its key receives while they can be retried. Each owner notes
 * here the requests that its copy drops, and those that coordinators announce. Pure; one per shard.
 *
 * <p>It consists of generations of hashes, and drops a generation as a whole.
 */
public final class RequestMemory {
    /** The requests in one generation, whose table then takes 4 MiB. */
    static final int MAX_PER_GENERATION = 3 << 17;

    /** There are up to three generations, so a request stays for twice this time at least. */
    private static final long GENERATION_MILLIS = 35_000;

    /** Longer than a request's default timeout. */
    private static final long START_MILLIS = 10_000;

    private static final SipHash KEY_HASH = SipHash.withKey(0x4772616d6d65000bL, 0x7265717565737473L);

    /** Newest first. */
    private final Deque<Generation> generations = new ArrayDeque<>();

    private final int maxPerGeneration;
    private final long startHlc;
    /** The newest timestamp of a request that a record had dropped before this node could note it. */
    private long missedHlc;

    RequestMemory(int maxPerGeneration, long startMillis) {
        this.maxPerGeneration = maxPerGeneration;
        this.startHlc = HybridClock.of(startMillis);
    }

    /** Notes the requests that a merge drops, and whether the sender has dropped some that never reached this node. */
    void onMerged(Key key, @Nullable KeyRecord local, KeyRecord incoming, KeyRecord merged, long nowMillis) {
        long forgottenHlc = RecordMarks.of(incoming).forgottenHlc();
        if (local == null || forgottenHlc > local.hlc()) {
            missedHlc = Math.max(missedHlc, forgottenHlc);
        }
        if (local != null) {
            onReplaced(key, local, merged, nowMillis);
        }
        onReplaced(key, incoming, merged, nowMillis);
    }

    /** Notes the requests of a record that its successor has dropped. */
    public void onReplaced(Key key, KeyRecord before, KeyRecord after, long nowMillis) {
        RecordMarks marks = RecordMarks.of(after);
        if (!marks.hasForgottenRecently(nowMillis)) {
            return;
        }
        onStoredRecord(before);
        for (RecordedRequest request : RecordedRequest.allOf(before)) {
            if (request.hlc() <= marks.forgottenHlc()
                    && !request.mayHaveTwin()
                    && RequestId.mayBeRetried(request.hlc(), nowMillis)) {
                Generation current = current(nowMillis);
                current.hasOverflowed |= !current.add(hash(key, request.fingerprint()), true);
            }
        }
    }

    /** Whether a request may have waited for this node's start, while its client retried it elsewhere. */
    public boolean mayHaveMissedRetry(long nowMillis) {
        return nowMillis - HybridClock.millis(startHlc) < START_MILLIS;
    }

    /** Whether requests from before this node's start can still be retried. */
    boolean hasJustStarted(long nowMillis) {
        return RequestId.mayBeRetried(startHlc, nowMillis);
    }

    /** Notes whether a record has dropped requests that this memory cannot have. */
    void onStoredRecord(KeyRecord record) {
        long forgottenHlc = RecordMarks.of(record).forgottenHlc();
        missedHlc = forgottenHlc < startHlc ? Math.max(missedHlc, forgottenHlc) : missedHlc;
    }

    /** Whether this node's record of a key has dropped the request. */
    public boolean wasApplied(Key key, long fingerprint) {
        long hash = hash(key, fingerprint);
        return generations.stream().anyMatch(generation -> (generation.find(hash) & Generation.APPLIED) != 0);
    }

    /** Notes an attempt of a request, and returns the request's state before it. */
    RequestState announce(Key key, long fingerprint, long nowMillis) {
        Generation current = current(nowMillis);
        long hash = hash(key, fingerprint);
        RequestState state =
                RequestId.mayBeRetried(missedHlc, nowMillis) ? RequestState.UNKNOWN_AFTER_GAP : RequestState.NEW;
        boolean isAnnounced = false;
        for (Generation generation : generations) {
            long entry = generation.find(hash);
            if ((entry & Generation.APPLIED) != 0) {
                return RequestState.APPLIED;
            }
            isAnnounced |= entry != 0;
            state = generation.hasOverflowed ? RequestState.UNKNOWN_AFTER_OVERFLOW : state;
        }
        if (state == RequestState.UNKNOWN_AFTER_OVERFLOW || !current.add(hash, false)) {
            return RequestState.UNKNOWN_AFTER_OVERFLOW;
        }
        return isAnnounced && state == RequestState.NEW ? RequestState.ANNOUNCED : state;
    }

    private Generation current(long nowMillis) {
        generations.removeIf(old -> Math.abs(nowMillis - old.startMillis) >= 3 * GENERATION_MILLIS);
        Generation newest = generations.peekFirst();
        if (newest == null || Math.abs(nowMillis - newest.startMillis) >= GENERATION_MILLIS) {
            newest = new Generation(nowMillis, maxPerGeneration);
            generations.addFirst(newest);
        }
        return newest;
    }

    /** The lowest bit is left for {@link Generation#APPLIED}, and the next makes the hash differ from an empty slot. */
    private static long hash(Key key, long fingerprint) {
        byte[] name = key.nameField();
        byte[] bytes = ByteBuffer.allocate(2 * Long.BYTES + name.length)
                .putLong(fingerprint)
                .putLong(key.hash())
                .put(name)
                .array();
        return KEY_HASH.of(bytes, 0, bytes.length) << 2 | 2;
    }

    /** A set of hashes with open addressing, because boxed entries would take six times the memory. */
    private static final class Generation {
        static final long APPLIED = 1;

        final long startMillis;
        private final int maxSize;
        private long[] slots = new long[16];
        private int size;
        boolean hasOverflowed;

        Generation(long startMillis, int maxSize) {
            this.startMillis = startMillis;
            this.maxSize = maxSize;
        }

        /** Returns the entry with its flag, or 0. */
        long find(long hash) {
            return slots[slotOf(hash)];
        }

        private int slotOf(long hash) {
            int slot = (int) (hash >>> 32) & (slots.length - 1);
            while (slots[slot] != 0 && (slots[slot] & ~APPLIED) != hash) {
                slot = (slot + 1) & (slots.length - 1);
            }
            return slot;
        }

        /** Returns {@code false} if there is no room. */
        boolean add(long hash, boolean isApplied) {
            if (find(hash) == 0) {
                if (size == maxSize) {
                    return false;
                }
                if (++size > slots.length / 4 * 3) {
                    grow();
                }
            }
            slots[slotOf(hash)] |= hash | (isApplied ? APPLIED : 0);
            return true;
        }

        private void grow() {
            long[] old = slots;
            slots = new long[2 * old.length];
            for (long entry : old) {
                if (entry != 0) {
                    slots[slotOf(entry & ~APPLIED)] = entry;
                }
            }
        }
    }
}
