package io.gramme.chaos.swarm;

import io.gramme.chaos.cluster.Cluster;
import io.gramme.chaos.cluster.RunningNode;
import io.gramme.chaos.http.HttpRequest;
import io.gramme.node.base.runtime.Randomness;
import io.gramme.node.store.storage.engine.Engine;
import io.gramme.node.store.terms.IndexSpec;
import io.gramme.ring.FeatureLevel;
import io.gramme.ring.Key;
import io.gramme.ring.Ring;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Indexes one collection before the disks fill up, and then drops the index or its bucket. Every node must free the
 * index's space. No other oracle tracks the bucket.
 */
final class IndexedDrop {
    private static final String BUCKET = "indexed-drop";
    private static final String INDEX_PATH = "/v1/indexes/" + BUCKET + "/tags";
    private static final int ITEMS = 30;
    private static final String VALUE =
            "{\"tags\":" + IntStream.range(0, 100).boxed().toList() + "}";
    private static final Duration TIMEOUT = Duration.ofSeconds(90);
    private static final Duration PAUSE = Duration.ofMillis(50);

    private final RunContext run;
    private final Cluster cluster;
    private final Randomness random;
    private @Nullable RunningNode coordinator;

    IndexedDrop(RunContext run) {
        this.run = run;
        this.cluster = run.cluster;
        this.random = run.simulation.fork("indexed drop");
    }

    static boolean owns(Key key) {
        return Arrays.equals(key.bucket(), BUCKET.getBytes(StandardCharsets.UTF_8));
    }

    /** Call while all members run. */
    void write() {
        Ring ring = cluster.newestRing();
        List<Integer> members = LivenessCheck.servingMembers(cluster);
        if (ring == null || members.isEmpty() || !ring.level().allows(FeatureLevel.TENANTS)) {
            return;
        }
        RunningNode node = cluster.node(members.get(random.nextInt(members.size())));
        send(node, "PUT", INDEX_PATH, "{\"fields\":[\"/tags\"]}");
        coordinator = node;
        for (int item = 0; item < ITEMS; item++) {
            // A long name makes the entries much larger than the value.
            String name = IntStream.range(0, 12)
                    .mapToObj(i -> Long.toHexString(random.nextLong()))
                    .reduce("", String::concat);
            send(node, "PUT", "/v1/items/" + BUCKET + "/c/" + name, VALUE);
        }
    }

    /** Does nothing unless {@link #write} has begun. */
    void dropAndCheck() {
        RunningNode node = coordinator;
        if (node == null || !cluster.running().contains(node)) {
            return;
        }
        IndexSpec index = node.node().indexes(0).get(BUCKET.getBytes(StandardCharsets.UTF_8), "tags");
        boolean isDropped = random.nextInt(2) == 0 ? send(node, "DELETE", INDEX_PATH, "") : dropBucket(node);
        if (index != null && isDropped) {
            awaitDiscarded(index);
        }
        dropBucket(node);
    }

    private boolean dropBucket(RunningNode node) {
        return send(node, "PATCH", "/v1/buckets/" + BUCKET, "{\"state\":\"closed\"}")
                && send(node, "PATCH", "/v1/buckets/" + BUCKET, "{\"state\":\"dropped\"}");
    }

    /** Returns whether the request succeeded. */
    private boolean send(RunningNode node, String method, String path, String body) {
        int[] status = {0};
        HttpRequest request = new HttpRequest(method, path, "", Map.of(), body);
        node.loops().get(0).execute(() -> request.deliverTo(node, (code, response) -> status[0] = code));
        run.loop.runUntil(Duration.ofSeconds(10), PAUSE, () -> status[0] != 0);
        return status[0] / 100 == 2;
    }

    private void awaitDiscarded(IndexSpec index) {
        if (!run.loop.runUntil(TIMEOUT, PAUSE, () -> holders(index).isEmpty())) {
            run.oracle.reportProblem("a dropped index still takes space after " + TIMEOUT + ": " + holders(index));
        }
    }

    /** A damaged index is not merged until the next start rebuilds it. */
    private List<String> holders(IndexSpec index) {
        return LivenessCheck.servingMembers(cluster).stream()
                .filter(machine -> !run.faults.disks().isDamaged(machine))
                .map(cluster::node)
                .filter(node -> termBytes(node, index) > 0)
                .map(node -> node.machine() + " has " + termBytes(node, index) + " bytes")
                .toList();
    }

    private static long termBytes(RunningNode node, IndexSpec index) {
        Engine engine = node.inspector().engine();
        return engine == null ? 0 : engine.termBytes(index.id());
    }
}
