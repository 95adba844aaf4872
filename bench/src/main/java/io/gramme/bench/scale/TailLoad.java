package io.gramme.bench.scale;

import java.io.IOException;

/** A running load of half reads and half writes at a fixed rate. */
interface TailLoad {
    /** Ends the load, and waits for its requests. */
    Latencies stop() throws IOException, InterruptedException;

    /** The keys {@code k0} to {@code k(count - 1)}, and the size of their random values. */
    record Keys(int count, int valueBytes) {}
}
