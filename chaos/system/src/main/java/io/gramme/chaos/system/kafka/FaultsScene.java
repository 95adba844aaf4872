package io.gramme.chaos.system.kafka;

import static io.gramme.chaos.system.SystemCheck.log;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.gramme.chaos.system.kafka.OrdersWorkload.KeyOrItem;
import io.gramme.chaos.system.kafka.Topic.Entry;
import io.gramme.client.GrammeException;
import io.gramme.testkit.Await;
import io.gramme.testkit.RealCluster;
import io.gramme.testkit.RealNode;
import io.gramme.testkit.load.Load;
import io.gramme.testkit.real.Operator;
import java.io.IOException;
import java.time.Duration;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutionException;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Runs the connector under writes and deletes, while a node is killed, the worker is killed, the number of tasks
 * changes and a node joins. Then the topic must equal the bucket, also after the broker has compacted it.
 */
final class FaultsScene {
    private static final Duration TIMEOUT = Duration.ofMinutes(3);
    private static final int OPERATIONS_PER_SECOND = 40;
    private static final int OPERATIONS_PER_STEP = 200;
    private static final int INITIAL_OPERATIONS = 3000;

    private final RealCluster cluster;
    private final Worker worker;
    private final Topic topic;
    private final ObjectNode settings;
    private final OrdersWorkload orders;

    private FaultsScene(RealCluster cluster, Worker worker, Topic topic, ObjectNode settings) {
        this.cluster = cluster;
        this.worker = worker;
        this.topic = topic;
        this.settings = settings;
        this.orders = new OrdersWorkload(
                cluster.client(), settings.get("gramme.bucket").asText());
    }

    static void check(RealCluster cluster, Broker broker, ObjectNode settings)
            throws IOException, InterruptedException, ExecutionException {
        try (Worker worker = new Worker(cluster, broker, "worker", Map.of());
                Topic topic = new Topic(broker, settings.get("gramme.topic").asText())) {
            worker.start();
            new FaultsScene(cluster, worker, topic, settings).run();
        }
    }

    private void run() throws IOException, InterruptedException, ExecutionException {
        checkPlugin();
        for (int i = 0; i < INITIAL_OPERATIONS; i++) {
            // A write that fails may or may not have happened. The topic is compared with the bucket either way.
            orders.next().exceptionally(failure -> null).join();
        }
        try (Load load = Load.atRate(OPERATIONS_PER_SECOND, orders).start()) {
            log("the connector starts");
            configure(settings, 4);
            killNode();
            killWorker(load);
            changeTasks();
            joinNode();
            log(load.phase().requestCount() + " operations after the first " + INITIAL_OPERATIONS + ". "
                    + load.phase().describeErrors());
        }
        checkCompaction(awaitEquality());
        worker.awaitTasks(3, "RUNNING");
    }

    private void checkPlugin() {
        JsonNode plugin = worker.send("GET", "/connector-plugins", "").json().required(0);
        assertThat(plugin.path("class")).isEqualTo(settings.get("connector.class"));
        assertThat(System.getProperty("gramme.kafka.plugin"))
                .endsWith("-" + plugin.path("version").asText() + ".zip");

        Worker.Response mistyped = worker.configure(settings.deepCopy().put("gramme.prefx", "order:"));
        assertThat(mistyped.status()).isEqualTo(400);
        assertThat(mistyped.body()).contains("did you mean gramme.prefix?");
    }

    private void configure(JsonNode newSettings, int tasks) {
        Worker.Response response = worker.configure(newSettings);
        assertThat(response.status()).as(response.body()).isIn(200, 201);
        worker.awaitTasks(tasks, "RUNNING");
        awaitRecords();
    }

    private void killNode() {
        RealNode victim = cluster.nodes().stream()
                .max(Comparator.comparingDouble(this::openFeeds))
                .orElseThrow();
        assertThat(openFeeds(victim))
                .as("the feeds that the busiest node serves")
                .isPositive();
        log(victim.name() + ", which serves a feed, is killed");
        victim.kill();
        awaitRecords();
        cluster.heal();
    }

