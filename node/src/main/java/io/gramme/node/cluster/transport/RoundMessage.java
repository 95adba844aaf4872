package io.gramme.node.cluster.transport;

import io.gramme.node.cluster.transport.AntiEntropyMessage.AntiEntropyRequest;
import io.gramme.node.cluster.transport.AntiEntropyMessage.KeyedRecord;
import io.gramme.node.cluster.transport.AntiEntropyMessage.RecordsRequest;
import io.gramme.ring.Epoch;
import io.gramme.ring.Key;
import io.gramme.ring.Partitions;
import io.gramme.ring.Region;
import io.gramme.ring.Regions;
import java.util.BitSet;
import java.util.Comparator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The messages of push rounds, in which an owner sends another region's gateway the records that it lacks, and the
 * reports of replication lag. All requests may be repeated.
 */
public sealed interface RoundMessage extends Message {
    /** The maximum number of records or outlines in one request. */
    int MAX_RECORDS = 1024;

    /** A request that an owner sends to the gateway during a round. */
    sealed interface RoundRequest extends RoundMessage, Request {
        /** The epoch of the ring in which the round began. */
        Epoch epoch();
    }

    /**
     * Compares Merkle tree nodes or lists keys, with the replies of anti-entropy. If the roots are equal, the gateway
     * treats the request as a {@link RoundEnd}.
     */
    record RoundCompare(AntiEntropyRequest request) implements RoundRequest {
        public RoundCompare {
            if (request instanceof RecordsRequest) {
                throw new IllegalArgumentException("a push round cannot request records");
            }
        }

        @Override
        public int partition() {
            return request.partition();
        }

        @Override
        public Epoch epoch() {
            return request.epoch();
        }
    }

    /**
     * Asks which records the gateway needs. The reply is {@link TransferMessage.OfferReply}.
     *
     * @param outlines the versions of each record, without their values
     */
    record RoundOffer(int partition, Epoch epoch, List<KeyedRecord> outlines) implements RoundRequest {
        public RoundOffer {
            WireLimits.checkPartition(partition);
            outlines = requireBatch(outlines);
        }
    }

    /** Stores records in the gateway's region. The reply is {@link RoundAck}. */
    record RoundRecords(int partition, Epoch epoch, List<KeyedRecord> records) implements RoundRequest {
        public RoundRecords {
            WireLimits.checkPartition(partition);
            records = requireBatch(records);
        }

        @Override
        public @Nullable Key key() {
            return records.stream()
                    .max(Comparator.comparingInt(item -> item.record().length))
                    .map(KeyedRecord::key)
                    .orElse(null);
        }
    }

    /** Ends a round. The reply, a {@link RoundAck}, confirms that enough owners hold all that the gateway holds. */
    record RoundEnd(int partition, Epoch epoch) implements RoundRequest {
        public RoundEnd {
            WireLimits.checkPartition(partition);
        }
    }

    /** @param refusedCount the number of the request's records that could not be stored */
    record RoundAck(int refusedCount) implements RoundMessage, Reply {
        public RoundAck {
            if (refusedCount < 0 || refusedCount > MAX_RECORDS) {
                throw new IllegalArgumentException("invalid number of refused records: " + refusedCount);
            }
        }
    }

    /**
     * Asks an owner to push a partition to a region. The reply is {@link RoundAck}.
     *
     * @param ageMillis the age of the oldest write that the region may lack
     */
    record MarkDue(int partition, Epoch epoch, int region, long ageMillis) implements RoundMessage, Request {
        public MarkDue {
            WireLimits.checkPartition(partition);
            requireLag(region, ageMillis);
        }
    }

    /** Requests a {@link LagReport}. */
    record LagRequest() implements RoundMessage, Request {}

    /**
     * A node's replication lag towards the other regions.
     *
     * @param epoch the oldest ring that one of its shards uses
     * @param processId differs after each restart
     * @param readyForTransition whether the node has done its part, apart from push rounds, for a region that fills or
     *     leaves
     * @param downMembers the members of its region that the node considers down, whose lag its own includes; must not
     *     be modified
     */
    record LagReport(Epoch epoch, long processId, boolean readyForTransition, List<Lag> lags, BitSet downMembers)
            implements RoundMessage, Reply {
        /** A report that includes no other member's lag. */
        public LagReport(Epoch epoch, long processId, boolean readyForTransition, List<Lag> lags) {
            this(epoch, processId, readyForTransition, lags, new BitSet());
        }

        public LagReport {
            lags = List.copyOf(lags);
            if (lags.size() > Regions.MAX) {
                throw new IllegalArgumentException("lag towards " + lags.size() + " regions");
            }
        }

        public @Nullable Lag towards(int region) {
            return lags.stream()
                    .filter(lag -> lag.region() == region)
                    .findFirst()
                    .orElse(null);
        }
    }

    /**
     * A node's lag towards one region.
     *
     * @param millis the age of the oldest write that the region may lack
     * @param bounded {@code false} until the node has pushed all its partitions once, because any write may be missing
     * @param due the partitions that still need a round; must not be modified
     */
    record Lag(int region, long millis, boolean bounded, BitSet due) {
        public Lag {
            requireLag(region, millis);
            if (due.length() > Partitions.MAX) {
                throw new IllegalArgumentException("partition " + (due.length() - 1) + " cannot be due");
            }
        }
    }

    private static List<KeyedRecord> requireBatch(List<KeyedRecord> records) {
        if (records.isEmpty() || records.size() > MAX_RECORDS) {
            throw new IllegalArgumentException(records.size() + " records, allowed 1.." + MAX_RECORDS);
        }
        return List.copyOf(records);
    }

    private static void requireLag(int region, long millis) {
        if (region < 0 || region >= Region.MAX_IDS || millis < 0 || millis > Long.MAX_VALUE / 4) {
            throw new IllegalArgumentException("invalid lag of " + millis + " ms towards region " + region);
        }
    }
}
