package io.gramme.chaos.system.upgrade;

import static io.gramme.chaos.system.SystemCheck.log;
import static io.gramme.testkit.load.Responses.describe;

import io.gramme.client.AsyncBucket;
import io.gramme.client.Codec;
import io.gramme.client.Context;
import io.gramme.client.GrammeClient;
import io.gramme.client.WriteOptions;
import io.gramme.client.transport.RawAnswer;
import io.gramme.client.transport.RawRequest;
import io.gramme.testkit.Await;
import io.gramme.testkit.RealCluster;
import io.gramme.testkit.RealNode;
import io.gramme.testkit.load.BulkRunner;
import io.gramme.testkit.load.Threads;
import io.gramme.testkit.real.Operator;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

/**
 * Checks that the lists of a bucket return every key exactly once, with full coverage: on the older release, on both
 * releases, while the nodes fill their name indexes, and afterwards. Some lists pause in one of these stages and end in
 * a later one. Not thread-safe.
 */
final class ListChecks {
    private static final String PENDING_GAUGE = "gramme_name_index_pending_partitions";
    private static final Duration REQUEST_TIMEOUT = Duration.ofSeconds(20);
    private static final Duration FILL_TIMEOUT = Duration.ofMinutes(10);
    private static final int POLL_MILLIS = 250;
    private static final int CONCURRENCY = 200;
    private static final int REPLACED_KEYS = 300;
    private static final String VALUE = "v".repeat(100);
    /** Longer than the interval at which a node updates the gauge. */
    private static final int GAUGE_DELAY_MILLIS = 6_000;
    /** The lowest background budget that a node accepts. It indexes about 4,000 keys a second. */
    private static final int MIN_KIB_PER_SECOND = 64;
    /** A budget of one KiB/s for this many keys makes the fill last about two minutes. */
    private static final int KEYS_PER_KIB_PER_SECOND = 8_000;
    /**
     * The factors on the first budget for the lists that follow the first, which read from an increasingly complete
     * index.
     */
    private static final List<Integer> BUDGET_FACTORS = List.of(4, 16);

    private final RealCluster cluster;
    private final int keyCount;
    private final Violations violations;
    private final BitSet existing = new BitSet();
    private final List<StartedList> paused = new ArrayList<>();

    /** A list, and the keys that existed when it began. */
    private record StartedList(String name, PagedList pages, BitSet existing) {}

    ListChecks(RealCluster cluster, int keyCount, Violations violations) {
        this.cluster = cluster;
        this.keyCount = keyCount;
        this.violations = violations;
    }

    void write() {
        withBucket(bucket -> BulkRunner.fill(keyCount, CONCURRENCY, number -> put(bucket, number)));
        existing.set(0, keyCount);
    }

    private void withBucket(Consumer<AsyncBucket<String, String>> action) {
        try (GrammeClient client = cluster.clientBuilder()
                .attemptTimeout(REQUEST_TIMEOUT.dividedBy(2))
                .requestTimeout(REQUEST_TIMEOUT)
                .build()) {
            action.accept(
                    client.bucket(PagedList.BUCKET, Codec.utf8(), Codec.utf8()).async());
        }
    }

    private static CompletableFuture<?> put(AsyncBucket<String, String> bucket, int number) {
        return bucket.put(PagedList.key(number), VALUE, Context.none(), WriteOptions.defaults());
    }

    /** Lists the bucket, and keeps a cursor of the older release for {@link #listAfterIndexBuild}. */
    void listOnOlderRelease() {
        StartedList list = startList("on the older release");
        paused.add(forkHalfway(list, "from a cursor of the older release"));
        finish(list);
    }

    void list(String name) {
        finish(startList(name));
    }

    /** Lowers the background budget. Call before the feature level rises. */
    void slowDownIndexBuild() {
        throttle(1);
    }

