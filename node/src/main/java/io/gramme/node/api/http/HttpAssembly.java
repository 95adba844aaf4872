package io.gramme.node.api.http;

import io.gramme.node.api.audit.AuditLog;
import io.gramme.node.api.health.HealthInputs;
import io.gramme.node.api.health.ReplicationLag;
import io.gramme.node.api.health.UnmetCondition;
import io.gramme.node.api.http.admin.AdminApi;
import io.gramme.node.api.http.admin.AdminForwarder;
import io.gramme.node.api.http.admin.AdminRoutes;
import io.gramme.node.api.http.admin.AdminServices;
import io.gramme.node.api.http.admin.ConsoleRoutes;
import io.gramme.node.api.http.admin.ExplainRoutes;
import io.gramme.node.api.http.admin.TaskRoutes;
import io.gramme.node.api.http.admin.WhoamiRoutes;
import io.gramme.node.api.http.audit.AuditTrail;
import io.gramme.node.api.http.data.BucketRoutes;
import io.gramme.node.api.http.data.ChangeRoutes;
import io.gramme.node.api.http.data.DataApi;
import io.gramme.node.api.http.data.DataServices;
import io.gramme.node.api.http.data.FindRoutes;
import io.gramme.node.api.http.data.IndexRoutes;
import io.gramme.node.api.http.data.ValueResponses;
import io.gramme.node.api.http.exchange.AccessControl;
import io.gramme.node.api.http.exchange.HttpCall;
import io.gramme.node.api.http.exchange.HttpExchange;
import io.gramme.node.api.http.exchange.HttpSettings;
import io.gramme.node.api.http.exchange.Problem;
import io.gramme.node.api.http.exchange.RequestGate;
import io.gramme.node.api.http.exchange.RequestIds;
import io.gramme.node.api.http.stream.Streams;
import io.gramme.node.base.background.Tasks;
import io.gramme.node.base.isolation.FailingKey;
import io.gramme.node.base.metrics.HttpMetrics;
import io.gramme.node.base.metrics.Staleness;
import io.gramme.node.base.requests.RecentRequests;
import io.gramme.node.base.runtime.Clock;
import io.gramme.node.base.runtime.Randomness;
import io.gramme.node.base.runtime.Timers;
import io.gramme.node.base.runtime.Worker;
import io.gramme.node.base.traces.Tracer;
import io.gramme.node.cluster.access.AccessTokenTable;
import io.gramme.node.cluster.backup.BackupStatus;
import io.gramme.node.cluster.buckets.BucketEditor;
import io.gramme.node.cluster.buckets.BucketViews;
import io.gramme.node.cluster.indexes.ShardIndexes;
import io.gramme.node.cluster.membership.ClusterViews;
import io.gramme.node.cluster.topology.ReplacementStatus;
import io.gramme.node.cluster.transport.Transport;
import io.gramme.node.replication.coordinator.Coordinator;
import io.gramme.node.replication.feed.Feeds;
import io.gramme.node.replication.find.Finds;
import io.gramme.node.replication.handoff.HintTarget;
import io.gramme.node.store.causality.EncodedContexts;
import io.gramme.ring.plan.JoiningNode;
import io.vertx.core.Vertx;
import io.vertx.core.http.HttpServerRequest;
import io.vertx.core.internal.ContextInternal;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Assembles the routes of both ports from the node's components. A node cannot encode contexts until it knows its
 * cluster, so until then every data request fails with {@code starting}.
 */
public final class HttpAssembly {
    private final ComponentSource source;
    private final StaticServices staticServices;
    private final Timers timers;
    private volatile List<String> adminPaths = List.of();

    /**
     * The components of one shard.
     *
     * @param contextKeys the cluster's keys for encoded contexts, newest first
     */
    public record ShardComponents(
            Coordinator coordinator,
            Feeds feeds,
            ClusterViews views,
            List<byte[]> contextKeys,
            BucketViews buckets,
            BucketEditor bucketEditor,
            ShardIndexes indexes,
            Finds finds,
            Supplier<AccessTokenTable> tokens,
            RecentRequests recentRequests,
            RequestGate.Ports entry,
            Tracer tracer) {}

