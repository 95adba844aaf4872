package io.gramme.chaos.system.upgrade;

import static io.gramme.chaos.system.SystemCheck.log;

import io.gramme.client.AsyncBucket;
import io.gramme.client.Codec;
import io.gramme.client.Context;
import io.gramme.client.From;
import io.gramme.client.GrammeClient;
import io.gramme.client.GrammeException;
import io.gramme.client.KeyQuery;
import io.gramme.client.transport.RawRequest;
import io.gramme.testkit.Await;
import io.gramme.testkit.RealCluster;
import io.gramme.testkit.RealNode;
import io.gramme.testkit.load.BulkRunner;
import io.gramme.testkit.real.Operator;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/**
 * Checks that change feeds are refused until the feature level rises, and that SDK consumers then keep exact copies of
 * buckets that the older release has written, through restarts and a pause of their serving node. Not thread-safe.
 */
final class FeedChecks implements AutoCloseable {
    private static final String OPEN_GAUGE = "gramme_feeds_open";
    private static final Duration TIMEOUT = Duration.ofMinutes(3);
    private static final Duration REQUEST_TIMEOUT = Duration.ofSeconds(30);
    private static final int POLL_MILLIS = 1_000;
    private static final int CHANGED_KEYS = 200;
    private static final int CONCURRENCY = 32;

    private final RealCluster cluster;
    private final Violations violations;
    private final GrammeClient client;
    private final List<BucketCopy> copies = new ArrayList<>();

    FeedChecks(RealCluster cluster, Violations violations) {
        this.cluster = cluster;
        this.violations = violations;
        this.client = cluster.clientBuilder()
                .attemptTimeout(REQUEST_TIMEOUT.dividedBy(6))
                .requestTimeout(REQUEST_TIMEOUT)
                .build();
    }

    /** Expects refusals while one node runs the older release, which does not know the route. */
    void expectRefusalsOnBothReleases(RealNode olderNode) {
        cluster.nodes().stream().filter(node -> node != olderNode).forEach(this::expectRefusals);
    }

    /** Expects every node to refuse, and the SDK to report that instead of retrying. */
    void expectRefusals() {
        cluster.nodes().forEach(this::expectRefusals);
        try {
            client.bucket(PagedList.BUCKET, Codec.utf8(), Codec.utf8())
                    .changes(From.start())
                    .close();
            violations.add("the SDK opened a feed before the feature level rose");
        } catch (GrammeException refusal) {
            log("  the SDK reports the refusal of a feed: " + refusal.getMessage());
            if (!refusal.failure().type().endsWith("older-members")) {
                violations.add("the SDK failed to open a feed with " + refusal + " instead of older-members");
            }
        }
    }

    private void expectRefusals(RealNode node) {
        for (String from : List.of("now", "start")) {
            String target = "/v1/changes/" + PagedList.BUCKET + "?follow=false&from=" + from;
            violations.expect(node, RawRequest.of("GET", target, Map.of()), 409, "/older-members\"");
        }
    }

    /** Starts a consumer with an initial copy. It is never started again, so the SDK alone must reconnect it. */
    void startConsumer(String bucket) {
        copies.add(new BucketCopy(client, bucket));
    }

    void awaitInitialCopies() {
        for (BucketCopy copy : copies) {
            Await.until("the initial copy did not end", TIMEOUT, () -> copy.isSynced() ? "" : copy.toString());
            log("  " + copy);
        }
    }

    /** Deletes the first keys of a list, and creates as many. */
    void replaceSomeKeys(String bucketName) {
        AsyncBucket<String, String> bucket =
                client.bucket(bucketName, Codec.utf8(), Codec.utf8()).async();
        List<String> keys = client.bucket(bucketName, Codec.utf8(), Codec.utf8())
                .allKeys(KeyQuery.all())
                .limit(CHANGED_KEYS)
                .toList();
        BulkRunner.fill(
                keys.size(),
                CONCURRENCY,
                number -> bucket.getAll(keys.get(number))
                        .thenCompose(found -> bucket.delete(keys.get(number), found.context()))
                        .thenCompose(deleted -> bucket.put(keys.get(number) + "-new", "new", Context.none())));
    }

    /** Expects every copy to become equal to its bucket. Call when the load has stopped. */
    void expectEqualCopies() {
        copies.forEach(copy -> awaitEqual(copy, cluster.node(1)));
    }

    /** Keeps only the first consumer, pauses its node, and expects new changes to arrive while that node is paused. */
    void expectChangesWhileNodeIsPaused() {
        copies.stream().skip(1).forEach(BucketCopy::close);
        Await.until("the nodes do not serve exactly one feed", TIMEOUT, POLL_MILLIS, () -> {
            List<Integer> feedCounts =
                    cluster.nodes().stream().map(this::openFeeds).toList();
            return feedCounts.stream().mapToInt(count -> count).sum() == 1 ? "" : "they serve " + feedCounts;
        });
        RealNode servingNode = cluster.nodes().stream()
                .filter(node -> openFeeds(node) == 1)
                .findFirst()
                .orElseThrow();
        RealNode other = cluster.node(servingNode.number() % cluster.nodes().size() + 1);
        log("  pausing " + servingNode.name() + ", which serves the feed");
        servingNode.pause();
        try {
            replaceSomeKeys(copies.get(0).bucket);
            awaitEqual(copies.get(0), other);
        } finally {
            servingNode.resume();
        }
        cluster.awaitReady();
        replaceSomeKeys(copies.get(0).bucket);
        awaitEqual(copies.get(0), servingNode);
    }

    private void awaitEqual(BucketCopy copy, RealNode coordinator) {
        Await.until(
                "the copy of " + copy.bucket + " differs",
                TIMEOUT,
                POLL_MILLIS,
                () -> copy.difference(cluster, coordinator));
        log("  " + copy + ", and equals the bucket");
    }

    private int openFeeds(RealNode node) {
        return new Operator(cluster).gauge(node, OPEN_GAUGE);
    }

    @Override
    public void close() {
        copies.forEach(BucketCopy::close);
        client.close();
    }
}
