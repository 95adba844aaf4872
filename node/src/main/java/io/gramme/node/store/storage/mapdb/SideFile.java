package io.gramme.node.store.storage.mapdb;

import io.gramme.node.base.runtime.Files;
import io.gramme.node.store.storage.RunRemovals;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/**
 * The metadata file of a sorted run, {@code NAME.side}. A run without an intact side file is rebuilt from the log, even
 * if its pages are intact. The layout is big-endian, with sizes in bytes:
 *
 * <ol>
 *   <li>magic (8; its last byte is the format version), page size (4), page count (4), entry count (8), size of the
 *       first keys (4), size of the filter (4)
 *   <li>the CRC32C of each page (4 each)
 *   <li>the first key of each page: length (2), bytes
 *   <li>zero padding to a multiple of 64
 *   <li>the Bloom filter
 *   <li>the removals ({@link RunRemovals#encode}; absent in version 1)
 *   <li>the CRC32C of everything before it (4)
 * </ol>
 *
 * @param masked whether the pages hold {@link MaskedEntryColumn}s, which is the only change in version 3
 * @param entryCount the number of entries in the run
 * @param pageChecksums the CRC32C of each page
 * @param firstKeys the first key of each page
 * @param removals the removal counts; empty for a version 1 file
 */
record SideFile(
        boolean masked,
        long entryCount,
        int[] pageChecksums,
        List<RunKey> firstKeys,
        KeyFilter filter,
        RunRemovals removals) {
    private static final long MAGIC_V1 = 0x4752414d4d455201L; // "GRAMMER", version 1
    private static final long MAGIC_V2 = MAGIC_V1 + 1;
    private static final long MAGIC_V3 = MAGIC_V1 + 2;
    private static final int FIXED_BYTES = 32;
    private static final int ALIGNMENT = 64;
    private static final int CHUNK_BYTES = 256 << 10;
    /** The filter of about 50,000 keys. A smaller one is not worth a file descriptor. */
    private static final int MAX_HEAP_FILTER_BYTES = 64 << 10;

    /** Writes the file without copying the filter. */
    void writeTo(Files.AppendFile file) throws IOException {
        int keyBytes =
                firstKeys.stream().mapToInt(key -> 2 + key.array().length).sum();
        ByteBuffer bits = filter.bytes();
        ByteBuffer head = ByteBuffer.allocate(filterOffset(pageChecksums.length, keyBytes));
        head.putLong(masked ? MAGIC_V3 : MAGIC_V2).putInt(RunFormat.PAGE_BYTES).putInt(pageChecksums.length);
        head.putLong(entryCount).putInt(keyBytes).putInt(bits.remaining());
        for (int checksum : pageChecksums) {
            head.putInt(checksum);
        }
        for (RunKey key : firstKeys) {
            head.putShort((short) key.array().length).put(key.array());
        }
        head.clear();
        ByteBuffer tail = ByteBuffer.allocate(removals.bytes() + Integer.BYTES);
        removals.encode(tail);
        CRC32C crc = new CRC32C();
        crc.update(head.duplicate());
        crc.update(bits.duplicate());
        crc.update(tail.duplicate().flip());
        tail.putInt((int) crc.getValue()).flip();
        for (ByteBuffer part : List.of(head, bits, tail)) {
            // The JDK copies each write into a direct buffer of the same size, and keeps that buffer.
            for (int offset = 0; offset < part.limit(); offset += CHUNK_BYTES) {
                file.append(part.slice(offset, Math.min(CHUNK_BYTES, part.limit() - offset)));
            }
        }
    }

    /**
     * Reads the file, or returns {@code null} if it is corrupt. A large filter is mapped ({@link #isFilterMapped}) and
     * is valid only until the file is closed.
     */
    static @Nullable SideFile read(Files.ReadFile file) throws IOException {
        int end = Math.toIntExact(file.size()) - Integer.BYTES;
        if (end < FIXED_BYTES || !isIntact(file, end)) {
            return null;
        }
        ByteBuffer fixedHeader = read(file, 0, FIXED_BYTES);
        long magic = fixedHeader.getLong();
        if (magic < MAGIC_V1 || magic > MAGIC_V3 || fixedHeader.getInt() != RunFormat.PAGE_BYTES) {
            return null;
        }
        int pageCount = fixedHeader.getInt();
        long entryCount = fixedHeader.getLong();
        int filterOffset = filterOffset(pageCount, fixedHeader.getInt());
        int filterBytes = fixedHeader.getInt();
        int filterEnd = filterOffset + filterBytes;
        if (filterEnd > end || (magic == MAGIC_V1 && filterEnd < end)) {
            return null;
        }
        ByteBuffer head = read(file, FIXED_BYTES, filterOffset - FIXED_BYTES);
        int[] checksums = new int[pageCount];
        for (int page = 0; page < pageCount; page++) {
            checksums[page] = head.getInt();
        }
        List<RunKey> keys = readKeys(head, pageCount);
        RunRemovals removals =
                magic == MAGIC_V1 ? RunRemovals.NONE : RunRemovals.decode(read(file, filterEnd, end - filterEnd));
        ByteBuffer bits = filterBytes > MAX_HEAP_FILTER_BYTES
                ? file.map(filterOffset, filterBytes)
                : read(file, filterOffset, filterBytes);
        return new SideFile(magic == MAGIC_V3, entryCount, checksums, keys, KeyFilter.wrap(bits), removals);
    }

    /** Whether {@link #read} mapped the filter. Reading it can then fail as described in {@link ReadVolume}. */
    boolean isFilterMapped() {
        return filter.bytes().capacity() > MAX_HEAP_FILTER_BYTES;
    }

    /** Reads the file instead of mapping it, because checksumming a mapped bad sector crashes the process. */
    private static boolean isIntact(Files.ReadFile file, int end) throws IOException {
        CRC32C crc = new CRC32C();
        ByteBuffer chunk = ByteBuffer.allocate(Math.min(CHUNK_BYTES, end));
        for (int offset = 0; offset < end; offset += CHUNK_BYTES) {
            file.read(offset, chunk.clear().limit(Math.min(CHUNK_BYTES, end - offset)));
            crc.update(chunk.flip());
        }
        return (int) crc.getValue() == read(file, end, Integer.BYTES).getInt();
    }

    private static ByteBuffer read(Files.ReadFile file, int position, int length) throws IOException {
        ByteBuffer bytes = ByteBuffer.allocate(length);
        for (int offset = 0; offset < length; offset += CHUNK_BYTES) {
            file.read((long) position + offset, bytes.slice(offset, Math.min(CHUNK_BYTES, length - offset)));
        }
        return bytes;
    }

    private static List<RunKey> readKeys(ByteBuffer buffer, int pageCount) {
        List<RunKey> keys = new ArrayList<>(pageCount);
        for (int page = 0; page < pageCount; page++) {
            byte[] key = new byte[buffer.getShort() & 0xffff];
            buffer.get(key);
            keys.add(new RunKey(key));
        }
        return keys;
    }

    int pageCount() {
        return pageChecksums.length;
    }

    private static int filterOffset(int pageCount, int keyBytes) {
        int usedBytes = FIXED_BYTES + Integer.BYTES * pageCount + keyBytes;
        return (usedBytes + ALIGNMENT - 1) / ALIGNMENT * ALIGNMENT;
    }
}
