package io.gramme.node.store.storage;

import io.gramme.ring.Key;
import java.util.Arrays;

/**
 * A range of {@linkplain KeyNames names}, normally within one bucket, and the direction in which to read it. Immutable.
 *
 * <p>A <em>position</em> is a bound between two names that separates the part already read from the rest. It is the
 * rest's lower bound when reading forward, and its upper bound in reverse.
 *
 * @param from the inclusive lower bound
 * @param to the exclusive upper bound
 */
@SuppressWarnings("ArrayRecordComponent") // ranges are never compared
public record NameRange(byte[] from, byte[] to, boolean reverse) {
    private static final byte[] EMPTY = {};

    /** The keys of all buckets and kinds. A name begins with the length of its bucket. */
    public static NameRange ofAllKeys() {
        return new NameRange(new byte[] {1}, new byte[] {(byte) 0xff}, false);
    }

    /** The keys of all kinds of a bucket. */
    public static NameRange ofBucket(byte[] bucket) {
        return new NameRange(ofKeys(bucket, EMPTY).from, ofStrongKeys(bucket, EMPTY).to, false);
    }

    /** The plain keys of a bucket that begin with a prefix. */
    public static NameRange ofKeys(byte[] bucket, byte[] prefix) {
        byte[] from = KeyNames.ofPlain(bucket, prefix);
        return new NameRange(from, successor(from), false);
    }

    /** The strong keys of a bucket that begin with a prefix. */
    public static NameRange ofStrongKeys(byte[] bucket, byte[] prefix) {
        byte[] from = KeyNames.ofStrong(bucket, prefix);
        return new NameRange(from, successor(from), false);
    }

    /** The items of a bucket whose keys begin with a prefix. */
    public static NameRange ofItems(byte[] bucket, byte[] prefix) {
        byte[] end = successor(prefix);
        byte[] to = end.length == 0
                ? successor(KeyNames.ofItem(bucket, EMPTY, EMPTY))
                : KeyNames.ofItem(bucket, end, EMPTY);
        return new NameRange(KeyNames.ofItem(bucket, prefix, EMPTY), to, false);
    }

    /**
     * The items of a collection whose sort keys have a prefix and lie between two bounds. An empty array sets no limit.
     *
     * @param from the inclusive lower bound
     * @param to the exclusive upper bound
     */
    public static NameRange ofCollection(Key collection, byte[] prefix, byte[] from, byte[] to) {
        byte[] bucket = collection.bucket();
        byte[] first = KeyNames.ofItem(bucket, collection.name(), prefix);
        byte[] lower = max(first, KeyNames.ofItem(bucket, collection.name(), from));
        byte[] end = successor(first);
        byte[] upper = to.length == 0 ? end : min(end, KeyNames.ofItem(bucket, collection.name(), to));
        return new NameRange(lower, max(lower, upper), false);
    }

    /** The smallest byte string above all that begin with the prefix; empty if there is none. */
    private static byte[] successor(byte[] prefix) {
        int length = prefix.length;
        while (length > 0 && prefix[length - 1] == (byte) 0xff) {
            length--;
        }
        byte[] next = Arrays.copyOf(prefix, length);
        if (length > 0) {
            next[length - 1]++;
        }
        return next;
    }

    private static byte[] min(byte[] first, byte[] second) {
        return Arrays.compareUnsigned(first, second) <= 0 ? first : second;
    }

    private static byte[] max(byte[] first, byte[] second) {
        return Arrays.compareUnsigned(first, second) >= 0 ? first : second;
    }

    public NameRange reversed() {
        return new NameRange(from, to, !reverse);
    }

    public boolean isEmpty() {
        return Arrays.compareUnsigned(from, to) >= 0;
    }

    public boolean contains(byte[] name) {
        return Arrays.compareUnsigned(from, name) <= 0 && Arrays.compareUnsigned(name, to) < 0;
    }

    /** Compares two names, or two positions, in reading order. */
    public int compare(byte[] first, byte[] second) {
        return reverse ? Arrays.compareUnsigned(second, first) : Arrays.compareUnsigned(first, second);
    }

    /** The position before the first name. */
    public byte[] start() {
        return reverse ? to : from;
    }

    /** The position after the last name. */
    public byte[] end() {
        return reverse ? from : to;
    }

    /** The position directly after a name. */
    public byte[] after(byte[] name) {
        return reverse ? name : IndexKey.after(name);
    }

    /** The position directly before a name. */
    public byte[] before(byte[] name) {
        return reverse ? IndexKey.after(name) : name;
    }

    /** The part of this range that follows a position. */
    public NameRange remainderAfter(byte[] position) {
        return reverse
                ? new NameRange(from, max(from, min(to, position)), true)
                : new NameRange(min(to, max(from, position)), to, false);
    }

    /** The number of leading bytes that all names and positions in this range share. */
    public int sharedBytes() {
        int mismatch = Arrays.mismatch(from, to);
        return mismatch < 0 ? from.length : mismatch;
    }

    /** Removes the {@linkplain #sharedBytes shared bytes} from a name or position in this range. */
    public byte[] stripSharedPrefix(byte[] name) {
        return Arrays.copyOfRange(name, sharedBytes(), name.length);
    }

    /** The inverse of {@link #stripSharedPrefix}. */
    public byte[] restoreSharedPrefix(byte[] suffix) {
        int shared = sharedBytes();
        byte[] name = Arrays.copyOf(from, shared + suffix.length);
        System.arraycopy(suffix, 0, name, shared, suffix.length);
        return name;
    }
}
