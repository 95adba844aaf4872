package io.gramme.bench.scale;

import io.gramme.bench.scale.Comparison.Side;
import io.gramme.bench.scale.Contender.Rate;
import io.gramme.bench.scale.Contender.Turn;
import io.gramme.bench.scale.FollowedKeys.Deliveries;
import io.gramme.client.Bucket;
import io.gramme.client.ChangeOptions;
import io.gramme.client.ChangePage;
import io.gramme.client.Changes;
import io.gramme.client.From;
import io.gramme.testkit.Await;
import io.gramme.testkit.load.Burst;
import io.gramme.testkit.load.Follower;
import io.gramme.testkit.load.Phase;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;

/** Gramme in the scene {@code feed}: the turns with consumers, and their baselines. Not thread-safe. */
final class FeedCluster {
    private static final String PUTS = "puts alone";
    private static final String GETS = "gets";
    private static final Duration TIMEOUT = Duration.ofMinutes(2);
    /** The time for which a consumer waits for repeated events after it has received every change. */
    private static final int REPEATS_MILLIS = 200;

    private static final int POLL_MILLIS = 100;
    /** A consumer keeps up if its lag at the end of a turn is at most this share of the turn. */
    private static final double MAX_LAG_SHARE = 0.1;

    private final Run run;
    private final Tally tally = new Tally(Tally::isUnknownInGramme);
    private final Contender contender;
    private final FollowedKeys keys;
    /** The consumers have their own client, as a separate application would have. */
    private final Bucket<String, byte[]> followed;

    private final Bucket<String, byte[]> idle;
    private Report report = new Report();

    FeedCluster(Run run, MeasuredCluster cluster) {
        this.run = run;
        this.contender = new Contender(run, "Gramme", tally, cluster::pids);
        this.keys = new FollowedKeys(run, cluster.bucket().async(), tally);
        this.followed = cluster.bucket();
        this.idle = cluster.bucket("idle");
        contender.offer(PUTS, keys::put);
        contender.offer(GETS, keys::get);
    }

    /** Returns the consumers' figures since the previous call. */
    Report takeReport() {
        Report taken = report;
        report = new Report();
        return taken;
    }

    /** Writes what a workload reads, and returns its turns. They are valid until the next call. */
    Comparison prepare(String workload) {
        Side puts = contender.side(PUTS);
        return switch (workload) {
            case "consumer" -> against(puts, workload, () -> withConsumer(workload, puts.turn()));
            case "idle" -> against(puts, workload, () -> withIdleFeeds(puts.turn()));
            case "delay" -> {
                Turn paced = contender.turnAtRate(PUTS, run.number("delay-rate"), run.number("delay-millis"));
                yield against(new Side(contender, PUTS, paced), workload, () -> withConsumer(workload, paced));
            }
            case "catch-up" -> {
                From before = From.cursor(currentCursor());
                long first = overwriteAll();
                yield against(contender.side(GETS), workload, () -> readAll(workload, before, first));
            }
            case "copy" -> {
                long first = overwriteAll();
                yield against(contender.side(GETS), workload, () -> readAll(workload, From.start(), first));
            }
            default -> throw new IllegalStateException("no workload " + workload);
        };
    }

    private Comparison against(Side baseline, String name, Turn turn) {
        return new Comparison(new Side(contender, name, turn), baseline);
    }

    private String currentCursor() {
        try (Changes<String, byte[]> feed = followed.changes(From.now())) {
            return feed.iterator().next().cursor();
        }
    }

    /** Writes every key once, and returns the number of the first write. */
    private long overwriteAll() {
        long first = keys.reserveAll();
        Burst.fill(run.number("keys"), KeyRange.FILL_CONCURRENCY, offset -> keys.put(first + offset));
        return first;
    }

    private Rate withConsumer(String row, Turn puts) throws InterruptedException {
        Deliveries deliveries = keys.deliveriesFrom(keys.next());
        long successesBefore = tally.successes.sum();
        Rate rate;
        double seconds;
        try (Follower follower = new Follower(followed.changes(From.now()), deliveries::apply)) {
            long startNanos = System.nanoTime();
            rate = puts.play();
            seconds = Run.secondsSince(startNanos);
            Await.until("the consumer did not receive every change", TIMEOUT, POLL_MILLIS, () -> {
                follower.requireRunning();
                long missing = deliveries.missing();
                return missing == 0 ? "" : missing + " are missing";
            });
            TimeUnit.MILLISECONDS.sleep(REPEATS_MILLIS);
            follower.requireRunning();
        }
        Phase delays = deliveries.delays(rate.phase().startNanos());
        double lagSeconds = deliveries.lagAtEndNanos() / 1e9;
        report.add("events per change", row, (double) deliveries.events() / (tally.successes.sum() - successesBefore));
        report.add("delay p50, ms", row, delays.millis(50));
        report.add("delay p99, ms", row, delays.millis(99));
        report.add("delay p99 / put p99", row, delays.millis(99) / rate.phase().millis(99));
        report.add("lag at the end, ms", row, lagSeconds * 1e3);
        report.add("delivered changes/s", row, rate.perSecond() * seconds / (seconds + lagSeconds));
        report.sum("turns that fell behind", row, lagSeconds > MAX_LAG_SHARE * seconds ? 1 : 0);
        return rate;
    }

    /** @throws IllegalArgumentException if {@code --heartbeat} is out of range */
    static ChangeOptions idleOptions(Run run) {
        return ChangeOptions.defaults().withHeartbeat(Duration.ofSeconds(run.number("heartbeat")));
    }

    private Rate withIdleFeeds(Turn puts) throws InterruptedException {
        List<Follower> followers = new ArrayList<>();
        try {
            for (int i = 0; i < run.number("feeds"); i++) {
                followers.add(new Follower(idle.changes(From.now(), idleOptions(run)), FeedCluster::requireEmpty));
            }
            Rate rate = puts.play();
            followers.forEach(Follower::requireRunning);
            return rate;
        } finally {
            followers.forEach(Follower::close);
        }
    }

    private static void requireEmpty(ChangePage<String, byte[]> page) {
        if (!page.changes().isEmpty()) {
            throw new AssertionError(
                    "the feed of an empty bucket delivered " + page.changes().get(0));
        }
    }

    /** Reads a feed until it has caught up. Each key is one success, however many events it has. */
    private Rate readAll(String row, From from, long firstWrite) {
        Deliveries deliveries = keys.deliveriesFrom(firstWrite);
        Phase pages = new Phase(row);
        long previous = pages.startNanos();
        try (Changes<String, byte[]> feed =
                followed.changes(from, ChangeOptions.defaults().withFollow(false))) {
            while (!feed.isFinished()) {
                if (Run.secondsSince(pages.startNanos()) > TIMEOUT.toSeconds()) {
                    throw new AssertionError(row + " did not end within " + TIMEOUT.toSeconds() + " s");
                }
                feed.poll(TIMEOUT).ifPresent(deliveries::apply);
                long now = System.nanoTime();
                pages.done(previous, now);
                previous = now;
            }
        }
        int count = run.number("keys");
        double perSecond = count / Run.secondsSince(pages.startNanos());
        if (deliveries.missing() > 0) {
            throw new AssertionError(row + " ended without " + deliveries.missing() + " of " + count + " changes");
        }
        tally.successes.add(count);
        report.add("events per change", row, (double) deliveries.events() / count);
        return new Rate(perSecond, pages);
    }
}
