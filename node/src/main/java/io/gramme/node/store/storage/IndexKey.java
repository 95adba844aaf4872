package io.gramme.node.store.storage;

import io.gramme.ring.Key;
import io.gramme.ring.Partitions;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteOrder;
import java.util.Arrays;
import java.util.Set;

/**
 * The binary keys of the index, big-endian: space (1 byte), partition (2), leaf (2), hash (8), bucket length (1),
 * bucket field, name field. Their unsigned order is the scan order. They are plain arrays because deltas hold millions
 * of them.
 *
 * <p>The layout must not change, because every sorted run on disk depends on it.
 */
public final class IndexKey {
    /** The number of bytes before the bucket length. */
    public static final int PREFIX_BYTES = 13;
    /** The maximum length of an index key in bytes. */
    public static final int MAX_BYTES = PREFIX_BYTES + 1 + Key.MAX_FIELD_BYTES;

    private static final int PARTITION_OFFSET = 1;
    private static final int LEAF_OFFSET = 3;
    private static final int HASH_OFFSET = 5;
    private static final int NAME_OFFSET = 3;
    private static final byte NAME_INDEX_CODE = 4;
    private static final int TERM_OFFSET = 9;
    private static final byte TERM_CODE = 5;
    private static final VarHandle BIG_ENDIAN_LONG =
            MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.BIG_ENDIAN);

    private IndexKey() {}

    /** The index key of a key in a space. */
    public static byte[] of(Partitions partitions, KeySpace space, Key key) {
        byte[] bucket = key.bucketField();
        byte[] name = key.nameField();
        byte[] bytes = new byte[PREFIX_BYTES + 1 + bucket.length + name.length];
        bytes[0] = (byte) space.code();
        putShort(bytes, PARTITION_OFFSET, partitions.of(key.hash()));
        putShort(bytes, LEAF_OFFSET, partitions.leaf(key.hash()));
        BIG_ENDIAN_LONG.set(bytes, HASH_OFFSET, key.hash());
        bytes[PREFIX_BYTES] = (byte) bucket.length;
        System.arraycopy(bucket, 0, bytes, PREFIX_BYTES + 1, bucket.length);
        System.arraycopy(name, 0, bytes, PREFIX_BYTES + 1 + bucket.length, name.length);
        return bytes;
    }

    /**
     * The inclusive lower bound of a partition, which is also the exclusive upper bound of the previous one.
     *
     * @param partition 0..4096; the last partition plus one gives the end of the last partition
     */
    public static byte[] partitionBound(KeySpace space, int partition) {
        byte[] bytes = new byte[LEAF_OFFSET];
        bytes[0] = (byte) space.code();
        putShort(bytes, PARTITION_OFFSET, partition);
        return bytes;
    }

    /** The inclusive lower bound of a leaf. The last leaf plus one gives the end of the last leaf. */
    public static byte[] leafBound(KeySpace space, int partition, int leaf) {
        byte[] bytes = new byte[HASH_OFFSET];
        bytes[0] = (byte) space.code();
        putShort(bytes, PARTITION_OFFSET, partition);
        putShort(bytes, LEAF_OFFSET, leaf);
        return bytes;
    }

    /** The inclusive lower bound of the keys with this hash. */
    public static byte[] hashBound(Partitions partitions, KeySpace space, long hash) {
        byte[] bytes = new byte[PREFIX_BYTES];
        bytes[0] = (byte) space.code();
        putShort(bytes, PARTITION_OFFSET, partitions.of(hash));
        putShort(bytes, LEAF_OFFSET, partitions.leaf(hash));
        BIG_ENDIAN_LONG.set(bytes, HASH_OFFSET, hash);
        return bytes;
    }

    /**
     * The first eight bytes of a key, zero-padded, as a long whose signed order matches the keys' unsigned order. If
     * two prefixes are equal, the remaining bytes decide.
     *
     * @param offset the key's offset in the array; the key extends to the array's end
     */
    static long longPrefix(byte[] bytes, int offset, int end) {
        if (end - offset >= Long.BYTES) {
            return (long) BIG_ENDIAN_LONG.get(bytes, offset) ^ Long.MIN_VALUE;
        }
        long value = 0;
        for (int i = 0; i < Long.BYTES; i++) {
            value = value << 8 | (offset + i < end ? bytes[offset + i] & 0xFF : 0);
        }
        return value ^ Long.MIN_VALUE;
    }

    /** Compares two index keys as if they were in the same space. */
    public static int compareWithoutSpace(byte[] a, byte[] b) {
        return Arrays.compareUnsigned(a, PARTITION_OFFSET, a.length, b, PARTITION_OFFSET, b.length);
    }

    /** The smallest bound above a key, from which a scan resumes strictly after that key. */
    public static byte[] after(byte[] indexKey) {
        return Arrays.copyOf(indexKey, indexKey.length + 1);
    }

    /** The index key of an entry of the {@link NameIndex}: a code that no space has, the partition, and the name. */
    static byte[] ofName(int partition, byte[] name) {
        byte[] bytes = new byte[NAME_OFFSET + name.length];
        bytes[0] = NAME_INDEX_CODE;
        putShort(bytes, PARTITION_OFFSET, partition);
        System.arraycopy(name, 0, bytes, NAME_OFFSET, name.length);
        return bytes;
    }

    /** The index key of a {@link TermEntry}: another such code, the id of the secondary index, and the entry. */
    static byte[] ofTerm(long indexId, byte[] entry) {
        byte[] bytes = new byte[TERM_OFFSET + entry.length];
        bytes[0] = TERM_CODE;
        BIG_ENDIAN_LONG.set(bytes, 1, indexId);
        System.arraycopy(entry, 0, bytes, TERM_OFFSET, entry.length);
        return bytes;
    }

    /** The exclusive upper bound of a secondary index. No term begins with 0xff. */
    static byte[] termsEnd(long indexId) {
        return ofTerm(indexId, new byte[] {(byte) 0xff});
    }

    /** Whether the index key is that of an entry of one of these secondary indexes. */
    static boolean isTermOf(Set<Long> indexIds, byte[] indexKey) {
        return indexKey[0] == TERM_CODE && indexIds.contains((long) BIG_ENDIAN_LONG.get(indexKey, 1));
    }

    /** The inverse of {@link #ofName} and {@link #ofTerm}. */
    static byte[] name(byte[] indexKey) {
        return Arrays.copyOfRange(indexKey, indexKey[0] == TERM_CODE ? TERM_OFFSET : NAME_OFFSET, indexKey.length);
    }

    /** Whether the index key belongs to the {@link NameIndex} or a {@link TermIndex}, and therefore has no leaf and no hash. */
    public static boolean isName(byte[] indexKey) {
        return indexKey[0] == NAME_INDEX_CODE || indexKey[0] == TERM_CODE;
    }

    /**
     * The length of a name's <em>section</em>: the prefix that it shares with the other plain keys, or the other items,
     * of its bucket and partition. The section of a term ends with its first scalar. For a shorter key, its whole length.
     */
    public static int sectionBytes(byte[] nameKey) {
        return nameKey.length <= NAME_OFFSET ? nameKey.length : Math.min(nameKey.length, sectionEnd(nameKey));
    }

    private static int sectionEnd(byte[] nameKey) {
        if (nameKey[0] != TERM_CODE) {
            return NAME_OFFSET + 2 + (nameKey[NAME_OFFSET] & 0xff);
        }
        int last = TERM_OFFSET;
        while (last < nameKey.length && nameKey[last] != 0) {
            last++;
        }
        return last + 1;
    }

    /** Whether all keys from {@code from} (inclusive) to {@code to} (exclusive) are names of one section. */
    public static boolean isWithinSection(byte[] from, byte[] to) {
        if (from.length <= NAME_OFFSET || !isName(from) || from.length < sectionEnd(from)) {
            return false;
        }
        int kindOffset = sectionEnd(from) - 1;
        int mismatch = Arrays.mismatch(from, to);
        return mismatch > kindOffset
                || (mismatch == kindOffset && to.length == kindOffset + 1 && to[kindOffset] == from[kindOffset] + 1);
    }

    /** Whether the index key of a record is that of a plain key, rather than of an item or a strong key. */
    static boolean isPlain(byte[] indexKey) {
        return indexKey[PREFIX_BYTES] != 0;
    }

    /** The offset of the bucket's name in the index key of a record. Its length precedes it; see {@link Key}. */
    static int bucketOffset(byte[] indexKey) {
        return PREFIX_BYTES + (isPlain(indexKey) ? 1 : 3);
    }

    /** The code of the key's space. */
    public static int spaceCode(byte[] indexKey) {
        return indexKey[0] & 0xff;
    }

    public static int partition(byte[] indexKey) {
        return getShort(indexKey, PARTITION_OFFSET);
    }

    public static int leaf(byte[] indexKey) {
        return getShort(indexKey, LEAF_OFFSET);
    }

    /** The ring hash of the key. */
    public static long hash(byte[] indexKey) {
        return (long) BIG_ENDIAN_LONG.get(indexKey, HASH_OFFSET);
    }

    /** Extracts the bucket and name as a key, recomputing its hash. */
    public static Key key(byte[] indexKey) {
        int bucketEnd = PREFIX_BYTES + 1 + (indexKey[PREFIX_BYTES] & 0xff);
        return Key.ofFields(
                Arrays.copyOfRange(indexKey, PREFIX_BYTES + 1, bucketEnd),
                Arrays.copyOfRange(indexKey, bucketEnd, indexKey.length));
    }

    /** Compares in scan order. */
    public static int compare(byte[] left, byte[] right) {
        return Arrays.compareUnsigned(left, right);
    }

    private static void putShort(byte[] bytes, int offset, int value) {
        bytes[offset] = (byte) (value >>> 8);
        bytes[offset + 1] = (byte) value;
    }

    private static int getShort(byte[] bytes, int offset) {
        return (bytes[offset] & 0xff) << 8 | (bytes[offset + 1] & 0xff);
    }
}
