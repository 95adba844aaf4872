package io.gramme.bench.scale;

import io.gramme.client.AsyncBucket;
import io.gramme.client.Context;
import io.gramme.client.Range;
import io.gramme.client.SortKeys;
import io.gramme.client.WriteOptions;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;

/** Timelines in collections whose sort key is the time. */
final class GrammeTimelines {
    private final AsyncBucket<String, byte[]> bucket;
    private final WriteOptions toAllReplicas;

    GrammeTimelines(MeasuredCluster cluster) {
        this.bucket = cluster.bucket().async();
        this.toAllReplicas = cluster.toAllReplicas();
    }

    /** A value and its time. */
    record Entry(long time, byte[] value) {}

    /** Writes a value to all three replicas. */
    CompletableFuture<?> put(String key, long time, byte[] value) {
        return bucket.items(key, SortKeys.longs()).put(time, value, Context.none(), toAllReplicas);
    }

    /** Reads the first items of a range, from as many pages as that takes. */
    CompletableFuture<List<Entry>> read(String key, Range range, int limit) {
        return bucket.items(key, SortKeys.longs()).range(range.withLimit(limit)).thenCompose(page -> {
            List<Entry> entries = page.items().stream()
                    .map(item -> new Entry(item.sort(), item.value()))
                    .toList();
            if (entries.size() >= limit || page.next().isEmpty()) {
                return CompletableFuture.completedFuture(entries);
            }
            return read(key, range.withCursor(page.next().get()), limit - entries.size())
                    .thenApply(rest ->
                            Stream.concat(entries.stream(), rest.stream()).toList());
        });
    }
}
