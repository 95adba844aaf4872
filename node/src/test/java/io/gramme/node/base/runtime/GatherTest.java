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
    private final List<List<String>> heard = new ArrayList<>();
    private final Map<String, Consumer<String>> asked = new HashMap<>();

    @Test
    void goesOnOnceWhenTheLastHasAnsweredAndKeepsTheOrderOfThoseAsked() {
        Gather.<String, String>each(List.of("a", "b", "c"), asked::put, heard::add);
        asked.get("c").accept("C");
        asked.get("a").accept(null);
        assertThat(heard).isEmpty();
        asked.get("b").accept("B");
        assertThat(heard).hasSize(1);
        assertThat(heard.get(0)).containsExactly(null, "B", "C");
    }

    @Test
    void takesAnswersThatComeInsideTheCall() {
        Gather.<String, String>each(List.of("a", "b"), (one, answer) -> answer.accept(one + one), heard::add);
        assertThat(heard).containsExactly(List.of("aa", "bb"));
    }

    @Test
    void goesOnAtOnceWhenNobodyIsAsked() {
        Gather.<String, String>each(List.of(), asked::put, heard::add);
        assertThat(heard).containsExactly(List.of());
    }

    @Test
    void refusesASecondAnswerInsteadOfCountingItForAnother() {
        Gather.<String, String>each(List.of("a", "b"), asked::put, heard::add);
        asked.get("a").accept("A");
        assertThatThrownBy(() -> asked.get("a").accept("again")).isInstanceOf(Invariants.BrokenInvariant.class);
        assertThat(heard).isEmpty();
    }

    @Test
    void asksOnEachLoopAndGoesOnAtHome() {
        Deque<Runnable> first = new ArrayDeque<>();
        Deque<Runnable> second = new ArrayDeque<>();
        Deque<Runnable> home = new ArrayDeque<>();
        Gather.onLoops(List.of(first::add, second::add), home::add, index -> "shard " + index, heard::add);
        second.remove().run();
        first.remove().run();
        assertThat(heard).isEmpty();
        assertThat(home).hasSize(2);
        home.forEach(Runnable::run);
        assertThat(heard).containsExactly(List.of("shard 0", "shard 1"));
    }
}
