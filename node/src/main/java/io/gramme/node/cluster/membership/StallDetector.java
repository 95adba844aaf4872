package io.gramme.node.cluster.membership;

import io.gramme.node.base.runtime.Clock;
import io.gramme.node.base.runtime.SerialExecutor;
import io.gramme.node.base.runtime.Timers;
import java.util.Arrays;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * Checks that every event loop and the log writer have run a task within the last second. The node replies to probes
 * only if they have, so peers suspect a stalled process even though its kernel still responds. Confined to the control
 * loop.
 */
final class StallDetector {
    static final long STALL_MILLIS = 1_000;

    /** A shorter stall, such as a garbage collection, is no reason to take the node out of a load balancer. */
    static final long STUCK_MILLIS = 5_000;

    /** One change of metadata takes several fsyncs, and clients seldom wait for it. */
    private static final long METADATA_STALL_MILLIS = 10_000;

    private static final long CHECK_INTERVAL_MILLIS = 250;

    private final Clock clock;
    private final Timers timers;
    /** The first is the metadata's executor. */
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
     * @param onStuck receives whether a stall has lasted for {@link #STUCK_MILLIS}
     */
    StallDetector(
            ClusterViewPublisher.Ports ports,
            MonitoredLoops loops,
            Consumer<Boolean> onHealth,
            Consumer<Boolean> onStuck) {
        this.clock = ports.clock();
        this.timers = ports.timers();
        this.control = ports.control();
        this.watched = Stream.concat(Stream.of(loops.metadata()), loops.serving().stream())
                .toList();
        this.onHealth = onHealth;
        this.onStuck = onStuck;
        this.lastRunMillis = new long[watched.size()];
        this.probePending = new boolean[watched.size()];
    }

    void start() {
        Arrays.fill(lastRunMillis, clock.monotonicMillis());
        check();
    }

    boolean isStuck() {
        return stuck;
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
            allResponsive &= now - lastRunMillis[i] <= (i == 0 ? METADATA_STALL_MILLIS : STALL_MILLIS);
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
