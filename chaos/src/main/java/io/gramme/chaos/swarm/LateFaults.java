package io.gramme.chaos.swarm;

import io.gramme.chaos.cluster.Cluster;
import io.gramme.chaos.cluster.RunningNode;
import io.gramme.chaos.oracle.Oracle;
import io.gramme.chaos.oracle.Replicas;
import io.gramme.chaos.reach.CoverageEvent;
import io.gramme.chaos.sim.SimNode;
import io.gramme.node.base.runtime.Randomness;
import io.gramme.ring.Key;
import java.time.Duration;
import java.util.List;

/** Faults and requests after the plan's steps, for situations that random steps rarely reach. */
final class LateFaults {
    private static final Duration CLOCK_JUMP = Duration.ofHours(1);
    private static final Duration EMPTYING = Duration.ofSeconds(30);
    private static final int ROTTEN_AT_REST = 3;

    private final RunContext run;
    private final SwarmPlan plan;
    private final Cluster cluster;
    private final Oracle oracle;
    private int addedSteps;

    LateFaults(RunContext run) {
        this.run = run;
        this.plan = run.plan;
        this.cluster = run.cluster;
        this.oracle = run.oracle;
    }

    /** Overwrites all keys while another machine is down, so that the machine that will stay dead is left with hints. */
    void leaveHints() {
        run.enter("leaving hints on the machine that will stay dead");
        Randomness random = run.simulation.fork("hints");
        int nodes = plan.shape().nodes();
        int other = (run.dead() + 1 + random.nextInt(nodes - 1)) % nodes;
        run.rings.beforeFault(other);
        run.faults.apply(addedStep(Action.PROCESS_DEATH, other, random));
        run.rings.afterFault(other);
        replaceAll(Action.READ_MODIFY_WRITE, random);
    }

    /** Deletes all keys while a member is dead, and waits for longer than the short purge ledger keeps them. */
    void deleteAndPurge() {
        run.enter("deleting while a member is dead");
        long purges = run.watch.of(CoverageEvent.PURGE_COMPLETED);
        replaceAll(Action.DELETE, run.simulation.fork("deletes"));
        cluster.run(ConvergencePhase.PURGES.plus(SwarmPlan.SHORT_MEMORY));
        if (run.watch.of(CoverageEvent.PURGE_COMPLETED) > purges) {
            run.watch.count(CoverageEvent.PURGED_WITHOUT_A_MEMBER);
        }
    }

    private void replaceAll(Action action, Randomness random) {
        for (Key key : List.copyOf(oracle.keys())) {
            int machine = random.nextInt(plan.shape().nodes());
            if (cluster.machine(machine).isRunning()) {
                run.workload.replace(addedStep(action, machine, random), key);
            }
        }
        cluster.run(Duration.ofMillis(2L * Cluster.BUDGET_MILLIS));
    }

    private Step addedStep(Action action, int machine, Randomness random) {
        return new Step(Integer.MAX_VALUE - addedSteps++, run.loop.nowNanos(), action, machine, random.nextLong());
    }

    /** Corrupts data at rest, which no client will overwrite, so the node must detect and repair it itself. */
    void rot() {
        Randomness random = run.simulation.fork("rot");
        for (int i = 0; i < ROTTEN_AT_REST; i++) {
            run.faults.disks().flipLive(plan.victim(), random);
        }
    }

    /** Steps some or all clocks forward for long enough that nodes would empty the values that seem expired. */
    void expire() {
        run.enter("emptying expired values");
        Randomness random = run.simulation.fork("expiry");
        boolean all = random.nextInt(2) == 0;
        for (SimNode<RunningNode> machine : cluster.machines()) {
            if (all || random.nextInt(2) == 0) {
                machine.clock().stepWall(CLOCK_JUMP.toMillis());
            }
        }
        cluster.run(EMPTYING);
        Replicas replicas = new Replicas(cluster);
        oracle.keys().forEach(key -> replicas.show(key, oracle));
    }
}
