package io.gramme.node.base.runtime.nio;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class ThreadExecutorIT {
    private final CompletableFuture<Throwable> failure = new CompletableFuture<>();

    @Test
    void runsTasksInOrderOnOneDaemonThreadAndFinishesThemBeforeItStops() throws Exception {
        ThreadExecutor executor = new ThreadExecutor("log-writer", 100_000, failure::complete);
        List<Integer> order = Collections.synchronizedList(new ArrayList<>());
        List<Thread> threads = Collections.synchronizedList(new ArrayList<>());
        for (int i = 0; i < 10_000; i++) {
            int task = i;
            executor.execute(() -> {
                order.add(task);
                threads.add(Thread.currentThread());
            });
        }
        assertThat(executor.stop(Duration.ofSeconds(60))).isTrue();
        assertThat(order).isEqualTo(IntStream.range(0, 10_000).boxed().toList());
        assertThat(threads).allMatch(thread -> thread == threads.get(0));
        assertThat(threads.get(0).isDaemon()).isTrue();
        assertThat(threads.get(0).getName()).isEqualTo("log-writer");
    }

    @Test
    void rejectsATaskWhenTheQueueIsFull() throws Exception {
        ThreadExecutor executor = new ThreadExecutor("t", 2, failure::complete);
        CountDownLatch started = new CountDownLatch(1);
        CountDownLatch release = new CountDownLatch(1);
        executor.execute(() -> {
            started.countDown();
            await(release);
        });
        started.await();
        executor.execute(() -> {});
        executor.execute(() -> {});
        assertThatThrownBy(() -> executor.execute(() -> {})).isInstanceOf(RejectedExecutionException.class);
        release.countDown();
        assertThat(executor.stop(Duration.ofSeconds(60))).isTrue();
    }

    @Test
    void aTaskThatThrowsEndsTheThreadAndIsReported() throws Exception {
        ThreadExecutor executor = new ThreadExecutor("t", 10, failure::complete);
        executor.execute(() -> {
            throw new IllegalStateException("boom");
        });
        assertThat(failure.get(60, TimeUnit.SECONDS)).hasMessage("boom");
        assertThat(executor.stop(Duration.ofSeconds(60))).isTrue();
    }

    private static void await(CountDownLatch latch) {
        try {
            latch.await();
        } catch (InterruptedException e) {
            throw new IllegalStateException(e);
        }
    }
}
