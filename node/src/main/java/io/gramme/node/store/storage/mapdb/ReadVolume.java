package io.gramme.node.store.storage.mapdb;

import io.gramme.node.base.runtime.Files;
import io.gramme.node.store.storage.IndexDamage;
import io.gramme.node.store.storage.LoadedRanges;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;
import org.mapdb.DataInput2;

/**
 * The memory-mapped pages of a sorted run. Each page's checksum is verified on first access, before any of its content
 * is used. One input object per mapping is reused, because MapDB finishes with one before it requests the next.
 *
 * <p>A mapped page can become unreadable through a bad sector or a truncated file. If a JVM intrinsic such as the
 * checksum reads it, the JVM crashes, so checksums are computed on bytes read from the file. A plain read of the
 * mapping returns arbitrary data, and the JVM throws an {@link InternalError} when the thread next returns from native
 * code. Callers must therefore call {@link #checkReadFault()} before they trust a result.
 */
final class ReadVolume extends RunVolume {
    private static final int SLICE_SHIFT = 30;
    private static final long SLICE_MASK = (1L << SLICE_SHIFT) - 1;

    private final String name;
    private final Files.ReadFile file;
    private final SideFile side;
    private final ByteBuffer[] slices;
    private final DataInput2.ByteBuffer[] inputs;
    private final boolean[] verified;

    /** The pages whose last checksum was wrong. They are not read again, so that searches do not wait in vain. */
    private final boolean[] corrupt;

    private boolean opening = true;
    private int lastAccessedPage;
    private LoadedRanges loadedRanges = LoadedRanges.NONE;
    private boolean scanning;

    /** The page that the current search has entered, or -1. */
    private int currentPage = -1;

    /** That page, if a reader thread has loaded it. */
    private DataInput2.@Nullable ByteBuffer loadedPage;

    /** @param file contains exactly the pages that the side file lists */
    ReadVolume(String name, Files.ReadFile file, SideFile side) throws IOException {
        this.name = name;
        this.file = file;
        this.side = side;
        long length = (long) side.pageCount() << RunFormat.PAGE_SHIFT;
        int count = (int) ((length + SLICE_MASK) >>> SLICE_SHIFT);
        slices = new ByteBuffer[count];
        inputs = new DataInput2.ByteBuffer[count];
        for (int i = 0; i < count; i++) {
            long from = (long) i << SLICE_SHIFT;
            slices[i] = file.map(from, Math.min(1L << SLICE_SHIFT, length - from))
                    .slice()
                    .order(ByteOrder.BIG_ENDIAN);
            inputs[i] = new DataInput2.ByteBuffer(slices[i], 0);
        }
        verified = new boolean[side.pageCount()];
        corrupt = new boolean[side.pageCount()];
    }

    /** Enables page reads. Until this call, MapDB's reads are served from the side file. */
    void finishOpening() {
        opening = false;
    }

    void readThrough(LoadedRanges ranges) {
        loadedRanges = ranges;
    }

    /** Call before each lookup and seek, because the current page may have left the page cache since the last. */
    void beginSearch(boolean isScan) {
        scanning = isScan;
        currentPage = -1;
    }

    /** Call before each step of a cursor, which may follow a lookup. */
    void continueScan() {
        scanning = true;
    }

    /** Verifies a page by reading it from the file, not the mapping. Returns {@code null} if it is intact. */
    @Nullable
    IndexDamage verify(int page) {
        ByteBuffer bytes = ByteBuffer.allocate(RunFormat.PAGE_BYTES);
        try {
            file.read((long) page << RunFormat.PAGE_SHIFT, bytes);
            return verify(page, bytes.flip());
        } catch (IOException e) {
            return damageOf(page, String.valueOf(e.getMessage()));
        }
    }

    private @Nullable IndexDamage verify(int page, ByteBuffer bytes) {
        corrupt[page] = bytes.limit() != RunFormat.PAGE_BYTES || RunFormat.crc(bytes) != side.pageChecksums()[page];
        return corrupt[page] ? damageOf(page, "checksum") : null;
    }

