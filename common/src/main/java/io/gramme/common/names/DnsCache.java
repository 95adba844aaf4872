package io.gramme.common.names;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;

/**
 * A DNS cache that decides when to look up a host name again: once the result is {@link #REFRESH_AGE_MILLIS} old, and
 * soon after one of its addresses fails. Cached addresses stay in use during a lookup and after a failed one, so a DNS
 * outage does not make nodes unreachable.
 *
 * <p>{@code nowMillis} is a monotonic clock in milliseconds. The cache holds the {@link #MAX_NAMES} most recently used
 * names. Not thread-safe.
 */
public final class DnsCache {
    /** The age at which a result is refreshed. */
    public static final long REFRESH_AGE_MILLIS = 30_000;
    /** The minimum interval between lookups of one name, even if its addresses keep failing. */
    public static final long MIN_LOOKUP_INTERVAL_MILLIS = 1_000;
    /** The maximum number of cached names. */
    public static final int MAX_NAMES = 4_096;
    /** The maximum number of addresses per name. */
    public static final int MAX_ADDRESSES = 16;

    /**
     * How long a {@linkplain #suggest suggested} address is kept although lookups do not return it. Covers a record
     * with the common TTL of five minutes, plus the time to publish it and the caches on the way.
     */
    public static final long SUGGESTION_TTL_MILLIS = 600_000;

    /** In access order, for LRU eviction. */
    private final Map<String, Entry> entries = new LinkedHashMap<>(16, 0.75f, true);

    private static final class Entry {
        /** In the order to try them. */
        private List<String> addresses = List.of();

        private long lastLookupMillis = Long.MIN_VALUE / 2;
        private boolean lookupPending;
        private boolean needsEarlyLookup = true;
        /** The result of the last successful lookup. */
        private List<String> resolved = List.of();
        /** The last suggested address, even if it has expired; empty if there was none. */
        private String suggested = "";

        private long suggestedMillis = Long.MIN_VALUE / 2;
    }

    /** Whether a host is an IP literal, which needs no lookup. */
    public static boolean isIpLiteral(String host) {
        if (host.indexOf(':') >= 0) {
            return true;
        }
        for (int i = 0; i < host.length(); i++) {
            char c = host.charAt(i);
            if (c != '.' && (c < '0' || c > '9')) {
                return false;
            }
        }
        return !host.isEmpty();
    }

    /** The cached addresses of a name, in the order to try them; empty if there are none yet. */
    public List<String> addresses(String name) {
        return entry(name).addresses;
    }

    /**
     * Adds an address at which the host was seen, to bridge the time in which DNS returns an outdated one. It is tried
     * last, and dropped by the first lookup after {@link #SUGGESTION_TTL_MILLIS}, so that a wrong DNS record is still
     * noticed. Repeating a suggestion does not extend it.
     */
    public void suggest(String name, String address, long nowMillis) {
        Entry entry = entry(name);
        if (!address.equals(entry.suggested)) {
            entry.suggested = address;
            entry.suggestedMillis = nowMillis;
            // Without cached addresses, the next lookup adds it, so that DNS still comes first.
            if (!entry.addresses.isEmpty()) {
                merge(entry, nowMillis);
            }
        }
    }

    /** Returns true if a lookup is due. The caller must then perform it and call {@link #onResolved}. */
    public boolean beginLookup(String name, long nowMillis) {
        Entry entry = entry(name);
        long ageMillis = nowMillis - entry.lastLookupMillis;
        boolean due = !entry.lookupPending
                && ageMillis >= (entry.needsEarlyLookup ? MIN_LOOKUP_INTERVAL_MILLIS : REFRESH_AGE_MILLIS);
        if (due) {
            entry.lookupPending = true;
            entry.lastLookupMillis = nowMillis;
            entry.needsEarlyLookup = false;
        }
        return due;
    }

    /** Whether a lookup of the name is in progress. */
    public boolean isLookupPending(String name) {
        return entry(name).lookupPending;
    }

    /** Records the result of a lookup. An empty result keeps the cached addresses. */
    public void onResolved(String name, List<String> addresses) {
        Entry entry = entry(name);
        entry.lookupPending = false;
        if (addresses.isEmpty()) {
            entry.needsEarlyLookup = true;
        } else {
            entry.resolved = List.copyOf(addresses);
        }
        merge(entry, entry.lastLookupMillis);
    }

    private static void merge(Entry entry, long nowMillis) {
        List<String> addresses = entry.resolved;
        boolean hasSuggestion = nowMillis - entry.suggestedMillis < SUGGESTION_TTL_MILLIS;
        // DNS rotates its results, so keep the address in use first and previously known ones last.
        List<String> previous = entry.addresses;
        LinkedHashSet<String> merged = new LinkedHashSet<>();
        if (!previous.isEmpty()
                && (addresses.contains(previous.get(0)) || (hasSuggestion && isSuggestionInUse(entry)))) {
            merged.add(previous.get(0));
        }
        addresses.stream().filter(address -> !previous.contains(address)).forEach(merged::add);
        previous.stream().filter(addresses::contains).forEach(merged::add);
        if (hasSuggestion) {
            merged.add(entry.suggested);
        }
        entry.addresses = merged.stream().limit(MAX_ADDRESSES).toList();
    }

    /** Whether the suggested address is in use because the name's own addresses were tried before it. */
    private static boolean isSuggestionInUse(Entry entry) {
        return entry.addresses.get(0).equals(entry.suggested) && entry.addresses.containsAll(entry.resolved);
    }

    /** Records that an address responded, so that it is tried first from now on. */
    public void markReachable(String name, String address) {
        Entry entry = entry(name);
        if (!entry.addresses.isEmpty() && !entry.addresses.get(0).equals(address)) {
            entry.addresses = moved(entry.addresses, address, true);
        }
    }

    /**
     * Records that an address did not respond, or that the wrong node did. The address moves to the end of the list,
     * and the name is looked up again soon.
     */
    public void markSuspect(String name, String address) {
        Entry entry = entry(name);
        entry.needsEarlyLookup = true;
        entry.addresses = moved(entry.addresses, address, false);
    }

    /** Schedules an early lookup of the name. The cached addresses stay in use. */
    public void markSuspect(String name) {
        entry(name).needsEarlyLookup = true;
    }

    private static List<String> moved(List<String> addresses, String address, boolean toFront) {
        List<String> reordered = new ArrayList<>(addresses);
        if (reordered.remove(address)) {
            reordered.add(toFront ? 0 : reordered.size(), address);
        }
        return List.copyOf(reordered);
    }

    private Entry entry(String name) {
        Entry existing = entries.get(name);
        if (existing != null) {
            return existing;
        }
        if (entries.size() >= MAX_NAMES) {
            entries.remove(entries.keySet().iterator().next());
        }
        Entry created = new Entry();
        entries.put(name, created);
        return created;
    }
}