    /** Lists the bucket until the fill ends or runs at full speed. The first list must end before the fill does. */
    void listDuringIndexBuild() {
        replaceSomeKeys();
        StartedList first = startList("during the fill");
        paused.add(forkHalfway(first, "from a cursor issued during the fill"));
        finish(first);
        Threads.sleep(GAUGE_DELAY_MILLIS);
        if (!logPending()) {
            violations.add("the list did not provably end before the fill did; pass a larger --keys");
        }
        for (int factor : BUDGET_FACTORS) {
            throttle(factor);
            list("with " + factor + " times the background budget");
            if (!logPending()) {
                break;
            }
        }
        cluster.nodes()
                .forEach(node -> sendAdminRequest(node, RawRequest.of("DELETE", "/v1/admin/throttle", Map.of())));
    }

    /** Returns whether the name index of some node is incomplete. */
    private boolean logPending() {
        List<Integer> pending = pendingPartitions();
        log("  partitions without a name index, by node: " + pending + " of " + partitionCount());
        return !isComplete(pending);
    }

    private static boolean isComplete(List<Integer> pending) {
        return pending.stream().allMatch(count -> count == 0);
    }

    /** Deletes and creates keys, which a list must reflect whether or not the fill has passed their partitions. */
    private void replaceSomeKeys() {
        withBucket(bucket -> BulkRunner.fill(
                REPLACED_KEYS,
                32,
                number -> bucket.getAll(PagedList.key(number))
                        .thenCompose(found -> bucket.delete(PagedList.key(number), found.context()))
                        .thenCompose(deleted -> put(bucket, keyCount + number))));
        existing.clear(0, REPLACED_KEYS);
        existing.set(keyCount, keyCount + REPLACED_KEYS);
    }

    /** Ends the paused lists, and checks that a new list comes from the name index. */
    void listAfterIndexBuild() {
        Await.until("the nodes did not fill their name indexes", FILL_TIMEOUT, POLL_MILLIS, () -> {
            List<Integer> pending = pendingPartitions();
            return isComplete(pending) ? "" : pending + " partitions are pending";
        });
        log("  every name index is complete");
        paused.forEach(this::finish);
        StartedList list = startList("after the fill");
        finish(list);
        if (list.pages.outOfOrderKeys() >= partitionCount()) {
            violations.add("the list after the fill is not in name order within partitions: " + list.pages);
        }
    }

    private StartedList startList(String name) {
        return new StartedList(name, new PagedList(cluster), (BitSet) existing.clone());
    }

    private StartedList forkHalfway(StartedList list, String name) {
        return new StartedList(name, list.pages.advanceTo(keyCount / 2).fork(), list.existing);
    }

    private void finish(StartedList list) {
        // The bound ends a list whose cursors form a cycle.
        list.pages.advanceTo(2 * keyCount);
        log("  list " + list.name + ": " + list.pages);
        BitSet required = (BitSet) list.existing.clone();
        required.and(existing);
        BitSet allowed = (BitSet) list.existing.clone();
        allowed.or(existing);
        list.pages
                .violations(required, allowed)
                .forEach(violation -> violations.add("list " + list.name + ": " + violation));
    }

    private int partitionCount() {
        return cluster.client().ring().partitions().count();
    }

    private List<Integer> pendingPartitions() {
        return cluster.nodes().stream()
                .map(node -> new Operator(cluster).gauge(node, PENDING_GAUGE))
                .toList();
    }

    private void throttle(int factor) {
        int kibPerSecond = factor * Math.max(MIN_KIB_PER_SECOND, keyCount / KEYS_PER_KIB_PER_SECOND);
        byte[] body = ("{\"rate\":\"" + kibPerSecond + "KiB/s\"}").getBytes(StandardCharsets.UTF_8);
        RawRequest put = new RawRequest("PUT", "/v1/admin/throttle", Map.of("Content-Type", "application/json"), body);
        cluster.nodes().forEach(node -> sendAdminRequest(node, put));
    }

    private void sendAdminRequest(RealNode node, RawRequest request) {
        RawAnswer response = cluster.client()
                .exchange(node.admin(), request, REQUEST_TIMEOUT)
                .join();
        if (response.status() != 200) {
            throw new AssertionError(node.name() + " responded to " + request + " with " + describe(response));
        }
    }
}
