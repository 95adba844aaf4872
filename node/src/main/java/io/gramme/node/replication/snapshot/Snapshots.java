package io.gramme.node.replication.snapshot;

import io.gramme.common.text.FileErrors;
import io.gramme.node.base.background.Task;
import io.gramme.node.base.background.Tasks;
import io.gramme.node.base.runtime.Clock;
import io.gramme.node.base.runtime.SerialExecutor;
import io.gramme.node.cluster.membership.Membership;
import io.gramme.node.cluster.topology.RingService;
import io.gramme.node.store.storage.engine.ClusterManifest;
import io.gramme.node.store.storage.engine.Engine;
import io.gramme.node.store.storage.engine.Engine.SnapshotSummary;
import io.gramme.node.store.storage.engine.SnapshotCompanion;
import io.gramme.ring.Epoch;
import io.gramme.ring.Ring;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Creates, lists and deletes this node's snapshot parts. Calls and callbacks run on the control loop. */
public final class Snapshots {
    private static final DateTimeFormatter NAME_FORMAT =
            DateTimeFormatter.ofPattern("yyyyMMdd-HHmmss").withZone(ZoneOffset.UTC);

    private final Ports ports;
    private final Path dataDirectory;
    private final List<SnapshotCompanion> companions;

    /**
     * The dependencies.
     *
     * @param engine supplies {@code null} before the store is open
     * @param background an executor that may block on the disk
     */
    public record Ports(
            Supplier<@Nullable Engine> engine,
            Tasks tasks,
            Membership membership,
            SerialExecutor control,
            SerialExecutor background,
            Clock clock) {}

    /**
     * A snapshot part on this node's disk.
     *
     * @param path its directory
     * @param epoch the epoch of its ring, or {@code null} if it contains none
     */
    public record Part(
            SnapshotSummary summary, String path, @Nullable Epoch epoch) {}

    /** @param companions the files to include besides the data, the ring first */
    public Snapshots(Ports ports, Path dataDirectory, List<SnapshotCompanion> companions) {
        this.ports = ports;
        this.dataDirectory = dataDirectory;
        this.companions = List.copyOf(companions);
    }

    /** Whether the store is open, so that a snapshot can be taken. */
    public boolean isReady() {
        return ports.engine().get() != null;
    }

    /** Returns a default snapshot name, based on the current time. */
    public String defaultName() {
        return "s-" + NAME_FORMAT.format(Instant.ofEpochMilli(ports.clock().wallMillis()));
    }

    /** Starts creating this node's part. Returns {@code null} if too many tasks are running. */
    public @Nullable Task create(String name) {
        Engine engine = ports.engine().get();
        Task task = ports.tasks().start(new Task.Start("snapshot", name, Task.Start.NOT_INTERRUPTIBLE));
        if (task != null && engine != null) {
            engine.snapshot(name, companions, new Engine.SnapshotListener() {
                @Override
                public void onFile(int done, int total) {
                    ports.control().execute(() -> task.setProgress("files", done, total));
                }

                @Override
                public void onTaken(String directory) {
                    ports.control().execute(() -> task.markDone("taken: " + absolutePath(directory)));
                }

                @Override
                public void onFailed(IOException failure) {
                    ports.control().execute(() -> task.markFailed(FileErrors.describe(failure)));
                }
            });
        }
        return task;
    }

    /** Starts deleting this node's part. Returns {@code null} if too many tasks are running. */
    public @Nullable Task delete(String name) {
        Engine engine = ports.engine().get();
        Task task = ports.tasks().start(new Task.Start("snapshot-delete", name, Task.Start.NOT_INTERRUPTIBLE));
        if (task != null && engine != null) {
            engine.deleteSnapshot(
                    name,
                    () -> ports.control().execute(() -> task.markDone("deleted")),
                    failure -> ports.control().execute(() -> task.markFailed(FileErrors.describe(failure))));
        }
        return task;
    }

    private String absolutePath(String directory) {
        return dataDirectory.resolve(directory).toAbsolutePath().toString();
    }

    /** Lists all parts on this disk, ordered by name. */
    public void list(Consumer<List<Part>> onListed) {
        Engine engine = ports.engine().get();
        if (engine == null) {
            onListed.accept(List.of());
            return;
        }
        ports.background().execute(() -> {
            List<Part> parts = engine.snapshots().stream()
                    .map(part -> new Part(part, absolutePath(part.directory()), readEpoch(engine, part)))
                    .toList();
            ports.control().execute(() -> onListed.accept(parts));
        });
    }

    /** Returns the epoch of the part's ring. Snapshots from the first release contain no ring. */
    private @Nullable Epoch readEpoch(Engine engine, SnapshotSummary part) {
        try {
            Ring ring =
                    part.complete() ? RingService.readRing(engine.companionCell(part.name(), companions.get(0))) : null;
            return ring == null ? null : ring.epoch();
        } catch (IOException e) {
            return null;
        }
    }

    /**
     * Writes the manifest that lists a snapshot's parts.
     *
     * @param id identifies the whole snapshot
     * @param onEnd receives whether this node has a complete part of it
     */
    public void writeManifest(String name, String id, List<ClusterManifest.Part> parts, Consumer<Boolean> onEnd) {
        Engine engine = ports.engine().get();
        ClusterManifest manifest = new ClusterManifest(
                id, ports.membership().displayName(), ports.clock().wallMillis(), parts);
        ports.background().execute(() -> {
            boolean found = engine != null && engine.writeClusterManifest(name, manifest);
            ports.control().execute(() -> onEnd.accept(found));
        });
    }
}
