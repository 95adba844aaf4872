package io.gramme.node.base.background;

import static org.assertj.core.api.Assertions.assertThat;

import io.gramme.node.base.background.Task.State;
import io.gramme.node.base.runtime.sim.SimClock;
import io.gramme.node.base.runtime.sim.SimLoop;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class TasksTest {
    private final SimLoop loop = new SimLoop();
    private final Tasks tasks = new Tasks(new SimClock(loop), "ab12");
    private final List<String> cancelRequests = new ArrayList<>();

    private Task begin() {
        return tasks.start(new Task.Start("snapshot", "s1", () -> cancelRequests.add("asked")));
    }

    @Test
    void reportsItsRateAndEstimatedCompletion() {
        Task task = begin();
        loop.runFor(Duration.ofSeconds(10));
        task.setProgress("bytes", 250, 1_000);
        assertThat(task.unitsPerSecond()).isEqualTo(25.0);
        assertThat(task.etaSeconds()).isEqualTo(30);
        task.markDone("taken");
        loop.runFor(Duration.ofSeconds(10));
        assertThat(task.unitsPerSecond()).as("frozen at the end").isEqualTo(25.0);
        assertThat(task.etaSeconds()).isNegative();
        assertThat(task.endedMillis()).isEqualTo(task.startedMillis() + 10_000);
    }

    @Test
    void isCancelledOnceAndNeverAfterItsEnd() {
        Task task = begin();
        assertThat(task.cancel()).isTrue();
        assertThat(task.cancel()).isTrue();
        assertThat(cancelRequests).containsExactly("asked");
        task.markCancelled("stopped at file 3");
        task.markDone("too late");
        assertThat(task.state()).isEqualTo(State.CANCELLED);
        Task finished = begin();
        finished.markFailed("no room");
        assertThat(finished.cancel()).isFalse();
        assertThat(cancelRequests).hasSize(1);
    }

    @Test
    void evictsTheOldestFinishedTaskAndRefusesIfAllAreRunning() {
        List<Task> all = new ArrayList<>();
        for (int i = 0; i < Tasks.MAX_TASKS; i++) {
            all.add(begin());
        }
        assertThat(begin()).isNull();
        all.get(7).markDone("over");
        all.get(9).markDone("over");
        assertThat(begin()).isNotNull();
        assertThat(tasks.find(all.get(7).id())).isNull();
        assertThat(tasks.find(all.get(9).id())).isNotNull();
        assertThat(tasks.all()).hasSize(Tasks.MAX_TASKS).doesNotHaveDuplicates();
    }
}
