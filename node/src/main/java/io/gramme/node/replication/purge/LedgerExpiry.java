package io.gramme.node.replication.purge;

import io.gramme.node.base.metrics.BackgroundMetrics.Task;
import io.gramme.node.cluster.transport.PurgeMessage.LeftoversReport;
import io.gramme.node.cluster.transport.PurgeMessage.LeftoversRequest;
import io.gramme.node.replication.purge.PurgeLedger.Expired;
import io.gramme.node.replication.purge.PurgeLedger.Page;
import io.gramme.ring.Key;
import io.gramme.ring.Ring;
import java.util.List;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Drops the expired entries of one partition's purge ledger, one page per event loop task. Confined to the shard's
 * event loop.
 *
 * <p>An entry is dropped only if, after its expiry, every ring member has reported that it holds no old copies of the
 * partition, and then every other owner has confirmed that it accepted none. Entries that expire during the scan are
 * left to the next one, so one poll of the members covers all pages.
 */
final class LedgerExpiry {
    private static final long YIELD_MILLIS = 1;
    /** The disk and network cost of one dropped entry. */
    private static final long ENTRY_COST_BYTES = 128;

    private final Parts parts;
    private final PurgeService.Ports ports;
    private final Ring ring;
    private final int partition;
    private final long cutoffMillis;
    private final OnEnd onEnd;
    private boolean polled;
    private long scanned;
    private long dropped;

    /** @param stopped whether the node is stopping; a scan in progress then never ends */
    record Parts(PurgeService.Ports ports, PurgeLedger ledger, PurgeNotices notices, BooleanSupplier stopped) {}

    /** Receives the numbers of entries that were scanned and dropped. */
    @FunctionalInterface
    interface OnEnd {
        void onEnd(long scanned, long dropped);
    }

    LedgerExpiry(Parts parts, Ring ring, int partition, OnEnd onEnd) {
        this.parts = parts;
        this.ports = parts.ports();
        this.ring = ring;
        this.partition = partition;
        this.cutoffMillis = ports.clock().wallMillis();
        this.onEnd = onEnd;
    }

    void start() {
        scan(null);
    }

    private void scan(@Nullable Key after) {
        parts.ledger()
                .prefetcher()
                .read(() -> parts.ledger().scanExpired(partition, after, cutoffMillis), this::onPage);
    }

    private void onPage(Page page) {
        scanned += page.scanned();
        if (page.expired().isEmpty()) {
            continueAfter(page);
        } else if (polled) {
            awaitBudget(page);
        } else {
            poll(page);
        }
    }

    private void poll(Page page) {
        int[] members = PurgeOperation.members(ring);
        LeftoversPoll poll = new LeftoversPoll(members);
        for (int member : members) {
            ports.peers().send(ring, member, new LeftoversRequest(partition, ring.epoch()), reply -> {
                if (reply instanceof LeftoversReport report) {
                    poll.onReport(member, report);
                } else {
                    poll.onNoResponse(member);
                }
                if (poll.isFinished() && !polled) {
                    polled = true;
                    runSoon(poll.blocked() == null ? () -> awaitBudget(page) : this::end);
                }
            });
        }
    }

    private void awaitBudget(Page page) {
        long bytes = page.expired().size() * ENTRY_COST_BYTES;
        if (!ports.background().request(Task.PURGE, bytes, () -> runSoon(() -> confirm(page)))) {
            end();
        }
    }

    private void confirm(Page page) {
        List<Key> keys = page.expired().stream().map(Expired::key).toList();
        parts.notices().send(ring, partition, keys, unconfirmed -> {
            List<Expired> confirmed = page.expired().stream()
                    .filter(entry -> !unconfirmed.contains(entry.key()))
                    .toList();
            runSoon(confirmed.isEmpty() ? this::end : () -> drop(page, confirmed));
        });
    }

    private void drop(Page page, List<Expired> entries) {
        long newestHlc = entries.stream().mapToLong(Expired::hlc).max().orElse(0);
        ports.horizon()
                .raise(
                        partition,
                        newestHlc,
                        () -> runSoon(() -> parts.ledger().removeExpired(entries, cutoffMillis, () -> {
                            dropped += entries.size();
                            ports.metrics().ledgerEntriesExpired(entries.size());
                            continueAfter(page);
                        })));
    }

    private void continueAfter(Page page) {
        Key resumeKey = page.resumeAfter();
        runSoon(resumeKey == null ? this::end : () -> scan(resumeKey));
    }

    private void end() {
        onEnd.onEnd(scanned, dropped);
    }

    private void runSoon(Runnable task) {
        ports.timers().schedule(YIELD_MILLIS, () -> {
            if (!parts.stopped().getAsBoolean()) {
                task.run();
            }
        });
    }
}
