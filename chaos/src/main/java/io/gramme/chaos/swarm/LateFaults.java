package io.gramme.chaos.swarm;

import io.gramme.chaos.cluster.Cluster;
import io.gramme.chaos.cluster.RunningNode;
import io.gramme.chaos.oracle.Oracle;
import io.gramme.chaos.oracle.ReplicaInspector;
import io.gramme.chaos.reach.CoverageEvent;
import io.gramme.chaos.sim.SimNode;
import io.gramme.node.base.runtime.Randomness;
import io.gramme.ring.Key;
import java.time.Duration;
import java.util.List;

/** Faults and requests after the plan's steps, for situations that random steps rarely reach. */
final class LateFaults {
    private static final Duration CLOCK_JUMP = Duration.ofHours(1);
    private static final Duration EXPIRY_WAIT = Duration.ofSeconds(30);
    private static final Duration RESTART_WAIT = Duration.ofSeconds(5);
    private static final int VALUES_TO_CORRUPT = 3;

    private final RunContext run;
    private final SwarmPlan plan;
    private final Cluster cluster;
    private final Oracle oracle;
    private int extraStepCount;

    LateFaults(RunContext run) {
        this.run = run;
        this.plan = run.plan;
        this.cluster = run.cluster;
        this.oracle = run.oracle;
    }

    /**
     * Overwrites all keys while another machine is down, so that the machine that will stay dead is left with hints.
     */
    void leaveHints() {
        run.enterPhase("leaving hints on the machine that will stay dead");
        Randomness random = run.simulation.fork("hints");
        int nodes = plan.shape().nodes();
        int other = (run.deadMachine() + 1 + random.nextInt(nodes - 1)) % nodes;
        run.ringMonitor.beforeFault(other);
        run.faults.apply(extraStep(Action.PROCESS_DEATH, other, random));
        run.ringMonitor.afterFault(other);
        replaceAll(Action.READ_MODIFY_WRITE, random);
    }

    /** Deletes all keys while a member is dead, and waits for longer than the short purge ledger keeps them. */
    void deleteAndPurge() {
        run.enterPhase("deleting while a member is dead");
        long purgesBefore = run.coverage.countOf(CoverageEvent.PURGE_COMPLETED);
        replaceAll(Action.DELETE, run.simulation.fork("deletes"));
        cluster.run(ConvergencePhase.PURGE_DURATION.plus(SwarmPlan.SHORT_LEDGER_RETENTION));
        if (run.coverage.countOf(CoverageEvent.PURGE_COMPLETED) > purgesBefore) {
            run.coverage.count(CoverageEvent.PURGED_WITHOUT_A_MEMBER);
        }
    }

    /** Deletes and purges all keys, and lets one node rebuild its index from a log that has lost the removals. */
    void loseRemovals() {
        if (cluster.machine(plan.diskFaultMachine()).isRunning()) {
            run.enterPhase("losing the removals of purged keys");
            int firstSegment = run.faults.disks().startSegment(plan.diskFaultMachine());
            cluster.run(RESTART_WAIT);
            replaceAll(Action.DELETE, run.simulation.fork("removals"));
            cluster.run(ConvergencePhase.PURGE_DURATION.plus(SwarmPlan.SHORT_LEDGER_RETENTION.multipliedBy(2)));
            run.faults.disks().truncateSegmentsAndRebuild(plan.diskFaultMachine(), firstSegment);
        }
    }

    private void replaceAll(Action action, Randomness random) {
        for (Key key : List.copyOf(oracle.keys())) {
            int machine = random.nextInt(plan.shape().nodes());
            if (cluster.machine(machine).isRunning()) {
                run.workload.replace(extraStep(action, machine, random), key);
            }
        }
        cluster.run(Duration.ofMillis(2L * Cluster.BUDGET_MILLIS));
    }

    private Step extraStep(Action action, int machine, Randomness random) {
        return new Step(Integer.MAX_VALUE - extraStepCount++, run.loop.nowNanos(), action, machine, random.nextLong());
    }

    /** Corrupts data at rest, which no client will overwrite, so the node must detect and repair it itself. */
    void corruptAtRest() {
        Randomness random = run.simulation.fork("rot");
        for (int i = 0; i < VALUES_TO_CORRUPT; i++) {
            run.faults.disks().corruptLiveValue(plan.diskFaultMachine(), random);
        }
    }

    /** Steps some or all clocks forward for long enough that nodes would empty the values that seem expired. */
    void stepClocksPastExpiry() {
        run.enterPhase("emptying expired values");
        Randomness random = run.simulation.fork("expiry");
        boolean allClocks = random.nextInt(2) == 0;
        for (SimNode<RunningNode> machine : cluster.machines()) {
            if (allClocks || random.nextInt(2) == 0) {
                machine.clock().stepWall(CLOCK_JUMP.toMillis());
            }
        }
        cluster.run(EXPIRY_WAIT);
        ReplicaInspector replicas = new ReplicaInspector(cluster);
        oracle.keys().forEach(key -> replicas.reportTo(key, oracle));
    }
}
