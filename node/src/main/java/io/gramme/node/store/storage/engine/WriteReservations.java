package io.gramme.node.store.storage.engine;

import io.gramme.node.base.metrics.StorageMetrics;
import io.gramme.node.base.runtime.DiskHeadroom;
import io.gramme.node.base.runtime.Invariants;
import io.gramme.node.store.storage.IndexLookup;
import io.gramme.node.store.storage.Storage.RefusalReason;
import io.gramme.node.store.storage.Storage.Refused;
import io.gramme.node.store.storage.Storage.Reservation;
import io.gramme.node.store.storage.Storage.ReserveOutcome;
import io.gramme.node.store.storage.Storage.Reserved;
import io.gramme.node.store.storage.Storage.WriteKind;
import io.gramme.node.store.storage.log.DiskSpaceState;
import io.gramme.node.store.storage.log.SegmentFile;
import io.gramme.node.store.storage.log.ShardLog;
import io.gramme.ring.Key;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Decides whether a shard's store has room for a write, and reserves it. Confined to the shard's event loop. */
record WriteReservations(ShardLog log, WriteAllowance allowance, DiskPressure pressure, StorageMetrics metrics) {
    /** The frame header and key, which are unknown when space is reserved. */
    private static final long TYPICAL_FRAME_OVERHEAD_BYTES = 80;

    /** A single-use reservation of payload bytes. */
    private static final class ShardReservation implements Reservation {
        final int payloadBytes;
        boolean used;

        ShardReservation(int payloadBytes) {
            this.payloadBytes = payloadBytes;
        }
    }

    ReserveOutcome reserve(WriteKind kind, int payloadBytes, @Nullable GroupedTermIndexes terms) {
        RefusalReason refusal = log.refusalReason(kind, payloadBytes);
        if (refusal == null && kind == WriteKind.ORDINARY && terms != null && terms.isBehindWithFlushes()) {
            refusal = RefusalReason.OVERLOADED;
        }
        boolean isRemoval = kind == WriteKind.RELIEF || kind == WriteKind.LEASE || kind == WriteKind.RECLAIM;
        boolean canReclaim =
                !DiskHeadroom.explainsFailedSmallWrite(log.diskSpace().space().bytesForNewFiles());
        if (refusal == RefusalReason.DISK_FULL && isRemoval && pressure.reclaiming && canReclaim) {
            // Compaction and flushes have borrowed the space of deletes, and are about to return it.
            return waitForCompaction();
        } else if (refusal != null) {
            countRefusal(refusal);
            return new Refused(refusal);
        }
        boolean waitsForCompaction = pressure.needsAllowance(kind)
                ? !allowance.tryAcquire(payloadBytes + TYPICAL_FRAME_OVERHEAD_BYTES)
                : log.diskSpace().yieldsToCompaction(pressure.kindOnDisk(kind, payloadBytes)) && pressure.reclaiming;
        if (waitsForCompaction) {
            return waitForCompaction();
        }
        log.reserve(payloadBytes);
        return new Reserved(new ShardReservation(payloadBytes));
    }

    /** Without room for a merge, background work goes on only if it frees more than its markers take. */
    boolean awaitsMerge(GroupStore group, Key key, @Nullable GroupedTermIndexes terms) {
        DiskSpaceState disk = log.diskSpace();
        // The share is an average over all buckets, so the space of deletes must not depend on it.
        double freedShare = disk.needsReserve() ? 0 : pressure.diskShare;
        return disk.hasRoomToCopy(group.index().runBytes())
                ? terms != null && terms.isBehindWithMarkers(group, true)
                : group.trees().hasLargerIndexesThanRecords(key.bucket(), freedShare);
    }

    /** The cleanup of such a record frees nothing, so it must leave the space of deletes alone. */
    boolean isKeptBySnapshot(GroupStore group, byte[] indexKey) {
        Set<String> linked = pressure.linkedSegments;
        return !linked.isEmpty()
                && group.lookupToRead(indexKey) instanceof IndexLookup.Hit hit
                && linked.contains(SegmentFile.path(hit.entry().segment()));
    }

    ReserveOutcome waitForCompaction() {
        metrics.refused(StorageMetrics.RefusalReason.COMPACTION_BEHIND);
        return new Refused(RefusalReason.OVERLOADED);
    }

    private void countRefusal(RefusalReason refusal) {
        if (refusal == RefusalReason.DISK_FULL) {
            metrics.refused(StorageMetrics.RefusalReason.DISK_FULL);
        } else if (refusal == RefusalReason.OVERLOADED) {
            metrics.refused(StorageMetrics.RefusalReason.QUEUE_FULL);
        }
    }

    /** Returns the reserved bytes. */
    static int consume(Reservation reservation, int payloadBytes) {
        ShardReservation grant = (ShardReservation) reservation;
        Invariants.check(!grant.used, "a reservation was used twice");
        if (payloadBytes > grant.payloadBytes) {
            throw new IllegalArgumentException(payloadBytes + " bytes exceed the reservation of " + grant.payloadBytes);
        }
        grant.used = true;
        return grant.payloadBytes;
    }
}
