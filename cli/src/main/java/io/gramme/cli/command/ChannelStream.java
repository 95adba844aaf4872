package io.gramme.cli.command;

import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.util.function.LongConsumer;

/** Reads the first bytes of a file without moving or closing its channel, so that several streams can share it. */
public final class ChannelStream extends InputStream {
    /** Reads as {@link FileChannel#read(ByteBuffer, long)} does. */
    @FunctionalInterface
    public interface Source {
        int read(ByteBuffer target, long position) throws IOException;
    }

    private final Source channel;
    private final long size;
    private final LongConsumer onProgress;
    private long position;

    /** @param onProgress receives the position after each read */
    public ChannelStream(Source channel, long size, LongConsumer onProgress) {
        this.channel = channel;
        this.size = size;
        this.onProgress = onProgress;
    }

    /** Exact up to 2 GiB, so that an import can check that a gzip file was read to its end. */
    @Override
    public int available() {
        return (int) Math.min(size - position, Integer.MAX_VALUE);
    }

    @Override
    public int read() throws IOException {
        byte[] one = new byte[1];
        return read(one, 0, 1) < 0 ? -1 : one[0] & 0xff;
    }

    @Override
    public int read(byte[] bytes, int offset, int length) throws IOException {
        if (position == size) {
            return length == 0 ? 0 : -1;
        }
        int count = channel.read(ByteBuffer.wrap(bytes, offset, (int) Math.min(length, size - position)), position);
        if (count < 0) {
            throw new IOException("the file became shorter while it was read");
        }
        position += count;
        onProgress.accept(position);
        return count;
    }
}
