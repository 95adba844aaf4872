package io.gramme.node.store.storage;

import java.util.ArrayList;
import java.util.List;

/**
 * Lets many tasks share one {@link Storage#force}: those that arrive during an fsync wait for the next. Confined to the
 * shard's event loop.
 */
final class SharedFsync {
    private final Storage storage;
    private List<Runnable> waiting = new ArrayList<>();
    private boolean inFlight;

    SharedFsync(Storage storage) {
        this.storage = storage;
    }

    /** Runs the task once all earlier writes are fsynced. */
    void await(Runnable task) {
        waiting.add(task);
        start();
    }

    private void start() {
        if (inFlight || waiting.isEmpty()) {
            return;
        }
        List<Runnable> covered = waiting;
        waiting = new ArrayList<>();
        inFlight = true;
        storage.force(() -> {
            covered.forEach(Runnable::run);
            inFlight = false;
            start();
        });
    }
}
