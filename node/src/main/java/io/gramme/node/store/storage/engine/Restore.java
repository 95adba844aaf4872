package io.gramme.node.store.storage.engine;

import io.gramme.node.base.runtime.DurableCell;
import io.gramme.node.base.runtime.Files;
import java.io.IOException;
import java.util.List;
import java.util.TreeSet;

/**
 * Restores a snapshot into a data directory and verifies every file against the snapshot's checksums. The records are
 * not modified. Instead the directory is marked as restored, so the node that opens it ignores actor markers, raises
 * its generation, and serves no partition until it has been checked against its other owners
 * ({@link Engine#wasRestored}).
 */
public final class Restore {
    /** The marker file, which exists from the restore until the node has handled it. */
    public static final String MARKER_FILE = "RESTORED";

    private static final byte UNFINISHED = 0;
    private static final byte FINISHED = 1;

    private Restore() {}

    /**
     * Copies a snapshot into an empty data directory. Blocks on disk I/O. If the copy fails after it has begun, the
     * target is unusable and should be deleted.
     *
     * @param directory the snapshot's directory relative to {@code from}; empty if it is {@code from} itself
     * @throws IOException if the snapshot is incomplete, a file does not match its checksum, or the target is not empty
     */
    public static void copy(Files from, String directory, Files to) throws IOException {
        // A newly formatted volume already contains lost+found.
        if (to.list("").stream().anyMatch(name -> !name.equals("lost+found"))) {
            throw new IOException("the directory to restore into is not empty; "
                    + (isUnfinished(readMarker(to))
                            ? "an earlier restore did not finish, so empty it"
                            : "stop its node and move it away"));
        }
        List<SnapshotFile> files = SnapshotFile.readList(from, directory);
        DurableCell marker = new DurableCell(to, "", MARKER_FILE);
        marker.write(new byte[] {UNFINISHED});
        TreeSet<String> directories = new TreeSet<>();
        for (SnapshotFile file : files) {
            String parent = Files.parentOf(file.path());
            if (!parent.isEmpty()) {
                to.createDirectories(parent);
                directories.add(parent);
                directories.add(Files.parentOf(parent));
            }
            copy(from, directory, to, file);
        }
        for (String path : directories) {
            to.forceDirectory(path);
        }
        to.forceDirectory("");
        marker.write(new byte[] {FINISHED});
    }

    /**
     * Marks a data directory that was rolled back by other means, such as a volume snapshot. No node may be using it.
     *
     * @throws IOException if the directory is a snapshot or an unfinished restore
     */
    public static void markRestored(Files files) throws IOException {
        if (!isRestored(files)) {
            new DurableCell(files, "", MARKER_FILE).write(new byte[] {FINISHED});
        }
    }

    /**
     * Whether a directory was restored and no node has handled that yet.
     *
     * @throws IOException if the restore did not finish
     */
    static boolean isRestored(Files files) throws IOException {
        byte[] marker = readMarker(files);
        if (isUnfinished(marker)) {
            throw new IOException("the restore of this directory did not finish; delete it and restore again");
        }
        if (files.exists(SnapshotFile.LIST_FILE)) {
            throw new IOException("this directory is a snapshot; restore it into an empty one");
        }
        return marker.length > 0;
    }

    private static byte[] readMarker(Files files) throws IOException {
        return new DurableCell(files, "", MARKER_FILE).read().orElse(new byte[0]);
    }

    private static boolean isUnfinished(byte[] marker) {
        return marker.length > 0 && marker[0] == UNFINISHED;
    }

    private static void copy(Files from, String directory, Files to, SnapshotFile file) throws IOException {
        String source = directory.isEmpty() ? file.path() : directory + "/" + file.path();
        try (Files.AppendFile target = to.create(file.path())) {
            SnapshotFile copied = SnapshotFile.read(from, source, file.path(), target::append);
            if (!copied.equals(file)) {
                throw new IOException(source + ": does not match the snapshot's checksum");
            }
            target.force();
        }
    }
}
