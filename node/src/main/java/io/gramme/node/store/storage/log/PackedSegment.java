package io.gramme.node.store.storage.log;

import static io.gramme.node.store.storage.log.PackedLayout.BLOCK_BYTES;
import static io.gramme.node.store.storage.log.PackedLayout.CHECKSUM_BYTES;

import io.gramme.node.base.runtime.Files;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * Reads a packed segment as if it were the original file, so that every log position stays valid. A read returns the
 * original bytes or throws. See {@link PackedLayout} for the format. Thread-safe.
 */
public final class PackedSegment implements Files.ReadFile {
    /** Bounds the memory that a read needs besides its result, whatever the table contains. */
    private static final int BLOCKS_PER_READ = 15;

    private final Files.ReadFile file;
    private final PackedLayout layout;
    private final DecoderCache decoders;
    private final long fileBytes;
    private int @Nullable [] rebuiltTable;
    private volatile boolean closed;

    /** The bytes were read and are wrong, so that no later read of them can succeed. */
    static final class CorruptException extends IOException {
        private static final long serialVersionUID = 1;

        private CorruptException(String message) {
            super(message);
        }
    }

    /** Reads through one copy of the table or the dictionary. */
    @FunctionalInterface
    private interface CopyReader {
        byte[] read(int copy) throws IOException;
    }

    PackedSegment(Files.ReadFile file, PackedLayout layout, DecoderCache decoders) throws IOException {
        this.file = file;
        this.layout = layout;
        this.decoders = decoders;
        this.fileBytes = file.size();
    }

    /** Provides the decoders only when a packed segment needs them. */
    @FunctionalInterface
    public interface Decoders {
        /** @throws IOException if there is no codec */
        DecoderCache require() throws IOException;
    }

    /**
     * Opens a segment, packed or not. A packed one whose headers are both damaged counts as not packed, and its readers
     * then find no valid frame.
     */
    public static Files.ReadFile open(Files files, int segment, Decoders decoders) throws IOException {
        Files.ReadFile file = files.open(SegmentFile.path(segment));
        try {
            PackedLayout layout = readLayout(file, segment);
            if (layout != null && layout.format() != PackedLayout.FORMAT) {
                throw new IOException(SegmentFile.path(segment) + " is packed in format " + layout.format()
                        + ", this version reads " + PackedLayout.FORMAT + "; start it with the version that wrote it");
            }
            return layout == null ? file : new PackedSegment(file, layout, decoders.require());
        } catch (IOException e) {
            file.close();
            throw e;
        }
    }

    /** The end of an unsealed segment is a client's value, so it counts as a header only if the start is damaged. */
    private static @Nullable PackedLayout readLayout(Files.ReadFile file, int segment) throws IOException {
        long size = file.size();
        ByteBuffer start = readHeader(file, 0);
        PackedLayout layout = PackedLayout.decode(start, segment, size);
        return layout != null || FrameFormat.isSegmentFrame(start, segment) || size < PackedLayout.HEADER_BYTES
                ? layout
                : PackedLayout.decode(readHeader(file, size - PackedLayout.HEADER_BYTES), segment, size);
    }

    private static ByteBuffer readHeader(Files.ReadFile file, long position) {
        try {
            return file.load(position, Math.max(PackedLayout.HEADER_BYTES, FrameFormat.SEGMENT_FRAME_BYTES));
        } catch (IOException e) {
            return ByteBuffer.allocate(0);
        }
    }

    /** The length of the original segment. */
    @Override
    public long size() {
        return layout.logicalBytes();
    }

    /** The length of the packed file. */
    public long diskBytes() {
        return fileBytes;
    }

    @Override
    public boolean isReplaced() throws IOException {
        return file.isReplaced();
    }

    @Override
    public int read(long position, ByteBuffer into) throws IOException {
        return read(position, into, false);
    }

    @Override
    public ByteBuffer load(long position, int length) throws IOException {
        ByteBuffer bytes = ByteBuffer.allocate(length);
        read(position, bytes, true);
        return bytes.flip();
    }

    /** @param isLoad whether this is a {@link #load}, during which the file may be closed */
    private int read(long position, ByteBuffer into, boolean isLoad) throws IOException {
        long end = Math.min(size(), position + into.remaining());
        if (position >= end) {
            return 0;
        }
        try (DecoderCache.Lease lease = decoders.acquire(this)) {
            for (long next = position; next < end; ) {
                int first = blockAt(next);
                int count = Math.min(BLOCKS_PER_READ, blockAt(end - 1) - first + 1);
                byte[] bytes = readBlocks(first, count, lease.decoder, isLoad);
                int offset = (int) (next % BLOCK_BYTES);
                int length = (int) Math.min(bytes.length - offset, end - next);
                into.put(bytes, offset, length);
                next += length;
            }
        }
        return (int) (end - position);
    }

    private static int blockAt(long position) {
        return (int) (position / BLOCK_BYTES);
    }

    /** If both copies fail, a fault of the disk takes precedence over wrong bytes, because it may not last. */
    private static byte[] readEitherCopy(CopyReader reader) throws IOException {
        try {
            return reader.read(0);
        } catch (IOException first) {
            try {
                return reader.read(1);
            } catch (CorruptException second) {
                throw first;
            }
        }
    }

