package io.gramme.client.transport;

import io.gramme.common.names.DnsCache;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;

/**
 * Resolves the nodes' host names by the rules of {@link DnsCache}. The JDK performs the lookups and caches their
 * results for {@code networkaddress.cache.ttl} (30 s). Thread-safe.
 */
final class HostResolver {
    private final Executor executor;
    private final Lookup lookup;
    private final DnsCache cache = new DnsCache();
    private final Map<String, CompletableFuture<List<String>>> lookups = new HashMap<>();

    /** A DNS lookup, which may block. */
    @FunctionalInterface
    interface Lookup {
        InetAddress[] find(String host) throws UnknownHostException;
    }

    /** @param executor runs background lookups */
    HostResolver(Executor executor, Lookup lookup) {
        this.executor = executor;
        this.lookup = lookup;
    }

    /** Returns a host's addresses, best first; empty if it is unknown. Blocks only if none are cached. */
    List<String> addresses(String host) {
        if (DnsCache.isIpLiteral(host)) {
            return List.of(host);
        }
        List<String> cached;
        boolean startsLookup;
        CompletableFuture<List<String>> pendingLookup;
        synchronized (this) {
            cached = cache.addresses(host);
            startsLookup = cache.beginLookup(host, System.nanoTime() / 1_000_000);
            if (startsLookup) {
                lookups.put(host, new CompletableFuture<>());
            }
            pendingLookup = lookups.get(host);
        }
        if (pendingLookup == null) {
            return cached;
        }
        if (startsLookup && cached.isEmpty()) {
            lookUp(host, pendingLookup);
        } else if (startsLookup) {
            executor.execute(() -> lookUp(host, pendingLookup));
        }
        return cached.isEmpty() ? pendingLookup.join() : cached;
    }

    private void lookUp(String host, CompletableFuture<List<String>> pendingLookup) {
        List<String> resolved = new ArrayList<>();
        try {
            for (InetAddress address : lookup.find(host)) {
                resolved.add(address.getHostAddress());
            }
        } catch (UnknownHostException | RuntimeException e) {
            resolved.clear();
        } finally {
            pendingLookup.complete(onResolved(host, resolved));
        }
    }

    private synchronized List<String> onResolved(String host, List<String> addresses) {
        cache.onResolved(host, addresses);
        lookups.remove(host);
        return cache.addresses(host);
    }

    /** Records that an address of the host accepted a connection. */
    synchronized void markReachable(String host, String address) {
        if (!DnsCache.isIpLiteral(host)) {
            cache.markReachable(host, address);
        }
    }

    /** Records that a connection to an address of the host was refused or broke. */
    synchronized void markSuspect(String host, String address) {
        if (!DnsCache.isIpLiteral(host)) {
            cache.markSuspect(host, address);
        }
    }
}
