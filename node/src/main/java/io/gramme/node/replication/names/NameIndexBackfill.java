package io.gramme.node.replication.names;

import io.gramme.node.base.background.Background;
import io.gramme.node.base.metrics.BackgroundMetrics.Task;
import io.gramme.node.base.runtime.Timers;
import io.gramme.node.cluster.membership.ClusterViews;
import io.gramme.node.store.storage.ShardNameIndex;
import io.gramme.node.store.storage.Storage;
import io.gramme.ring.FeatureLevel;
import io.gramme.ring.Ring;
import org.jspecify.annotations.Nullable;

/**
 * Gives names to one shard's existing plain keys, in short steps under the background budget, once the cluster has
 * reached the feature level. After a restart it redoes only the part that was not flushed. Confined to the shard's
 * event loop.
 */
public final class NameIndexBackfill {
    /** The charge to the budget for each examined entry: about the bytes read and later flushed. */
    private static final int ENTRY_COST_BYTES = 128;

    private static final long RETRY_MILLIS = 100;

    private final ClusterViews views;
    private final Background background;
    private final Timers timers;
    private @Nullable Storage storage;
    private boolean started;
    private boolean stopped;

    public NameIndexBackfill(ClusterViews views, Background background, Timers timers) {
        this.views = views;
        this.background = background;
        this.timers = timers;
    }

    /** Sets the shard's store, once it is open. */
    public void open(Storage openedStorage) {
        storage = openedStorage;
        onView();
    }

    /** Begins the fill if the store is open and the level has been reached. */
    public void onView() {
        Ring ring = views.current().ring();
        if (!started && storage != null && ring != null && ring.level().allows(FeatureLevel.COLLECTIONS)) {
            started = true;
            step(storage);
        }
    }

    /** Stops the fill before the store closes. */
    public void stop() {
        stopped = true;
    }

    private void step(Storage store) {
        if (!stopped) {
            store.prefetcher()
                    .read(
                            () -> store.names().backfill(background.stepBytes() / ENTRY_COST_BYTES),
                            fill -> onStep(store, fill));
        }
    }

    private void onStep(Storage store, ShardNameIndex.BackfillStep fill) {
        if (fill.finished()) {
            return;
        }
        long costBytes = (long) fill.examined() * ENTRY_COST_BYTES;
        if (costBytes == 0 || !background.request(Task.COMPACTION, costBytes, () -> step(store))) {
            timers.schedule(RETRY_MILLIS, () -> step(store));
        }
    }
}
