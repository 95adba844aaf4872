package io.gramme.chaos.system.hosts;

import io.gramme.client.ClientTracer;
import java.net.URI;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;

/** Observes which nodes the SDK sends its patches to. Thread-safe. */
final class FailoverObserver implements ClientTracer {
    private final AtomicInteger count = new AtomicInteger();
    private volatile String coordinator = "";

    /** Returns the number of patches that were sent to more than one node. */
    int count() {
        return count.get();
    }

    /** Returns the host that most recently acknowledged a patch, or an empty string. */
    String lastCoordinator() {
        return coordinator;
    }

    @Override
    public RequestSpan onRequest(String operation, @Nullable String bucket) {
        return new Request();
    }

    private final class Request implements RequestSpan {
        private final Set<URI> nodes = ConcurrentHashMap.newKeySet();

        @Override
        public AttemptSpan onAttempt(URI node, String method, int previousAttempts) {
            boolean isPatch = method.equals("PATCH");
            if (isPatch && nodes.add(node) && nodes.size() == 2) {
                count.incrementAndGet();
            }
            return new AttemptSpan() {
                @Override
                public Map<String, String> headers() {
                    return Map.of();
                }

                @Override
                public void end(int status, @Nullable Throwable failure) {
                    if (isPatch && status / 100 == 2) {
                        coordinator = node.getHost();
                    }
                }
            };
        }

        @Override
        public void end(@Nullable Throwable failure) {}

        @Override
        public Runnable resume() {
            return () -> {};
        }
    }
}
