package io.gramme.node.cluster.transport;

import io.gramme.node.store.causality.ValueBytes;
import io.gramme.ring.Key;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Messages between a coordinator or background process and the replicas of a partition. */
public sealed interface ReplicaMessage extends Message {
    /**
     * Merges a record into the replica's own and stores the result. The reply is {@link WriteAck}.
     *
     * @param replicaSetVersion the version of the replica sets that the sender uses
     * @param hintedFor node indices of the owners for which the record is a hint; empty if the receiver is an owner
     * @param writeQuorum the W of the client write that the hint counts towards, or 0 if there is none
     * @param targetMissed the write could not reach the target replica set during a ring change
     * @param record the encoded record, opaque to the transport
     * @param ballot the {@link Preparation#ballot} of a conditional write, or 0. An owner refuses the write if it has
     *     promised a higher one to another coordinator
     */
    record ReplicaWrite(
            int partition,
            ReplicaSetVersion replicaSetVersion,
            WriteKind kind,
            int[] hintedFor,
            int writeQuorum,
            boolean targetMissed,
            Key key,
            ValueBytes record,
            long ballot)
            implements ReplicaMessage, Request {
        public ReplicaWrite {
            WireLimits.checkPartition(partition);
            WireLimits.checkHintedFor(hintedFor);
            if (writeQuorum < 0 || writeQuorum > WireLimits.MAX_HINTED_FOR) {
                throw new IllegalArgumentException("invalid write quorum: " + writeQuorum);
            }
        }

        /** Creates a write without a ballot. */
        public ReplicaWrite(
                int partition,
                ReplicaSetVersion replicaSetVersion,
                WriteKind kind,
                int[] hintedFor,
                int writeQuorum,
                boolean targetMissed,
                Key key,
                ValueBytes record) {
            this(partition, replicaSetVersion, kind, hintedFor, writeQuorum, targetMissed, key, record, 0);
        }

        /** Whether the receiver stores the record as a hint rather than as an owner. */
        public boolean isHint() {
            return hintedFor.length > 0;
        }
    }

    /** The reason for sending a record to a replica. The codes must never change. */
    enum WriteKind {
        /** A client's write. */
        FOREGROUND(0),
        /** Hinted handoff to an owner. */
        HINT_DELIVERY(1),
        /** A read found this replica stale. */
        READ_REPAIR(2),
        /** A Merkle tree comparison found a difference. */
        ANTI_ENTROPY(3),
        /** The partition is moving to the receiver. */
        TRANSFER(4);

        private final int code;

        WriteKind(int code) {
            this.code = code;
        }

        /** The wire code, 0..255. */
        public int code() {
            return code;
        }
    }

    /**
     * The result of a {@link ReplicaWrite}.
     *
     * @param durable the responder has fsynced the record; requires {@link WriteStatus#isStored()}
     */
    record WriteAck(WriteStatus status, boolean durable) implements ReplicaMessage, Reply {
        public WriteAck {
            if (durable && !status.isStored()) {
                throw new IllegalArgumentException("a write cannot be durable with status " + status);
            }
        }
    }

    /** A replica's result for a write. The codes must never change. */
    enum WriteStatus {
        /** The record was merged and stored. */
        STORED(0, "stored"),
        /** The replica already had the record, at least as durably as the acknowledgement reports. */
        KNOWN(1, "known"),
        /** The disk is full. */
        DISK_FULL(2, "disk full"),
        /** The replica's own record is unreadable, so the merge is impossible. */
        UNREADABLE(3, "unreadable"),
        /** The merged record would exceed the size limit. */
        TOO_LARGE(4, "too large"),
        /** The write missed the target replica set, and this replica has already sealed the partition. */
        SEALED(5, "mark refused"),
        /** The hint store is full. */
        HINTS_FULL(6, "hints full");

        private final int code;
        private final String text;

        WriteStatus(int code, String text) {
            this.code = code;
            this.text = text;
        }

        /** Whether the replica now holds the record or one that covers it. */
        public boolean isStored() {
            return this == STORED || this == KNOWN;
        }

        /** The wire code, 0..255. */
        public int code() {
            return code;
        }

        /** The name in problem responses. */
        public String text() {
            return text;
        }
    }

