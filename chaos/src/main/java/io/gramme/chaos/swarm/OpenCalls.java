package io.gramme.chaos.swarm;

import io.gramme.chaos.cluster.Call;
import io.gramme.chaos.cluster.Cluster;
import io.gramme.chaos.cluster.RunningNode;
import io.gramme.chaos.oracle.Oracle;
import io.gramme.chaos.sim.SimNode;
import java.util.Iterator;
import java.util.Map;

/** Watches the requests that have no response yet. */
final class OpenCalls {
    private static final long BUDGET_SLACK_NANOS = 250_000_000L;

    private final Cluster cluster;
    private final Map<Call<?>, Integer> open;
    private final Faults faults;
    private final Oracle oracle;

    /** @param open the calls, and the machine that each was sent to */
    OpenCalls(Cluster cluster, Map<Call<?>, Integer> open, Faults faults, Oracle oracle) {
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
            if (call.isLost()) {
                calls.remove();
                continue;
            }
            boolean late = call.elapsedNanos() > call.budgetMillis() * 1_000_000L * 101 / 100 + BUDGET_SLACK_NANOS;
            SimNode<RunningNode> machine = cluster.machine(entry.getValue());
            boolean undisturbed = faults.disturbedNanos(entry.getValue()) < call.startNanos()
                    && machine.upSinceNanos() < call.startNanos()
                    && machine.isRunning();
            if (undisturbed && late) {
                oracle.problem("a request to " + call.machine() + " with a timeout of " + call.budgetMillis()
                        + " ms took " + call.elapsedNanos() / 1_000_000 + " ms or more");
            }
            if (call.results() > 1) {
                oracle.problem("a request to " + call.machine() + " received " + call.results() + " responses");
            }
            if (call.isDone() || late) {
                calls.remove();
            }
        }
    }
}
