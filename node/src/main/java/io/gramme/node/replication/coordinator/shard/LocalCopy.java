package io.gramme.node.replication.coordinator.shard;

import io.gramme.node.cluster.transport.ReplicaMessage.WriteKind;
import io.gramme.node.store.causality.KeyRecord;
import io.gramme.node.store.causality.StoredRecord;
import io.gramme.node.store.causality.ValueBytes;
import io.gramme.node.store.storage.ChangeCause;
import io.gramme.node.store.storage.Storage;
import io.gramme.node.store.storage.Storage.Durability;
import io.gramme.node.store.storage.Storage.OnDurable;
import io.gramme.node.store.storage.Storage.Reservation;
import org.jspecify.annotations.Nullable;

/**
 * This node's copy of one key: an owner's record ({@link OwnedCopy}) or a fallback's hint ({@link HintCopy}). Created
 * per request. Calls and callbacks run on the shard's event loop.
 */
public interface LocalCopy {
    /** Whether the copy currently accepts records. */
    boolean isWritable();

    /** Returns the record that a write builds on: empty if there is none, {@code null} if it is unreadable. */
    @Nullable
    StoredRecord lookup();

    /** Returns this node's response to a read. */
    ReadResponse readResponse();

    /** Reserves space for a record that this node coordinates. */
    ReserveResult reserve(Storage.WriteKind kind, int bytes);

    /** Releases an unused reservation. */
    void release(Reservation reservation);

    /**
     * Stores a write built on the {@link #lookup} of the same event loop task, and consumes the reservation.
     *
     * @return the encoded record to send to the other replicas
     */
    ValueBytes store(Reservation reservation, StoredRecord coordinated, OnDurable onDurable);

    /**
     * Merges a record into the copy.
     *
     * @param onDurable called once if the {@link MergeResult} has neither a refusal nor a durability; otherwise never
     */
    MergeResult receive(Storage.WriteKind kind, ChangeCause cause, KeyRecord record, OnDurable onDurable);

    /**
     * Like {@link #receive(Storage.WriteKind, Cause, KeyRecord, OnDurable)}, for a record that was sent for the given
     * reason. Deletes, repairs and delivered hints reduce the backlog; writes that only add data stop at the watermark.
     */
    default MergeResult receive(WriteKind kind, KeyRecord record, OnDurable onDurable) {
        boolean addsData = (kind == WriteKind.FOREGROUND || kind == WriteKind.TRANSFER) && !record.hasOnlyTombstones();
        ChangeCause cause = switch (kind) {
            case FOREGROUND -> ChangeCause.CLIENT;
            case HINT_DELIVERY -> ChangeCause.HANDOFF;
            case READ_REPAIR, ANTI_ENTROPY -> ChangeCause.REPAIR;
            case TRANSFER -> ChangeCause.TRANSFER;
        };
        return receive(addsData ? Storage.WriteKind.ORDINARY : Storage.WriteKind.REPAIR, cause, record, onDurable);
    }

    /** The reason that a copy rejected a record. Nothing was changed. */
    enum Refusal {
        DISK_FULL("disk full"),
        HINTS_FULL("hints full"),
        TOO_LARGE("too large"),
        OVERLOADED("overloaded"),
        STOPPED("stopped"),
        UNREADABLE("unreadable");

        private final String text;

        Refusal(String text) {
            this.text = text;
        }

        static Refusal of(Storage.RefusalReason reason) {
            return switch (reason) {
                case DISK_FULL -> DISK_FULL;
                case OVERLOADED -> OVERLOADED;
                case TOO_LARGE -> TOO_LARGE;
                case STOPPED -> STOPPED;
            };
        }

        /** The text used in problem responses. */
        public String text() {
            return text;
        }
    }

    /** Exactly one of a reservation and a refusal. */
    record ReserveResult(
            @Nullable Reservation reservation, @Nullable Refusal refusal) {}

    /**
     * The result of merging a record.
     *
     * @param durability its current durability; {@code null} if the callback will report it or the record was rejected
     */
    record MergeResult(@Nullable Refusal refusal, @Nullable Durability durability) {
        static final MergeResult PENDING = new MergeResult(null, null);

        static MergeResult refused(Refusal refusal) {
            return new MergeResult(refusal, null);
        }

        static MergeResult stored(@Nullable Durability durability) {
            return durability == null ? PENDING : new MergeResult(null, durability);
        }
    }

    /** A node's response to a read. */
    sealed interface ReadResponse {}

    /**
     * The node has a record.
     *
     * @param hintedFor the owners that a hint is for; empty for an owner
     * @param versionHash the hash used to compare an owner's stored copy with others, or 0 if there is none
     */
    record Present(int[] hintedFor, KeyRecord record, long versionHash) implements ReadResponse {}

    /** The node has no record of the key. */
    record Absent() implements ReadResponse {
        static final Absent ABSENT = new Absent();
    }

    /** The response does not count, because the copy is unreadable or may have lost data. */
    record NotCounted(String reason) implements ReadResponse {}
}
