package io.gramme.testkit.measure;

import io.gramme.testkit.RealNode;
import java.io.File;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Measures a node's resource use from outside its process, so that it works for any release. */
public final class NodeUsage {
    private static final long MIB = 1 << 20;
    private static final Pattern GC_PAUSE = Pattern.compile("Pause .* (\\d+)M->(\\d+)M\\(");

    private NodeUsage() {}

    /** The heap after a garbage collection, and all allocation up to it. The log has a resolution of 1 MiB. */
    public record Heap(long liveBytes, long allocatedBytes) {
        static Heap of(List<String> gcLog) {
            long liveMib = 0;
            long allocatedMib = 0;
            for (String line : gcLog) {
                Matcher matcher = GC_PAUSE.matcher(line);
                if (matcher.find()) {
                    allocatedMib += Long.parseLong(matcher.group(1)) - liveMib;
                    liveMib = Long.parseLong(matcher.group(2));
                }
            }
            return new Heap(liveMib * MIB, allocatedMib * MIB);
        }
    }

    /** Makes a node run a distribution and write the log that {@link #collectGarbage} reads. Call before its start. */
    public static RealNode prepare(RealNode node, Path distribution) {
        return node.release(distribution).environment("JDK_JAVA_OPTIONS", "-Xlog:gc:file=gc.log::filecount=0");
    }

    /** Forces a full garbage collection. */
    public static Heap collectGarbage(RealNode node) throws IOException, InterruptedException {
        run(Path.of(System.getProperty("java.home"), "bin", "jcmd").toString(), Long.toString(node.pid()), "GC.run");
        return Heap.of(Files.readAllLines(node.log().resolveSibling("gc.log")));
    }

    /** Runs a command and returns its output. Throws if the command fails. */
    public static String run(String... command) throws IOException, InterruptedException {
        Process process = new ProcessBuilder(command).redirectErrorStream(true).start();
        String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8).strip();
        if (process.waitFor() != 0) {
            throw new IOException(String.join(" ", command) + " failed: " + output);
        }
        return output;
    }

    /** Returns the size of the data directory, including deleted files that the node still has open. */
    public static long diskBytes(RealNode node) {
        long bytes = sizeBytes(node.dataDirectory().toFile());
        for (File descriptor : descriptors(node)) {
            bytes += isDeleted(descriptor) ? descriptor.length() : 0;
        }
        return bytes;
    }

    /** Uses {@link File}, for which a file that disappears during the scan has length 0. */
    private static long sizeBytes(File file) {
        File[] children = file.listFiles();
        return children == null
                ? file.length()
                : Arrays.stream(children).mapToLong(NodeUsage::sizeBytes).sum();
    }

    private static boolean isDeleted(File descriptor) {
        try {
            return Files.readSymbolicLink(descriptor.toPath()).toString().endsWith(" (deleted)");
        } catch (IOException e) {
            return false;
        }
    }

    /** Returns the number of open files and sockets. */
    public static int openFileCount(RealNode node) {
        return descriptors(node).length;
    }

    private static File[] descriptors(RealNode node) {
        File[] entries = new File("/proc/" + node.pid() + "/fd").listFiles();
        if (entries == null) {
            throw new IllegalStateException("cannot list the open files of " + node.name() + "; this needs Linux");
        }
        return entries;
    }

    public static long cpuNanos(RealNode node) {
        return ProcessHandle.of(node.pid())
                .flatMap(process -> process.info().totalCpuDuration())
                .orElseThrow()
                .toNanos();
    }

    /** Throws unless the directory for clusters has enough free space. */
    public static void requireDiskSpace(long bytes) {
        File directory = new File(System.getProperty("java.io.tmpdir"));
        if (directory.getUsableSpace() < bytes) {
            throw new IllegalArgumentException("this run needs " + bytes / MIB + " MiB in " + directory + ", but only "
                    + directory.getUsableSpace() / MIB + " MiB are free; free some space or choose smaller sizes");
        }
    }
}
