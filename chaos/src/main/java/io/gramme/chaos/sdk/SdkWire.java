package io.gramme.chaos.sdk;

import io.gramme.chaos.cluster.Cluster;
import io.gramme.chaos.cluster.RunningNode;
import io.gramme.chaos.cluster.StreamConnection;
import io.gramme.chaos.reach.CoverageEvent;
import io.gramme.client.transport.RawAnswer;
import io.gramme.client.transport.RawRequest;
import io.gramme.client.transport.Wire;
import io.gramme.client.transport.WireException;
import io.gramme.common.stream.Fields;
import io.gramme.common.stream.Frame;
import io.gramme.node.base.runtime.Randomness;
import io.gramme.node.base.runtime.sim.SimClock;
import io.gramme.node.base.runtime.sim.SimLoop;
import java.net.URI;
import java.time.Duration;
import java.util.HashMap;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The SDK's network and clock in a simulation. Requests reach the nodes' routes over client streams. As behind a bad
 * proxy, some arrive after their retries, some fail although they are delivered later, and some lose their response.
 * Connections occasionally break. A request that times out, or whose future is cancelled, is cancelled on the node.
 */
final class SdkWire implements Wire {
    private static final int FAULT_ONE_IN = 16;
    private static final int MAX_DELAY_MILLIS = 2_500;
    private static final int CUT_ONE_IN = 50;
    private static final int CUT_WITHIN_NANOS = 20_000_000;

    private final Cluster cluster;
    private final SimLoop loop;
    private final Randomness random;
    private final Consumer<CoverageEvent> coverage;
    private final WriteAttempts attempts;
    private final Map<String, StreamConnection> connections = new HashMap<>();
    private long disconnectedUntilNanos;
    private boolean reliable;
    private boolean closed;

    SdkWire(Cluster cluster, Randomness random, SdkCalls calls) {
        this.cluster = cluster;
        this.loop = cluster.simulation().loop();
        this.random = random;
        this.coverage = calls::count;
        this.attempts = calls.attempts();
    }

    /** Ends the faults of this network. Returns the time for which delayed requests may still arrive. */
    Duration heal() {
        reliable = true;
        return Duration.ofMillis(MAX_DELAY_MILLIS);
    }

    /** Breaks all connections and refuses new ones for a while, even beyond {@link #heal}. */
    void disconnect(Duration duration) {
        disconnectedUntilNanos = loop.nowNanos() + duration.toNanos();
        cutConnections();
    }

    private void cutConnections() {
        new TreeMap<>(connections).values().forEach(StreamConnection::cut);
    }

    @Override
    public CompletableFuture<RawAnswer> send(URI address, RawRequest request, Duration timeout) {
        CompletableFuture<RawAnswer> response = new CompletableFuture<>();
        attempts.onSent(address, request, response, () -> loop.nowNanos() / 1_000_000);
        if (nodeAt(address) == null || loop.nowNanos() < disconnectedUntilNanos) {
            after(Duration.ZERO, () -> fail(response, "connection refused", false, false));
            return response;
        }
        Runnable cancelTimeout = after(timeout, () -> fail(response, "timed out", true, true));
        response.whenComplete((result, failure) -> cancelTimeout.run());
        Duration delay = Duration.ofMillis(1 + random.nextInt(MAX_DELAY_MILLIS));
        switch (reliable ? -1 : random.nextInt(FAULT_ONE_IN)) {
            case 0 -> after(delay, () -> deliver(address, request, response));
            case 1 -> {
                after(Duration.ZERO, () -> fail(response, "connection reset", true, false));
                after(delay, () -> deliver(address, request, response));
            }
            case 2 -> deliver(address, request, new CompletableFuture<>());
            default -> deliver(address, request, response);
        }
        return response;
    }

    private @Nullable RunningNode nodeAt(URI address) {
        return cluster.running().stream()
                .filter(node -> node.machine().equals(address.getHost()) && node.ring() != null)
                .findFirst()
                .orElse(null);
    }

    private void deliver(URI address, RawRequest request, CompletableFuture<RawAnswer> response) {
        RunningNode node = nodeAt(address);
        if (node == null) {
            return;
        }
        StreamConnection connection = connectionTo(node);
        Fields fields = new Fields();
        new TreeMap<>(request.headers()).forEach((name, value) -> fields.add(name.toLowerCase(Locale.ROOT), value));
        int requestId = connection.send(new StreamConnection.Pending(
                id -> new Frame.Request(id, request.method(), request.target(), fields, request.body()),
                frame -> {
                    countResponse(frame);
                    response.complete(toResponse(frame));
                },
                () -> {
                    coverage.accept(CoverageEvent.STREAM_BROKEN);
                    fail(response, "connection closed", true, false);
                }));
        // A request that the client gave up while it was delayed runs to its end.
        if (!response.isDone()) {
            response.whenComplete((result, failure) -> {
                if (connection.cancel(requestId)) {
                    coverage.accept(CoverageEvent.STREAM_CALL_CANCELLED);
                }
            });
        }
        if (!reliable && random.nextInt(CUT_ONE_IN) == 0) {
            after(Duration.ofNanos(random.nextInt(CUT_WITHIN_NANOS)), connection::cut);
        }
    }

    private StreamConnection connectionTo(RunningNode node) {
        StreamConnection connection = connections.get(node.machine());
        if (connection == null || !connection.isOpenTo(node)) {
            connection = new StreamConnection(
                    loop,
                    node,
                    random.fork("stream " + random.nextLong()),
                    () -> coverage.accept(CoverageEvent.STREAM_FRAGMENTED));
            connections.put(node.machine(), connection);
        }
        return connection;
    }

    private void countResponse(Frame.Response frame) {
        String applied = String.valueOf(frame.fields().get("preference-applied"));
        if (frame.status() == 404 && applied.contains("queue=") && applied.contains("wait=")) {
            coverage.accept(CoverageEvent.SDK_TURN_AWAITED);
        }
    }

    private static RawAnswer toResponse(Frame.Response frame) {
        Map<String, String> headers = new HashMap<>();
        frame.fields().forEach((name, value) -> headers.put(name.toLowerCase(Locale.ROOT), value));
        return new RawAnswer(frame.status(), headers, frame.body());
    }

    private static void fail(CompletableFuture<RawAnswer> response, String message, boolean sent, boolean timedOut) {
        response.completeExceptionally(new WireException(message, sent, timedOut));
    }

    @Override
    public Runnable after(Duration delay, Runnable task) {
        return loop.schedule(delay.toNanos(), "sdk", () -> {
            if (!closed) {
                task.run();
            }
        })::cancel;
    }

    @Override
    public long nanos() {
        return loop.nowNanos();
    }

    @Override
    public long wallMillis() {
        return SimClock.START_MILLIS + loop.nowNanos() / 1_000_000;
    }

    @Override
    public double random() {
        return random.nextDouble();
    }

    @Override
    public String newId() {
        return Long.toHexString(random.nextLong()) + Long.toHexString(random.nextLong());
    }

    @Override
    public void close() {
        closed = true;
        cutConnections();
    }
}
