package io.gramme.client;

import io.gramme.client.transport.RawAnswer;
import java.time.Duration;
import java.util.List;
import java.util.function.BiConsumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** One attempt of a request on one node. Its fields are guarded by the request's lock. */
final class Attempt implements BiConsumer<@Nullable RawAnswer, @Nullable Throwable>, Runnable {
    private final RequestExecution request;
    final RegionNodes nodes;
    final Node node;
    final long startNanos;
    /** Counts from 1. */
    final int number;
    /** The time after which the next attempt may begin. */
    final Duration timeout;

    ClientTracer.@Nullable AttemptSpan span;
    boolean isRepeat;

    /** The end of the hedge delay. */
    long dueNanos;

    /** Whether it has a start time, and its node accepts one on any change. */
    boolean isFenced;
    /** Whether its start time passes before the next attempt begins, whose response then counts instead. */
    boolean isReplaceable;

    long startByNanos;

    boolean mayHedge;
    boolean wasExtended;

    @Nullable
    Runnable cancelTimeout;

    Phase phase = Phase.BEFORE_HEDGE;

    /** An attempt passes through these in order, and may skip any but the last. */
    enum Phase {
        /** Its timer stands for the hedge delay. */
        BEFORE_HEDGE,
        /** Its timer stands for the attempt timeout. */
        BEFORE_TIMEOUT,
        /** The attempt timeout has expired, but a response still counts. */
        LATE,
        /** It has a result, or another attempt has replaced it. */
        ENDED
    }

    Attempt(RequestExecution request, RegionNodes nodes, Node node, int number, Duration timeout) {
        this.request = request;
        this.nodes = nodes;
        this.node = node;
        this.startNanos = request.nowNanos();
        this.number = number;
        this.timeout = timeout;
    }

    static boolean any(List<Attempt> attempts, Predicate<Attempt> condition) {
        for (Attempt attempt : attempts) {
            if (condition.test(attempt)) {
                return true;
            }
        }
        return false;
    }

    boolean hasEnded() {
        return phase == Phase.ENDED;
    }

    boolean isOnTime() {
        return phase == Phase.BEFORE_HEDGE || phase == Phase.BEFORE_TIMEOUT;
    }

    /** Ends the attempt and its timer. */
    void end() {
        phase = Phase.ENDED;
        if (cancelTimeout != null) {
            cancelTimeout.run();
        }
    }

    @Override
    public void accept(@Nullable RawAnswer response, @Nullable Throwable failure) {
        request.onAttemptEnded(this, response, failure);
    }

    @Override
    public void run() {
        request.onTimer(this);
    }
}
