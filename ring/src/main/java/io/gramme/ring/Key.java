package io.gramme.ring;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;

/**
 * The address of a record, with the 64-bit hash that places it on the ring. A plain key is a bucket and a name. An item
 * of a collection also has a sort key. A strong key has the same parts as a plain key, but is a different key. The hash
 * function never changes.
 *
 * <p>Every file and message stores a key as two byte strings, the {@link #bucketField} and the {@link #nameField}. For
 * a plain key they are its bucket and name. For any other kind the bucket field is empty, which no plain key allows,
 * and the name field begins with the kind:
 *
 * <pre>
 * item   = 1 | bucket length (1) | bucket | name length (2) | name | sort key
 * strong = 2 | bucket length (1) | bucket | name length (2) | name
 * </pre>
 *
 * <p>Immutable. The arrays are shared, not copied, so callers must not modify them.
 */
public final class Key {
    /** The maximum length of a bucket name, in bytes. The length is encoded in one byte. */
    public static final int MAX_BUCKET_BYTES = 128;

    /** The maximum length of a key, or of an item's key and sort key together, in bytes. */
    public static final int MAX_KEY_BYTES = 1024;

    private static final int HEADER_BYTES = 4;

    /** The maximum length of the name field, and of both fields together. */
    public static final int MAX_FIELD_BYTES = HEADER_BYTES + MAX_BUCKET_BYTES + MAX_KEY_BYTES;

    private static final byte ITEM = 1;
    private static final byte STRONG = 2;
    private static final byte[] EMPTY = {};

    /** The hash bits that select the partition, for any number of partitions. */
    private static final long PARTITION_BITS = -1L << (Long.SIZE - Integer.numberOfTrailingZeros(Partitions.MAX));

    private final byte[] bucket;
    private final byte[] name;
    private final byte[] sort;
    private final byte[] nameField;
    private final long hash;
    private final boolean strong;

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
        this.strong = false;
    }

    private Key(Key plain, byte kind, byte[] sort) {
        this.bucket = plain.bucket;
        this.name = plain.name;
        this.sort = sort;
        this.nameField = encodeNameField(kind, bucket, name, sort);
        this.strong = kind == STRONG;
        // All keys with one bucket and name share a partition, but spread over its Merkle tree leaves.
        this.hash = (plain.hash & PARTITION_BITS) | (KeyHash.murmur3(nameField) & ~PARTITION_BITS);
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
        return new Key(this, ITEM, sortKey);
    }

    /** Like {@link #item(byte[])} for UTF-8 text, for tests and tools. */
    public Key item(String sortKey) {
        return item(sortKey.getBytes(StandardCharsets.UTF_8));
    }

    /** Returns the strong key with this key's bucket and name. */
    public Key strong() {
        return new Key(this, STRONG, EMPTY);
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
        int nameOffset = nameField.length < HEADER_BYTES ? 0 : HEADER_BYTES + (nameField[1] & 0xff);
        if (nameOffset == 0 || nameOffset > nameField.length || (nameField[0] != ITEM && nameField[0] != STRONG)) {
            throw new IllegalArgumentException("a key has no bucket and is neither an item nor a strong key");
        }
        int sortKeyOffset = nameOffset + (ByteBuffer.wrap(nameField).getShort(nameOffset - 2) & 0xffff);
        boolean isItem = nameField[0] == ITEM;
        if (isItem ? sortKeyOffset >= nameField.length : sortKeyOffset != nameField.length) {
            throw new IllegalArgumentException(isItem ? "an item has no sort key" : "a strong key has a wrong length");
        }
        Key plain = of(
                Arrays.copyOfRange(nameField, 2, nameOffset - 2),
                Arrays.copyOfRange(nameField, nameOffset, sortKeyOffset));
        return isItem ? plain.item(Arrays.copyOfRange(nameField, sortKeyOffset, nameField.length)) : plain.strong();
    }

    private static byte[] encodeNameField(byte kind, byte[] bucket, byte[] name, byte[] sort) {
        return ByteBuffer.allocate(HEADER_BYTES + bucket.length + name.length + sort.length)
                .put(kind)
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

    /** The sort key of an item; empty for any other key. */
    public byte[] sort() {
        return sort;
    }

    public boolean isItem() {
        return sort.length > 0;
    }

    public boolean isStrong() {
        return strong;
    }

    public boolean isPlain() {
        return !strong && !isItem();
    }

    /** The first field of the encoded key. */
    public byte[] bucketField() {
        return isPlain() ? bucket : EMPTY;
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
     * The first 64 bits of Murmur3 x64-128 over (bucket length, bucket, key); unsigned. Other kinds keep the top 12
     * of them and take the others from the hash of their name field.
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
