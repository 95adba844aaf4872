package io.gramme.bench.scale;

import io.gramme.client.AsyncBucket;
import io.gramme.client.Bucket;
import io.gramme.client.Context;
import io.gramme.client.KeyQuery;
import io.gramme.testkit.load.Burst;
import io.gramme.testkit.measure.NodeUsage;
import java.util.List;

/** Lists a bucket of three keys in a cluster with {@code --keys} other keys, and in one with {@code --few}. */
final class ListsScene {
    private static final List<String> KEYS = List.of("one", "three", "two");

    private ListsScene() {}

    static void run(Run run) throws InterruptedException {
        NodeUsage.requireDiskSpace(3 * run.dataBytes());
        for (Run.Build build : run.builds) {
            try (MeasuredCluster small = run.cluster(build, 3).start();
                    MeasuredCluster large = run.cluster(build, 3).start()) {
                Timings timings = new Timings(run, build)
                        .add("among " + run.number("few") + " keys", prepare(run, small, run.number("few")))
                        .add("among " + run.number("keys") + " keys", prepare(run, large, run.number("keys")));
                timings.warmUp();
                small.awaitQuiet();
                large.awaitQuiet();
                timings.measure();
            }
        }
    }

    /** Writes the listed bucket, and the other keys to two buckets that sort before and after it in the name index. */
    private static Timings.Operation prepare(Run run, MeasuredCluster cluster, int others) {
        Values values = new Values(run.number("value-bytes"));
        Bucket<String, byte[]> listed = cluster.bucket("small");
        Burst.fill(
                KEYS.size(),
                1,
                key -> listed.async().put(KEYS.get(key), values.of(key), Context.none(), cluster.toAllReplicas()));
        List<AsyncBucket<String, byte[]>> neighbours =
                List.of(cluster.bucket("lower").async(), cluster.bucket("upper").async());
        Burst.fill(
                others,
                KeyRange.FILL_CONCURRENCY,
                key -> neighbours
                        .get(key % 2)
                        .put(Values.key(key), values.of(key), Context.none(), cluster.toAllReplicas()));
        return () -> {
            // The stream throws if a page lacks full coverage.
            List<String> keys = listed.allKeys(KeyQuery.all()).toList();
            return () -> {
                if (!keys.stream().sorted().toList().equals(KEYS)) {
                    throw new IllegalStateException("the list returned " + keys + " instead of " + KEYS);
                }
            };
        };
    }
}
