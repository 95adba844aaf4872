package io.gramme.node.base.requests;

import io.gramme.node.base.requests.RequestTimeline.Replica;
import org.jspecify.annotations.Nullable;

/**
 * The phase in which a request spent the most time.
 *
 * @param phase {@code queue}, {@code answer}, a replica's {@link RequestTimeline.ReplicaAction}, or {@code all} if no
 *     detail is known
 * @param node the replica, or {@code null} for a phase on this node
 */
public record Bottleneck(String phase, @Nullable String node, long nanos) {
    static Bottleneck of(RequestTimeline phases, long respondedNanos) {
        if (phases.decidedNanos() == RequestTimeline.NOT_YET) {
            return new Bottleneck("all", null, respondedNanos - phases.dispatchedNanos());
        }
        long queue = phases.startedNanos() - phases.dispatchedNanos();
        long replicaNanos = phases.decidedNanos() - phases.startedNanos();
        long responseNanos = respondedNanos - phases.decidedNanos();
        if (queue > replicaNanos && queue >= responseNanos) {
            return new Bottleneck("queue", null, queue);
        } else if (responseNanos > replicaNanos) {
            return new Bottleneck("answer", null, responseNanos);
        }
        Bottleneck slowest = longest(phases, true);
        Bottleneck unresponsive = longest(phases, false);
        if (unresponsive != null && (slowest == null || unresponsiveNanos(phases) > slowest.nanos)) {
            return unresponsive;
        }
        return slowest == null ? new Bottleneck("all", null, replicaNanos) : slowest;
    }

    /** Returns the time lost to unresponsive replicas: until a fallback was tried, or after the last response. */
    private static long unresponsiveNanos(RequestTimeline phases) {
        long lastReplyNanos = phases.startedNanos();
        long untilFallbackNanos = 0;
        for (Replica replica : phases.replicas()) {
            if (replica.repliedNanos() != RequestTimeline.NOT_YET) {
                lastReplyNanos = Math.max(lastReplyNanos, replica.repliedNanos());
            }
            if (replica.action() == RequestTimeline.ReplicaAction.WRITE_HINT
                    || replica.action() == RequestTimeline.ReplicaAction.READ_HINT) {
                untilFallbackNanos = Math.max(untilFallbackNanos, replica.sentNanos() - phases.startedNanos());
            }
        }
        return Math.max(untilFallbackNanos, phases.decidedNanos() - lastReplyNanos);
    }

    private static @Nullable Bottleneck longest(RequestTimeline phases, boolean replied) {
        Bottleneck longest = null;
        for (Replica replica : phases.replicas()) {
            boolean hasReplied = replica.repliedNanos() != RequestTimeline.NOT_YET;
            long endNanos = hasReplied ? replica.repliedNanos() : phases.decidedNanos();
            long waitedNanos = endNanos - replica.sentNanos();
            if (hasReplied == replied && (longest == null || waitedNanos > longest.nanos)) {
                longest = new Bottleneck(replica.action().text(), replica.node(), waitedNanos);
            }
        }
        return longest;
    }
}
