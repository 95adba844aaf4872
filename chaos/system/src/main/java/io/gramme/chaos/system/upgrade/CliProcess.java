package io.gramme.chaos.system.upgrade;

import io.gramme.testkit.Await;
import io.gramme.testkit.RealCluster;
import io.gramme.testkit.RealNode;
import io.gramme.testkit.load.Threads;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/** Runs the CLI of the newer release as a process. */
final class CliProcess {
    private static final Duration TIMEOUT = Duration.ofMinutes(5);

    private final Path home;
    private final RealCluster cluster;

    CliProcess(Path home, RealCluster cluster) {
        this.home = home;
        this.cluster = cluster;
    }

    /** Runs a command, which must succeed, and returns its output. */
    String run(String... args) {
        return awaitOutput(start(args));
    }

    private Process start(String... args) {
        List<String> command =
                new ArrayList<>(List.of(home.resolve("bin/gramme").toString()));
        command.addAll(List.of(args));
        command.addAll(
                List.of("-e", cluster.node(1).data() + "," + cluster.node(2).data()));
        ProcessBuilder builder = new ProcessBuilder(command)
                .redirectErrorStream(true)
                .redirectOutput(outputFile().toFile());
        builder.environment().keySet().removeIf(key -> key.startsWith("GRAMME_"));
        builder.environment()
                .put("GRAMME_DIR", cluster.directory().resolve("tool").toString());
        try {
            return builder.start();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private Path outputFile() {
        return cluster.directory().resolve("tool.log");
    }

    private String awaitOutput(Process process) {
        Await.until("the CLI did not exit", TIMEOUT, () -> process.isAlive() ? "still running" : "");
        try {
            String output = Files.readString(outputFile(), StandardCharsets.UTF_8);
            if (process.exitValue() != 0) {
                throw new AssertionError("the CLI exited with code " + process.exitValue() + ": " + output);
            }
            return output;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /**
     * Runs {@code gramme cluster restart --rolling}. This process owns the nodes, so the restart command requests each
     * restart by creating a file, which this process deletes when it is done.
     *
     * @param change applied to each node while it is stopped
     */
    void restartAll(Consumer<RealNode> change) {
        Path markerPrefix = cluster.directory().resolve("restart-");
        String command =
                "touch '" + markerPrefix + "{node}'; while [ -e '" + markerPrefix + "{node}' ]; do sleep 0.1; done";
        Process process = start("cluster", "restart", "--rolling", "--yes", "--command", command);
        while (process.isAlive()) {
            for (RealNode node : cluster.nodes()) {
                Path marker = Path.of(markerPrefix + node.name());
                if (Files.exists(marker)) {
                    node.stop();
                    change.accept(node);
                    node.start();
                    marker.toFile().delete();
                }
            }
            Threads.sleep(100);
        }
        System.out.println(awaitOutput(process).strip().indent(8).stripTrailing());
    }
}
