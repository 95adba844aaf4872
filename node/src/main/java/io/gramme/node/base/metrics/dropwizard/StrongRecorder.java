package io.gramme.node.base.metrics.dropwizard;

import com.codahale.metrics.Counter;
import io.gramme.node.base.metrics.StrongMetrics;

/** Records the metrics of strong keys. */
final class StrongRecorder implements StrongMetrics {
    private final Distribution.Cell batch;
    private final Counter ballots;
    private final Counter prepares;
    private final Counter rewrites;
    private final Counter receiptsUsed;
    private final Counter tooLate;
    private final Counter intactRejoins;
    private final Counter cutRejoins;
    private final Instruments.Level rejoining;
    private final Instruments.Level waitingForOwner;
    private final Instruments.Level waitingForRecovery;

    StrongRecorder(Instruments instruments) {
        this.batch = instruments.cell(Families.STRONG_BATCH);
        this.ballots = instruments.counter(Families.STRONG_BALLOTS);
        this.prepares = instruments.counter(Families.STRONG_PREPARES);
        this.rewrites = instruments.counter(Families.STRONG_REWRITES);
        this.receiptsUsed = instruments.counter(Families.STRONG_RECEIPTS, "found");
        this.tooLate = instruments.counter(Families.STRONG_RECEIPTS, "too_late");
        this.intactRejoins = instruments.counter(Families.STRONG_REJOINS, "intact");
        this.cutRejoins = instruments.counter(Families.STRONG_REJOINS, "cut");
        this.rejoining = instruments.level(Families.STRONG_PARTITIONS, "rejoining");
        this.waitingForOwner = instruments.level(Families.STRONG_PARTITIONS, "waiting_for_owner");
        this.waitingForRecovery = instruments.level(Families.STRONG_PARTITIONS, "waiting_for_recovery");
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
        batch.record(requests);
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
    public void tooLate() {
        tooLate.inc();
    }

    @Override
    public void rejoined(boolean cut) {
        (cut ? cutRejoins : intactRejoins).inc();
    }

    @Override
    public void notVoting(int rejoiningNow, int waitingForOwnerNow, int waitingForRecoveryNow) {
        rejoining.set(rejoiningNow);
        waitingForOwner.set(waitingForOwnerNow);
        waitingForRecovery.set(waitingForRecoveryNow);
    }
}
