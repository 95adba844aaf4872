package io.gramme.node.cluster.indexes;

import io.gramme.node.base.admission.Deadline;
import io.gramme.node.base.runtime.SerialExecutor;
import io.gramme.node.store.terms.IndexSpec;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * A shard's copy of the index definitions. It forwards edits to the registry. Calls and callbacks run on the shard's
 * event loop.
 */
public final class ShardIndexes {
    private final IndexRegistry registry;
    private final SerialExecutor loop;
    private SortedMap<IndexName, Definition> entries = Collections.emptySortedMap();
    private Map<ByteBuffer, SortedMap<String, IndexSpec>> byBucket = Map.of();
    private Consumer<List<IndexSpec>> listener = specs -> {};

    /** The result of a creation or a drop. */
    public sealed interface EditResult {}

    /**
     * The edit is in effect on all nodes except the pending ones.
     *
     * @param spec the definition, whose extractor may be older than the requested one; {@code null} after a drop
     * @param changed false if the index already had this definition
     * @param pending names of the nodes that have not acknowledged the edit: dead, unreachable or slow
     */
    public record Saved(@Nullable IndexSpec spec, boolean changed, List<String> pending) implements EditResult {}

    /** The name has another definition, a limit is reached, or a concurrent edit has replaced this one. */
    public record Refused(String reason) implements EditResult {}

    /** The cluster has not reached the feature level that the index needs. */
    public record NeedsUpgrade(String reason) implements EditResult {}

    /** No node that responded has the index to drop. */
    public record NoSuchIndex() implements EditResult {}

    /** The index was not dropped, because its bucket is protected. */
    public record Protected() implements EditResult {}

    /** This node's disk is full. The edit may take effect once space is available. */
    public record DiskFull() implements EditResult {}

    /** Nothing was changed, because the deadline had passed. */
    public record Late() implements EditResult {}

    ShardIndexes(IndexRegistry registry, SerialExecutor loop) {
        this.registry = registry;
        this.loop = loop;
    }

    void update(SortedMap<IndexName, Definition> newest) {
        entries = newest;
        byBucket = new HashMap<>();
        List<IndexSpec> specs = new ArrayList<>();
        forEach((name, spec) -> {
            byBucket.computeIfAbsent(ByteBuffer.wrap(spec.bucket()), bucket -> new TreeMap<>())
                    .put(name, spec);
            specs.add(spec);
        });
        // A drop leaves a marker, so a map without entries may have been lost, and does not show that no index exists.
        if (!entries.isEmpty()) {
            listener.accept(specs);
        }
    }

    /** Sets the listener that receives all definitions, as soon as they are known and after each change. */
    public void onChange(Consumer<List<IndexSpec>> newListener) {
        listener = newListener;
        update(entries);
    }

    /** Visits the name and definition of every index, ordered by bucket and name. */
    public void forEach(BiConsumer<String, IndexSpec> visitor) {
        entries.forEach((name, entry) -> {
            IndexSpec spec = entry.spec();
            if (spec != null) {
                visitor.accept(name.name(), spec);
            }
        });
    }

    public @Nullable IndexSpec get(byte[] bucket, String name) {
        return of(bucket).get(name);
    }

    /** Returns a bucket's indexes by name, which must not be modified. Allocates nothing while no index exists. */
    public SortedMap<String, IndexSpec> of(byte[] bucket) {
        return byBucket.isEmpty()
                ? Collections.emptySortedMap()
                : byBucket.getOrDefault(ByteBuffer.wrap(bucket), Collections.emptySortedMap());
    }

    /**
     * @param tokenBuckets the buckets to which the caller's token is restricted, whose indexes must together stay within
     *     one share of the cluster's limit; empty for the cluster's administrator
     * @throws IllegalArgumentException if the {@linkplain IndexName name} is invalid
     */
    public void create(
            String name, IndexSpec spec, List<byte[]> tokenBuckets, Deadline deadline, Consumer<EditResult> onEdited) {
        edit(new IndexName(spec.bucket(), name), spec, tokenBuckets, deadline, onEdited);
    }

    /** @throws IllegalArgumentException if the {@linkplain IndexName name} is invalid */
    public void drop(byte[] bucket, String name, Deadline deadline, Consumer<EditResult> onEdited) {
        edit(new IndexName(bucket.clone(), name), null, List.of(), deadline, onEdited);
    }

    private void edit(
            IndexName name,
            @Nullable IndexSpec spec,
            List<byte[]> tokenBuckets,
            Deadline deadline,
            Consumer<EditResult> onEdited) {
        registry.control()
                .execute(() -> registry.edit(
                        name, spec, tokenBuckets, deadline, result -> loop.execute(() -> onEdited.accept(result))));
    }
}
