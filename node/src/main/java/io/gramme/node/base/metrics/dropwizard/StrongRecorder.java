package io.gramme.node.base.metrics.dropwizard;

import com.codahale.metrics.Counter;
import io.gramme.node.base.metrics.StrongMetrics;

/** Records the metrics of strong keys. */
final class StrongRecorder implements StrongMetrics {
    private final Distribution.Cell batchSizes;
    private final Counter ballots;
    private final Counter prepares;
    private final Counter rewrites;
    private final Counter receiptsUsed;
    private final Counter olderThanReceipts;
    private final Counter intactRejoins;
    private final Counter lossyRejoins;
    private final Instruments.SettableGauge rejoining;
    private final Instruments.SettableGauge waitingForOwner;
    private final Instruments.SettableGauge waitingForRecovery;

    StrongRecorder(Instruments instruments) {
        this.batchSizes = instruments.cell(Families.STRONG_BATCH);
        this.ballots = instruments.counter(Families.STRONG_BALLOTS);
        this.prepares = instruments.counter(Families.STRONG_PREPARES);
        this.rewrites = instruments.counter(Families.STRONG_REWRITES);
        this.receiptsUsed = instruments.counter(Families.STRONG_RECEIPTS, "found");
        this.olderThanReceipts = instruments.counter(Families.STRONG_RECEIPTS, "too_late");
        this.intactRejoins = instruments.counter(Families.STRONG_REJOINS, "intact");
        this.lossyRejoins = instruments.counter(Families.STRONG_REJOINS, "cut");
        this.rejoining = instruments.settableGauge(Families.STRONG_PARTITIONS, "rejoining");
        this.waitingForOwner = instruments.settableGauge(Families.STRONG_PARTITIONS, "waiting_for_owner");
        this.waitingForRecovery = instruments.settableGauge(Families.STRONG_PARTITIONS, "waiting_for_recovery");
    }

    @Override
    public void ballotStarted() {
        ballots.inc();
    }

    @Override
    public void prepared() {
        prepares.inc();
    }

    @Override
    public void proposed(int requests) {
        batchSizes.record(requests);
    }

    @Override
    public void rewritten() {
        rewrites.inc();
    }

    @Override
    public void receiptUsed() {
        receiptsUsed.inc();
    }

    @Override
    public void requestOlderThanReceipts() {
        olderThanReceipts.inc();
    }

    @Override
    public void rejoined(boolean possibleLoss) {
        (possibleLoss ? lossyRejoins : intactRejoins).inc();
    }

    @Override
    public void notVoting(int rejoiningCount, int ownerWaitCount, int recoveryWaitCount) {
        rejoining.set(rejoiningCount);
        waitingForOwner.set(ownerWaitCount);
        waitingForRecovery.set(recoveryWaitCount);
    }
}
