package io.gramme.node.cluster.membership;

import io.gramme.node.base.runtime.Clock;
import io.gramme.node.base.runtime.SerialExecutor;
import io.gramme.node.base.runtime.Timers;
import java.util.Arrays;
import java.util.List;
import java.util.function.Consumer;

/**
 * Checks that every event loop and the log writer have run a task within the last second. The node replies to probes
 * only if they have, so peers suspect a stalled process even though its kernel still responds. Confined to the control
 * loop.
 */
final class StallDetector {
    static final long STALL_MILLIS = 1_000;

    /** A shorter stall, such as a garbage collection, is no reason to take the node out of a load balancer. */
    static final long STUCK_MILLIS = 5_000;

    private static final long CHECK_INTERVAL_MILLIS = 250;

    private final Clock clock;
    private final Timers timers;
    private final List<SerialExecutor> watched;
    private final SerialExecutor control;
    private final Consumer<Boolean> onHealth;
    private final Consumer<Boolean> onStuck;
    private final long[] lastRunMillis;
    private final boolean[] probePending;
    private boolean healthy = true;
    private long lastHealthyMillis;
    private boolean stuck;
    private boolean stopped;

    /**
     * @param watched the executors that must stay responsive
     * @param onStuck receives whether a stall has lasted for {@link #STUCK_MILLIS}
     */
    StallDetector(
            ClusterViewPublisher.Ports ports,
            List<SerialExecutor> watched,
            Consumer<Boolean> onHealth,
            Consumer<Boolean> onStuck) {
        this.clock = ports.clock();
        this.timers = ports.timers();
        this.control = ports.control();
        this.watched = watched;
        this.onHealth = onHealth;
        this.onStuck = onStuck;
        this.lastRunMillis = new long[watched.size()];
        this.probePending = new boolean[watched.size()];
    }

    void start() {
        Arrays.fill(lastRunMillis, clock.monotonicMillis());
        check();
    }

    void stop() {
        stopped = true;
    }

    private void check() {
        if (stopped) {
            return;
        }
        long now = clock.monotonicMillis();
        boolean allResponsive = true;
        for (int i = 0; i < lastRunMillis.length; i++) {
            allResponsive &= now - lastRunMillis[i] <= STALL_MILLIS;
            probe(i);
        }
        // The stall is timed from its detection, so that a pause of the whole process does not count.
        lastHealthyMillis = healthy ? now : lastHealthyMillis;
        if (stuck != (!allResponsive && now - lastHealthyMillis >= STUCK_MILLIS - STALL_MILLIS)) {
            stuck = !stuck;
            onStuck.accept(stuck);
        }
        if (allResponsive != healthy) {
            healthy = allResponsive;
            onHealth.accept(allResponsive);
        }
        timers.schedule(CHECK_INTERVAL_MILLIS, this::check);
    }

    private void probe(int executor) {
        if (probePending[executor]) {
            return;
        }
        probePending[executor] = true;
        watched.get(executor).execute(() -> {
            long ranMillis = clock.monotonicMillis();
            control.execute(() -> {
                lastRunMillis[executor] = ranMillis;
                probePending[executor] = false;
            });
        });
    }
}
