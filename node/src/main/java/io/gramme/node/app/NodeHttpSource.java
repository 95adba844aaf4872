package io.gramme.node.app;

import io.gramme.node.api.audit.AuditLog;
import io.gramme.node.api.health.HealthInputs;
import io.gramme.node.api.health.ReplicationLag;
import io.gramme.node.api.health.UnmetCondition;
import io.gramme.node.api.http.HttpAssembly;
import io.gramme.node.api.http.admin.AdminRoutes;
import io.gramme.node.api.http.admin.AdminServices;
import io.gramme.node.api.http.admin.AuditRoutes;
import io.gramme.node.api.http.admin.BackupRoutes;
import io.gramme.node.api.http.admin.BootstrapRoutes;
import io.gramme.node.api.http.admin.DrainRoutes;
import io.gramme.node.api.http.admin.EventRoutes;
import io.gramme.node.api.http.admin.OperatorRoutes;
import io.gramme.node.api.http.admin.PlanRoutes;
import io.gramme.node.api.http.admin.QuotaForecast;
import io.gramme.node.api.http.admin.RegionRoutes;
import io.gramme.node.api.http.admin.RepairRoutes;
import io.gramme.node.api.http.admin.RequestRoutes;
import io.gramme.node.api.http.admin.SnapshotRoutes;
import io.gramme.node.api.http.admin.StopRoutes;
import io.gramme.node.api.http.admin.ThrottleRoutes;
import io.gramme.node.api.http.admin.TokenRoutes;
import io.gramme.node.api.http.admin.TransferRoutes;
import io.gramme.node.api.http.admin.UpgradeRoutes;
import io.gramme.node.api.http.admin.UsageRoutes;
import io.gramme.node.api.http.audit.AuditEvent;
import io.gramme.node.api.http.audit.AuditTrail;
import io.gramme.node.api.http.exchange.HttpSettings;
import io.gramme.node.api.http.exchange.RequestGate;
import io.gramme.node.base.background.Tasks;
import io.gramme.node.base.config.GrammeConfig;
import io.gramme.node.base.isolation.FailingKey;
import io.gramme.node.base.metrics.ClusterHealthSample;
import io.gramme.node.base.metrics.Staleness;
import io.gramme.node.base.metrics.dropwizard.DropwizardMetrics;
import io.gramme.node.base.runtime.Clock;
import io.gramme.node.base.runtime.Randomness;
import io.gramme.node.base.runtime.Worker;
import io.gramme.node.base.runtime.nio.SystemRandomness;
import io.gramme.node.cluster.access.AccessTokenTable;
import io.gramme.node.cluster.backup.BackupStatus;
import io.gramme.node.cluster.membership.ClusterViews;
import io.gramme.node.cluster.membership.JoinCandidates;
import io.gramme.node.cluster.topology.ReplacementStatus;
import io.gramme.node.cluster.transport.Transport;
import io.gramme.node.replication.handoff.HintTarget;
import io.gramme.node.replication.snapshot.Snapshots;
import io.gramme.ring.Ring;
import io.gramme.ring.plan.JoiningNode;
import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Exposes a node's components to its HTTP servers. */
final class NodeHttpSource implements HttpAssembly.ComponentSource {
    private final Node node;
    private final Snapshots snapshots;
    private final OperatorRoutes.Settings settings;
    private volatile boolean ready;

    NodeHttpSource(Node node, Snapshots snapshots, OperatorRoutes.Settings settings) {
        this.node = node;
        this.snapshots = snapshots;
        this.settings = settings;
        node.onReady(this::onReady);
    }

    /** Returns the services that the HTTP servers need before the node is open. */
    static HttpAssembly.StaticServices services(
            GrammeConfig config,
            int connectionsPerLoop,
            DropwizardMetrics metrics,
            Clock clock,
            Randomness randomness) {
        GrammeConfig.Replication replication = config.replication();
        return new HttpAssembly.StaticServices(
                config.node().name(),
                HttpSettings.of(config, Version.TEXT),
                new AdminServices.Quorum(replication.r(), replication.w()),
                connectionsPerLoop,
                metrics::http,
                metrics::scrape,
                clock,
                randomness);
    }

