package io.gramme.bench.scale;

import io.gramme.client.AsyncBucket;
import io.gramme.client.Bucket;
import io.gramme.client.Context;
import io.gramme.client.KeyQuery;
import io.gramme.testkit.load.BulkRunner;
import io.gramme.testkit.measure.NodeUsage;
import java.util.List;

/** Lists a bucket of three keys in a cluster with {@code --keys} other keys, and in one with {@code --few}. */
final class ListsScenario {
    private static final List<String> KEYS = List.of("one", "three", "two");

    private ListsScenario() {}

    static void run(BenchmarkRun run) throws InterruptedException {
        NodeUsage.requireDiskSpace(3 * run.dataBytes());
        for (BenchmarkRun.Build build : run.builds) {
            try (MeasuredCluster small = run.cluster(build, 3).start();
                    MeasuredCluster large = run.cluster(build, 3).start()) {
                LatencyComparison comparison = new LatencyComparison(run, build)
                        .add("among " + run.intOption("few") + " keys", prepare(run, small, run.intOption("few")))
                        .add("among " + run.intOption("keys") + " keys", prepare(run, large, run.intOption("keys")));
                comparison.warmUp();
                small.awaitIdle();
                large.awaitIdle();
                comparison.measure();
            }
        }
    }

    /** Writes the listed bucket, and the other keys to two buckets that sort before and after it in the name index. */
    private static LatencyComparison.Operation prepare(BenchmarkRun run, MeasuredCluster cluster, int otherKeyCount) {
        ValueGenerator values = new ValueGenerator(run.intOption("value-bytes"));
        Bucket<String, byte[]> listedBucket = cluster.bucket("small");
        BulkRunner.fill(
                KEYS.size(),
                1,
                key -> listedBucket
                        .async()
                        .put(KEYS.get(key), values.of(key), Context.none(), cluster.toAllReplicas()));
        List<AsyncBucket<String, byte[]>> adjacentBuckets =
                List.of(cluster.bucket("lower").async(), cluster.bucket("upper").async());
        BulkRunner.fill(
                otherKeyCount,
                KeyRange.FILL_CONCURRENCY,
                key -> adjacentBuckets
                        .get(key % 2)
                        .put(ValueGenerator.key(key), values.of(key), Context.none(), cluster.toAllReplicas()));
        return () -> {
            // The stream throws if a page lacks full coverage.
            List<String> keys = listedBucket.allKeys(KeyQuery.all()).toList();
            return () -> {
                if (!keys.stream().sorted().toList().equals(KEYS)) {
                    throw new IllegalStateException("the list returned " + keys + " instead of " + KEYS);
                }
            };
        };
    }
}
