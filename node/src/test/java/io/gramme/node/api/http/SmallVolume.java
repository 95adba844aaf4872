package io.gramme.node.api.http;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.gramme.node.app.RegionFixture;
import io.gramme.node.base.runtime.sim.SimFiles;
import io.gramme.ring.plan.Edit;
import io.gramme.ring.plan.JoiningNode;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Base64;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.stream.IntStream;

/**
 * One simulated node on a small volume, on which the bucket {@code big} takes more than the space above the watermark.
 * Other files take the rest, so that few writes fill it. While time passes, a client deletes keys of another bucket.
 */
final class SmallVolume {
    static final long CAPACITY_BYTES = 64 << 20;

    private static final int OTHER_KEYS = 200;
    private static final int TERMS_PER_KEY = 50;
    private static final Duration TTL = Duration.ofMinutes(1);
    private static final Duration MAX_REMOVAL_TIME = Duration.ofMinutes(10);
    private static final Duration MAX_OTHER_DELETE_TIME = Duration.ofSeconds(10);
    private static final Duration PAUSE = Duration.ofMillis(100);
    private static final long SAMPLE_NANOS = 2_000_000;

    /** A kind of key. The items of one collection are all in one index group. */
    enum Kind {
        PLAIN("/v1/kv/big/", "{}"),
        LWW("/v1/kv/big/", "{\"siblings\":\"lww\"}"),
        DOCUMENTS("/v1/kv/big/", "{\"siblings\":\"merge\"}"),
        ITEMS("/v1/items/big/c%d/", "{}"),
        ONE_COLLECTION("/v1/items/big/c/", "{}"),
        STRONG("/v1/strong/big/", "{}");

        private final String prefix;
        private final String settings;

        Kind(String prefix, String settings) {
            this.prefix = prefix;
            this.settings = settings;
        }
    }

    private final RegionFixture regions;
    private final Kind kind;
    private final boolean indexed;
    private final Random random = new Random(1);
    private final Deque<String> paths = new ArrayDeque<>();
    private String padding = "";
    private long usedWhenEmpty;
    private long peakBytes;
    private int deletedOtherKeys;
    private long nextOtherDeleteNanos;

    SmallVolume(Kind kind, boolean indexed, boolean packed) {
        this(kind, indexed, packed, "1m");
    }

    SmallVolume(Kind kind, boolean indexed, boolean packed, String purgeAfter) {
        this.kind = kind;
        this.indexed = indexed;
        Map<String, String> settings = Map.of(
                "replication.n", "1",
                "replication.r", "1",
                "replication.w", "1",
                "repair.purgeAfter", purgeAfter,
                "repair.cleanupAfter", "1m",
                "storage.compression", Boolean.toString(packed));
        regions = RegionFixture.bootstrap("eu:1", Duration.ZERO, settings);
        regions.http.withStrongKeys();
        regions.nodes.stop(0);
        disk().setCapacity(CAPACITY_BYTES);
        regions.http.startNodes(0);
        client().expect(201, "PUT /v1/buckets/big " + kind.settings);
        if (indexed) {
            client().send("PUT /v1/indexes/big/tags {\"fields\":[\"/tags\"]}");
            regions.http.await(
                    "the index is ready",
                    () -> client().send("GET /v1/indexes/big/tags").text(),
                    text -> text.contains("\"ready\""));
        }
        IntStream.range(0, OTHER_KEYS).forEach(key -> client().expect(204, "PUT /v1/kv/other/k" + key + " value"));
        // A stop saves each group's trees. On a volume of this size, their first copies would take a quarter of the
        // reserve.
        regions.nodes.stop(0);
        regions.http.startNodes(0);
    }

    /** Lengthens the values of {@link #fill} by bytes that packing removes almost entirely. */
    void padValues(int bytes) {
        padding = " ".repeat(bytes);
    }

    SimHttpClient client() {
        return new SimHttpClient(regions.http.data(0));
    }

    SimHttpClient admin() {
        return new SimHttpClient(regions.http.admin(0));
    }

    SimFiles disk() {
        return regions.nodes.disk(0);
    }

    long usedBytes() {
        return CAPACITY_BYTES - disk().space().freeBytes();
    }

    /** The growth of the data directory since the bucket was empty. */
    long bucketBytes() {
        return usedBytes() - usedWhenEmpty;
    }

    /** The highest usage since the end of {@link #fill}. */
    long peakBytes() {
        return peakBytes;
    }

    /**
     * Writes until this part of the volume is used, or until the node refuses more.
     *
     * @param roomBytes the part of that space which other files leave to the bucket
     */
    void fill(double fraction, long roomBytes, boolean expires) {
        long targetBytes = (long) (fraction * CAPACITY_BYTES);
        disk().setOtherUsageBytes(Math.min(targetBytes, CAPACITY_BYTES * 9 / 10) - roomBytes - usedBytes());
        usedWhenEmpty = usedBytes();
        for (int round = 0; round < 3; round++) {
            boolean isFull = false;
            while (!isFull && usedBytes() < targetBytes) {
                List<SimRequest> writes = IntStream.range(0, 20)
                        .mapToObj(i -> beginWrite(expires))
                        .toList();
                List<Integer> statuses = await(writes);
                assertThat(statuses).isSubsetOf(204, 503, 507);
                isFull = statuses.contains(507);
                regions.run(Duration.ofMillis(statuses.contains(503) ? 100 : 10));
            }
            // A full node first frees as much space as it can.
            regions.run(Duration.ofSeconds(6));
        }
        sampleUsage();
    }

    /** Resizes the files of other programs, so that this part of the volume is used. */
    void letOtherFilesFillTo(double fraction) {
        disk().setOtherUsageBytes(0);
        disk().setOtherUsageBytes((long) (fraction * CAPACITY_BYTES) - usedBytes());
    }

