package io.gramme.chaos.swarm;

import io.gramme.chaos.backup.BackupTraffic;
import io.gramme.chaos.cluster.BootstrappedDisks;
import io.gramme.chaos.cluster.Cluster;
import io.gramme.chaos.cluster.MessageTap;
import io.gramme.chaos.documents.DocumentClients;
import io.gramme.chaos.everyday.EverydayClients;
import io.gramme.chaos.feed.FeedConsumers;
import io.gramme.chaos.http.HttpClients;
import io.gramme.chaos.oracle.DiskLosses;
import io.gramme.chaos.oracle.Oracle;
import io.gramme.chaos.oracle.RecordTap;
import io.gramme.chaos.oracle.ResponderTracker;
import io.gramme.chaos.reach.CoverageCollector;
import io.gramme.chaos.reach.CoverageDimension;
import io.gramme.chaos.regions.FindingsSink;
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
    final FaultInjector faults;
    final Operators operators;
    final RingMonitor ringMonitor;
    final Workload workload;
    final CollectionChecks collectionChecks;
    final SettingChanges settingChanges;
    final StrongTraffic strong;
    final DocumentTraffic documents;
    final IndexTraffic indexes;
    final FeedConsumers feeds;
    final BackupTraffic backup;
    final SdkClients sdk;
    final HttpClients http;
    final EverydayClients everyday;
    final TenantChecks tenantChecks;
    final TenantTraffic tenants;
    final InFlightCalls inFlightCalls;
    final RegionOracles regionOracles;
    final RegionOperator regionOperator;
    final CoverageCollector coverage;
    final LimitFaults limits;
    final FullDisks fullDisks;
    final Spares spares;
    final Maintenance maintenance = new Maintenance(this);
    final EventFaults eventFaults;
    private int deadMachine;
    private Object phase = "start";

    RunContext(SwarmPlan plan, BootstrappedDisks bootstrapped, SwarmRun.Outputs outputs) {
        NodeMetrics metrics = outputs.metrics();
        this.plan = plan;
        this.coverage = outputs.coverage();
        this.deadMachine = plan.deadMachine();
        this.simulation = new Simulation(plan.seed(), plan.schedule(), outputs.trace());
        this.loop = simulation.loop();
        tightenLimitsIfPlanned();
        this.oracle = new Oracle(
                Set.of(Cluster.LWW_BUCKET),
                new Oracle.Conditions(plan.purges(), plan.clocksAgree(), plan.appliesRetriesOnce(), plan.trims()),
                loop::nowNanos);
        this.cluster = Cluster.bootstrapped(simulation, plan.shape(), bootstrapped, metrics);
        addEmptyMachines(metrics);
        this.faults = new FaultInjector(cluster, plan, coverage);
        this.ringMonitor = new RingMonitor(cluster, coverage);
        this.operators = new Operators(cluster, faults, coverage, plan);
        DiskLosses losses = new DiskLosses(
                cluster,
                plan.usesIntervalSync(),
                machine -> faults.disks().isDamaged(machine) || faults.disks().isClone(machine));
        ResponderTracker responders = new ResponderTracker(cluster, !plan.hasNoLocalFaults(), losses);
        this.workload = new Workload(cluster, plan, oracle, responders, coverage);
        this.settingChanges = new SettingChanges(plan, oracle, workload);
        this.inFlightCalls = new InFlightCalls(cluster, workload.open(), faults, oracle);
        this.collectionChecks = new CollectionChecks(cluster, oracle, workload, plan.hasBitRot());
        this.strong = new StrongTraffic(
                cluster,
                plan,
                new StrongClients.Observers(oracle::reportProblem, coverage, workload.open()::put, outputs.history()));
        DocumentClients.Observers observers =
                new DocumentClients.Observers(oracle::reportProblem, coverage, workload.open()::put);
        this.documents = new DocumentTraffic(cluster, plan, responders, observers);
        this.everyday = new EverydayClients(cluster, observers);
        this.feeds = FeedTraffic.consumers(plan, oracle, workload, documents.clients(), strong.clients());
        this.backup = FeedTraffic.backup(plan, oracle, workload, documents.clients(), strong.clients());
        this.sdk = new SdkClients(cluster, sdkConditions(plan), oracle::reportProblem, coverage);
        this.regionOracles = new RegionOracles(
                cluster,
                responders,
                new RegionOracles.Conditions(plan.isFaultless(), !plan.usesIntervalSync(), faults.disks()::isDamaged),
                new FindingsSink(oracle::reportProblem, coverage::count));
        this.regionOperator = new RegionOperator(
                cluster, plan, new RegionOperator.Collaborators(faults, operators, strong, regionOracles, coverage));
        this.indexes = new IndexTraffic(this);
        this.limits = new LimitFaults(this);
        this.fullDisks = new FullDisks(this);
        this.spares = new Spares(this);
        this.eventFaults = new EventFaults(this);
        this.http = new HttpClients(cluster, plan.clocksAgree(), oracle::reportProblem, coverage);
        this.tenantChecks = new TenantChecks(this);
        this.tenants = new TenantTraffic(this, tenantChecks);
        tapMessages();
    }

    private void tapMessages() {
        RecordTap records = new RecordTap(
                oracle,
                key -> SdkClients.owns(key)
                        || HttpClients.owns(key)
                        || EverydayClients.owns(key)
                        || TenantTraffic.owns(key)
                        || IndexedDrop.owns(key));
        MessageTap next = (machine, message) -> {
            tenantChecks.sample();
            eventFaults.onMessage(message);
            records.onMessage(machine, message);
        };
        coverage.setListener(eventFaults::onEvent);
        cluster.tapMessages(coverage.tap(documents.tap(next), cluster));
    }

    private static SdkClients.Conditions sdkConditions(SwarmPlan plan) {
        return new SdkClients.Conditions(
                plan.hasStrongKeys(),
                plan.clocksAgree() && (plan.appliesRetriesOnce() || !plan.hasFewReceipts()),
                plan.clocksAgree() && !plan.has(Action.CLOCK_DRIFT),
                plan.appliesRetriesOnce());
    }

    private void tightenLimitsIfPlanned() {
        simulation.network().keyFaults().scaleSizes(TinySizes.of(plan));
        if (plan.has(Action.TINY_SIZES)) {
            coverage.report(CoverageDimension.TINY_SIZES);
        }
        if (plan.hasTightLimits()) {
            simulation.network().limitRecords(LimitFaults.MAX_RECORD_BYTES);
            simulation.network().limitHeap(LimitFaults.HEAP_BYTES);
            coverage.report(CoverageDimension.TIGHT_LIMITS);
        }
    }

    private void addEmptyMachines(NodeMetrics metrics) {
        for (int i = 0; i < plan.spares(); i++) {
            cluster.addMachine(metrics);
        }
        if (plan.has(Action.SPARE_OFFERED)) {
            cluster.addMachineIn(plan.shape().topology().regionOf(plan.diskFaultMachine()));
        }
    }

    /** The machine that stays dead while the others heal, or -1. */
    int deadMachine() {
        return deadMachine;
    }

    void clearDeadMachine() {
        deadMachine = -1;
    }

    /** Records the current phase or step, for messages. */
    void enterPhase(Object next) {
        phase = next;
    }

    String phase() {
        return phase.toString();
    }
}
