package io.gramme.node.store.storage.log;

import static io.gramme.node.store.storage.log.PackedLayout.BLOCK_BYTES;
import static io.gramme.node.store.storage.log.PackedLayout.CHECKSUM_BYTES;

import io.gramme.node.base.runtime.Files;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Produces the packed form of a sealed segment in pieces, and compares the stored result with the original. It only
 * reads; its caller writes the pieces. Not thread-safe.
 */
public final class PackedWriter {
    /** The bytes of the original that one call of {@link #next} compresses. */
    public static final int STEP_BYTES = 256 << 10;

    /** Decompression is several times as fast as compression. */
    private static final int VERIFY_STEP_BYTES = 4 * STEP_BYTES;

    private static final int PROBE_BLOCKS = 32;
    private static final int MAX_TRAINING_BLOCKS = 1024;
    /** Training on a block takes as long as compressing sixteen, so it reads only this part of a small segment. */
    private static final int TRAINING_DIVISOR = 8;

    private static final int MAX_DICTIONARY_BYTES = 112 << 10;
    private static final int MIN_DICTIONARY_BYTES = 1 << 10;
    /** The dictionary is stored twice, so it may be only a small part of its segment. */
    private static final int DICTIONARY_DIVISOR = 64;

    private final Files.ReadFile source;
    private final DecoderCache decoders;
    private final ByteBuffer table;
    private PackedLayout layout;
    private byte[] dictionary = new byte[0];
    private int nextBlock;
    private int writtenBytes;
    private long verifiedBytes;

    /** @throws IOException also if the file does not begin like this segment, since it may be a damaged packed one */
    public PackedWriter(Files.ReadFile source, int segment, DecoderCache decoders) throws IOException {
        if (!FrameFormat.isSegmentFrame(source.load(0, FrameFormat.SEGMENT_FRAME_BYTES), segment)) {
            throw new IOException(SegmentFile.path(segment) + ": its first frame is damaged");
        }
        this.source = source;
        this.decoders = decoders;
        this.layout = PackedLayout.of(segment, Math.toIntExact(source.size()), dictionary);
        this.table = ByteBuffer.allocate(layout.tableBytes());
    }

    /** Estimates the length of the packed file from a few blocks. Cheap, compared with {@link #train}. */
    public long estimateBytes() throws IOException {
        List<byte[]> samples = sample(PROBE_BLOCKS, 3);
        double share = (double) totalBytes(compress(samples)) / totalBytes(samples);
        return (long) (share * layout.logicalBytes()) + layout.overheadBytes();
    }

    /** Trains a dictionary, and keeps it if it saves more than it takes. Takes up to half a second. */
    public void train() throws IOException {
        int maxBytes = Math.min(MAX_DICTIONARY_BYTES, layout.logicalBytes() / DICTIONARY_DIVISOR);
        if (maxBytes >= MIN_DICTIONARY_BYTES) {
            long bytesWithout = estimateBytes();
            int blocks = Math.min(MAX_TRAINING_BLOCKS, Math.max(PROBE_BLOCKS, layout.blocks() / TRAINING_DIVISOR));
            use(decoders.codec().train(sample(blocks, 0), maxBytes));
            if (estimateBytes() >= bytesWithout) {
                use(new byte[0]);
            }
        }
    }

    private void use(byte[] newDictionary) {
        dictionary = newDictionary;
        layout = PackedLayout.of(layout.segment(), layout.logicalBytes(), dictionary);
    }

    /**
     * Takes one block from each of a number of equal stretches.
     *
     * @param shift the distance from a stretch's start, so that an estimate can avoid the blocks of the training
     */
    private List<byte[]> sample(int maxBlocks, int shift) throws IOException {
        List<byte[]> samples = new ArrayList<>();
        int count = Math.min(maxBlocks, layout.blocks());
        for (long i = 0; i < count; i++) {
            samples.addAll(readBlocks((int) ((i * layout.blocks() / count + shift) % layout.blocks()), 1));
        }
        return samples;
    }

    private List<byte[]> readBlocks(int first, int count) throws IOException {
        ByteBuffer bytes = source.load((long) first * BLOCK_BYTES, count * BLOCK_BYTES);
        List<byte[]> blocks = new ArrayList<>();
        for (int i = 0; i < count; i++) {
            byte[] block = new byte[layout.blockBytes(first + i)];
            if (bytes.remaining() < block.length) {
                throw new IOException(SegmentFile.path(layout.segment()) + " has become shorter");
            }
            bytes.get(block);
            blocks.add(block);
        }
        return blocks;
    }

    /** Returns each block's compressed form, or the block itself unless that is longer. */
    private List<byte[]> compress(List<byte[]> blocks) throws IOException {
        List<byte[]> stored = new ArrayList<>(decoders.codec().compress(blocks, dictionary));
        for (int i = 0; i < blocks.size(); i++) {
            if (stored.get(i).length >= blocks.get(i).length) {
                stored.set(i, blocks.get(i));
            }
        }
        return stored;
    }

    private static int totalBytes(List<byte[]> blocks) {
        return blocks.stream().mapToInt(block -> block.length).sum();
    }

    /** Returns the next piece of the packed file, or {@code null} after the last. */
    public @Nullable ByteBuffer next() throws IOException {
        if (nextBlock == layout.blocks()) {
            return null;
        }
        List<byte[]> blocks =
                compress(readBlocks(nextBlock, Math.min(STEP_BYTES / BLOCK_BYTES, layout.blocks() - nextBlock)));
        boolean isLast = nextBlock + blocks.size() == layout.blocks();
        int endBytes = PackedLayout.HEADER_BYTES + dictionary.length;
        ByteBuffer piece = ByteBuffer.allocate((nextBlock == 0 ? endBytes : 0)
                + totalBytes(blocks)
                + blocks.size() * CHECKSUM_BYTES
                + (isLast ? endBytes + PackedLayout.COPIES * layout.tableBytes() : 0));
        if (nextBlock == 0) {
            piece.put(layout.encode()).put(dictionary);
        }
        for (byte[] block : blocks) {
            table.putInt(writtenBytes + piece.position());
            piece.putInt(layout.blockChecksum(nextBlock++, block, 0, block.length))
                    .put(block);
        }
        if (isLast) {
            table.putInt(writtenBytes + piece.position());
            piece.put(table.array()).put(dictionary).put(table.array()).put(layout.encode());
        }
        writtenBytes += piece.position();
        return piece.flip();
    }

    /** Returns a reader for the stored pieces, which takes ownership of the file. */
    public PackedSegment reader(Files.ReadFile stored) throws IOException {
        return new PackedSegment(stored, layout, decoders);
    }

    /**
     * Compares the next part of the packed file with the original, and returns whether that was the last.
     *
     * @throws IOException if they differ
     */
    public boolean verifyNext(PackedSegment packed) throws IOException {
        int length = (int) Math.min(VERIFY_STEP_BYTES, layout.logicalBytes() - verifiedBytes);
        if (!packed.load(verifiedBytes, length).equals(source.load(verifiedBytes, length))) {
            throw new IOException("the packed file differs from the original after offset " + verifiedBytes);
        }
        verifiedBytes += length;
        return verifiedBytes == layout.logicalBytes();
    }
}
