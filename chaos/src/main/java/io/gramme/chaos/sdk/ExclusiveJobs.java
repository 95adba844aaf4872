package io.gramme.chaos.sdk;

import io.gramme.chaos.reach.CoverageEvent;
import io.gramme.client.Batch;
import io.gramme.client.GrammeClient;
import io.gramme.client.Lease;
import io.gramme.node.base.runtime.Randomness;
import io.gramme.node.base.runtime.sim.SimLoop;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Runs jobs under one lock. No two leases may be valid at once, each token must exceed the previous one, and after
 * healing every waiter must get its turn and keep its lease. The clients' clocks are exact, and the first two
 * guarantees hold even if the nodes' wall clocks jump.
 *
 * <p>Each worker has its own client, so that a holder can be disconnected while the others wait for its lease to end.
 */
final class ExclusiveJobs implements Application {
    private static final String LOCK = "job";
    private static final int WORKERS = 4;
    private static final int MAX_WAIT_MILLIS = 8_000;
    private static final int CANCEL_WITHIN_NANOS = 300_000_000;
    /** Exceeds the longest TTL and the three seconds for which the cluster keeps a lease beyond it. */
    private static final Duration DISCONNECTION = Duration.ofSeconds(6);

    private static final int FINAL_WAITERS = 3;
    private static final Duration FINAL_TTL = Duration.ofSeconds(2);
    private static final Duration FINAL_HOLD = FINAL_TTL.plusMillis(100);
    private static final Duration FINAL_WAIT = Duration.ofMinutes(1);

    private final SdkCalls calls;
    private final SimLoop loop;
    private final Function<Randomness, SdkClients.Connected> connector;
    private final List<SdkClients.Connected> idleWorkers = new ArrayList<>();
    private int workerCount;
    private @Nullable Lease latestLease;

    /** @param connector creates a client on a network of its own */
    ExclusiveJobs(SdkCalls calls, SimLoop loop, Function<Randomness, SdkClients.Connected> connector) {
        this.calls = calls;
        this.loop = loop;
        this.connector = connector;
    }

    @Override
    public void startCall(GrammeClient client, @Nullable Batch batch, Randomness random) {
        while (workerCount < WORKERS) {
            idleWorkers.add(connector.apply(random.fork("worker " + workerCount++)));
        }
        if (!idleWorkers.isEmpty()) {
            startJob(idleWorkers.remove(random.nextInt(idleWorkers.size())), random.fork("job " + random.nextLong()));
        }
    }

    private void startJob(SdkClients.Connected worker, Randomness random) {
        Duration ttl = Duration.ofMillis(1_000L + random.nextInt(1_000));
        Duration wait = Duration.ofMillis(random.nextInt(6) == 0 ? 0 : random.nextInt(MAX_WAIT_MILLIS));
        CompletableFuture<Lease> acquisition = acquire(worker.client(), ttl, wait);
        if (random.nextInt(6) == 0) {
            loop.schedule(random.nextInt(CANCEL_WITHIN_NANOS), "client", () -> acquisition.cancel(false));
        }
        CompletableFuture<Boolean> job = acquisition
                .thenCompose(lease -> work(worker, lease, ttl, random))
                .exceptionallyCompose(failure -> acquisition.isCancelled()
                        ? CompletableFuture.completedFuture(false)
                        : CompletableFuture.failedFuture(failure));
        calls.track(job, wasHeld -> idleWorkers.add(worker), failure -> idleWorkers.add(worker));
    }

    /** Most jobs are short. Some need renewals, and some lose their network until the lock has expired. */
    private CompletableFuture<Boolean> work(SdkClients.Connected worker, Lease lease, Duration ttl, Randomness random) {
        onGranted(lease);
        lease.onLost(() -> calls.count(CoverageEvent.SDK_LEASE_LOST));
        Duration duration = switch (random.nextInt(12)) {
            case 0 -> {
                worker.wire().disconnect(DISCONNECTION);
                yield DISCONNECTION;
            }
            case 1 -> ttl.plusMillis(random.nextInt(500));
            default -> Duration.ofMillis(random.nextInt(100));
        };
        return after(duration).thenCompose(_ -> {
            if (lease.isValid() && duration.compareTo(ttl) >= 0) {
                calls.count(CoverageEvent.SDK_LEASE_RENEWED);
            }
            return lease.release();
        });
    }

    private static CompletableFuture<Lease> acquire(GrammeClient client, Duration ttl, Duration wait) {
        return client.locks(SdkClients.BUCKET).async().acquire(LOCK, ttl, wait);
    }

    /** A lease is valid on arrival and never becomes valid again, so any overlap begins with a grant. */
    private void onGranted(Lease lease) {
        calls.count(CoverageEvent.SDK_LOCK_GRANTED);
        Lease previous = latestLease;
        if (previous != null && previous.isValid()) {
            calls.reportProblem(lease + " was granted while " + previous + " was still valid");
        }
        if (previous != null && lease.token() <= previous.token()) {
            calls.reportProblem(lease + " was granted after " + previous + ", but its token is not higher");
        }
        latestLease = lease;
    }

    @Override
    public void verify(GrammeClient client, Consumer<Boolean> onEnd) {
        for (int i = 0; i < FINAL_WAITERS; i++) {
            // At the end of its wait, the SDK sends a last request that overtakes the queue.
            CompletableFuture<@Nullable Void> waitEnded = after(FINAL_WAIT);
            calls.track(
                    acquire(client, FINAL_TTL, FINAL_WAIT).thenCompose(lease -> {
                        require(!waitEnded.isDone(), "a waiter had no turn within " + FINAL_WAIT);
                        onGranted(lease);
                        return after(FINAL_HOLD).thenCompose(_ -> {
                            require(lease.isValid(), lease + " was not renewed");
                            return lease.release();
                        });
                    }),
                    wasHeld -> require(wasHeld, "the release of a valid lease found the lock lost"),
                    failure -> require(false, "a job failed with " + failure));
        }
        onEnd.accept(true);
    }

    private void require(boolean condition, String problem) {
        if (!condition) {
            calls.reportProblem("after healing, " + problem);
        }
    }

    private CompletableFuture<@Nullable Void> after(Duration delay) {
        CompletableFuture<@Nullable Void> elapsed = new CompletableFuture<>();
        loop.schedule(delay.toNanos(), "client", () -> elapsed.complete(null));
        return elapsed;
    }
}