    /** Only damage leads beyond the first table, to bytes that no check of the page cache has covered. */
    private byte[] readBlocks(int first, int count, BlockCodec.Decoder decoder, boolean isLoad) throws IOException {
        try {
            return readEitherCopy(copy -> decodeBlocks(
                    readTable(copy, first, count, isLoad || copy > 0), first, decoder, isLoad || copy > 0));
        } catch (CorruptException e) {
            if (isTablePlausible(first, count)) {
                throw e;
            }
            int[] offsets = Arrays.copyOfRange(rebuiltTable(decoder), first, first + count + 1);
            if (offsets[count] == 0) {
                throw e;
            }
            return decodeBlocks(offsets, first, decoder, true);
        }
    }

    /** If it is, a block is damaged, and reading the whole file would not help. */
    private boolean isTablePlausible(int first, int count) throws IOException {
        try {
            readTable(0, first, count, true);
            return readTable(0, layout.blocks() - 1, 1, true)[1] == layout.tablePosition(0, fileBytes);
        } catch (CorruptException e) {
            return false;
        }
    }

    private synchronized int[] rebuiltTable(BlockCodec.Decoder decoder) throws IOException {
        if (rebuiltTable == null) {
            rebuiltTable = PackedTableRebuild.run(file, layout, decoder);
        }
        return rebuiltTable;
    }

    private byte[] decodeBlocks(int[] offsets, int first, BlockCodec.Decoder decoder, boolean isLoad)
            throws IOException {
        int count = offsets.length - 1;
        ByteBuffer stored = readExactly(offsets[0], offsets[count] - offsets[0], isLoad);
        byte[] bytes = new byte[(count - 1) * BLOCK_BYTES + layout.blockBytes(first + count - 1)];
        for (int i = 0; i < count; i++) {
            int start = offsets[i] - offsets[0] + CHECKSUM_BYTES;
            int length = offsets[i + 1] - offsets[i] - CHECKSUM_BYTES;
            int blockBytes = layout.blockBytes(first + i);
            if (stored.getInt(start - CHECKSUM_BYTES)
                    != layout.blockChecksum(first + i, stored.array(), stored.arrayOffset() + start, length)) {
                throw corrupt("block " + (first + i) + " has a wrong checksum");
            } else if (length == blockBytes) {
                stored.get(start, bytes, i * BLOCK_BYTES, length);
            } else if (!decoder.decode(
                    stored.slice(start, length), ByteBuffer.wrap(bytes, i * BLOCK_BYTES, blockBytes))) {
                throw corrupt("block " + (first + i) + " cannot be decompressed");
            }
        }
        return bytes;
    }

    /** Returns the file offsets of the blocks and of their end. */
    private int[] readTable(int copy, int first, int count, boolean isLoad) throws IOException {
        int[] offsets = new int[count + 1];
        readExactly(entryPosition(copy, first), offsets.length * Integer.BYTES, isLoad)
                .asIntBuffer()
                .get(offsets);
        for (int i = 0; i < count; i++) {
            long length = (long) offsets[i + 1] - offsets[i] - CHECKSUM_BYTES;
            if (offsets[i] < 0 || length < 1 || length > layout.blockBytes(first + i)) {
                throw corrupt("the table entry of block " + (first + i) + " is invalid");
            }
        }
        return offsets;
    }

    private long entryPosition(int copy, int block) {
        return layout.tablePosition(copy, fileBytes) + (long) block * Integer.BYTES;
    }

    byte[] readDictionary() throws IOException {
        if (layout.dictionaryBytes() == 0) {
            return new byte[0];
        }
        return readEitherCopy(copy -> {
            byte[] dictionary = readExactly(layout.dictionaryPosition(copy, fileBytes), layout.dictionaryBytes(), true)
                    .array();
            if (PackedLayout.checksum(dictionary) != layout.dictionaryChecksum()) {
                throw corrupt("the dictionary has a wrong checksum");
            }
            return dictionary;
        });
    }

    private ByteBuffer readExactly(long position, int length, boolean isLoad) throws IOException {
        ByteBuffer bytes;
        if (isLoad) {
            bytes = file.load(position, length);
        } else {
            bytes = ByteBuffer.allocate(length);
            file.read(position, bytes);
            bytes.flip();
        }
        if (bytes.remaining() < length) {
            throw corrupt("the file ends before offset " + (position + length));
        }
        return bytes;
    }

    private CorruptException corrupt(String problem) {
        return new CorruptException(SegmentFile.path(layout.segment()) + ": " + problem);
    }

    /** A range of many blocks counts as not cached, so that a reader thread decompresses it instead of an event loop. */
    @Override
    public boolean isCached(long position, int length) {
        long end = Math.min(size(), position + length);
        if (position >= end) {
            return true;
        }
        int first = blockAt(position);
        int count = blockAt(end - 1) - first + 1;
        boolean hasDictionary = layout.dictionaryBytes() == 0
                || decoders.contains(this)
                || file.isCached(layout.dictionaryPosition(0, fileBytes), layout.dictionaryBytes());
        if (count > BLOCKS_PER_READ
                || !hasDictionary
                || !file.isCached(entryPosition(0, first), (count + 1) * Integer.BYTES)) {
            return false;
        }
        try {
            int[] offsets = readTable(0, first, count, false);
            return file.isCached(offsets[0], offsets[count] - offsets[0]);
        } catch (IOException e) {
            return false;
        }
    }

    @Override
    public ByteBuffer map(long position, long length) {
        throw new UnsupportedOperationException("a packed segment cannot be mapped");
    }

    boolean isClosed() {
        return closed;
    }

    @Override
    public void close() throws IOException {
        closed = true;
        decoders.remove(this);
        file.close();
    }
}
