package io.gramme.chaos.swarm;

import io.gramme.chaos.cluster.Call;
import io.gramme.chaos.cluster.Cluster;
import io.gramme.chaos.cluster.RunningNode;
import io.gramme.chaos.oracle.Oracle;
import io.gramme.chaos.sim.SimNode;
import java.util.Iterator;
import java.util.Map;

/** Watches the requests that have no response yet. */
final class InFlightCalls {
    private static final long TIMEOUT_SLACK_NANOS = 250_000_000L;

    private final Cluster cluster;
    private final Map<Call<?>, Integer> open;
    private final FaultInjector faults;
    private final Oracle oracle;

    /** @param open the calls, and the machine that each was sent to */
    InFlightCalls(Cluster cluster, Map<Call<?>, Integer> open, FaultInjector faults, Oracle oracle) {
        this.cluster = cluster;
        this.open = open;
        this.faults = faults;
        this.oracle = oracle;
    }

    /** Checks that every request gets at most one response, within its timeout unless its node was disturbed. */
    void check() {
        Iterator<Map.Entry<Call<?>, Integer>> calls = open.entrySet().iterator();
        while (calls.hasNext()) {
            Map.Entry<Call<?>, Integer> entry = calls.next();
            Call<?> call = entry.getKey();
            boolean overdue = call.elapsedNanos() > call.budgetMillis() * 1_000_000L * 101 / 100 + TIMEOUT_SLACK_NANOS;
            SimNode<RunningNode> machine = cluster.machine(entry.getValue());
            boolean undisturbed = faults.lastDisruptedNanos(entry.getValue()) < call.startNanos()
                    && machine.upSinceNanos() < call.startNanos()
                    && machine.isRunning();
            if (undisturbed && overdue) {
                oracle.reportProblem("a request to " + call.machine() + " with a timeout of " + call.budgetMillis()
                        + " ms took " + call.elapsedNanos() / 1_000_000 + " ms or more");
            }
            if (call.resultCount() > 1) {
                oracle.reportProblem(
                        "a request to " + call.machine() + " received " + call.resultCount() + " responses");
            }
            if (call.isDone() || overdue) {
                calls.remove();
            }
        }
    }
}
