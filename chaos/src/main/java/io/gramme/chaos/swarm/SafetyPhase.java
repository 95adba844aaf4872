package io.gramme.chaos.swarm;

import io.gramme.chaos.cluster.Cluster;
import io.gramme.chaos.cluster.RegionTopology;
import io.gramme.chaos.oracle.Oracle;
import io.gramme.node.base.runtime.Randomness;
import io.gramme.ring.Ring;
import java.io.IOException;
import java.time.Duration;

/** Starts the cluster and executes the plan's steps, while the oracles check every response. */
final class SafetyPhase {
    private static final Duration START_TIMEOUT = Duration.ofSeconds(30);
    private static final int STEPS_PER_CHECK = 8;
    private static final int STEPS_PER_SDK_CALL = 4;

    private final RunContext run;
    private final SwarmPlan plan;
    private final Cluster cluster;
    private final Oracle oracle;
    private final RestartCheck restartCheck;
    private final boolean runsPrograms;

    SafetyPhase(RunContext run) {
        this.run = run;
        this.plan = run.plan;
        this.cluster = run.cluster;
        this.oracle = run.oracle;
        this.restartCheck = new RestartCheck(run);
        this.runsPrograms = plan.has(Action.EVERYDAY_PROGRAM) && plan.isEveryday();
    }

    void startCluster() {
        try {
            for (int i = 0; i < plan.shape().nodes(); i++) {
                cluster.start(i);
            }
        } catch (IOException e) {
            oracle.reportProblem("a node failed to start on a bootstrapped disk: " + e.getMessage());
        }
        if (!cluster.runUntil(START_TIMEOUT, this::initialMembersServe)) {
            oracle.reportProblem("not all nodes are serving " + START_TIMEOUT + " after the start");
        }
    }

    private boolean initialMembersServe() {
        // With regions, the oracles require the very first local requests to succeed.
        return cluster.running().size() == plan.shape().nodes()
                && cluster.running().stream()
                        .allMatch(node -> node.isServing() && (!plan.shape().hasRegions() || node.isRestoreRuledOut()));
    }

    void runSteps() {
        if (plan.shape().hasRegions()) {
            run.regionOracles.start();
        }
        run.documents.begin();
        if (runsPrograms) {
            run.everyday.begin();
        }
        long startNanos = run.loop.nowNanos();
        int stepsDone = 0;
        boolean usesSdk = plan.usesSdk();
        run.strong.begin();
        for (Step step : plan.steps()) {
            if (!oracle.hasNoProblems()) {
                return;
            }
            run.enterPhase(step);
            run.eventFaults.runUntil(startNanos + step.atNanos(), this::execute);
            execute(step);
            Randomness random = step.randomness().fork("sdk");
            if (usesSdk && random.nextInt(STEPS_PER_SDK_CALL) == 0) {
                run.sdk.startCalls(random);
            }
            if (++stepsDone % STEPS_PER_CHECK == 0) {
                run.ringMonitor.poll();
                run.collectionChecks.poll();
                checkFeatureLevel();
                run.inFlightCalls.check();
            }
        }
        run.eventFaults.finish(this::execute);
        run.everyday.awaitPrograms();
    }

    private void execute(Step step) {
        run.simulation.trace().record("step", step.action().name(), step.number());
        if (step.action().awaitsEvent()) {
            run.eventFaults.setTrap(step);
            return;
        }
        onFault(step);
        apply(step);
        if (runsPrograms) {
            notifyPrograms(step);
        }
        if (step.action() == Action.START) {
            restartCheck.afterStart(step, this::apply);
        }
    }

    private void notifyPrograms(Step step) {
        if (step.action() == Action.EVERYDAY_PROGRAM) {
            run.everyday.startProgram(step.machine(), step.randomness());
        } else if (step.action().endsFault()) {
            run.everyday.faults().onFaultEnded();
        } else if (step.action().isLocalFault()) {
            run.everyday
                    .faults()
                    .onFaultBegan(
                            step.action() == Action.PARTITION && plan.shape().nodes() > 3);
        }
    }

