package io.gramme.client;

import io.gramme.client.transport.NodeNews;
import io.gramme.client.transport.RawAnswer;
import io.gramme.client.transport.RawRequest;
import io.gramme.client.transport.Wire;
import io.gramme.client.transport.WireException;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.PriorityQueue;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** A wire on virtual time. A script determines the outcome and the delay of each request. Single-threaded. */
final class VirtualWire implements Wire {
    /** One request as it was sent. */
    record SentRequest(long atMillis, URI node, RawRequest request, Duration timeout) {}

    /** The outcome of a request: a response or a failure after a delay. With neither, the request times out. */
    record ScriptedResult(
            long millis,
            @Nullable RawAnswer answer,
            @Nullable WireException failure) {
        private static final String NOT_FOUND = "{\"type\":\"https://gramme.io/problems/key-not-found\"}";

        /** A node's response, with the header that identifies it as such. A 404 without a body means a missing key. */
        static ScriptedResult response(long millis, int status, Map<String, String> headers, String body) {
            Map<String, String> withRequestId = new HashMap<>(headers);
            withRequestId.putIfAbsent("gramme-request-id", "q0");
            return nonNodeResponse(millis, status, withRequestId, status == 404 && body.isEmpty() ? NOT_FOUND : body);
        }

        /** A response from a server that is not a node. */
        static ScriptedResult nonNodeResponse(long millis, int status, Map<String, String> headers, String body) {
            return new ScriptedResult(
                    millis, new RawAnswer(status, headers, body.getBytes(StandardCharsets.UTF_8)), null);
        }

        static ScriptedResult refused() {
            return new ScriptedResult(0, null, new WireException("refused", false, false));
        }

        static ScriptedResult reset(long millis) {
            return new ScriptedResult(millis, null, new WireException("reset", true, false));
        }

        static ScriptedResult silence() {
            return new ScriptedResult(Long.MAX_VALUE, null, null);
        }
    }

    private record Timer(long at, long sequence, Runnable task) {}

    /** The key in {@link #addresses} for those of the client's own machine. */
    static final String THIS_MACHINE = "";

    final Map<String, List<String>> addresses = new HashMap<>();
    final List<SentRequest> sent = new ArrayList<>();
    final List<URI> reconnected = new ArrayList<>();
    private final PriorityQueue<Timer> timers =
            new PriorityQueue<>(Comparator.comparingLong(Timer::at).thenComparingLong(Timer::sequence));
    private final SplittableRandom random = new SplittableRandom(7);
    private final Function<SentRequest, ScriptedResult> script;
    private long nowNanos = 1_000_000_000L;
    /** The wall clock, which moves only when a test sets it. */
    long wallMillis;

    private long sequence;
    private int lastId;
    /** The listener for the nodes' notifications. */
    @Nullable
    NodeNews nodeListener;

    /** Callers that have been woken but are not running yet. */
    int wakingCallers;

    /** Runs whenever the clock is read, to simulate another thread at that moment. */
    Runnable onClockRead = () -> {};

    /** Whether responses arrive during {@link #send}, which lets a test make blocking calls. */
    boolean respondsImmediately;

    VirtualWire(Function<SentRequest, ScriptedResult> script) {
        this.script = script;
    }

    /** Requests for values, without those for the ring. */
    List<SentRequest> dataRequests() {
        return sent.stream()
                .filter(request -> !request.request().target().startsWith("/v1/ring"))
                .toList();
    }

    @Override
    public CompletableFuture<RawAnswer> send(URI node, RawRequest request, Duration timeout) {
        SentRequest sentRequest = new SentRequest(nowNanos / 1_000_000, node, request, timeout);
        sent.add(sentRequest);
        CompletableFuture<RawAnswer> result = new CompletableFuture<>();
        ScriptedResult outcome = script.apply(sentRequest);
        if (respondsImmediately) {
            result.complete(outcome.answer());
        } else if (outcome.millis() >= timeout.toMillis()) {
            after(timeout, () -> result.completeExceptionally(new WireException("late", true, true)));
        } else if (outcome.answer() != null) {
            after(Duration.ofMillis(outcome.millis()), () -> result.complete(outcome.answer()));
        } else {
            after(Duration.ofMillis(outcome.millis()), () -> result.completeExceptionally(outcome.failure()));
        }
        return result;
    }

    /** Advances the clock without running timers or delivering responses, as when the process is paused. */
    void jumpClock(Duration duration) {
        nowNanos += duration.toNanos();
    }

    /** Advances the clock until the future is done. */
    <T> CompletableFuture<T> run(CompletableFuture<T> future) {
        while (!future.isDone() && !timers.isEmpty()) {
            Timer next = timers.remove();
            nowNanos = Math.max(nowNanos, next.at());
            next.task().run();
        }
        return future;
    }

    @Override
    public Runnable after(Duration delay, Runnable task) {
        Timer timer = new Timer(nowNanos + delay.toNanos(), sequence++, task);
        timers.add(timer);
        return () -> timers.remove(timer);
    }

    /** Timers that have neither run nor been cancelled. */
    int pendingTimers() {
        return timers.size();
    }

    @Override
    public CompletableFuture<List<String>> resolve(String host) {
        return CompletableFuture.completedFuture(addresses.getOrDefault(host, List.of()));
    }

    @Override
    public List<String> ownAddresses() {
        return addresses.getOrDefault(THIS_MACHINE, List.of());
    }

    @Override
    public void reconnect(URI node) {
        reconnected.add(node);
    }

    @Override
    public void hear(NodeNews listener) {
        nodeListener = listener;
    }

    @Override
    public void onCallerWoken() {
        wakingCallers++;
    }

    @Override
    public void onCallerRunning() {
        wakingCallers--;
    }

    @Override
    public long wallMillis() {
        return wallMillis;
    }

    @Override
    public long nanos() {
        onClockRead.run();
        return nowNanos;
    }

    @Override
    public double random() {
        return random.nextDouble();
    }

    @Override
    public String newId() {
        return "id-" + ++lastId;
    }

    @Override
    public void close() {
        timers.clear();
    }
}
