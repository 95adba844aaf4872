package io.gramme.node.cluster.transport;

import io.gramme.ring.Epoch;
import io.gramme.ring.Key;
import io.gramme.ring.Member;
import io.gramme.ring.Partitions;
import java.util.Comparator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Messages that move partitions during a ring change: a new owner's requests to current owners, progress reports, and a
 * former owner's offers. A {@code targetEpoch} is the packed epoch that last changed a partition's replica
 * sets.
 */
public sealed interface TransferMessage extends Message {
    /** The maximum number of items in a page or offer. */
    int MAX_ENTRIES = 1024;

    /** Requests a node's rebalancing progress. The reply is {@link MovesState}. */
    record MovesRequest() implements TransferMessage, Request {}

    /**
     * A node's rebalancing progress.
     *
     * @param epoch the newest epoch that all its shards use
     * @param handoffComplete whether it has nothing left to hand off: no hints and no data of partitions that it lost
     * @param freeBytes its free disk space below the watermark (all of it before release 0.6); negative if unknown
     * @param verified the incoming partitions that it has copied completely
     * @param sources the moving partitions that it currently owns
     */
    record MovesState(
            Epoch epoch,
            boolean handoffComplete,
            long freeBytes,
            List<VerifiedCopy> verified,
            List<SourceState> sources)
            implements TransferMessage, Reply {
        public MovesState {
            verified = List.copyOf(verified);
            sources = List.copyOf(sources);
            checkLimit(verified.size(), Partitions.MAX, "checked partitions");
            checkLimit(sources.size(), Partitions.MAX, "owned partitions");
        }
    }

    /** A partition that a new owner has copied completely, as of its check against each of these current owners. */
    record VerifiedCopy(int partition, long targetEpoch, List<OwnerVerification> verifications) {
        public VerifiedCopy {
            WireLimits.checkPartition(partition);
            verifications = List.copyOf(verifications);
            checkLimit(verifications.size(), WireLimits.MAX_HINTED_FOR, "proofs");
        }
    }

    /**
     * Evidence that the new owner lacked none of one owner's data.
     *
     * @param source the owner's node index
     * @param bootCounter the owner's boot counter when the check began
     * @param missedWrites the owner's count of missed writes for the partition, from that boot until the check
     */
    record OwnerVerification(int source, long bootCounter, long missedWrites) {
        public OwnerVerification {
            node(source);
        }
    }

    /**
     * A current owner's state of a moving partition.
     *
     * @param sealed whether the owner rejects writes that miss the target replica set
     */
    record SourceState(int partition, long targetEpoch, long bootCounter, long missedWrites, boolean sealed) {
        public SourceState {
            WireLimits.checkPartition(partition);
        }
    }

    /**
     * Asks an owner to seal partitions: to confirm that it accepted no more missed writes than stated, and to reject
     * further ones until the replica sets change. The reply is {@link SealReply}.
     */
    record SealRequest(List<SourceState> requested) implements TransferMessage, Request {
        public SealRequest {
            requested = List.copyOf(requested);
            checkLimit(requested.size(), Partitions.MAX, "partitions to seal");
        }
    }

    /** The partitions that are durably sealed. */
    record SealReply(List<Integer> partitions) implements TransferMessage, Reply {
        public SealReply {
            partitions = List.copyOf(partitions);
            checkLimit(partitions.size(), Partitions.MAX, "sealed partitions");
            partitions.forEach(WireLimits::checkPartition);
        }
    }

    /**
     * Requests Merkle tree sums. The reply is {@link TreeSums}.
     *
     * @param branch the branch whose leaves are requested, or {@link #ALL_BRANCHES}
     */
    record TreeSumsRequest(int partition, Epoch epoch, int branch) implements TransferMessage, Request {
        public static final int ALL_BRANCHES = -1;
        /** No tree has this branch, so it can encode a different request. */
        private static final int PURGE_HORIZON = Partitions.MAX - 1;