    private void apply(Step step) {
        if (step.action().affectsWholeRegion() && !step.action().affectsRegionLinks()) {
            run.regionOperator.apply(step);
        } else if (step.action() == Action.RING_CHANGE) {
            run.operators.changeRing(step.randomness());
        } else if (step.action() == Action.SPARE_OFFERED) {
            run.spares.offer(step.randomness());
        } else if (step.action() == Action.SPARE_WITHDRAWN) {
            run.spares.withdraw();
        } else if (step.action() == Action.RAISE_LEVEL) {
            run.faults.delaySomeNameIndexBuilds(step.randomness());
            run.operators.raiseFeatureLevel(step.randomness());
        } else if (step.action() == Action.ENABLE_STRONG) {
            run.operators.enableStrongKeys(step.randomness());
        } else if (step.action() == Action.BUCKET_CHANGE) {
            run.settingChanges.apply(step);
        } else if (step.action() == Action.HTTP_CLIENT) {
            run.http.start(step.machine(), plan.hasStrongKeys(), step.randomness());
        } else if (step.action().isTenantOperation()) {
            run.tenants.apply(step);
        } else if (step.action() == Action.COMPACT) {
            new PackedLogs(run).compact(step.machine(), () -> {});
        } else if (step.action() == Action.REPAIR || step.action() == Action.DRAIN) {
            run.maintenance.apply(step);
        } else if (step.action() == Action.STRONG_OPERATION) {
            run.strong.apply(step);
        } else if (step.action().isDocumentOperation()) {
            run.documents.apply(step);
        } else if (step.action().isIndexOperation()) {
            run.indexes.apply(step);
        } else if (step.action() == Action.START_FEED_CONSUMER) {
            run.feeds.add(FeedTraffic.buckets(plan), plan.hasStrongKeys(), step.randomness());
        } else if (step.action() == Action.START_BACKUP) {
            run.backup.start(step.randomness());
        } else if (step.action() == Action.DISTURB_BACKUP) {
            run.backup.injectFault(step.randomness());
        } else if (step.action().reachesLimit()) {
            reachLimit(step);
        } else if (step.action().isFault()) {
            run.ringMonitor.beforeFault(step.machine());
            run.collectionChecks.beforeFault(step);
            run.faults.apply(step);
            run.ringMonitor.afterFault(step.machine());
        } else if (step.action() != Action.TINY_SIZES && step.action() != Action.EVERYDAY_PROGRAM) {
            run.workload.apply(step);
        }
    }

    private void reachLimit(Step step) {
        switch (step.action()) {
            case WRITE_BURST -> run.limits.writeBurst(step.randomness());
            case KEY_FAULT -> run.limits.failKey(step.randomness());
            case FILL_DISKS -> run.fullDisks.fill(step.randomness());
            default -> run.fullDisks.deleteSome(step.randomness());
        }
    }

    /** Reports the regions that a step may disturb. */
    private void onFault(Step step) {
        if (step.action().isLocalFault()) {
            run.workload.readCheck().responderTracker().onLocalFault();
        }
        RegionTopology topology = plan.shape().topology();
        if (step.action().affectsAllRegions()) {
            topology.regions().forEach(run.regionOracles::onFaultIn);
        } else if (step.action().isLocalFault() && !step.action().endsFault()) {
            run.regionOracles.onFaultIn(topology.regionOf(step.machine()));
        } else if (step.action() == Action.CLOCK_STEP) {
            run.regionOracles.onClockStep(step.machine());
        }
    }

    /** Checks that the feature level does not exceed the level that any member supports. */
    private void checkFeatureLevel() {
        Ring ring = run.cluster.newestRing();
        for (int i = 0; i < cluster.machines().size(); i++) {
            boolean runsOldRelease = cluster.machine(i).isRunning() && !cluster.isUpgraded(i);
            if (runsOldRelease
                    && ring != null
                    && ring.level().number() > plan.shape().featureLevel()
                    && ring.members().byId(cluster.node(i).id()).isPresent()) {
                oracle.reportProblem(
                        cluster.machine(i).name() + " is a member but does not support feature level " + ring.level());
            }
        }
    }
}
