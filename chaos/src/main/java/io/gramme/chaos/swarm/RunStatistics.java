package io.gramme.chaos.swarm;

import io.gramme.node.app.NodeMetrics;
import io.gramme.node.base.metrics.AdmissionMetrics;
import io.gramme.node.base.metrics.AntiEntropyMetrics;
import io.gramme.node.base.metrics.BackgroundMetrics;
import io.gramme.node.base.metrics.CoordinatorMetrics;
import io.gramme.node.base.metrics.HandoffMetrics;
import io.gramme.node.base.metrics.MembershipMetrics;
import io.gramme.node.base.metrics.PurgeMetrics;
import java.util.Map;
import java.util.TreeMap;

/** Aggregates statistics over all nodes and processes of a simulated cluster. Not thread-safe. */
public final class RunStatistics {
    private final Map<String, Long> counts = new TreeMap<>();

    /** Returns the metrics to give to the nodes. */
    public NodeMetrics metrics() {
        return new NodeMetrics(
                new Membership(),
                new Coordination(),
                AdmissionMetrics.NONE,
                new Handoff(),
                new Repair(),
                BackgroundMetrics.NONE,
                new Purge());
    }

    /** Returns all non-zero statistics by name. */
    public Map<String, Long> counts() {
        return java.util.Collections.unmodifiableMap(counts);
    }

    void add(String name, long count) {
        if (count != 0) {
            counts.merge(name, count, Long::sum);
        }
    }

    private final class Coordination extends CoordinatorMetrics {
        @Override
        public void finished(Operation operation, Result result, long nanos) {
            add("requests with result " + result.text(), 1);
        }

        @Override
        public void siblings(int count) {
            add("reads that returned siblings", count > 1 ? 1 : 0);
            counts.merge("maximum siblings returned", (long) count, Math::max);
        }

        @Override
        public void readRepaired(int replicas) {
            add("replicas repaired by reads", replicas);
        }

        @Override
        public void forwarded() {
            add("writes forwarded to an owner", 1);
        }

        @Override
        public void coordinatedByFallback() {
            add("writes coordinated by a fallback", 1);
        }

        @Override
        public void staleRing() {
            add("requests that encountered a different epoch", 1);
        }

        @Override
        public void concurrentVersionDropped() {
            add("versions dropped by last writer wins", 1);
        }
    }

    private final class Handoff extends HandoffMetrics {
        @Override
        public void stored(long hints, long bytes) {
            add("hints found or stored", hints);
        }

        @Override
        public void replayed(long hints, long bytes) {
            add("hints delivered", hints);
        }

        @Override
        public void dropped(DropReason reason, long hints, long bytes) {
            add("hints dropped for " + reason.text(), hints);
        }

        @Override
        public void refused() {
            add("hints refused", 1);
        }
    }

    private final class Repair extends AntiEntropyMetrics {
        @Override
        public void exchanged(Outcome outcome, long nanos) {
            add("Merkle tree exchanges with outcome " + outcome.text(), 1);
        }

        @Override
        public void repaired(long keys) {
            add("keys repaired by anti-entropy", keys);
        }

        @Override
        public void sent(long bytes) {
            add("bytes of anti-entropy", bytes);
        }
    }

    private final class Purge extends PurgeMetrics {
        @Override
        public void expiredValuesEmptied(long bytes) {
            add("bytes of expired values emptied", bytes);
        }

        @Override
        public void purged(long records) {
            add("records purged", records);
        }

        @Override
        public void quarantined(long records) {
            add("records quarantined by the purge horizon", records);
        }
    }

    private final class Membership extends MembershipMetrics {
        @Override
        public void probeFailed() {
            add("probes that failed", 1);
        }

        @Override
        public void refuted() {
            add("suspicions refuted", 1);
        }
    }
}