        public TreeSumsRequest {
            WireLimits.checkPartition(partition);
            if (branch < ALL_BRANCHES || branch >= Partitions.MAX) {
                throw new IllegalArgumentException("invalid branch " + branch);
            }
        }

        /** Requests the partition's purge horizon instead of sums; see {@link PurgeHorizonReply}. */
        public static TreeSumsRequest ofPurgeHorizon(int partition, Epoch epoch) {
            return new TreeSumsRequest(partition, epoch, PURGE_HORIZON);
        }

        public boolean isForPurgeHorizon() {
            return branch == PURGE_HORIZON;
        }
    }

    /**
     * Merkle tree sums, and the owner's count of missed writes before it computed them.
     *
     * @param sums encoded by the Merkle tree, opaque to the transport
     */
    record TreeSums(long bootCounter, long missedWrites, byte[] sums) implements TransferMessage, Reply {}

    /** The content of a page. The codes must never change. */
    enum PageKind {
        /** Full records. */
        RECORDS(0),
        /** Keys and version hashes. */
        DIGESTS(1),
        /** Purge ledger entries in their stored form. */
        LEDGER(2);

        private final int code;

        PageKind(int code) {
            this.code = code;
        }

        /** The wire code, 0..255. */
        public int code() {
            return code;
        }
    }

    /**
     * Requests the next keys of a partition or of one of its leaves. The reply is {@link Page}.
     *
     * @param leaf the leaf, or {@link #ALL_LEAVES}
     * @param after the key after which to continue, or {@code null} to start
     * @param maxBytes the size at which a page is full; it holds at least one item
     */
    record TransferPageRequest(
            int partition,
            Epoch epoch,
            PageKind kind,
            int leaf,
            @Nullable Key after,
            int maxBytes) implements TransferMessage, Request {
        public static final int ALL_LEAVES = -1;

        public TransferPageRequest {
            WireLimits.checkPartition(partition);
            if (leaf < ALL_LEAVES || leaf >= 1 << 16) {
                throw new IllegalArgumentException("invalid leaf " + leaf);
            }
            checkLimit(maxBytes, WireLimits.MAX_BODY_BYTES, "bytes of a page");
        }
    }

    /** Keys in order. {@code last} is true if none follow. */
    record Page(List<PageEntry> entries, boolean last) implements TransferMessage, Reply {
        public Page {
            entries = List.copyOf(entries);
            checkLimit(entries.size(), MAX_ENTRIES, "items");
        }

        @Override
        public @Nullable Key key() {
            return entries.stream()
                    .max(Comparator.comparingInt(item -> item.record().length))
                    .map(PageEntry::key)
                    .orElse(null);
        }
    }

    /** A key, its record's version hash and, if requested, the record. */
    record PageEntry(Key key, long versionHash, byte[] record) {}

    /**
     * A former owner's keys and versions, from which the receiver picks those it lacks. The reply is {@link
     * OfferReply}.
     */
    record Offer(int partition, Epoch epoch, List<PageEntry> entries) implements TransferMessage, Request {
        public Offer {
            WireLimits.checkPartition(partition);
            entries = List.copyOf(entries);
            checkLimit(entries.size(), MAX_ENTRIES, "items");
        }
    }

    /** The ascending positions of the wanted items in the offer. */
    record OfferReply(List<Integer> positions) implements TransferMessage, Reply {
        public OfferReply {
            positions = List.copyOf(positions);
            checkLimit(positions.size(), MAX_ENTRIES, "positions");
        }
    }

    private static void checkLimit(int count, int limit, String description) {
        if (count < 0 || count > limit) {
            throw new IllegalArgumentException(count + " " + description + ", allowed up to " + limit);
        }
    }

    private static void node(int index) {
        if (index < 0 || index >= Member.MAX_INDICES) {
            throw new IllegalArgumentException("invalid node index " + index);
        }
    }
}