    /** Provides the node's components, each on the calling event loop. */
    public interface ComponentSource {
        /** Returns a shard's components, or {@code null} until the store is open and the shard has a ring. */
        @Nullable
        ShardComponents shard(int shard);

        /** Returns the control loop's cluster views, which are available from startup. */
        ClusterViews views();

        /** Returns the reasons why the node is not ready; empty if it is ready. Control loop only. */
        List<UnmetCondition> unmetConditions();

        /** Explains why the node has no ring yet. Thread-safe. */
        String noRingReason();

        /** Returns the pending hints by target node. Control loop only. */
        List<HintTarget> hints();

        /** Returns the live nodes that have not joined the ring. Control loop only. */
        List<JoiningNode> unjoinedNodes();

        /** Returns the facts that determine health. Control loop only. */
        HealthInputs health();

        /** Returns this node's measurements of staleness. Control loop only. */
        Staleness staleness();

        /** Returns the state of automatic replacement. Thread-safe. */
        ReplacementStatus replacement();

        /** Returns the replication lag between the regions. Thread-safe. */
        ReplicationLag lag();

        /** Returns the state of the backup. Control loop only. */
        BackupStatus backup();

        /** Returns the oldest of the keys whose work fails. Thread-safe. */
        List<FailingKey> failingKeys();

        /** Returns the tasks that operators have started. Control loop only. */
        Tasks tasks();

        /** Returns a worker for long computations. Control loop only. */
        Worker worker();

        /** Returns what the control loop needs to admit requests. */
        RequestGate.Ports entry();

        /** Returns the transport to other nodes. Control loop only. */
        Transport peers();

        /** Returns the control loop's view of the access tokens. */
        Supplier<AccessTokenTable> tokens();

        /** Returns the audit log. Thread-safe. */
        AuditLog audit();

        /** Returns the routes that other components add to the admin port. */
        List<AdminRoutes> adminRoutes();
    }

    /**
     * Settings and services that are fixed for the life of the process.
     *
     * @param connectionsPerLoop the maximum number of open data connections per event loop
     * @param metricsFactory creates the metrics of one event loop
     * @param scrape see {@link AdminServices#metrics}
     */
    public record StaticServices(
            String nodeName,
            HttpSettings settings,
            AdminServices.Quorum quorum,
            int connectionsPerLoop,
            Supplier<HttpMetrics> metricsFactory,
            Supplier<Supplier<String>> scrape,
            Clock clock,
            Randomness randomness) {}

    public HttpAssembly(ComponentSource source, StaticServices staticServices) {
        this(source, staticServices, HttpAssembly::scheduleOnThisLoop);
    }

    /** @param timers schedules a task on the calling event loop */
    HttpAssembly(ComponentSource source, StaticServices staticServices, Timers timers) {
        this.timers = timers;
        this.source = source;
        this.staticServices = staticServices;
    }

    /** Returns the paths of the admin port, once it is open. A path with a trailing slash is a prefix. */
    public List<String> adminPaths() {
        return adminPaths;
    }

    /** Creates a shard's handler for the data port; called once, on the shard's event loop. */
    Consumer<HttpServerRequest> dataHandler(int shard) {
        return dataHandler(shard, "http" + shard);
    }

    /** @param name unique per port and loop; equal names would generate the same keys and request ids */
    private Consumer<HttpServerRequest> dataHandler(int shard, String name) {
        HttpMetrics metrics = staticServices.metricsFactory().get();
        Randomness randomness = staticServices.randomness().fork(name);
        ContextInternal loop = (ContextInternal) Vertx.currentContext();
        return new Consumer<>() {
            private @Nullable DataApi api;

            @Override
            public void accept(HttpServerRequest request) {
                DataApi readyApi = api == null ? open(shard, metrics, randomness, loop) : api;
                api = readyApi;
                if (readyApi == null) {
                    rejectWhileStarting(request, metrics, randomness);
                } else {
                    readyApi.handle(new HttpCall(request, readyApi.gate().ports()));
                }
            }
        };
    }

