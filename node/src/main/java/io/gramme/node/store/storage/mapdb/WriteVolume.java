package io.gramme.node.store.storage.mapdb;

import io.gramme.node.base.runtime.Files;
import io.gramme.node.base.runtime.Invariants;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.mapdb.DataInput2;

/**
 * Appends the pages from MapDB's sink to a file, and records each page's checksum and first key for the side file. The
 * counters that the sink finally writes back to the first page are kept separately.
 */
final class WriteVolume extends RunVolume {
    private final Files.AppendFile file;
    private final List<RunKey> firstKeys = new ArrayList<>();
    private int[] checksums = new int[16];
    private long entryCount;

    WriteVolume(Files.AppendFile file) {
        this.file = file;
    }

    /** The first keys of the pages written so far. The list grows as pages are added. */
    List<RunKey> firstKeys() {
        return firstKeys;
    }

    int[] checksums() {
        return Arrays.copyOf(checksums, firstKeys.size());
    }

    /** The number of entries, known once the sink has finished. */
    long entryCount() {
        return entryCount;
    }

    @Override
    public void ensureAvailable(long offset) {
        // the file grows by appending
    }

    @Override
    public void putData(long offset, byte[] source, int from, int count) {
        Invariants.check(
                offset == file.position() && count == RunFormat.PAGE_BYTES,
                "page of %s bytes at %s, expected at %s",
                count,
                offset,
                file.position());
        ByteBuffer page = ByteBuffer.wrap(source, from, count).slice();
        int pageIndex = firstKeys.size();
        if (pageIndex == checksums.length) {
            checksums = Arrays.copyOf(checksums, 2 * pageIndex);
        }
        checksums[pageIndex] = RunFormat.crc(page.duplicate());
        firstKeys.add(new RunKey(KeyColumn.firstKeyOf(page, pageIndex == 0)));
        try {
            file.append(page);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Override
    public void putLong(long offset, long value) {
        if (offset == 0) {
            Invariants.check(value == RunFormat.TABLE_HEADER, "MapDB's table head is %x", value);
        }
        if (offset == RunFormat.ENTRY_COUNT_OFFSET) {
            entryCount = value;
        }
    }

    @Override
    public void sync() {
        // the writer forces the file itself
    }

    /** The sink ends by opening the table it wrote; see {@link KeyColumn}. */
    @Override
    public long getLong(long offset) {
        return offset == RunFormat.ENTRY_COUNT_OFFSET ? entryCount : firstKeys.size() - 1L;
    }

    @Override
    public int getInt(long offset) {
        return 0;
    }

    @Override
    public DataInput2 getDataInput(long offset, int size) {
        return placeholderInput();
    }

    @Override
    public long length() {
        return file.position();
    }

    @Override
    public boolean isReadOnly() {
        return false;
    }
}
