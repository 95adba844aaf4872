package io.gramme.chaos.system.upgrade;

import static io.gramme.chaos.system.upgrade.Violations.COUNTERS;
import static io.gramme.testkit.load.Responses.describe;
import static io.gramme.testkit.load.Responses.text;

import io.gramme.client.Codec;
import io.gramme.client.GrammeClient;
import io.gramme.client.StrongBucket;
import io.gramme.client.StrongValue;
import io.gramme.client.transport.RawAnswer;
import io.gramme.client.transport.RawRequest;
import io.gramme.testkit.Await;
import io.gramme.testkit.RealCluster;
import io.gramme.testkit.RealNode;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.IntFunction;
import java.util.stream.LongStream;
import java.util.stream.Stream;

/** Checks that strong keys are refused until they are enabled, and that they then count exactly during a change. */
record StrongChecks(RealCluster cluster, Violations violations) {
    private static final String BUCKET = "stock";
    private static final Duration TIMEOUT = Duration.ofSeconds(60);

    /** Expects every node to respond to every route of strong keys and locks with 409 and this problem type. */
    void expectRefusals(String problemType) {
        for (RealNode node : cluster.nodes()) {
            for (RawRequest request : List.of(
                    request("GET", "/v1/strong/stock/early"),
                    request("PUT", "/v1/strong/stock/early"),
                    request("DELETE", "/v1/strong/stock/early"),
                    request("POST", "/v1/strong/stock/early?add=1"),
                    request("GET", "/v1/strong/stock"),
                    request("GET", "/v1/locks/stock/early"),
                    request("POST", "/v1/locks/stock/early"),
                    request("PUT", "/v1/locks/stock/early?token=1"),
                    request("DELETE", "/v1/locks/stock/early?token=1"),
                    request("GET", "/v1/locks/stock"))) {
                violations.expect(node, request, 409, "/" + problemType + "\"");
            }
        }
    }

    /** Waits until every node serves strong keys. The refused requests must not have written anything. */
    void awaitEnabled() {
        for (RealNode node : cluster.nodes()) {
            Await.until(node.name() + " does not serve strong keys", TIMEOUT, () -> {
                RawAnswer response = cluster.exchange(node, request("GET", "/v1/strong/stock/early"));
                return text(response).contains("key-not-found") ? "" : describe(response);
            });
        }
    }

    /** Adds 1 to the counters in turn during a change. No add may fail, and each must return the next sum. */
    void incrementDuring(GrammeClient client, int perSecond, Runnable change) {
        StrongBucket<String, Long> bucket = client.strongBucket(BUCKET, Codec.utf8(), Codec.decimal());
        List<Queue<Long>> sums = Stream.<Queue<Long>>generate(ConcurrentLinkedQueue::new)
                .limit(COUNTERS)
                .toList();
        IntFunction<CompletableFuture<?>> add =
                counter -> bucket.async().add(key(counter), 1).thenAccept(sums.get(counter)::add);
        if (!violations.expectIncrements("adds to strong keys", change, perSecond, add)) {
            return;
        }
        for (int counter = 0; counter < COUNTERS; counter++) {
            verify(bucket, key(counter), sums.get(counter).stream().sorted().toList());
        }
    }

    private void verify(StrongBucket<String, Long> bucket, String key, List<Long> sums) {
        long stored = bucket.get(key).map(StrongValue::value).orElse(0L);
        if (stored != sums.size()) {
            violations.add("the strong key " + key + " is " + stored + " after " + sums.size() + " adds of 1");
        } else if (!sums.equals(LongStream.rangeClosed(1, stored).boxed().toList())) {
            violations.add("the adds to the strong key " + key + " did not return each sum once: " + sums);
        }
    }

    private static String key(int counter) {
        return "counter-" + counter;
    }

    private static RawRequest request(String method, String target) {
        return RawRequest.of(method, target, Map.of());
    }
}
