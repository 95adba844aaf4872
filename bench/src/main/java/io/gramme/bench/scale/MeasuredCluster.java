package io.gramme.bench.scale;

import com.fasterxml.jackson.databind.JsonNode;
import io.gramme.client.Bucket;
import io.gramme.client.Codec;
import io.gramme.client.GrammeClient;
import io.gramme.client.WriteOptions;
import io.gramme.client.transport.RawAnswer;
import io.gramme.client.transport.RawRequest;
import io.gramme.testkit.Await;
import io.gramme.testkit.RealCluster;
import io.gramme.testkit.RealNode;
import io.gramme.testkit.load.CliRunner;
import io.gramme.testkit.measure.CommandOptions;
import io.gramme.testkit.measure.NodeUsage;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;

/** A cluster that runs one distribution with its default JVM flags, and an {@code lww} bucket on it. */
final class MeasuredCluster implements AutoCloseable {
    static final String BUCKET = "scale";
    private static final Duration TIMEOUT = Duration.ofSeconds(30);
    private static final int MAX_QUIET_WAIT_SECONDS = 20;
    private static final long QUIET_CPU_NANOS_PER_NODE_AND_SECOND = 35_000_000;

    final BenchmarkRun.Build build;
    final RealCluster nodes;
    private final CommandOptions options;
    private final List<GrammeClient> clients = new ArrayList<>();

    MeasuredCluster(BenchmarkRun.Build build, int nodeCount, CommandOptions options) {
        this.build = build;
        this.options = options;
        this.nodes = RealCluster.builder()
                .nodes(nodeCount)
                .set("node.shards", options.text("shards"))
                .jvm(List.of(options.text("jvm")))
                .create();
        nodes.nodes().forEach(node -> NodeUsage.prepare(node, build.home()));
    }

    MeasuredCluster start() {
        nodes.startAll();
        nodes.awaitReady();
        createBucket(BUCKET, "lww");
        return this;
    }

    /** Creates a bucket with the given value of the setting {@code siblings}, and waits until every node has it. */
    void createBucket(String name, String siblings) {
        createBucket(name, Map.of("siblings", siblings));
    }

    /** Creates a bucket with settings whose values are strings, and waits until every node has it. */
    void createBucket(String name, Map<String, String> settings) {
        String path = "/v1/buckets/" + name;
        List<String> jsonFields = settings.entrySet().stream()
                .map(setting -> '"' + setting.getKey() + "\":\"" + setting.getValue() + '"')
                .toList();
        byte[] body = ("{" + String.join(",", jsonFields) + "}").getBytes(StandardCharsets.UTF_8);
        RawRequest create = new RawRequest("PUT", path, Map.of("Content-Type", "application/json"), body);
        Await.until("the bucket was not created", TIMEOUT, () -> {
            RawAnswer response = nodes.exchange(first(), create);
            return response.status() / 100 == 2 ? "" : new String(response.body(), StandardCharsets.UTF_8);
        });
        for (RealNode node : nodes.nodes()) {
            Await.until(node.name() + " does not know the bucket", TIMEOUT, () -> {
                RawAnswer response = nodes.exchange(node, RawRequest.of("GET", path, Map.of()));
                String responseBody = new String(response.body(), StandardCharsets.UTF_8);
                return jsonFields.stream().allMatch(responseBody::contains) ? "" : responseBody;
            });
        }
    }

    CliRunner cli() {
        return new CliRunner(
                build.home(),
                nodes.directory().resolve("cli"),
                Map.of("GRAMME_ENDPOINTS", first().data().toString()));
    }

    /** Imports a file of new records, whose key is the field {@code id}. */
    void importFile(Path file, int records) throws IOException {
        JsonNode report = cli().run("import --key-field id -o json --bucket " + BUCKET, file)
                .json();
        if (report.path("written").asInt() != records) {
            throw new AssertionError("the import should have written " + records + " keys: " + report);
        }
    }

    RealNode first() {
        return nodes.node(1);
    }

    /** Calls {@link #bucket(String)} for the {@code lww} bucket. */
    Bucket<String, byte[]> bucket() {
        return bucket(BUCKET);
    }

    /** Returns a bucket whose client has long timeouts, for scenarios that stop at the first failed request. */
    Bucket<String, byte[]> bucket(String name) {
        return longTimeoutClient().bucket(name, Codec.utf8(), Codec.bytes());
    }

    GrammeClient longTimeoutClient() {
        return client(nodes.clientBuilder().attemptTimeout(TIMEOUT.dividedBy(3)).requestTimeout(TIMEOUT));
    }

    /** Builds a client that is closed with this cluster. */
    GrammeClient client(GrammeClient.Builder builder) {
        GrammeClient client = builder.build();
        clients.add(client);
        return client;
    }

    /** Returns a range of keys with its own client, as a separate application would have. */
    KeyRange keys(String prefix, int count) {
        Bucket<String, byte[]> bucket = client(nodes.clientBuilder()).bucket(BUCKET, Codec.utf8(), Codec.bytes());
        return new KeyRange(bucket.async(), prefix, count, options.number("value-bytes"));
    }

    /** Returns the options of a write that waits for all replicas. */
    WriteOptions toAllReplicas() {
        return WriteOptions.defaults().withW(nodes.nodes().size());
    }

    /** Writes keys to all replicas. */
    KeyRange fill(String prefix, int count) {
        KeyRange keys = keys(prefix, count);
        keys.fill(toAllReplicas());
        return keys;
    }

    /** Returns the number of keys in a node's index. */
    long storedKeys(RealNode node) {
        return metric(node, "gramme_storage_keys");
    }

    /** Returns the sum of a metric's series. */
    long metric(RealNode node, String name) {
        byte[] metrics = nodes.client()
                .exchange(node.admin(), RawRequest.of("GET", "/metrics", Map.of()), TIMEOUT)
                .join()
                .body();
        return new String(metrics, StandardCharsets.UTF_8)
                .lines()
                .filter(line -> line.startsWith(name))
                .mapToLong(line -> (long) Double.parseDouble(line.substring(line.lastIndexOf(' ') + 1)))
                .sum();
    }

    List<Long> pids() {
        return nodes.running().stream().map(RealNode::pid).toList();
    }

    long cpuNanos() {
        return nodes.running().stream().mapToLong(NodeUsage::cpuNanos).sum();
    }

    /** Resumes the paused nodes for a task, so that the compared clusters do not take CPU time from each other. */
    <T> T alone(Callable<T> task) throws Exception {
        nodes.nodes().forEach(RealNode::resume);
        // After a pause, a node refuses changes for up to two seconds.
        TimeUnit.SECONDS.sleep(3);
        nodes.awaitReady();
        T result = task.call();
        nodes.nodes().forEach(RealNode::pause);
        return result;
    }

    /** Waits for background work to end, so that it does not disturb the next measurement; at most {@code --warm}. */
    void awaitIdle() throws InterruptedException {
        for (int i = 0; i < Math.min(MAX_QUIET_WAIT_SECONDS, options.number("warm")); i++) {
            long cpuNanosBefore = cpuNanos();
            TimeUnit.SECONDS.sleep(1);
            if (cpuNanos() - cpuNanosBefore
                    < QUIET_CPU_NANOS_PER_NODE_AND_SECOND * nodes.nodes().size()) {
                return;
            }
        }
    }

    @Override
    public void close() {
        clients.forEach(GrammeClient::close);
        clients.clear();
        nodes.close();
    }
}
