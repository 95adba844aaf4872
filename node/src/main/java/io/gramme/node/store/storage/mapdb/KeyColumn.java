package io.gramme.node.store.storage.mapdb;

import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import org.mapdb.DataInput2;
import org.mapdb.DataOutput2;

/**
 * Serializes the keys of a table node with prefix compression: the length of the common prefix (2 bytes), the end of
 * each suffix (2 bytes each, relative to the first suffix), the prefix, and the suffixes. The first key is therefore
 * contiguous, and all comparisons are made in place.
 *
 * <p>MapDB reads the first key of every page when it opens a table. To avoid touching every page, those keys come from
 * the already verified side file while {@code opening} is set.
 */
final class KeyColumn extends ColumnSerializer<RunKey> {
    private static final RunKey PLACEHOLDER = new RunKey(new byte[0]);

    private final RunKey view = new RunKey();
    private final List<RunKey> firstKeys;
    private boolean opening;

    /** @param firstKeys the first key of each page; for a writer, a list that grows with the pages */
    KeyColumn(List<RunKey> firstKeys) {
        this.firstKeys = firstKeys;
    }

    void setOpening(boolean value) {
        opening = value;
    }

    @Override
    public int compare(RunKey left, RunKey right) {
        return left.compareTo(right);
    }

    @Override
    public void valueArraySerialize(DataOutput2 out, Object values) {
        Object[] keys = (Object[]) values;
        byte[] first = arrayOf(keys[0]);
        byte[] last = arrayOf(keys[keys.length - 1]);
        int prefixLength = commonPrefixLength(first, last);
        int end = 0;
        ByteBuffer header = ByteBuffer.allocate(2 + 2 * keys.length).putShort((short) prefixLength);
        for (Object key : keys) {
            end += arrayOf(key).length - prefixLength;
            header.putShort((short) end);
        }
        append(out, header.array(), 0, header.capacity());
        append(out, first, 0, prefixLength);
        for (Object key : keys) {
            byte[] bytes = arrayOf(key);
            append(out, bytes, prefixLength, bytes.length - prefixLength);
        }
    }

    @Override
    public Object valueArrayDeserialize(DataInput2 in, int count) {
        ByteBuffer bytes = bufferOf(in);
        int offset = in.getPos();
        int prefixLength = unsignedShort(bytes, offset);
        int prefixOffset = offset + 2 + 2 * count;
        RunKey[] keys = new RunKey[count];
        int start = 0;
        for (int i = 0; i < count; i++) {
            int end = unsignedShort(bytes, offset + 2 + 2 * i);
            byte[] key = new byte[prefixLength + end - start];
            bytes.get(prefixOffset, key, 0, prefixLength);
            bytes.get(prefixOffset + prefixLength + start, key, prefixLength, end - start);
            keys[i] = new RunKey(key);
            start = end;
        }
        return keys;
    }

    @Override
    public RunKey valueArrayBinaryGet(DataInput2 in, int count, int index) {
        if (opening) {
            return PLACEHOLDER;
        }
        if (index != 0) {
            return ((RunKey[]) valueArrayDeserialize(in, count))[index];
        }
        ByteBuffer bytes = bufferOf(in);
        int offset = in.getPos();
        view.pointTo(bytes, offset + 2 + 2 * count, unsignedShort(bytes, offset) + unsignedShort(bytes, offset + 2));
        return view;
    }

    @Override
    @SuppressWarnings("rawtypes")
    public int valueArrayBinarySearch(RunKey key, DataInput2 in, int count, Comparator order) {
        byte[] target = key.array();
        ByteBuffer bytes = bufferOf(in);
        int endsOffset = in.getPos() + 2;
        int prefixLength = unsignedShort(bytes, endsOffset - 2);
        int prefixOffset = endsOffset + 2 * count;
        int comparison = RunKey.compareBytes(target, 0, bytes, prefixOffset, Math.min(prefixLength, target.length));
        if (comparison != 0 || target.length < prefixLength) {
            return comparison > 0 ? -(count + 1) : -1;
        }
        int suffixesOffset = prefixOffset + prefixLength;
        int low = 0;
        int high = count - 1;
        while (low <= high) {
            int middle = (low + high) >>> 1;
            int start = middle == 0 ? 0 : unsignedShort(bytes, endsOffset + 2 * middle - 2);
            int length = unsignedShort(bytes, endsOffset + 2 * middle) - start;
            comparison = RunKey.compare(target, prefixLength, bytes, suffixesOffset + start, length);
            if (comparison == 0) {
                return middle;
            }
            if (comparison < 0) {
                high = middle - 1;
            } else {
                low = middle + 1;
            }
        }
        return -(low + 1);
    }

    @Override
    public int valueArraySearch(Object values, RunKey key) {
        Object[] keys = (Object[]) values;
        int low = 0;
        int high = keys.length - 1;
        while (low <= high) {
            int middle = (low + high) >>> 1;
            int comparison = key.compareTo((RunKey) keys[middle]);
            if (comparison == 0) {
                return middle;
            }
            if (comparison < 0) {
                high = middle - 1;
            } else {
                low = middle + 1;
            }
        }
        return -(low + 1);
    }

    @Override
    public Object valueArrayFromArray(Object[] values) {
        return values.length > 0 && values[0] == PLACEHOLDER ? firstKeys.toArray() : values;
    }

    /** The first key of a page written by MapDB's sink. The {@code isFirstPage} page begins with the table header. */
    static byte[] firstKeyOf(ByteBuffer page, boolean isFirstPage) {
        int offset = page.getInt((isFirstPage ? RunFormat.HEADER_BYTES : 0) + 4);
        int count = page.get(offset) & 0x7f;
        int endsOffset = offset + 3;
        byte[] key = new byte[unsignedShort(page, offset + 1) + unsignedShort(page, endsOffset)];
        page.get(endsOffset + 2 * count, key);
        return key;
    }

    private static byte[] arrayOf(Object key) {
        return ((RunKey) key).array();
    }

    private static int commonPrefixLength(byte[] left, byte[] right) {
        int mismatch = Arrays.mismatch(left, right);
        return mismatch < 0 ? left.length : mismatch;
    }

    private static int unsignedShort(ByteBuffer bytes, int offset) {
        return bytes.getShort(offset) & 0xffff;
    }

    private static void append(DataOutput2 out, byte[] bytes, int from, int count) {
        out.ensureAvail(count);
        System.arraycopy(bytes, from, out.buf, out.pos, count);
        out.pos += count;
    }
}
