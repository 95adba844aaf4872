package io.gramme.cli.api;

import java.io.IOException;
import java.net.SocketTimeoutException;
import java.net.URI;
import java.util.Comparator;
import java.util.HashMap;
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

    private final MemberGuard guard;

    EndpointOrder(MemberGuard guard) {
        this.guard = guard;
    }

    MemberGuard guard() {
        return guard;
    }

    StartTimes startTimes() {
        return startTimes;
    }

    CommandRegion region() {
        return region;
    }

    void onResponse(URI baseUri) {
        respondedInTime.put(NodeHttp.origin(baseUri), true);
    }

    void onFailure(URI baseUri, IOException failure) {
        guard.onNoResponse(baseUri);
        if (failure instanceof SocketTimeoutException) {
            respondedInTime.put(NodeHttp.origin(baseUri), false);
        } else {
            respondedInTime.remove(NodeHttp.origin(baseUri), true);
        }
    }

    boolean hasResponded(URI baseUri) {
        return respondedInTime.getOrDefault(NodeHttp.origin(baseUri), false);
    }

    /** The addresses in their given order, except that those that have just failed follow, and then those that timed out. */
    List<URI> sorted(List<URI> baseUris) {
        Map<URI, Integer> ranks = new HashMap<>();
        for (URI baseUri : baseUris) {
            boolean hasTimedOut = !respondedInTime.getOrDefault(NodeHttp.origin(baseUri), true);
            ranks.put(baseUri, hasTimedOut ? 2 : guard.hasLostTurn(baseUri) ? 1 : 0);
        }
        return baseUris.stream()
                .sorted(Comparator.comparing(baseUri -> ranks.getOrDefault(baseUri, 0)))
                .toList();
    }
}
