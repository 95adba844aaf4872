package io.gramme.node.base.requests;

import io.gramme.node.base.requests.ObjectiveTracker.BucketBudgets;
import io.gramme.node.base.requests.RecentRequests.Bucket;
import io.gramme.node.base.requests.RecentRequests.Top;
import io.gramme.node.base.runtime.Clock;
import io.gramme.node.base.runtime.Gather;
import io.gramme.node.base.runtime.SerialExecutor;
import io.gramme.node.base.runtime.Timers;
import io.gramme.ring.Key;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BiFunction;
import java.util.function.BinaryOperator;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.IntStream;

/**
 * Aggregates the request statistics of all shards. A shard whose event loop is stalled is skipped after a timeout and
 * reported as silent, so that an operator can still see the others. Confined to the control loop, on which all
 * callbacks run.
 */
public final class NodeRequests {
    /** The timeout for a shard's response. */
    static final long TIMEOUT_MILLIS = 500;

    private static final long MONTH = TimeUnit.DAYS.toNanos(30);

    private final Clock clock;
    private final Timers timers;
    private final List<SerialExecutor> loops;
    private final List<RecentRequests> shards;
    private final SlowSyncs syncs;
    private final long sinceNanos;

    /**
     * The combined result of the shards.
     *
     * @param silent the numbers of the shards that did not respond in time
     */
    public record ShardResults<T>(T value, List<Integer> silent) {}

    /**
     * The buckets' performance against their objectives.
     *
     * @param nanos the period covered, up to 30 days
     * @param buckets the results by bucket; the empty name stands for all buckets not tracked individually
     */
    public record Served(long nanos, Map<Bucket, BucketBudgets> buckets) {}

    /**
     * @param timers the control loop's timers
     * @param loops the shards' event loops, starting with the control loop
     * @param shards each shard's statistics, in the same order
     */
    public NodeRequests(
            Clock clock, Timers timers, List<SerialExecutor> loops, List<RecentRequests> shards, SlowSyncs syncs) {
        this.clock = clock;
        this.timers = timers;
        this.sinceNanos = clock.monotonicNanos();
        this.loops = List.copyOf(loops);
        this.shards = List.copyOf(shards);
        this.syncs = syncs;
    }

    /** Collects the slowest requests of the last hour, slowest first. */
    public void slow(Consumer<ShardResults<List<SlowRequest>>> onSlow) {
        gather(
                RecentRequests::slow,
                parts -> parts.stream()
                        .flatMap(List::stream)
                        .sorted(Comparator.comparingLong(SlowRequest::nanos).reversed())
                        .toList(),
                onSlow);
    }

    /** Returns the slowest fsyncs of the last hour, slowest first. */
    public List<SlowSyncs.Sync> syncs() {
        return syncs.list().stream()
                .sorted(Comparator.comparingLong(SlowSyncs.Sync::nanos).reversed())
                .toList();
    }

    /** Collects the most requested recent keys. Each key is counted by only one shard. */
    public void keys(Consumer<ShardResults<Top<Key>>> onKeys) {
        gather(RecentRequests::keys, parts -> sum(parts, Counts::mergeDisjoint), onKeys);
    }

    /** Collects the most requested recent buckets. */
    public void buckets(Consumer<ShardResults<Top<Bucket>>> onBuckets) {
        gather(RecentRequests::buckets, parts -> sum(parts, Counts::plus), onBuckets);
    }

    /** Collects each bucket's performance against its objectives. */
    public void served(Consumer<ShardResults<Served>> onServed) {
        gather(
                RecentRequests::budgets,
                parts -> {
                    Map<Bucket, BucketBudgets> all = new HashMap<>();
                    parts.forEach(
                            part -> part.forEach((bucket, budgets) -> all.merge(bucket, budgets, BucketBudgets::plus)));
                    return new Served(Math.min(MONTH, clock.monotonicNanos() - sinceNanos), all);
                },
                onServed);
    }

    private static <T> Top<T> sum(List<Top<T>> parts, BinaryOperator<Counts<T>> plus) {
        Counts<T> counts = parts.stream().map(Top::counts).reduce(Counts.none(), plus);
        return new Top<>(counts, parts.stream().mapToLong(Top::nanos).max().orElse(0));
    }

    private <P, T> void gather(
            BiFunction<RecentRequests, Long, P> part, Function<List<P>, T> together, Consumer<ShardResults<T>> onAll) {
        List<Integer> numbers = IntStream.range(0, shards.size()).boxed().toList();
        Gather.<Integer, Optional<P>>each(numbers, (shard, answer) -> query(shard, part, answer), parts -> {
            List<Integer> silent =
                    numbers.stream().filter(shard -> parts.get(shard).isEmpty()).toList();
            List<P> received = parts.stream().flatMap(Optional::stream).toList();
            onAll.accept(new ShardResults<>(together.apply(received), silent));
        });
    }

    private <P> void query(int shard, BiFunction<RecentRequests, Long, P> part, Consumer<Optional<P>> answer) {
        AtomicBoolean completed = new AtomicBoolean();
        Consumer<Optional<P>> once = result -> {
            if (!completed.getAndSet(true)) {
                answer.accept(result);
            }
        };
        Timers.Timer late = timers.schedule(TIMEOUT_MILLIS, () -> once.accept(Optional.empty()));
        loops.get(shard).execute(() -> {
            P own = part.apply(shards.get(shard), clock.monotonicNanos());
            loops.get(0).execute(() -> {
                late.cancel();
                once.accept(Optional.of(own));
            });
        });
    }
}
