package io.gramme.chaos.swarm;

import io.gramme.chaos.cluster.BootstrappedDisks;
import io.gramme.chaos.cluster.Cluster;
import io.gramme.chaos.documents.DocumentClients;
import io.gramme.chaos.feed.FeedConsumers;
import io.gramme.chaos.oracle.DiskLosses;
import io.gramme.chaos.oracle.Oracle;
import io.gramme.chaos.oracle.Reaches;
import io.gramme.chaos.oracle.RecordTap;
import io.gramme.chaos.reach.CoverageCollector;
import io.gramme.chaos.regions.Findings;
import io.gramme.chaos.regions.RegionOracles;
import io.gramme.chaos.sdk.SdkClients;
import io.gramme.chaos.sim.Simulation;
import io.gramme.chaos.strong.StrongClients;
import io.gramme.node.app.NodeMetrics;
import io.gramme.node.base.runtime.sim.SimLoop;
import java.util.Set;

/** The cluster, clients, operators and oracles that the phases of one run share. */
final class RunContext {
    final SwarmPlan plan;
    final Simulation simulation;
    final SimLoop loop;
    final Oracle oracle;
    final Cluster cluster;
    final Faults faults;
    final Operators operators;
    final RingWatch rings;
    final Workload workload;
    final CollectionChecks collections;
    final SettingChanges settings;
    final StrongTraffic strong;
    final DocumentTraffic documents;
    final FeedConsumers feeds;
    final SdkClients sdk;
    final OpenCalls calls;
    final RegionOracles regionOracles;
    final RegionOperator regions;
    final CoverageCollector watch;
    private int dead;
    private Object phase = "start";

    RunContext(SwarmPlan plan, BootstrappedDisks founded, SwarmRun.Outputs outputs) {
        NodeMetrics metrics = outputs.metrics();
        this.plan = plan;
        this.watch = outputs.watch();
        this.dead = plan.crippled();
        this.simulation = new Simulation(plan.seed(), outputs.trace());
        this.loop = simulation.loop();
        this.oracle = new Oracle(
                Set.of(Cluster.LWW_BUCKET), new Oracle.Promises(plan.purges(), plan.clocksAgree()), loop::nowNanos);
        this.cluster = Cluster.founded(simulation, plan.shape(), founded, metrics);
        for (int i = 0; i < plan.spares(); i++) {
            cluster.addMachine(metrics);
        }
        this.faults = new Faults(cluster, plan, watch);
        this.rings = new RingWatch(cluster, watch);
        this.operators = new Operators(cluster, faults, watch, plan);
        DiskLosses losses = new DiskLosses(
                cluster,
                plan.isLazy(),
                machine -> faults.disks().isDamaged(machine) || faults.disks().isCopy(machine));
        Reaches reaches = new Reaches(cluster, !plan.isUndisturbed(), losses);
        this.workload = new Workload(cluster, plan, oracle, reaches, watch);
        this.settings = new SettingChanges(plan, oracle, workload);
        this.calls = new OpenCalls(cluster, workload.open(), faults, oracle);
        this.collections = new CollectionChecks(cluster, oracle, workload, plan.rots());
        this.strong = new StrongTraffic(
                cluster,
                plan,
                new StrongClients.Observers(oracle::problem, watch, workload.open()::put, outputs.history()));
        this.documents = new DocumentTraffic(
                cluster, plan, reaches, new DocumentClients.Observers(oracle::problem, watch, workload.open()::put));
        this.feeds = FeedTraffic.consumers(plan, oracle, workload, documents.clients());
        this.sdk = new SdkClients(
                cluster, new SdkClients.Conditions(plan.hasStrongKeys(), plan.clocksAgree()), oracle::problem, watch);
        this.regionOracles = new RegionOracles(
                cluster,
                reaches,
                new RegionOracles.Conditions(plan.isFaultless(), !plan.isLazy(), faults.disks()::isDamaged),
                new Findings(oracle::problem, watch::count));
        this.regions = new RegionOperator(
                cluster, plan, new RegionOperator.Parties(faults, operators, strong, regionOracles, watch));
        this.cluster.tap(watch.tap(documents.tap(new RecordTap(oracle, SdkClients::owns)), cluster));
    }

    /** The machine that stays dead while the others heal, or -1. */
    int dead() {
        return dead;
    }

    void reviveDead() {
        dead = -1;
    }

    /** Records the current phase or step, for messages. */
    void enter(Object next) {
        phase = next;
    }

    String phase() {
        return phase.toString();
    }
}
