package io.gramme.chaos.swarm;

import io.gramme.chaos.cluster.Cluster;
import io.gramme.chaos.oracle.Oracle;
import io.gramme.node.base.runtime.Randomness;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;

/** Ends the faults, and waits until the nodes serve and the ring is stable. */
final class HealingPhase {
    private static final Duration SERVING_TIMEOUT = Duration.ofMinutes(2);
    /** Allows for failure detection, transfers, switches, removing a dead member after a minute, and cancellation. */
    private static final Duration SETTLE_TIMEOUT = Duration.ofMinutes(5);

    private static final Duration OVERDUE_AFTER = Duration.ofMinutes(2);
    private static final Duration OPERATOR_INTERVAL = Duration.ofSeconds(10);

    private final RunContext run;
    private final SwarmPlan plan;
    private final Cluster cluster;
    private final Oracle oracle;

    HealingPhase(RunContext run) {
        this.run = run;
        this.plan = run.plan;
        this.cluster = run.cluster;
        this.oracle = run.oracle;
    }

    void heal() {
        run.enterPhase("healing");
        run.workload.stopScans();
        run.fullDisks.stop();
        run.documents.stop();
        run.indexes.stop();
        run.feeds.stopFaults();
        run.backup.stopFaults();
        run.sdk.heal();
        run.http.stop();
        run.tenants.stop();
        run.spares.withdraw();
        run.maintenance.undrain();

        run.faults.heal(plan.deadMachine());
        run.regionOperator.onHealed();
        if (!awaitMembersServing()) {
            return;
        }
        cluster.run(Duration.ofMillis(Cluster.BUDGET_MILLIS + 500L));
        run.inFlightCalls.check();
        run.fullDisks.checkRecovery();
        run.sdk.awaitCalls();
        settleRing();
    }

    /** Restarts the machine that stayed dead. */
    void restartDeadMachine() {
        run.strong.checkWithDeadMember();
        run.enterPhase("restarting the dead machine");
        run.clearDeadMachine();
        run.operators.onDeadMachineRestarted();
        if (awaitMembersServing()) {
            settleRing();
        }
    }

    /** Runs until all moves have completed or an operator has cancelled them. */
    void settleRing() {
        run.enterPhase("settling the ring");
        RingStabilizer stabilizer = new RingStabilizer(run);
        Randomness random = run.simulation.fork("settling");
        long startNanos = run.loop.nowNanos();
        long nextActionNanos = startNanos;
        boolean restarted = false;
        while (true) {
            run.ringMonitor.poll();
            run.limits.resolveReportedKeys();
            List<String> pending = Stream.concat(
                            stabilizer.pendingChanges().stream(), run.regionOperator.pendingChanges().stream())
                    .toList();
            long elapsedNanos = run.loop.nowNanos() - startNanos;
            if (pending.isEmpty()) {
                return;
            }
            if (elapsedNanos >= SETTLE_TIMEOUT.toNanos()) {
                oracle.reportProblem("the ring is not stable " + SETTLE_TIMEOUT + " after healing: " + pending);
                return;
            }
            if (elapsedNanos >= OVERDUE_AFTER.toNanos() && !restarted) {
                // An unreadable index is rebuilt at the next start, as the node advises.
                run.faults.restartDamaged();
                restarted = true;
            }
            if (run.loop.nowNanos() >= nextActionNanos) {
                stabilizer.step(random, elapsedNanos >= OVERDUE_AFTER.toNanos());
                nextActionNanos = run.loop.nowNanos() + OPERATOR_INTERVAL.toNanos();
            }
            cluster.run(Duration.ofMillis(200));
        }
    }

    private boolean awaitMembersServing() {
        long deadlineNanos = run.loop.nowNanos() + SERVING_TIMEOUT.toNanos();
        while (!allMembersServe()) {
            if (run.loop.nowNanos() >= deadlineNanos) {
                oracle.reportProblem("not all nodes of the core are serving " + SERVING_TIMEOUT + " after healing: "
                        + describeMachines());
                return false;
            }
            run.faults.restartDead(run.deadMachine());
            cluster.run(Duration.ofMillis(200));
        }
        return true;
    }

    private boolean allMembersServe() {
        for (int i = 0; i < cluster.machines().size(); i++) {
            boolean serving = cluster.machine(i).isRunning() && cluster.node(i).isServing();
            if (i != run.deadMachine()
                    && !serving
                    && run.operators.isInRing(i)
                    && !run.faults.disks().isClone(i)
                    && !run.faults.isSwitchedOff(i)) {
                return false;
            }
        }
        return true;
    }

    private String describeMachines() {
        StringBuilder text = new StringBuilder();
        for (int i = 0; i < cluster.machines().size(); i++) {
            text.append(cluster.machine(i).name());
            if (cluster.machine(i).isRunning()) {
                boolean ready = cluster.node(i).node().isReady();
                text.append(ready ? " ready, writes blocked by " : " not ready, writes blocked by ")
                        .append(cluster.node(i).node().publisher().writeBlocks());
            } else {
                text.append(" is not running ")
                        .append(run.faults.startFailures().get(i));
            }
            text.append(", faults ").append(cluster.machine(i).fatalFaults()).append("; ");
        }
        return text.toString();
    }
}
