package io.gramme.node.base.requests;

import io.gramme.node.base.requests.Phases.Replica;
import org.jspecify.annotations.Nullable;

/**
 * The phase in which a request spent the most time.
 *
 * @param phase {@code queue}, {@code answer}, a replica's {@link Phases.ReplicaAction}, or {@code all} if no detail is known
 * @param node the replica, or {@code null} for a phase on this node
 */
public record Bottleneck(String phase, @Nullable String node, long nanos) {
    static Bottleneck of(Phases phases, long answeredNanos) {
        if (phases.reachedNanos() == Phases.NOT_YET) {
            return new Bottleneck("all", null, answeredNanos - phases.givenNanos());
        }
        long queue = phases.begunNanos() - phases.givenNanos();
        long replicas = phases.reachedNanos() - phases.begunNanos();
        long answer = answeredNanos - phases.reachedNanos();
        if (queue > replicas && queue >= answer) {
            return new Bottleneck("queue", null, queue);
        } else if (answer > replicas) {
            return new Bottleneck("answer", null, answer);
        }
        Bottleneck answered = longest(phases, true);
        Bottleneck silent = longest(phases, false);
        if (silent != null && (answered == null || waitedInVain(phases) > answered.nanos)) {
            return silent;
        }
        return answered == null ? new Bottleneck("all", null, replicas) : answered;
    }

    /** Returns the time lost to unresponsive replicas: until a fallback was tried, or after the last response. */
    private static long waitedInVain(Phases phases) {
        long last = phases.begunNanos();
        long before = 0;
        for (Replica replica : phases.replicas()) {
            if (replica.answeredNanos() != Phases.NOT_YET) {
                last = Math.max(last, replica.answeredNanos());
            }
            if (replica.deed() == Phases.ReplicaAction.WRITE_HINT || replica.deed() == Phases.ReplicaAction.READ_HINT) {
                before = Math.max(before, replica.askedNanos() - phases.begunNanos());
            }
        }
        return Math.max(before, phases.reachedNanos() - last);
    }

    private static @Nullable Bottleneck longest(Phases phases, boolean answered) {
        Bottleneck longest = null;
        for (Replica replica : phases.replicas()) {
            boolean hasAnswered = replica.answeredNanos() != Phases.NOT_YET;
            long end = hasAnswered ? replica.answeredNanos() : phases.reachedNanos();
            long waited = end - replica.askedNanos();
            if (hasAnswered == answered && (longest == null || waited > longest.nanos)) {
                longest = new Bottleneck(replica.deed().text(), replica.node(), waited);
            }
        }
        return longest;
    }
}
