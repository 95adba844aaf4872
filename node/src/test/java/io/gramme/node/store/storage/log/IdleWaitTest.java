package io.gramme.node.store.storage.log;

import static org.assertj.core.api.Assertions.assertThat;

import io.gramme.node.base.runtime.Clock;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import org.junit.jupiter.api.Test;

class IdleWaitTest {
    private static final long BUSY_TURN_NANOS = 1_000_000;

    private final Queue<Runnable> tasks = new ArrayDeque<>();
    private final List<Long> runs = new ArrayList<>();
    private long nowNanos;
    private final Clock clock = new Clock() {
        @Override
        public long wallMillis() {
            return 0;
        }

        @Override
        public long monotonicNanos() {
            return nowNanos;
        }
    };
    private final IdleWait wait = new IdleWait(tasks::add, clock, () -> runs.add(nowNanos));

    private void runLoop(int busyTurns) {
        for (int turn = 0; !tasks.isEmpty(); turn++) {
            tasks.remove().run();
            nowNanos += turn < busyTurns ? BUSY_TURN_NANOS : 0;
        }
    }

    @Test
    void idleLoopRunsTheTaskWithoutDelayAndOnce() {
        wait.start();
        wait.start();
        runLoop(0);

        assertThat(runs).containsExactly(0L);
    }

    @Test
    void busyLoopRunsTheTaskWhenItsWorkEnds() {
        wait.start();
        runLoop(3);

        assertThat(runs).containsExactly(3 * BUSY_TURN_NANOS);
    }

    @Test
    void loopThatStaysBusyRunsTheTaskAtTheLimit() {
        wait.start();
        runLoop(100);

        assertThat(runs).containsExactly(IdleWait.MAX_WAIT_NANOS);
    }
}
