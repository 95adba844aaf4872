package io.gramme.client.transport;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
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

    /** Many threads make and cancel timers of all lengths, also of more than a turn of the wheel. */
    @Test
    void eachRunsOnceAndNotEarlyUnlessItIsCancelled() throws Exception {
        CountDownLatch left = new CountDownLatch(TIMERS / 2);
        AtomicInteger cancelledRan = new AtomicInteger();
        AtomicLong earliest = new AtomicLong(Long.MAX_VALUE);
        List<Thread> threads = new ArrayList<>();
        for (int t = 0; t < 4; t++) {
            SplittableRandom random = new SplittableRandom(t);
            threads.add(new Thread(() -> {
                for (int i = 0; i < TIMERS / 8; i++) {
                    long nanos = random.nextInt(20) == 0 ? 2_100_000_000L : random.nextLong(100_000_000L);
                    long due = System.nanoTime() + nanos;
                    wheel.after(nanos, () -> {
                        earliest.accumulateAndGet(System.nanoTime() - due, Math::min);
                        left.countDown();
                    });
                    wheel.after(nanos + 1_000_000_000L, cancelledRan::incrementAndGet)
                            .run();
                }
            }));
        }
        threads.forEach(Thread::start);
        for (Thread thread : threads) {
            thread.join();
        }
        assertThat(left.await(20, TimeUnit.SECONDS)).as("%s left", left).isTrue();
        assertThat(earliest.get()).isNotNegative();
        assertThat(cancelledRan).hasValue(0);
    }

    @Test
    void aTaskThatFailsHoldsUpNoOther() throws Exception {
        CountDownLatch ran = new CountDownLatch(1);
        wheel.after(0, () -> {
            throw new OutOfMemoryError("as the test wants it");
        });
        wheel.after(Duration.ofMillis(5).toNanos(), ran::countDown);
        assertThat(ran.await(10, TimeUnit.SECONDS)).isTrue();
    }
}
