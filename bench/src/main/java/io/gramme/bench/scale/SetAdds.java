package io.gramme.bench.scale;

import io.gramme.client.AsyncSets;
import io.gramme.client.GrammeClient;
import io.gramme.testkit.load.Burst;
import io.gramme.testkit.load.Load;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.LongStream;
import java.util.stream.Stream;

/** Adds new elements to some sets of 1,000 elements in turn. Thread-safe. */
final class SetAdds implements Load.Workload {
    private static final int ELEMENTS = 1_000;
    private static final int MAX_OPERATIONS_PER_PATCH = 1_000;
    private static final int PREPARATION_CONCURRENCY = 8;
    private static final List<String> INITIAL =
            LongStream.range(0, ELEMENTS).mapToObj(Values::key).toList();

    private final AsyncSets<String, String> sets;
    private final Tally tally;
    /** For each set, the acknowledged elements since the last {@link #verifyAndRestore}. */
    private final List<Set<String>> added;

    private final Set<String> unknown = ConcurrentHashMap.newKeySet();
    private final AtomicLong numbers = new AtomicLong(ELEMENTS);

    /** Creates the sets by adding their elements, because an array that is put is stored as one value. */
    SetAdds(GrammeClient client, Tally tally, int count) {
        this.sets = client.sets(DocumentsScene.BUCKET).async();
        this.tally = tally;
        this.added = Stream.<Set<String>>generate(ConcurrentHashMap::newKeySet)
                .limit(count)
                .toList();
        Burst.fill(count, PREPARATION_CONCURRENCY, index -> sets.addAll(key(index), INITIAL));
    }

    private static String key(int index) {
        return "set-" + Values.key(index);
    }

    @Override
    public CompletableFuture<?> next() {
        long number = numbers.getAndIncrement();
        int index = (int) (number % added.size());
        String element = Values.key(number);
        return tally.change(sets.add(key(index), element)).whenComplete((result, failure) -> {
            if (failure == null) {
                added.get(index).add(element);
            } else if (tally.isUnknown(failure)) {
                unknown.add(element);
            }
        });
    }

    /**
     * Throws unless each changed set has exactly its initial and its added elements, apart from those of unknown outcome.
     * Then removes the added elements, so that the sets do not grow from turn to turn. Call it while no add is in flight.
     */
    void verifyAndRestore() {
        Burst.run(
                added.size(),
                PREPARATION_CONCURRENCY,
                index -> added.get(index).isEmpty()
                        ? CompletableFuture.completedFuture(null)
                        : verify(index).thenCompose(verified -> restore(index)));
        tally.requireNoWrongResult("Gramme");
    }

    private CompletableFuture<?> verify(int index) {
        return sets.get(key(index)).thenAccept(found -> {
            Set<String> read = new HashSet<>(found);
            read.removeAll(unknown);
            Set<String> expected = new HashSet<>(INITIAL);
            expected.addAll(added.get(index));
            if (!read.equals(expected)) {
                long missing = expected.stream()
                        .filter(element -> !read.contains(element))
                        .count();
                tally.wrong(key(index) + " lacks " + missing + " of its " + expected.size() + " elements, and has "
                        + (read.size() - expected.size() + missing) + " others");
            }
        });
    }

    private CompletableFuture<?> restore(int index) {
        Set<String> left = added.get(index);
        if (left.isEmpty()) {
            return CompletableFuture.completedFuture(null);
        }
        List<String> some = left.stream().limit(MAX_OPERATIONS_PER_PATCH).toList();
        some.forEach(left::remove);
        return sets.removeAll(key(index), some).thenCompose(removed -> restore(index));
    }
}
