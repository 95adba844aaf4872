package io.gramme.testkit.load;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(60)
class LoadTest {
    @Test
    void limitedLoadWaitsForAnOperationToEndAndCountsItsFailure() throws InterruptedException {
        BlockingQueue<CompletableFuture<?>> started = new LinkedBlockingQueue<>();
        CompletableFuture<Void> recovery = new CompletableFuture<>();
        Load load = Load.upToRate(1_000, 2, () -> {
            CompletableFuture<?> operation = recovery.copy();
            started.add(operation);
            return operation;
        });
        try (load) {
            load.start();
            CompletableFuture<?> first = started.take();
            assertThat(started.take()).isNotDone();
            assertThat(started.poll(100, TimeUnit.MILLISECONDS)).isNull();

            first.completeExceptionally(new IllegalStateException("refused"));
            assertThat(started.take()).isNotDone();
            recovery.complete(null);
        }
        assertThat(load.phase().describeErrors()).isEqualTo("FAILED 1 x refused");
    }

    @Test
    void limitedLoadDoesNotExceedItsRate() {
        long startNanos = System.nanoTime();
        Load load = Load.upToRate(100, 2, () -> CompletableFuture.completedFuture(null));
        try (load) {
            load.start();
            while (load.phase().requestCount() < 11) {
                Threads.sleep(1);
            }
        }
        assertThat(TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - startNanos))
                .isGreaterThanOrEqualTo(90);
    }
}
