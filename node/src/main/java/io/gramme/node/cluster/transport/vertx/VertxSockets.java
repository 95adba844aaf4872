package io.gramme.node.cluster.transport.vertx;

import io.gramme.node.base.metrics.TransportMetrics;
import io.gramme.node.cluster.transport.Datagrams;
import io.gramme.node.cluster.transport.PeerAddress;
import io.gramme.node.cluster.transport.wire.NameLookup;
import io.gramme.node.cluster.transport.wire.Network;
import io.gramme.node.cluster.transport.wire.TransportConfig;
import io.gramme.node.cluster.transport.wire.WireTransport;
import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import io.vertx.core.datagram.DatagramSocket;
import io.vertx.core.net.ConnectOptions;
import io.vertx.core.net.NetClient;
import io.vertx.core.net.NetClientOptions;
import io.vertx.core.net.NetServer;
import io.vertx.core.net.NetServerOptions;
import io.vertx.core.net.NetSocket;
import java.net.InetAddress;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A node's peer sockets. Create this first, pass its {@link #network()} and {@link #datagrams()} to the transport, and
 * then call {@link #listen}.
 *
 * <p>Keep a reference while the node runs: Vert.x closes an unreferenced client and all its connections.
 */
public final class VertxSockets {
    private static final Logger LOG = LoggerFactory.getLogger("io.gramme.transport");
    private static final int BACKLOG = 1024;
    private static final int ANY_PORT_ATTEMPTS = 8;

    private final Vertx vertx;
    private final NetClient client;
    private final UdpDatagrams datagrams;
    private final TransportConfig.Timeouts timeouts;
    private final List<NetServer> servers = new ArrayList<>();
    private volatile @Nullable DatagramSocket socket;
    private @Nullable PeerTls tls;

    public VertxSockets(Vertx vertx, TransportConfig config, TransportMetrics metrics) {
        this(vertx, config, metrics, "");
    }

    /** @param listenHost the host that {@link #listen} will bind */
    public VertxSockets(Vertx vertx, TransportConfig config, TransportMetrics metrics, String listenHost) {
        this.vertx = vertx;
        this.timeouts = config.timeouts();
        this.client = vertx.createNetClient(new NetClientOptions()
                .setConnectTimeout(config.timeouts().connectMillis())
                .setLocalAddress(isLoopbackAlias(listenHost) ? listenHost : null)
                .setReconnectAttempts(0));
        this.datagrams = new UdpDatagrams(metrics);
        LOG.info("peer sockets use {}", vertx.isNativeTransportEnabled() ? "the native transport" : "Java NIO");
    }

    /** Peers connect back to a connection's source, and for loopback aliases the kernel would choose 127.0.0.1. */
    private static boolean isLoopbackAlias(String host) {
        return host.startsWith("127.") && !host.equals("127.0.0.1") && IpAddresses.isValid(host);
    }

    /** Starts preparing TLS in the background, in parallel with the rest of startup. */
    public void prepareTls() {
        vertx.executeBlocking(this::tls, false);
    }

    /** Resolves names with the system resolver (hosts file, DNS and any other configured source). */
    public NameLookup nameLookup() {
        return (name, onFound) -> vertx.executeBlocking(() -> InetAddress.getAllByName(name), false)
                .onComplete(result -> onFound.accept(result.succeeded() ? hostAddresses(result.result()) : List.of()));
    }

    private static List<String> hostAddresses(InetAddress[] addresses) {
        return Arrays.stream(addresses).map(InetAddress::getHostAddress).toList();
    }

    /** Dials IP addresses. A stream belongs to the event loop that dialed it. */
    public Network network() {
        return network(timeouts.connectMillis());
    }

    private Network network(int timeoutMillis) {
        return new Network() {
            @Override
            public void dial(PeerAddress address, boolean encrypted, OnDialed onDialed) {
                connect(address, encrypted, timeoutMillis, onDialed);
            }

            @Override
            public Network wideArea() {
                return network(timeouts.wideAreaConnectMillis());
            }
        };
    }

    private void connect(PeerAddress address, boolean encrypted, int timeoutMillis, Network.OnDialed onDialed) {
        if (!IpAddresses.isValid(address.host())) {
            failLater(onDialed);
            return;
        }
        try {
            client.connect(new ConnectOptions()
                            .setHost(address.host())
                            .setPort(address.port())
                            .setTimeout(timeoutMillis))
                    .onComplete(result ->
                            onDialed.onDialed(result.succeeded() ? dialedPipe(result.result(), encrypted) : null));
        } catch (IllegalStateException e) {
            // Links are closed after the sockets, and keep dialing until then.
            failLater(onDialed);
        }
    }

    private void failLater(Network.OnDialed onDialed) {
        vertx.getOrCreateContext().runOnContext(ignored -> onDialed.onDialed(null));
    }

    private SocketPipe dialedPipe(NetSocket netSocket, boolean encrypted) {
        return new SocketPipe(netSocket, encrypted ? tls().dial(netSocket) : PeerTls.Binding.PLAIN);
    }

    private SocketPipe acceptedPipe(NetSocket netSocket, boolean encrypts) {
        return new SocketPipe(netSocket, encrypts ? tls().accept(netSocket) : PeerTls.Binding.PLAIN);
    }

    /** Created lazily, because a node without a secret does not need it. */
    private synchronized PeerTls tls() {
        PeerTls prepared = tls;
        if (prepared == null) {
            prepared = new PeerTls(timeouts.handshakeMillis());
            tls = prepared;
        }
        return prepared;
    }

    public Datagrams datagrams() {
        return datagrams;
    }

    /**
     * Listens on one port for both TCP and UDP. TCP connections are assigned to the event loops round-robin.
     *
     * @param loops the shards' contexts, the control loop's first
     * @param address the address to bind
     * @param anyPort use any free port instead of the address's
     * @return the bound address, or the bind failure
     */
    public CompletionStage<PeerAddress> listen(
            WireTransport transport, List<Context> loops, PeerAddress address, boolean anyPort) {
        if (transport.encrypts()) {
            // This is slow, so it must not run on an event loop when the first peer connects.
            tls();
        }
        return bind(transport, loops, address.host(), anyPort ? 0 : address.port(), anyPort ? ANY_PORT_ATTEMPTS : 1)
                .toCompletionStage();
    }

    /**
     * Binds UDP first to find a free port. Event loops can share a TCP port only by its number, so the number must be
     * known before the first of them listens.
     */
    private Future<PeerAddress> bind(
            WireTransport transport, List<Context> loops, String host, int port, int attempts) {
        return runOn(loops.get(0), () -> datagrams.listen(vertx, host, port)).compose(udp -> {
            int boundPort = udp.localAddress().port();
            Future<Void> serving = Future.succeededFuture();
            for (int shard = 0; shard < loops.size(); shard++) {
                int shardIndex = shard;
                serving = serving.compose(
                        done -> serve(transport, shardIndex, loops.get(shardIndex), new PeerAddress(host, boundPort)));
            }
            return serving.map(done -> {
                        socket = udp;
                        return new PeerAddress(host, boundPort);
                    })
                    .recover(bindFailure -> udp.close()
                            .compose(done -> attempts > 1
                                    ? bind(transport, loops, host, 0, attempts - 1)
                                    : Future.failedFuture(bindFailure)));
        });
    }

    private Future<Void> serve(WireTransport transport, int shard, Context loop, PeerAddress address) {
        return runOn(loop, () -> {
            NetServer server = vertx.createNetServer(new NetServerOptions().setAcceptBacklog(BACKLOG));
            server.connectHandler(netSocket -> transport.accept(shard, acceptedPipe(netSocket, transport.encrypts())));
            return server.listen(address.port(), address.host()).map(listening -> {
                synchronized (servers) {
                    servers.add(listening);
                }
                return null;
            });
        });
    }

    /** Runs an action on a context, because Vert.x assigns a server or socket to the context that creates it. */
    private static <T> Future<T> runOn(Context loop, Supplier<Future<T>> action) {
        Promise<T> promise = Promise.promise();
        loop.runOnContext(ignored -> action.get().onComplete(promise));
        return promise.future();
    }

    /** Stops listening and closes every connection. */
    public CompletionStage<Void> close() {
        List<Future<Void>> closing = new ArrayList<>();
        synchronized (servers) {
            servers.forEach(server -> closing.add(server.close()));
        }
        DatagramSocket bound = socket;
        if (bound != null) {
            closing.add(bound.close());
        }
        closing.add(client.close());
        return Future.join(closing).<Void>mapEmpty().toCompletionStage();
    }
}
