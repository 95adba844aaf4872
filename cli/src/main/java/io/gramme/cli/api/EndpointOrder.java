package io.gramme.cli.api;

import java.net.URI;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Remembers which addresses responded during one command, so that the command waits for a hung node only once.
 * Thread-safe.
 */
final class EndpointOrder {
    /** Whether the last request to an address got a response in time. */
    private final Map<String, Boolean> inTime = new ConcurrentHashMap<>();

    private final CommandRegion region = new CommandRegion();

    CommandRegion region() {
        return region;
    }

    void responded(URI base) {
        inTime.put(NodeHttp.trimmed(base), true);
    }

    void timedOut(URI base) {
        inTime.put(NodeHttp.trimmed(base), false);
    }

    boolean hasResponded(URI base) {
        return inTime.getOrDefault(NodeHttp.trimmed(base), false);
    }

    /** The addresses in their given order, except that those that timed out come last. */
    List<URI> sorted(List<URI> bases) {
        Map<String, Boolean> snapshot = Map.copyOf(inTime);
        return bases.stream()
                .sorted(Comparator.comparing(base -> !snapshot.getOrDefault(NodeHttp.trimmed(base), true)))
                .toList();
    }
}
