package io.gramme.node.base.requests;

import io.gramme.node.base.requests.Phases.Replica;
import org.jspecify.annotations.Nullable;

/**
 * The phase in which a request spent the most time.
 *
 * @param phase {@code queue}, {@code responseNanos}, a replica's {@link Phases.ReplicaAction}, or {@code all} if no detail is known
 * @param node the replica, or {@code null} for a phase on this node
 */
public record Bottleneck(String phase, @Nullable String node, long nanos) {
    static Bottleneck of(Phases phases, long respondedNanos) {
        if (phases.reachedNanos() == Phases.NOT_YET) {
            return new Bottleneck("all", null, respondedNanos - phases.dispatchedNanos());
        }
        long queue = phases.startedNanos() - phases.dispatchedNanos();
        long replicas = phases.reachedNanos() - phases.startedNanos();
        long responseNanos = respondedNanos - phases.reachedNanos();
        if (queue > replicas && queue >= responseNanos) {
            return new Bottleneck("queue", null, queue);
        } else if (responseNanos > replicas) {
            return new Bottleneck("answer", null, responseNanos);
        }
        Bottleneck slowest = longest(phases, true);
        Bottleneck silent = longest(phases, false);
        if (silent != null && (slowest == null || unansweredNanos(phases) > slowest.nanos)) {
            return silent;
        }
        return slowest == null ? new Bottleneck("all", null, replicas) : slowest;
    }

    /** Returns the time lost to unresponsive replicas: until a fallback was tried, or after the last response. */
    private static long unansweredNanos(Phases phases) {
        long last = phases.startedNanos();
        long before = 0;
        for (Replica replica : phases.replicas()) {
            if (replica.repliedNanos() != Phases.NOT_YET) {
                last = Math.max(last, replica.repliedNanos());
            }
            if (replica.action() == Phases.ReplicaAction.WRITE_HINT
                    || replica.action() == Phases.ReplicaAction.READ_HINT) {
                before = Math.max(before, replica.sentNanos() - phases.startedNanos());
            }
        }
        return Math.max(before, phases.reachedNanos() - last);
    }

    private static @Nullable Bottleneck longest(Phases phases, boolean replied) {
        Bottleneck longest = null;
        for (Replica replica : phases.replicas()) {
            boolean hasReplied = replica.repliedNanos() != Phases.NOT_YET;
            long end = hasReplied ? replica.repliedNanos() : phases.reachedNanos();
            long waited = end - replica.sentNanos();
            if (hasReplied == replied && (longest == null || waited > longest.nanos)) {
                longest = new Bottleneck(replica.action().text(), replica.node(), waited);
            }
        }
        return longest;
    }
}
