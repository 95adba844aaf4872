package io.gramme.backup.store.s3;

import io.gramme.common.time.Backoff;
import java.time.Duration;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.function.Supplier;
import software.amazon.awssdk.services.s3.model.S3Exception;

/**
 * Repeats a request after a failure that may pass. Until the service has responded once, a failure of the network gets
 * only a few attempts, because its likely cause is a wrong endpoint.
 */
final class S3Retries {
    private static final int BRIEF_ATTEMPTS = 3;
    private static final Backoff PAUSE_MILLIS = new Backoff(25, 5_000);
    private static final long NOTICE_INTERVAL_MILLIS = 30_000;

    private final long timeoutMillis;
    private final Consumer<RuntimeException> onRetry;
    private final AtomicLong noticeDueMillis = new AtomicLong(nowMillis());
    private volatile boolean hasResponded;

    /** @param onRetry receives, at intervals, a failure that the first attempts have not overcome */
    S3Retries(Duration timeout, Consumer<RuntimeException> onRetry) {
        this.timeoutMillis = timeout.toMillis();
        this.onRetry = onRetry;
    }

    /** For writes, which the agent repeats itself while it reports the failure to the cluster. */
    <T> T briefly(Supplier<T> request) {
        return run(request, false);
    }

    /** For reads, because one that fails makes its caller discard all earlier ones. */
    <T> T untilTimeout(Supplier<T> request) {
        return run(request, true);
    }

    private <T> T run(Supplier<T> request, boolean untilTimeout) {
        long startMillis = nowMillis();
        for (int attempt = 1; ; attempt++) {
            try {
                T response = request.get();
                hasResponded = true;
                return response;
            } catch (RuntimeException e) {
                long leftMillis = timeoutMillis - (nowMillis() - startMillis);
                if (!mayPass(e) || leftMillis <= 0 || (attempt >= BRIEF_ATTEMPTS && !(untilTimeout && hasResponded))) {
                    throw e;
                } else if (attempt >= BRIEF_ATTEMPTS) {
                    notice(e);
                }
                long pauseMillis = PAUSE_MILLIS.delay(attempt - 1);
                try {
                    Thread.sleep(
                            Math.min(leftMillis, ThreadLocalRandom.current().nextLong(pauseMillis / 2, pauseMillis)));
                } catch (InterruptedException interrupt) {
                    Thread.currentThread().interrupt();
                    throw e;
                }
            }
        }
    }

    /** Also notes whether the failure is a response of the service. */
    private boolean mayPass(RuntimeException failure) {
        if (S3Failures.isPermanent(failure) && S3Failures.lacksCode(failure)) {
            return hasResponded;
        } else if (failure instanceof S3Exception || failure instanceof S3Failures.CutResponse) {
            hasResponded = true;
        }
        return !S3Failures.isPermanent(failure);
    }

    private void notice(RuntimeException failure) {
        long dueMillis = noticeDueMillis.get();
        if (nowMillis() >= dueMillis
                && noticeDueMillis.compareAndSet(dueMillis, nowMillis() + NOTICE_INTERVAL_MILLIS)) {
            onRetry.accept(failure);
        }
    }

    private static long nowMillis() {
        return System.nanoTime() / 1_000_000;
    }
}