    @Override
    public long getLong(long offset) {
        if (offset == RunFormat.ENTRY_COUNT_OFFSET) {
            return side.entryCount();
        }
        if (offset == RunFormat.LAST_PAGE_OFFSET) {
            return side.pageCount() - 1L;
        }
        if (offset == RunFormat.PAGE_SIZE_OFFSET) {
            return RunFormat.PAGE_BYTES;
        }
        throw new UnsupportedOperationException("no counter at " + offset);
    }

    @Override
    public int getInt(long offset) {
        if (opening) {
            return 0;
        }
        DataInput2.ByteBuffer input = inputAt(offset);
        return input.buf.getInt(input.pos);
    }

    @Override
    public DataInput2 getDataInput(long offset, int size) {
        return opening ? placeholderInput() : inputAt(offset);
    }

    private DataInput2.ByteBuffer inputAt(long offset) {
        int page = (int) (offset >>> RunFormat.PAGE_SHIFT);
        if (page != currentPage || page < 0) {
            enter(page);
        }
        DataInput2.ByteBuffer input = loadedPage == null ? inputs[(int) (offset >>> SLICE_SHIFT)] : loadedPage;
        input.pos = (int) (offset & (loadedPage == null ? SLICE_MASK : RunFormat.PAGE_BYTES - 1));
        return input;
    }

    @Override
    public long length() {
        return (long) side.pageCount() << RunFormat.PAGE_SHIFT;
    }

    @Override
    public boolean isReadOnly() {
        return true;
    }

    private void enter(int page) {
        // An offset read from an unreadable page may be out of range, so check it before recording the page.
        boolean isVerified = verified[page];
        lastAccessedPage = page;
        if (corrupt[page]) {
            throw new DamagedPageException(damageOf(page, "checksum"));
        }
        long position = (long) page << RunFormat.PAGE_SHIFT;
        ByteBuffer bytes;
        try {
            bytes = loadedRanges.find(file, position, RunFormat.PAGE_BYTES, scanning);
        } catch (IOException e) {
            throw new DamagedPageException(damageOf(page, String.valueOf(e.getMessage())));
        }
        if (bytes == null) {
            file.onMappedRead(position, RunFormat.PAGE_BYTES);
        }
        // A page that has been loaded from the disk again may have changed since it was verified.
        if (!isVerified || bytes != null) {
            IndexDamage damage = bytes == null ? verify(page) : verify(page, bytes.duplicate());
            if (damage != null) {
                throw new DamagedPageException(damage);
            }
            verified[page] = true;
        }
        currentPage = page;
        loadedPage = bytes == null ? null : new DataInput2.ByteBuffer(bytes, 0);
    }

    /**
     * Checks that all of this thread's reads of mapped pages so far have succeeded.
     *
     * @throws InternalError if one failed, in which case all results derived from those reads are invalid
     */
    static void checkReadFault() {
        // Any native method that is not an intrinsic would work; this one costs a few nanoseconds.
        Thread.holdsLock(ReadVolume.class);
    }

    /** Handles a failed read of a verified page. Every page is verified again before its next use. */
    IndexDamage onReadFault() {
        Arrays.fill(verified, false);
        currentPage = -1;
        IndexDamage damage = verify(lastAccessedPage);
        return damage == null ? damageOf(lastAccessedPage, "the disk could not read it") : damage;
    }

    /** Returns the damage if an unreadable page caused the exception, and otherwise rethrows the exception. */
    IndexDamage damageOrRethrow(RuntimeException failure) {
        try {
            checkReadFault();
        } catch (InternalError readFault) {
            return onReadFault();
        }
        throw failure;
    }

    private IndexDamage damageOf(int page, String reason) {
        return new IndexDamage(name, page, "index run " + name + ", page " + page + ": " + reason);
    }
}
