package io.gramme.chaos.swarm;

import io.gramme.chaos.cluster.Cluster;
import io.gramme.chaos.cluster.RunningNode;
import io.gramme.chaos.oracle.FinalCheck;
import io.gramme.chaos.oracle.Oracle;
import io.gramme.chaos.oracle.ReplicaInspector;
import io.gramme.node.cluster.membership.ClusterView;
import io.gramme.node.cluster.membership.Condition;
import io.gramme.ring.Key;
import io.gramme.ring.Ring;
import java.time.Duration;
import java.util.List;
import java.util.function.Supplier;
import java.util.stream.Stream;

/** Waits until the copies of a healed cluster are equal, and checks their contents. */
final class ConvergencePhase {
    private static final Duration RECONNECT_TIMEOUT = Duration.ofSeconds(30);

    /** The time in which a healthy cluster completes all eligible purges. */
    static final Duration PURGE_DURATION = Duration.ofSeconds(25);

    private final RunContext run;
    private final SwarmPlan plan;
    private final Cluster cluster;
    private final Oracle oracle;

    ConvergencePhase(RunContext run) {
        this.run = run;
        this.plan = run.plan;
        this.cluster = run.cluster;
        this.oracle = run.oracle;
    }

    /** Waits for equal copies and checks them. If a node is waiting for the dead machine, the check is deferred. */
    void converge() {
        run.enterPhase("converging");
        Supplier<List<Key>> otherKeys = () -> Stream.of(
                        run.strong.keys(),
                        run.documents.keys(),
                        run.http.keys(),
                        run.tenants.keys(),
                        run.everyday.keys())
                .flatMap(List::stream)
                .toList();
        ConvergenceCheck convergence = new ConvergenceCheck(cluster, oracle, otherKeys, run.faults, run.deadMachine());
        run.collectionChecks.awaitNameIndexBuilds(run.faults);
        boolean converged = convergence.awaitConvergence(run.limits::resolveReportedKeys);
        if (converged && plan.purges()) {
            cluster.run(PURGE_DURATION);
            converged = convergence.awaitConvergence(run.limits::resolveReportedKeys);
        }
        if (converged && !convergence.anyWaitsForDeadMember()) {
            ReplicaInspector replicas = new ReplicaInspector(cluster);
            oracle.keys().forEach(key -> replicas.reportTo(key, oracle));
            int minDurableCopies = plan.diskFaultMachine() >= 0 || run.deadMachine() >= 0 ? 2 : 1;
            run.documents.checkConverged(convergence, minDurableCopies);
            FinalCheck check = new FinalCheck(oracle, run.workload.readCheck().responderTracker(), minDurableCopies);
            oracle.keys().forEach(key -> check.check(key, convergence.agreedRecord(key), "after convergence"));
            run.everyday.checkConverged();
            run.collectionChecks.auditAll();
            compareLists(convergence);
            run.indexes.checkSettled();
            // A damaged owner is not trusted until the dead one returns, so their partitions have no majority for
            // feeds.
            if (run.deadMachine() < 0 || plan.diskFaultMachine() < 0) {
                run.feeds.compareWithStore(convergence::agreedRecord);
                run.backup.compareWithStore();
            }
        }
    }

    /** Patches the documents once more, and then leaves them idle until they must have been folded or purged. */
    void idleDocuments() {
        run.enterPhase("leaving the documents idle");
        run.documents.checkHealed();
        if (run.documents.shouldCheckShrinking()) {
            cluster.run(run.documents.receiptLifetime());
            converge();
            run.documents.checkShrunk();
        }
    }

    /** A scrub may find bit rot during the lists, and its node then counts for no quorum until it is repaired. */
    private void compareLists(ConvergenceCheck convergence) {
        boolean allRunning = run.deadMachine() < 0;
        boolean mayRepeat = allRunning && plan.hasBitRot();
        if (allRunning) {
            // The copies can agree before the last connection is back, and a bucket may require all
            // owners.
            cluster.runUntil(
                    RECONNECT_TIMEOUT, () -> cluster.running().stream().allMatch(ConvergencePhase::knowsOfNoCutLink));
        }
        if (!run.collectionChecks.compareWithStore(convergence, allRunning && !mayRepeat)
                && mayRepeat
                && convergence.awaitConvergence(run.limits::resolveReportedKeys)) {
            run.collectionChecks.compareWithStore(convergence, true);
        }
    }

    private static boolean knowsOfNoCutLink(RunningNode node) {
        ClusterView view = node.node().views(0).current();
        Ring ring = view.ring();
        return ring == null
                || ring.members().active().stream()
                        .allMatch(member -> member.index() == view.selfIndex()
                                || !view.peer(member.index()).conditions().contains(Condition.CUT_LINK));
    }
}
