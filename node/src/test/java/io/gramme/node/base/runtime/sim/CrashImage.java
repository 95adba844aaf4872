package io.gramme.node.base.runtime.sim;

import io.gramme.node.base.runtime.sim.FileContent.Slice;
import io.gramme.node.base.runtime.sim.FileSystemEntry.Directory;
import io.gramme.node.base.runtime.sim.FileSystemEntry.Inode;
import io.gramme.node.base.runtime.sim.FileSystemEntry.Named;
import io.gramme.node.base.runtime.sim.FileSystemEntry.Resized;
import io.gramme.node.base.runtime.sim.FileSystemEntry.Unsynced;
import io.gramme.node.base.runtime.sim.FileSystemEntry.Written;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.LongPredicate;

/** Builds the directory tree that is found after a crash. The old tree is left as it was. */
final class CrashImage {
    /**
     * Decides which unsynced operations survive. It is called for files and names in the sorted order of their paths.
     */
    private interface Survival {
        boolean keeps(Named change);

        FileContent contentOf(Inode inode);
    }

    private final Survival survival;
    private final boolean keepsPageCache;
    private final LongPredicate happened;
    private final IdentityHashMap<Inode, Inode> inodes = new IdentityHashMap<>();

    private CrashImage(Survival survival, boolean keepsPageCache, LongPredicate happened) {
        this.survival = survival;
        this.keepsPageCache = keepsPageCache;
        this.happened = happened;
    }

    /** @param happened whether an unsynced operation has been made by now */
    static Directory of(Directory root, Crash crash, LongPredicate happened) {
        return new CrashImage(survivalOf(root, crash, happened), crash instanceof Crash.Everything, happened)
                .copyDirectory(root);
    }

    /** The unsynced operations of everything that has or had a name, in the order they were made. */
    static List<Unsynced> unsynced(Directory root) {
        List<Unsynced> operations = new ArrayList<>();
        collect(root, operations, Collections.newSetFromMap(new IdentityHashMap<>()));
        operations.sort(Comparator.comparingLong(Unsynced::sequence));
        return operations;
    }

    private static void collect(FileSystemEntry node, List<Unsynced> into, Set<FileSystemEntry> visited) {
        if (!visited.add(node)) {
            return;
        }
        if (node instanceof Inode inode) {
            into.addAll(inode.unsynced);
        } else if (node instanceof Directory directory) {
            into.addAll(directory.unsynced);
            directory.durable.values().forEach(child -> collect(child, into, visited));
            directory.visible.values().forEach(child -> collect(child, into, visited));
        }
    }

    private static Survival survivalOf(Directory root, Crash crash, LongPredicate happened) {
        if (crash instanceof Crash.SyncedOnly) {
            return new PrefixSurvival(Long.MIN_VALUE, 0, happened);
        }
        if (crash instanceof Crash.Everything) {
            return new PrefixSurvival(Long.MAX_VALUE, 0, happened);
        }
        if (crash instanceof Crash.Prefix prefix) {
            List<Unsynced> operations = unsynced(root);
            boolean keepsAll = prefix.operations() >= operations.size();
            long cutoff = keepsAll
                    ? Long.MAX_VALUE
                    : operations.get(prefix.operations()).sequence();
            return new PrefixSurvival(cutoff, prefix.tornBytes(), happened);
        }
        return new RandomSurvival((Crash.Arbitrary) crash, happened);
    }

    private Directory copyDirectory(Directory original) {
        TreeMap<String, FileSystemEntry> entries = new TreeMap<>(original.durable);
        for (Named change : original.unsynced) {
            if (happened.test(change.sequence()) && survival.keeps(change)) {
                change.applyTo(entries);
            }
        }
        Directory image = new Directory();
        entries.forEach((name, node) -> {
            FileSystemEntry copy;
            if (node instanceof Directory child) {
                copy = copyDirectory(child);
            } else {
                copy = copyInode((Inode) node);
            }
            image.visible.put(name, copy);
            image.durable.put(name, copy);
        });
        return image;
    }

    private Inode copyInode(Inode original) {
        Inode copy = inodes.get(original);
        if (copy == null) {
            FileContent durable = survival.contentOf(original);
            boolean differs = keepsPageCache && original.hasFailedForce;
            copy = new Inode(original.id, durable, (differs ? original.visible : durable).copy());
            copy.hasFailedForce = differs;
            inodes.put(original, copy);
        }
        copy.linkCount++;
        return copy;
    }

    private static List<Unsynced> performed(Inode inode, LongPredicate happened) {
        return inode.unsynced.stream()
                .filter(operation -> happened.test(operation.sequence()))
                .toList();
    }

    /** Operations before a sequence number survive, with the first bytes of the operation that has it. */
    private record PrefixSurvival(long cutoff, int tornBytes, LongPredicate happened) implements Survival {
        @Override
        public boolean keeps(Named change) {
            return change.sequence() < cutoff;
        }

        @Override
        public FileContent contentOf(Inode inode) {
            FileContent content = inode.durable.copy();
            for (Unsynced operation : performed(inode, happened)) {
                if (operation.sequence() < cutoff) {
                    Inode.apply(content, operation);
                } else if (operation.sequence() == cutoff && operation instanceof Written written) {
                    int keptBytes = Math.min(tornBytes, written.slice().length());
                    content.write(written.offset(), written.slice().subSlice(0, keptBytes));
                }
            }
            return content;
        }
    }

    /** Each page and each name survives independently. */
    private record RandomSurvival(Crash.Arbitrary crash, LongPredicate happened) implements Survival {
        @Override
        public boolean keeps(Named change) {
            return survives();
        }

        private boolean survives() {
            return crash.randomness().nextDouble() < crash.keepProbability();
        }

        @Override
        public FileContent contentOf(Inode inode) {
            FileContent content = inode.durable.copy();
            long minLength = content.length();
            long maxLength = content.length();
            List<Unsynced> performed = performed(inode, happened);
            for (Unsynced operation : performed) {
                if (operation instanceof Written written) {
                    maxLength = Math.max(
                            maxLength, written.offset() + written.slice().length());
                    writeSomePages(content, written);
                } else if (operation instanceof Resized resized) {
                    maxLength = Math.max(maxLength, resized.length());
                    if (resized.length() >= content.length() || survives()) {
                        minLength = Math.min(minLength, resized.length());
                        content.resize(resized.length());
                    }
                }
            }
            if (!performed.isEmpty()) {
                content.resize(randomLength(minLength, content.length(), maxLength));
            }
            return content;
        }

        private void writeSomePages(FileContent content, Written written) {
            int length = written.slice().length();
            int start = 0;
            while (start < length) {
                long offset = written.offset() + start;
                int count = (int) Math.min(length - start, crash.pageBytes() - offset % crash.pageBytes());
                if (survives()) {
                    Slice page = written.slice().subSlice(start, count);
                    content.write(offset, page);
                }
                start += count;
            }
        }

        /**
         * With equal probability: the end of the written data, the greatest length, or any length between the smallest
         * and the greatest.
         */
        private long randomLength(long minLength, long writtenLength, long maxLength) {
            int choice = crash.randomness().nextInt(3);
            if (choice == 0) {
                return writtenLength;
            }
            return choice == 1
                    ? maxLength
                    : minLength + (long) (crash.randomness().nextDouble() * (maxLength - minLength + 1));
        }
    }
}
