package io.gramme.chaos.system.kafka;

import static java.util.Map.entry;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.json.JsonMapper;
import io.gramme.testkit.Await;
import io.gramme.testkit.RealCluster;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.FileSystem;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/** A distributed-mode Connect worker on loopback, with the unpacked plugin archive and one connector. */
final class Worker implements AutoCloseable {
    private static final Duration TIMEOUT = Duration.ofMinutes(3);
    private static final JsonMapper JSON = JsonMapper.builder().build();
    private static final String CONNECTOR_PATH = "/connectors/orders";

    private final HttpClient http =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
    private final String address;
    private final KafkaProcess process;

    /** The status is 0 if the worker did not respond. */
    record Response(int status, String body) {
        JsonNode json() {
            try {
                return JSON.readTree(body);
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }
    }

    /** @param overrides worker settings that replace or add to the usual ones */
    Worker(RealCluster cluster, Broker broker, String name, Map<String, String> overrides) throws IOException {
        address = "http://127.0.0.1:" + cluster.freePort();
        Path plugins = cluster.directory().resolve(name + "-plugins");
        unzip(Path.of(System.getProperty("gramme.kafka.plugin")), plugins);
        Map<String, String> settings = new HashMap<>(Map.ofEntries(
                entry("bootstrap.servers", broker.address()),
                entry("listeners", address),
                entry("group.id", "connect"),
                entry("plugin.path", plugins.toString()),
                // Finds only plugins that have a service loader manifest.
                entry("plugin.discovery", "service_load"),
                entry("key.converter", "org.apache.kafka.connect.json.JsonConverter"),
                entry("value.converter", "org.apache.kafka.connect.json.JsonConverter"),
                entry("config.storage.topic", "connect-configs"),
                entry("config.storage.replication.factor", "1"),
                entry("offset.storage.topic", "connect-offsets"),
                entry("offset.storage.replication.factor", "1"),
                entry("offset.storage.partitions", "1"),
                entry("status.storage.topic", "connect-status"),
                entry("status.storage.replication.factor", "1"),
                entry("status.storage.partitions", "1"),
                entry("offset.flush.interval.ms", "3000"),
                entry("scheduled.rebalance.max.delay.ms", "0")));
        settings.putAll(overrides);
        process = new KafkaProcess(cluster.directory(), name, settings);
    }

    private static void unzip(Path archive, Path directory) throws IOException {
        try (FileSystem zip = FileSystems.newFileSystem(archive);
                Stream<Path> entries = Files.walk(zip.getPath("/"))) {
            for (Path entry : entries.toList()) {
                Files.copy(entry, directory.resolve(entry.toString().substring(1)));
            }
        }
    }

    void start() throws IOException {
        process.start("org.apache.kafka.connect.cli.ConnectDistributed");
        awaitReady();
    }

    private void awaitReady() {
        Await.until("the worker is not ready", TIMEOUT, 500, () -> {
            Response health = send("GET", "/health", "");
            return health.status() == 200 ? "" : health.toString();
        });
    }

    /** Creates or changes the connector. Repeats the request while the worker is rebalancing. */
    Response configure(JsonNode settings) {
        Response[] last = new Response[1];
        Await.until("the worker does not accept settings", TIMEOUT, 500, () -> {
            last[0] = send("PUT", CONNECTOR_PATH + "/config", settings.toString());
            return last[0].status() == 409 ? last[0].body() : "";
        });
        return last[0];
    }

    void restartTasks() {
        Response response = send("POST", CONNECTOR_PATH + "/restart?includeTasks=true", "");
        if (response.status() != 202) {
            throw new AssertionError("the worker does not restart the tasks: " + response);
        }
    }

    /** Whether this worker runs the task with the given status. */
    boolean runs(JsonNode task) {
        return address.equals("http://" + task.path("worker_id").asText());
    }

    /** Waits until the connector has this number of tasks, all in the given state, and returns their status. */
    JsonNode awaitTasks(int count, String state) {
        JsonNode[] tasks = new JsonNode[1];
        Await.until("the connector does not have " + count + " " + state + " tasks", TIMEOUT, 500, () -> {
            Response status = send("GET", CONNECTOR_PATH + "/status", "");
            if (status.status() != 200) {
                return status.toString();
            }
            tasks[0] = status.json().path("tasks");
            List<String> states = tasks[0].findValuesAsText("state");
            return states.equals(Collections.nCopies(count, state)) ? "" : status.body();
        });
        return tasks[0];
    }

    Response send(String method, String path, String body) {
        process.requireRunning();
        HttpRequest request = HttpRequest.newBuilder(URI.create(address + path))
                .method(method, BodyPublishers.ofString(body))
                .header("Content-Type", "application/json")
                .timeout(TIMEOUT)
                .build();
        try {
            HttpResponse<String> response = http.send(request, BodyHandlers.ofString());
            return new Response(response.statusCode(), response.body());
        } catch (IOException e) {
            return new Response(0, e.toString());
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
            throw new AssertionError("interrupted", interrupted);
        }
    }

    void pause() throws IOException, InterruptedException {
        process.signal("STOP");
    }

    /** Resumes the worker, and waits until it is a member of its group again. */
    void resume() throws IOException, InterruptedException {
        process.signal("CONT");
        awaitReady();
    }

    String readLog() throws IOException {
        return process.readLog();
    }

    void kill() {
        process.close();
    }

    @Override
    public void close() {
        kill();
    }
}
