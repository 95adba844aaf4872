package io.gramme.node.base.runtime;

import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * Runs long computations for an event loop on another thread, so that the loop keeps serving clients and probes. A
 * computation may read only immutable or thread-safe state. Confined to the event loop.
 */
public final class Worker {
    /** Beyond this many pending computations, further ones run on the event loop, which slows their senders down. */
    static final int MAX_PENDING = 256;

    private final SerialExecutor thread;
    private final SerialExecutor loop;
    private int pending;

    public Worker(SerialExecutor thread, SerialExecutor loop) {
        this.thread = thread;
        this.loop = loop;
    }

    /** @param onDone called once on the event loop, with a supplier that returns or throws what {@code work} did */
    public <T> void run(Supplier<T> work, Consumer<Supplier<T>> onDone) {
        SerialExecutor executor = pending < MAX_PENDING ? thread : loop;
        pending++;
        executor.execute(() -> {
            Supplier<T> outcome = attempt(work);
            loop.execute(() -> {
                pending--;
                onDone.accept(outcome);
            });
        });
    }

    private static <T> Supplier<T> attempt(Supplier<T> work) {
        try {
            T result = work.get();
            return () -> result;
        } catch (RuntimeException e) {
            return () -> {
                throw e;
            };
        }
    }
}
