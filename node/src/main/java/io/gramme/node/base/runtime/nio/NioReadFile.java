package io.gramme.node.base.runtime.nio;

import io.gramme.node.base.runtime.Files.ReadFile;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.MappedByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** Reads a real file. Thread-safe, because reads are positional. Mapped views are unmapped on close. */
final class NioReadFile implements ReadFile {

    private final String path;
    private final Path file;
    private final @Nullable Object key;
    private final FileChannel channel;
    private final PageResidency residency;
    private final List<MappedByteBuffer> views = new ArrayList<>();

    NioReadFile(String path, Path file, @Nullable Object key, FileChannel channel) {
        this.path = path;
        this.file = file;
        this.key = key;
        this.channel = channel;
        this.residency = new PageResidency(channel);
    }

    @Override
    public long size() throws IOException {
        try {
            return channel.size();
        } catch (IOException e) {
            throw NioFiles.withPath(path, e);
        }
    }

    @Override
    public int read(long position, ByteBuffer into) throws IOException {
        int total = 0;
        try {
            while (into.hasRemaining()) {
                int count = channel.read(into, position + total);
                if (count < 0) {
                    break;
                }
                total += count;
            }
            return total;
        } catch (IOException e) {
            throw NioFiles.withPath(path, e);
        }
    }

    @Override
    public boolean isReplaced() throws IOException {
        return !Objects.equals(key, NioFiles.fileKey(file));
    }

    @Override
    public boolean isCached(long position, int length) {
        return residency.isCached(position, length);
    }

    @Override
    public ByteBuffer map(long position, long length) throws IOException {
        if (position < 0 || length < 0 || position + length > size()) {
            throw new IOException(path + ": cannot map " + length + " bytes at " + position + " of " + size());
        }
        if (length == 0) {
            return ByteBuffer.allocate(0).asReadOnlyBuffer();
        }
        try {
            MappedByteBuffer view = channel.map(FileChannel.MapMode.READ_ONLY, position, length);
            synchronized (views) {
                views.add(view);
            }
            return view;
        } catch (IOException e) {
            throw NioFiles.withPath(path, e);
        }
    }

    @Override
    public void close() throws IOException {
        synchronized (views) {
            views.forEach(Unmapper::unmap);
            views.clear();
        }
        residency.close();
        channel.close();
    }
}
