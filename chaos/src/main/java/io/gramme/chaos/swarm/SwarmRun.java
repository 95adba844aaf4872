package io.gramme.chaos.swarm;

import io.gramme.chaos.cluster.BootstrappedDisks;
import io.gramme.chaos.cluster.Cluster;
import io.gramme.chaos.cluster.RunningNode;
import io.gramme.chaos.oracle.Oracle;
import io.gramme.chaos.reach.CoverageCollector;
import io.gramme.chaos.reach.CoverageEvent;
import io.gramme.chaos.sim.SimNode;
import io.gramme.chaos.sim.Simulation;
import io.gramme.chaos.sim.Trace;
import io.gramme.history.HistoryWriter;
import io.gramme.node.app.NodeMetrics;
import java.io.IOException;
import java.util.List;

/**
 * Executes one plan in three phases: safety, healing and convergence. Some plans add a {@link RestorePhase} or a {@link
 * RecoveryPhase}.
 */
final class SwarmRun {
    private final RunContext run;
    private final SwarmPlan plan;
    private final Cluster cluster;
    private final Oracle oracle;

    /** The recipients of a run's events. */
    record Outputs(Trace trace, HistoryWriter history, NodeMetrics metrics, CoverageCollector coverage) {}

    SwarmRun(SwarmPlan plan, BootstrappedDisks bootstrapped, Outputs outputs) {
        this.run = new RunContext(plan, bootstrapped, outputs);
        this.plan = run.plan;
        this.cluster = run.cluster;
        this.oracle = run.oracle;
    }

    /** Returns the violations, one line each. */
    List<String> run() {
        SafetyPhase safety = new SafetyPhase(run);
        HealingPhase healing = new HealingPhase(run);
        ConvergencePhase convergence = new ConvergencePhase(run);
        LateFaults lateFaults = new LateFaults(run);
        LivenessCheck liveness = new LivenessCheck(run);

        PackedLogs packedLogs = new PackedLogs(run);
        safety.startCluster();
        runIf(plan.keyMix() == SwarmPlan.KeyMix.CROWDED, () -> run.workload.writeCrowd(run.simulation.fork("crowd")));
        safety.runSteps();
        runStage(packedLogs::checkFeatureLevel);
        if (!plan.hasNoLocalFaults() || run.deadMachine() >= 0 || plan.losesNodes()) {
            // Healing restarts machines, and the later phases add faults.
            plan.shape().topology().regions().forEach(run.regionOracles::onFaultIn);
            run.workload.readCheck().responderTracker().onLocalFault();
        }
        boolean hasDeadMachine = run.deadMachine() >= 0;
        runIf(hasDeadMachine && plan.purges(), lateFaults::leaveHints);
        runStage(healing::heal);
        runIf(hasDeadMachine && plan.purges(), lateFaults::deleteAndPurge);
        runIf(plan.losesRemovals(), lateFaults::loseRemovals);
        runIf(plan.hasBitRot(), lateFaults::corruptAtRest);
        runIf(plan.has(Action.COMPACT), packedLogs::compactAll);
        runStage(convergence::converge);
        runIf(hasDeadMachine, healing::restartDeadMachine);
        runIf(hasDeadMachine, convergence::converge);
        runStage(run.maintenance::checkRepairsEnd);
        run.backup.stop();
        runStage(this::checkStrongKeys);
        runStage(run.sdk::verify);
        runStage(convergence::idleDocuments);
        run.feeds.stop();
        runStage(run.settingChanges::check);
        runStage(run.http::check);
        runStage(liveness::checkSessions);
        runStage(liveness::checkBuckets);
        runIf(plan.hasRestorePhase(), () -> new RestorePhase(run).run());
        runIf(plan.hasRestorePhase(), this::checkBackupRecovered);
        runIf(!plan.clocksAgree() && !plan.losesNodes(), lateFaults::stepClocksPastExpiry);
        checkDisks();
        runIf(plan.losesNodes(), this::recover);
        runIf(plan.losesNodes(), this::checkBackupRecovered);
        runIf(plan.hasRestorePhase() || plan.losesNodes(), run.indexes::checkRecovered);
        runStage(run.collectionChecks::auditAll);
        runStage(run.tenantChecks::checkSettled);
        run.strong.checkHistory();
        runStage(new SingleFailureCheck(run, liveness)::checkVotesReturn);
        runIf(!plan.hasRestorePhase() && !plan.losesNodes(), new HealthCheck(run, liveness)::run);
        runStage(run.limits::checkMemoryIsFree);
        checkUnexpectedStops();
        checkEventLoops();
        return oracle.problems();
    }

    /** Runs a stage unless an earlier one has found a violation. */
    private void runStage(Runnable stage) {
        runIf(true, stage);
    }

    private void runIf(boolean condition, Runnable stage) {
        if (condition && oracle.hasNoProblems()) {
            stage.run();
        }
    }

    private void checkStrongKeys() {
        run.enterPhase("checking the strong keys");
        run.strong.checkHealed();
    }

    /** A copy waits for strong keys that have lost a majority of their disks, until an operator accepts the loss. */
    private void checkBackupRecovered() {
        if (run.backup.isStarted()) {
            run.enterPhase("resuming the backup");
            run.strong.followAdvice();
            run.backup.checkRecovered();
        }
    }

    private void recover() {
        run.enterPhase("recovering from the loss of nodes");
        try {
            new RecoveryPhase(cluster, run.faults, run.simulation.fork("recovery"), run.strong)
                    .run()
                    .forEach(oracle::reportProblem);
            run.feeds.checkRecovered();
        } catch (IOException e) {
            oracle.reportProblem("a node failed to start during the recovery: " + e.getMessage());
        }
    }

    /** Without injected bit rot, no data may become unreadable, even after power failures. */
    private void checkDisks() {
        long unreadable = run.coverage.countOf(CoverageEvent.UNREADABLE_DATA_FOUND);
        if (unreadable > 0 && !plan.hasBitRot()) {
            oracle.reportProblem(unreadable + " lookups encountered unreadable data although no bit rot was injected");
        }
    }

    /** Healing restarts stopped nodes, and would hide a stop that no fault justifies. One of two clones must stop. */
    private void checkUnexpectedStops() {
        if (!plan.has(Action.CLONED_DISK)) {
            cluster.machines()
                    .forEach(machine -> machine.uninjectedFaults()
                            .forEach(fault -> oracle.reportProblem(
                                    machine.name() + " stopped without a disk failure: " + fault)));
        }
    }

    private void checkEventLoops() {
        for (SimNode<RunningNode> machine : cluster.machines()) {
            machine.blockedLoops()
                    .forEach(place -> oracle.reportProblem(
                            "an event loop of " + machine.name() + " waited for a read of " + place));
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
