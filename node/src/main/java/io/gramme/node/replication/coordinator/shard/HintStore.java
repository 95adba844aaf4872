package io.gramme.node.replication.coordinator.shard;

import io.gramme.node.store.causality.KeyRecord;
import io.gramme.node.store.causality.StoredRecord;
import io.gramme.node.store.storage.Storage.Durability;
import io.gramme.node.store.storage.Storage.OnDurable;
import io.gramme.node.store.storage.Storage.RefusalReason;
import io.gramme.node.store.storage.Storage.Reservation;
import io.gramme.ring.Key;
import org.jspecify.annotations.Nullable;

/**
 * Stores one shard's hints: one merged record per key, with the unreachable owners that it is for. Implemented by
 * {@code handoff}. Calls and callbacks run on the shard's event loop.
 */
public interface HintStore {
    /** The maximum number of owners of one hint. */
    int MAX_OWNERS = 64;

    /** Looks up the hint for a key. */
    Lookup lookup(Key key);

    /**
     * Merges a record into the key's hint and adds the given owners. It creates no dot and no actor marker.
     *
     * @param onDurable called once if the result is a {@link Stored} without durability; otherwise never
     */
    Outcome merge(Key key, KeyRecord incoming, Recipients recipients, OnDurable onDurable);

    /**
     * Reserves space for a write that this node coordinates as a fallback.
     *
     * @param recordBytes an upper bound on the size of the encoded record
     */
    ReserveResult reserve(int recordBytes);

    /** Releases an unused reservation. */
    void release(Reservation reservation);

    /**
     * Stores a write coordinated as a fallback, with its actor marker, and consumes the reservation. It replaces the
     * record that {@link #lookup} returned in the same event loop task.
     */
    void store(Reservation reservation, Key key, StoredRecord coordinated, Recipients recipients, OnDurable onDurable);

    /**
     * The owners to which a hint must be delivered.
     *
     * @param partition the key's partition
     * @param owners distinct node indices; not empty
     * @param writeQuorum the write's W, or 0 if unknown, which means a majority of the replica set
     */
    record Recipients(int partition, int[] owners, int writeQuorum) {}

    /** The result of a lookup: a hint, no hint, or a read error. */
    sealed interface Lookup {}

    /**
     * A hint.
     *
     * @param stored the record; its actor marker covers only dots coordinated on this hint
     * @param owners the node indices that the hint is for; not empty
     */
    record Hint(StoredRecord stored, int[] owners) implements Lookup {}

    /** The key has no hint. */
    record Missing() implements Lookup {
        public static final Missing MISSING = new Missing();
    }

    /** The hint is unreadable. It must never be treated as missing. */
    record ReadFailed(String reason) implements Lookup {}

    /** The result of {@link #merge}. */
    sealed interface Outcome {}

    /**
     * The record was applied.
     *
     * @param durability its durability, or {@code null} if the callback will report it
     */
    record Stored(@Nullable Durability durability) implements Outcome {}

    /** A reservation, or the reason that none was made. */
    sealed interface ReserveResult {}

    /** Space was reserved; the caller must use or release it. */
    record Reserved(Reservation reservation) implements ReserveResult {}

    /** The hint limit is reached and no hint may be dropped. The partition was marked for repair. */
    record Full() implements Outcome, ReserveResult {
        public static final Full FULL = new Full();
    }

    /** The store currently rejects writes. */
    record WriteRejected(RefusalReason reason) implements Outcome, ReserveResult {}

    /** The existing hint is unreadable, so the record could not be merged. Nothing was changed. */
    record MergeFailed(String reason) implements Outcome {}
}
