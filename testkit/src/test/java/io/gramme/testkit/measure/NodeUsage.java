package io.gramme.testkit.measure;

import io.gramme.testkit.RealNode;
import java.io.File;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Measures a node's resource use from outside its process, so that it works for any release. */
public final class NodeUsage {
    public static final String GC_LOG = "gc.log";
    public static final String GC_LOG_OPTION = "-Xlog:gc:file=" + GC_LOG + "::filecount=0";

    private static final long MIB = 1 << 20;
    private static final int MAX_GC_ATTEMPTS = 100;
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
        return node.release(distribution).environment("JDK_JAVA_OPTIONS", GC_LOG_OPTION);
    }

    /** Forces a full garbage collection. */
    public static Heap collectGarbage(RealNode node) throws IOException, InterruptedException {
        return collectGarbage(node.pid(), node.log().resolveSibling(GC_LOG));
    }

    /** The JVM skips a requested collection while native code, such as Deflate, holds an array, so it is repeated. */
    public static Heap collectGarbage(long pid, Path gcLog) throws IOException, InterruptedException {
        int earlierLines = Files.readAllLines(gcLog).size();
        for (int attempt = 0; attempt < MAX_GC_ATTEMPTS; attempt++) {
            run(Path.of(System.getProperty("java.home"), "bin", "jcmd").toString(), Long.toString(pid), "GC.run");
            List<String> lines = Files.readAllLines(gcLog);
            for (int end = lines.size(); end > earlierLines; end--) {
                if (lines.get(end - 1).contains("Pause Full")) {
                    return Heap.of(lines.subList(0, end));
                }
            }
        }
        throw new IOException("the process " + pid + " has logged no full garbage collection in " + gcLog);
    }

    /** Returns the resident anonymous memory outside a heap of up to 2 GiB, which HotSpot maps below 4 GiB. */
    public static long nativeBytes(long pid) throws IOException {
        long kibibytes = 0;
        boolean isHeap = false;
        for (String line : Files.readAllLines(Path.of("/proc/" + pid + "/smaps"))) {
            if (line.matches("\\p{XDigit}+-.*")) {
                isHeap = line.matches("\\p{XDigit}{8}-.*");
            } else if (!isHeap && line.startsWith("Anonymous:")) {
                kibibytes += Long.parseLong(line.replaceAll("\\D", ""));
            }
        }
        return kibibytes * 1024;
    }

    public static boolean hasPackedSegment(RealNode node) {
        File[] segments = node.dataDirectory().resolve("log").toFile().listFiles((log, name) -> name.endsWith(".seg"));
        return segments != null && Arrays.stream(segments).anyMatch(NodeUsage::isPacked);
    }

    private static boolean isPacked(File segment) {
        try (InputStream in = Files.newInputStream(segment.toPath())) {
            return new String(in.readNBytes(4), StandardCharsets.US_ASCII).equals("GRMP");
        } catch (IOException e) {
            // Compaction may delete a segment at any time.
            return false;
        }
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
        for (File descriptor : descriptors(node.pid())) {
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
    public static int openFileCount(long pid) {
        return descriptors(pid).length;
    }

    private static File[] descriptors(long pid) {
        File[] entries = new File("/proc/" + pid + "/fd").listFiles();
        if (entries == null) {
            throw new IllegalStateException("cannot list the open files of process " + pid + "; this needs Linux");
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
