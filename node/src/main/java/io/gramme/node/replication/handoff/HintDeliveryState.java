package io.gramme.node.replication.handoff;

import io.gramme.common.bytes.ByteSink;
import io.gramme.node.replication.coordinator.shard.HintStore;
import io.gramme.node.replication.coordinator.shard.HintStore.Recipients;
import io.gramme.node.store.causality.ByteSource;
import io.gramme.node.store.causality.MalformedRecordException;

/**
 * A hint's delivery state and age.
 *
 * @param owners the nodes that still need the record; not empty, at most {@link HintStore#MAX_OWNERS}
 * @param acknowledged the nodes that acknowledged exactly this record from this node; disjoint from {@code owners}.
 *     Nodes that received it from the coordinator are not known here
 * @param writeQuorum the highest W among the hint's writes, 0 if unknown
 * @param createdMillis the wall-clock time of the hint's oldest write
 */
record HintDeliveryState(NodeSet owners, NodeSet acknowledged, int writeQuorum, long createdMillis) {
    /** The maximum size of the encoding, in bytes. */
    static final int MAX_BYTES = 32 + 2 * 2 * HintStore.MAX_OWNERS;

    HintDeliveryState {
        if (owners.isEmpty() || owners.size() > HintStore.MAX_OWNERS || acknowledged.size() > HintStore.MAX_OWNERS) {
            throw new IllegalArgumentException(
                    "invalid hint delivery state: owners " + owners + ", acknowledged by " + acknowledged);
        }
        if (acknowledged.without(owners).size() < acknowledged.size()) {
            throw new IllegalArgumentException(
                    "hint owners " + owners + " overlap with those that acknowledged: " + acknowledged);
        }
        if (writeQuorum < 0 || writeQuorum > HintStore.MAX_OWNERS || createdMillis < 0) {
            throw new IllegalArgumentException("W " + writeQuorum + ", created at " + createdMillis);
        }
    }

    static HintDeliveryState of(Recipients recipients, long nowMillis) {
        return new HintDeliveryState(
                NodeSet.of(recipients.owners()), NodeSet.EMPTY, recipients.writeQuorum(), nowMillis);
    }

    /** Adds owners for the same record. */
    HintDeliveryState withAddedOwners(Recipients recipients) {
        NodeSet added = NodeSet.of(recipients.owners());
        return new HintDeliveryState(
                owners.with(added),
                acknowledged.without(added),
                Math.max(writeQuorum, recipients.writeQuorum()),
                createdMillis);
    }

    /** Adds owners for a changed record. Acknowledgements of the old record are discarded. */
    HintDeliveryState changed(Recipients recipients) {
        HintDeliveryState extended = withAddedOwners(recipients);
        return new HintDeliveryState(extended.owners, NodeSet.EMPTY, extended.writeQuorum, createdMillis);
    }

    HintDeliveryState withOwners(NodeSet newOwners) {
        return new HintDeliveryState(newOwners, acknowledged.without(newOwners), writeQuorum, createdMillis);
    }

    /** Records the acknowledgement of a node that is not the last one to need the record. */
    HintDeliveryState acknowledgedBy(int node) {
        NodeSet acknowledger = NodeSet.of(node);
        NodeSet nextAcknowledged =
                acknowledged.size() < HintStore.MAX_OWNERS ? acknowledged.with(acknowledger) : acknowledged;
        return new HintDeliveryState(owners.without(acknowledger), nextAcknowledged, writeQuorum, createdMillis);
    }

    void write(ByteSink sink) {
        sink.varint(createdMillis);
        sink.varint(writeQuorum);
        owners.write(sink);
        acknowledged.write(sink);
    }

    static HintDeliveryState read(ByteSource source) throws MalformedRecordException {
        long createdMillis = source.varint(Long.MAX_VALUE);
        int needed = (int) source.varint(HintStore.MAX_OWNERS);
        NodeSet owners = NodeSet.read(source, HintStore.MAX_OWNERS);
        NodeSet acknowledged = NodeSet.read(source, HintStore.MAX_OWNERS);
        if (owners.isEmpty() || acknowledged.without(owners).size() < acknowledged.size()) {
            throw new MalformedRecordException(
                    "invalid hint delivery state: owners " + owners + ", acknowledged by " + acknowledged);
        }
        return new HintDeliveryState(owners, acknowledged, needed, createdMillis);
    }
}
