package io.gramme.chaos.cluster;

import io.gramme.node.base.runtime.sim.SimLoop;
import org.jspecify.annotations.Nullable;

/**
 * A client's request to a node and its eventual result. If the node's process ends first, there is never a result.
 *
 * @param <R> the result type
 */
public final class Call<R> {
    private final String machine;
    private final SimLoop loop;
    private final long startNanos;
    private final int budgetMillis;
    private @Nullable R result;
    private long endNanos;
    private int resultCount;

    Call(String machine, SimLoop loop, int budgetMillis) {
        this.machine = machine;
        this.loop = loop;
        this.startNanos = loop.nowNanos();
        this.budgetMillis = budgetMillis;
    }

    void complete(R received) {
        resultCount++;
        result = received;
        endNanos = loop.nowNanos();
    }

    /** The machine that the request was sent to. */
    public String machine() {
        return machine;
    }

    public boolean isDone() {
        return resultCount > 0;
    }

    /** The number of results received; more than one is a bug in the node. */
    public int resultCount() {
        return resultCount;
    }

    /** The result, or {@code null} until it arrives. */
    public @Nullable R result() {
        return result;
    }

    /** The virtual time at which the request was sent. */
    public long startNanos() {
        return startNanos;
    }

    /** The time until the result arrived, or until now. */
    public long elapsedNanos() {
        return (isDone() ? endNanos : loop.nowNanos()) - startNanos;
    }

    public int budgetMillis() {
        return budgetMillis;
    }
}
