package io.gramme.node.store.storage.zstd;

import com.github.luben.zstd.Zstd;
import com.github.luben.zstd.ZstdCompressCtx;
import com.github.luben.zstd.ZstdDecompressCtx;
import com.github.luben.zstd.ZstdDictDecompress;
import com.github.luben.zstd.ZstdException;
import io.gramme.node.store.storage.log.BlockCodec;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Deque;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Compresses each block into one Zstandard frame (RFC 8878). Thread-safe. */
public final class ZstdCodec implements BlockCodec {
    private static final int LEVEL = 3;

    /** One per process, like the native library, so that its idle contexts never have to be freed. */
    private static final ZstdCodec INSTANCE = new ZstdCodec();

    /** At most one for each thread that has decoded at the same time. Creating one costs more than a block. */
    private final Deque<ZstdDecompressCtx> idleContexts = new ArrayDeque<>();

    private ZstdCodec() {}

    /** @throws IOException if the native library cannot be loaded */
    public static BlockCodec load() throws IOException {
        NativeLibrary.load();
        return INSTANCE;
    }

    @Override
    public byte[] train(List<byte[]> samples, int maxBytes) {
        byte[] dictionary = new byte[maxBytes];
        long length = Zstd.trainFromBuffer(samples.toArray(byte[][]::new), dictionary);
        return Arrays.copyOf(dictionary, Zstd.isError(length) ? 0 : (int) length);
    }

    @Override
    public List<byte[]> compress(List<byte[]> blocks, byte[] dictionary) throws IOException {
        try (ZstdCompressCtx context = new ZstdCompressCtx()) {
            context.setLevel(LEVEL).setContentSize(false).setDictID(false).loadDict(dictionary);
            return blocks.stream().map(context::compress).toList();
        } catch (ZstdException e) {
            throw new IOException("zstd cannot compress: " + e.getMessage(), e);
        }
    }

    @Override
    public Decoder decoder(byte[] dictionary) throws IOException {
        try {
            return new ZstdDecoder(dictionary.length == 0 ? null : new ZstdDictDecompress(dictionary));
        } catch (IllegalStateException | ZstdException e) {
            throw new IOException("zstd cannot load a dictionary: " + e.getMessage(), e);
        }
    }

    private ZstdDecompressCtx takeContext() {
        ZstdDecompressCtx context;
        synchronized (idleContexts) {
            context = idleContexts.poll();
        }
        return context == null ? new ZstdDecompressCtx() : context;
    }

    private void returnContext(ZstdDecompressCtx context) {
        // This releases the dictionary, which could otherwise not be closed.
        context.reset();
        synchronized (idleContexts) {
            idleContexts.push(context);
        }
    }

    private final class ZstdDecoder implements Decoder {
        private final @Nullable ZstdDictDecompress dictionary;

        ZstdDecoder(@Nullable ZstdDictDecompress dictionary) {
            this.dictionary = dictionary;
        }

        @Override
        public boolean decode(ByteBuffer input, ByteBuffer block) {
            ZstdDecompressCtx context = takeContext();
            try {
                if (dictionary != null) {
                    context.loadDict(dictionary);
                }
                int length = context.decompressByteArray(
                        block.array(),
                        block.arrayOffset() + block.position(),
                        block.remaining(),
                        input.array(),
                        input.arrayOffset() + input.position(),
                        input.remaining());
                return length == block.remaining();
            } catch (ZstdException e) {
                return false;
            } finally {
                returnContext(context);
            }
        }

        @Override
        public void close() {
            if (dictionary != null) {
                dictionary.close();
            }
        }
    }
}
