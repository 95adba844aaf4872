package io.gramme.bench.scale;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.gramme.client.AsyncBucket;
import io.gramme.client.Context;
import io.gramme.client.WriteOptions;
import io.gramme.client.transport.RawAnswer;
import io.gramme.client.transport.RawRequest;
import io.gramme.testkit.Await;
import java.io.IOException;
import java.time.Duration;
import java.util.Arrays;
import java.util.Map;
import java.util.concurrent.CompletableFuture;

/** A single node with an {@code lww} bucket of orders, as the scenario {@code space} uses it. */
final class OrderNode implements AutoCloseable {
    private static final String BUCKET = "orders";
    private static final Duration COMPACTION_TIMEOUT = Duration.ofMinutes(30);

    final MeasuredCluster cluster;
    private final AsyncBucket<String, byte[]> bucket;

    OrderNode(BenchmarkRun run, BenchmarkRun.Build build) {
        cluster = run.cluster(build, 1);
        cluster.start().createBucket(BUCKET, "lww");
        bucket = cluster.bucket(BUCKET).async();
    }

    CompletableFuture<?> put(String key, byte[] value) {
        return bucket.put(key, value, Context.none(), WriteOptions.defaults());
    }

    /** Reads a key, and fails unless it has the value. */
    CompletableFuture<?> verify(String key, byte[] value) {
        return bucket.get(key).thenAccept(found -> {
            if (found.isEmpty() || !Arrays.equals(found.get().value(), value)) {
                throw new IllegalStateException("the read of " + key + " did not return its value");
            }
        });
    }

    /** Does what {@code gramme node compact} does. */
    void compact() throws IOException {
        RawAnswer response = cluster.nodes
                .client()
                .exchange(
                        cluster.first().admin(),
                        RawRequest.of("POST", "/v1/admin/compact", Map.of()),
                        COMPACTION_TIMEOUT)
                .join();
        JsonNode task = new ObjectMapper().readTree(response.body());
        if (response.status() != 202) {
            throw new IOException("the compaction did not start: " + task);
        }
        String id = task.path("id").asText();
        Await.until("the compaction did not finish", COMPACTION_TIMEOUT, () -> {
            JsonNode current = cluster.nodes.adminJson(cluster.first(), "/v1/admin/tasks/" + id);
            return current.path("state").asText().equals("done") ? "" : current.toString();
        });
    }

    @Override
    public void close() {
        cluster.close();
    }
}
