package io.gramme.node.base.metrics;

import io.gramme.node.base.metrics.MetricsRegistry.Counter;
import io.gramme.node.base.metrics.MetricsRegistry.Gauge;

/** Metrics of membership. */
public class MembershipMetrics extends MetricGroup {
    /** Records nothing. */
    public static final MembershipMetrics NONE = new MembershipMetrics();

    private final LabeledMetrics<State, Gauge> members = registry.gauge(
                    "gramme_gossip_members", "Members by state, including this node.", "state")
            .by(State.class);
    private final Counter probesFailed = registry.counter(
                    "gramme_gossip_probes_failed_total",
                    "Probes that received neither a direct nor an indirect response.")
            .series();
    private final Counter refutations = registry.counter(
                    "gramme_gossip_refutations_total", "Suspicions about this node that it refuted.")
            .series();
    private final Counter packetsRefused = registry.counter(
                    "gramme_gossip_packets_refused_total",
                    "Packets rejected as malformed, wrongly signed or from another cluster.")
            .series();
    private final Gauge healthScore = registry.gauge(
                    "gramme_gossip_health_score", "Lifeguard's local health score; 0 is healthy.")
            .series();
    private final Gauge epoch = registry.gauge("gramme_ring_epoch", "Newest decided ring version known to this node.")
            .series();
    private final Gauge clockSkew = registry.millisGauge(
                    "gramme_clock_skew_seconds", "Largest clock difference to a live peer.")
            .series();

    protected MembershipMetrics() {
        this(MetricsRegistry.NONE);
    }

    public MembershipMetrics(MetricsRegistry registry) {
        super(registry);
    }

    /** Sets the number of members in a state, including this node. */
    public void members(State state, int count) {
        members.of(state).set(count);
    }

    /** A member responded to neither the direct probe nor any indirect probe. */
    public void probeFailed() {
        probesFailed.inc();
    }

    /** This node refuted a suspicion about itself. */
    public void refuted() {
        refutations.inc();
    }

    /** A gossip packet was rejected: malformed, from another cluster or wrongly signed. */
    public void packetRefused() {
        packetsRefused.inc();
    }

    /** Sets Lifeguard's local health score; 0 is healthy. */
    public void healthScore(int score) {
        healthScore.set(score);
    }

    /** Sets the largest clock difference to any live peer. */
    public void clockSkew(long millis) {
        clockSkew.set(millis);
    }

    /** Sets the newest decided ring version. */
    public void epoch(long epoch) {
        this.epoch.set(epoch);
    }

    /** A member's state according to the failure detector. */
    public enum State implements Label {
        ALIVE("alive"),
        SUSPECT("suspect"),
        DEAD("dead"),
        LEFT("left");

        private final String text;

        State(String text) {
            this.text = text;
        }

        @Override
        public String text() {
            return text;
        }
    }
}
