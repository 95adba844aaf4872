package io.gramme.node.replication.find;

import io.gramme.node.cluster.membership.ClusterView;
import io.gramme.node.cluster.transport.FindMessage.ScanTerms;
import io.gramme.node.replication.coordinator.shard.Shard;
import io.gramme.node.replication.coordinator.shard.ShardStore;
import io.gramme.node.store.storage.Header;
import io.gramme.node.store.storage.NameCursor;
import io.gramme.node.store.storage.NameRange;
import io.gramme.node.store.storage.ReplicaUse;
import io.gramme.node.store.storage.ShardTermIndexes;
import io.gramme.node.store.storage.engine.IndexGroups;
import io.gramme.node.store.terms.Terms;
import io.gramme.ring.Ring;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Scans one index group for a find, in one event loop task of bounded length. It reads no records. Used once. */
final class GroupScan {
    /** The limit on the entries that a scan passes. All of a shard's groups together take a few milliseconds. */
    static final int MAX_WORK = 2_048;

    private static final int JUMP_WORK = 64;
    /** Added to a group's share of the limit, so that chance rarely makes one group end the page early. */
    private static final int SPARE_ENTRIES = 4;

    private static final NameRange OVERFLOW = new NameRange(Terms.overflowTerm(), new byte[] {1}, false);

    private final Shard shard;
    private final ScanTerms scan;
    private final int group;
    private final BitSet partitions = new BitSet();

    GroupScan(Shard shard, ScanTerms scan, int group) {
        this.shard = shard;
        this.scan = scan;
        this.group = group;
    }

    static NameRange rangeOf(ScanTerms scan) {
        return new NameRange(
                scan.bounds().from(), scan.bounds().to(), scan.bounds().reverse());
    }

    TermPage run() {
        NameRange range = rangeOf(scan);
        ShardStore store = shard.store();
        selectPartitions();
        if (store == null || partitions.isEmpty()) {
            return TermPage.declined(range, false);
        }
        ShardTermIndexes indexes = store.records().storage().terms();
        if (!indexes.isReady(group, scan.indexId())) {
            return TermPage.declined(range, true);
        } else if (range.isEmpty()) {
            return new TermPage(partitions, false, range.end(), List.of(), List.of());
        }
        List<byte[]> overflow = new ArrayList<>();
        byte[] overflowEnd = collect(indexes, OVERFLOW, TermPage.MAX_OVERFLOW + 1, MAX_WORK, overflow);
        boolean knowsOverflow = Arrays.equals(OVERFLOW.end(), overflowEnd) || overflow.size() > TermPage.MAX_OVERFLOW;
        List<byte[]> entries = new ArrayList<>();
        int share =
                2 * scan.limit() * partitions.cardinality() / scan.partitions().cardinality();
        int limit = Math.min(scan.limit(), share + SPARE_ENTRIES);
        byte[] position = collect(indexes, range, limit, shard.scaled(MAX_WORK), entries);
        return position == null || !knowsOverflow
                ? TermPage.declined(range, false)
                : new TermPage(partitions, false, position, entries, overflow);
    }

    /**
     * A page implies the absence of other keys, so each partition needs the same trust as a not-found. The ring may have
     * changed while the scan waited for the disk.
     */
    private void selectPartitions() {
        ClusterView view = shard.ports.views().current();
        Ring ring = view.ring();
        for (int p = group; ring != null && p < ring.shape().partitions().count(); p += IndexGroups.COUNT) {
            if (scan.partitions().get(p)
                    && ring.isOwner(p, view.selfIndex())
                    && ring.changedAt(p) <= scan.replicaSetVersion().ringEpoch().packed()
                    && shard.trust().allows(p, ReplicaUse.REPORT_ABSENCE)) {
                partitions.set(p);
            }
        }
    }

    /** Adds the next entries of the selected partitions. Returns the position after them, or null if unreadable. */
    private byte @Nullable [] collect(
            ShardTermIndexes indexes, NameRange range, int limit, int maxWork, List<byte[]> entries) {
        try (NameCursor cursor = indexes.scan(group, scan.indexId(), range, scan.nowMillis())) {
            for (int work = 0; cursor != null && work < maxWork; work++) {
                NameCursor.Step step = cursor.next();
                if (step == NameCursor.Step.END || step == NameCursor.Step.DAMAGED) {
                    return step == NameCursor.Step.END ? range.end() : null;
                }
                work += step == NameCursor.Step.JUMPED ? JUMP_WORK : 0;
                if (step == NameCursor.Step.NAME && isCandidate(cursor)) {
                    if (entries.size() == limit) {
                        return range.before(cursor.name());
                    }
                    entries.add(cursor.name());
                }
            }
            return cursor == null ? null : cursor.position();
        }
    }

    private boolean isCandidate(NameCursor cursor) {
        Header header = cursor.header();
        if (!header.isVisibleAt(scan.nowMillis())) {
            cursor.markExpired(header.expiryMillis());
            return false;
        }
        return partitions.get((int) header.versionHash());
    }
}
