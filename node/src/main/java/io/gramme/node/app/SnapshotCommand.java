package io.gramme.node.app;

import io.gramme.common.text.FileErrors;
import io.gramme.node.api.http.data.ExportFormatter;
import io.gramme.node.api.http.exchange.ResponseBody;
import io.gramme.node.base.runtime.Clock;
import io.gramme.node.base.runtime.DurableCell;
import io.gramme.node.base.runtime.nio.NioFiles;
import io.gramme.node.cluster.indexes.IndexRegistry;
import io.gramme.node.cluster.topology.RingService;
import io.gramme.node.replication.snapshot.SnapshotMerger;
import io.gramme.node.store.storage.engine.ClusterManifest;
import io.gramme.node.store.storage.engine.Restore;
import io.gramme.ring.Member;
import io.gramme.ring.Ring;
import java.io.BufferedOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.io.PrintStream;
import java.nio.channels.FileChannel;
import java.nio.channels.OverlappingFileLockException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.FileOwnerAttributeView;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Offline snapshot commands. {@code snapshot restore SNAPSHOT DIRECTORY} turns an empty directory into a node's data
 * directory, verifying every byte. {@code snapshot export SNAPSHOT...} writes the contents of a cluster snapshot's
 * parts as lines for an import. {@code snapshot mark-restored DIRECTORY} marks a data directory that was rolled back by
 * other means.
 */
final class SnapshotCommand {
    private static final int OK = 0;
    private static final int FAILED = 1;
    private static final int USAGE = 2;
    private static final int BUFFER_BYTES = 1 << 18;

    private SnapshotCommand() {}

    /** Returns the exit code: 0 for success, 1 for a complete or partial failure, 2 for a usage error. */
    static int run(List<String> arguments, Clock clock, PrintStream out, PrintStream errors) {
        String command = arguments.isEmpty() ? "" : arguments.get(0);
        if (command.equals("restore") && arguments.size() == 3) {
            return restore(path(arguments.get(1)), path(arguments.get(2)), out, errors);
        }
        if (command.equals("mark-restored")
                && arguments.size() == 2
                && !arguments.get(1).startsWith("-")) {
            return markRestored(path(arguments.get(1)), out, errors);
        }
        if (command.equals("export") && arguments.size() > 1) {
            List<Path> directories = arguments.subList(1, arguments.size()).stream()
                    .map(SnapshotCommand::path)
                    .toList();
            return export(directories, clock, out, errors);
        }
        errors.println("usage: gramme snapshot restore SNAPSHOT DIRECTORY");
        errors.println("       gramme snapshot mark-restored DIRECTORY");
        errors.println("       gramme snapshot export SNAPSHOT... > FILE");
        return USAGE;
    }

    private static Path path(String text) {
        return Path.of(text).toAbsolutePath().normalize();
    }

    private static int restore(Path snapshot, Path target, PrintStream out, PrintStream errors) {
        if (!Files.isDirectory(snapshot)) {
            errors.println("gramme: " + snapshot + " is not a directory");
            return FAILED;
        }
        RestoreTarget destination = new RestoreTarget(target);
        try {
            NioFiles from = new NioFiles(snapshot);
            NioFiles to = new NioFiles(target);
            Restore.copy(from, "", to);
            printSummary(from, to, errors);
            ClusterManifest.read(from, "")
                    .ifPresent(manifest -> destination
                            .configuredName()
                            .filter(name -> !name.equals(manifest.node()))
                            .ifPresent(name -> errors.println("! this directory is configured for " + name
                                    + ", but now has the identity of " + manifest.node() + "; if " + manifest.node()
                                    + " is running, restore the part of " + name + " instead")));
        } catch (IOException fault) {
            errors.println("gramme: " + target + " could not be restored from " + snapshot + ": "
                    + FileErrors.describe(fault));
            return FAILED;
        }
        try {
            destination
                    .transferOwnership()
                    .ifPresent(user -> errors.println("the files now belong to the user " + user));
        } catch (IOException fault) {
            errors.println("gramme: " + target + " is restored, but its owner could not be changed: "
                    + FileErrors.describe(fault) + "; use chown -R to give it to the user who runs the node");
            return FAILED;
        }
        out.println(target + " is restored; " + destination.nextStep());
        return OK;
    }

    private static int markRestored(Path directory, PrintStream out, PrintStream errors) {
        Path identity = directory.resolve(NodeDisk.META).resolve(NodeDisk.Cell.IDENTITY.file());
        if (Files.notExists(identity) || !Files.isDirectory(directory)) {
            errors.println("gramme: " + directory + " is not a data directory, because it has no "
                    + directory.relativize(identity) + "; pass the path in node.dataDir");
            return FAILED;
        }
        try {
            if (isInUse(directory)) {
                errors.println("gramme: a node is running on " + directory + "; stop it first");
                return FAILED;
            }
            Restore.markRestored(new NioFiles(directory));
            // The node must be able to read a marker that root has written.
            Files.getFileAttributeView(
                            directory.resolve(Restore.MARKER_FILE),
                            FileOwnerAttributeView.class,
                            LinkOption.NOFOLLOW_LINKS)
                    .setOwner(Files.getOwner(identity));
        } catch (IOException fault) {
            errors.println("gramme: " + directory + " could not be marked: " + FileErrors.describe(fault));
            return FAILED;
        }
        out.println(directory + " is marked as restored; mark every other rolled-back directory, then start the nodes");
        return OK;
    }

