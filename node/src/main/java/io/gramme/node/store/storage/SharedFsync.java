package io.gramme.node.store.storage;

import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/**
 * Lets many tasks share one fsync: those that arrive during an fsync wait for the next. Confined to one event loop.
 */
public final class SharedFsync {
    private final Consumer<Runnable> fsync;
    private List<Runnable> waiting = new ArrayList<>();
    private boolean inFlight;

    /** @param fsync makes all earlier changes durable, and then runs its argument on the event loop */
    public SharedFsync(Consumer<Runnable> fsync) {
        this.fsync = fsync;
    }

    /** Runs the task once all earlier changes are durable. */
    public void await(Runnable task) {
        waiting.add(task);
        startIfIdle();
    }

    private void startIfIdle() {
        if (inFlight || waiting.isEmpty()) {
            return;
        }
        List<Runnable> covered = waiting;
        waiting = new ArrayList<>();
        inFlight = true;
        fsync.accept(() -> {
            covered.forEach(Runnable::run);
            inFlight = false;
            startIfIdle();
        });
    }
}
