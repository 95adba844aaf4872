package io.gramme.bench.scale;

import io.gramme.bench.scale.ComparedStore.Trial;
import io.gramme.bench.scale.ComparedStore.TrialResult;
import io.gramme.bench.scale.Comparison.Side;
import io.gramme.bench.scale.FeedKeys.Deliveries;
import io.gramme.client.Bucket;
import io.gramme.client.ChangeOptions;
import io.gramme.client.ChangePage;
import io.gramme.client.Changes;
import io.gramme.client.From;
import io.gramme.testkit.Await;
import io.gramme.testkit.load.BulkRunner;
import io.gramme.testkit.load.FeedConsumer;
import io.gramme.testkit.load.PhaseStats;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;

/** Gramme in the scenario {@code feed}: the trials with consumers, and their baselines. Not thread-safe. */
final class FeedCluster {
    private static final String PUTS = "puts alone";
    private static final String GETS = "gets";
    private static final Duration TIMEOUT = Duration.ofMinutes(2);
    /** The time for which a consumer waits for repeated events after it has received every change. */
    private static final int DUPLICATE_WAIT_MILLIS = 200;

    private static final int POLL_MILLIS = 100;
    /** A consumer keeps up if its lag at the end of a trial is at most this share of the trial. */
    private static final double MAX_LAG_SHARE = 0.1;

    private final BenchmarkRun run;
    private final OutcomeCounts outcomes = new OutcomeCounts(OutcomeCounts::isUnknownInGramme);
    private final ComparedStore store;
    private final FeedKeys keys;
    /** The consumers have their own client, as a separate application would have. */
    private final Bucket<String, byte[]> feedBucket;

    private final Bucket<String, byte[]> idleBucket;
    private Report report = new Report();

    FeedCluster(BenchmarkRun run, MeasuredCluster cluster) {
        this.run = run;
        this.store = new ComparedStore(run, "Gramme", outcomes, cluster::pids);
        this.keys = new FeedKeys(run, cluster.bucket().async(), outcomes);
        this.feedBucket = cluster.bucket();
        this.idleBucket = cluster.bucket("idle");
        store.addWorkload(PUTS, keys::put);
        store.addWorkload(GETS, keys::get);
    }

    /** Returns the consumers' figures since the previous call. */
    Report takeReport() {
        Report completedReport = report;
        report = new Report();
        return completedReport;
    }

    /** Writes what a workload reads, and returns its trials. They are valid until the next call. */
    Comparison prepare(String workload) {
        Side puts = store.comparisonSide(PUTS);
        return switch (workload) {
            case "consumer" -> comparison(puts, workload, () -> withConsumer(workload, puts.turn()));
            case "idle" -> comparison(puts, workload, () -> withIdleFeeds(puts.turn()));
            case "delay" -> {
                Trial fixedRateTrial =
                        store.trialAtRate(PUTS, run.intOption("delay-rate"), run.intOption("delay-millis"));
                yield comparison(
                        new Side(store, PUTS, fixedRateTrial), workload, () -> withConsumer(workload, fixedRateTrial));
            }
            case "catch-up" -> {
                From beforeWrites = From.cursor(currentCursor());
                long firstWrite = overwriteAll();
                yield comparison(
                        store.comparisonSide(GETS), workload, () -> readAll(workload, beforeWrites, firstWrite));
            }
            case "copy" -> {
                long firstWrite = overwriteAll();
                yield comparison(
                        store.comparisonSide(GETS), workload, () -> readAll(workload, From.start(), firstWrite));
            }
            default -> throw new IllegalStateException("no workload " + workload);
        };
    }

    private Comparison comparison(Side baseline, String name, Trial trial) {
        return new Comparison(new Side(store, name, trial), baseline);
    }

    private String currentCursor() {
        try (Changes<String, byte[]> feed = feedBucket.changes(From.now())) {
            return feed.iterator().next().cursor();
        }
    }

    /** Writes every key once, and returns the number of the first write. */
    private long overwriteAll() {
        long firstWrite = keys.reserveAll();
        BulkRunner.fill(run.intOption("keys"), KeyRange.FILL_CONCURRENCY, offset -> keys.put(firstWrite + offset));
        return firstWrite;
    }

