package io.gramme.client.transport;

import io.gramme.client.tls.ClientTls;
import java.io.IOException;
import java.lang.ref.Cleaner;
import java.net.InetAddress;
import java.net.NetworkInterface;
import java.net.SocketException;
import java.net.URI;
import java.net.UnknownHostException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;
import org.slf4j.LoggerFactory;

/**
 * A {@link Wire} that uses only the JDK: blocking sockets and daemon threads. One or two connections carry all requests
 * to a node that offers client streams; other nodes are reached over HTTP/1.1. Connections are opened on demand and
 * closed when idle.
 */
public final class SocketWire implements Wire {
    private static final Cleaner CLEANER = Cleaner.create();
    private static final int MIN_CONNECTIONS = 8;
    private static final int MAX_CONNECTIONS = 64;
    private static final long IDLE_TIMEOUT_NANOS = TimeUnit.SECONDS.toNanos(60);
    private static final long UPGRADE_RETRY_NANOS = TimeUnit.SECONDS.toNanos(30);
    private static final long MAX_SILENCE_NANOS = TimeUnit.SECONDS.toNanos(1);

    private final NodeConnectionPools pools;
    private final LeakGuard guard;
    private final Cleaner.Cleanable cleanable;
    /** Keeps the listener alive as long as the wire, because the wire's threads reference it only weakly. */
    @SuppressWarnings("FieldCanBeLocal")
    private @Nullable NodeNews nodeListener;

    /** @param maxInFlightPerNode the limit on requests in flight per node; must be positive */
    public SocketWire(int maxInFlightPerNode) {
        this(maxInFlightPerNode, ClientTls.USUAL);
    }

    /**
     * Creates a wire that supports TLS.
     *
     * @param maxInFlightPerNode the limit on requests in flight per node; must be positive
     * @param tls the trusted CAs and the client certificate for {@code https} addresses
     */
    public SocketWire(int maxInFlightPerNode, ClientTls tls) {
        this(
                new NodeConnectionPools.Settings(
                        Math.min(MAX_CONNECTIONS, Math.max(MIN_CONNECTIONS, maxInFlightPerNode)),
                        IDLE_TIMEOUT_NANOS,
                        UPGRADE_RETRY_NANOS,
                        MAX_SILENCE_NANOS),
                tls,
                new HostResolver.Lookup() {
                    @Override
                    public InetAddress[] find(String host) throws UnknownHostException {
                        return InetAddress.getAllByName(host);
                    }
                });
    }

    SocketWire(NodeConnectionPools.Settings settings, ClientTls tls, HostResolver.Lookup lookup) {
        pools = new NodeConnectionPools(settings, tls, lookup);
        guard = new LeakGuard(pools);
        cleanable = CLEANER.register(this, guard);
    }

    /** Closes the pools, with a warning, if the wire is garbage-collected while open. Must not reference the wire. */
    private static final class LeakGuard implements Runnable {
        private final NodeConnectionPools pools;
        private final AtomicBoolean closed = new AtomicBoolean();

        LeakGuard(NodeConnectionPools pools) {
            this.pools = pools;
        }

        @Override
        public void run() {
            if (closed.compareAndSet(false, true)) {
                LoggerFactory.getLogger(SocketWire.class)
                        .warn("a Gramme client was garbage-collected without close(); closing its connections");
                pools.close();
            }
        }
    }

    @Override
    public CompletableFuture<RawAnswer> send(URI node, RawRequest request, Duration timeout) {
        Exchange exchange = startExchange(node, request, timeout);
        if (!exchange.isDone()) {
            pools.poolFor(node).send(exchange);
        }
        return exchange;
    }

    @Override
    public CompletableFuture<RawAnswer> exchange(URI node, RawRequest request, Duration timeout) {
        Exchange exchange = startExchange(node, request, timeout);
        if (!exchange.isDone()) {
            pools.poolFor(node).sendOverHttp(exchange);
        }
        return exchange;
    }

    @Override
    public ResponseStream stream(URI node, RawRequest request, ResponseStream.Listener listener) {
        HttpStream stream = new HttpStream(pools, node, request, listener);
        stream.resume();
        return stream;
    }

    private Exchange startExchange(URI node, RawRequest request, Duration timeout) {
        Exchange exchange = new Exchange(node, request);
        if (guard.closed.get()) {
            exchange.fail(new IOException("the client is closed"));
        } else {
            exchange.setTimer(pools.timers().after(timeout.toNanos(), exchange));
        }
        return exchange;
    }

    @Override
    public void prepare(URI node, Map<String, String> headers) {
        pools.poolFor(node).open(headers);
        pools.tryExecute(new RequestIds.WarmUp());
    }

    @Override
    public void reconnect(URI node) {
        pools.poolFor(node).retireStreams();
    }

    @Override
    public CompletableFuture<List<String>> resolve(String host) {
        return CompletableFuture.supplyAsync(() -> pools.connector().addresses(host), pools);
    }

    @Override
    public List<String> ownAddresses() {
        try {
            return NetworkInterface.networkInterfaces()
                    .flatMap(NetworkInterface::inetAddresses)
                    .map(InetAddress::getHostAddress)
                    .toList();
        } catch (SocketException e) {
            return List.of();
        }
    }

    @Override
    public void hear(NodeNews listener) {
        nodeListener = listener;
        pools.setListener(listener);
    }

    @Override
    public void onCallerWoken() {
        pools.coalescer().onCallerWoken();
    }

    @Override
    public void onCallerRunning() {
        pools.coalescer().onCallerRunning();
    }

    @Override
    public Runnable after(Duration delay, Runnable task) {
        return pools.timers().after(delay.toNanos(), task);
    }

    @Override
    public long nanos() {
        return System.nanoTime();
    }

    @Override
    public double random() {
        return ThreadLocalRandom.current().nextDouble();
    }

    @Override
    public String newId() {
        return RequestIds.next();
    }

    @Override
    public void close() {
        if (guard.closed.compareAndSet(false, true)) {
            pools.close();
        }
        cleanable.clean();
    }
}
