package io.gramme.testkit.load;

import java.util.Locale;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.Semaphore;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import java.util.function.DoubleSupplier;

/**
 * Runs a workload in the background, either at a fixed rate or with a limited number of operations in flight, and
 * records latencies and errors in the current {@link PhaseStats}. Thread-safe.
 */
public final class Load implements AutoCloseable {
    /** At a fixed rate, operations beyond this number fail immediately, because the cluster is not keeping up. */
    private static final int MAX_IN_FLIGHT = 20_000;

    private static final long DRAIN_SECONDS = 30;

    /** A source of operations. Only the load's own thread calls it. */
    public interface Workload {
        /** Starts an operation. The future fails if an application would have to show an error. */
        CompletableFuture<?> next();
    }

    private final Workload workload;
    private final int maxInFlight;
    private final Semaphore permits;
    private final Thread driverThread;
    private volatile PhaseStats phase = new PhaseStats("before");
    private volatile PhaseStats sample = new PhaseStats("sample");
    private volatile boolean closed;

    /** @param driver starts the operations until the load is closed */
    private Load(Workload workload, int maxInFlight, Consumer<Load> driver) {
        this.workload = workload;
        this.maxInFlight = maxInFlight;
        this.permits = new Semaphore(maxInFlight);
        this.driverThread = new Thread(() -> driver.accept(this), "load");
        driverThread.setDaemon(true);
    }

    /** Creates a load whose operations start on schedule even if earlier ones are slow (no coordinated omission). */
    public static Load atRate(int perSecond, Workload workload) {
        double meanNanos = meanIntervalNanos(perSecond);
        return new Load(workload, MAX_IN_FLIGHT, load -> load.runAtRate(() -> meanNanos));
    }

    /** Like {@link #atRate}, but with the random intervals of independent clients (Poisson arrivals). */
    public static Load atMeanRate(int perSecond, Workload workload) {
        double meanNanos = meanIntervalNanos(perSecond);
        DoubleSupplier intervalNanos =
                () -> meanNanos * ThreadLocalRandom.current().nextExponential();
        return new Load(workload, MAX_IN_FLIGHT, load -> load.runAtRate(intervalNanos));
    }

    private static double meanIntervalNanos(int perSecond) {
        if (perSecond < 1) {
            throw new IllegalArgumentException("the rate must be at least 1 per second, not " + perSecond);
        }
        return 1e9 / perSecond;
    }

    /** Creates a load that starts an operation whenever one ends, so that it cannot overload a slow machine. */
    public static Load closedLoop(int concurrency, Workload workload) {
        return new Load(workload, concurrency, load -> load.runClosedLoop(0));
    }

    /** Like {@link #closedLoop}, but no faster than a rate, so that it leaves CPU time on a machine that keeps up. */
    public static Load upToRate(int perSecond, int concurrency, Workload workload) {
        long intervalNanos = (long) meanIntervalNanos(perSecond);
        return new Load(workload, concurrency, load -> load.runClosedLoop(intervalNanos));
    }

    public Load start() {
        driverThread.start();
        return this;
    }

    /** Records later operations in a new phase. The previous phase is complete once its operations have ended. */
    public PhaseStats startPhase(String name) {
        PhaseStats newPhase = new PhaseStats(name);
        phase = newPhase;
        return newPhase;
    }

    public PhaseStats phase() {
        return phase;
    }

    /** Returns the operations since the previous call, regardless of their phase. */
    public PhaseStats takeSample() {
        PhaseStats previous = sample;
        sample = new PhaseStats("sample");
        return previous;
    }

    /** Counts a failed attempt that the workload is about to retry. */
    public void onRetry(String kind) {
        phase.recordRetry(kind);
        sample.recordRetry(kind);
    }

    public int inFlight() {
        return maxInFlight - permits.availablePermits();
    }

    private void runAtRate(DoubleSupplier intervalNanos) {
        long startNanos = System.nanoTime();
        for (double offsetNanos = 0; !closed; offsetNanos += intervalNanos.getAsDouble()) {
            long dueNanos = startNanos + (long) offsetNanos;
            sleepUntil(dueNanos);
            if (permits.tryAcquire()) {
                startOperation(dueNanos);
            } else {
                phase.recordFailure("too many in flight");
            }
        }
    }

    private void runClosedLoop(long intervalNanos) {
        long dueNanos = System.nanoTime();
        while (!closed) {
            sleepUntil(dueNanos);
            permits.acquireUninterruptibly();
            if (closed) {
                permits.release();
            } else {
                long nowNanos = System.nanoTime();
                startOperation(nowNanos);
                // Operations that have missed their turn are not made up for.
                dueNanos = nowNanos + Math.max(0, dueNanos + intervalNanos - nowNanos);
            }
        }
    }

    private static void sleepUntil(long dueNanos) {
        for (long waitNanos = dueNanos - System.nanoTime(); waitNanos > 0; waitNanos = dueNanos - System.nanoTime()) {
            LockSupport.parkNanos(waitNanos);
        }
    }

    private void startOperation(long dueNanos) {
        PhaseStats[] recorders = {phase, sample};
        workload.next().whenComplete((result, failure) -> {
            long endNanos = System.nanoTime();
            for (PhaseStats recorder : recorders) {
                recorder.recordLatency(dueNanos, endNanos);
                if (failure != null) {
                    recorder.recordFailure(failureKind(failure));
                }
            }
            permits.release();
        });
    }

    /** Workloads name their own failures in an {@link IllegalStateException}; others are grouped by class. */
    private static String failureKind(Throwable failure) {
        Throwable cause =
                failure instanceof CompletionException && failure.getCause() != null ? failure.getCause() : failure;
        return cause instanceof IllegalStateException
                ? String.valueOf(cause.getMessage())
                : cause.getClass().getSimpleName().replace("Exception", "").toLowerCase(Locale.ROOT);
    }

    /** Stops starting operations and waits a limited time for those in flight. */
    @Override
    public void close() {
        closed = true;
        try {
            driverThread.join(TimeUnit.SECONDS.toMillis(DRAIN_SECONDS));
            if (permits.tryAcquire(maxInFlight, DRAIN_SECONDS, TimeUnit.SECONDS)) {
                permits.release(maxInFlight);
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
