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
final class HostNames {
    private final Executor threads;
    private final Lookup lookup;
    private final DnsCache cache = new DnsCache();
    private final Map<String, CompletableFuture<List<String>>> lookups = new HashMap<>();

    /** A DNS lookup, which may block. */
    @FunctionalInterface
    interface Lookup {
        InetAddress[] find(String host) throws UnknownHostException;
    }

    /** @param threads runs background lookups */
    HostNames(Executor threads, Lookup lookup) {
        this.threads = threads;
        this.lookup = lookup;
    }

    /** Returns a host's addresses, best first; empty if it is unknown. Blocks only if none are cached. */
    List<String> addresses(String host) {
        if (DnsCache.isAddress(host)) {
            return List.of(host);
        }
        List<String> known;
        boolean due;
        CompletableFuture<List<String>> running;
        synchronized (this) {
            known = cache.addresses(host);
            due = cache.beginLookup(host, System.nanoTime() / 1_000_000);
            if (due) {
                lookups.put(host, new CompletableFuture<>());
            }
            running = lookups.get(host);
        }
        if (running == null) {
            return known;
        }
        if (due && known.isEmpty()) {
            lookUp(host, running);
        } else if (due) {
            threads.execute(() -> lookUp(host, running));
        }
        return known.isEmpty() ? running.join() : known;
    }

    private void lookUp(String host, CompletableFuture<List<String>> running) {
        List<String> found = new ArrayList<>();
        try {
            for (InetAddress address : lookup.find(host)) {
                found.add(address.getHostAddress());
            }
        } catch (UnknownHostException | RuntimeException unknown) {
            found.clear();
        } finally {
            running.complete(onResolved(host, found));
        }
    }

    private synchronized List<String> onResolved(String host, List<String> addresses) {
        cache.onResolved(host, addresses);
        lookups.remove(host);
        return cache.addresses(host);
    }

    /** Records that an address of the host accepted a connection. */
    synchronized void markReachable(String host, String address) {
        if (!DnsCache.isAddress(host)) {
            cache.markReachable(host, address);
        }
    }

    /** Records that a connection to an address of the host was refused or broke. */
    synchronized void markSuspect(String host, String address) {
        if (!DnsCache.isAddress(host)) {
            cache.markSuspect(host, address);
        }
    }
}
