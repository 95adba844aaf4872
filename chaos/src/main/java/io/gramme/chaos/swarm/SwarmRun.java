package io.gramme.chaos.swarm;

import io.gramme.chaos.cluster.BootstrappedDisks;
import io.gramme.chaos.cluster.Cluster;
import io.gramme.chaos.oracle.Oracle;
import io.gramme.chaos.reach.CoverageCollector;
import io.gramme.chaos.reach.CoverageEvent;
import io.gramme.chaos.sim.Simulation;
import io.gramme.chaos.sim.Trace;
import io.gramme.history.HistoryWriter;
import io.gramme.node.app.NodeMetrics;
import java.io.IOException;
import java.util.List;

/** Executes one plan in three phases: safety, healing and convergence. Some plans add a {@link RestorePhase} or a {@link RecoveryPhase}. */
final class SwarmRun {
    private final RunContext run;
    private final SwarmPlan plan;
    private final Cluster cluster;
    private final Oracle oracle;

    /** The recipients of a run's events. */
    record Outputs(Trace trace, HistoryWriter history, NodeMetrics metrics, CoverageCollector watch) {}

    SwarmRun(SwarmPlan plan, BootstrappedDisks founded, Outputs outputs) {
        this.run = new RunContext(plan, founded, outputs);
        this.plan = run.plan;
        this.cluster = run.cluster;
        this.oracle = run.oracle;
    }

    /** Returns the violations, one line each. */
    List<String> run() {
        SafetyPhase safety = new SafetyPhase(run);
        HealingPhase healing = new HealingPhase(run);
        ConvergencePhase convergence = new ConvergencePhase(run);
        LateFaults late = new LateFaults(run);
        LivenessCheck liveness = new LivenessCheck(run);

        safety.begin();
        runIf(plan.data() == SwarmPlan.Data.CROWDED, () -> run.workload.writeCrowd(run.simulation.fork("crowd")));
        safety.runSteps();
        if (!plan.isUndisturbed() || run.dead() >= 0 || plan.losesNodes()) {
            // Healing restarts machines, and the later phases add faults.
            plan.shape().geography().regions().forEach(run.regionOracles::onFaultIn);
            run.workload.reads().reaches().onLocalFault();
        }
        boolean oneStaysDead = run.dead() >= 0;
        runIf(oneStaysDead && plan.purges(), late::leaveHints);
        then(healing::heal);
        runIf(oneStaysDead && plan.purges(), late::deleteAndPurge);
        runIf(plan.rots(), late::rot);
        then(convergence::converge);
        runIf(oneStaysDead, healing::revive);
        runIf(oneStaysDead, convergence::converge);
        then(this::checkStrongKeys);
        then(run.sdk::audit);
        then(convergence::idleDocuments);
        run.feeds.stop();
        then(run.settings::check);
        then(liveness::checkSessions);
        then(liveness::checkBuckets);
        runIf(plan.restoresSeveral(), () -> new RestorePhase(run).run());
        runIf(!plan.clocksAgree() && !plan.losesNodes(), late::expire);
        checkDisks();
        runIf(plan.losesNodes(), this::recover);
        then(run.collections::auditAll);
        run.strong.checkHistory();
        checkStops();
        return oracle.problems();
    }

    /** Runs a stage unless an earlier one has found a violation. */
    private void then(Runnable stage) {
        runIf(true, stage);
    }

    private void runIf(boolean applies, Runnable stage) {
        if (applies && oracle.isContent()) {
            stage.run();
        }
    }

    private void checkStrongKeys() {
        run.enter("checking the strong keys");
        run.strong.checkHealed();
    }

    private void recover() {
        run.enter("recovering from the loss of nodes");
        try {
            new RecoveryPhase(cluster, run.faults, run.simulation.fork("recovery"), run.strong)
                    .run()
                    .forEach(oracle::problem);
            run.feeds.checkRecovered();
        } catch (IOException fault) {
            oracle.problem("a node failed to start during the recovery: " + fault.getMessage());
        }
    }

    /** Without injected bit rot, no data may become unreadable, even after power failures. */
    private void checkDisks() {
        long unreadable = run.watch.of(CoverageEvent.UNREADABLE_MET);
        if (unreadable > 0 && !plan.rots()) {
            oracle.problem(unreadable + " lookups encountered unreadable data although no bit rot was injected");
        }
    }

    /** Healing restarts stopped nodes, and would hide a stop that no fault justifies. One of two clones must stop. */
    private void checkStops() {
        if (plan.steps().stream().noneMatch(step -> step.action() == Action.CLONED_DISK)) {
            cluster.machines()
                    .forEach(machine -> machine.uninjectedFaults()
                            .forEach(fault ->
                                    oracle.problem(machine.name() + " stopped without a disk failure: " + fault)));
        }
    }

    /** The current phase, for messages. */
    String phase() {
        return run.phase();
    }

    Workload.Counts counts() {
        return run.workload.counts();
    }

    Cluster cluster() {
        return cluster;
    }

    Simulation simulation() {
        return run.simulation;
    }
}
