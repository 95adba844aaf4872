package io.gramme.node.store.storage.log;

import io.gramme.node.base.runtime.Files;
import io.gramme.node.base.runtime.sim.SimFiles;
import io.gramme.node.store.storage.sim.CompressibleText;
import io.gramme.node.store.storage.zstd.ZstdCodec;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Objects;
import java.util.Random;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.zip.CRC32C;

/** A segment and its packed form, which has a dictionary, compressed blocks, raw blocks and a short last block. */
record PackedSample(byte[] original, byte[] packed, PackedLayout layout) {
    static final int SEGMENT = 7;

    static PackedSample of(int blocks) throws IOException {
        byte[] original = CompressibleText.TENFOLD
                .of(blocks, blocks * PackedLayout.BLOCK_BYTES - 1_000)
                .getBytes(StandardCharsets.US_ASCII);
        byte[] phrase = CompressibleText.INCOMPRESSIBLE.of(0, 1_000).getBytes(StandardCharsets.US_ASCII);
        for (int offset = 200; offset < original.length; offset += PackedLayout.BLOCK_BYTES) {
            ByteBuffer.wrap(original).put(offset, phrase);
        }
        byte[] noise = new byte[2 * PackedLayout.BLOCK_BYTES];
        new Random(1).nextBytes(noise);
        ByteBuffer.wrap(original).put(3 * PackedLayout.BLOCK_BYTES, noise);
        FrameFormat.putSegmentFrame(ByteBuffer.wrap(original), SEGMENT, new CRC32C());
        DecoderCache decoders = new DecoderCache(ZstdCodec.load(), 1);
        PackedWriter writer = new PackedWriter(open(original, decoders), SEGMENT, decoders);
        writer.train();
        ByteArrayOutputStream packed = new ByteArrayOutputStream();
        for (ByteBuffer piece = writer.next(); piece != null; piece = writer.next()) {
            packed.write(piece.array(), 0, piece.limit());
        }
        PackedLayout layout = PackedLayout.decode(ByteBuffer.wrap(packed.toByteArray()), SEGMENT, packed.size());
        return new PackedSample(original, packed.toByteArray(), Objects.requireNonNull(layout));
    }

    static Files.ReadFile open(byte[] content, DecoderCache decoders) throws IOException {
        return open(SimFiles.empty(), content, decoders);
    }

    static Files.ReadFile open(Files files, byte[] content, DecoderCache decoders) throws IOException {
        files.createDirectories(SegmentFile.DIRECTORY);
        try (Files.AppendFile file = files.create(SegmentFile.path(SEGMENT))) {
            file.append(ByteBuffer.wrap(content));
        }
        return PackedSegment.open(files, SEGMENT, () -> decoders);
    }

    ByteBuffer original(int position, int length) {
        return ByteBuffer.wrap(original, position, Math.min(length, original.length - position));
    }

    int tablePosition(int copy) {
        return (int) layout.tablePosition(copy, packed.length);
    }

    int blockPosition(int block) {
        return ByteBuffer.wrap(packed).getInt(tablePosition(0) + block * Integer.BYTES);
    }

    /** The real codec, with a count of the decoders that hold native memory. */
    static final class CountingCodec implements BlockCodec {
        final AtomicInteger openDecoders = new AtomicInteger();
        private final BlockCodec codec;

        CountingCodec() throws IOException {
            codec = ZstdCodec.load();
        }

        @Override
        public byte[] train(List<byte[]> samples, int maxBytes) {
            return codec.train(samples, maxBytes);
        }

        @Override
        public List<byte[]> compress(List<byte[]> blocks, byte[] dictionary) throws IOException {
            return codec.compress(blocks, dictionary);
        }

        @Override
        public Decoder decoder(byte[] dictionary) throws IOException {
            Decoder decoder = codec.decoder(dictionary);
            openDecoders.incrementAndGet();
            return new Decoder() {
                @Override
                public boolean decode(ByteBuffer input, ByteBuffer block) {
                    return decoder.decode(input, block);
                }

                @Override
                public void close() {
                    decoder.close();
                    openDecoders.decrementAndGet();
                }
            };
        }
    }
}