    /** Long names make an index much larger than its values. */
    private SimRequest beginWrite(boolean expires) {
        String path = kind.prefix.replace("%d", Integer.toString(paths.size() % 256)) + text(200);
        paths.add(path);
        String tags = IntStream.range(0, TERMS_PER_KEY).boxed().toList().toString();
        String value = "{\"tags\":" + tags + ",\"text\":\""
                + text(indexed ? 400 : 6_000).repeat(2) + padding + "\"}";
        Map<String, String> headers =
                Map.of("Content-Type", kind == Kind.DOCUMENTS ? DocumentClient.MERGE_PATCH_TYPE : "application/json");
        String target = path + (expires ? "?ttl=" + TTL.toSeconds() + "s" : "");
        return regions.http
                .data(0)
                .begin(kind == Kind.DOCUMENTS ? "PATCH" : "PUT", target, headers, value.getBytes(UTF_8));
    }

    String text(int length) {
        byte[] bytes = new byte[length / 4 * 3];
        random.nextBytes(bytes);
        return Base64.getUrlEncoder().encodeToString(bytes);
    }

    private List<Integer> await(List<SimRequest> requests) {
        regions.http.runUntil("the responses", () -> requests.stream().allMatch(SimRequest::isDone));
        return requests.stream().map(request -> request.response().status()).toList();
    }

    private void sampleUsage() {
        peakBytes = Math.max(peakBytes, usedBytes());
        regions.cluster.loop.schedule(SAMPLE_NANOS, "sampler", this::sampleUsage);
    }

    /** Deletes a part of the remaining keys, and repeats the deletes that have to wait. */
    void delete(double fraction, int concurrency) {
        int remaining = (int) (paths.size() * (1 - fraction));
        long deadlineNanos = regions.cluster.loop.nowNanos() + MAX_REMOVAL_TIME.toNanos();
        while (paths.size() > remaining) {
            assertThat(regions.cluster.loop.nowNanos())
                    .as("%d keys remain", paths.size())
                    .isLessThan(deadlineNanos);
            List<String> sent = new ArrayList<>();
            while (sent.size() < concurrency && !paths.isEmpty()) {
                sent.add(paths.remove());
            }
            String query = kind == Kind.STRONG ? "" : "?force";
            List<Integer> statuses = await(sent.stream()
                    .map(path -> regions.http.data(0).begin("DELETE", path + query, Map.of(), new byte[0]))
                    .toList());
            assertThat(Set.copyOf(statuses))
                    .as("the deletes, with %d bytes used", usedBytes())
                    .isSubsetOf(204, 404, 503);
            IntStream.range(0, sent.size()).filter(i -> statuses.get(i) == 503).forEach(i -> paths.add(sent.get(i)));
            run(statuses.contains(503) ? PAUSE : Duration.ZERO);
        }
    }

    /**
     * Adds a node with a large disk, which takes two thirds of the partitions. Half would not suffice, because compaction
     * leaves the segments that are half live once the disk has space.
     */
    void addNode() {
        JoiningNode node = regions.joiningNode(regions.startNode("eu"));
        regions.commit(
                0,
                new Edit.Join(new JoiningNode(
                        node.id(), node.name(), node.zone(), 2 * node.weight(), node.addresses(), node.region())));
    }

    void takeSnapshot() {
        admin().expect(202, "POST /v1/admin/snapshot {\"name\":\"kept\"}");
        regions.run(Duration.ofSeconds(10));
    }

    void deleteSnapshot() {
        admin().expect(202, "DELETE /v1/admin/snapshot/kept");
    }

    /** Deletes keys until one has been refused for ten seconds, and returns that refusal. */
    Response deleteUntilRefused() {
        while (true) {
            String request = "DELETE " + paths.element() + "?force";
            Response response = client().send(request);
            for (int retry = 0; retry < 100 && response.status() == 503; retry++) {
                run(PAUSE);
                response = client().send(request);
            }
            if (response.status() != 204) {
                return response;
            }
            paths.remove();
        }
    }

    void killAndRestart() {
        regions.nodes.kill(0);
        regions.http.startNodes(0);
    }

    /** Runs until the bucket takes at most this many bytes. */
    void awaitBucketBytes(long bytes) {
        long deadlineNanos = regions.cluster.loop.nowNanos() + MAX_REMOVAL_TIME.toNanos();
        while (bucketBytes() > bytes && regions.cluster.loop.nowNanos() < deadlineNanos) {
            run(PAUSE);
        }
        assertThat(bucketBytes()).as("the bytes that the bucket still takes").isLessThanOrEqualTo(bytes);
    }

    /** Advances time, and deletes a key of the other bucket each second. It may have to wait, but not for long. */
    void run(Duration duration) {
        regions.run(duration);
        long startNanos = regions.cluster.loop.nowNanos();
        if (startNanos < nextOtherDeleteNanos || deletedOtherKeys == OTHER_KEYS) {
            return;
        }
        String request = "DELETE /v1/kv/other/k" + deletedOtherKeys++ + "?force";
        Response response = client().send(request);
        while (response.status() == 503
                && regions.cluster.loop.nowNanos() < startNanos + MAX_OTHER_DELETE_TIME.toNanos()) {
            regions.run(PAUSE);
            response = client().send(request);
        }
        assertThat(response.status())
                .as("another bucket's delete: %s", response)
                .isEqualTo(204);
        nextOtherDeleteNanos = startNanos + Duration.ofSeconds(1).toNanos();
    }

    void awaitPutAccepted() {
        regions.http.await(
                "a put is accepted",
                () -> client().send("PUT /v1/kv/other/new value").status(),
                status -> status == 204);
    }
}
