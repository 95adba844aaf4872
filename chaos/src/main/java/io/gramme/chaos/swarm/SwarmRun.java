package io.gramme.chaos.swarm;

import io.gramme.chaos.cluster.BootstrappedDisks;
import io.gramme.chaos.cluster.Cluster;
import io.gramme.chaos.cluster.Geography;
import io.gramme.chaos.cluster.RunningNode;
import io.gramme.chaos.documents.DocumentClients;
import io.gramme.chaos.feed.FeedConsumers;
import io.gramme.chaos.oracle.FinalCheck;
import io.gramme.chaos.oracle.Oracle;
import io.gramme.chaos.oracle.Reaches;
import io.gramme.chaos.oracle.RecordTap;
import io.gramme.chaos.oracle.Replicas;
import io.gramme.chaos.reach.CoverageCollector;
import io.gramme.chaos.reach.CoverageEvent;
import io.gramme.chaos.regions.Findings;
import io.gramme.chaos.regions.RegionOracles;
import io.gramme.chaos.sim.SimNode;
import io.gramme.chaos.sim.Simulation;
import io.gramme.chaos.sim.Trace;
import io.gramme.chaos.strong.StrongClients;
import io.gramme.history.HistoryWriter;
import io.gramme.node.app.NodeMetrics;
import io.gramme.node.base.runtime.Randomness;
import io.gramme.node.base.runtime.sim.SimLoop;
import io.gramme.ring.Key;
import io.gramme.ring.Ring;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Stream;

/** Executes one plan in three phases: safety, healing and convergence. Some plans add a {@link RecoveryPhase}. */
final class SwarmRun {
    private static final Duration START = Duration.ofSeconds(30);
    private static final Duration CLOCK_JUMP = Duration.ofHours(1);
    private static final Duration EMPTYING = Duration.ofSeconds(30);
    private static final Duration SERVE = Duration.ofMinutes(2);
    /** Allows for failure detection, transfers, switches, removing a dead member after a minute, and cancellation. */
    private static final Duration REST = Duration.ofMinutes(5);

    private static final Duration IMPATIENCE = Duration.ofMinutes(2);
    private static final Duration OPERATOR_TURN = Duration.ofSeconds(10);

    private static final int ROTTEN_AT_REST = 3;
    /** The time in which a healthy cluster completes all eligible purges. */
    private static final Duration PURGES = Duration.ofSeconds(25);

    private static final int CHECK_EVERY = 8;

    private final SwarmPlan plan;
    private final Simulation simulation;
    private final SimLoop loop;
    private final Oracle oracle;
    private final Cluster cluster;
    private final Faults faults;
    private final Operators operators;
    private final RingWatch rings;
    private final Workload workload;
    private final CollectionChecks collections;
    private final StrongTraffic strong;
    private final DocumentTraffic documents;
    private final FeedConsumers feeds;
    private final OpenCalls calls;
    private final RegionOracles regionOracles;
    private final RegionOperator regions;
    private final CoverageCollector watch;
    private int dead;
    private int addedSteps;
    private Object phase = "start";

    /** The recipients of a run's events. */
    record Outputs(Trace trace, HistoryWriter history, NodeMetrics metrics, CoverageCollector watch) {}

    SwarmRun(SwarmPlan plan, BootstrappedDisks founded, Outputs outputs) {
        NodeMetrics metrics = outputs.metrics;
        this.plan = plan;
        this.watch = outputs.watch;
        this.dead = plan.crippled();
        this.simulation = new Simulation(plan.seed(), outputs.trace);
        this.loop = simulation.loop();
        this.oracle = new Oracle(
                Set.of(Cluster.LWW_BUCKET), new Oracle.Promises(plan.purges(), plan.hasOneTime()), loop::nowNanos);
        this.cluster = Cluster.founded(simulation, plan.shape(), founded, metrics);
        for (int i = 0; i < plan.spares(); i++) {
            cluster.addMachine(metrics);
        }
        this.faults = new Faults(cluster, plan, watch);
        this.rings = new RingWatch(cluster, watch);
        this.operators = new Operators(cluster, faults, watch, plan);
        Reaches reaches = new Reaches(cluster, !plan.isUndisturbed());
        this.workload = new Workload(cluster, plan, oracle, reaches, watch);
        this.calls = new OpenCalls(cluster, workload.open(), faults, oracle);
        this.collections = new CollectionChecks(cluster, oracle, workload, plan.rots());
        this.strong = new StrongTraffic(
                cluster,
                plan,
                new StrongClients.Observers(oracle::problem, watch, workload.open()::put, outputs.history));
        this.documents = new DocumentTraffic(
                cluster, plan, reaches, new DocumentClients.Observers(oracle::problem, watch, workload.open()::put));
        this.feeds = FeedTraffic.consumers(plan, oracle, workload, documents.clients());
        this.regionOracles = new RegionOracles(
                cluster,
                reaches,
                new RegionOracles.Conditions(plan.isFaultless(), !plan.isLazy(), plan.victim() < 0, plan.hasOneTime()),
                new Findings(oracle::problem, watch::count));
        this.regions = new RegionOperator(
                cluster, plan, new RegionOperator.Parties(faults, operators, strong, regionOracles, watch));
        this.cluster.tap(watch.tap(documents.tap(new RecordTap(oracle)), cluster));
    }

