package io.gramme.node.base.runtime.nio;

import io.gramme.node.base.runtime.Files.AppendFile;
import io.gramme.node.base.runtime.Files.NoSpace;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;

/**
 * Appends to a real file. Pass direct buffers on hot paths, because the JDK copies heap buffers.
 *
 * <p>Forcing uses {@code fdatasync}. POSIX guarantees that it covers everything needed to read the data back, including
 * the length, and it avoids a journal commit if the length has not changed. For the same reason {@link #allocate}
 * writes zeros: blocks that were written once need no metadata update when they are overwritten. Java has no
 * {@code fallocate}, and writing a single distant byte would create a sparse file that could still hit a full disk.
 */
final class NioAppendFile implements AppendFile {
    private static final int ZERO_BUFFER_BYTES = 1 << 20;

    private final String path;
    private final FileChannel channel;
    private long position;
    private long allocatedBytes;

    NioAppendFile(String path, FileChannel channel) {
        this.path = path;
        this.channel = channel;
    }

    @Override
    public void allocate(long bytes) throws IOException {
        long offset = Math.max(position, allocatedBytes);
        if (offset >= bytes) {
            return;
        }
        ByteBuffer zeros = ByteBuffer.allocateDirect((int) Math.min(ZERO_BUFFER_BYTES, bytes - offset));
        while (offset < bytes) {
            zeros.clear().limit((int) Math.min(zeros.capacity(), bytes - offset));
            offset = writeAll(zeros, offset);
        }
        allocatedBytes = offset;
    }

    @Override
    public void append(ByteBuffer bytes) throws IOException {
        position = writeAll(bytes, position);
    }

    private long writeAll(ByteBuffer bytes, long from) throws IOException {
        long offset = from;
        try {
            while (bytes.hasRemaining()) {
                offset += channel.write(bytes, offset);
            }
            return offset;
        } catch (IOException e) {
            IOException failure = NioFiles.withPath(path, e);
            throw Inodes.noSpaceText().equals(e.getMessage()) ? new NoSpace(failure) : failure;
        }
    }

    @Override
    public long position() {
        return position;
    }

    @Override
    public void force() throws IOException {
        try {
            channel.force(false);
        } catch (IOException e) {
            throw NioFiles.withPath(path, e);
        }
    }

    @Override
    public void close() throws IOException {
        channel.close();
    }
}
