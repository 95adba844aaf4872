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

class GatherTest {
    private final List<List<String>> results = new ArrayList<>();
    private final Map<String, Consumer<String>> asked = new HashMap<>();

    @Test
    void completesOnceAfterTheLastReplyInRequestOrder() {
        Gather.<String, String>each(List.of("a", "b", "c"), asked::put, results::add);
        asked.get("c").accept("C");
        asked.get("a").accept(null);
        assertThat(results).isEmpty();
        asked.get("b").accept("B");
        assertThat(results).hasSize(1);
        assertThat(results.get(0)).containsExactly(null, "B", "C");
    }

    @Test
    void acceptsSynchronousReplies() {
        Gather.<String, String>each(List.of("a", "b"), (one, reply) -> reply.accept(one + one), results::add);
        assertThat(results).containsExactly(List.of("aa", "bb"));
    }

    @Test
    void completesAtOnceWithoutTargets() {
        Gather.<String, String>each(List.of(), asked::put, results::add);
        assertThat(results).containsExactly(List.of());
    }

    @Test
    void refusesASecondReplyFromTheSameTarget() {
        Gather.<String, String>each(List.of("a", "b"), asked::put, results::add);
        asked.get("a").accept("A");
        assertThatThrownBy(() -> asked.get("a").accept("again")).isInstanceOf(Invariants.BrokenInvariant.class);
        assertThat(results).isEmpty();
    }

    @Test
    void queriesEachLoopAndCompletesOnTheCallers() {
        Deque<Runnable> first = new ArrayDeque<>();
        Deque<Runnable> second = new ArrayDeque<>();
        Deque<Runnable> home = new ArrayDeque<>();
        Gather.onLoops(List.of(first::add, second::add), home::add, index -> "shard " + index, results::add);
        second.remove().run();
        first.remove().run();
        assertThat(results).isEmpty();
        assertThat(home).hasSize(2);
        home.forEach(Runnable::run);
        assertThat(results).containsExactly(List.of("shard 0", "shard 1"));
    }
}
