package io.gramme.bench.scale;

import io.gramme.bench.scale.Timelines.Entry;
import io.gramme.client.Bucket;
import io.gramme.client.Items;
import io.gramme.client.Range;
import io.gramme.client.SortKeys;
import io.gramme.testkit.load.Burst;
import io.gramme.testkit.measure.NodeUsage;
import java.util.List;
import java.util.Random;
import java.util.stream.LongStream;

/** Compares the time to read a range of 100 items with the time of ten gets. */
final class RangesScene {
    private static final int LIMIT = 100;
    private static final int GETS = 10;
    /** A collection of {@code --keys} items. */
    private static final String LARGE = "large";
    /** A collection of {@code --deleted} deleted items, with one range of live items on either side. */
    private static final String EMPTIED = "emptied";

    private final Run run;
    private final MeasuredCluster cluster;
    private final GrammeTimelines timelines;
    private final Values values;
    private final int size;
    private final int deleted;
    private final Random random = new Random(1);

    private RangesScene(Run run, MeasuredCluster cluster) {
        this.run = run;
        this.cluster = cluster;
        this.timelines = new GrammeTimelines(cluster);
        this.values = new Values(run.number("value-bytes"));
        this.size = run.number("keys");
        this.deleted = run.number("deleted");
    }

    static void run(Run run) throws InterruptedException {
        if (run.number("keys") < LIMIT) {
            throw new IllegalArgumentException("--keys must be at least " + LIMIT + ", not " + run.number("keys"));
        }
        NodeUsage.requireDiskSpace(3 * (run.dataBytes() + 2 * run.dataBytes(run.number("deleted"))));
        for (Run.Build build : run.builds) {
            try (MeasuredCluster cluster = run.cluster(build, 3).start()) {
                new RangesScene(run, cluster).play();
            }
        }
    }

    private void play() throws InterruptedException {
        Bucket<String, byte[]> bucket = cluster.bucket();
        Items<Long, byte[]> large = bucket.items(LARGE, SortKeys.longs());
        fill(LARGE, size);
        fill(EMPTIED, LIMIT + deleted + LIMIT);
        long afterDeleted = (long) LIMIT + deleted;
        long startNanos = System.nanoTime();
        bucket.items(EMPTIED, SortKeys.longs()).clear(from(LIMIT).to(afterDeleted, SortKeys.longs()));
        run.report.add(cluster.build, "clear, items per second", deleted / Run.secondsSince(startNanos));
        Timings.Operation behindDeleted = () -> read(EMPTIED, from(LIMIT), afterDeleted, 1);
        Timings.Operation behindDeletedInReverse = () -> read(EMPTIED, reverseBelow(afterDeleted), LIMIT - 1, -1);
        Timings timings = new Timings(run, cluster.build)
                .add(GETS + " gets", () -> gets(large))
                .add("range", this::forward)
                .add("range in reverse", this::reverse)
                .add("range behind deleted items", behindDeleted)
                .add("range behind deleted items in reverse", behindDeletedInReverse);
        timings.once("the first range behind deleted items, before the warm-up", behindDeleted);
        timings.warmUp();
        cluster.awaitQuiet();
        timings.measure();
    }

    private void fill(String key, int count) {
        Burst.fill(count, KeyRange.FILL_CONCURRENCY, time -> timelines.put(key, time, values.of(time)));
    }

    private Runnable gets(Items<Long, byte[]> items) {
        long[] times = random.longs(GETS, 0, size).toArray();
        List<Entry> entries = LongStream.of(times)
                .mapToObj(time -> new Entry(time, items.get(time).orElseThrow().value()))
                .toList();
        return () -> entries.forEach(entry -> values.verify(entry.time(), entry.value()));
    }

    private Runnable forward() {
        long first = random.nextInt(size - LIMIT + 1);
        return read(LARGE, from(first), first, 1);
    }

    private Runnable reverse() {
        long first = size - 1L - random.nextInt(size - LIMIT + 1);
        return read(LARGE, reverseBelow(first + 1), first, -1);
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
