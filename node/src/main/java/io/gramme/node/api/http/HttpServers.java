package io.gramme.node.api.http;

import io.gramme.node.api.http.ConnectionLimiter.Limit;
import io.gramme.node.api.http.ProtocolGuard.ConnectionTimeouts;
import io.gramme.node.api.http.data.DataApi;
import io.gramme.node.api.http.exchange.ConnectionInput;
import io.gramme.node.api.http.exchange.HttpCall;
import io.gramme.node.base.admission.MemoryBudget;
import io.gramme.node.base.metrics.HttpMetrics;
import io.gramme.node.base.runtime.Clock;
import io.gramme.node.base.runtime.vertx.EventLoop;
import io.netty.channel.ChannelHandlerContext;
import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import io.vertx.core.http.HttpServer;
import io.vertx.core.http.HttpServerOptions;
import io.vertx.core.http.HttpServerRequest;
import io.vertx.core.http.impl.HttpServerConnection;
import io.vertx.core.internal.ContextInternal;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/** Runs the data port on every shard's event loop and the admin port on the control loop. */
public final class HttpServers {
    private static final int BACKLOG = 1024;

    private final Vertx vertx;
    private final List<Context> loops;
    private final HttpParts parts;
    private final int maxAdminConnections;
    private final HttpTls tls;
    private ConnectionTimeouts timeouts = ConnectionTimeouts.DEFAULTS;
    private final List<HttpServer> servers = new ArrayList<>();

    /** The handlers and settings of both ports. */
    public interface HttpParts {
        /** Creates a shard's handler for the data port; called once, on the shard's event loop. */
        Consumer<HttpServerRequest> dataHandler(int shard);

        /** Creates the handler of the admin port; called once, on the control loop. */
        Consumer<HttpServerRequest> adminHandler();

        /** Creates the id generator for requests that reach no route; called once per port and loop. */
        Supplier<String> requestIds(String listener);

        /** The maximum number of open connections to the data port, per event loop. */
        int connectionsPerLoop();

        MemoryBudget memory();

        /** The clock for the {@code Date} header. */
        Clock clock();

        /** The origins that may call the ports from a browser, or {@code *}. */
        List<String> allowedOrigins();

        /** Creates the connection metrics; called once per port and loop. */
        HttpMetrics connectionMetrics();
    }

    /**
     * @param loops the shards' contexts, starting with the control loop
     * @param maxAdminConnections the maximum number of open connections to the admin port
     * @param tls the TLS state of both ports
     */
    public HttpServers(Vertx vertx, List<Context> loops, HttpParts parts, int maxAdminConnections, HttpTls tls) {
        this.maxAdminConnections = maxAdminConnections;
        this.tls = tls;
        this.vertx = vertx;
        this.loops = List.copyOf(loops);
        this.parts = parts;
    }

    /** Overrides the connection timeouts of ports that are opened afterwards. */
    HttpServers with(ConnectionTimeouts newTimeouts) {
        timeouts = newTimeouts;
        return this;
    }

    /** Opens the data port on every event loop and returns the bound port. Port 0 picks a free one. */
    public CompletionStage<Integer> listenData(String host, int port) {
        Future<Integer> boundPort = listen(loops.get(0), host, port, dataServerSetup(0));
        for (int shard = 1; shard < loops.size(); shard++) {
            int shardIndex = shard;
            boundPort = boundPort.compose(
                    actualPort -> listen(loops.get(shardIndex), host, actualPort, dataServerSetup(shardIndex)));
        }
        return boundPort.toCompletionStage();
    }

    /** Opens the admin port and returns the bound port. Port 0 picks a free one. */
    public CompletionStage<Integer> listenAdmin(String host, int port) {
        Supplier<RequestPreprocessor> preprocessorFactory =
                () -> new RequestPreprocessor(parts, "admin", RequestPreprocessor.NO_STORE);
        return listen(
                        loops.get(0),
                        host,
                        port,
                        serverSetup(preprocessorFactory, Limit.forAdminPort(maxAdminConnections), parts::adminHandler))
                .toCompletionStage();
    }

