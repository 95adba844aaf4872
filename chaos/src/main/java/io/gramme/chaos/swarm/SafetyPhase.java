package io.gramme.chaos.swarm;

import io.gramme.chaos.cluster.Cluster;
import io.gramme.chaos.cluster.Geography;
import io.gramme.chaos.oracle.Oracle;
import io.gramme.node.base.runtime.Randomness;
import io.gramme.ring.Ring;
import java.io.IOException;
import java.time.Duration;

/** Starts the cluster and executes the plan's steps, while the oracles check every response. */
final class SafetyPhase {
    private static final Duration START = Duration.ofSeconds(30);
    private static final int CHECK_EVERY = 8;
    private static final int SDK_EVERY = 4;

    private final RunContext run;
    private final SwarmPlan plan;
    private final Cluster cluster;
    private final Oracle oracle;

    SafetyPhase(RunContext run) {
        this.run = run;
        this.plan = run.plan;
        this.cluster = run.cluster;
        this.oracle = run.oracle;
    }

    void begin() {
        try {
            for (int i = 0; i < plan.shape().nodes(); i++) {
                cluster.start(i);
            }
        } catch (IOException fault) {
            oracle.problem("a node failed to start on a bootstrapped disk: " + fault.getMessage());
        }
        if (!cluster.runUntil(START, this::initialMembersServe)) {
            oracle.problem("not all nodes are serving " + START + " after the start");
        }
    }

    private boolean initialMembersServe() {
        // With regions, the oracles require the very first local requests to succeed.
        return cluster.running().size() == plan.shape().nodes()
                && cluster.running().stream()
                        .allMatch(node -> node.serves() && (!plan.shape().hasRegions() || node.isDiskConfirmed()));
    }

    void runSteps() {
        if (plan.shape().hasRegions()) {
            run.regionOracles.start();
        }
        run.documents.begin();
        long origin = run.loop.nowNanos();
        int done = 0;
        boolean usesSdk = plan.usesSdk();
        run.strong.begin();
        for (Step step : plan.steps()) {
            if (!oracle.isContent()) {
                return;
            }
            run.enter(step);
            long wait = origin + step.atNanos() - run.loop.nowNanos();
            if (wait > 0) {
                run.loop.runFor(Duration.ofNanos(wait));
            }
            run.simulation.trace().note("step", step.action().name(), step.number());
            onFault(step);
            apply(step);
            Randomness random = step.randomness().fork("sdk");
            if (usesSdk && random.nextInt(SDK_EVERY) == 0) {
                run.sdk.turn(random);
            }
            if (++done % CHECK_EVERY == 0) {
                run.rings.poll();
                run.collections.poll();
                checkReleases();
                run.calls.check();
            }
        }
    }

    private void apply(Step step) {
        if (step.action().isOnRegions() && !step.action().isBetweenRegions()) {
            run.regions.apply(step);
        } else if (step.action() == Action.RING_CHANGE) {
            run.operators.change(step.randomness());
        } else if (step.action() == Action.RAISE_LEVEL) {
            run.faults.delaySomeFills(step.randomness());
            run.operators.raise(step.randomness());
        } else if (step.action() == Action.ENABLE_STRONG) {
            run.operators.enableStrongKeys(step.randomness());
        } else if (step.action() == Action.BUCKET_CHANGE) {
            run.settings.apply(step);
        } else if (step.action() == Action.STRONG) {
            run.strong.apply(step);
        } else if (step.action().isOnDocuments()) {
            run.documents.apply(step);
        } else if (step.action() == Action.FOLLOW) {
            run.feeds.add(FeedTraffic.buckets(plan), step.randomness());
        } else if (step.action().isFault()) {
            run.rings.beforeFault(step.machine());
            run.collections.beforeFault(step);
            run.faults.apply(step);
            run.rings.afterFault(step.machine());
        } else {
            run.workload.apply(step);
        }
    }

    /** Reports the regions that a step may disturb. */
    private void onFault(Step step) {
        if (step.action().isLocalFault()) {
            run.workload.reads().reaches().onLocalFault();
        }
        Geography geography = plan.shape().geography();
        if (step.action().isEverywhere()) {
            geography.regions().forEach(run.regionOracles::onFaultIn);
        } else if (step.action().isLocalFault() && !step.action().endsFault()) {
            run.regionOracles.onFaultIn(geography.regionOf(step.machine()));
        }
    }

    /** Checks that the feature level does not exceed the level that any member supports. */
    private void checkReleases() {
        Ring ring = run.operators.newest();
        for (int i = 0; i < cluster.machines().size(); i++) {
            boolean old = cluster.machine(i).isRunning() && !cluster.isUpgraded(i);
            if (old
                    && ring != null
                    && ring.level().number() > plan.shape().speaks()
                    && ring.members().byId(cluster.node(i).id()).isPresent()) {
                oracle.problem(
                        cluster.machine(i).name() + " is a member but does not support feature level " + ring.level());
            }
        }
    }
}
