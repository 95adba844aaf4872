package io.gramme.client;

import java.net.URI;
import java.time.Duration;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.slf4j.LoggerFactory;

/**
 * Keeps the application's listeners off the SDK's threads. Attempt events are queued and delivered when a request ends,
 * on a thread that runs application code, so the queue is bounded by the attempts of the requests in flight. A
 * listener's exception is logged and does not affect the request. Thread-safe.
 */
final class QueuedListener implements ClientListener {
    private final List<ClientListener> listeners;
    private final Queue<Consumer<ClientListener>> events = new ConcurrentLinkedQueue<>();

    private QueuedListener(List<ClientListener> listeners) {
        this.listeners = List.copyOf(listeners);
    }

    /** Returns a listener that notifies all the given listeners. */
    static ClientListener of(List<ClientListener> listeners) {
        return listeners.isEmpty() ? NONE : new QueuedListener(listeners);
    }

    @Override
    public void onAttempt(URI node, String method, int status, Duration elapsed) {
        events.add(listener -> listener.onAttempt(node, method, status, elapsed));
    }

    @Override
    public void onRetry(String method) {
        events.add(listener -> listener.onRetry(method));
    }

    @Override
    public void onHedge() {
        events.add(ClientListener::onHedge);
    }

    @Override
    public void onRequest(String operation, String result, Duration elapsed) {
        for (Consumer<ClientListener> event = events.poll(); event != null; event = events.poll()) {
            publish(event);
        }
        publish(listener -> listener.onRequest(operation, result, elapsed));
    }

    @Override
    public void onRegionChanged(String from, String to) {
        publish(listener -> listener.onRegionChanged(from, to));
    }

    @Override
    public void onNearCacheOpened(String bucket, Supplier<NearCacheStats> stats) {
        publish(listener -> listener.onNearCacheOpened(bucket, stats));
    }

    @Override
    public void onNearCacheClosed(String bucket, Supplier<NearCacheStats> stats) {
        publish(listener -> listener.onNearCacheClosed(bucket, stats));
    }

    private void publish(Consumer<ClientListener> event) {
        for (ClientListener listener : listeners) {
            try {
                event.accept(listener);
            } catch (RuntimeException | Error e) {
                // The logger is looked up lazily, to reduce startup time.
                LoggerFactory.getLogger(ClientListener.class).warn("a client listener threw an exception", e);
            }
        }
    }
}