    private TrialResult withConsumer(String row, Trial puts) throws InterruptedException {
        Deliveries deliveries = keys.deliveriesFrom(keys.next());
        long successesBefore = outcomes.successes.sum();
        TrialResult result;
        double seconds;
        try (FeedConsumer follower = new FeedConsumer(feedBucket.changes(From.now()), deliveries::apply)) {
            long startNanos = System.nanoTime();
            result = puts.run();
            seconds = BenchmarkRun.secondsSince(startNanos);
            Await.until("the consumer did not receive every change", TIMEOUT, POLL_MILLIS, () -> {
                follower.requireRunning();
                long missing = deliveries.missingCount();
                return missing == 0 ? "" : missing + " are missing";
            });
            TimeUnit.MILLISECONDS.sleep(DUPLICATE_WAIT_MILLIS);
            follower.requireRunning();
        }
        PhaseStats delays = deliveries.delays(result.phase().startNanos());
        double lagSeconds = deliveries.lagAtEndNanos() / 1e9;
        report.add(
                "events per change",
                row,
                (double) deliveries.eventCount() / (outcomes.successes.sum() - successesBefore));
        report.add("delay p50, ms", row, delays.percentileMillis(50));
        report.add("delay p99, ms", row, delays.percentileMillis(99));
        report.add(
                "delay p99 / put p99",
                row,
                delays.percentileMillis(99) / result.phase().percentileMillis(99));
        report.add("lag at the end, ms", row, lagSeconds * 1e3);
        report.add("delivered changes/s", row, result.perSecond() * seconds / (seconds + lagSeconds));
        report.addToTotal("turns that fell behind", row, lagSeconds > MAX_LAG_SHARE * seconds ? 1 : 0);
        return result;
    }

    /** @throws IllegalArgumentException if {@code --heartbeat} is out of range */
    static ChangeOptions idleOptions(BenchmarkRun run) {
        return ChangeOptions.defaults().withHeartbeat(Duration.ofSeconds(run.intOption("heartbeat")));
    }

    private TrialResult withIdleFeeds(Trial puts) throws InterruptedException {
        List<FeedConsumer> followers = new ArrayList<>();
        try {
            for (int i = 0; i < run.intOption("feeds"); i++) {
                followers.add(
                        new FeedConsumer(idleBucket.changes(From.now(), idleOptions(run)), FeedCluster::requireEmpty));
            }
            TrialResult result = puts.run();
            followers.forEach(FeedConsumer::requireRunning);
            return result;
        } finally {
            followers.forEach(FeedConsumer::close);
        }
    }

    private static void requireEmpty(ChangePage<String, byte[]> page) {
        if (!page.changes().isEmpty()) {
            throw new AssertionError(
                    "the feed of an empty bucket delivered " + page.changes().get(0));
        }
    }

    /** Reads a feed until it has caught up. Each key is one success, however many events it has. */
    private TrialResult readAll(String row, From from, long firstWrite) {
        Deliveries deliveries = keys.deliveriesFrom(firstWrite);
        PhaseStats pages = new PhaseStats(row);
        long previousNanos = pages.startNanos();
        try (Changes<String, byte[]> feed =
                feedBucket.changes(from, ChangeOptions.defaults().withFollow(false))) {
            while (!feed.isFinished()) {
                if (BenchmarkRun.secondsSince(pages.startNanos()) > TIMEOUT.toSeconds()) {
                    throw new AssertionError(row + " did not end within " + TIMEOUT.toSeconds() + " s");
                }
                feed.poll(TIMEOUT).ifPresent(deliveries::apply);
                long now = System.nanoTime();
                pages.recordLatency(previousNanos, now);
                previousNanos = now;
            }
        }
        int count = run.intOption("keys");
        double perSecond = count / BenchmarkRun.secondsSince(pages.startNanos());
        if (deliveries.missingCount() > 0) {
            throw new AssertionError(row + " ended without " + deliveries.missingCount() + " of " + count + " changes");
        }
        outcomes.successes.add(count);
        report.add("events per change", row, (double) deliveries.eventCount() / count);
        return new TrialResult(perSecond, pages);
    }
}
