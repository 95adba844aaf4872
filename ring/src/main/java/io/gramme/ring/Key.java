package io.gramme.ring;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;

/**
 * The address of a record, with the 64-bit hash that places it on the ring. A plain key is a bucket and a name. An item
 * of a collection also has a sort key. The hash function never changes.
 *
 * <p>Every file and message stores a key as two byte strings, the {@link #bucketField} and the {@link #nameField}. For
 * a plain key they are its bucket and name. For any other kind the bucket field is empty, which no plain key allows,
 * and the name field begins with the kind:
 *
 * <pre>
 * item = 1 | bucket length (1) | bucket | name length (2) | name | sort key
 * </pre>
 *
 * <p>Immutable. The arrays are shared, not copied, so callers must not modify them.
 */
public final class Key {
    /** The maximum length of a bucket name, in bytes. The length is encoded in one byte. */
    public static final int MAX_BUCKET_BYTES = 128;

    /** The maximum length of a key, or of an item's key and sort key together, in bytes. */
    public static final int MAX_KEY_BYTES = 1024;

    private static final int ITEM_HEAD_BYTES = 4;

    /** The maximum length of the name field, and of both fields together. */
    public static final int MAX_FIELD_BYTES = ITEM_HEAD_BYTES + MAX_BUCKET_BYTES + MAX_KEY_BYTES;

    private static final byte ITEM = 1;
    private static final byte[] EMPTY = {};

    /** The hash bits that select the partition, for any number of partitions. */
    private static final long PARTITION_BITS = -1L << (Long.SIZE - Integer.numberOfTrailingZeros(Partitions.MAX));

    private final byte[] bucket;
    private final byte[] name;
    private final byte[] sort;
    private final byte[] nameField;
    private final long hash;

    private Key(byte[] bucket, byte[] name) {
        if (bucket.length < 1 || bucket.length > MAX_BUCKET_BYTES) {
            throw new IllegalArgumentException("bucket of " + bucket.length + " bytes, allowed 1.." + MAX_BUCKET_BYTES);
        }
        if (name.length < 1 || name.length > MAX_KEY_BYTES) {
            throw new IllegalArgumentException("key of " + name.length + " bytes, allowed 1.." + MAX_KEY_BYTES);
        }
        this.bucket = bucket;
        this.name = name;
        this.sort = EMPTY;
        this.nameField = name;
        this.hash = KeyHash.of(bucket, name);
    }

    private Key(Key collection, byte[] sort) {
        this.bucket = collection.bucket;
        this.name = collection.name;
        this.sort = sort;
        this.nameField = itemField(bucket, name, sort);
        // All items of a collection share a partition, but spread over its Merkle tree leaves.
        this.hash = (collection.hash & PARTITION_BITS) | (KeyHash.murmur3(nameField) & ~PARTITION_BITS);
    }

    public static Key of(byte[] bucket, byte[] name) {
        return new Key(bucket, name);
    }

    /** Creates a key from UTF-8 text, for tests and tools. */
    public static Key of(String bucket, String name) {
        return of(bucket.getBytes(StandardCharsets.UTF_8), name.getBytes(StandardCharsets.UTF_8));
    }

    /** Returns an item of the collection with this key's bucket and name. */
    public Key item(byte[] sortKey) {
        if (sortKey.length < 1 || name.length + sortKey.length > MAX_KEY_BYTES) {
            throw new IllegalArgumentException(
                    "sort key of " + sortKey.length + " bytes, allowed 1.." + (MAX_KEY_BYTES - name.length));
        }
        return new Key(this, sortKey);
    }

    /** Like {@link #item(byte[])} for UTF-8 text, for tests and tools. */
    public Key item(String sortKey) {
        return item(sortKey.getBytes(StandardCharsets.UTF_8));
    }

    /**
     * Decodes a key of any kind.
     *
     * @throws IllegalArgumentException if the fields are not those of a key
     */
    public static Key ofFields(byte[] bucketField, byte[] nameField) {
        if (bucketField.length > 0) {
            return of(bucketField, nameField);
        }
        int nameAt = nameField.length < ITEM_HEAD_BYTES ? 0 : ITEM_HEAD_BYTES + (nameField[1] & 0xff);
        if (nameAt == 0 || nameAt > nameField.length || nameField[0] != ITEM) {
            throw new IllegalArgumentException("a key has no bucket and is not an item");
        }
        int sortAt = nameAt + (ByteBuffer.wrap(nameField).getShort(nameAt - 2) & 0xffff);
        if (sortAt >= nameField.length) {
            throw new IllegalArgumentException("an item has no sort key");
        }
        return of(Arrays.copyOfRange(nameField, 2, nameAt - 2), Arrays.copyOfRange(nameField, nameAt, sortAt))
                .item(Arrays.copyOfRange(nameField, sortAt, nameField.length));
    }

    private static byte[] itemField(byte[] bucket, byte[] name, byte[] sort) {
        return ByteBuffer.allocate(ITEM_HEAD_BYTES + bucket.length + name.length + sort.length)
                .put(ITEM)
                .put((byte) bucket.length)
                .put(bucket)
                .putShort((short) name.length)
                .put(name)
                .put(sort)
                .array();
    }

    /** The bucket name, 1 to 128 bytes. */
    public byte[] bucket() {
        return bucket;
    }

    /** The key within its bucket, 1 to 1024 bytes. For an item, the key of its collection. */
    public byte[] name() {
        return name;
    }

    /** The sort key of an item; empty for a plain key. */
    public byte[] sort() {
        return sort;
    }

    public boolean isItem() {
        return sort.length > 0;
    }

    /** The first field of the encoded key. */
    public byte[] bucketField() {
        return isItem() ? EMPTY : bucket;
    }

    /** The second field of the encoded key; never empty. */
    public byte[] nameField() {
        return nameField;
    }

    /** The length of both fields. */
    public int fieldBytes() {
        return bucketField().length + nameField.length;
    }

    /**
     * The first 64 bits of Murmur3 x64-128 over (bucket length, bucket, key); unsigned. An item keeps the top 12 of
     * them and takes the others from the hash of its name field.
     */
    public long hash() {
        return hash;
    }

    @Override
    public boolean equals(Object other) {
        return other instanceof Key key
                && hash == key.hash
                && Arrays.equals(bucketField(), key.bucketField())
                && Arrays.equals(nameField, key.nameField);
    }

    @Override
    public int hashCode() {
        return Long.hashCode(hash);
    }

    /** The key's parts as text, for messages. Not reversible. */
    @Override
    public String toString() {
        return new String(bucket, StandardCharsets.UTF_8) + "/" + new String(name, StandardCharsets.UTF_8)
                + (isItem() ? "/" + new String(sort, StandardCharsets.UTF_8) : "");
    }
}
