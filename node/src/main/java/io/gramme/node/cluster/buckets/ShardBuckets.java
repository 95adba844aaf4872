package io.gramme.node.cluster.buckets;

import io.gramme.node.base.admission.Deadline;
import io.gramme.node.base.runtime.SerialExecutor;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;

/** A shard's copy of the bucket settings. Forwards edits to the registry. Confined to the shard's event loop. */
final class ShardBuckets implements BucketViews, BucketEditor {
    private final BucketRegistry registry;
    private final SerialExecutor loop;
    private SortedMap<BucketName, BucketSettings> sorted = Collections.emptySortedMap();
    private Map<BucketName, BucketSettings> byName = Map.of();

    ShardBuckets(BucketRegistry registry, SerialExecutor loop) {
        this.registry = registry;
        this.loop = loop;
    }

    void update(SortedMap<BucketName, BucketSettings> newest) {
        sorted = new TreeMap<>(newest);
        byName = new HashMap<>(newest);
    }

    /** Allocates nothing that outlives the call, and nothing at all while no bucket has settings. */
    @Override
    public BucketSettings settings(byte[] bucket) {
        return byName.isEmpty()
                ? BucketSettings.NONE
                : byName.getOrDefault(new BucketName(bucket), BucketSettings.NONE);
    }

    @Override
    public List<Entry> list() {
        List<Entry> list = new ArrayList<>();
        sorted.forEach((name, settings) -> list.add(new Entry(name.bytes(), settings)));
        return list;
    }

    @Override
    public void change(
            byte[] bucket,
            Set<BucketSetting> explicit,
            UnaryOperator<BucketSettings> change,
            Deadline deadline,
            Consumer<EditResult> onEdited) {
        registry.control().execute(() -> registry.change(bucket, explicit, change, deadline, onShardLoop(onEdited)));
    }

    @Override
    public void reset(byte[] bucket, Deadline deadline, Consumer<EditResult> onEdited) {
        registry.control().execute(() -> registry.reset(bucket, deadline, onShardLoop(onEdited)));
    }

    private Consumer<EditResult> onShardLoop(Consumer<EditResult> onEdited) {
        return result -> loop.execute(() -> onEdited.accept(result));
    }
}
