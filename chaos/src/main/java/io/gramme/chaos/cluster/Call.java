package io.gramme.chaos.cluster;

import org.jspecify.annotations.Nullable;

/**
 * A client's request to a node and its eventual result. If the node's process ends first, there is never a result.
 *
 * @param <R> the result type
 */
public final class Call<R> {
    private final String machine;
    private final long beganNanos;
    private final int budgetMillis;
    private @Nullable R result;
    private long endedNanos;
    private int results;
    private boolean lost;

    Call(String machine, long beganNanos, int budgetMillis) {
        this.machine = machine;
        this.beganNanos = beganNanos;
        this.budgetMillis = budgetMillis;
    }

    void end(R ended, long nowNanos) {
        results++;
        result = ended;
        endedNanos = nowNanos;
    }

    /** Records that no result will arrive, because the connection broke or the client cancelled. */
    void lose() {
        lost = true;
    }

    public boolean isLost() {
        return lost;
    }

    /** The machine that the request was sent to. */
    public String machine() {
        return machine;
    }

    public boolean isOver() {
        return results > 0;
    }

    /** The number of results received; more than one is a bug in the node. */
    public int results() {
        return results;
    }

    /** The result, or {@code null} until it arrives. */
    public @Nullable R result() {
        return result;
    }

    /** The virtual time at which the request was sent. */
    public long beganNanos() {
        return beganNanos;
    }

    /** The virtual time at which the result arrived. */
    public long endedNanos() {
        return endedNanos;
    }

    public int budgetMillis() {
        return budgetMillis;
    }
}
