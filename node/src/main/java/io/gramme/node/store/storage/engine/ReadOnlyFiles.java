package io.gramme.node.store.storage.engine;

import io.gramme.node.base.runtime.Files;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;

/** A read-only view of a directory that silently discards all writes. */
final class ReadOnlyFiles implements Files {
    private final Files files;

    ReadOnlyFiles(Files files) {
        this.files = files;
    }

    @Override
    public AppendFile create(String path) {
        return new AppendFile() {
            private long position;

            @Override
            public void allocate(long bytes) {}

            @Override
            public void append(ByteBuffer bytes) {
                position += bytes.remaining();
                bytes.position(bytes.limit());
            }

            @Override
            public long position() {
                return position;
            }

            @Override
            public void force() {}

            @Override
            public void close() {}
        };
    }

    @Override
    public ReadFile open(String path) throws IOException {
        return files.open(path);
    }

    @Override
    public void rename(String from, String to) {}

    @Override
    public void link(String existing, String link) {}

    @Override
    public void delete(String path) {}

    @Override
    public void truncate(String path, long length) {}

    @Override
    public void rewrite(String path, long from, long to) {}

    @Override
    public boolean exists(String path) throws IOException {
        return files.exists(path);
    }

    @Override
    public long size(String path) throws IOException {
        return files.size(path);
    }

    @Override
    public List<String> list(String directory) throws IOException {
        return files.list(directory);
    }

    @Override
    public void createDirectories(String directory) {}

    @Override
    public void forceDirectory(String directory) {}

    @Override
    public AutoCloseable lock(String path) {
        return () -> {};
    }

    @Override
    public Space space() throws IOException {
        return files.space();
    }
}