    /**
     * Reads a key from a replica. The reply is a {@link ReadReply}.
     *
     * @param replicaSetVersion the version of the replica sets that the sender uses
     * @param knownHash with {@link ReadMode#UNLESS_KNOWN}, the version hash of the sender's record; otherwise 0
     * @param preparation the owner's part in a write that follows the read, or {@code null}
     */
    record ReplicaRead(
            int partition,
            ReplicaSetVersion replicaSetVersion,
            ReadMode mode,
            long knownHash,
            Key key,
            @Nullable Preparation preparation)
            implements ReplicaMessage, Request {
        public ReplicaRead {
            WireLimits.checkPartition(partition);
        }

        /** Creates a read for a sender that has no record to compare. */
        public ReplicaRead(int partition, ReplicaSetVersion replicaSetVersion, ReadMode mode, Key key) {
            this(partition, replicaSetVersion, mode, 0, key);
        }

        /** Creates a read that prepares no write. */
        public ReplicaRead(int partition, ReplicaSetVersion replicaSetVersion, ReadMode mode, long knownHash, Key key) {
            this(partition, replicaSetVersion, mode, knownHash, key, null);
        }
    }

    /**
     * Announces a write to an owner. Sent from feature level 9 on.
     *
     * @param ballot the timestamp of a conditional write, or 0. The owner promises to count no write of another
     *     coordinator with a lower one, or refuses the read as busy if it has promised that for a higher one
     * @param requests the fingerprints of requests. If there are any, the reply is {@link PreparedRead}
     */
    record Preparation(long ballot, List<Long> requests) {
        public static final int MAX_REQUESTS = 256;

        public Preparation {
            requests = List.copyOf(requests);
            if (ballot < 0 || requests.size() > MAX_REQUESTS) {
                throw new IllegalArgumentException("ballot " + ballot + " with " + requests.size() + " requests");
            }
        }
    }

    /** A reply to a read, with the state of each of the {@link Preparation#requests}. */
    record PreparedRead(ReadReply reply, List<RequestState> requests) implements ReplicaMessage, Reply {}

    /** An owner's memory of a request, apart from the key's record. The order must never change. */
    enum RequestState {
        /** No other attempt was announced, or dropped from the record. */
        NEW,
        /** Another attempt was announced. */
        ANNOUNCED,
        /** The request was applied, and the record has dropped it. */
        APPLIED,
        /** The request is not known, but records have dropped recent requests that the owner could not note. */
        UNKNOWN_AFTER_GAP,
        /** The request is not known, but the owner has had no room for some recent requests. */
        UNKNOWN_AFTER_OVERFLOW
    }

    /** Whether to return the record or its digest. The codes must never change. */
    enum ReadMode {
        /** Always the record. */
        FULL(0),
        /** The record if it is small, otherwise its digest. */
        DIGEST(1),
        /** The digest if the sender holds the same versions, otherwise like {@link #DIGEST}. */
        UNLESS_KNOWN(2);

        private final int code;

        ReadMode(int code) {
            this.code = code;
        }

        /** The wire code, 0..255. */
        public int code() {
            return code;
        }
    }

    /** A replica's response to a read. */
    sealed interface ReadReply extends ReplicaMessage, Reply {
        /** Whether the responder read from its hints rather than as an owner. */
        boolean fromHint();
    }

    /**
     * The full record.
     *
     * @param hintedFor node indices of the owners for which it is a hint; empty if the responder is an owner
     */
    record ReadRecord(int[] hintedFor, byte[] record) implements ReadReply {
        public ReadRecord {
            WireLimits.checkHintedFor(hintedFor);
        }

        @Override
        public boolean fromHint() {
            return hintedFor.length > 0;
        }
    }

    /**
     * The record's digest.
     *
     * @param hintedFor node indices of the owners for which it is a hint; empty if the responder is an owner
     * @param versionHash the 64-bit keyed hash of the record's causal state
     * @param recordBytes the length of the encoded record
     * @param hlc the highest timestamp among its versions
     */
    record ReadDigest(int[] hintedFor, long versionHash, int recordBytes, long hlc) implements ReadReply {
        public ReadDigest {
            WireLimits.checkHintedFor(hintedFor);
            if (recordBytes < 0) {
                throw new IllegalArgumentException("negative record length: " + recordBytes + " bytes");
            }
        }

        @Override
        public boolean fromHint() {
            return hintedFor.length > 0;
        }
    }

    /** The key was not found. From an owner, this counts towards R. */
    record ReadAbsent(boolean fromHint) implements ReadReply {}

    /** A storage error. It does not count towards R and is never treated as not-found. */
    record ReadUnreadable(boolean fromHint) implements ReadReply {}
}