    private @Nullable DataApi open(int shard, HttpMetrics metrics, Randomness randomness, ContextInternal loop) {
        ShardComponents components = source.shard(shard);
        if (components == null) {
            return null;
        }
        DataApi api = dataApi(components, metrics, randomness);
        Streams streams = new Streams(
                new Streams.Ports(api, components.views(), timers, task -> loop.runOnContext(ignored -> task.run())));
        api.setStreamHandler(new StreamUpgrader(streams, loop)::open);
        return api;
    }

    /** Creates a shard's data routes, without support for client streams. */
    DataApi dataApi(ShardComponents components, HttpMetrics metrics, Randomness randomness) {
        DataServices services = new DataServices(
                components.coordinator(),
                components.views(),
                components.buckets(),
                new ValueResponses(new EncodedContexts(components.contextKeys())),
                components.contextKeys(),
                staticServices.settings(),
                staticServices.clock(),
                timers,
                new RequestGate(components.entry(), staticServices.settings()),
                randomness,
                components.recentRequests(),
                components.tracer());
        DataApi api = new DataApi(
                services,
                new BucketRoutes(services, components.bucketEditor()),
                metrics,
                new AccessControl(components.tokens(), staticServices.settings(), staticServices.clock()),
                newAuditTrail());
        api.setLagSource(region -> source.lag().status().localLag(region));
        api.setIndexRoutes(new IndexRoutes(services, components.indexes(), components.finds()));
        api.setChangeRoutes(new ChangeRoutes(services, components.feeds()));
        api.setFindRoutes(new FindRoutes(services, components.indexes(), components.finds()));
        return api;
    }

    private AuditTrail newAuditTrail() {
        return new AuditTrail(source.audit(), staticServices::nodeName, staticServices.clock());
    }

    private static Timers.Timer scheduleOnThisLoop(long delayMillis, Runnable task) {
        Vertx vertx = Vertx.currentContext().owner();
        long timerId = vertx.setTimer(Math.max(1, delayMillis), fired -> task.run());
        return () -> vertx.cancelTimer(timerId);
    }

    private void rejectWhileStarting(HttpServerRequest request, HttpMetrics metrics, Randomness randomness) {
        HttpExchange exchange =
                new HttpExchange(request, new RequestIds(randomness).next(), metrics, staticServices.clock());
        exchange.problem(Problem.noRing(source.noRingReason()));
    }

    private @Nullable Coordinator coordinator() {
        ShardComponents controlShard = source.shard(0);
        return controlShard == null ? null : controlShard.coordinator();
    }

    /** Creates the handler of the admin port; called once, on the control loop. */
    Consumer<HttpServerRequest> adminHandler() {
        AdminServices services = new AdminServices(
                source.views(),
                staticServices.nodeName(),
                source::unmetConditions,
                staticServices.scrape(),
                source.worker(),
                source::hints,
                source::unjoinedNodes,
                source::health,
                source::staleness,
                source::replacement,
                source::backup,
                source::failingKeys,
                staticServices.quorum(),
                staticServices.settings(),
                staticServices.clock(),
                new RequestGate(source.entry(), staticServices.settings()),
                staticServices.randomness().fork("admin"));
        AdminApi api = new AdminApi(
                services,
                new AdminForwarder(services, source.peers()),
                staticServices.metricsFactory().get(),
                new AccessControl(source.tokens(), staticServices.settings(), staticServices.clock()),
                newAuditTrail());
        new TaskRoutes(source.tasks()).addTo(api.routes());
        new ExplainRoutes(this::coordinator, services).addTo(api.routes());
        new ConsoleRoutes().addTo(api.routes());
        new WhoamiRoutes().addTo(api.routes());
        source.adminRoutes().forEach(routes -> routes.addTo(api.routes()));
        adminPaths = List.copyOf(api.patterns());
        return new AdminPortRouter(dataHandler(0, "console"), api::handle);
    }
}
