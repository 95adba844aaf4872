package io.gramme.client.transport;

import static io.gramme.client.transport.WireFixture.WAIT_LIMIT;
import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class TimerWheelIT {
    private static final int TIMERS = 40_000;

    private final TimerWheel wheel = new TimerWheel("test-timer");

    @AfterEach
    void close() {
        wheel.close();
    }

    /** Many threads schedule and cancel timers with various delays, some longer than one rotation of the wheel. */
    @Test
    void runsEveryTimerNoEarlierThanDueUnlessCancelled() throws Exception {
        CountDownLatch remaining = new CountDownLatch(TIMERS / 2);
        AtomicInteger cancelledRuns = new AtomicInteger();
        AtomicLong minLatenessNanos = new AtomicLong(Long.MAX_VALUE);
        List<Thread> threads = new ArrayList<>();
        for (int t = 0; t < 4; t++) {
            SplittableRandom random = new SplittableRandom(t);
            threads.add(new Thread(() -> {
                for (int i = 0; i < TIMERS / 8; i++) {
                    long delayNanos = random.nextInt(20) == 0 ? 2_100_000_000L : random.nextLong(100_000_000L);
                    long dueNanos = System.nanoTime() + delayNanos;
                    wheel.after(delayNanos, () -> {
                        minLatenessNanos.accumulateAndGet(System.nanoTime() - dueNanos, Math::min);
                        remaining.countDown();
                    });
                    scheduleAndCancel(delayNanos + 1_000_000_000L, cancelledRuns);
                }
            }));
        }
        threads.forEach(Thread::start);
        for (Thread thread : threads) {
            thread.join();
        }
        assertThat(remaining.await(WAIT_LIMIT.toSeconds(), TimeUnit.SECONDS))
                .as("%s remaining", remaining)
                .isTrue();
        assertThat(minLatenessNanos.get()).isNotNegative();
        assertThat(cancelledRuns).hasValue(0);
    }

    /** Counts a run only if the timer was cancelled before it was due, which a descheduled thread may fail to do. */
    private void scheduleAndCancel(long delayNanos, AtomicInteger runs) {
        AtomicBoolean cancelledInTime = new AtomicBoolean();
        long dueNanos = System.nanoTime() + delayNanos;
        Runnable cancel = wheel.after(delayNanos, () -> runs.addAndGet(cancelledInTime.get() ? 1 : 0));
        cancel.run();
        cancelledInTime.set(System.nanoTime() - dueNanos < 0);
    }

    @Test
    void aFailingTaskDoesNotBlockOthers() throws Exception {
        CountDownLatch ran = new CountDownLatch(1);
        wheel.after(0, () -> {
            throw new OutOfMemoryError("as the test wants it");
        });
        wheel.after(Duration.ofMillis(5).toNanos(), ran::countDown);
        assertThat(ran.await(WAIT_LIMIT.toSeconds(), TimeUnit.SECONDS)).isTrue();
    }
}
