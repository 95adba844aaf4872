package io.gramme.chaos.system.kafka;

import static io.gramme.chaos.system.SystemCheck.log;
import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.gramme.client.Bucket;
import io.gramme.client.Codec;
import io.gramme.client.Context;
import io.gramme.testkit.Await;
import io.gramme.testkit.RealCluster;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;

/**
 * Runs the connector on two workers with Kafka's exactly-once support for sources. It must get its first offset without
 * a periodic commit, and a task that resumes after its successor has started must not write an outdated state.
 *
 * <p>The scene also follows the guide's advice on large records and on settings in a file.
 */
final class ExactlyOnceScene {
    private static final Duration TIMEOUT = Duration.ofMinutes(3);
    private static final Map<String, String> WORKER_SETTINGS = Map.of(
            "exactly.once.source.support", "enabled",
            "offset.flush.interval.ms", "3600000",
            "config.providers", "file",
            "config.providers.file.class", "org.apache.kafka.common.config.provider.FileConfigProvider");
    /** One character for each byte. Each value is within Gramme's default limit, and exceeds Kafka's as JSON text. */
    private static final Map<String, String> LARGE_VALUES = Map.of(
            "zeros", "\0".repeat(1_000_000), "binary", "\u00ff".repeat(1_000_000), "quotes", "\"".repeat(1_000_000));

    private static final String COUNTER_KEY = "counter";
    private static final int WRITES_BEFORE_PAUSE = 100;

    private final RealCluster cluster;
    private final Topic topic;
    private final ObjectNode settings;
    private final Bucket<String, byte[]> bucket;
    private int counter;

    private ExactlyOnceScene(RealCluster cluster, Topic topic, ObjectNode settings) {
        this.cluster = cluster;
        this.topic = topic;
        this.settings = settings;
        this.bucket = cluster.client().bucket(settings.get("gramme.bucket").asText(), Codec.utf8(), Codec.bytes());
    }

    static void check(RealCluster cluster, Broker broker, ObjectNode settings)
            throws IOException, InterruptedException {
        try (Worker first = new Worker(cluster, broker, "worker1", WORKER_SETTINGS);
                Worker second = new Worker(cluster, broker, "worker2", WORKER_SETTINGS);
                Topic topic = new Topic(broker, settings.get("gramme.topic").asText())) {
            ExactlyOnceScene scene = new ExactlyOnceScene(cluster, topic, settings);
            LARGE_VALUES.forEach((key, value) -> scene.bucket.put(key, value.getBytes(ISO_8859_1), Context.none()));
            first.start();
            scene.startWithSettingInFile(first);
            scene.checkInitialCopy(first);
            second.start();
            boolean firstRunsTask = first.runs(second.awaitTasks(1, "RUNNING").required(0));
            scene.checkFencing(firstRunsTask ? first : second);
        }
    }

    /** A wrong address stands in for an expired token: both fail the task, and the worker reads both from the file. */
    private void startWithSettingInFile(Worker worker) throws IOException {
        Path file = cluster.directory().resolve("connector.properties");
        Files.writeString(file, "endpoints=127.0.0.1:" + cluster.freePort());
        Worker.Response response = worker.configure(
                settings.deepCopy().put("tasks.max", "1").put("gramme.endpoints", "${file:" + file + ":endpoints}"));
        assertThat(response.status()).as(response.body()).isEqualTo(201);
        worker.awaitTasks(1, "FAILED");
        log("the failed task restarts with a corrected file");
        Files.writeString(file, "endpoints=" + settings.get("gramme.endpoints").asText());
        worker.restartTasks();
        worker.awaitTasks(1, "RUNNING");
    }

    private void checkInitialCopy(Worker worker) throws IOException {
        LARGE_VALUES.forEach(this::awaitValue);
        assertThat(worker.readLog().lines())
                .filteredOn(line -> line.contains("The record for the key"))
                .anyMatch(line -> line.contains("'quotes' of the bucket orders has about 2000000 bytes"));
        log("the topic has the large values");
    }

    private void checkFencing(Worker owner) throws IOException, InterruptedException {
        awaitValue(COUNTER_KEY, increment());
        // The task is still busy with these writes when it is paused, so it holds states that become outdated.
        for (int i = 0; i < WRITES_BEFORE_PAUSE; i++) {
            increment();
        }
        owner.pause();
        log("the task's worker is paused");
        awaitValue(COUNTER_KEY, increment());
        awaitValue(COUNTER_KEY, increment());
        log("the other worker has taken over, and the paused one resumes");
        int logLength = owner.readLog().length();
        owner.resume();
        awaitValue(COUNTER_KEY, increment());

        assertThat(values(COUNTER_KEY).stream().map(Integer::valueOf).toList())
                .as("the counter's values in the topic")
                .isSorted();
        boolean rejected = owner.readLog().substring(logLength).contains("Failed to commit producer transaction");
        log("the topic has no outdated state; the resumed task "
                + (rejected ? "tried to commit and was rejected" : "did not try to commit"));
    }

    /** Writes the counter's next value, and returns it. */
    private String increment() {
        String value = Integer.toString(++counter);
        bucket.put(
                COUNTER_KEY,
                value.getBytes(ISO_8859_1),
                bucket.getAll(COUNTER_KEY).context());
        return value;
    }

    private void awaitValue(String key, String value) {
        Await.until("the topic lacks the latest value of " + key, TIMEOUT, 1000, () -> {
            List<String> values = values(key);
            return values.contains(value) ? "" : "it has " + values.size() + " others";
        });
    }

    private List<String> values(String key) {
        return topic.read().stream()
                .filter(entry -> entry.name().key().equals(key))
                .flatMap(entry -> entry.siblings().stream())
                .toList();
    }
}