    /** Returns the violations, one line each. */
    List<String> run() {
        begin();
        if (oracle.isContent() && plan.data() == SwarmPlan.Data.CROWDED) {
            workload.writeCrowd(simulation.fork("crowd"));
        }
        safety();
        if (!plan.isUndisturbed() || dead >= 0 || plan.losesNodes()) {
            // Healing restarts machines, and the later phases add faults.
            plan.shape().geography().regions().forEach(regionOracles::onFaultIn);
        }
        boolean purgesWithoutAMember = dead >= 0 && plan.purges();
        if (oracle.isContent() && purgesWithoutAMember) {
            leaveHints();
        }
        if (oracle.isContent()) {
            heal();
        }
        if (oracle.isContent() && purgesWithoutAMember) {
            deleteAndPurge();
        }
        if (oracle.isContent() && plan.rots()) {
            rot();
        }
        if (oracle.isContent()) {
            converge();
        }
        if (oracle.isContent() && dead >= 0) {
            revive();
        }
        if (oracle.isContent()) {
            phase = "checking the strong keys";
            strong.checkHealed();
        }
        if (oracle.isContent()) {
            restDocuments();
        }
        feeds.stop();
        if (oracle.isContent() && !plan.hasOneTime() && !plan.losesNodes()) {
            expire();
        }
        checkDisks();
        if (oracle.isContent() && plan.losesNodes()) {
            recover();
        }
        if (oracle.isContent()) {
            collections.auditAll();
        }
        strong.checkHistory();
        return oracle.problems();
    }

    /** Patches the documents once more, and then leaves them idle until they must have been folded or purged. */
    private void restDocuments() {
        phase = "leaving the documents idle";
        documents.checkHealed();
        if (documents.awaitsShrinking()) {
            cluster.run(documents.receiptLifetime());
            converge();
            documents.checkShrunk();
        }
    }

