package io.gramme.node.store.storage;

/**
 * The live records of a bucket. Bytes are those of uncompressed frames, which include keys and versions.
 *
 * @param keys the records that have a value, which may have expired
 * @param tombstones the records that {@linkplain Header#holdsNoValue hold no value}
 * @param bookkeepingBytes the part of {@code bytes} that is {@linkplain Header#bookkeepingBytes bookkeeping}
 * @param indexBytes the approximate size of the index entries of {@code keys}, which {@code bytes} does not include
 */
public record BucketSize(
        long keys, long bytes, long tombstones, long tombstoneBytes, long bookkeepingBytes, long indexBytes) {
    public static final BucketSize EMPTY = new BucketSize(0, 0, 0, 0, 0, 0);

    /** A record's size in the storage index and the name index, besides one copy of its key. */
    public static final int INDEX_BYTES_PER_KEY = 32;

    public BucketSize plus(BucketSize other) {
        return new BucketSize(
                keys + other.keys,
                bytes + other.bytes,
                tombstones + other.tombstones,
                tombstoneBytes + other.tombstoneBytes,
                bookkeepingBytes + other.bookkeepingBytes,
                indexBytes + other.indexBytes);
    }

    public BucketSize plusIndexBytes(long added) {
        return new BucketSize(keys, bytes, tombstones, tombstoneBytes, bookkeepingBytes, indexBytes + added);
    }

    public long records() {
        return keys + tombstones;
    }
}
