package io.gramme.node.base.metrics.dropwizard;

import com.codahale.metrics.Counter;
import io.gramme.node.base.metrics.CoordinatorMetrics;
import io.gramme.node.base.metrics.DocumentMetrics;
import io.gramme.node.base.metrics.FeedMetrics;
import io.gramme.node.base.metrics.StrongMetrics;
import java.util.concurrent.atomic.AtomicReferenceArray;

/** Records coordinator metrics. The histogram cell for a result is created on first use. */
final class CoordinatorRecorder implements CoordinatorMetrics {
    private static final int RESULT_COUNT = Result.values().length;

    private final Instruments instruments;
    private final AtomicReferenceArray<Distribution.Cell> latencyCells =
            new AtomicReferenceArray<>(Operation.values().length * RESULT_COUNT);
    private final Distribution.Cell siblings;
    private final Counter readRepairs;
    private final LabeledMetrics<Comparison, Counter> comparisons;
    private final Distribution.Cell staleReadAge;
    private final Counter forwards;
    private final Counter fallbackCoordinations;
    private final Counter staleRing;
    private final Counter lwwDropped;
    private final Counter liveRetries;
    private final Counter overwrittenRetries;
    private final Counter markersInvalidated;
    private final StrongRecorder strong;
    private final DocumentRecorder documents;
    private final FeedRecorder feeds;

    CoordinatorRecorder(Instruments instruments) {
        this.instruments = instruments;
        this.siblings = instruments.cell(Families.SIBLINGS);
        this.readRepairs = instruments.counter(Families.READ_REPAIRS);
        this.comparisons = instruments.counters(Families.READ_COMPARISONS, Comparison.class);
        this.staleReadAge = instruments.cell(Families.STALE_READ_AGE);
        this.forwards = instruments.counter(Families.FORWARDS);
        this.fallbackCoordinations = instruments.counter(Families.FALLBACK_COORDINATIONS);
        this.staleRing = instruments.counter(Families.STALE_RING);
        this.lwwDropped = instruments.counter(Families.LWW_DROPPED);
        this.liveRetries = instruments.counter(Families.RETRIES, "live");
        this.overwrittenRetries = instruments.counter(Families.RETRIES, "overwritten");
        this.markersInvalidated = instruments.counter(Families.MARKERS_INVALIDATED);
        this.strong = new StrongRecorder(instruments);
        this.documents = new DocumentRecorder(instruments);
        this.feeds = new FeedRecorder(instruments);
    }

    @Override
    public FeedMetrics feeds() {
        return feeds;
    }

    @Override
    public DocumentMetrics documents() {
        return documents;
    }

    @Override
    public StrongMetrics strong() {
        return strong;
    }

    @Override
    @SuppressWarnings("EnumOrdinal") // the index never leaves this process
    public void finished(Operation operation, Result result, long nanos) {
        int index = operation.ordinal() * RESULT_COUNT + result.ordinal();
        Distribution.Cell cell = latencyCells.get(index);
        if (cell == null) {
            String op = operation.text();
            latencyCells.compareAndSet(index, null, instruments.cell(Families.COORDINATOR_SECONDS, op, result.text()));
            cell = latencyCells.get(index);
        }
        cell.record(nanos / 1_000);
    }

    @Override
    public void quorumMissed(Operation operation, MissReason reason) {
        instruments
                .counter(Families.QUORUM_FAILURES, operation.text(), reason.text())
                .inc();
    }

    @Override
    public void siblings(int count) {
        siblings.record(count);
    }

    @Override
    public void readRepaired(int replicas) {
        readRepairs.inc(replicas);
    }

    @Override
    public void compared(Comparison result, long ageMillis) {
        comparisons.of(result).inc();
        if (result == Comparison.SUPERSEDED) {
            staleReadAge.record(ageMillis * 1_000);
        }
    }

    @Override
    public void forwarded() {
        forwards.inc();
    }

    @Override
    public void coordinatedByFallback() {
        fallbackCoordinations.inc();
    }

    @Override
    public void staleRing() {
        staleRing.inc();
    }

    @Override
    public void concurrentVersionDropped() {
        lwwDropped.inc();
    }

    @Override
    public void retried(boolean live) {
        (live ? liveRetries : overwrittenRetries).inc();
    }

    @Override
    public void markerInvalidated() {
        markersInvalidated.inc();
    }
}
