package io.gramme.node.http;

import io.gramme.node.access.TokenBook;
import io.gramme.node.audit.AuditLog;
import io.gramme.node.background.Tasks;
import io.gramme.node.buckets.BucketEditor;
import io.gramme.node.buckets.BucketViews;
import io.gramme.node.causality.ContextTokens;
import io.gramme.node.coordinator.Coordinator;
import io.gramme.node.handoff.HintTarget;
import io.gramme.node.http.HttpServers.HttpParts;
import io.gramme.node.http.admin.AdminApi;
import io.gramme.node.http.admin.AdminRoutes;
import io.gramme.node.http.admin.AdminServices;
import io.gramme.node.http.admin.ConsoleRoutes;
import io.gramme.node.http.admin.ExplainRoutes;
import io.gramme.node.http.admin.OtherNodes;
import io.gramme.node.http.admin.TaskRoutes;
import io.gramme.node.http.admin.WhoamiRoutes;
import io.gramme.node.http.audit.AuditTrail;
import io.gramme.node.http.data.BucketRoutes;
import io.gramme.node.http.data.DataApi;
import io.gramme.node.http.data.DataServices;
import io.gramme.node.http.data.Shown;
import io.gramme.node.http.exchange.Access;
import io.gramme.node.http.exchange.HttpCall;
import io.gramme.node.http.exchange.HttpExchange;
import io.gramme.node.http.exchange.HttpSettings;
import io.gramme.node.http.exchange.Problem;
import io.gramme.node.http.exchange.RequestIds;
import io.gramme.node.http.stream.Streams;
import io.gramme.node.membership.ClusterViews;
import io.gramme.node.metrics.HttpMetrics;
import io.gramme.node.requests.RecentRequests;
import io.gramme.node.runtime.Clock;
import io.gramme.node.runtime.Randomness;
import io.gramme.node.runtime.Timers;
import io.gramme.node.traces.Tracer;
import io.gramme.node.transport.Transport;
import io.gramme.ring.plan.Newcomer;
import io.vertx.core.Vertx;
import io.vertx.core.http.HttpServerRequest;
import io.vertx.core.internal.ContextInternal;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Puts the routes of both ports together from what a node offers. Until a node knows its cluster it can make no context
 * token; every data request is answered with {@code starting} till then.
 */
public final class HttpFront implements HttpParts {
    private final Source source;
    private final Offers offers;
    private volatile List<String> adminPaths = List.of();

    /**
     * What one shard's loop offers.
     *
     * @param contextKeys those of the cluster, newest first
     */
    public record Shard(
            Coordinator coordinator,
            ClusterViews views,
            List<byte[]> contextKeys,
            BucketViews buckets,
            BucketEditor bucketEditor,
            Supplier<TokenBook> tokens,
            RecentRequests recent,
            Tracer tracer) {}

    /** What a node offers, each on the loop that asks. */
    public interface Source {
        /** A shard's parts, or {@code null} while the node has no store or that shard no ring yet. */
        @Nullable
        Shard shard(int shard);

        /** The control loop's views, from the start. */
        ClusterViews views();

        /** Why the node does not serve, empty when it does. On the control loop. */
        List<String> notReady();

        /** What this node keeps for others. On the control loop. */
        List<HintTarget> hints();

        /** Live nodes of the cluster that the ring gives no seat. On the control loop. */
        List<Newcomer> withoutSeat();

        /** Names of live nodes that hold keys and have no seat. On the control loop. */
        List<String> seatlessData();

        /** The work that people asked for. On the control loop. */
        Tasks tasks();

        /** The way to the other nodes. On the control loop. */
        Transport peers();

        /** The tokens as the control loop knows them. */
        Supplier<TokenBook> tokens();

        /** Where audit events go. From any thread. */
        AuditLog audit();

        /** Routes that parts of the node add to the admin port. */
        List<AdminRoutes> adminRoutes();
    }

    /**
     * What does not change while the process runs.
     *
     * @param connectionsPerLoop most open data connections on one loop
     * @param recorders makes the metrics of one loop
     * @param metricsText the Prometheus text of the moment
     */
    public record Offers(
            String nodeName,
            HttpSettings settings,
            AdminServices.Quorum quorum,
            int connectionsPerLoop,
            Supplier<HttpMetrics> recorders,
            Supplier<String> metricsText,
            Clock clock,
            Randomness randomness) {}

    public HttpFront(Source source, Offers offers) {
        this.source = source;
        this.offers = offers;
    }

    /** The paths of the admin port, once it is open; those that end with a slash stand for everything under them. */
    public List<String> adminPaths() {
        return adminPaths;
    }

    @Override
    public Supplier<String> requestIds(String listener) {
        return new RequestIds(offers.randomness().fork("unrouted " + listener))::next;
    }

    @Override
    public int connectionsPerLoop() {
        return offers.connectionsPerLoop();
    }

    @Override
    public Clock clock() {
        return offers.clock();
    }

    @Override
    public List<String> allowedOrigins() {
        return offers.settings().allowedOrigins();
    }

    @Override
    public HttpMetrics connections() {
        return offers.recorders().get();
    }

    @Override
    public Consumer<HttpServerRequest> data(int shard) {
        return data(shard, "http" + shard);
    }

    /** @param name of the port and loop: two of one name would make the same keys and request ids */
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
        DataServices services = new DataServices(
                parts.coordinator(),
                parts.views(),
                parts.buckets(),
                new Shown(new ContextTokens(parts.contextKeys())),
                parts.contextKeys(),
                offers.settings(),
                offers.clock(),
                HttpFront::onThisLoop,
                randomness,
                parts.recent(),
                parts.tracer());
        DataApi api = new DataApi(
                services,
                new BucketRoutes(services, parts.bucketEditor()),
                metrics,
                new Access(parts.tokens(), offers.clock()),
                trail());
        Streams streams = new Streams(new Streams.Ports(
                api, parts.views(), services.timers(), task -> loop.runOnContext(turn -> task.run())));
        api.opensStreams(new StreamDoor(streams, loop)::open);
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
        exchange.problem(Problem.noRing());
    }

    private @Nullable Coordinator coordinator() {
        Shard control = source.shard(0);
        return control == null ? null : control.coordinator();
    }

    @Override
    public Consumer<HttpServerRequest> admin() {
        AdminServices services = new AdminServices(
                source.views(),
                offers.nodeName(),
                source::notReady,
                offers.metricsText(),
                source::hints,
                source::withoutSeat,
                source::seatlessData,
                offers.quorum(),
                offers.settings(),
                offers.clock(),
                offers.randomness().fork("admin"));
        AdminApi api = new AdminApi(
                services,
                new OtherNodes(services, source.peers()),
                offers.recorders().get(),
                new Access(source.tokens(), offers.clock()),
                trail());
        new TaskRoutes(source.tasks()).addTo(api.routes());
        new ExplainRoutes(this::coordinator, services).addTo(api.routes());
        new ConsoleRoutes().addTo(api.routes());
        new WhoamiRoutes().addTo(api.routes());
        source.adminRoutes().forEach(routes -> routes.addTo(api.routes()));
        adminPaths = List.copyOf(api.patterns());
        return new ConsoleValues(data(0, "console"), api::handle);
    }
}
