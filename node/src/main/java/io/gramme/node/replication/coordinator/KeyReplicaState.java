package io.gramme.node.replication.coordinator;

import io.gramme.node.store.causality.CausalContext;
import io.gramme.node.store.causality.Dot;
import io.gramme.node.store.causality.MalformedRecordException;
import io.gramme.node.store.causality.SiblingsMode;
import io.gramme.node.store.causality.StrongBallot;
import io.gramme.node.store.document.EntryCounts;
import io.gramme.node.store.storage.KeySpace;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Everything that one node stores for a key, except the values.
 *
 * @param copies the readable copies, at most one per key space
 * @param unreadable a short description of each unreadable copy, with the reason
 * @param purged whether the key is in the purge ledger
 * @param readAuthority how this node's responses count towards R
 * @param lastRepairMillis wall-clock time of the partition's last anti-entropy exchange; 0 if there was none since the
 *     process started
 * @param acceptor {@code null} unless the key is a strong key
 */
public record KeyReplicaState(
        List<Copy> copies,
        List<String> unreadable,
        boolean purged,
        long lastRepairMillis,
        ReadAuthority readAuthority,
        @Nullable Acceptor acceptor) {
    public KeyReplicaState {
        copies = List.copyOf(copies);
        unreadable = List.copyOf(unreadable);
    }

    /**
     * A node's part in agreeing on the strong keys of a partition.
     *
     * @param promise the highest ballot that it has promised; {@link StrongBallot#NONE} if there is none or it is lost
     * @param isVoting whether it counts towards a majority
     */
    public record Acceptor(StrongBallot promise, boolean isVoting) {}

    /**
     * The part of a record that only a strong key has.
     *
     * @param isVote whether the node accepted the record from its proposer, rather than copied it
     * @param highestFencingToken the highest fencing token of an accepted write, or 0
     * @param receiptCount the number of receipts
     * @param receiptHorizon the newest version whose receipt was dropped
     */
    public record Strong(
            StrongBallot ballot, boolean isVote, long highestFencingToken, int receiptCount, long receiptHorizon) {}

    /** How a node's read responses for a partition count towards R. The codes must not change. */
    public enum ReadAuthority {
        /** All responses count. */
        FULL(0),
        /** Records count, but not-found does not, because keys may have been lost. */
        NO_ABSENCE(1),
        /** The disk was restored; no response counts until an exchange with each other owner has finished. */
        NONE(2);

        private final int code;

        ReadAuthority(int code) {
            this.code = code;
        }

        public int code() {
            return code;
        }

        public static ReadAuthority ofCode(int code) throws MalformedRecordException {
            for (ReadAuthority vote : values()) {
                if (vote.code == code) {
                    return vote;
                }
            }
            throw new MalformedRecordException("unknown vote code " + code);
        }
    }

    /**
     * A record in one key space.
     *
     * @param versionHash the hash that replicas use to compare records
     * @param bytes the size of the encoded record, including values
     * @param durable whether it has been fsynced
     * @param versions the siblings; for a document, only its JSON value or a tombstone
     * @param hintedFor for a hint, the node indices of its owners; otherwise empty
     * @param strong {@code null} unless the key is a strong key
     * @param document {@code null} unless the record is a document
     */
    public record Copy(
            KeySpace space,
            long versionHash,
            int bytes,
            boolean durable,
            SiblingsMode mode,
            CausalContext context,
            List<Version> versions,
            List<Integer> hintedFor,
            @Nullable Strong strong,
            @Nullable EntryCounts document) {
        public Copy {
            versions = List.copyOf(versions);
            hintedFor = List.copyOf(hintedFor);
        }
    }

    /**
     * A sibling without its value.
     *
     * @param hlc the hybrid logical clock timestamp
     * @param bytes the size of the value
     * @param expiryMillis the absolute expiry time, 0 for none
     * @param duplicateDotCount the number of other dots of the same write
     */
    public record Version(
            Dot dot,
            long hlc,
            boolean tombstone,
            int bytes,
            String contentType,
            long lastModifiedMillis,
            long expiryMillis,
            int duplicateDotCount) {}

    /** Returns the copy in the given key space, or {@code null}. */
    public @Nullable Copy copyIn(KeySpace space) {
        return copies.stream().filter(copy -> copy.space() == space).findFirst().orElse(null);
    }
}
