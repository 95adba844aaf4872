package io.gramme.chaos.swarm;

import io.gramme.chaos.cluster.RunningNode;
import io.gramme.chaos.documents.DocumentClients;
import io.gramme.chaos.http.HttpRequest;
import io.gramme.node.base.runtime.Randomness;
import io.gramme.node.cluster.buckets.BucketSettings;
import io.gramme.node.replication.feed.Feed;
import io.gramme.node.replication.feed.FeedRequest;
import io.gramme.node.replication.feed.FeedSelection;
import io.gramme.node.replication.feed.FeedStart;
import io.gramme.ring.Key;
import java.nio.charset.StandardCharsets;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Clients of buckets that get quotas, and are closed and dropped. No other oracle tracks their values, and {@link
 * TenantChecks} checks the responses.
 */
final class TenantTraffic {
    static final int MAX_VALUE_BYTES = 300;
    /** The second one has documents. The last one is never dropped. */
    static final List<String> BUCKETS = List.of("tenant", DocumentClients.TENANT_BUCKET, "tenant-kept");

    private static final int KEYS = 8;
    private static final int FLOOD_REQUESTS = TenantSteps.INFLIGHT_LIMIT + 8;
    private static final int FLOOD_LISTS = 18;
    private static final long FEED_NANOS = 1_500_000_000;
    private static final int HEARTBEAT_MILLIS = 5_000;

    private final RunContext run;
    private final TenantChecks checks;
    private final Set<Key> keys = new LinkedHashSet<>();
    private boolean stopped;

    TenantTraffic(RunContext run, TenantChecks checks) {
        this.run = run;
        this.checks = checks;
    }

    static boolean owns(Key key) {
        return BUCKETS.contains(new String(key.bucket(), StandardCharsets.UTF_8));
    }

    /** The keys that the clients may have changed. */
    List<Key> keys() {
        return List.copyOf(keys);
    }

    void stop() {
        stopped = true;
    }

    void apply(Step step) {
        if (!run.cluster.machine(step.machine()).isRunning()) {
            return;
        }
        RunningNode node = run.cluster.node(step.machine());
        Randomness random = step.randomness();
        String bucket = BUCKETS.get(random.nextInt(BUCKETS.size()));
        switch (step.action()) {
            case TENANT_POLICY -> changePolicy(node, bucket, random);
            case TENANT_FLOOD -> flood(node, bucket);
            default -> useKey(node, bucket, random);
        }
    }

    private void changePolicy(RunningNode node, String bucket, Randomness random) {
        int choice = random.nextInt(10);
        if (choice < 4 && !bucket.equals(BUCKETS.get(2))) {
            set(node, bucket, "\"state\":\"closed\"", () -> set(node, bucket, "\"state\":\"dropped\"", () -> {}));
        } else if (choice == 4) {
            set(node, bucket, "\"state\":\"closed\"", () -> {});
        } else {
            String quota = "\"quota\":" + (200 << random.nextInt(5));
            set(
                    node,
                    bucket,
                    quota + ",\"state\":\"open\",\"share\":" + (1 + random.nextInt(TenantChecks.MAX_SHARE)),
                    () -> {});
        }
    }

    private void set(RunningNode node, String bucket, String members, Runnable next) {
        HttpRequest request = new HttpRequest("PATCH", "/v1/buckets/" + bucket, "", Map.of(), "{" + members + "}");
        onLoop(node, () -> request.deliverTo(node, (status, body) -> run.loop.schedule(0, "tenant", next)));
    }

    private void useKey(RunningNode node, String bucket, Randomness random) {
        boolean isDocument = bucket.equals(BUCKETS.get(1));
        if (isDocument && !DocumentClients.hasSiblings(node, bucket, BucketSettings.Siblings.MERGE)) {
            set(node, bucket, "\"siblings\":\"merge\"", () -> {});
            return;
        }
        int number = random.nextInt(KEYS);
        Key plain = Key.of(bucket, "k" + number);
        boolean isStrong = number < 3 && !isDocument && run.plan.hasStrongKeys();
        boolean isItem = number >= KEYS - 3;
        keys.add(isStrong ? plain.strong() : isItem ? plain.item("i") : plain);
        String path = (isStrong ? "/v1/strong/" : isItem ? "/v1/items/" : "/v1/kv/") + bucket + "/k" + number
                + (isItem ? "/i" : "");
        String value = "{\"f" + random.nextInt(3) + "\":\"" + "x".repeat(random.nextInt(MAX_VALUE_BYTES)) + "\"}";
        HttpRequest request = switch (random.nextInt(10)) {
            case 0 -> get(path);
            case 1 -> get("/v1/kv/" + bucket);
            case 2, 3, 4 -> new HttpRequest("DELETE", path, isStrong ? "" : "force=true", Map.of(), "");
            case 6 -> new HttpRequest("PUT", path, "ttl=1s", Map.of(), value);
            case 5 -> new HttpRequest("PUT", path, "", Map.of("If-Match", "*"), value);
            default ->
                isDocument
                        ? new HttpRequest(
                                "PATCH", path, "", Map.of("Content-Type", "application/merge-patch+json"), value)
                        : new HttpRequest("PUT", path, "", Map.of(), value);
        };
        onLoop(node, () -> request.deliverTo(node, checks.onRequest(node, bucket, request)));
    }

    private static HttpRequest get(String path) {
        return new HttpRequest("GET", path, "", Map.of(), "");
    }

    private void flood(RunningNode node, String bucket) {
        onLoop(node, () -> {
            for (int i = 0; i < FLOOD_REQUESTS + FLOOD_LISTS; i++) {
                HttpRequest request = get("/v1/kv/" + bucket + (i < FLOOD_REQUESTS ? "/k3" : ""));
                request.deliverTo(node, checks.onRequest(node, bucket, request));
            }
            checks.afterFlood(node, bucket);
        });
        for (int i = 0; i < TenantSteps.FEED_LIMIT; i++) {
            followBriefly(node, bucket);
        }
    }

    private void followBriefly(RunningNode node, String bucket) {
        FeedSelection selection = new FeedSelection(bucket.getBytes(StandardCharsets.UTF_8), new byte[0], 1, 1);
        FeedRequest request = new FeedRequest(selection, FeedStart.Initial.COPY, HEARTBEAT_MILLIS, "");
        onLoop(node, () -> {
            Feed feed = node.node().feeds(0).open(request, checks.onFeed(node, bucket));
            run.loop.schedule(FEED_NANOS, "tenant", () -> node.loops().get(0).execute(feed::close));
        });
    }

    private void onLoop(RunningNode node, Runnable task) {
        if (!stopped && node.ring() != null) {
            node.loops().get(0).execute(task);
        }
    }
}
