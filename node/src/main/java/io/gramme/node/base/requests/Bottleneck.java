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
    static Bottleneck of(RequestTimeline timeline, long respondedNanos) {
        if (timeline.decidedNanos() == RequestTimeline.UNSET) {
            return new Bottleneck("all", null, respondedNanos - timeline.dispatchedNanos());
        }
        long queueNanos = timeline.startedNanos() - timeline.dispatchedNanos();
        long replicaNanos = timeline.decidedNanos() - timeline.startedNanos();
        long responseNanos = respondedNanos - timeline.decidedNanos();
        if (queueNanos > replicaNanos && queueNanos >= responseNanos) {
            return new Bottleneck("queue", null, queueNanos);
        } else if (responseNanos > replicaNanos) {
            return new Bottleneck("answer", null, responseNanos);
        }
        Bottleneck slowest = longest(timeline, true);
        Bottleneck unresponsive = longest(timeline, false);
        if (unresponsive != null && (slowest == null || unresponsiveNanos(timeline) > slowest.nanos)) {
            return unresponsive;
        }
        return slowest == null ? new Bottleneck("all", null, replicaNanos) : slowest;
    }

    /** Returns the time lost to unresponsive replicas: until a fallback was tried, or after the last response. */
    private static long unresponsiveNanos(RequestTimeline timeline) {
        long lastReplyNanos = timeline.startedNanos();
        long untilFallbackNanos = 0;
        for (Replica replica : timeline.replicas()) {
            if (replica.repliedNanos() != RequestTimeline.UNSET) {
                lastReplyNanos = Math.max(lastReplyNanos, replica.repliedNanos());
            }
            if (replica.action() == RequestTimeline.ReplicaAction.WRITE_HINT
                    || replica.action() == RequestTimeline.ReplicaAction.READ_HINT) {
                untilFallbackNanos = Math.max(untilFallbackNanos, replica.sentNanos() - timeline.startedNanos());
            }
        }
        return Math.max(untilFallbackNanos, timeline.decidedNanos() - lastReplyNanos);
    }

    private static @Nullable Bottleneck longest(RequestTimeline timeline, boolean replied) {
        Bottleneck longest = null;
        for (Replica replica : timeline.replicas()) {
            boolean hasReplied = replica.repliedNanos() != RequestTimeline.UNSET;
            long endNanos = hasReplied ? replica.repliedNanos() : timeline.decidedNanos();
            long waitedNanos = endNanos - replica.sentNanos();
            if (hasReplied == replied && (longest == null || waitedNanos > longest.nanos)) {
                longest = new Bottleneck(replica.action().text(), replica.node(), waitedNanos);
            }
        }
        return longest;
    }
}
