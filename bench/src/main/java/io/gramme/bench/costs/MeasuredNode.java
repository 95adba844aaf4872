package io.gramme.bench.costs;

import java.io.File;
import java.io.IOException;
import java.net.HttpURLConnection;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/** Runs a single-node cluster in a child process and reads that process's CPU time. */
public final class MeasuredNode implements AutoCloseable {
    private static final String OPTIONS = "-Xms512m -Xmx512m -XX:+UseG1GC -XX:MaxGCPauseMillis=20";

    private final Process process;
    private final Map<Path, Long> threadNanos = new HashMap<>();
    private final Path folder;
    private final int port;

    /**
     * @param classes a class path entry that overrides the node's own classes, or empty for none
     * @param lib the jar directory of a distribution
     * @param settings additional lines for the node's configuration file
     */
    public MeasuredNode(String classes, Path lib, Path folder, int port, String settings) throws IOException {
        this.folder = folder;
        this.port = port;
        Files.createDirectories(folder);
        String yaml = "node: {name: n1, dataDir: '" + folder.resolve("data") + "', shards: 1}\n"
                + "listen: {data: '127.0.0.1:" + port + "', admin: '127.0.0.1:" + (port + 1) + "', peer: '127.0.0.1:"
                + (port + 2) + "'}\nreplication: {n: 1}\n" + settings;
        Path config = Files.writeString(folder.resolve("gramme.yaml"), yaml);
        List<String> command =
                new ArrayList<>(List.of(ProcessHandle.current().info().command().orElse("java")));
        command.addAll(Arrays.asList(OPTIONS.split(" ", -1)));
        command.add("-Dcosts.turn=" + TimeSlices.MILLIS);
        command.add("-Dcosts.parts=" + TimeSlices.PARTS);
        command.addAll(List.of("-cp", classes + File.pathSeparator + lib + "/*", "io.gramme.node.app.Main", "server"));
        command.addAll(List.of("-c", config.toString()));
        process = new ProcessBuilder(command)
                .redirectErrorStream(true)
                .redirectOutput(folder.resolve("node.log").toFile())
                .start();
        awaitReady();
        int status = send("PUT", port, "/v1/buckets/costs", "{\"siblings\":\"lww\"}");
        if (status >= 300) {
            throw new IOException("updating the bucket settings failed with status " + status);
        }
    }

    public String url() {
        return "http://127.0.0.1:" + port;
    }

    private void awaitReady() throws IOException {
        for (int i = 0; i < 600 && process.isAlive(); i++) {
            try {
                if (send("GET", port + 1, "/health/ready", "") == 200) {
                    return;
                }
            } catch (IOException notYet) {
                // The node is not listening yet.
            }
            TimeSlices.await(System.currentTimeMillis() + 100);
        }
        throw new IOException("the node did not start: " + Files.readString(folder.resolve("node.log")));
    }

    private static int send(String method, int port, String path, String body) throws IOException {
        HttpURLConnection connection = (HttpURLConnection)
                URI.create("http://127.0.0.1:" + port + path).toURL().openConnection();
        connection.setRequestMethod(method);
        connection.setReadTimeout(5_000);
        if (!body.isEmpty()) {
            connection.setDoOutput(true);
            connection.getOutputStream().write(body.getBytes(StandardCharsets.UTF_8));
        }
        return connection.getResponseCode();
    }

    /** Returns the CPU time of all threads except the JIT compilers, whose work is a one-time cost. */
    long cpuNanos() throws IOException {
        try (DirectoryStream<Path> tasks =
                Files.newDirectoryStream(Path.of("/proc", Long.toString(process.pid()), "task"))) {
            for (Path task : tasks) {
                sample(task);
            }
        }
        return threadNanos.values().stream().mapToLong(Long::longValue).sum();
    }

    private void sample(Path task) throws IOException {
        try {
            if (!Files.readString(task.resolve("comm")).contains("Compiler")) {
                String spent = Files.readString(task.resolve("schedstat"));
                threadNanos.put(task, Long.parseLong(spent.substring(0, spent.indexOf(' '))));
            }
        } catch (IOException unreadable) {
            // A thread that has ended since the listing keeps its previous sample.
            if (Files.exists(task)) {
                throw unreadable;
            }
        }
    }

    @Override
    public void close() throws IOException {
        process.destroy();
        try {
            if (!process.waitFor(10, TimeUnit.SECONDS)) {
                process.destroyForcibly().waitFor();
            }
        } catch (InterruptedException stopped) {
            Thread.currentThread().interrupt();
        }
        try (Stream<Path> all = Files.walk(folder)) {
            for (Path path : all.sorted(Comparator.reverseOrder()).toList()) {
                Files.delete(path);
            }
        }
    }
}
