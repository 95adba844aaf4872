package io.gramme.node.store.storage.mapdb;

import io.gramme.node.store.storage.IndexEntry;
import java.util.Collections;
import java.util.Iterator;
import java.util.Map;
import java.util.NoSuchElementException;
import org.mapdb.DataInput2;

/**
 * Iterates over a range of a sorted table in descending order. It reads the pages itself, because MapDB's descending
 * iterator returns entries outside its bounds.
 *
 * <p>A page holds its number of nodes, the offsets of the nodes' key columns, and the offsets of their entry columns,
 * as four bytes each. A key column begins with its number of keys. Not thread-safe.
 */
final class DescendingEntries implements Iterator<Map.Entry<RunKey, IndexEntry>> {
    private final ReadVolume volume;
    private final KeyColumn keyColumn;
    private final ColumnSerializer<IndexEntry> entryColumn;
    private final RunKey from;
    private int page;
    private int node;
    private RunKey[] keys = {};

    /** The position of the next entry in {@link #keys}; negative once the node is exhausted. */
    private int index = -1;

    /**
     * @param from the inclusive lower bound
     * @param to the exclusive upper bound
     */
    DescendingEntries(ReadVolume volume, SideFile side, RunKey from, RunKey to) {
        this.volume = volume;
        this.keyColumn = new KeyColumn(side.firstKeys());
        this.entryColumn = RunFormat.entryColumn(side.masked());
        this.from = from;
        this.page = lowerIndex(Collections.binarySearch(side.firstKeys(), to, RunKey::compareTo));
        if (page >= 0) {
            node = lastNodeBelow(to);
            loadKeys();
            index = lowerIndex(keyColumn.valueArraySearch(keys, to));
        }
    }

    /** Converts the result of a binary search to the position of the greatest element below the key, or -1. */
    private static int lowerIndex(int searchResult) {
        return searchResult >= 0 ? searchResult - 1 : -searchResult - 2;
    }

    /** The page's first key is below the bound, so such a node exists. */
    private int lastNodeBelow(RunKey bound) {
        int low = 0;
        int high = nodeCount() - 1;
        while (low < high) {
            int middle = (low + high + 1) >>> 1;
            DataInput2 column = column(middle);
            if (keyColumn.valueArrayBinaryGet(column, keyCount(column), 0).compareTo(bound) < 0) {
                low = middle;
            } else {
                high = middle - 1;
            }
        }
        return low;
    }

    @Override
    public boolean hasNext() {
        if (index < 0 && (node > 0 || page > 0)) {
            if (--node < 0) {
                page--;
                node = nodeCount() - 1;
            }
            loadKeys();
            index = keys.length - 1;
        }
        return index >= 0 && keys[index].compareTo(from) >= 0;
    }

    @Override
    public Map.Entry<RunKey, IndexEntry> next() {
        if (!hasNext()) {
            throw new NoSuchElementException();
        }
        IndexEntry entry = entryColumn.valueArrayBinaryGet(column(nodeCount() + node), keys.length, index);
        return Map.entry(keys[index--], entry);
    }

    private void loadKeys() {
        DataInput2 column = column(node);
        keys = (RunKey[]) keyColumn.valueArrayDeserialize(column, keyCount(column));
    }

    /** Reads a count of at most {@link RunFormat#NODE_ENTRIES}, which MapDB packs into the low bits of one byte. */
    private static int keyCount(DataInput2 column) {
        int position = column.getPos();
        column.setPos(position + 1);
        return ColumnSerializer.bufferOf(column).get(position) & 0x7f;
    }

    private long pageHeaderOffset() {
        return page == 0 ? RunFormat.HEADER_BYTES : (long) page << RunFormat.PAGE_SHIFT;
    }

    private int nodeCount() {
        return volume.getInt(pageHeaderOffset());
    }

    /** The input is valid until the volume is asked for another. */
    private DataInput2 column(int number) {
        int offset = volume.getInt(pageHeaderOffset() + (long) Integer.BYTES * (1 + number));
        return volume.getDataInput(((long) page << RunFormat.PAGE_SHIFT) + offset, -1);
    }
}
