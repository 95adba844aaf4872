package io.gramme.chaos.feed;

import io.gramme.chaos.cluster.Cluster;
import io.gramme.chaos.documents.DocumentClients;
import io.gramme.chaos.oracle.Oracle;
import io.gramme.chaos.oracle.ReadCheck;
import io.gramme.chaos.reach.CoverageEvent;
import io.gramme.chaos.strong.StrongClients;
import io.gramme.node.base.runtime.Randomness;
import io.gramme.node.replication.feed.FeedPage;
import io.gramme.node.replication.feed.FeedSelection;
import io.gramme.node.store.causality.KeyRecord;
import io.gramme.ring.FeatureLevel;
import io.gramme.ring.Key;
import io.gramme.ring.Ring;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The consumers of a run. They do nothing, and cause no event in the simulation, until the first one is added. */
public final class FeedConsumers {
    private static final int TICK_MILLIS = 50;
    private static final int FAULTLESS_TICK_MILLIS = 250;
    private static final Duration CATCH_UP_TIMEOUT = Duration.ofMinutes(2);

    /** The longest time that a write waits for its fsync with {@code sync: interval}. */
    private static final Duration MAX_SYNC_DELAY = Duration.ofMillis(2_100);

    /** Allows for the first polls after a start, and for the latencies of a healthy cluster. */
    private static final long IDLE_SLACK_MILLIS = 250;

    private static final double MAX_EVENTS_PER_CHANGE = 1.1;

    private final Cluster cluster;
    private final Observers observers;
    private final FeedOracle oracle;
    private final List<FeedConsumer> consumers = new ArrayList<>();
    private boolean faultsStopped;
    private boolean interrupted;
    private boolean stopped;

    /**
     * The conditions of a run that determine which guarantees apply.
     *
     * @param purges whether tombstones and expired values are purged
     * @param clocksAgree whether no clock is stepped
     * @param retainsData whether a record stays with its owners once it is in a log
     * @param faultless whether there are no faults and no ring changes at all
     * @param region the region to which all consumers connect
     */
    public record Conditions(
            boolean purges,
            boolean clocksAgree,
            boolean retainsData,
            boolean faultless,
            long ledgerKeepMillis,
            String region) {}

    /** @param keys supplies the plain keys, items and documents that the clients have used */
    public record Observers(
            Oracle oracle,
            ReadCheck reads,
            DocumentClients documents,
            StrongClients strong,
            Supplier<List<Key>> keys,
            Consumer<CoverageEvent> coverage) {}

    public FeedConsumers(Cluster cluster, Conditions conditions, Observers observers) {
        this.cluster = cluster;
        this.observers = observers;
        this.oracle = new FeedOracle(cluster, conditions, observers);
    }

    /**
     * Starts a consumer of one of the buckets, or of the whole cluster. Without faults, the first one stays connected.
     *
     * @param strongKeys whether the run has strong keys
     */
    public void add(List<String> buckets, boolean strongKeys, Randomness random) {
        boolean first = consumers.isEmpty();
        boolean steady = first && oracle.conditions.faultless();
        ConsumerBehavior behavior = ConsumerBehavior.random(
                consumers.size() + 1, buckets, cluster.shape().partitions(), steady, random);
        behavior = steady ? behavior : behavior.maybeWidened(strongKeys, random.fork("selection"));
        consumers.add(new FeedConsumer(behavior, oracle, random.fork("behaviour")));
        if (first) {
            tick();
        }
    }

    private void tick() {
        if (!stopped) {
            int millis = faultsStopped ? FAULTLESS_TICK_MILLIS : TICK_MILLIS;
            oracle.after(millis, this::tick);
            consumers.forEach(consumer -> consumer.onTick(millis));
            cluster.running().forEach(oracle.clockSkew::sample);
            oracle.storeSampler.sample();
            oracle.strongEvents.sampleHome();
        }
    }

    /** From now on, no consumer crashes or is slow. */
    public void stopFaults() {
        faultsStopped = true;
        consumers.forEach(FeedConsumer::stopFaults);
    }

    /** Disconnects all consumers. They keep their cursors. */
    public void stop() {
        stopped = true;
        consumers.forEach(FeedConsumer::disconnect);
    }

    /**
     * Requires each copy to equal the store, first on the connections that have survived the faults, and then after
     * every consumer has resumed from an older cursor. No client may write.
     *
     * @param agreedRecord returns the record on which a key's owners agree
     */
    public void compareWithStore(Function<Key, @Nullable KeyRecord> agreedRecord) {
        Ring ring = oracle.storeSampler.ring();
        // A member that died before its upgrade keeps the cluster below the level that feeds need.
        if (consumers.isEmpty() || (ring != null && !ring.level().allows(FeatureLevel.CHANGE_FEEDS))) {
            return;
        }
        compare(agreedRecord);
        if (oracle.conditions.faultless() && !interrupted && observers.oracle().hasNoProblems()) {
            checkSteady(consumers.get(0));
        }
        if (observers.oracle().hasNoProblems()) {
            interrupted = true;
            consumers.forEach(FeedConsumer::crash);
            compare(agreedRecord);
        }
    }

