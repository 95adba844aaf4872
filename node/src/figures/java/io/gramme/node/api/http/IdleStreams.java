package io.gramme.node.api.http;

import io.gramme.node.app.LiveCluster;
import io.netty.util.internal.PlatformDependent;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/**
 * {@code ./chaos/run idle [STREAMS]}: prints the memory that a node uses per idle client stream. The clients run in a
 * separate process.
 */
public final class IdleStreams {
    private IdleStreams() {}

    private record Memory(long heapBytes, long directBytes, long residentBytes) {
        static Memory measure() throws Exception {
            long residentBytes = Files.readAllLines(Path.of("/proc/self/status")).stream()
                    .filter(line -> line.startsWith("VmRSS:"))
                    .mapToLong(line -> Long.parseLong(line.replaceAll("\\D", "")) << 10)
                    .findFirst()
                    .orElse(0);
            return new Memory(
                    LeakDetector.usedHeapBytes(), Math.max(0, PlatformDependent.usedDirectMemory()), residentBytes);
        }
    }

    public static void main(String[] arguments) throws Exception {
        if (arguments.length == 2) {
            open(Integer.parseInt(arguments[0]), Integer.parseInt(arguments[1]));
            return;
        }
        int streams = arguments.length == 0 ? 10_000 : Integer.parseInt(arguments[0]);
        try (LiveCluster node = LiveCluster.start(1, Map.of("limits.connections", Integer.toString(streams + 100)))) {
            withOpenStreams(node.dataPort(0), 100, () -> {});
            Memory before = Memory.measure();
            withOpenStreams(node.dataPort(0), streams, () -> print(streams, before, Memory.measure()));
        }
        System.exit(0);
    }

    private static void print(int streams, Memory before, Memory after) {
        System.out.printf(
                "%d idle streams: %.1f KiB of heap each, %.1f KiB of direct memory, %.1f KiB of the process%n",
                streams,
                (after.heapBytes - before.heapBytes) / 1024.0 / streams,
                (after.directBytes - before.directBytes) / 1024.0 / streams,
                (after.residentBytes - before.residentBytes) / 1024.0 / streams);
    }

    private interface Step {
        void run() throws Exception;
    }

    /** Runs the step while the streams are open. */
    private static void withOpenStreams(int port, int streams, Step step) throws Exception {
        Process clients = new ProcessBuilder(
                        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                        "-Xmx512m",
                        "-cp",
                        System.getProperty("java.class.path"),
                        IdleStreams.class.getName(),
                        Integer.toString(port),
                        Integer.toString(streams))
                .redirectError(ProcessBuilder.Redirect.INHERIT)
                .start();
        try (BufferedReader output =
                new BufferedReader(new InputStreamReader(clients.getInputStream(), StandardCharsets.UTF_8))) {
            if (!"open".equals(output.readLine())) {
                throw new IOException(
                        "not all streams could be opened; a node gives clients less than half of ulimit -n: "
                                + "raise it, or name fewer than " + streams + " streams");
            }
            step.run();
        } finally {
            clients.getOutputStream().close();
            clients.waitFor();
        }
    }

    /** Opens streams, and keeps them until the input ends. */
    private static void open(int port, int streams) throws IOException {
        List<RawStream> open = new ArrayList<>();
        for (int i = 0; i < streams; i++) {
            open.add(new RawStream(RawStream.connectPlain(port, 0), "", new byte[0], 0));
        }
        System.out.println("open");
        while (System.in.read() >= 0) {
            // The measuring process closes the input when it has finished.
        }
        System.exit(open.size() == streams ? 0 : 1);
    }
}
