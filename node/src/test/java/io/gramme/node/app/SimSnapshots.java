package io.gramme.node.app;

import io.gramme.node.base.runtime.Files;
import io.gramme.node.base.runtime.sim.SimFiles;
import io.gramme.node.base.runtime.sim.SimLoop;
import io.gramme.node.store.storage.engine.Engine;
import io.gramme.node.store.storage.engine.Restore;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;

/** Takes and restores snapshots of simulated nodes, as {@code gramme snapshot} does. */
public final class SimSnapshots {
    private static final String NAME = "backup";

    private SimSnapshots() {}

    /** Starts a snapshot on a node. The returned list receives its directory, or the reason for its failure. */
    public static List<String> begin(Node node) {
        List<String> result = new ArrayList<>();
        Objects.requireNonNull(node.store()).engine().snapshot(NAME, SnapshotCells.ALL, new Engine.SnapshotListener() {
            @Override
            public void onTaken(String directory) {
                result.add(directory);
            }

            @Override
            public void onFailed(IOException failure) {
                result.add(failure.toString());
            }
        });
        return result;
    }

    /**
     * Waits for a snapshot and restores it to a new disk.
     *
     * @param pending the result of {@link #begin}
     * @throws IOException if the snapshot failed
     */
    public static SimFiles restore(SimLoop loop, List<String> pending, SimFiles disk) throws IOException {
        loop.runUntil(Duration.ofMinutes(1), Duration.ofMillis(10), () -> !pending.isEmpty());
        if (!pending.equals(List.of("snapshots/" + NAME))) {
            throw new IOException("the snapshot failed: " + pending);
        }
        SimFiles restored = SimFiles.empty();
        Restore.copy(disk, pending.get(0), restored);
        return restored;
    }

    /** Adds the snapshot's list of files to a restored disk, which can then be read as that snapshot. */
    static void copyFileList(SimFiles disk, SimFiles restored) throws IOException {
        try (Files.ReadFile fileList = disk.open("snapshots/" + NAME + "/SNAPSHOT");
                Files.AppendFile copy = restored.create("SNAPSHOT")) {
            ByteBuffer bytes = ByteBuffer.allocate((int) fileList.size());
            fileList.read(0, bytes);
            copy.append(bytes.flip());
        }
    }
}
