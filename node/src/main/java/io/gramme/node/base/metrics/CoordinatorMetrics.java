package io.gramme.node.base.metrics;

import io.gramme.node.base.metrics.MetricsRegistry.Counter;
import io.gramme.node.base.metrics.MetricsRegistry.Histogram;
import java.util.concurrent.atomic.AtomicReferenceArray;

/** Metrics of read and write coordination. */
public class CoordinatorMetrics extends MetricGroup {
    private static final int RESULT_COUNT = Result.values().length;

    /** Records nothing. */
    public static final CoordinatorMetrics NONE = new CoordinatorMetrics();

    private final Metric<Counter> retries = registry.counter(
            "gramme_retries_total",
            "Retried writes that created no new version, by whether the original version is still live.",
            "version");
    private final Metric<Histogram> coordinatorSeconds =
            registry.secondsHistogram("gramme_coordinator_seconds", "Time to coordinate a request.", "op", "result");
    private final Metric<Counter> quorumFailures =
            registry.counter("gramme_quorum_failures_total", "Requests that missed their quorum.", "op", "reason");
    private final AtomicReferenceArray<Histogram> latencyCells =
            new AtomicReferenceArray<>(Operation.values().length * RESULT_COUNT);
    private final Histogram siblings = registry.numberHistogram("gramme_siblings", "Siblings returned by reads.")
            .series();
    private final Counter readRepairs = registry.counter(
                    "gramme_read_repairs_total", "Stale replicas updated by read repair.")
            .series();
    private final LabeledMetrics<Comparison, Counter> comparisons = registry.counter(
                    "gramme_read_comparisons_total",
                    "Reads that queried all owners, by result: current, superseded (a later response had"
                            + " a version that the client did not get) or incomplete (an owner did not respond).",
                    "result")
            .by(Comparison.class);
    private final Histogram staleReadAge = registry.secondsHistogram(
                    "gramme_stale_read_age_seconds", "Age of the oldest version that a superseded read lacked.")
            .series();
    private final Counter forwards = registry.counter("gramme_forwards_total", "Requests forwarded to an owner.")
            .series();
    private final Counter fallbackCoordinations = registry.counter(
                    "gramme_fallback_coordinations_total",
                    "Requests coordinated by a fallback because no owner was reachable.")
            .series();
    private final Counter staleRing = registry.counter(
                    "gramme_stale_ring_total", "Replica requests that encountered a different ring epoch.")
            .series();
    private final Counter lwwDropped = registry.counter(
                    "gramme_lww_dropped_total", "Concurrent versions dropped by records with siblings=lww.")
            .series();
    private final Counter liveRetries = retries.series("live");
    private final Counter overwrittenRetries = retries.series("overwritten");
    private final Counter markersInvalidated = registry.counter(
                    "gramme_markers_ended_total",
                    "Actor markers invalidated because this node had lost state for the key.")
            .series();
    private final StrongMetrics strong = new StrongMetrics(registry);
    private final DocumentMetrics documents = new DocumentMetrics(registry);
    private final FeedMetrics feeds = new FeedMetrics(registry);

    protected CoordinatorMetrics() {
        this(MetricsRegistry.NONE);
    }

    public CoordinatorMetrics(MetricsRegistry registry) {
        super(registry);
    }

    /**
     * A request has completed, successfully or not.
     *
     * @param nanos its total duration on the monotonic clock
     */
    @SuppressWarnings("EnumOrdinal") // the index never leaves this process
    public void finished(Operation operation, Result result, long nanos) {
        int index = operation.ordinal() * RESULT_COUNT + result.ordinal();
        Histogram cell = latencyCells.get(index);
        if (cell == null) {
            String op = operation.text();
            latencyCells.compareAndSet(index, null, coordinatorSeconds.series(op, result.text()));
            cell = latencyCells.get(index);
        }
        cell.record(nanos / 1_000);
    }

    /** A request did not reach its quorum. */
    public void quorumMissed(Operation operation, MissReason reason) {
        quorumFailures.series(operation.text(), reason.text()).inc();
    }

    /** A read returned this many siblings; 0 for a tombstone or a missing key. */
    public void siblings(int count) {
        siblings.record(count);
    }

    /** A read sent the merged record to this many stale replicas. */
    public void readRepaired(int replicas) {
        readRepairs.inc(replicas);
    }

    /**
     * A read's response was compared with its late replies.
     *
     * @param ageMillis the age of the oldest version that a superseded response lacked
     */
    public void compared(Comparison result, long ageMillis) {
        comparisons.of(result).inc();
        if (result == Comparison.SUPERSEDED) {
            staleReadAge.record(ageMillis * 1_000);
        }
    }

    /** A request was forwarded to an owner, because this node does not own the key. */
    public void forwarded() {
        forwards.inc();
    }

    /** A fallback coordinated a request, because no owner was reachable. */
    public void coordinatedByFallback() {
        fallbackCoordinations.inc();
    }

    /** A replica request encountered a different epoch. */
    public void staleRing() {
        staleRing.inc();
    }

    /**
     * A retry created no new version, because the record already had its request id.
     *
     * @param live whether the original version still exists, rather than having been overwritten
     */
    public void retried(boolean live) {
        (live ? liveRetries : overwrittenRetries).inc();
    }

    /** Incoming data revealed that this node had lost state for a key, so its actor marker was invalidated. */
    public void markerInvalidated() {
        markersInvalidated.inc();
    }

    /** A last-writer-wins record dropped a concurrent version. */
    public void concurrentVersionDropped() {
        lwwDropped.inc();
    }

    public DocumentMetrics documents() {
        return documents;
    }

    public FeedMetrics feeds() {
        return feeds;
    }

    public StrongMetrics strong() {
        return strong;
    }

    /** The requested operation. */
    public enum Operation implements Label {
        GET("get"),
        PUT("put"),
        DELETE("delete"),
        RANGE("range"),
        STRONG_GET("strong_get"),
        STRONG_WRITE("strong_write"),
        LOCK("lock"),
        PATCH("patch"),
        FEED("feed"),
        FIND("find");

        private final String text;

        Operation(String text) {
            this.text = text;
        }

        @Override
        public String text() {
            return text;
        }
    }

    /** The result of a request. */
    public enum Result implements Label {
        OK("ok"),
        NOT_FOUND("not_found"),
        CONFLICT("conflict"),
        QUORUM_FAILED("quorum_failed"),
        TIMED_OUT("timed_out"),
        OVERLOADED("overloaded"),
        REFUSED("refused");

        private final String text;

        Result(String text) {
            this.text = text;
        }

        @Override
        public String text() {
            return text;
        }
    }

    /** How a read's response compares with the replies of all owners. */
    public enum Comparison implements Label {
        CURRENT("current"),
        SUPERSEDED("superseded"),
        /** No reply had a newer version, but an owner did not reply. */
        INCOMPLETE("incomplete");

        private final String text;

        Comparison(String text) {
            this.text = text;
        }

        @Override
        public String text() {
            return text;
        }
    }

    /** The reason for missing a quorum. */
    public enum MissReason implements Label {
        NOT_ENOUGH_REPLICAS("not_enough_replicas"),
        QUORUM_FAILED("quorum_failed"),
        TIMEOUT("timeout"),
        PRIMARIES_UNAVAILABLE("primaries_unavailable"),
        STALE("stale");

        private final String text;

        MissReason(String text) {
            this.text = text;
        }

        @Override
        public String text() {
            return text;
        }
    }
}
