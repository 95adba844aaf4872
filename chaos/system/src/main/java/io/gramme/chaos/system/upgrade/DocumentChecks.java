package io.gramme.chaos.system.upgrade;

import static io.gramme.chaos.system.SystemCheck.log;
import static io.gramme.chaos.system.upgrade.Violations.COUNTERS;
import static io.gramme.testkit.load.Responses.text;
import static java.nio.charset.StandardCharsets.UTF_8;

import io.gramme.chaos.system.workload.Client;
import io.gramme.client.GrammeClient;
import io.gramme.client.transport.RawRequest;
import io.gramme.testkit.Await;
import io.gramme.testkit.RealCluster;
import io.gramme.testkit.RealNode;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLongArray;
import java.util.function.IntFunction;

/**
 * Checks that patches and merge buckets are refused until the feature level rises, that the older release's JSON values
 * can then be patched, and that counters are exact during a change.
 */
record DocumentChecks(RealCluster cluster, Violations violations) {
    private static final String BUCKET = "posts";
    private static final String KEYS_PATH = "/v1/kv/" + BUCKET + "/";
    private static final String SETTINGS_PATH = "/v1/buckets/" + BUCKET;
    private static final String TIMEOUT_QUERY = "?timeout=15s";
    private static final String JSON = "application/json";
    private static final String PATCH_TYPE = "application/vnd.gramme.patch+json";
    private static final String INCREMENT = "{'inc':{'/views':1}}";
    private static final String POST_JSON = "{'views': 5, 'tags': ['old', 'kept'], 'price': 1.50}";

    private static final Duration WAIT_TIMEOUT = Duration.ofSeconds(60);

    /** Stores a JSON value, two JSON siblings and a text with the older release. */
    void write() {
        expect(cluster.node(1), put("post", JSON, POST_JSON), 204, "");
        expect(cluster.node(1), put("siblings", JSON, "{'title':'Hi'}"), 204, "");
        expect(cluster.node(2), put("siblings", JSON, "{'views':10}"), 204, "");
        expect(cluster.node(3), put("text", "text/plain", "not JSON"), 204, "");
    }

    /** Expects refusals while one node runs the older release, which knows neither the method nor the setting. */
    void expectRefusalsOnBothReleases(RealNode olderNode) {
        expect(olderNode, patch("post", INCREMENT), 405, "");
        expect(olderNode, enableMerge(""), 400, "");
        cluster.nodes().stream().filter(node -> node != olderNode).forEach(this::expectRefusals);
    }

    /** Expects every node to refuse, and the refused requests to have changed nothing. */
    void expectRefusals() {
        for (RealNode node : cluster.nodes()) {
            expectRefusals(node);
            expect(node, get("post"), 200, POST_JSON);
            expect(node, get("siblings"), 300, "");
            expect(node, get("early"), 404, "key-not-found");
        }
        log("  every node refuses patches and siblings=merge with older-members");
    }

    private void expectRefusals(RealNode node) {
        for (RawRequest request : List.of(
                enableMerge(""),
                patch("post", INCREMENT),
                patch("early", INCREMENT),
                request("PATCH", KEYS_PATH + "early" + TIMEOUT_QUERY, "application/merge-patch+json", "{'title':'Hi'}"),
                request("PATCH", "/v1/items/" + BUCKET + "/early/1" + TIMEOUT_QUERY, PATCH_TYPE, INCREMENT))) {
            expect(node, request, 409, "/older-members'");
        }
        String batch = "[{'op':'patch','bucket':'" + BUCKET + "','key':'early','patch':" + INCREMENT + "}]";
        expect(node, request("POST", "/v1/batch" + TIMEOUT_QUERY, JSON, batch), 200, "/older-members'");
    }

    /** Makes the bucket a merge bucket, and patches the older release's values through every node. */
    void expectPatches(Client olderSdk) {
        expect(cluster.node(1), enableMerge("?discardSiblings=true"), 201, "merge");
        for (RealNode node : cluster.nodes()) {
            Await.until(node.name() + " does not have the setting", WAIT_TIMEOUT, () -> {
                String settings = text(cluster.exchange(node, RawRequest.of("GET", SETTINGS_PATH, Map.of())));
                return settings.contains("\"merge\"") ? "" : "it has " + settings;
            });
            expect(node, get("siblings"), 200, "{'title':'Hi','views':10}");
        }
        olderSdk.put(BUCKET, "by-the-older-sdk", bytes("{'views':20}"), new Client.Write("", "post"))
                .join();
        expect(cluster.node(1), patch("post", "{'remove':{'/tags':['old']},'add':{'/tags':['new']}}"), 204, "");
        for (RealNode node : cluster.nodes()) {
            for (String key : List.of("post", "siblings", "by-the-older-sdk", "early")) {
                expect(node, patch(key, INCREMENT), 204, "");
            }
            expect(node, patch("text", INCREMENT), 409, "/wrong-type'");
        }
        expectPatchedValues();
        olderSdk.get(BUCKET, "post").join();
        log("  the older release's JSON values were patched through every node");
    }

    private void expectPatchedValues() {
        for (RealNode node : cluster.nodes()) {
            expect(node, get("post"), 200, "{'price':1.50,'tags':['kept','new'],'views':8}");
            expect(node, get("siblings"), 200, "{'title':'Hi','views':13}");
            expect(node, get("by-the-older-sdk"), 200, "{'views':23}");
            expect(node, get("early"), 200, "{'views':3}");
            expect(node, get("text"), 200, "not JSON");
        }
    }

    /** Increments the counters in turn during a change. No increment may fail, and each must count once. */
    void incrementDuring(GrammeClient client, int perSecond, Runnable change) {
        AtomicLongArray acknowledged = new AtomicLongArray(COUNTERS);
        IntFunction<CompletableFuture<?>> increment = counter -> client.counters(BUCKET)
                .async()
                .add("counter-" + counter, 1)
                .thenAccept(count -> acknowledged.incrementAndGet(counter));
        if (!violations.expectIncrements("increments of documents", change, perSecond, increment)) {
            return;
        }
        for (int counter = 0; counter < COUNTERS; counter++) {
            String stored = text(cluster.exchange(cluster.node(1), get("counter-" + counter)));
            if (!stored.equals(Long.toString(acknowledged.get(counter)))) {
                violations.add("the document counter-" + counter + " is " + stored + " after "
                        + acknowledged.get(counter) + " increments");
            }
        }
        expectPatchedValues();
    }

    /** Expects a status, and a body that contains some JSON with single quotes. */
    private void expect(RealNode node, RawRequest request, int status, String bodyPart) {
        violations.expect(node, request, status, bodyPart.replace('\'', '"'));
    }

    private static RawRequest enableMerge(String query) {
        return request("PUT", SETTINGS_PATH + query, JSON, "{'siblings':'merge'}");
    }

    private static RawRequest get(String key) {
        return RawRequest.of("GET", KEYS_PATH + key + TIMEOUT_QUERY + "&r=3", Map.of());
    }

    private static RawRequest put(String key, String contentType, String value) {
        return request("PUT", KEYS_PATH + key + TIMEOUT_QUERY + "&w=3", contentType, value);
    }

    private static RawRequest patch(String key, String operations) {
        return request("PATCH", KEYS_PATH + key + TIMEOUT_QUERY, PATCH_TYPE, operations);
    }

    private static RawRequest request(String method, String target, String contentType, String body) {
        return new RawRequest(method, target, Map.of("Content-Type", contentType), bytes(body));
    }

    private static byte[] bytes(String singleQuoted) {
        return singleQuoted.replace('\'', '"').getBytes(UTF_8);
    }
}
