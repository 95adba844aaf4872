package io.gramme.node.cluster.buckets;

import io.gramme.node.base.admission.Deadline;
import io.gramme.node.base.runtime.SerialExecutor;
import io.gramme.ring.plan.Edit;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Consumer;

/** A shard's copy of the bucket settings. Forwards edits to the registry. Confined to the shard's event loop. */
final class ShardBuckets implements BucketViews, BucketEditor {
    private final BucketRegistry registry;
    private final SerialExecutor loop;
    private SortedMap<BucketName, BucketSettings> sorted = Collections.emptySortedMap();
    private Map<BucketName, BucketSettings> byName = Map.of();
    private List<byte[]> dropped = List.of();
    private Runnable onUpdate = () -> {};

    ShardBuckets(BucketRegistry registry, SerialExecutor loop) {
        this.registry = registry;
        this.loop = loop;
    }

    void update(SortedMap<BucketName, BucketSettings> newest) {
        sorted = new TreeMap<>(newest);
        byName = new HashMap<>(newest);
        dropped = newest.entrySet().stream()
                .filter(entry -> entry.getValue().policy().isDropped())
                .map(entry -> entry.getKey().bytes())
                .toList();
        onUpdate.run();
    }

    @Override
    public List<byte[]> dropped() {
        return dropped;
    }

    void onUpdate(Runnable listener) {
        onUpdate = listener;
    }

    /** Allocates nothing that outlives the call, and nothing at all while no bucket has settings. */
    @Override
    public BucketSettings settings(byte[] bucket) {
        // The feed of the whole cluster has an empty name.
        return byName.isEmpty() || bucket.length == 0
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
    public void edit(byte[] bucket, Edit edit, Deadline deadline, Consumer<EditResult> onEdited) {
        registry.control().execute(() -> registry.edit(bucket, edit, deadline, onShardLoop(onEdited)));
    }

    @Override
    public void reset(byte[] bucket, Deadline deadline, Consumer<EditResult> onEdited) {
        registry.control().execute(() -> registry.reset(bucket, deadline, onShardLoop(onEdited)));
    }

    private Consumer<EditResult> onShardLoop(Consumer<EditResult> onEdited) {
        return result -> loop.execute(() -> onEdited.accept(result));
    }
}
