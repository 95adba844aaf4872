package io.gramme.node.base.metrics;

import io.gramme.node.base.metrics.MetricsRegistry.Counter;
import io.gramme.node.base.metrics.MetricsRegistry.Gauge;
import io.gramme.node.base.metrics.MetricsRegistry.Histogram;

/** Metrics of the agreement on strong keys. */
public class StrongMetrics extends MetricGroup {
    /** Records nothing. */
    public static final StrongMetrics NONE = new StrongMetrics();

    private final Metric<Counter> strongReceipts = registry.counter(
            "gramme_strong_receipt_checks_total",
            "Changes of strong keys that were answered from a receipt (found), or were older than the receipts (too_late).",
            "result");
    private final Metric<Counter> strongRejoins = registry.counter(
            "gramme_strong_rejoins_total",
            "Partitions in which this node votes again after losing data, by whether their history is intact or may be cut.",
            "history");
    private final Metric<Gauge> strongPartitions = registry.gauge(
            "gramme_strong_partitions",
            "Partitions in which this node does not vote on strong keys: rejoining, waiting_for_owner or waiting_for_recovery.",
            "state");
    private final Histogram batchSizes = registry.numberHistogram(
                    "gramme_strong_batch_requests", "Requests for a strong key that one proposed record covers.")
            .series();
    private final Counter ballots = registry.counter(
                    "gramme_strong_ballots_total",
                    "Ballots that this node began; a steady rate means that proposers compete for a partition.")
            .series();
    private final Counter prepares = registry.counter(
                    "gramme_strong_prepares_total",
                    "Extra round trips for strong keys that were not yet written under the current ballot.")
            .series();
    private final Counter rewrites = registry.counter(
                    "gramme_strong_rewrites_total",
                    "Unchanged values of strong keys that were written again to make sure that they are chosen.")
            .series();
    private final Counter receiptsUsed = strongReceipts.series("found");
    private final Counter olderThanReceipts = strongReceipts.series("too_late");
    private final Counter intactRejoins = strongRejoins.series("intact");
    private final Counter lossyRejoins = strongRejoins.series("cut");
    private final Gauge rejoining = strongPartitions.series("rejoining");
    private final Gauge waitingForOwner = strongPartitions.series("waiting_for_owner");
    private final Gauge waitingForRecovery = strongPartitions.series("waiting_for_recovery");

    protected StrongMetrics() {
        this(MetricsRegistry.NONE);
    }

    public StrongMetrics(MetricsRegistry registry) {
        super(registry);
    }

    /** This node began to propose for a partition under a new ballot. */
    public void ballotStarted() {
        ballots.inc();
    }

    /** A proposer needed an extra round trip, because it had not written the key under its ballot. */
    public void prepared() {
        prepares.inc();
    }

    /** A proposer sent one record for this many requests. */
    public void proposed(int requests) {
        batchSizes.record(requests);
    }

    /** A proposer wrote an unchanged value again, because it could not confirm that the value was chosen. */
    public void rewritten() {
        rewrites.inc();
    }

    /** A retry got its response from a receipt. */
    public void receiptUsed() {
        receiptsUsed.inc();
    }

    /** The receipts of a key did not reach back to a request. */
    public void requestOlderThanReceipts() {
        olderThanReceipts.inc();
    }

    /**
     * This node votes for a partition again, after it had lost data.
     *
     * @param possibleLoss whether too few other owners had kept theirs, so that chosen values may be lost
     */
    public void rejoined(boolean possibleLoss) {
        (possibleLoss ? lossyRejoins : intactRejoins).inc();
    }

    /** The numbers of partitions in which this node does not vote, by what their rejoins wait for. */
    public void notVoting(int rejoining, int waitingForOwner, int waitingForRecovery) {
        this.rejoining.set(rejoining);
        this.waitingForOwner.set(waitingForOwner);
        this.waitingForRecovery.set(waitingForRecovery);
    }
}
