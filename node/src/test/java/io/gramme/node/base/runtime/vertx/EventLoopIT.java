package io.gramme.node.base.runtime.vertx;

import static org.assertj.core.api.Assertions.assertThat;

import io.gramme.node.base.runtime.Timers.Timer;
import io.vertx.core.Context;
import io.vertx.core.Vertx;
import io.vertx.core.VertxOptions;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class EventLoopIT {
    private final Vertx vertx = Vertx.vertx(new VertxOptions().setEventLoopPoolSize(2));
    private final CompletableFuture<Throwable> failure = new CompletableFuture<>();
    private final EventLoop loop = new EventLoop(vertx.getOrCreateContext(), failure::complete);

    @AfterEach
    void stop() throws Exception {
        vertx.close().toCompletionStage().toCompletableFuture().get(60, TimeUnit.SECONDS);
    }

    /** A thread that outlives the loop must not fail because of tasks that it submits to the loop. */
    @Test
    void tasksOfAnEndedLoopNeverRun() throws Exception {
        Vertx closedVertx = Vertx.vertx(new VertxOptions().setEventLoopPoolSize(1));
        EventLoop closedLoop = new EventLoop(closedVertx.getOrCreateContext(), failure::complete);
        closedVertx.close().toCompletionStage().toCompletableFuture().get(60, TimeUnit.SECONDS);
        List<String> ran = new ArrayList<>();
        closedLoop.execute(() -> ran.add("a task"));
        closedLoop.schedule(1, () -> ran.add("a timer"));
        assertThat(ran).isEmpty();
        assertThat(failure).isNotDone();
    }

    @Test
    void runsTasksInOrderOnOneThread() throws Exception {
        List<Integer> order = new ArrayList<>();
        List<Thread> threads = new ArrayList<>();
        CompletableFuture<Void> done = new CompletableFuture<>();
        for (int i = 0; i < 1000; i++) {
            int task = i;
            loop.execute(() -> {
                order.add(task);
                threads.add(Thread.currentThread());
            });
        }
        loop.execute(() -> done.complete(null));
        done.get(60, TimeUnit.SECONDS);
        assertThat(order).hasSize(1000).isSorted();
        assertThat(threads).allMatch(thread -> thread == threads.get(0));
    }

    @Test
    void timersFireOnTheLoopNotBeforeTheirTime() throws Exception {
        CompletableFuture<Context> timerContext = new CompletableFuture<>();
        CompletableFuture<Long> elapsedNanos = new CompletableFuture<>();
        loop.schedule(5, () -> timerContext.complete(Vertx.currentContext()));
        loop.execute(() -> {
            long startNanos = System.nanoTime();
            loop.schedule(20, () -> elapsedNanos.complete(System.nanoTime() - startNanos));
        });
        CompletableFuture<Context> context = new CompletableFuture<>();
        loop.execute(() -> context.complete(Vertx.currentContext()));
        assertThat(timerContext.get(60, TimeUnit.SECONDS)).isSameAs(context.get(60, TimeUnit.SECONDS));
        assertThat(elapsedNanos.get(60, TimeUnit.SECONDS)).isGreaterThanOrEqualTo(20_000_000);
    }

    @Test
    void cancelledTimersDoNotFire() throws Exception {
        List<String> fired = new ArrayList<>();
        CompletableFuture<Void> done = new CompletableFuture<>();
        loop.execute(() -> {
            Timer delayed = loop.schedule(1, () -> fired.add("armed"));
            Timer immediate = loop.schedule(0, () -> fired.add("next turn"));
            delayed.cancel();
            immediate.cancel();
            loop.schedule(10, () -> done.complete(null));
        });
        done.get(60, TimeUnit.SECONDS);
        assertThat(fired).isEmpty();
    }

    @Test
    void reportsATaskThatThrows() throws Exception {
        loop.schedule(1, () -> {
            throw new IllegalStateException("boom");
        });
        assertThat(failure.get(60, TimeUnit.SECONDS)).hasMessage("boom");
    }
}
