package io.gramme.chaos.swarm;

import io.gramme.chaos.cluster.Cluster;
import io.gramme.chaos.oracle.FinalCheck;
import io.gramme.chaos.oracle.Oracle;
import io.gramme.chaos.oracle.Replicas;
import io.gramme.ring.Key;
import java.time.Duration;
import java.util.List;
import java.util.function.Supplier;
import java.util.stream.Stream;

/** Waits until the copies of a healed cluster are equal, and checks their contents. */
final class ConvergencePhase {
    /** The time in which a healthy cluster completes all eligible purges. */
    static final Duration PURGES = Duration.ofSeconds(25);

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
        run.enter("converging");
        Supplier<List<Key>> otherKeys = () -> Stream.concat(run.strong.keys().stream(), run.documents.keys().stream())
                .toList();
        Convergence convergence = new Convergence(cluster, oracle, otherKeys, run.faults, run.dead());
        run.collections.awaitFills(run.faults);
        boolean reached = convergence.reach();
        if (reached && plan.purges()) {
            cluster.run(PURGES);
            reached = convergence.reach();
        }
        if (reached && !convergence.someWaitForTheDead()) {
            Replicas replicas = new Replicas(cluster);
            oracle.keys().forEach(key -> replicas.show(key, oracle));
            int durableNeeded = plan.victim() >= 0 || run.dead() >= 0 ? 2 : 1;
            run.documents.checkConverged(convergence, durableNeeded);
            FinalCheck check = new FinalCheck(oracle, run.workload.reads().reaches(), durableNeeded);
            oracle.keys().forEach(key -> check.check(key, convergence.agreed(key), "after convergence"));
            run.collections.auditAll();
            run.collections.compareWithStore(convergence, run.dead() < 0);
            // A damaged owner is not trusted until the dead one returns, so their partitions have no majority for
            // feeds.
            if (run.dead() < 0 || plan.victim() < 0) {
                run.feeds.compareWithStore(convergence::agreed);
            }
        }
    }

    /** Patches the documents once more, and then leaves them idle until they must have been folded or purged. */
    void idleDocuments() {
        run.enter("leaving the documents idle");
        run.documents.checkHealed();
        if (run.documents.awaitsShrinking()) {
            cluster.run(run.documents.receiptLifetime());
            converge();
            run.documents.checkShrunk();
        }
    }
}
