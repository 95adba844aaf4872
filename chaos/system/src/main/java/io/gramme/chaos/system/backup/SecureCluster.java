package io.gramme.chaos.system.backup;

import com.fasterxml.jackson.databind.JsonNode;
import io.gramme.client.GrammeClient;
import io.gramme.testkit.Await;
import io.gramme.testkit.load.CliRunner;
import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * A cluster that {@code gramme init} and {@code gramme join} have set up, with TLS and tokens. Each machine is a
 * loopback address and a directory.
 */
record SecureCluster(Path directory, int nodeCount, int port) {
    private static final Path DISTRIBUTION = Path.of("dist/target/gramme").toAbsolutePath();
    private static final Map<String, String> ENVIRONMENT = Map.of(
            "GRAMME_NODE_OPTS", "-Xms48m -Xmx320m -XX:+UseSerialGC -XX:TieredStopAtLevel=1", "GRAMME_NODE_SHARDS", "1");

    /** The CLI on a machine, from 1. */
    CliRunner machine(int number) {
        return new CliRunner(DISTRIBUTION, directory.resolve("machine-" + number), ENVIRONMENT);
    }

    /** The CLI on the first machine, which has the admin token. */
    CliRunner cli() {
        return machine(1);
    }

    private List<String> hosts() {
        return IntStream.rangeClosed(1, nodeCount).mapToObj(i -> "127.0.0." + i).toList();
    }

    /** Starts the nodes and enables strong keys. */
    void start() throws IOException {
        JsonNode invitations = cli().run("init -o json --base-port " + port, hosts().toArray())
                .json()
                .path("machines");
        for (int i = 2; i <= nodeCount; i++) {
            machine(i).run("join", invitations.path(i - 2).path("code").asText());
        }
        cli().run("cluster wait --for ready");
        cli().run("cluster enable strong --yes");
    }

    /** Returns a client that sends each request only once. */
    GrammeClient client(String token) {
        GrammeClient.Builder builder = GrammeClient.builder();
        hosts().forEach(host -> builder.endpoint("https://" + host + ":" + port));
        return builder.trust(cli().directory().resolve("node/ca.crt"))
                .token(token)
                .maxAttempts(1)
                .build();
    }

    /** Sends SIGKILL to the nodes and agents that the CLI has started below a directory, and waits for their end. */
    static void killAllIn(File directory) {
        List<ProcessHandle> processes = filesIn(directory)
                .filter(file -> file.getName().equals("pid"))
                .flatMap(file -> processOf(file).stream())
                .toList();
        processes.forEach(ProcessHandle::destroyForcibly);
        for (ProcessHandle process : processes) {
            // A process that has exited has no command, even if nothing reaps it.
            Await.until(
                    "the process " + process.pid() + " is still running",
                    Duration.ofSeconds(30),
                    () -> process.info().command().orElse(""));
        }
    }

    /** A pid file has the id and the start time, which rules out another process with the same id. */
    private static Optional<ProcessHandle> processOf(File pidFile) {
        try {
            String[] fields = Files.readString(pidFile.toPath()).split(" ", -1);
            return ProcessHandle.of(Long.parseLong(fields[0]))
                    .filter(process -> process.info().startInstant().equals(Optional.of(Instant.parse(fields[1]))));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    static void delete(File directory) throws IOException {
        for (File file : filesIn(directory).toList()) {
            Files.delete(file.toPath());
        }
    }

    /** Returns a directory after its contents. Unlike {@link Files#walk}, it tolerates files that disappear. */
    private static Stream<File> filesIn(File file) {
        File[] children = file.listFiles();
        return children == null
                ? Stream.of(file)
                : Stream.concat(Stream.of(children).flatMap(SecureCluster::filesIn), Stream.of(file));
    }
}