    /** Tests the node's lock without creating its file, which could then belong to the wrong user. */
    private static boolean isInUse(Path directory) throws IOException {
        try (FileChannel lock = FileChannel.open(directory.resolve(NodeDisk.LOCK), StandardOpenOption.WRITE)) {
            return lock.tryLock() == null;
        } catch (OverlappingFileLockException heldByThisProcess) {
            return true;
        } catch (NoSuchFileException neverStarted) {
            return false;
        }
    }

    private static void printSummary(NioFiles from, NioFiles to, PrintStream errors) throws IOException {
        Ring ring = RingService.readRing(new DurableCell(to, NodeDisk.META, "ring"));
        if (ring == null) {
            errors.println(
                    "! this snapshot is from a release that stored no ring or identity, so the node starts as a new"
                            + " one. If the cluster is running, restore its place with gramme plan replace. If the whole"
                            + " cluster is lost, restore only its seeds this way or, better, import into a new cluster:"
                            + " gramme snapshot export SNAPSHOT... | gramme import -");
            return;
        }
        Optional<ClusterManifest> manifest = ClusterManifest.read(from, "");
        String members =
                ring.members().all().stream().map(Member::name).sorted().collect(Collectors.joining(", "));
        if (manifest.isEmpty()) {
            errors.println("! this is a snapshot of a single node; its cluster had the members " + members);
        } else if (manifest.get().isComplete() && isSingleRegion(ring, manifest.get())) {
            errors.println("this is the part of " + manifest.get().node() + " in a snapshot of one region, with "
                    + manifest.get().parts().stream()
                            .map(ClusterManifest.Part::node)
                            .collect(Collectors.joining(", "))
                    + "; to restore the cluster from it, restore and start all of them, then run gramme cluster"
                    + " recover --lost-region for each other region");
        } else if (manifest.get().isComplete()) {
            errors.println("this is the part of " + manifest.get().node() + " in a snapshot of " + members
                    + "; to restore the whole cluster, restore and start all of them");
        } else {
            errors.println("! this is the part of " + manifest.get().node()
                    + " in an incomplete snapshot, which lacks "
                    + manifest.get().describeMissing());
        }
    }

    private static boolean isSingleRegion(Ring ring, ClusterManifest manifest) {
        return ring.regions().isMultiRegion()
                && ring.members().all().stream()
                                .filter(member -> manifest.parts().stream()
                                        .anyMatch(part -> part.node().equals(member.name())))
                                .map(Member::region)
                                .distinct()
                                .count()
                        == 1;
    }

    private static List<SnapshotMerger.NodeDirectory> parts(List<Path> directories) throws IOException {
        List<SnapshotMerger.NodeDirectory> parts = new ArrayList<>();
        for (Path directory : directories) {
            if (!Files.isDirectory(directory)) {
                throw new IOException(directory + " is not a directory");
            }
            parts.add(SnapshotParts.of(directory.toString(), new NioFiles(directory)));
        }
        return parts;
    }

    /** An export holds only keys, so these notes give the commands that create the snapshot's indexes again. */
    static List<String> indexNotes(List<SnapshotMerger.NodeDirectory> parts) {
        List<String> notes = new ArrayList<>();
        try {
            List<byte[]> cells = new ArrayList<>();
            for (SnapshotMerger.NodeDirectory part : parts) {
                NodeDisk.Cell.INDEXES.in(part.files()).read().ifPresent(cells::add);
            }
            IndexRegistry.definitionsIn(cells).forEach((index, spec) -> {
                String bucket = new String(index.bucket(), StandardCharsets.UTF_8);
                String command = "gramme index create " + (spec.ignoresCase() ? "--ignore-case " : "") + "-- ";
                String change = spec.entersArrays() ? "" : ", and a new one will also find fields inside arrays";
                notes.add(Stream.concat(Stream.of(bucket, index.name()), spec.fields().stream())
                        .map(RestoreTarget::shellQuote)
                        .collect(Collectors.joining(
                                " ", "the export has no indexes" + change + "; run: " + command, "")));
            });
        } catch (IOException | IllegalArgumentException e) {
            notes.add("the export has no indexes, and their definitions cannot be read: " + e.getMessage());
        }
        return notes;
    }

    private static int export(List<Path> directories, Clock clock, PrintStream out, PrintStream errors) {
        try (SnapshotMerger snapshot = SnapshotMerger.open(parts(directories), clock)) {
            snapshot.warnings().forEach(warning -> errors.println("! " + warning));
            indexNotes(parts(directories)).forEach(note -> errors.println("! " + note));
            ExportFormatter lines = new ExportFormatter();
            AtomicLong keyCount = new AtomicLong();
            try (OutputStream buffered = new BufferedOutputStream(out, BUFFER_BYTES)) {
                snapshot.read((key, view) -> {
                    if (ExportFormatter.includes(key, view)) {
                        ResponseBody line = lines.line(key, view, snapshot.isDocument(key));
                        while (line.length() > 0) {
                            buffered.write(line.takePart());
                        }
                        keyCount.incrementAndGet();
                    }
                });
            }
            // PrintStream does not throw on write errors.
            if (out.checkError()) {
                errors.println("gramme: the export could not be written completely: the output disk is full,"
                        + " or the reading program has exited");
                return FAILED;
            }
            errors.println(keyCount.get() + " keys written");
            if (snapshot.damageCount() > 0) {
                errors.println("gramme: " + snapshot.damageCount()
                        + " locations could not be read; data that no other part contains is missing");
                return FAILED;
            }
            return OK;
        } catch (IOException fault) {
            errors.println("gramme: " + FileErrors.describe(fault));
            return FAILED;
        }
    }
}
