package io.gramme.chaos.system.upgrade;

import io.gramme.testkit.RealCluster;
import io.gramme.testkit.RealNode;
import io.gramme.testkit.load.CliRunner;
import io.gramme.testkit.load.Threads;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.function.Consumer;

/** Runs the CLI of the newer release as a process. */
final class CliProcess {
    private final CliRunner runner;
    private final RealCluster cluster;

    CliProcess(Path home, RealCluster cluster) {
        this.runner = new CliRunner(home, cluster.directory().resolve("tool"), Map.of());
        this.cluster = cluster;
    }

    /** Runs a command, which must succeed, and returns its output. */
    String run(String words) {
        return start(words).outputOfSuccess();
    }

    private CliRunner.Command start(String words, Object... arguments) {
        try {
            return runner.start(
                    words + " -e " + cluster.node(1).data() + ","
                            + cluster.node(2).data(),
                    arguments);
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
        CliRunner.Command restart = start("cluster restart --rolling --yes", "--command", command);
        while (restart.process().isAlive()) {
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
        System.out.println(restart.outputOfSuccess().strip().indent(8).stripTrailing());
    }
}
