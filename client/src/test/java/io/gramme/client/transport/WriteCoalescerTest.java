package io.gramme.client.transport;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;

class WriteCoalescerTest {
    private final List<Runnable> timers = new ArrayList<>();
    private final List<String> written = new ArrayList<>();
    private final WriteCoalescer coalescer = new WriteCoalescer(task -> {
        timers.add(task);
        return () -> timers.remove(task);
    });

    private void wake(int count) {
        for (int i = 0; i < count; i++) {
            coalescer.onCallerWoken();
        }
    }

    private void write(String name) {
        coalescer.runAfterCallers(() -> written.add(name));
    }

    @Test
    void writesAtOnceWhenNoCallerIsWaking() {
        write("a");
        wake(1);
        coalescer.onCallerRunning();
        write("b");
        assertThat(written).containsExactly("a", "b");
        assertThat(timers).isEmpty();
    }

    @Test
    void theLastCallerWritesForAll() {
        wake(2);
        write("a");
        coalescer.onCallerRunning();
        write("b");
        assertThat(written).isEmpty();
        coalescer.onCallerRunning();
        assertThat(written).containsExactly("a", "b");
        assertThat(timers).isEmpty();
    }

    @Test
    void writesEventuallyEvenIfACallerIsAlwaysWaking() {
        wake(1);
        write("a");
        for (int i = 0; i < WriteCoalescer.MAX_AWAITED_CALLERS; i++) {
            assertThat(written).isEmpty();
            wake(1);
            coalescer.onCallerRunning();
        }
        assertThat(written).containsExactly("a");
    }

    @Test
    void callersThatDoNotRunAreWaitedForOnce() {
        wake(3);
        write("a");
        timers.get(0).run();
        write("b");
        assertThat(written).containsExactly("a", "b");
    }

    @Test
    void inAnyOrderEachWriteRunsOnceByTheTimeThatAllCallersRun() {
        SplittableRandom random = new SplittableRandom(1);
        int waking = 0;
        int writes = 0;
        for (int step = 0; step < 100_000; step++) {
            int choice = random.nextInt(20);
            if (choice < 6) {
                waking++;
                coalescer.onCallerWoken();
            } else if (choice < 14 && waking > 0) {
                waking--;
                coalescer.onCallerRunning();
            } else if (choice == 19 && !timers.isEmpty()) {
                timers.get(0).run();
            } else {
                writes++;
                write("");
            }
            assertThat(timers).as("step %s", step).hasSize(written.size() == writes ? 0 : 1);
            if (waking == 0) {
                assertThat(written).as("step %s", step).hasSize(writes);
            }
        }
    }
}