    /** A key that is purged while the consumers catch up is left out. */
    private void compare(Function<Key, @Nullable KeyRecord> agreedRecord) {
        Map<Key, @Nullable KeyRecord> before = new HashMap<>();
        List<FeedConsumer> served = consumers.stream().filter(this::isServed).toList();
        allKeys().forEach(key -> before.put(key, agreedRecord.apply(key)));
        cluster.run(MAX_SYNC_DELAY);
        long startNanos = oracle.nowNanos();
        cluster.runUntil(
                CATCH_UP_TIMEOUT,
                () -> !observers.oracle().hasNoProblems()
                        || served.stream().allMatch(each -> isComplete(each, startNanos)));
        for (FeedConsumer consumer : observers.oracle().hasNoProblems() ? served : List.<FeedConsumer>of()) {
            if (!isComplete(consumer, startNanos)) {
                oracle.reportProblem(consumer + " has not caught up in " + CATCH_UP_TIMEOUT + ": " + consumer.status());
                continue;
            }
            oracle.count(CoverageEvent.FEED_COMPARED);
            if (consumer.behavior.selection().isCluster()) {
                oracle.count(CoverageEvent.CLUSTER_FEED_COMPARED);
            }
            for (Key key : keysOf(consumer)) {
                KeyRecord record = agreedRecord.apply(key);
                if (haveSameVersions(before.get(key), record) && !oracle.matchesCopy(consumer, key, record)) {
                    String difference = oracle.describeDifference(consumer, key, record);
                    // A late retry may have changed the key in another region a moment ago.
                    cluster.run(MAX_SYNC_DELAY);
                    if (haveSameVersions(record, agreedRecord.apply(key))) {
                        oracle.reportProblem(consumer + " has caught up, but " + difference);
                    }
                }
            }
        }
    }

    private List<Key> keysOf(FeedConsumer consumer) {
        return allKeys().filter(oracle.selector(consumer.behavior)).toList();
    }

    private Stream<Key> allKeys() {
        return Stream.concat(oracle.storeSampler.keys().stream(), oracle.strongEvents.keys().stream());
    }

    /** Strong keys need a higher feature level, and only the home region serves the cluster's feed. */
    private boolean isServed(FeedConsumer consumer) {
        Ring ring = oracle.storeSampler.ring();
        FeedSelection selection = consumer.behavior.selection();
        return ring == null
                || !selection.strong()
                || (ring.level().allows(FeatureLevel.BACKUPS) && (!selection.isCluster() || oracle.isHome(ring)));
    }

    private static boolean haveSameVersions(@Nullable KeyRecord one, @Nullable KeyRecord other) {
        return one == null ? other == null : other != null && one.hasSameVersions(other);
    }

    private static boolean isComplete(FeedConsumer consumer, long nanos) {
        FeedConnection connection = consumer.connection();
        return connection != null && connection.completeUntilNanos() >= nanos;
    }

    private int reportedExpiries(Key key) {
        return observers
                        .reads()
                        .responderTracker()
                        .buckets()
                        .allSettings(key)
                        .any(bucket -> Boolean.TRUE.equals(bucket.expiryEvents()))
                ? observers.oracle().expiryCount(key)
                : 0;
    }

    /** Checks the consumer that has stayed connected through a run without faults. */
    private void checkSteady(FeedConsumer consumer) {
        FeedConnection connection = consumer.connection();
        FeedPage page = connection == null ? null : connection.caughtUpPage();
        if (connection == null || page == null || consumer.refusedCursors() > 0) {
            oracle.reportProblem(consumer + " was interrupted without any fault: " + consumer.status());
            return;
        }
        oracle.count(CoverageEvent.FEED_COUNTED);
        int changes = keysOf(consumer).stream()
                .mapToInt(key -> DocumentClients.isDocument(key)
                        ? observers.documents().changeCount(key)
                        : observers.oracle().changeCount(key) + reportedExpiries(key))
                .sum();
        if (connection.eventCount() > MAX_EVENTS_PER_CHANGE * changes) {
            oracle.reportProblem(
                    consumer + " received " + connection.eventCount() + " events for " + changes + " changes");
        }
        if (page.behindMillis() > consumer.behavior.heartbeatMillis() / 2 + IDLE_SLACK_MILLIS) {
            oracle.reportProblem(consumer + " is idle, but " + page.behindMillis() + " ms behind");
        }
    }

    /** After {@link #stop}, requires that a recovery has invalidated the consumers' cursors. */
    public void checkRecovered() {
        Ring ring = cluster.newestRing();
        if (ring != null && ring.regions().byName(oracle.conditions.region()).isEmpty()) {
            // The consumers' region was dropped, so no member is left to refuse them.
            return;
        }
        for (FeedConsumer consumer : consumers.stream().filter(this::isServed).toList()) {
            int refusedBefore = consumer.refusedCursors();
            long deadlineNanos = oracle.nowNanos() + CATCH_UP_TIMEOUT.toNanos();
            while (oracle.cursorPredatesRecovery(consumer) && oracle.nowNanos() < deadlineNanos) {
                consumer.onTick(FAULTLESS_TICK_MILLIS);
                cluster.run(Duration.ofMillis(FAULTLESS_TICK_MILLIS));
                if (consumer.refusedCursors() > refusedBefore) {
                    oracle.count(CoverageEvent.CURSOR_PREDATED_RECOVERY);
                } else if (!oracle.cursorPredatesRecovery(consumer) || oracle.nowNanos() >= deadlineNanos) {
                    oracle.reportProblem(consumer + " was not refused after a recovery: " + consumer.status());
                }
            }
            consumer.disconnect();
        }
    }
}
