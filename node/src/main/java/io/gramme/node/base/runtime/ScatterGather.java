package io.gramme.node.base.runtime;

import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Scatter-gather: queries several shards or peers concurrently and continues when all have responded. Each response
 * must arrive exactly once, and all on the same event loop. A peer that may not respond needs a timeout, after which
 * {@code null} can represent its response.
 */
public final class ScatterGather {
    private ScatterGather() {}

    /**
     * Queries each target.
     *
     * @param request receives a target and a callback for its response, which it may call immediately or later
     * @param onAll receives the responses in the order of {@code targets}; called inside this call if there are no
     *     targets
     */
    public static <T, A extends @Nullable Object> void queryEach(
            Collection<T> targets, BiConsumer<T, Consumer<A>> request, Consumer<List<A>> onAll) {
        int count = targets.size();
        if (count == 0) {
            onAll.accept(new ArrayList<>());
            return;
        }
        SortedMap<Integer, A> results = new TreeMap<>();
        int next = 0;
        for (T target : targets) {
            int index = next++;
            request.accept(target, result -> {
                Invariants.check(!results.containsKey(index), "received two responses to one request");
                results.put(index, result);
                if (results.size() == count) {
                    onAll.accept(new ArrayList<>(results.values()));
                }
            });
        }
    }

    /**
     * Evaluates a function on each of several event loops, such as those of all shards.
     *
     * @param query runs on each loop with that loop's index
     * @param callerLoop the loop on which {@code onAll} receives the results, in the order of {@code loops}
     */
    public static <A extends @Nullable Object> void queryLoops(
            List<SerialExecutor> loops, SerialExecutor callerLoop, IntFunction<A> query, Consumer<List<A>> onAll) {
        List<Integer> indexes = IntStream.range(0, loops.size()).boxed().toList();
        ScatterGather.<Integer, A>queryEach(
                indexes,
                (index, onResult) -> loops.get(index).execute(() -> {
                    A value = query.apply(index);
                    callerLoop.execute(() -> onResult.accept(value));
                }),
                onAll);
    }
}
