package io.gramme.node.base.metrics.dropwizard;

import com.codahale.metrics.Counter;
import io.gramme.node.base.metrics.MembershipMetrics;

/** Records membership metrics. */
final class MembershipRecorder implements MembershipMetrics {
    private final LabeledMetrics<State, Instruments.SettableGauge> members;
    private final Counter probesFailed;
    private final Counter refutations;
    private final Counter packetsRefused;
    private final Instruments.SettableGauge healthScore;
    private final Instruments.SettableGauge epoch;
    private final Instruments.SettableGauge clockSkew;

    MembershipRecorder(Instruments instruments) {
        this.members = instruments.settableGauges(Families.MEMBERS, State.class);
        this.probesFailed = instruments.counter(Families.PROBES_FAILED);
        this.refutations = instruments.counter(Families.REFUTATIONS);
        this.packetsRefused = instruments.counter(Families.PACKETS_REFUSED);
        this.healthScore = instruments.settableGauge(Families.HEALTH_SCORE);
        this.epoch = instruments.settableGauge(Families.EPOCH);
        this.clockSkew = instruments.millisGauge(Families.CLOCK_SKEW);
    }

    @Override
    public void members(State state, int count) {
        members.of(state).set(count);
    }

    @Override
    public void probeFailed() {
        probesFailed.inc();
    }

    @Override
    public void refuted() {
        refutations.inc();
    }

    @Override
    public void packetRefused() {
        packetsRefused.inc();
    }

    @Override
    public void healthScore(int score) {
        healthScore.set(score);
    }

    @Override
    public void clockSkew(long millis) {
        clockSkew.set(millis);
    }

    @Override
    public void epoch(long number) {
        epoch.set(number);
    }
}
