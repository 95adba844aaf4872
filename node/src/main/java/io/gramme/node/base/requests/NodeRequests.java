package io.gramme.node.base.requests;

import io.gramme.node.base.metrics.Staleness;
import io.gramme.node.base.requests.ObjectiveTracker.BucketBudgets;
import io.gramme.node.base.requests.RecentRequests.Bucket;
import io.gramme.node.base.requests.RecentRequests.Top;
import io.gramme.node.base.runtime.Clock;
import io.gramme.node.base.runtime.ScatterGather;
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
 * reported as unresponsive, so that an operator can still see the others. Confined to the control loop, on which all
 * callbacks run.
 */
public final class NodeRequests {
    /** The timeout for a shard's response. */
    static final long TIMEOUT_MILLIS = 500;

    private static final long MONTH_NANOS = TimeUnit.DAYS.toNanos(30);

    private final Clock clock;
    private final Timers timers;
    private final List<SerialExecutor> loops;
    private final List<RecentRequests> shards;
    private final SlowSyncs syncs;
    private final long startNanos;

    /**
     * The combined result of the shards.
     *
     * @param unresponsiveShards the numbers of the shards that did not respond in time
     */
    public record ShardResults<T>(T value, List<Integer> unresponsiveShards) {}

    /**
     * The buckets' performance against their objectives.
     *
     * @param periodNanos the period covered, up to 30 days
     * @param buckets the results by bucket; the empty name stands for all buckets not tracked individually
     */
    public record ObjectiveReport(long periodNanos, Map<Bucket, BucketBudgets> buckets) {}

    /**
     * @param timers the control loop's timers
     * @param loops the shards' event loops, starting with the control loop
     * @param shards each shard's statistics, in the same order
     */
    public NodeRequests(
            Clock clock, Timers timers, List<SerialExecutor> loops, List<RecentRequests> shards, SlowSyncs syncs) {
        this.clock = clock;
        this.timers = timers;
        this.startNanos = clock.monotonicNanos();
        this.loops = List.copyOf(loops);
        this.shards = List.copyOf(shards);
        this.syncs = syncs;
    }

    /** Collects the slowest requests of the last hour, slowest first. */
    public void collectSlowRequests(Consumer<ShardResults<List<SlowRequest>>> onResult) {
        gather(
                RecentRequests::slowRequests,
                parts -> parts.stream()
                        .flatMap(List::stream)
                        .sorted(Comparator.comparingLong(SlowRequest::nanos).reversed())
                        .toList(),
                onResult);
    }

    /** Returns the slowest fsyncs of the last hour, slowest first. */
    public List<SlowSyncs.Sync> slowestSyncs() {
        return syncs.list().stream()
                .sorted(Comparator.comparingLong(SlowSyncs.Sync::nanos).reversed())
                .toList();
    }

    /** Returns how the recent reads compared with their late replies. */
    public Staleness.Reads comparedReads() {
        return shards.stream()
                .map(shard -> shard.comparisons().total(clock.monotonicNanos()))
                .reduce(Staleness.Reads.NONE, Staleness.Reads::plus);
    }

    /** Collects the most requested recent keys. Each key is counted by only one shard. */
    public void collectTopKeys(Consumer<ShardResults<Top<Key>>> onResult) {
        gather(RecentRequests::topKeys, parts -> sum(parts, Counts::mergeDisjoint), onResult);
    }

    /** Collects the most requested recent buckets. */
    public void collectTopBuckets(Consumer<ShardResults<Top<Bucket>>> onResult) {
        gather(RecentRequests::topBuckets, parts -> sum(parts, Counts::plus), onResult);
    }

    /** Collects each bucket's performance against its objectives. */
    public void collectObjectives(Consumer<ShardResults<ObjectiveReport>> onResult) {
        gather(
                RecentRequests::budgets,
                parts -> {
                    Map<Bucket, BucketBudgets> merged = new HashMap<>();
                    parts.forEach(part ->
                            part.forEach((bucket, budgets) -> merged.merge(bucket, budgets, BucketBudgets::plus)));
                    return new ObjectiveReport(Math.min(MONTH_NANOS, clock.monotonicNanos() - startNanos), merged);
                },
                onResult);
    }

    private static <T> Top<T> sum(List<Top<T>> parts, BinaryOperator<Counts<T>> merge) {
        Counts<T> counts = parts.stream().map(Top::counts).reduce(Counts.none(), merge);
        return new Top<>(
                counts, parts.stream().mapToLong(Top::periodNanos).max().orElse(0));
    }

    private <P, T> void gather(
            BiFunction<RecentRequests, Long, P> sampler,
            Function<List<P>, T> combine,
            Consumer<ShardResults<T>> onAll) {
        List<Integer> indexes = IntStream.range(0, shards.size()).boxed().toList();
        ScatterGather.<Integer, Optional<P>>queryEach(
                indexes, (shard, onResult) -> query(shard, sampler, onResult), parts -> {
                    List<Integer> unresponsiveShards = indexes.stream()
                            .filter(shard -> parts.get(shard).isEmpty())
                            .toList();
                    List<P> received = parts.stream().flatMap(Optional::stream).toList();
                    onAll.accept(new ShardResults<>(combine.apply(received), unresponsiveShards));
                });
    }

    private <P> void query(int shard, BiFunction<RecentRequests, Long, P> sampler, Consumer<Optional<P>> onResult) {
        AtomicBoolean completed = new AtomicBoolean();
        Consumer<Optional<P>> completeOnce = result -> {
            if (!completed.getAndSet(true)) {
                onResult.accept(result);
            }
        };
        Timers.Timer timeout = timers.schedule(TIMEOUT_MILLIS, () -> completeOnce.accept(Optional.empty()));
        loops.get(shard).execute(() -> {
            P sample = sampler.apply(shards.get(shard), clock.monotonicNanos());
            loops.get(0).execute(() -> {
                timeout.cancel();
                completeOnce.accept(Optional.of(sample));
            });
        });
    }
}
