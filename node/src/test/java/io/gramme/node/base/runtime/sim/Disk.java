package io.gramme.node.base.runtime.sim;

import io.gramme.node.base.runtime.Files;
import io.gramme.node.base.runtime.sim.FileContent.Slice;
import io.gramme.node.base.runtime.sim.FileSystemEntry.Directory;
import io.gramme.node.base.runtime.sim.FileSystemEntry.Inode;
import io.gramme.node.base.runtime.sim.FileSystemEntry.Named;
import java.io.IOException;
import java.nio.file.DirectoryNotEmptyException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.NoSuchFileException;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** A directory tree with its files: what a process sees and what is durable, changed one operation at a time. */
final class Disk {
    final Directory root;
    private long nextSequence;
    private long maxInodeId;
    private long usedBytes;

    Disk(Directory root) {
        this.root = root;
        for (Inode inode : inodes().values()) {
            maxInodeId = Math.max(maxInodeId, inode.id);
            usedBytes += inode.visible.length();
        }
    }

    long usedBytes() {
        return usedBytes;
    }

    long nextInodeId() {
        return maxInodeId + 1;
    }

    /** Every file that a process sees, by inode number. */
    SortedMap<Long, Inode> inodes() {
        TreeMap<Long, Inode> found = new TreeMap<>();
        collectInodes(root, found);
        return found;
    }

    private static void collectInodes(Directory directory, Map<Long, Inode> into) {
        for (FileSystemEntry node : directory.visible.values()) {
            if (node instanceof Inode inode) {
                into.put(inode.id, inode);
            } else if (node instanceof Directory child) {
                collectInodes(child, into);
            }
        }
    }

    /** Returns the file or directory at a path, or {@code null}. */
    @Nullable
    FileSystemEntry find(String path) {
        FileSystemEntry node = root;
        if (path.isEmpty()) {
            return node;
        }
        for (String name : Files.requireRelative(path).split("/", -1)) {
            FileSystemEntry child = node instanceof Directory directory ? directory.visible.get(name) : null;
            if (child == null) {
                return null;
            }
            node = child;
        }
        return node;
    }

    Inode file(String path) throws IOException {
        if (find(path) instanceof Inode inode) {
            return inode;
        }
        throw new NoSuchFileException(path);
    }

    private Directory parent(String path) throws IOException {
        if (find(Files.parentOf(Files.requireRelative(path))) instanceof Directory directory) {
            return directory;
        }
        throw new NoSuchFileException(path);
    }

    private Directory parentForNewName(String path) throws IOException {
        Directory parent = parent(path);
        if (path.isEmpty() || parent.visible.containsKey(Files.nameOf(path))) {
            throw new FileAlreadyExistsException(path);
        }
        return parent;
    }

    Inode create(String path, long id) throws IOException {
        Directory parent = parentForNewName(path);
        Inode inode = new Inode(id);
        maxInodeId = Math.max(maxInodeId, id);
        inode.linkCount = 1;
        parent.applyChange(new Named(nextSequence++, Files.nameOf(path), inode, null));
        return inode;
    }

    void makeDirectory(String path) throws IOException {
        parentForNewName(path).applyChange(new Named(nextSequence++, Files.nameOf(path), new Directory(), null));
    }

    void write(Inode inode, long offset, Slice slice) {
        long lengthBefore = inode.visible.length();
        inode.write(nextSequence++, offset, slice);
        updateUsedBytes(inode, lengthBefore);
    }

    void resize(Inode inode, long length) {
        long lengthBefore = inode.visible.length();
        inode.resize(nextSequence++, length);
        updateUsedBytes(inode, lengthBefore);
    }

    private void updateUsedBytes(Inode inode, long lengthBefore) {
        if (inode.linkCount > 0) {
            usedBytes += inode.visible.length() - lengthBefore;
        }
    }

    void rename(String from, String to) throws IOException {
        Inode inode = file(from);
        if (!Files.parentOf(from).equals(Files.parentOf(to))) {
            throw new UnsupportedOperationException("rename to another directory: " + from + " to " + to);
        }
        Directory parent = parent(to);
        FileSystemEntry replaced = parent.visible.get(Files.nameOf(to));
        if (replaced instanceof Directory) {
            throw new FileAlreadyExistsException(to);
        }
        if (replaced == inode) {
            return; // POSIX: two names of one file stay as they are
        }
        if (replaced instanceof Inode old) {
            unlink(old);
        }
        parent.applyChange(new Named(nextSequence++, Files.nameOf(to), inode, Files.nameOf(from)));
    }

    void link(String existing, String link) throws IOException {
        Inode inode = file(existing);
        parentForNewName(link).applyChange(new Named(nextSequence++, Files.nameOf(link), inode, null));
        inode.linkCount++;
    }

    void delete(String path) throws IOException {
        Directory parent = parent(path);
        FileSystemEntry node = path.isEmpty() ? null : parent.visible.get(Files.nameOf(path));
        if (node == null) {
            throw new NoSuchFileException(path);
        }
        if (node instanceof Directory directory && !directory.visible.isEmpty()) {
            throw new DirectoryNotEmptyException(path);
        }
        if (node instanceof Inode inode) {
            unlink(inode);
        }
        parent.applyChange(new Named(nextSequence++, Files.nameOf(path), null, null));
    }

    private void unlink(Inode inode) {
        inode.linkCount--;
        if (inode.linkCount == 0) {
            usedBytes -= inode.visible.length();
        }
    }

    Directory directory(String path) throws IOException {
        if (find(path) instanceof Directory directory) {
            return directory;
        }
        throw new NoSuchFileException(path);
    }

    /** The number of the next operation. */
    long nextSequence() {
        return nextSequence;
    }

    /** Inverts a bit of durable content, both in the running process's view and after a crash. */
    void flipBit(Inode inode, long offset, int bit) {
        if (offset < 0 || offset >= inode.durable.length() || bit < 0 || bit > 7) {
            throw new IllegalArgumentException("no synced bit " + bit + " at offset " + offset + " of "
                    + inode.durable.length() + " durable bytes");
        }
        inode.visible.flipBit(offset, bit);
        inode.durable.flipBit(offset, bit);
    }
}
