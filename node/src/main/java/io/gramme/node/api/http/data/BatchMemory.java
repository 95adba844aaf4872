package io.gramme.node.api.http.data;

import io.gramme.node.api.http.exchange.HttpExchange;
import io.gramme.node.api.http.exchange.Problem;
import io.gramme.node.base.admission.MemoryBudget;
import io.gramme.node.base.admission.MemoryHold;
import io.gramme.node.replication.coordinator.RequestFailure;
import io.gramme.node.replication.coordinator.ResultValues;
import org.jspecify.annotations.Nullable;

/** Bounds the values that the gets of one batch hold until its response. Confined to the connection's event loop. */
final class BatchMemory {
    /** Beyond this size, no further get starts, and those in flight add no value of more than {@link #MIB}. */
    private static final long MAX_RESULT_BYTES = 32L << 20;

    private static final long MIB = 1L << 20;

    private static final Problem TOO_LARGE = Problem.of(
            413,
            "response-too-large",
            "the earlier results of this batch already exceed 32 MiB; read this key in another batch");

    private final MemoryBudget memory;
    private final MemoryHold hold;
    private long resultBytes;
    private boolean wasRefused;

    BatchMemory(MemoryBudget memory, HttpExchange exchange) {
        this.memory = memory;
        this.hold = memory.holdResults(exchange.requestId()).within(exchange.share());
    }

    /** Returns {@code null} if another get may start. A refused read may still fetch its value, so one is enough. */
    @Nullable
    Problem refusalToStart() {
        if (resultBytes > MAX_RESULT_BYTES) {
            return TOO_LARGE;
        }
        return (wasRefused || resultBytes > MIB) && !hold.hasRoom() ? memoryFull() : null;
    }

    /** Counts the result of an operation, or returns the problem that must replace it. */
    @Nullable
    Problem keep(Object result) {
        wasRefused |= result instanceof RequestFailure failure && failure.isOverload();
        long bytes = ResultValues.bytesOf(result);
        boolean isLarge = bytes > MemoryBudget.SMALL_BYTES;
        if (bytes > MIB && resultBytes > MAX_RESULT_BYTES) {
            return TOO_LARGE;
        } else if (isLarge && resultBytes > MIB && !hold.hasRoom()) {
            return memoryFull();
        }
        resultBytes += bytes;
        // The response replaces the values, and Base64 adds a third.
        hold.add(bytes / 3 * 4);
        return null;
    }

    private Problem memoryFull() {
        return Problem.of(RequestFailure.readMemoryFull(memory));
    }

    void release() {
        hold.release();
    }
}
