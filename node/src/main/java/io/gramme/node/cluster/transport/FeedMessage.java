package io.gramme.node.cluster.transport;

import io.gramme.node.cluster.transport.ReplicaMessage.ReplicaRead;
import io.gramme.node.store.causality.CausalContext;
import io.gramme.ring.Key;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The messages between the node that serves a change feed and the members whose logs it follows. */
public sealed interface FeedMessage extends Message {
    /** The maximum number of notices in one reply. */
    int MAX_NOTICES = 512;

    /**
     * A reader's position in one member's log.
     *
     * @param generation the generation of the member's disk; another generation is read from its beginning
     * @param position the log position of the next frame, or {@link Long#MAX_VALUE} for the current end
     * @param gapStart the first position skipped since the reader last reached the end, or {@link Long#MAX_VALUE}
     */
    record FeedPosition(int generation, long position, long gapStart) {
        public static final FeedPosition BEGINNING = at(0, 0);
        public static final FeedPosition END = at(0, Long.MAX_VALUE);

        public FeedPosition {
            if (generation < 0 || position < 0 || gapStart < 0) {
                throw new IllegalArgumentException("negative place in a log");
            }
        }

        public static FeedPosition at(int generation, long position) {
            return new FeedPosition(generation, position, Long.MAX_VALUE);
        }

        public boolean hasGap() {
            return gapStart != Long.MAX_VALUE;
        }
    }

    /**
     * Requests the next notices for a bucket's keys. The reply is {@link Notices}.
     *
     * @param bucket empty for all buckets, which needs feature level 5
     * @param firstPartition the first selected partition
     * @param endPartition the partition after the last selected one
     * @param waitMillis how long the member waits for a notice before it replies without one
     * @param strong whether to include strong keys, which needs feature level 5
     */
    @SuppressWarnings("ArrayRecordComponent") // messages are never compared
    record NoticeRequest(
            byte[] bucket,
            byte[] prefix,
            int firstPartition,
            int endPartition,
            FeedPosition from,
            int waitMillis,
            boolean strong)
            implements FeedMessage, Request {
        public NoticeRequest {
            WireLimits.checkPartition(firstPartition);
            WireLimits.checkPartition(endPartition - 1);
            if (waitMillis < 0 || waitMillis > WireLimits.MAX_BUDGET_MILLIS) {
                throw new IllegalArgumentException("invalid wait of " + waitMillis + " ms");
            }
        }
    }

    /**
     * The report that a member's log has a frame of a key.
     *
     * @param context the context of the stored record, or {@code null} for an entry of the purge ledger
     * @param bytes the size of the record
     */
    record Notice(Key key, long versionHash, @Nullable CausalContext context, int bytes) {}

    /**
     * @param next the position after these notices
     * @param logEnd the fsynced end of the log, {@code endAfterMillis} or more after the request arrived, or {@link
     *     #NO_END}
     * @param purgeHorizonMillis the newest timestamp among the entries that the member has dropped from its purge
     *     ledger
     * @param retentionMillis how long the member keeps the entries of its purge ledger
     */
    record Notices(
            List<Notice> notices,
            FeedPosition next,
            long logEnd,
            int endAfterMillis,
            long purgeHorizonMillis,
            long retentionMillis)
            implements FeedMessage, Reply {
        /** The end of a log that lacks changes. No reader reaches it, including those of release 0.4.0. */
        public static final long NO_END = Long.MAX_VALUE;

        public Notices {
            notices = List.copyOf(notices);
            if (notices.size() > MAX_NOTICES
                    || logEnd < 0
                    || endAfterMillis < 0
                    || purgeHorizonMillis < 0
                    || retentionMillis < 0) {
                throw new IllegalArgumentException("too many notices, or a negative position or time");
            }
        }

        public Notices withoutEnd() {
            return new Notices(notices, next, NO_END, endAfterMillis, purgeHorizonMillis, retentionMillis);
        }
    }

    /**
     * Asks whether the member's live record of a key still has this version hash. The reply is {@link
     * VersionCheckReply}.
     */
    record VersionCheckRequest(int partition, Key key, long versionHash) implements FeedMessage, Request {
        public VersionCheckRequest {
            WireLimits.checkPartition(partition);
        }
    }

    record VersionCheckReply(boolean matches) implements FeedMessage, Reply {}

    /** Wraps a read whose usual reply the replica sends only once its record is fsynced. */
    record DurableRead(ReplicaRead read) implements FeedMessage, Request {
        @Override
        public int partition() {
            return read.partition();
        }

        @Override
        public Key key() {
            return read.key();
        }
    }
}
