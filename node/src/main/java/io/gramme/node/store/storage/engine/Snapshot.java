package io.gramme.node.store.storage.engine;

import io.gramme.node.base.runtime.DurableCell;
import io.gramme.node.base.runtime.Files;
import io.gramme.node.store.storage.log.LogPosition;
import io.gramme.node.store.storage.log.SegmentFile;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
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
    private final List<SnapshotFile> capturedFiles = new ArrayList<>();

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
        context.holdDeletions();
        try {
            if (files.exists(directory)) {
                boolean isComplete = files.exists(directory + "/" + SnapshotFile.LIST_FILE);
                throw new IOException(directory + " already exists" + (isComplete ? "" : " and is incomplete")
                        + "; choose another name, or run gramme snapshot delete first");
            }
            files.createDirectories(directory + "/" + SegmentFile.DIRECTORY);
            copyCompanions(SnapshotCompanion.Timing.BEFORE);
            copyCompanions(SnapshotCompanion.Timing.THROUGHOUT);
        } catch (IOException e) {
            abort(e);
            return;
        }
        context.writer().seal(() -> context.background().execute(this::captureData));
    }

    private void copyCompanions(SnapshotCompanion.Timing timing) throws IOException {
        for (SnapshotCompanion companion : companions) {
            Optional<byte[]> bytes =
                    companion.timing() == timing ? companion.cellIn(files, "").read() : Optional.empty();
            if (bytes.isPresent()) {
                files.createDirectories(Files.parentOf(directory + "/" + companion.path()));
                companion.cellIn(files, directory + "/").write(bytes.get());
                capturedFiles.add(read(companion.path()));
            }
        }
    }

    /** Verifies that no {@code THROUGHOUT} companion has changed. */
    private void verifyCompanions() throws IOException {
        for (SnapshotCompanion companion : companions) {
            if (companion.timing() == SnapshotCompanion.Timing.THROUGHOUT) {
                byte[] copied = companion.cellIn(files, directory + "/").read().orElse(new byte[0]);
                if (!Arrays.equals(copied, companion.cellIn(files, "").read().orElse(new byte[0]))) {
                    throw new IOException(
                            Files.nameOf(companion.path())
                                    + " changed while the snapshot was taken and no longer matches the data; take another snapshot");
                }
            }
        }
    }

    private void captureData() {
        try {
            for (SegmentCatalog.Segment segment :
                    context.segments().sealedBefore(LogPosition.of(Integer.MAX_VALUE, 0))) {
                remaining.add(SegmentFile.path(segment.number));
            }
            for (GroupState group : manifest.groups()) {
                addRuns(group);
            }
            new DurableCell(files, directory, Manifest.NAME).write(manifest.encode());
            capturedFiles.add(read(Manifest.NAME));
            step();
        } catch (IOException e) {
            abort(e);
        }
    }

    /** The paths of the segments that a snapshot links to, as far as the snapshots can be listed. */
    static Set<String> linkedSegments(Files files) {
        Set<String> paths = new HashSet<>();
        try {
            for (String name : files.list(DIRECTORY)) {
                for (String segment : files.list(DIRECTORY + "/" + name + "/" + SegmentFile.DIRECTORY)) {
                    paths.add(SegmentFile.DIRECTORY + "/" + segment);
                }
            }
        } catch (IOException e) {
            return paths;
        }
        return paths;
    }

    /** The sizes of the files of a group's runs that a snapshot links to, by their names. */
    static Map<String, Long> linkedRunFiles(Files files, int group) {
        Map<String, Long> bytesByFile = new HashMap<>();
        try {
            for (String snapshot : files.list(DIRECTORY)) {
                String directory = DIRECTORY + "/" + snapshot + "/" + IndexGroups.directory(group);
                for (String name : files.list(directory)) {
                    bytesByFile.put(name, files.size(directory + "/" + name));
                }
            }
        } catch (IOException e) {
            // A snapshot that is being deleted no longer counts.
        }
        return bytesByFile;
    }

    private void addRuns(GroupState group) throws IOException {
        String from = IndexGroups.directory(group.group());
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
            capturedFiles.add(file);
            listener.onFile(capturedFiles.size(), capturedFiles.size() + remaining.size());
            context.runThrottled(file.bytes(), this::step);
        } catch (IOException e) {
            abort(e);
        }
    }

    private SnapshotFile read(String path) throws IOException {
        return SnapshotFile.read(files, directory + "/" + path, path, block -> {});
    }

    private void finish() throws IOException {
        copyCompanions(SnapshotCompanion.Timing.AFTER);
        verifyCompanions();
        TreeSet<String> directories = new TreeSet<>();
        for (SnapshotFile file : capturedFiles) {
            for (String parent = Files.parentOf(directory + "/" + file.path());
                    !parent.isEmpty();
                    parent = Files.parentOf(parent)) {
                directories.add(parent);
            }
        }
        for (String path : directories) {
            files.forceDirectory(path);
        }
        files.forceDirectory("");
        SnapshotFile.writeList(
                files, directory, capturedFiles, context.ports().compression().isLevelReached());
        release();
        listener.onTaken(directory);
    }

    /** Lists the snapshots. An unreadable one is listed as incomplete. */
    static List<Engine.SnapshotSummary> list(Files files) {
        List<Engine.SnapshotSummary> summaries = new ArrayList<>();
        List<String> names;
        try {
            names = files.exists(DIRECTORY) ? files.list(DIRECTORY) : List.of();
        } catch (IOException listingFailure) {
            return summaries;
        }
        for (String name : names) {
            String directory = DIRECTORY + "/" + name;
            try {
                List<SnapshotFile> list = SnapshotFile.readList(files, directory);
                long bytes = list.stream().mapToLong(SnapshotFile::bytes).sum();
                ClusterManifest cluster = ClusterManifest.read(files, directory).orElse(null);
                summaries.add(new Engine.SnapshotSummary(name, directory, true, list.size(), bytes, cluster));
            } catch (IOException e) {
                summaries.add(new Engine.SnapshotSummary(name, directory, false, 0, 0, null));
            }
        }
        return summaries;
    }

    /** Writes a snapshot's cluster manifest. Returns {@code false} if the snapshot is missing or the disk fails. */
    static boolean writeClusterManifest(Files files, String name, ClusterManifest cluster) {
        String directory = DIRECTORY + "/" + name;
        try {
            SnapshotFile.readList(files, directory);
            cluster.write(files, directory);
            return true;
        } catch (IOException e) {
            return false;
        }
    }

    private void abort(IOException failure) {
        release();
        listener.onFailed(failure);
    }

    private void release() {
        context.onSnapshotChanged(directory);
        context.releaseDeletions();
    }
}
