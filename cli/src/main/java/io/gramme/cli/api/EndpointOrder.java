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
    private final Map<String, Boolean> respondedInTime = new ConcurrentHashMap<>();

    private final CommandRegion region = new CommandRegion();

    private final StartTimes startTimes = new StartTimes(System::nanoTime);

    /** The id that the command's requests name, or an empty string. */
    volatile String cluster = "";

    StartTimes startTimes() {
        return startTimes;
    }

    CommandRegion region() {
        return region;
    }

    void onResponse(URI baseUri) {
        respondedInTime.put(NodeHttp.origin(baseUri), true);
    }

    void onTimeout(URI baseUri) {
        respondedInTime.put(NodeHttp.origin(baseUri), false);
    }

    boolean hasResponded(URI baseUri) {
        return respondedInTime.getOrDefault(NodeHttp.origin(baseUri), false);
    }

    /** The addresses in their given order, except that those that timed out come last. */
    List<URI> sorted(List<URI> baseUris) {
        Map<String, Boolean> snapshot = Map.copyOf(respondedInTime);
        return baseUris.stream()
                .sorted(Comparator.comparing(baseUri -> !snapshot.getOrDefault(NodeHttp.origin(baseUri), true)))
                .toList();
    }
}
