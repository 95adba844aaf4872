package io.gramme.node.base.runtime;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;

class WorkerTest {
    private final Deque<Runnable> workerTasks = new ArrayDeque<>();
    private final Deque<Runnable> loopTasks = new ArrayDeque<>();
    private final Worker worker = new Worker(workerTasks::add, loopTasks::add);
    private final List<Supplier<Integer>> outcomes = new ArrayList<>();

    @Test
    void passesAnExceptionToTheEventLoop() {
        worker.run(() -> Integer.parseInt("many"), outcomes::add);
        workerTasks.remove().run();
        assertThat(outcomes).isEmpty();
        loopTasks.remove().run();
        assertThatThrownBy(outcomes.get(0)::get).isInstanceOf(NumberFormatException.class);
    }

    @Test
    void computesOnTheEventLoopWhileTheWorkerQueueIsFull() {
        for (int i = 0; i <= Worker.MAX_PENDING; i++) {
            worker.run(() -> 7, outcomes::add);
        }
        assertThat(workerTasks).hasSize(Worker.MAX_PENDING);
        loopTasks.remove().run();
        loopTasks.remove().run();
        assertThat(outcomes.get(0).get()).isEqualTo(7);
    }
}
