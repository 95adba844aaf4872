package io.gramme.chaos.swarm;

import io.gramme.chaos.cluster.Cluster;
import io.gramme.chaos.oracle.Oracle;
import io.gramme.node.base.runtime.Randomness;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;

/** Ends the faults, and waits until the nodes serve and the ring is stable. */
final class HealingPhase {
    private static final Duration SERVE = Duration.ofMinutes(2);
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
        run.enter("healing");
        run.workload.stopWalks();
        run.documents.stop();
        run.feeds.faultsStopped();
        run.sdk.heal();

        run.faults.heal(plan.crippled());
        run.regions.onHealed();
        if (!awaitCore()) {
            return;
        }
        cluster.run(Duration.ofMillis(Cluster.BUDGET_MILLIS + 500L));
        run.calls.check();
        run.sdk.awaitCalls();
        settleRing();
    }

    /** Restarts the machine that stayed dead. */
    void revive() {
        run.strong.checkWithoutAMember();
        run.enter("restarting the dead machine");
        run.reviveDead();
        run.operators.onDeadRevived();
        if (awaitCore()) {
            settleRing();
        }
    }

    /** Runs until all moves have completed or an operator has cancelled them. */
    void settleRing() {
        run.enter("settling the ring");
        Randomness random = run.simulation.fork("settling");
        long begin = run.loop.nowNanos();
        long nextTurn = begin;
        boolean restarted = false;
        while (true) {
            run.rings.poll();
            List<String> pending = Stream.concat(
                            run.operators.pendingChanges().stream(), run.regions.pendingChanges().stream())
                    .toList();
            long waited = run.loop.nowNanos() - begin;
            if (pending.isEmpty()) {
                return;
            }
            if (waited >= SETTLE_TIMEOUT.toNanos()) {
                oracle.problem("the ring is not stable " + SETTLE_TIMEOUT + " after healing: " + pending);
                return;
            }
            if (waited >= OVERDUE_AFTER.toNanos() && !restarted) {
                // An unreadable index is rebuilt at the next start, as the node advises.
                run.faults.restartDamaged();
                restarted = true;
            }
            if (run.loop.nowNanos() >= nextTurn) {
                run.operators.settle(random, waited >= OVERDUE_AFTER.toNanos());
                nextTurn = run.loop.nowNanos() + OPERATOR_INTERVAL.toNanos();
            }
            cluster.run(Duration.ofMillis(200));
        }
    }

    private boolean awaitCore() {
        long end = run.loop.nowNanos() + SERVE.toNanos();
        while (!coreServes()) {
            if (run.loop.nowNanos() >= end) {
                oracle.problem("not all nodes of the core are serving " + SERVE + " after healing: " + writeBlocks());
                return false;
            }
            run.faults.startDead(run.dead());
            cluster.run(Duration.ofMillis(200));
        }
        return true;
    }

    private boolean coreServes() {
        for (int i = 0; i < cluster.machines().size(); i++) {
            boolean up = cluster.machine(i).isRunning() && cluster.node(i).serves();
            if (i != run.dead()
                    && !up
                    && run.operators.isInRing(i)
                    && !run.faults.disks().isCopy(i)
                    && !run.faults.isSwitchedOff(i)) {
                return false;
            }
        }
        return true;
    }

    private String writeBlocks() {
        StringBuilder text = new StringBuilder();
        for (int i = 0; i < cluster.machines().size(); i++) {
            text.append(cluster.machine(i).name());
            if (cluster.machine(i).isRunning()) {
                boolean ready = cluster.node(i).node().isReady();
                text.append(ready ? " ready, writes blocked by " : " not ready, writes blocked by ")
                        .append(cluster.node(i).node().publisher().writeBlocks());
            } else {
                text.append(" is not running ")
                        .append(run.faults.refusedStarts().get(i));
            }
            text.append(", faults ").append(cluster.machine(i).fatalFaults()).append("; ");
        }
        return text.toString();
    }
}