    /** Steps some or all clocks forward for long enough that nodes would empty the values that seem expired. */
    private void expire() {
        phase = "emptying expired values";
        Randomness random = simulation.fork("expiry");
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

    private void recover() {
        phase = "recovering from the loss of nodes";
        try {
            new RecoveryPhase(cluster, faults, simulation.fork("recovery"), strong)
                    .run()
                    .forEach(oracle::problem);
            feeds.checkRecovered();
        } catch (IOException fault) {
            oracle.problem("a node failed to start during the recovery: " + fault.getMessage());
        }
    }

    /** Without injected bit rot, no data may become unreadable, even after power failures. */
    private void checkDisks() {
        long unreadable = watch.of(CoverageEvent.UNREADABLE_MET);
        if (unreadable > 0 && !plan.rots()) {
            oracle.problem(unreadable + " lookups encountered unreadable data although no bit rot was injected");
        }
    }

    /** The current phase, for messages. */
    String phase() {
        return phase.toString();
    }

    Workload.Counts counts() {
        return workload.counts();
    }

    Cluster cluster() {
        return cluster;
    }

    Simulation simulation() {
        return simulation;
    }

    private void begin() {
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

    private void safety() {
        if (plan.shape().hasRegions()) {
            regionOracles.start();
        }
        documents.begin();
        long origin = loop.nowNanos();
        int done = 0;
        strong.begin();
        for (Step step : plan.steps()) {
            if (!oracle.isContent()) {
                return;
            }
            phase = step;
            long wait = origin + step.atNanos() - loop.nowNanos();
            if (wait > 0) {
                loop.runFor(Duration.ofNanos(wait));
            }
            simulation.trace().note("step", step.action().name(), step.number());
            onFault(step);
            if (step.action().isOnRegions() && !step.action().isBetweenRegions()) {
                regions.apply(step);
            } else if (step.action() == Action.RING_CHANGE) {
                operators.change(step.randomness());
            } else if (step.action() == Action.RAISE_LEVEL) {
                faults.delaySomeFills(step.randomness());
                operators.raise(step.randomness());
            } else if (step.action() == Action.ENABLE_STRONG) {
                operators.enableStrongKeys(step.randomness());
            } else if (step.action() == Action.STRONG) {
                strong.apply(step);
            } else if (step.action().isOnDocuments()) {
                documents.apply(step);
            } else if (step.action() == Action.FOLLOW) {
                feeds.add(FeedTraffic.buckets(plan), step.randomness());
            } else if (step.action().isFault()) {
                rings.beforeFault(step.machine());
                collections.beforeFault(step);
                faults.apply(step);
                rings.afterFault(step.machine());
            } else {
                workload.apply(step);
            }
            if (++done % CHECK_EVERY == 0) {
                rings.look();
                collections.look();
                checkReleases();
                calls.check();
            }
        }
    }

    /** Reports the regions that a step may disturb. */
    private void onFault(Step step) {
        Geography geography = plan.shape().geography();
        if (step.action().isEverywhere()) {
            geography.regions().forEach(regionOracles::onFaultIn);
        } else if (step.action().isLocalFault() && !step.action().endsFault()) {
            regionOracles.onFaultIn(geography.regionOf(step.machine()));
        }
    }

    /** Checks that the feature level does not exceed the level that any member supports. */
    private void checkReleases() {
        Ring ring = operators.newest();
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

    private void heal() {
        phase = "healing";
        workload.stopWalks();
        documents.stop();
        feeds.calm();

        faults.heal(plan.crippled());
        regions.onHealed();
        if (!awaitCore()) {
            return;
        }
        cluster.run(Duration.ofMillis(Cluster.BUDGET_MILLIS + 500L));
        calls.check();
        settleRing();
    }

    /** Overwrites all keys while another machine is down, so that the machine that will stay dead is left with hints. */
    private void leaveHints() {
        phase = "leaving hints on the machine that will stay dead";
        Randomness random = simulation.fork("hints");
        int nodes = plan.shape().nodes();
        int other = (dead + 1 + random.nextInt(nodes - 1)) % nodes;
        rings.beforeFault(other);
        faults.apply(addedStep(Action.PROCESS_DEATH, other, random));
        rings.afterFault(other);
        replaceAll(Action.READ_MODIFY_WRITE, random);
    }

    /** Deletes all keys while a member is dead, and waits for longer than the short purge ledger keeps them. */
    private void deleteAndPurge() {
        phase = "deleting while a member is dead";
        long purges = watch.of(CoverageEvent.PURGE_COMPLETED);
        replaceAll(Action.DELETE, simulation.fork("deletes"));
        cluster.run(PURGES.plus(SwarmPlan.SHORT_MEMORY));
        if (watch.of(CoverageEvent.PURGE_COMPLETED) > purges) {
            watch.count(CoverageEvent.PURGED_WITHOUT_A_MEMBER);
        }
    }

    private void replaceAll(Action action, Randomness random) {
        for (Key key : List.copyOf(oracle.keys())) {
            int machine = random.nextInt(plan.shape().nodes());
            if (cluster.machine(machine).isRunning()) {
                workload.replace(addedStep(action, machine, random), key);
            }
        }
        cluster.run(Duration.ofMillis(2L * Cluster.BUDGET_MILLIS));
    }

    private Step addedStep(Action action, int machine, Randomness random) {
        return new Step(Integer.MAX_VALUE - addedSteps++, loop.nowNanos(), action, machine, random.nextLong());
    }

    /** Corrupts data at rest, which no client will overwrite, so the node must detect and repair it itself. */
    private void rot() {
        Randomness random = simulation.fork("rot");
        for (int i = 0; i < ROTTEN_AT_REST; i++) {
            faults.disks().flipLive(plan.victim(), random);
        }
    }

    /** Runs until all moves have completed or an operator has cancelled them. */
    private void settleRing() {
        phase = "settling the ring";
        Randomness random = simulation.fork("settling");
        long begin = loop.nowNanos();
        long nextTurn = begin;
        boolean restarted = false;
        while (true) {
            rings.look();
            List<String> unrest = Stream.concat(operators.unrest().stream(), regions.unrest().stream())
                    .toList();
            long waited = loop.nowNanos() - begin;
            if (unrest.isEmpty()) {
                return;
            }
            if (waited >= REST.toNanos()) {
                oracle.problem("the ring is not stable " + REST + " after healing: " + unrest);
                return;
            }
            if (waited >= IMPATIENCE.toNanos() && !restarted) {
                // An unreadable index is rebuilt at the next start, as the node advises.
                faults.restartDamaged();
                restarted = true;
            }
            if (loop.nowNanos() >= nextTurn) {
                operators.settle(random, waited >= IMPATIENCE.toNanos());
                nextTurn = loop.nowNanos() + OPERATOR_TURN.toNanos();
            }
            cluster.run(Duration.ofMillis(200));
        }
    }

    private boolean awaitCore() {
        long end = loop.nowNanos() + SERVE.toNanos();
        while (!coreServes()) {
            if (loop.nowNanos() >= end) {
                oracle.problem("not all nodes of the core are serving " + SERVE + " after healing: " + bars());
                return false;
            }
            faults.startDead(dead);
            cluster.run(Duration.ofMillis(200));
        }
        return true;
    }

    private boolean coreServes() {
        for (int i = 0; i < cluster.machines().size(); i++) {
            boolean up = cluster.machine(i).isRunning() && cluster.node(i).serves();
            if (i != dead && !up && operators.isInRing(i) && !faults.disks().isCopy(i) && !faults.isSwitchedOff(i)) {
                return false;
            }
        }
        return true;
    }

    private String bars() {
        StringBuilder text = new StringBuilder();
        for (int i = 0; i < cluster.machines().size(); i++) {
            text.append(cluster.machine(i).name());
            if (cluster.machine(i).isRunning()) {
                boolean ready = cluster.node(i).node().isReady();
                text.append(ready ? " ready, writes blocked by " : " not ready, writes blocked by ")
                        .append(cluster.node(i).node().board().bars());
            } else {
                text.append(" is not running ").append(faults.refusedStarts().get(i));
            }
            text.append(", faults ").append(cluster.machine(i).fatalFaults()).append("; ");
        }
        return text.toString();
    }

    /** Restarts the machine that stayed dead, and checks that data that only it held is not lost. */
    private void revive() {
        strong.checkWithoutAMember();
        phase = "restarting the dead machine";
        dead = -1;
        operators.everybodyLives();
        if (awaitCore()) {
            settleRing();
        }
        if (oracle.isContent()) {
            converge();
        }
    }

    /** Waits for equal copies and checks them. If a node is waiting for the dead machine, the check is deferred. */
    private void converge() {
        phase = "converging";
        Supplier<List<Key>> otherKeys = () ->
                Stream.concat(strong.keys().stream(), documents.keys().stream()).toList();
        Convergence convergence = new Convergence(cluster, oracle, otherKeys, faults, dead);
        collections.awaitFills(faults);
        boolean reached = convergence.reach();
        if (reached && plan.purges()) {
            cluster.run(PURGES);
            reached = convergence.reach();
        }
        if (reached && !convergence.someWaitForTheDead()) {
            Replicas replicas = new Replicas(cluster);
            oracle.keys().forEach(key -> replicas.show(key, oracle));
            int durableNeeded = plan.victim() >= 0 || dead >= 0 ? 2 : 1;
            documents.checkConverged(convergence, durableNeeded);
            FinalCheck check = new FinalCheck(oracle, workload.reads().reaches(), durableNeeded);
            oracle.keys().forEach(key -> check.check(key, convergence.agreed(key), "after convergence"));
            collections.auditAll();
            collections.compareWithStore(convergence, dead < 0);
            // A damaged owner is not trusted until the dead one returns, so their partitions have no majority for
            // feeds.
            if (dead < 0 || plan.victim() < 0) {
                feeds.compareWithStore(convergence::agreed);
            }
        }
    }
}
