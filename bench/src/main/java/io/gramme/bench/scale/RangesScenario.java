package io.gramme.bench.scale;

import io.gramme.bench.scale.GrammeTimelines.Entry;
import io.gramme.client.Bucket;
import io.gramme.client.Items;
import io.gramme.client.Range;
import io.gramme.client.SortKeys;
import io.gramme.testkit.load.BulkRunner;
import io.gramme.testkit.measure.NodeUsage;
import java.util.List;
import java.util.Random;
import java.util.stream.LongStream;

/** Compares the time to read a range of 100 items with the time of ten gets. */
final class RangesScenario {
    private static final int LIMIT = 100;
    private static final int GETS = 10;
    /** A collection of {@code --keys} items. */
    private static final String LARGE_KEY = "large";
    /** A collection of {@code --deleted} deleted items, with one range of live items on either side. */
    private static final String EMPTIED_KEY = "emptied";

    private final BenchmarkRun run;
    private final MeasuredCluster cluster;
    private final GrammeTimelines timelines;
    private final ValueGenerator values;
    private final int itemCount;
    private final int deletedCount;
    private final Random random = new Random(1);

    private RangesScenario(BenchmarkRun run, MeasuredCluster cluster) {
        this.run = run;
        this.cluster = cluster;
        this.timelines = new GrammeTimelines(cluster);
        this.values = new ValueGenerator(run.intOption("value-bytes"));
        this.itemCount = run.intOption("keys");
        this.deletedCount = run.intOption("deleted");
    }

    static void run(BenchmarkRun run) throws InterruptedException {
        if (run.intOption("keys") < LIMIT) {
            throw new IllegalArgumentException("--keys must be at least " + LIMIT + ", not " + run.intOption("keys"));
        }
        NodeUsage.requireDiskSpace(3 * (run.dataBytes() + 2 * run.dataBytes(run.intOption("deleted"))));
        for (BenchmarkRun.Build build : run.builds) {
            try (MeasuredCluster cluster = run.cluster(build, 3).start()) {
                new RangesScenario(run, cluster).measure();
            }
        }
    }

    private void measure() throws InterruptedException {
        Bucket<String, byte[]> bucket = cluster.bucket();
        Items<Long, byte[]> large = bucket.items(LARGE_KEY, SortKeys.longs());
        fill(LARGE_KEY, itemCount);
        fill(EMPTIED_KEY, LIMIT + deletedCount + LIMIT);
        long afterDeleted = (long) LIMIT + deletedCount;
        long startNanos = System.nanoTime();
        bucket.items(EMPTIED_KEY, SortKeys.longs()).clear(from(LIMIT).to(afterDeleted, SortKeys.longs()));
        run.report.add(cluster.build, "clear, items per second", deletedCount / BenchmarkRun.secondsSince(startNanos));
        LatencyComparison.Operation pastDeleted = () -> read(EMPTIED_KEY, from(LIMIT), afterDeleted, 1);
        LatencyComparison.Operation pastDeletedInReverse =
                () -> read(EMPTIED_KEY, reverseBelow(afterDeleted), LIMIT - 1, -1);
        LatencyComparison comparison = new LatencyComparison(run, cluster.build)
                .add(GETS + " gets", () -> getRandomItems(large))
                .add("range", this::readForward)
                .add("range in reverse", this::readReverse)
                .add("range behind deleted items", pastDeleted)
                .add("range behind deleted items in reverse", pastDeletedInReverse);
        comparison.once("the first range behind deleted items, before the warm-up", pastDeleted);
        comparison.warmUp();
        cluster.awaitIdle();
        comparison.measure();
    }

    private void fill(String key, int count) {
        BulkRunner.fill(count, KeyRange.FILL_CONCURRENCY, time -> timelines.put(key, time, values.of(time)));
    }

    private Runnable getRandomItems(Items<Long, byte[]> items) {
        long[] times = random.longs(GETS, 0, itemCount).toArray();
        List<Entry> entries = LongStream.of(times)
                .mapToObj(time -> new Entry(time, items.get(time).orElseThrow().value()))
                .toList();
        return () -> entries.forEach(entry -> values.verify(entry.time(), entry.value()));
    }

    private Runnable readForward() {
        long first = random.nextInt(itemCount - LIMIT + 1);
        return read(LARGE_KEY, from(first), first, 1);
    }

    private Runnable readReverse() {
        long first = itemCount - 1L - random.nextInt(itemCount - LIMIT + 1);
        return read(LARGE_KEY, reverseBelow(first + 1), first, -1);
    }

    private static Range from(long time) {
        return Range.all().from(time, SortKeys.longs());
    }

    private static Range reverseBelow(long time) {
        return Range.all().to(time, SortKeys.longs()).reversed();
    }

    private Runnable read(String key, Range range, long expectedFirst, int step) {
        List<Entry> entries = timelines.read(key, range, LIMIT).join();
        return () -> {
            List<Long> times = entries.stream().map(Entry::time).toList();
            List<Long> expected = LongStream.iterate(expectedFirst, time -> time + step)
                    .limit(LIMIT)
                    .boxed()
                    .toList();
            if (!times.equals(expected)) {
                throw new IllegalStateException(
                        range + " of " + key + " returned " + times + " instead of " + expected);
            }
            entries.forEach(entry -> values.verify(entry.time(), entry.value()));
        };
    }
}
