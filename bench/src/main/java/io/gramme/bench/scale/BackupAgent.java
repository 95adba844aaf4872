package io.gramme.bench.scale;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import io.gramme.client.transport.RawAnswer;
import io.gramme.client.transport.RawRequest;
import io.gramme.testkit.Await;
import io.gramme.testkit.load.CliRunner;
import io.gramme.testkit.load.CliRunner.Command;
import io.gramme.testkit.load.Responses;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * A {@code gramme backup run} process that backs up a cluster to a directory. Backups are switched on and off in the
 * cluster, so that the agent stays warm. Not thread-safe.
 */
final class BackupAgent implements AutoCloseable {
    private static final String STATUS = "/v1/admin/backup";
    private static final Duration TIMEOUT = Duration.ofHours(2);
    private static final int POLL_MILLIS = 250;

    final CliRunner cli;
    private final MeasuredCluster cluster;
    private final Path store;
    private Command process;

    /** Starts the agent with backups switched off. */
    BackupAgent(MeasuredCluster cluster) throws IOException {
        this.cluster = cluster;
        // A later agent must find the same store, because it refuses an empty one that the cluster already names.
        this.store = Files.createDirectories(cluster.nodes.directory().resolve("store"))
                .toRealPath();
        this.cli = cluster.cli();
        if (!Files.exists(cli.directory().resolve("backup.key"))) {
            cli.run("backup create-key backup.key");
        }
        this.process = launch();
        switchOff();
    }

    /** Starts an agent that reports to the node whose status is sampled. */
    private Command launch() throws IOException {
        return cli.start(
                "backup run --key-file backup.key --keep forever --admin "
                        + cluster.first().admin(),
                store);
    }

    long pid() {
        return process.process().pid();
    }

    JsonNode status() {
        if (!process.process().isAlive()) {
            throw new AssertionError("the agent has exited: " + process.output() + process.errors());
        }
        return cluster.nodes.adminJson(cluster.first(), STATUS);
    }

    private void await(String failure, Predicate<JsonNode> condition) {
        Await.until(failure, TIMEOUT, POLL_MILLIS, () -> {
            JsonNode status = status();
            return condition.test(status) ? "" : status + "\n" + process.output();
        });
    }

    private static boolean isInState(JsonNode status, String state) {
        return status.path("state").asText().equals(state);
    }

    private void send(String method) {
        String body = JsonNodeFactory.instance
                .objectNode()
                .put("location", store.toString())
                .toString();
        RawRequest request = method.equals("PUT")
                ? new RawRequest(
                        method,
                        STATUS,
                        Map.of("Content-Type", "application/json"),
                        body.getBytes(StandardCharsets.UTF_8))
                : RawRequest.of(method, STATUS, Map.of());
        RawAnswer response = cluster.nodes
                .client()
                .exchange(cluster.first().admin(), request, Duration.ofSeconds(30))
                .join();
        if (response.status() / 100 != 2) {
            throw new AssertionError(request + " failed: " + Responses.describe(response));
        }
    }

    /** Switches backups on, and waits until the agent has caught up. */
    void switchOn() {
        if (!isInState(status(), "on")) {
            send("PUT");
            awaitCaughtUp();
        }
    }

    /** Waits until the backup has every write that was acknowledged before this call. */
    void awaitCaughtUp() {
        long nowMillis = status().path("time").asLong();
        await("the backup has not caught up", status -> status.path("complete").asLong() >= nowMillis);
    }

    /** Switches backups off, and waits for the agent's last commit. */
    void switchOff() {
        await("the agent has not reported", status -> status.has("agent") || isInState(status, "stopped"));
        send("DELETE");
        await("the agent has not stopped", status -> !status.has("agent"));
    }

    /** Starts a second agent, and returns an action that kills the first with SIGKILL. */
    Runnable startSuccessor() throws IOException {
        Process first = process.process();
        process = launch();
        await("the second agent is not waiting", status -> process.output().contains("waiting to take over"));
        return first::destroyForcibly;
    }

    /** Deletes all generations, and returns once the agent has begun a new one. */
    Copy beginCopy() throws IOException {
        switchOff();
        List<Path> files = filesIn(store);
        for (int i = files.size() - 1; i > 0; i--) {
            if (!files.get(i).endsWith("gramme-backup.json")) {
                Files.delete(files.get(i));
            }
        }
        Copy copy = new Copy(process.output().length());
        send("PUT");
        await("the agent has begun no copy", status -> copy.start().isPresent());
        return copy;
    }

    /** An initial copy, whose times come from the agent's log. */
    final class Copy {
        private final int logOffset;

        private Copy(int logOffset) {
            this.logOffset = logOffset;
        }

        private Optional<Instant> timeOf(String message) {
            return process.output()
                    .substring(logOffset)
                    .lines()
                    .filter(line -> line.contains(message))
                    .map(line -> Instant.parse(line.split(" ", 2)[0]))
                    .findFirst();
        }

        private Optional<Instant> start() {
            return timeOf("Copying the cluster");
        }

        private Optional<Instant> end() {
            return timeOf("is restorable");
        }

        boolean hasEnded() {
            return end().isPresent();
        }

        /** Waits until the copy is restorable, and returns the time that it took. */
        double awaitSeconds() {
            await("the copy has not ended", status -> hasEnded());
            return Duration.between(start().orElseThrow(), end().orElseThrow()).toMillis() / 1e3;
        }
    }

    /** Returns a new directory with a backup that has only one copy of the cluster, and switches backups off. */
    Path copyOnce() throws IOException {
        beginCopy().awaitSeconds();
        switchOff();
        Path backup = store.resolveSibling("backup-" + System.nanoTime());
        for (Path file : filesIn(store)) {
            Files.copy(file, backup.resolve(store.relativize(file)));
        }
        return backup;
    }

    /** Returns a directory and all that it contains, parents first. */
    static List<Path> filesIn(Path directory) throws IOException {
        try (Stream<Path> files = Files.walk(directory)) {
            return files.toList();
        }
    }

    /** Restores the measured bucket into another, which must receive the given number of keys. */
    static void restore(CliRunner cli, Path backup, String target, int keys) throws IOException {
        String command = "backup restore --latest --yes -o json --key-file backup.key";
        JsonNode report = cli.run(command, MeasuredCluster.BUCKET, "--into", target, "--from", backup)
                .json();
        if (report.path("written").asInt() != keys) {
            throw new AssertionError("the restore should have written " + keys + " keys: " + report);
        }
    }

    @Override
    public void close() {
        process.process().destroyForcibly().onExit().join();
    }
}
