package io.gramme.node.api.http;

import io.gramme.node.api.audit.AuditLog;
import io.gramme.node.api.http.admin.AdminApi;
import io.gramme.node.api.http.admin.AdminForwarder;
import io.gramme.node.api.http.admin.AdminRoutes;
import io.gramme.node.api.http.admin.AdminServices;
import io.gramme.node.api.http.admin.ConsoleRoutes;
import io.gramme.node.api.http.admin.ExplainRoutes;
import io.gramme.node.api.http.admin.ReplicationLag;
import io.gramme.node.api.http.admin.TaskRoutes;
import io.gramme.node.api.http.admin.UnmetCondition;
import io.gramme.node.api.http.admin.WhoamiRoutes;
import io.gramme.node.api.http.audit.AuditTrail;
import io.gramme.node.api.http.data.BucketRoutes;
import io.gramme.node.api.http.data.ChangeRoutes;
import io.gramme.node.api.http.data.DataApi;
import io.gramme.node.api.http.data.DataServices;
import io.gramme.node.api.http.data.ValueResponses;
import io.gramme.node.api.http.exchange.Access;
import io.gramme.node.api.http.exchange.HttpCall;
import io.gramme.node.api.http.exchange.HttpExchange;
import io.gramme.node.api.http.exchange.HttpSettings;
import io.gramme.node.api.http.exchange.Problem;
import io.gramme.node.api.http.exchange.RequestIds;
import io.gramme.node.api.http.stream.Streams;
import io.gramme.node.base.background.Tasks;
import io.gramme.node.base.metrics.HttpMetrics;
import io.gramme.node.base.requests.RecentRequests;
import io.gramme.node.base.runtime.Clock;
import io.gramme.node.base.runtime.Randomness;
import io.gramme.node.base.runtime.Timers;
import io.gramme.node.base.runtime.Worker;
import io.gramme.node.base.traces.Tracer;
import io.gramme.node.cluster.access.AccessTokenTable;
import io.gramme.node.cluster.buckets.BucketEditor;
import io.gramme.node.cluster.buckets.BucketViews;
import io.gramme.node.cluster.membership.ClusterViews;
import io.gramme.node.cluster.transport.Transport;
import io.gramme.node.replication.coordinator.Coordinator;
import io.gramme.node.replication.feed.Feeds;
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
    private final Source source;
    private final StaticServices offers;
    private final Timers timers;
    private volatile List<String> adminPaths = List.of();

    /**
     * The components of one shard.
     *
     * @param contextKeys the cluster's keys for encoded contexts, newest first
     */
    public record Shard(
            Coordinator coordinator,
            Feeds feeds,
            ClusterViews views,
            List<byte[]> contextKeys,
            BucketViews buckets,
            BucketEditor bucketEditor,
            Supplier<AccessTokenTable> tokens,
            RecentRequests recent,
            Tracer tracer) {}

    /** Provides the node's components, each on the calling event loop. */
    public interface Source {
        /** Returns a shard's components, or {@code null} until the store is open and the shard has a ring. */
        @Nullable
        Shard shard(int shard);

        /** Returns the control loop's cluster views, which are available from startup. */
        ClusterViews views();

        /** Returns the reasons why the node is not ready; empty if it is ready. Control loop only. */
        List<UnmetCondition> notReady();

        /** Explains why the node has no ring yet. Thread-safe. */
        String noRingReason();

        /** Returns the pending hints by target node. Control loop only. */
        List<HintTarget> hints();

        /** Returns the live nodes that have not joined the ring. Control loop only. */
        List<JoiningNode> unjoinedNodes();

        /** Returns the names of live nodes that hold keys but are not ring members. Control loop only. */
        List<String> unjoinedWithKeys();

        /** Returns the replication lag between the regions. Thread-safe. */
        ReplicationLag lag();

        /** Returns the tasks that operators have started. Control loop only. */
        Tasks tasks();

        /** Returns a worker for long computations. Control loop only. */
        Worker worker();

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
     * @param recorders creates the metrics of one event loop
     * @param scrape see {@link AdminServices#metrics}
     */
    public record StaticServices(
            String nodeName,
            HttpSettings settings,
            AdminServices.Quorum quorum,
            int connectionsPerLoop,
            Supplier<HttpMetrics> recorders,
            Supplier<Supplier<String>> scrape,
            Clock clock,
            Randomness randomness) {}

    public HttpAssembly(Source source, StaticServices offers) {
        this(source, offers, HttpAssembly::onThisLoop);
    }

    /** @param timers schedules a task on the calling event loop */
    HttpAssembly(Source source, StaticServices offers, Timers timers) {
        this.timers = timers;
        this.source = source;
        this.offers = offers;
    }

    /** Returns the paths of the admin port, once it is open. A path with a trailing slash is a prefix. */
    public List<String> adminPaths() {
        return adminPaths;
    }

    /** Creates a shard's handler for the data port; called once, on the shard's event loop. */
    Consumer<HttpServerRequest> data(int shard) {
        return data(shard, "http" + shard);
    }

    /** @param name unique per port and loop; equal names would generate the same keys and request ids */
    private Consumer<HttpServerRequest> data(int shard, String name) {
        HttpMetrics metrics = offers.recorders().get();
        Randomness randomness = offers.randomness().fork(name);
        ContextInternal loop = (ContextInternal) Vertx.currentContext();
        return new Consumer<>() {
            private @Nullable DataApi api;

            @Override
            public void accept(HttpServerRequest request) {
                DataApi ready = api == null ? open(shard, metrics, randomness, loop) : api;
                api = ready;
                if (ready == null) {
                    starting(request, metrics, randomness);
                } else {
                    ready.handle(new HttpCall(request));
                }
            }
        };
    }

    private @Nullable DataApi open(int shard, HttpMetrics metrics, Randomness randomness, ContextInternal loop) {
        Shard parts = source.shard(shard);
        if (parts == null) {
            return null;
        }
        DataApi api = dataApi(parts, metrics, randomness);
        Streams streams = new Streams(
                new Streams.Ports(api, parts.views(), timers, task -> loop.runOnContext(turn -> task.run())));
        api.opensStreams(new StreamUpgrader(streams, loop)::open);
        return api;
    }

    /** Creates a shard's data routes, without support for client streams. */
    DataApi dataApi(Shard parts, HttpMetrics metrics, Randomness randomness) {
        DataServices services = new DataServices(
                parts.coordinator(),
                parts.views(),
                parts.buckets(),
                new ValueResponses(new EncodedContexts(parts.contextKeys())),
                parts.contextKeys(),
                offers.settings(),
                offers.clock(),
                timers,
                randomness,
                parts.recent(),
                parts.tracer());
        DataApi api = new DataApi(
                services,
                new BucketRoutes(services, parts.bucketEditor()),
                metrics,
                new Access(parts.tokens(), offers.clock()),
                trail());
        api.reportsLag(region -> source.lag().status().localLag(region));
        api.servesChanges(new ChangeRoutes(services, parts.feeds()));
        return api;
    }

    private AuditTrail trail() {
        return new AuditTrail(source.audit(), offers::nodeName, offers.clock());
    }

    private static Timers.Timer onThisLoop(long delayMillis, Runnable task) {
        Vertx vertx = Vertx.currentContext().owner();
        long timer = vertx.setTimer(Math.max(1, delayMillis), fired -> task.run());
        return () -> vertx.cancelTimer(timer);
    }

    private void starting(HttpServerRequest request, HttpMetrics metrics, Randomness randomness) {
        HttpExchange exchange = new HttpExchange(request, new RequestIds(randomness).next(), metrics, offers.clock());
        exchange.problem(Problem.noRing(source.noRingReason()));
    }

    private @Nullable Coordinator coordinator() {
        Shard control = source.shard(0);
        return control == null ? null : control.coordinator();
    }

    /** Creates the handler of the admin port; called once, on the control loop. */
    Consumer<HttpServerRequest> admin() {
        AdminServices services = new AdminServices(
                source.views(),
                offers.nodeName(),
                source::notReady,
                offers.scrape(),
                source.worker(),
                source::hints,
                source::unjoinedNodes,
                source::unjoinedWithKeys,
                source::lag,
                offers.quorum(),
                offers.settings(),
                offers.clock(),
                offers.randomness().fork("admin"));
        AdminApi api = new AdminApi(
                services,
                new AdminForwarder(services, source.peers()),
                offers.recorders().get(),
                new Access(source.tokens(), offers.clock()),
                trail());
        new TaskRoutes(source.tasks()).addTo(api.routes());
        new ExplainRoutes(this::coordinator, services).addTo(api.routes());
        new ConsoleRoutes().addTo(api.routes());
        new WhoamiRoutes().addTo(api.routes());
        source.adminRoutes().forEach(routes -> routes.addTo(api.routes()));
        adminPaths = List.copyOf(api.patterns());
        return new ConsoleDataRouter(data(0, "console"), api::handle);
    }
}
