package io.gramme.node.replication.coordinator.list;

import io.gramme.node.base.metrics.AdmissionMetrics.RequestOrigin;
import io.gramme.node.cluster.transport.AdminMessage.Scan;
import io.gramme.node.cluster.transport.AdminMessage.ScanReply;
import io.gramme.node.cluster.transport.Refusal;
import io.gramme.node.cluster.transport.Refusal.NotServed;
import io.gramme.node.cluster.transport.Transport.Responder;
import io.gramme.node.replication.coordinator.shard.Shard;
import io.gramme.node.replication.coordinator.shard.ShardStore;
import io.gramme.node.store.storage.Header;
import io.gramme.node.store.storage.KeySpace;
import io.gramme.node.store.storage.ReplicaUse;
import io.gramme.node.store.storage.Storage.Cursor;
import io.gramme.ring.Key;
import io.gramme.ring.Ring;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The owner's side of a listing by hash. Scans a bounded range of one partition in one event loop task and returns the
 * bucket's keys in it. Values are never read.
 */
public final class Scanner {
    /** Keys of any bucket examined in one scan, which occupies the event loop for a few milliseconds. */
    static final int MAX_EXAMINED = 2_048;
    /** Maximum key bytes in one page. */
    static final int MAX_PAGE_KEY_BYTES = 256 << 10;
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
        } else if (!shard.ports.gate().tryAdmit(RequestOrigin.REPLICA)) {
            responder.refuse(
                    new NotServed(Refusal.Reason.OVERLOADED, shard.ports.gate().retryAfterMillis()));
        } else {
            scan(scan, page -> {
                shard.ports.gate().leave(RequestOrigin.REPLICA);
                if (page == null) {
                    responder.refuse(new NotServed(Refusal.Reason.NOT_READY));
                } else {
                    responder.reply(new ScanReply(page.encode()));
                }
            });
        }
    }

    private boolean isOwner(int partition) {
        Ring ring = shard.ports.views().current().ring();
        return ring != null
                && ring.isOwner(partition, shard.ports.views().current().selfIndex());
    }

    /**
     * Scans a range. The callback may run within this call. It receives {@code null}, never an empty page, if this node
     * does not own the partition, cannot read it, or may be missing keys.
     */
    public void scan(Scan scan, Consumer<@Nullable ScanPage> onPage) {
        shard.prefetcher().<@Nullable ScanPage>read(() -> scanNow(scan), onPage);
    }

    private @Nullable ScanPage scanNow(Scan scan) {
        ShardStore store = shard.store();
        if (store == null
                || !isOwner(scan.partition())
                || !shard.trust().allows(scan.partition(), ReplicaUse.REPORT_ABSENCE)) {
            return null;
        }
        PageBuilder builder = new PageBuilder(scan, shard.scaled(MAX_EXAMINED));
        try (Cursor cursor = store.records().storage().scanFrom(KeySpace.LIVE, scan.partition(), scan.fromHash())) {
            boolean more = true;
            while (more && cursor.next()) {
                more = builder.tryAdd(cursor);
            }
            if (more && cursor.readFailure() != null) {
                return null;
            }
            return new ScanPage(builder.entries, builder.next, more, builder.hasOmissions);
        }
    }

    /** Accumulates one page. */
    private static final class PageBuilder {
        private final Scan scan;
        private final int maxExamined;
        private final List<ScanPage.Entry> entries = new ArrayList<>();
        private int examined;
        private int bytes;
        private int sameHashCount;
        private long lastHash;
        private long next;
        private boolean hasOmissions;

        PageBuilder(Scan scan, int maxExamined) {
            this.scan = scan;
            this.maxExamined = maxExamined;
        }

        /** Returns {@code false} if the page is full and this key starts the next one. */
        boolean tryAdd(Cursor cursor) {
            Key key = cursor.key();
            boolean newHash = examined == 0 || key.hash() != lastHash;
            if (newHash && (entries.size() >= scan.limit() || examined >= maxExamined || bytes >= MAX_PAGE_KEY_BYTES)) {
                next = key.hash();
                return false;
            }
            sameHashCount = newHash ? 1 : sameHashCount + 1;
            lastHash = key.hash();
            examined++;
            if (sameHashCount > MAX_SAME_HASH) {
                hasOmissions = true;
            } else if (isSelected(key)) {
                Header header = cursor.header();
                boolean tombstone = (header.flags() & Header.TOMBSTONE) != 0;
                // Reported as expired, so that a read decides whether the bucket's settings expose a value.
                boolean partlyDeleted = (header.flags() & Header.PARTLY_DELETED) != 0;
                entries.add(new ScanPage.Entry(
                        key, header.versionHash(), tombstone, partlyDeleted ? 1 : header.expiryMillis()));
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
