package io.gramme.node.base.runtime.sim;

import io.gramme.node.base.runtime.Files.ReadFile;
import io.gramme.node.base.runtime.sim.FileSystemEntry.Inode;
import java.io.IOException;
import java.nio.ByteBuffer;

/** Reads of a simulated file. */
final class SimReadFile implements ReadFile {
    private final SimFiles files;
    private final String path;
    private final Inode inode;
    private boolean closed;

    SimReadFile(SimFiles files, String path, Inode inode) {
        this.files = files;
        this.path = path;
        this.inode = inode;
    }

    @Override
    public long size() {
        requireOpen();
        return inode.visible.length();
    }

    @Override
    public int read(long position, ByteBuffer into) throws IOException {
        requireOpen();
        files.beforeRead(path, position, into.remaining());
        files.pageCache().read(path, inode.id, position, into.remaining(), false);
        return inode.visible.read(position, into);
    }

    @Override
    public boolean isReplaced() throws IOException {
        return !inode.equals(files.inode(path));
    }

    @Override
    public boolean isCached(long position, int length) {
        requireOpen();
        return files.pageCache().isCached(inode.id, position, length);
    }

    @Override
    public ByteBuffer load(long position, int length) throws IOException {
        if (closed) {
            throw new IOException(path + " is closed");
        }
        files.beforeRead(path, position, length);
        files.pageCache().read(path, inode.id, position, length, true);
        if (path.endsWith(".run") && length > 0 && position + length <= inode.visible.length()) {
            // Copying the pages of the index would take a tenth of a simulation's time.
            return inode.visible.view(position, length);
        }
        ByteBuffer bytes = ByteBuffer.allocate(length);
        inode.visible.read(position, bytes);
        return bytes.flip();
    }

    @Override
    public void onMappedRead(long position, int length) {
        files.pageCache().read(path, inode.id, position, length, false);
    }

    @Override
    public ByteBuffer map(long position, long length) throws IOException {
        requireOpen();
        files.beforeRead(path, position, length);
        if (position < 0 || length < 0 || position + length > inode.visible.length()) {
            throw new IOException(path + ": cannot map " + length + " bytes at " + position + " of " + size());
        }
        return length == 0 ? ByteBuffer.allocate(0).asReadOnlyBuffer() : inode.visible.view(position, (int) length);
    }

    @Override
    public void close() {
        closed = true;
    }

    private void requireOpen() {
        if (closed) {
            throw new IllegalStateException(path + " is closed");
        }
        files.requireRunning();
    }
}
