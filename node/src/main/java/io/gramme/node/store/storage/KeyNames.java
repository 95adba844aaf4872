package io.gramme.node.store.storage;

import io.gramme.ring.Key;
import java.nio.ByteBuffer;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * Encodes keys as <em>names</em>: byte strings whose unsigned order puts a bucket's plain keys in key order, followed
 * by its items in the order of key and sort key, and then its strong keys. The layout must not change, because sorted
 * runs and cursors depend on it.
 *
 * <pre>
 * plain key = bucket length (1) | bucket | 0 | key
 * item      = bucket length (1) | bucket | 1 | blocks of the key | sort key
 * strong    = bucket length (1) | bucket | 2 | key
 * </pre>
 *
 * <p>A block is eight bytes of the key, padded with zeros, and a ninth byte: the number of bytes used, or 9 if another
 * block follows. Unlike a length prefix, this keeps the order of keys. Unlike escaping, it adds at most an eighth.
 */
public final class KeyNames {
    private static final int BLOCK_BYTES = 8;
    private static final byte MORE_BLOCKS = BLOCK_BYTES + 1;
    private static final byte PLAIN = 0;
    private static final byte ITEM = 1;
    private static final byte STRONG = 2;

    /** The maximum length of a name, or of a bound between names. */
    public static final int MAX_BYTES =
            2 + Key.MAX_BUCKET_BYTES + (Key.MAX_KEY_BYTES / BLOCK_BYTES + 1) * (BLOCK_BYTES + 1);

    private KeyNames() {}

    public static byte[] of(Key key) {
        if (key.isStrong()) {
            return ofStrong(key.bucket(), key.name());
        }
        return key.isItem() ? ofItem(key.bucket(), key.name(), key.sort()) : ofPlain(key.bucket(), key.name());
    }

    static byte[] ofPlain(byte[] bucket, byte[] key) {
        return buildName(bucket, PLAIN, 0, key);
    }

    static byte[] ofStrong(byte[] bucket, byte[] key) {
        return buildName(bucket, STRONG, 0, key);
    }

    /** An empty sort key gives the prefix of a collection's names, and an empty key too that of a bucket's items. */
    static byte[] ofItem(byte[] bucket, byte[] key, byte[] sortKey) {
        int blocks = (key.length + BLOCK_BYTES - 1) / BLOCK_BYTES;
        byte[] name = buildName(bucket, ITEM, blocks * (BLOCK_BYTES + 1), sortKey);
        int offset = 2 + bucket.length;
        for (int remaining = key.length; remaining > 0; remaining -= BLOCK_BYTES, offset += BLOCK_BYTES + 1) {
            System.arraycopy(key, key.length - remaining, name, offset, Math.min(remaining, BLOCK_BYTES));
            name[offset + BLOCK_BYTES] = remaining > BLOCK_BYTES ? MORE_BLOCKS : (byte) remaining;
        }
        return name;
    }

    /** Returns the bucket and kind, a gap of zeros, and the tail. */
    private static byte[] buildName(byte[] bucket, byte kind, int gapBytes, byte[] tail) {
        byte[] name = new byte[2 + bucket.length + gapBytes + tail.length];
        name[0] = (byte) bucket.length;
        System.arraycopy(bucket, 0, name, 1, bucket.length);
        name[1 + bucket.length] = kind;
        System.arraycopy(tail, 0, name, name.length - tail.length, tail.length);
        return name;
    }

    /** Whether a name or a bound of a {@link NameRange} is among a bucket's plain keys, or lies between buckets. */
    public static boolean isPlain(byte[] name) {
        int kindOffset = name.length == 0 ? 0 : 1 + (name[0] & 0xff);
        return kindOffset >= name.length || name[kindOffset] == PLAIN;
    }

    /**
     * Decodes a name.
     *
     * @throws IllegalArgumentException if the bytes are not a name
     */
    public static Key key(byte[] name) {
        int offset = name.length == 0 ? 0 : 2 + (name[0] & 0xff);
        require(offset < name.length && name[offset - 1] >= PLAIN && name[offset - 1] <= STRONG);
        byte[] bucket = Arrays.copyOfRange(name, 1, offset - 1);
        if (name[offset - 1] != ITEM) {
            Key plain = Key.of(bucket, Arrays.copyOfRange(name, offset, name.length));
            return name[offset - 1] == PLAIN ? plain : plain.strong();
        }
        ByteBuffer key = ByteBuffer.allocate(name.length - offset);
        int usedBytes = MORE_BLOCKS;
        for (; usedBytes == MORE_BLOCKS; offset += BLOCK_BYTES + 1) {
            require(offset + BLOCK_BYTES < name.length);
            usedBytes = name[offset + BLOCK_BYTES];
            require(usedBytes >= 1 && usedBytes <= MORE_BLOCKS);
            key.put(name, offset, Math.min(usedBytes, BLOCK_BYTES));
        }
        return Key.of(bucket, Arrays.copyOf(key.array(), key.position()))
                .item(Arrays.copyOfRange(name, offset, name.length));
    }

    /** Decodes a sequence of names, and does less work for consecutive items of one collection. Not thread-safe. */
    public static final class Decoder {
        private byte[] lastName = {};
        private @Nullable Key lastItem;

        /** See {@link KeyNames#key}. */
        public Key key(byte[] name) {
            int sortKeyOffset = lastItem == null ? 0 : lastName.length - lastItem.sort().length;
            if (lastItem != null
                    && name.length > sortKeyOffset
                    && Arrays.equals(name, 0, sortKeyOffset, lastName, 0, sortKeyOffset)) {
                return lastItem.item(Arrays.copyOfRange(name, sortKeyOffset, name.length));
            }
            Key key = KeyNames.key(name);
            lastName = name;
            lastItem = key.isItem() ? key : null;
            return key;
        }
    }

    private static void require(boolean valid) {
        if (!valid) {
            throw new IllegalArgumentException("the bytes are not the name of a key");
        }
    }
}
