package io.gramme.cli.diagnostics;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.FileStore;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Optional;

/** Checks that this machine is suitable for a node. Pure functions evaluate the measurements. */
public final class MachineChecks {
    private static final int FSYNC_SAMPLES = 40;
    private static final int BLOCK_BYTES = 4096;
    private static final long MIN_OPEN_FILES = 4096;
    private static final long GIB = 1L << 30;

    private final Path directory;

    /** @param directory the intended location of a node's data */
    MachineChecks(Path directory) {
        this.directory = directory;
    }

    List<Finding> runAll() throws IOException {
        List<Finding> findings = new ArrayList<>();
        findings.add(Finding.ok(
                "java", Runtime.version() + ", " + Runtime.getRuntime().availableProcessors() + " processors"));
        openFileLimit().map(MachineChecks::checkOpenFiles).ifPresent(findings::add);
        Path existingDir = directory.toAbsolutePath();
        while (!Files.isDirectory(existingDir) && existingDir.getParent() != null) {
            existingDir = existingDir.getParent();
        }
        FileStore store = Files.getFileStore(existingDir);
        findings.add(checkDisk(existingDir, store.getUsableSpace(), store.getTotalSpace()));
        findings.add(checkFsync(existingDir, fsyncMicros(existingDir)));
        return findings;
    }

    private static Optional<Long> openFileLimit() throws IOException {
        Path limits = Path.of("/proc/self/limits");
        if (!Files.isReadable(limits)) {
            return Optional.empty();
        }
        for (String line : Files.readAllLines(limits)) {
            if (line.startsWith("Max open files")) {
                String softLimit =
                        line.substring("Max open files".length()).strip().split("\\s+", -1)[0];
                return Optional.of(softLimit.equals("unlimited") ? Long.MAX_VALUE : Long.parseLong(softLimit));
            }
        }
        return Optional.empty();
    }

    public static Finding checkOpenFiles(long limit) {
        String detail = limit == Long.MAX_VALUE ? "no limit" : "limit " + limit;
        return limit >= MIN_OPEN_FILES
                ? Finding.ok("open files", detail)
                : Finding.warn(
                        "open files",
                        detail + ": a node needs a file descriptor for each segment, sorted run and client connection",
                        "run ulimit -n 65536 before starting the node");
    }

    public static Finding checkDisk(Path path, long usableBytes, long totalBytes) {
        double usedFraction = totalBytes == 0 ? 0 : 1 - (double) usableBytes / totalBytes;
        String detail = String.format(
                Locale.ROOT,
                "%.1f GiB free of %.1f at %s",
                (double) usableBytes / GIB,
                (double) totalBytes / GIB,
                path);
        if (usedFraction >= 0.9) {
            return Finding.fail(
                    "disk",
                    detail + ": a node rejects writes above storage.highWatermark (90%)",
                    "free up disk space, or choose a different node.dataDir");
        }
        return usableBytes < 2 * GIB
                ? Finding.warn("disk", detail, "the disk may fill up soon; a node accepts writes until it is 90% full")
                : Finding.ok("disk", detail);
    }

    private static long[] fsyncMicros(Path path) throws IOException {
        Path file = Files.createTempFile(path, ".gramme-doctor", ".tmp");
        long[] micros = new long[FSYNC_SAMPLES];
        try (FileChannel channel = FileChannel.open(file, StandardOpenOption.WRITE)) {
            ByteBuffer block = ByteBuffer.allocateDirect(BLOCK_BYTES);
            for (int i = 0; i < FSYNC_SAMPLES; i++) {
                block.clear();
                channel.write(block);
                long startNanos = System.nanoTime();
                channel.force(false);
                micros[i] = (System.nanoTime() - startNanos) / 1000;
            }
        } finally {
            Files.deleteIfExists(file);
        }
        Arrays.sort(micros);
        return micros;
    }

    /** @param micros the fsync latencies, sorted in ascending order */
    public static Finding checkFsync(Path path, long[] micros) {
        double medianMillis = micros[micros.length / 2] / 1000.0;
        double worstMillis = micros[micros.length - 1] / 1000.0;
        String detail = String.format(
                Locale.ROOT,
                "4 KiB: median %.2f ms, worst %.2f ms of %d at %s",
                medianMillis,
                worstMillis,
                micros.length,
                path);
        if (medianMillis > 20) {
            return Finding.warn(
                    "fsync", detail + ": every acknowledged write waits for an fsync", "use a dedicated local disk");
        }
        return medianMillis < 0.02
                ? Finding.warn(
                        "fsync",
                        detail + ": so fast that the data may not reach the disk",
                        "check that this is not a tmpfs or a disk that ignores flushes")
                : Finding.ok("fsync", detail);
    }
}
