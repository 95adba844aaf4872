package io.gramme.node.base.runtime.sim;

import io.gramme.node.base.runtime.sim.FileContent.Slice;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;
import java.util.function.LongPredicate;
import org.jspecify.annotations.Nullable;

/** A file or directory. Each keeps two states: the one that a process sees, and the one that survives a power cut. */
sealed interface FileSystemEntry {

    /** An operation that no force has made durable yet; the sequence orders the operations of the whole disk. */
    sealed interface Unsynced {
        long sequence();
    }

    /** Bytes written at an offset. */
    record Written(long sequence, long offset, Slice slice) implements Unsynced {}

    /** A change of length, by an allocation or a truncation. */
    record Resized(long sequence, long length) implements Unsynced {}

    /** A name that is bound to a node or removed ({@code null}). A rename removes the old name atomically. */
    record Named(
            long sequence,
            String name,
            @Nullable FileSystemEntry node,
            @Nullable String removedName) implements Unsynced {
        void applyTo(TreeMap<String, FileSystemEntry> entries) {
            if (removedName != null) {
                entries.remove(removedName);
            }
            if (node == null) {
                entries.remove(name);
            } else {
                entries.put(name, node);
            }
        }
    }

    /** A file, independent of its names. */
    final class Inode implements FileSystemEntry {
        final long id;
        final FileContent visible;
        final FileContent durable;
        final List<Unsynced> unsynced = new ArrayList<>();
        /** The number of names that a process sees. */
        int linkCount;
        /** Whether an fsync has failed, so that the page cache may hold bytes that the disk lacks. */
        boolean hasFailedForce;

        Inode(long id) {
            this(id, new FileContent());
        }

        /** A file all of whose content is durable. */
        Inode(long id, FileContent durable) {
            this(id, durable, durable.copy());
        }

        Inode(long id, FileContent durable, FileContent visible) {
            this.id = id;
            this.durable = durable;
            this.visible = visible;
        }

        void write(long sequence, long offset, Slice slice) {
            visible.write(offset, slice);
            unsynced.add(new Written(sequence, offset, slice));
        }

        void resize(long sequence, long length) {
            visible.resize(length);
            unsynced.add(new Resized(sequence, length));
        }

        /** Makes some operations durable, along with the length that the file had at that time. */
        void force(LongPredicate isCovered, long length) {
            boolean anyForced = unsynced.removeIf(operation -> {
                boolean forced = isCovered.test(operation.sequence());
                if (forced) {
                    apply(durable, operation);
                }
                return forced;
            });
            // What an earlier failed force lost stays a hole, but the length is known from here on.
            if (anyForced && durable.length() < length) {
                durable.resize(length);
            }
        }

        /** A failed fsync: the kernel marks the pages clean, so later forces succeed without ever writing them. */
        void loseUnsynced() {
            unsynced.clear();
            hasFailedForce = true;
        }

        static void apply(FileContent content, Unsynced operation) {
            if (operation instanceof Written written) {
                content.write(written.offset(), written.slice());
            } else if (operation instanceof Resized resized) {
                content.resize(resized.length());
            } else {
                throw new IllegalStateException("not an operation on content: " + operation);
            }
        }
    }

    /** A directory. */
    final class Directory implements FileSystemEntry {
        final TreeMap<String, FileSystemEntry> visible = new TreeMap<>();
        final TreeMap<String, FileSystemEntry> durable = new TreeMap<>();
        final List<Named> unsynced = new ArrayList<>();

        void applyChange(Named change) {
            change.applyTo(visible);
            unsynced.add(change);
        }

        /** Makes some operations durable. */
        void force(LongPredicate isCovered) {
            unsynced.removeIf(change -> {
                boolean forced = isCovered.test(change.sequence());
                if (forced) {
                    change.applyTo(durable);
                }
                return forced;
            });
        }
    }
}
