package io.gramme.chaos.system.hosts;

import io.gramme.client.GrammeClient;
import io.gramme.client.Patch;
import io.gramme.testkit.load.BulkRunner;
import io.gramme.testkit.load.Threads;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.IntFunction;
import java.util.stream.IntStream;

/**
 * Changes one document through the SDK, in steps: 16 increments of its counter and one removal of a tag are in flight
 * at a time. Only the SDK retries, so a call that fails also fails its step. Used by one thread.
 */
final class DocumentLoad {
    static final String BUCKET = "posts";
    static final String KEY = "42";
    static final int CONCURRENCY = 16;

    private final GrammeClient client;
    private final AtomicInteger acknowledgedIncrements = new AtomicInteger();
    private final AtomicInteger removedTags = new AtomicInteger();

    DocumentLoad(GrammeClient client) {
        this.client = client;
    }

    /** Returns the tags with a prefix and the numbers from {@code from}, inclusive, to {@code to}, exclusive. */
    static List<String> tags(String prefix, int from, int to) {
        return IntStream.range(from, to).mapToObj(i -> prefix + "-" + i).toList();
    }

    void patch(Patch patch) {
        client.documents(BUCKET).patch(KEY, patch);
    }

    /**
     * Starts a step. The previous one must have ended.
     *
     * @param increments the number of increments, in multiples of {@link #CONCURRENCY}
     * @param removals the number of tags to remove, which continue from {@code old-0}
     * @param minDuration the minimum duration of the step, which is spent in pauses after the calls
     */
    CompletableFuture<Void> start(int increments, int removals, Duration minDuration) {
        List<String> tags = tags("old", removedTags(), removedTags() + removals);
        return CompletableFuture.allOf(
                repeat(increments, CONCURRENCY, minDuration, acknowledgedIncrements, i -> Patch.inc("/views", 1)),
                repeat(removals, 1, minDuration, removedTags, i -> Patch.remove("/tags", tags.get(i))));
    }

    private CompletableFuture<Void> repeat(
            int rounds, int concurrency, Duration minDuration, AtomicInteger successes, IntFunction<Patch> patches) {
        IntFunction<CompletableFuture<?>> operation = i -> Threads.pauseAfter(
                client.documents(BUCKET).async().patch(KEY, patches.apply(i)).thenRun(successes::incrementAndGet),
                minDuration.dividedBy(rounds));
        return Threads.start("patches", () -> BulkRunner.run(rounds * concurrency, concurrency, operation));
    }

    /** Returns the number of acknowledged increments. */
    int acknowledgedIncrements() {
        return acknowledgedIncrements.get();
    }

    /** Returns the number of acknowledged removals. */
    int removedTags() {
        return removedTags.get();
    }
}