    private double openFeeds(RealNode node) {
        return new Operator(cluster).metric(node, "gramme_feeds_open").orElse(0);
    }

    private void killWorker(Load load) throws IOException {
        log("the worker is killed");
        worker.kill();
        long targetCount = load.phase().requestCount() + OPERATIONS_PER_STEP;
        Await.until(
                "the workload has stalled",
                TIMEOUT,
                () -> load.phase().requestCount() >= targetCount
                        ? ""
                        : load.phase().describeErrors());
        worker.start();
        awaitRecords();
    }

    private void changeTasks() {
        log("the number of parts changes, which the tasks must refuse");
        worker.configure(settings.deepCopy().put("gramme.parts", "2"));
        assertThat(worker.awaitTasks(2, "FAILED").findValuesAsText("trace"))
                .hasSize(2)
                .allMatch(trace -> trace.contains("gramme.parts is '2', but the connector's offsets are for '4'"));
        log("three tasks follow the four parts");
        configure(settings.deepCopy().put("tasks.max", "3"), 3);
    }

    private void joinNode() {
        log("n4 joins");
        Operator operator = new Operator(cluster);
        RealNode first = cluster.node(1);
        operator.awaitJoinable(first, cluster.more("n4").start());
        operator.commit(first, operator.stage(first, "join", Map.of("node", "n4")));
        operator.awaitNoMoves(first, TIMEOUT);
        awaitRecords();
    }

    private void awaitRecords() {
        long targetCount = topic.recordsWritten() + OPERATIONS_PER_STEP;
        Await.until("the connector has stalled", TIMEOUT, 500, () -> {
            long written = topic.recordsWritten();
            return written >= targetCount ? "" : written + " of " + targetCount + " records";
        });
    }

    /** Waits until the last record of each key has the key's state, and returns the content of the bucket. */
    private Map<KeyOrItem, List<String>> awaitEquality() {
        Map<KeyOrItem, List<String>> bucketContents = new HashMap<>();
        Await.until("the topic differs from the bucket", TIMEOUT, 5000, () -> {
            try {
                bucketContents.clear();
                bucketContents.putAll(orders.read());
            } catch (GrammeException | CompletionException e) {
                return e.toString();
            }
            Map<KeyOrItem, List<String>> latest = new HashMap<>();
            topic.read().forEach(entry -> latest.compute(entry.name(), (name, older) -> entry.siblings()));
            return Stream.concat(bucketContents.keySet().stream(), latest.keySet().stream())
                    .distinct()
                    .filter(name -> !Objects.equals(bucketContents.get(name), latest.get(name)))
                    .limit(10)
                    .map(name -> "\n" + name + ": " + bucketContents.get(name) + " in the bucket, " + latest.get(name)
                            + " in the topic")
                    .collect(Collectors.joining());
        });
        assertThat(bucketContents.values()).as("keys with siblings").anyMatch(siblings -> siblings.size() > 1);
        return bucketContents;
    }

    /** Waits until the broker keeps one record for each key of the bucket, and no other. */
    private void checkCompaction(Map<KeyOrItem, List<String>> bucketContents)
            throws ExecutionException, InterruptedException {
        List<Entry> before = topic.read();
        long deletes = before.stream().filter(entry -> entry.siblings() == null).count();
        assertThat(deletes).isPositive();
        log(before.size() + " records, " + deletes + " of them deletes, add up to the bucket's " + bucketContents.size()
                + " keys");
        topic.compactEagerly();
        Await.until("the compacted topic differs from the bucket", TIMEOUT, 2000, () -> {
            topic.rollSegments();
            List<Entry> retained = topic.read();
            Map<KeyOrItem, List<String>> byName = new HashMap<>();
            retained.forEach(entry -> byName.put(entry.name(), entry.siblings()));
            return retained.size() == bucketContents.size() && byName.equals(bucketContents)
                    ? ""
                    : retained.size() + " records for " + bucketContents.size() + " keys";
        });
        log("the compacted topic has " + bucketContents.size() + " records and equals the bucket");
    }
}
