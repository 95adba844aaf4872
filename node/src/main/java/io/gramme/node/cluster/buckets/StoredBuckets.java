package io.gramme.node.cluster.buckets;

import io.gramme.node.cluster.buckets.BucketSettings.Siblings;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** Merges the bucket settings stored on several nodes' disks, for tools that read them offline. */
public final class StoredBuckets {
    private final SortedMap<BucketName, BucketEntry> entries = new TreeMap<>();

    /**
     * Merges one node's stored settings.
     *
     * @throws IllegalArgumentException if the bytes are malformed; nothing is merged in that case
     */
    public void add(byte[] stored) {
        BucketCodec.decode(stored).forEach((name, entry) -> entries.merge(name, entry, BucketEntry::merge));
    }

    /** Returns how the bucket resolves concurrent writes, or {@code null} if it has no such setting. */
    public @Nullable Siblings siblings(byte[] bucket) {
        return entries.getOrDefault(new BucketName(bucket), BucketEntry.EMPTY).siblings();
    }

    public boolean isDropped(byte[] bucket) {
        return entries.getOrDefault(new BucketName(bucket), BucketEntry.EMPTY)
                .policy()
                .effective()
                .isDropped();
    }

    /** The buckets that have settings. */
    public List<byte[]> names() {
        return BucketRules.effective(entries).keySet().stream()
                .map(BucketName::bytes)
                .toList();
    }
}
