package io.gramme.node.store.storage.mapdb;

import io.gramme.node.store.storage.IndexEntry;
import java.nio.ByteBuffer;
import java.util.zip.CRC32C;

/** The layout constants of a sorted run. They are fixed by the format version in {@link SideFile}. */
final class RunFormat {
    /** A node with 32 maximum-length keys and entries takes 39 KiB. It must fit in a page, or MapDB's sink fails. */
    static final int PAGE_BYTES = 64 * 1024;

    static final int PAGE_SHIFT = 16;
    static final int NODE_ENTRIES = 32;
    /** The first 8 bytes of a MapDB 3.1 sorted table: file marker, table marker, version 0 and no feature flags. */
    static final long TABLE_HEADER = 0x4a0a_0000_0000_0000L;
    /** The offsets of MapDB's counters in the first page. */
    static final int ENTRY_COUNT_OFFSET = 16;

    static final int LAST_PAGE_OFFSET = 24;
    static final int PAGE_SIZE_OFFSET = 32;
    /** Bytes before the first page's nodes. */
    static final int HEADER_BYTES = 64;

    static final String RUN_SUFFIX = ".run";
    static final String SIDE_SUFFIX = ".side";
    static final String TEMP_SUFFIX = ".new";

    private RunFormat() {}

    /** A serializer for one thread; see {@link SideFile#masked}. */
    static ColumnSerializer<IndexEntry> entryColumn(boolean masked) {
        return masked ? new MaskedEntryColumn() : new EntryColumn();
    }

    static int crc(ByteBuffer bytes) {
        CRC32C crc = new CRC32C();
        crc.update(bytes);
        return (int) crc.getValue();
    }
}
