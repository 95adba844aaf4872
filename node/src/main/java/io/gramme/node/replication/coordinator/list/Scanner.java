package io.gramme.node.replication.coordinator.list;

import io.gramme.node.base.metrics.AdmissionMetrics.Kind;
import io.gramme.node.cluster.transport.AdminMessage.Scan;
import io.gramme.node.cluster.transport.AdminMessage.Scanned;
import io.gramme.node.cluster.transport.Refusal;
import io.gramme.node.cluster.transport.Refusal.NotServed;
import io.gramme.node.cluster.transport.Transport.Responder;
import io.gramme.node.replication.coordinator.shard.Shard;
import io.gramme.node.replication.coordinator.shard.ShardStore;
import io.gramme.node.store.storage.Header;
import io.gramme.node.store.storage.ReplicaUse;
import io.gramme.node.store.storage.Space;
import io.gramme.node.store.storage.Storage.Cursor;
import io.gramme.ring.Key;
import io.gramme.ring.Ring;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The owner's side of a listing by hash. Scans a bounded range of one partition in one event loop task and returns the bucket's
 * keys in it. Values are never read.
 */
public final class Scanner {
    /** Keys of any bucket examined in one scan, which occupies the event loop for a few milliseconds. */
    static final int MAX_EXAMINED = 2_048;
    /** Maximum key bytes in one page. */
    static final int MAX_BYTES = 256 << 10;
    /** Maximum keys with the same hash, which may exceed the page limit. Never reached by chance. */
    static final int MAX_SAME_HASH = 1_024;

    private final Shard shard;

    public Scanner(Shard shard) {
        this.shard = shard;
    }

    public void listen() {
        shard.ports.transport().handle(Scan.class, this::onScan);
    }

    private void onScan(Scan scan, Responder responder) {
        Ring ring = shard.ports.views().current().ring();
        if (shard.store() == null || ring == null) {
            responder.refuse(new NotServed(Refusal.Reason.NOT_READY));
        } else if (shard.ports.gate().isExpired(responder.deadlineNanos(), shard.nowNanos())) {
            responder.refuse(new NotServed(Refusal.Reason.EXPIRED));
        } else if (!isOwner(scan.partition())) {
            responder.refuse(new Refusal.StaleRing(ring.epoch(), new byte[0]));
        } else if (!shard.ports.gate().enter(Kind.REPLICA)) {
            responder.refuse(
                    new NotServed(Refusal.Reason.OVERLOADED, shard.ports.gate().retryAfterMillis()));
        } else {
            ScanPage page = scan(scan);
            shard.ports.gate().leave(Kind.REPLICA);
            if (page == null) {
                responder.refuse(new NotServed(Refusal.Reason.NOT_READY));
            } else {
                responder.reply(new Scanned(page.encode()));
            }
        }
    }

    private boolean isOwner(int partition) {
        Ring ring = shard.ports.views().current().ring();
        return ring != null
                && ring.isOwner(partition, shard.ports.views().current().selfIndex());
    }

    /**
     * Scans a range. Returns {@code null}, never an empty page, if this node does not own the partition, cannot read
     * it, or may be missing keys.
     */
    @Nullable
    public ScanPage scan(Scan scan) {
        ShardStore store = shard.store();
        if (store == null
                || store.records().storage().isClosed()
                || !isOwner(scan.partition())
                || !shard.trust().allows(scan.partition(), ReplicaUse.REPORT_ABSENCE)) {
            return null;
        }
        PageBuilder stretch = new PageBuilder(scan);
        try (Cursor cursor = store.records().storage().scanFrom(Space.LIVE, scan.partition(), scan.fromHash())) {
            boolean more = true;
            while (more && cursor.next()) {
                more = stretch.take(cursor);
            }
            if (more && cursor.interruption() != null) {
                return null;
            }
            return new ScanPage(stretch.entries, stretch.next, more, stretch.hole);
        }
    }

    /** Accumulates one page. */
    private static final class PageBuilder {
        private final Scan scan;
        private final List<ScanPage.Entry> entries = new ArrayList<>();
        private int examined;
        private int bytes;
        private int same;
        private long hash;
        private long next;
        private boolean hole;

        PageBuilder(Scan scan) {
            this.scan = scan;
        }

        /** Returns {@code false} if the page is full and this key starts the next one. */
        boolean take(Cursor cursor) {
            Key key = cursor.key();
            boolean another = examined == 0 || key.hash() != hash;
            if (another && (entries.size() >= scan.limit() || examined >= MAX_EXAMINED || bytes >= MAX_BYTES)) {
                next = key.hash();
                return false;
            }
            same = another ? 1 : same + 1;
            hash = key.hash();
            examined++;
            if (same > MAX_SAME_HASH) {
                hole = true;
            } else if (isSelected(key)) {
                Header header = cursor.header();
                boolean tombstone = (header.flags() & Header.TOMBSTONE) != 0;
                // Reported as expired, so that a read decides whether the bucket's settings expose a value.
                boolean unclear = (header.flags() & Header.PARTLY_DELETED) != 0;
                entries.add(
                        new ScanPage.Entry(key, header.versionHash(), tombstone, unclear ? 1 : header.expiryMillis()));
                bytes += key.name().length;
            }
            return true;
        }

        private boolean isSelected(Key key) {
            byte[] prefix = scan.prefix();
            return key.isPlain()
                    && Arrays.equals(key.bucket(), scan.bucket())
                    && key.name().length >= prefix.length
                    && Arrays.equals(key.name(), 0, prefix.length, prefix, 0, prefix.length);
        }
    }
}
