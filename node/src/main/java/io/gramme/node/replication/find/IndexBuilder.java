package io.gramme.node.replication.find;

import io.gramme.node.base.background.Background;
import io.gramme.node.base.metrics.BackgroundMetrics.Task;
import io.gramme.node.base.runtime.Timers;
import io.gramme.node.store.storage.ShardTermIndexes;
import io.gramme.node.store.storage.Storage;
import io.gramme.node.store.terms.IndexSpec;
import java.util.Collection;
import java.util.LinkedHashSet;
import java.util.Set;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Builds one shard's secondary indexes, in short steps under the background budget. Confined to the shard's
 * event loop.
 */
public final class IndexBuilder {
    private static final long RETRY_MILLIS = 100;

    private final Background background;
    private final Timers timers;
    private final Predicate<byte[]> isOverdrawn;
    private @Nullable Storage storage;
    private @Nullable Set<IndexSpec> wanted;
    private boolean running;
    private boolean stopped;

    /** @param isOverdrawn whether a bucket is so far beyond its quota that its indexes must not be built further */
    public IndexBuilder(Background background, Timers timers, Predicate<byte[]> isOverdrawn) {
        this.isOverdrawn = isOverdrawn;
        this.background = background;
        this.timers = timers;
    }

    /** Sets the shard's store, once it is open. */
    public void open(Storage openedStorage) {
        storage = openedStorage;
        openedStorage.terms().pauseBuildsIf(isOverdrawn);
        start();
    }

    /**
     * Sets the indexes that the shard is to have, which must be none below feature level 5. Until the first call, the
     * store keeps its indexes.
     */
    public void define(Collection<IndexSpec> specs) {
        wanted = new LinkedHashSet<>(specs);
        start();
    }

    /** Stops the work before the store closes. */
    public void stop() {
        stopped = true;
    }

    private void start() {
        if (storage != null && wanted != null && !stopped) {
            storage.terms().define(wanted);
            if (!running) {
                running = true;
                step(storage);
            }
        }
    }

    private void step(Storage store) {
        if (!stopped) {
            store.prefetcher().read(() -> store.terms().work(background.stepBytes()), step -> onStep(store, step));
        }
    }

    private boolean awaitsQuota() {
        return wanted != null && wanted.stream().anyMatch(index -> isOverdrawn.test(index.bucket()));
    }

    private void onStep(Storage store, ShardTermIndexes.Step step) {
        running = !step.finished();
        // A build that waits for its bucket's quota must not make the cluster unhealthy.
        if (running && step.bytes() == 0 && !awaitsQuota()) {
            background.onBlocked(Task.INDEX, RETRY_MILLIS);
        } else {
            background.onProgress(Task.INDEX);
        }
        if (running && (step.bytes() == 0 || !background.request(Task.INDEX, step.bytes(), () -> step(store)))) {
            timers.schedule(RETRY_MILLIS, () -> step(store));
        }
    }
}
