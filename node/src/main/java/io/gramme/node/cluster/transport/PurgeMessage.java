package io.gramme.node.cluster.transport;

import io.gramme.ring.Epoch;
import io.gramme.ring.Key;
import java.util.List;

/**
 * The purge protocol: a partition's owners agree to remove dead records, and other members confirm that they hold no
 * old copies.
 */
public sealed interface PurgeMessage extends Message {
    /** The maximum number of records per message. */
    int MAX_ITEMS = 1_024;

    /**
     * A record to purge, or one whose clock is to be trimmed.
     *
     * @param versionHash the expected 64-bit keyed hash of its causal state, or the digest of a document to fold
     * @param trim only remove the actors without a live dot from its clock, or fold the document
     */
    record PurgeItem(Key key, long versionHash, boolean trim) {}

    /** An owner's state for a {@link PurgeItem}. The codes must never change. */
    enum PurgeItemState {
        /** The owner has fsynced exactly this version, and none of it is readable (or its clock can be trimmed). */
        SAME(0),
        /** The owner has already purged it and lists it in the purge ledger. */
        PURGED(1),
        /** The owner has a different version, or none. */
        OTHER(2),
        /** Undetermined: the record is not fsynced yet, or the disk is full or unreadable. */
        NOT_NOW(3);

        private final int code;

        PurgeItemState(int code) {
            this.code = code;
        }

        /** Whether this owner agrees to the purge. */
        public boolean agrees() {
            return this == SAME || this == PURGED;
        }

        /** The wire code, 0..255. */
        public int code() {
            return code;
        }
    }

    /**
     * Checks that the receiver holds exactly these versions. Read-only. The reply is {@link PurgeItemStates}.
     *
     * @param epoch the epoch of the ring from which the sender took the replica sets
     */
    record PurgePrepare(int partition, Epoch epoch, List<PurgeItem> items) implements PurgeMessage, Request {
        public PurgePrepare {
            WireLimits.checkPartition(partition);
            items = requireBatch(items);
        }
    }

    /**
     * Adds each unchanged record to the purge ledger and removes it. The reply is {@link PurgeItemStates}, sent after
     * the fsync.
     *
     * @param epoch the epoch of the ring from which the sender took the replica sets
     */
    record PurgeApply(int partition, Epoch epoch, List<PurgeItem> items) implements PurgeMessage, Request {
        public PurgeApply {
            WireLimits.checkPartition(partition);
            items = requireBatch(items);
        }
    }

    /** One state per item, in request order. After a {@link PurgeApply}, {@code PURGED} replaces {@code SAME}. */
    record PurgeItemStates(List<PurgeItemState> states) implements PurgeMessage, Reply {
        public PurgeItemStates {
            states = requireBatch(states);
        }
    }

    /**
     * Checks whether the receiver holds data of this partition that its owners may lack. The reply is
     * {@link LeftoversReport}.
     *
     * @param epoch the epoch of the ring from which the sender took the replica sets
     */
    record LeftoversRequest(int partition, Epoch epoch) implements PurgeMessage, Request {
        public LeftoversRequest {
            WireLimits.checkPartition(partition);
        }
    }

    /**
     * A ring member's leftover data of a partition.
     *
     * @param hasHints it stores hints for the partition, or cannot rule that out
     * @param hasUnpushed it is not an owner but has data of the partition in its live key space, or cannot rule that
     *     out
     */
    record LeftoversReport(boolean hasHints, boolean hasUnpushed) implements PurgeMessage, Reply {
        /** Whether the member has no data that could resurrect a purged key. */
        public boolean isClean() {
            return !hasHints && !hasUnpushed;
        }
    }

    /**
     * A record from a restored disk, or retired data that is returning to service.
     *
     * @param versionHash the 64-bit keyed hash of its causal state
     * @param hlc the highest timestamp that it covers
     * @param dots the encoded context of exactly its live dots; empty to compare only the hash
     */
    record PurgeCheckItem(Key key, long versionHash, long hlc, byte[] dots) {}

