package io.gramme.bench.scale;

import com.fasterxml.jackson.databind.JsonNode;
import io.gramme.testkit.Await;
import io.gramme.testkit.RealNode;
import io.gramme.testkit.load.Load;
import java.time.Duration;
import java.util.concurrent.TimeUnit;

/**
 * Measures the stored size of one counter whose coordinator was killed repeatedly under load: at once, after its receipts
 * have aged, and after folding. It has a cluster of its own, because a restarted node is cold.
 */
final class CounterSize {
    /** A little more than the 90 s for which a node keeps a receipt that its sender has not released. */
    private static final int RECEIPT_SECONDS = 92;
    /** Five passes of the purge. Folding needs one to close the shares and one to combine them. */
    private static final int FOLDING_SECONDS = 25;

    private static final long POLL_MILLIS = 200;
    private static final Duration TIMEOUT = Duration.ofMinutes(5);

    final Report report = new Report();

    private final Run run;
    private final MeasuredCluster cluster;
    private final Tally tally = new Tally(Tally::isUnknownInGramme);
    private final Increments increments;
    private long agedAtNanos;

    CounterSize(Run run, MeasuredCluster cluster) {
        this.run = run;
        this.cluster = cluster;
        this.increments = new Increments(new GrammeCounterStore(cluster.longTimeoutClient()), tally, "size-", 1);
    }

    /** Sends at least {@code --increments}, and continues until the last restarted coordinator has applied some. */
    void measureAfterRestarts() {
        RealNode coordinator =
                cluster.nodes.owners(DocumentsScene.BUCKET, increments.key(0)).get(0);
        long total = run.number("increments");
        int restarts = run.number("restarts");
        try (Load load = Load.closedLoop(run.number("clients"), () -> tally.count(increments.next()))
                .start()) {
            for (int restart = 1; restart <= restarts; restart++) {
                awaitIncrements(total * restart / (restarts + 1), coordinator);
                countEvents(coordinator);
                coordinator.kill();
                cluster.nodes.heal();
                System.err.println("restart " + restart + " after " + tally.successes + " increments; errors: "
                        + load.phase().errors());
            }
            awaitIncrements(total, coordinator);
        }
        agedAtNanos = Run.inSeconds(RECEIPT_SECONDS);
        cluster.nodes.nodes().forEach(this::countEvents);
        report.sum("unknown outcomes", "under load", tally.unknown.sum());
        report.sum("other failures", "under load", tally.failures.sum() - tally.unknown.sum());
        measure("right afterwards");
    }

    /** Also waits until the node's current process has coordinated some, so that each restart adds a share. */
    private void awaitIncrements(long count, RealNode coordinator) {
        Await.until("the counter makes no progress", TIMEOUT, POLL_MILLIS, () -> {
            if (tally.successes.sum() < count) {
                return tally.successes + " of " + count + " increments succeeded, and " + tally.failures + " failed";
            }
            boolean coordinates = cluster.metric(coordinator, "gramme_document_batch_requests_count") > 0;
            return coordinates ? "" : coordinator.name() + " coordinates no increments";
        });
    }

    /** Call it once for each process, because a node's metrics restart with it. */
    private void countEvents(RealNode node) {
        report.sum("repeats recognised", "under load", cluster.metric(node, "gramme_document_repeats_total"));
        report.sum("receipts evicted", "under load", cluster.metric(node, "gramme_document_receipts_evicted_total"));
    }

    /** Waits until the receipts are old, and sends one more increment, because only a patch drops them. */
    void measureAfterAgeing() throws InterruptedException {
        TimeUnit.NANOSECONDS.sleep(agedAtNanos - System.nanoTime());
        tally.count(increments.next()).join();
        cluster.awaitQuiet();
        measure("after the receipts have aged");
    }

    /** Restarts the nodes with a purge pass every 5 s, because by default there is one per hour. */
    void measureAfterFolding() throws InterruptedException {
        for (RealNode node : cluster.nodes.nodes()) {
            node.set("repair.purgeAfter", "1m").stop();
        }
        cluster.nodes.heal();
        TimeUnit.SECONDS.sleep(FOLDING_SECONDS);
        for (RealNode node : cluster.nodes.nodes()) {
            report.sum("folds", "after purge rounds", cluster.metric(node, "gramme_document_folds_total"));
        }
        measure("after purge rounds");
    }

    private void measure(String row) {
        report.add("bytes", row, largestCopyBytes());
        report.add("count", row, increments.verify("Gramme, " + row));
        report.add("acknowledged", row, tally.successes.sum());
    }

    private long largestCopyBytes() {
        JsonNode explained = cluster.nodes.adminJson(
                cluster.first(), "/v1/admin/explain/" + DocumentsScene.BUCKET + "/" + increments.key(0));
        long largest = 0;
        for (JsonNode replica : explained.required("replicas")) {
            largest = Math.max(largest, replica.requiredAt("/record/bytes").asLong());
        }
        return largest;
    }
}
