package io.gramme.node.store.storage.engine;

import io.gramme.node.base.runtime.Files;
import java.io.IOException;
import java.nio.file.DirectoryNotEmptyException;
import java.nio.file.NoSuchFileException;
import java.util.ArrayDeque;
import java.util.HashSet;
import java.util.Set;
import java.util.function.Consumer;

/**
 * Deletes one snapshot, one file per step, so that flushes are not held up. It creates no file, so it also works on a
 * full disk, and it does not follow symbolic links. An interrupted deletion leaves an incomplete snapshot, which can be
 * deleted again. Confined to the background executor.
 */
final class SnapshotDeletion {
    private final EngineContext context;
    private final Files files;
    private final String directory;
    private final Runnable onDeleted;
    private final Consumer<IOException> onFailed;
    /** The paths to delete; a directory lies below its entries. */
    private final ArrayDeque<String> stack = new ArrayDeque<>();

    private final Set<String> entered = new HashSet<>();

    SnapshotDeletion(EngineContext context, String name, Runnable onDeleted, Consumer<IOException> onFailed) {
        this.context = context;
        this.files = context.ports().files();
        this.directory = Snapshot.DIRECTORY + "/" + name;
        this.onDeleted = onDeleted;
        this.onFailed = onFailed;
    }

    void start() {
        if (context.busySnapshots().add(directory)) {
            stack.push(directory);
            step();
        } else {
            onFailed.accept(new IOException(directory + " is being written or deleted; retry when that has ended"));
        }
    }

    private void step() {
        if (context.isHalted()) {
            return;
        }
        try {
            if (!stack.isEmpty()) {
                deleteOrDescend(stack.pop());
                context.runUnthrottled(0, this::step);
                return;
            }
            files.forceDirectory(Snapshot.DIRECTORY);
        } catch (IOException e) {
            context.onSnapshotChanged(directory);
            onFailed.accept(e);
            return;
        }
        context.onSnapshotChanged(directory);
        onDeleted.run();
    }

    private void deleteOrDescend(String path) throws IOException {
        try {
            files.delete(path);
        } catch (NoSuchFileException alreadyDeleted) {
            // An operator may be deleting the directory too.
        } catch (DirectoryNotEmptyException notEmpty) {
            if (!entered.add(path)) {
                throw new IOException(path + " cannot be deleted, because another program writes to it", notEmpty);
            }
            stack.push(path);
            files.list(path).forEach(name -> stack.push(path + "/" + name));
        }
    }
}