    private void onReady() {
        ready = true;
        if (node.isFromSnapshot()) {
            // A restore runs on this machine while the node is stopped, so the caller is unknown.
            new AuditTrail(node.audit(), node::name, node.clock())
                    .add(new AuditEvent("unknown", "this machine", "snapshot restore", "done", "", ""));
        }
    }

    @Override
    public HttpAssembly.@Nullable ShardComponents shard(int shard) {
        Ring ring = ready ? node.views(shard).current().ring() : null;
        if (ring == null) {
            return null;
        }
        return new HttpAssembly.ShardComponents(
                node.coordinator(shard),
                node.feeds(shard),
                node.views(shard),
                node.contextKeys(ring.shape().cluster()),
                node.bucketViews(shard),
                node.bucketEditor(shard),
                node.indexes(shard),
                node.finds(shard),
                node.tokens(shard),
                node.recentRequests(shard),
                node.shards.get(shard).entry(),
                node.shards.get(shard).tracer());
    }

    @Override
    public ClusterViews views() {
        return node.views(0);
    }

    @Override
    public List<UnmetCondition> unmetConditions() {
        return Readiness.unmetConditions(node);
    }

    @Override
    public String noRingReason() {
        return node.ringService().bootstrapStatus().text();
    }

    @Override
    public List<JoiningNode> unjoinedNodes() {
        return new JoinCandidates(node.membership()).live();
    }

    @Override
    public HealthInputs health() {
        return NodeHealth.inputs(node);
    }

    @Override
    public Staleness staleness() {
        return NodeHealth.staleness(node);
    }

    @Override
    public ReplacementStatus replacement() {
        return node.rebalancer().replacement();
    }

    @Override
    public ReplicationLag lag() {
        return NodeHealth.lag(node);
    }

    @Override
    public BackupStatus backup() {
        return node.metadataMaps.backup().status();
    }

    @Override
    public List<FailingKey> failingKeys() {
        return node.shards.failingKeys();
    }

    /** Returns the current values of the health metrics. Control loop only. */
    ClusterHealthSample healthSample() {
        return NodeHealth.sample(node);
    }

    @Override
    public Tasks tasks() {
        return node.tasks();
    }

    @Override
    public Worker worker() {
        return node.ports.adminWorker();
    }

    @Override
    public RequestGate.Ports entry() {
        return node.shards.get(0).entry();
    }

    @Override
    public Transport peers() {
        return node.transport(0);
    }

    @Override
    public Supplier<AccessTokenTable> tokens() {
        return node.tokens(0);
    }

    @Override
    public AuditLog audit() {
        return node.audit();
    }

    /** Lists the components' admin routes. Register new ones here. */
    @Override
    public List<AdminRoutes> adminRoutes() {
        UsageRoutes usage = new UsageRoutes(node.shards.usage());
        return List.of(
                new OperatorRoutes(
                        new OperatorRoutes.Ports(
                                node::engine, node.tasks(), node.control(), worker(), node.shards.usage()::afterDrops),
                        settings),
                new SnapshotRoutes(snapshots),
                new DrainRoutes(node.shards.drain()),
                new StopRoutes(views(), peers(), NodeHealth.linkSurvey(node)),
                new EventRoutes(node.events()),
                new TokenRoutes(node.metadataMaps.tokens(), new SystemRandomness(), views()),
                new BackupRoutes(BackupWiring.documents(node), node.metadataMaps.backup(), views()),
                new AuditRoutes(node.audit(), node.control(), node.clock()),
                new PlanRoutes(node.rebalancer().plans(), new QuotaForecast(usage, peers(), views()), views()),
                new BootstrapRoutes(node.ringService()),
                new UpgradeRoutes(node.rebalancer().featureLevels()),
                new RegionRoutes(node::regionStatus, views()),
                new TransferRoutes(node.rebalancer()),
                new RepairRoutes(node.shards.repair(), views()),
                new ThrottleRoutes(node.shards.repair().budget()),
                usage,
                new RequestRoutes(node.requests()));
    }

    @Override
    public List<HintTarget> hints() {
        return node.shards.hints().totalsByTarget();
    }
}
