package io.gramme.node.store.storage.engine;

import io.gramme.node.base.runtime.DurableCell;
import io.gramme.node.base.runtime.Files;
import io.gramme.node.store.storage.log.LogPosition;
import io.gramme.node.store.storage.log.SegmentFile;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.TreeSet;

/**
 * Takes one snapshot. It seals the log and then hard-links every sealed segment and every sorted run in the manifest,
 * one file per step. Only immutable files are linked; files that are replaced atomically are copied. The file list with
 * the checksums is written last and marks the snapshot as complete. Confined to the background executor.
 */
final class Snapshot {
    /** The subdirectory of the data directory that holds the snapshots. */
    static final String DIRECTORY = "snapshots";

    private final EngineContext context;
    private final Files files;
    private final String directory;
    private final Engine.SnapshotListener listener;
    private final Manifest manifest;
    private final List<SnapshotCompanion> companions;
    private final ArrayDeque<String> remaining = new ArrayDeque<>();
    private final List<SnapshotFile> taken = new ArrayList<>();

    Snapshot(EngineContext context, String name, List<SnapshotCompanion> companions, Engine.SnapshotListener listener) {
        this.context = context;
        this.companions = companions;
        this.files = context.ports().files();
        this.directory = DIRECTORY + "/" + name;
        this.listener = listener;
        // Captured before the seal, so all frames that it references are in sealed segments when files are linked.
        this.manifest = context.manifest().current();
    }

    void start() {
        if (!context.busySnapshots().add(directory)) {
            listener.onFailed(new IOException(directory + " already exists and is being written or deleted"));
            return;
        }
        context.hold();
        try {
            if (files.exists(directory)) {
                boolean whole = files.exists(directory + "/" + SnapshotFile.LIST);
                throw new IOException(directory + " already exists" + (whole ? "" : " and is incomplete")
                        + "; choose another name, or run gramme snapshot delete first");
            }
            files.createDirectories(directory + "/" + SegmentFile.DIRECTORY);
            copy(SnapshotCompanion.When.BEFORE);
            copy(SnapshotCompanion.When.THROUGHOUT);
        } catch (IOException fault) {
            failed(fault);
            return;
        }
        context.writer().seal(() -> context.background().execute(this::begin));
    }

    private void copy(SnapshotCompanion.When when) throws IOException {
        for (SnapshotCompanion companion : companions) {
            Optional<byte[]> bytes =
                    companion.when() == when ? companion.in(files, "").read() : Optional.empty();
            if (bytes.isPresent()) {
                files.createDirectories(Files.parentOf(directory + "/" + companion.path()));
                companion.in(files, directory + "/").write(bytes.get());
                taken.add(read(companion.path()));
            }
        }
    }

    /** Verifies that no {@code THROUGHOUT} companion has changed. */
    private void check() throws IOException {
        for (SnapshotCompanion companion : companions) {
            if (companion.when() == SnapshotCompanion.When.THROUGHOUT) {
                byte[] first = companion.in(files, directory + "/").read().orElse(new byte[0]);
                if (!Arrays.equals(first, companion.in(files, "").read().orElse(new byte[0]))) {
                    throw new IOException(
                            Files.nameOf(companion.path())
                                    + " changed while the snapshot was taken and no longer matches the data; take another snapshot");
                }
            }
        }
    }

    private void begin() {
        try {
            for (SegmentCatalog.Segment segment :
                    context.segments().sealedBefore(LogPosition.of(Integer.MAX_VALUE, 0))) {
                remaining.add(SegmentFile.path(segment.number));
            }
            for (GroupState group : manifest.groups()) {
                addRuns(group);
            }
            new DurableCell(files, directory, Manifest.NAME).write(manifest.encode());
            taken.add(read(Manifest.NAME));
            step();
        } catch (IOException fault) {
            failed(fault);
        }
    }

    private void addRuns(GroupState group) throws IOException {
        String from = Groups.directory(group.group());
        files.createDirectories(directory + "/" + from);
        for (String name : files.list(from)) {
            int dot = name.indexOf('.');
            if (dot > 0 && group.runs().contains(name.substring(0, dot))) {
                remaining.add(from + "/" + name);
            }
        }
    }

    private void step() {
        String path = remaining.poll();
        if (context.isHalted()) {
            return;
        }
        try {
            if (path == null) {
                finish();
                return;
            }
            files.link(path, directory + "/" + path);
            SnapshotFile file = read(path);
            taken.add(file);
            listener.onFile(taken.size(), taken.size() + remaining.size());
            context.later(file.bytes(), this::step);
        } catch (IOException fault) {
            failed(fault);
        }
    }

    private SnapshotFile read(String path) throws IOException {
        return SnapshotFile.read(files, directory + "/" + path, path, block -> {});
    }

    private void finish() throws IOException {
        copy(SnapshotCompanion.When.AFTER);
        check();
        TreeSet<String> directories = new TreeSet<>();
        for (SnapshotFile file : taken) {
            for (String at = Files.parentOf(directory + "/" + file.path()); !at.isEmpty(); at = Files.parentOf(at)) {
                directories.add(at);
            }
        }
        for (String each : directories) {
            files.forceDirectory(each);
        }
        files.forceDirectory("");
        SnapshotFile.writeList(files, directory, taken);
        end();
        listener.onTaken(directory);
    }

    /** Lists the snapshots. An unreadable one is listed as incomplete. */
    static List<Engine.SnapshotSummary> list(Files files) {
        List<Engine.SnapshotSummary> all = new ArrayList<>();
        List<String> names;
        try {
            names = files.exists(DIRECTORY) ? files.list(DIRECTORY) : List.of();
        } catch (IOException none) {
            return all;
        }
        for (String name : names) {
            String directory = DIRECTORY + "/" + name;
            try {
                List<SnapshotFile> list = SnapshotFile.readList(files, directory);
                long bytes = list.stream().mapToLong(SnapshotFile::bytes).sum();
                ClusterManifest cluster = ClusterManifest.read(files, directory).orElse(null);
                all.add(new Engine.SnapshotSummary(name, directory, true, list.size(), bytes, cluster));
            } catch (IOException incomplete) {
                all.add(new Engine.SnapshotSummary(name, directory, false, 0, 0, null));
            }
        }
        return all;
    }

    /** Writes a snapshot's cluster manifest. Returns {@code false} if the snapshot is missing or the disk fails. */
    static boolean describe(Files files, String name, ClusterManifest cluster) {
        String directory = DIRECTORY + "/" + name;
        try {
            SnapshotFile.readList(files, directory);
            cluster.write(files, directory);
            return true;
        } catch (IOException missing) {
            return false;
        }
    }

    private void failed(IOException fault) {
        end();
        listener.onFailed(fault);
    }

    private void end() {
        context.busySnapshots().remove(directory);
        context.releaseHold();
    }
}
