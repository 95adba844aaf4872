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
    record Sent(long atMillis, URI node, RawRequest request, Duration timeout) {}

    /** The outcome of a request: a response or a failure after a delay. With neither, the request times out. */
    record Fate(
            long millis,
            @Nullable RawAnswer answer,
            @Nullable WireException failure) {
        private static final String NOT_FOUND = "{\"type\":\"https://gramme.io/problems/key-not-found\"}";

        /** A node's response, with the header that identifies it as such. A 404 without a body means a missing key. */
        static Fate response(long millis, int status, Map<String, String> headers, String body) {
            Map<String, String> all = new HashMap<>(headers);
            all.putIfAbsent("gramme-request-id", "q0");
            return foreign(millis, status, all, status == 404 && body.isEmpty() ? NOT_FOUND : body);
        }

        /** A response from a server that is not a node. */
        static Fate foreign(long millis, int status, Map<String, String> headers, String body) {
            return new Fate(millis, new RawAnswer(status, headers, body.getBytes(StandardCharsets.UTF_8)), null);
        }

        static Fate refused() {
            return new Fate(0, null, new WireException("refused", false, false));
        }

        static Fate reset(long millis) {
            return new Fate(millis, null, new WireException("reset", true, false));
        }

        static Fate silence() {
            return new Fate(Long.MAX_VALUE, null, null);
        }
    }

    private record Timer(long at, long sequence, Runnable task) {}

    final List<Sent> sent = new ArrayList<>();
    private final PriorityQueue<Timer> timers =
            new PriorityQueue<>(Comparator.comparingLong(Timer::at).thenComparingLong(Timer::sequence));
    private final SplittableRandom random = new SplittableRandom(7);
    private final Function<Sent, Fate> script;
    private long now = 1_000_000_000L;
    /** The wall clock, which moves only when a test sets it. */
    long wallMillis;

    private long sequence;
    private int ids;
    /** The listener for the nodes' notifications. */
    @Nullable
    NodeNews nodeListener;

    /** Callers that have been woken but are not running yet. */
    int waking;

    /** Runs whenever the clock is read, to simulate another thread at that moment. */
    Runnable meanwhile = () -> {};

    /** Whether responses arrive during {@link #send}, which lets a test make blocking calls. */
    boolean immediate;

    VirtualWire(Function<Sent, Fate> script) {
        this.script = script;
    }

    /** Requests for values, without those for the ring. */
    List<Sent> data() {
        return sent.stream()
                .filter(one -> !one.request().target().startsWith("/v1/ring"))
                .toList();
    }

    @Override
    public CompletableFuture<RawAnswer> send(URI node, RawRequest request, Duration timeout) {
        Sent one = new Sent(now / 1_000_000, node, request, timeout);
        sent.add(one);
        CompletableFuture<RawAnswer> result = new CompletableFuture<>();
        Fate outcome = script.apply(one);
        if (immediate) {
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
    void skip(Duration time) {
        now += time.toNanos();
    }

    /** Advances the clock until the future is done. */
    <T> CompletableFuture<T> run(CompletableFuture<T> future) {
        while (!future.isDone() && !timers.isEmpty()) {
            Timer next = timers.remove();
            now = Math.max(now, next.at());
            next.task().run();
        }
        return future;
    }

    @Override
    public Runnable after(Duration delay, Runnable task) {
        Timer timer = new Timer(now + delay.toNanos(), sequence++, task);
        timers.add(timer);
        return () -> timers.remove(timer);
    }

    /** Timers that have neither run nor been cancelled. */
    int timers() {
        return timers.size();
    }

    @Override
    public void hear(NodeNews listener) {
        nodeListener = listener;
    }

    @Override
    public void onCallerWoken() {
        waking++;
    }

    @Override
    public void onCallerRunning() {
        waking--;
    }

    @Override
    public long wallMillis() {
        return wallMillis;
    }

    @Override
    public long nanos() {
        meanwhile.run();
        return now;
    }

    @Override
    public double random() {
        return random.nextDouble();
    }

    @Override
    public String newId() {
        return "id-" + ++ids;
    }

    @Override
    public void close() {
        timers.clear();
    }
}
