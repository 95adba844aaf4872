package io.gramme.node.store.storage;

/**
 * The live records of a bucket. Bytes are those of uncompressed frames, which include keys and versions.
 *
 * @param keys the records that have a value, which may have expired
 */
public record BucketSize(long keys, long bytes, long tombstones, long tombstoneBytes) {
    public static final BucketSize EMPTY = new BucketSize(0, 0, 0, 0);

    public BucketSize plus(BucketSize other) {
        return new BucketSize(
                keys + other.keys,
                bytes + other.bytes,
                tombstones + other.tombstones,
                tombstoneBytes + other.tombstoneBytes);
    }

    public long records() {
        return keys + tombstones;
    }
}
