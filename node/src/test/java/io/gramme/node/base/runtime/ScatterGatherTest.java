package io.gramme.node.base.runtime;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;

class ScatterGatherTest {
    private final List<List<String>> results = new ArrayList<>();
    private final Map<String, Consumer<String>> callbacks = new HashMap<>();

    @Test
    void completesOnceAfterTheLastReplyInRequestOrder() {
        ScatterGather.<String, String>queryEach(List.of("a", "b", "c"), callbacks::put, results::add);
        callbacks.get("c").accept("C");
        callbacks.get("a").accept(null);
        assertThat(results).isEmpty();
        callbacks.get("b").accept("B");
        assertThat(results).hasSize(1);
        assertThat(results.get(0)).containsExactly(null, "B", "C");
    }

    @Test
    void acceptsSynchronousReplies() {
        ScatterGather.<String, String>queryEach(
                List.of("a", "b"), (target, reply) -> reply.accept(target + target), results::add);
        assertThat(results).containsExactly(List.of("aa", "bb"));
    }

    @Test
    void completesAtOnceWithoutTargets() {
        ScatterGather.<String, String>queryEach(List.of(), callbacks::put, results::add);
        assertThat(results).containsExactly(List.of());
    }

    @Test
    void refusesASecondReplyFromTheSameTarget() {
        ScatterGather.<String, String>queryEach(List.of("a", "b"), callbacks::put, results::add);
        callbacks.get("a").accept("A");
        assertThatThrownBy(() -> callbacks.get("a").accept("again")).isInstanceOf(Invariants.BrokenInvariant.class);
        assertThat(results).isEmpty();
    }

    @Test
    void queriesEachLoopAndCompletesOnTheCallersLoop() {
        Deque<Runnable> first = new ArrayDeque<>();
        Deque<Runnable> second = new ArrayDeque<>();
        Deque<Runnable> callerLoop = new ArrayDeque<>();
        ScatterGather.queryLoops(
                List.of(first::add, second::add), callerLoop::add, index -> "shard " + index, results::add);
        second.remove().run();
        first.remove().run();
        assertThat(results).isEmpty();
        assertThat(callerLoop).hasSize(2);
        callerLoop.forEach(Runnable::run);
        assertThat(results).containsExactly(List.of("shard 0", "shard 1"));
    }
}