    /** Configures the data port's server on one shard. */
    private Consumer<HttpServer> dataServerSetup(int shard) {
        Supplier<RequestPreprocessor> preprocessorFactory =
                () -> new RequestPreprocessor(parts, "data" + shard, RequestPreprocessor.NO_CACHE);
        return serverSetup(
                preprocessorFactory,
                Limit.forDataPort(parts.connectionsPerLoop(), timeouts.idleMillis()),
                () -> parts.dataHandler(shard));
    }

    /** Configures a port's server on one event loop, with a connection limit. */
    private Consumer<HttpServer> serverSetup(
            Supplier<RequestPreprocessor> preprocessorFactory,
            Limit limit,
            Supplier<Consumer<HttpServerRequest>> handlerFactory) {
        return server -> {
            RequestPreprocessor preprocessor = preprocessorFactory.get();
            ConnectionLimiter limiter = new ConnectionLimiter(
                    vertx, limit, timeouts.excessMillis(), parts.connectionMetrics(), preprocessor::requestId);
            Consumer<HttpServerRequest> handler = handlerFactory.get();
            Consumer<HttpServerRequest> certificateChecked = request -> {
                if (!tls.rejectIfCertificateMissing(request, preprocessor::requestId)) {
                    handler.accept(request);
                }
            };
            HandshakeLog log = new HandshakeLog(parts.clock());
            ContextInternal context = (ContextInternal) Vertx.currentContext();
            EventLoop loop = new EventLoop(context, context::reportException);
            server.connectionHandler(connection -> {
                ChannelHandlerContext routes = ((HttpServerConnection) connection).channelHandlerContext();
                ConnectionInput input = new ConnectionInput(parts.memory(), parts.clock(), context::reportException);
                routes.pipeline().replace("httpDecoder", "httpDecoder", new RequestDecoder(input));
                routes.pipeline().addBefore("httpDecoder", "input", input);
                LongSupplier idleMillis = ProtocolGuard.install(routes, preprocessor, timeouts, tls, log);
                HeadMemory.install(routes.pipeline(), routes.name(), parts.memory(), loop);
                limiter.onConnection(connection, idleMillis);
            });
            server.requestHandler(request -> {
                preprocessor.addCommonHeaders(request);
                if (!limiter.rejectIfExcess(request)) {
                    handleSafely(request, preprocessor, certificateChecked);
                }
            });
            server.invalidRequestHandler(request -> onInvalidRequest(request, preprocessor));
        };
    }

    /** Ensures that the client receives a response even if a handler throws. */
    private static void handleSafely(
            HttpServerRequest request, RequestPreprocessor preprocessor, Consumer<HttpServerRequest> handler) {
        try {
            if (!preprocessor.handleOptions(request)) {
                handler.accept(request);
            }
        } catch (RuntimeException e) {
            HttpCall.onInternalError(request, e);
        }
    }

    private static void onInvalidRequest(HttpServerRequest request, RequestPreprocessor preprocessor) {
        preprocessor.addCommonHeaders(request);
        DataApi.rejectInvalid(request, preprocessor.requestId());
    }

    private Future<Integer> listen(Context loop, String host, int port, Consumer<HttpServer> setup) {
        Promise<Integer> boundPort = Promise.promise();
        loop.runOnContext(ignored -> {
            HttpServer server = vertx.createHttpServer(new HttpServerOptions()
                    .setAcceptBacklog(BACKLOG)
                    .setHandle100ContinueAutomatically(false)
                    // WebSockets are unused, and their compression handlers would inspect every request.
                    .setPerFrameWebSocketCompressionSupported(false)
                    .setPerMessageWebSocketCompressionSupported(false)
                    .setHttp2ClearTextEnabled(false));
            setup.accept(server);
            server.listen(port, host).onComplete(result -> {
                if (result.succeeded()) {
                    synchronized (servers) {
                        servers.add(server);
                    }
                    boundPort.complete(server.actualPort());
                } else {
                    boundPort.fail(result.cause());
                }
            });
        });
        return boundPort.future();
    }

    /** Stops accepting connections and waits for requests in flight. */
    public CompletionStage<Void> shutdown(Duration timeout) {
        List<Future<Void>> closing = new ArrayList<>();
        synchronized (servers) {
            servers.forEach(server -> closing.add(server.shutdown(timeout.toMillis(), TimeUnit.MILLISECONDS)));
        }
        return Future.join(closing).<Void>mapEmpty().toCompletionStage();
    }
}