    /** An owner's verdict on a {@link PurgeCheckItem}. The codes must never change. */
    enum PurgeCheckResult {
        /** The owner holds this version, or one that covers all of its dots. */
        KNOWN(0),
        /** The owner holds another version; deciding requires the dots. */
        OTHER(1),
        /** The owner's purge ledger lists the record. */
        PURGED(2),
        /** The record is unknown and newer than the purge horizon, so it cannot have been purged. */
        NEW(3),
        /** The record is unknown and not newer than the partition's purge horizon, so it may have been purged. */
        BEHIND_HORIZON(4),
        /** Undetermined: the disk could not be read. */
        NOT_NOW(5);

        private final int code;

        PurgeCheckResult(int code) {
            this.code = code;
        }

        /** The wire code, 0..255. */
        public int code() {
            return code;
        }
    }

    /**
     * Checks whether these records are known or may have been purged. Read-only. The reply is {@link PurgeCheckReply}.
     *
     * @param epoch the epoch of the ring from which the sender took the replica sets
     */
    record PurgeCheckRequest(int partition, Epoch epoch, List<PurgeCheckItem> items) implements PurgeMessage, Request {
        public PurgeCheckRequest {
            WireLimits.checkPartition(partition);
            items = requireBatch(items);
        }
    }

    /** One verdict per item, in request order. */
    record PurgeCheckReply(List<PurgeCheckResult> results) implements PurgeMessage, Reply {
        public PurgeCheckReply {
            results = requireBatch(results);
        }
    }

    /**
     * A purge ledger entry.
     *
     * @param versionHash the hash of the purged record
     * @param entry the entry as the ledger stores it
     */
    record PurgedKey(Key key, long versionHash, byte[] entry) {}

    /**
     * Makes an owner remove any copies of these purged versions. The reply is {@link PurgeItemStates}, with
     * {@code PURGED} for each key of which it held no purged version. Requires feature level 4.
     *
     * @param epoch the epoch of the ring from which the sender took the replica sets
     */
    record PurgeNotice(int partition, Epoch epoch, List<PurgedKey> keys) implements PurgeMessage, Request {
        public PurgeNotice {
            WireLimits.checkPartition(partition);
            keys = requireBatch(keys);
        }
    }

    /**
     * Asks an owner whether it can vouch for the partition's purges, on behalf of a restored node in a cluster of
     * several regions. The reply is {@link WitnessReport}.
     *
     * @param epoch the epoch of the ring from which the sender took the replica sets
     * @param markDue whether the receiver must first mark the partition as due to the sender's region
     */
    record WitnessRequest(int partition, Epoch epoch, boolean markDue) implements PurgeMessage, Request {
        public WitnessRequest {
            WireLimits.checkPartition(partition);
        }
    }

    /** The state of an owner's copy of a partition. The codes must never change. */
    enum CopyState {
        /** The copy is trusted, so its ledger and horizon account for every purge. */
        TRUSTED(0),
        /** The copy is current, but may have lost records and ledger entries to damage. */
        DAMAGED(1),
        /** The copy is from a backup. It was checked for purged records, but still lacks newer writes and purges. */
        CHECKED(2),
        /** The copy is from a backup, and may contain purged records. */
        UNCHECKED(3);

        private final int code;

        CopyState(int code) {
            this.code = code;
        }

        /** The wire code, 0..255. */
        public int code() {
            return code;
        }
    }

    /**
     * An owner's response to a {@link WitnessRequest}.
     *
     * @param purgeHorizon its purge horizon of the partition
     * @param due whether it still has to push the partition to the sender's region
     */
    record WitnessReport(CopyState state, long purgeHorizon, boolean due) implements PurgeMessage, Reply {}

    private static <T> List<T> requireBatch(List<T> list) {
        if (list.isEmpty() || list.size() > MAX_ITEMS) {
            throw new IllegalArgumentException(list.size() + " items, allowed 1.." + MAX_ITEMS);
        }
        return List.copyOf(list);
    }
}
