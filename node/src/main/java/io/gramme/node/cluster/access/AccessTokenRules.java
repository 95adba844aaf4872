package io.gramme.node.cluster.access;

import io.gramme.node.base.runtime.Clock;
import io.gramme.node.cluster.metadata.MetadataMap;
import java.util.Comparator;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Consumer;

/** Merges token maps: the result is their union, and a revocation wins. Confined to the control loop. */
final class AccessTokenRules implements MetadataMap.Rules<AccessTokenHash, AccessTokenEntry> {
    /** Maximum number of valid tokens. */
    static final int MAX_LIVE = 1_000;
    /** Maximum number of entries, including revoked and expired tokens. The surplus retains revocations. */
    static final int MAX_ENTRIES = 2 * MAX_LIVE;

    private final Clock clock;
    private final Consumer<SortedMap<AccessTokenHash, AccessTokenEntry>> onEntries;

    AccessTokenRules(Clock clock, Consumer<SortedMap<AccessTokenHash, AccessTokenEntry>> onEntries) {
        this.clock = clock;
        this.onEntries = onEntries;
    }

    @Override
    public String name() {
        return "tokens";
    }

    @Override
    public byte[] encode(SortedMap<AccessTokenHash, AccessTokenEntry> entries) {
        return AccessTokenCodec.encode(entries);
    }

    @Override
    public SortedMap<AccessTokenHash, AccessTokenEntry> decode(byte[] bytes) {
        return AccessTokenCodec.decode(bytes);
    }

    @Override
    public SortedMap<AccessTokenHash, AccessTokenEntry> merge(
            SortedMap<AccessTokenHash, AccessTokenEntry> local, SortedMap<AccessTokenHash, AccessTokenEntry> remote) {
        SortedMap<AccessTokenHash, AccessTokenEntry> merged = new TreeMap<>(local);
        remote.forEach((hash, entry) -> merged.merge(hash, entry, AccessTokenEntry::merge));
        return evictExcess(merged, clock.wallMillis());
    }

    /**
     * Drops the tokens that ended longest ago if the map is too large. Expired tokens go first, because they stay
     * invalid even if a merge restores them. All nodes drop the same entries.
     */
    static SortedMap<AccessTokenHash, AccessTokenEntry> evictExcess(
            SortedMap<AccessTokenHash, AccessTokenEntry> entries, long nowMillis) {
        int excess = entries.size() - MAX_ENTRIES;
        if (excess <= 0) {
            return entries;
        }
        SortedMap<AccessTokenHash, AccessTokenEntry> retained = new TreeMap<>(entries);
        entries.entrySet().stream()
                .sorted(Comparator.comparingLong((Map.Entry<AccessTokenHash, AccessTokenEntry> candidate) ->
                                retentionPriority(candidate.getValue(), nowMillis))
                        .thenComparing(Map.Entry::getKey))
                .limit(excess)
                .forEach(evicted -> retained.remove(evicted.getKey()));
        return retained;
    }

    /** Eviction order: expired tokens by expiry, then revoked tokens by revocation time, then valid tokens. */
    private static long retentionPriority(AccessTokenEntry entry, long nowMillis) {
        if (entry.isExpired(nowMillis)) {
            return entry.expiresMillis() - Long.MAX_VALUE;
        }
        return entry.isRevoked() ? entry.revokedTimestamp() : Long.MAX_VALUE;
    }

    @Override
    public long timestampOf(AccessTokenEntry entry) {
        return Math.max(entry.createdTimestamp(), entry.revokedTimestamp());
    }

    @Override
    public void publish(SortedMap<AccessTokenHash, AccessTokenEntry> entries) {
        onEntries.accept(entries);
    }

    /** A full disk must not keep a revoked token valid. */
    @Override
    public boolean isPublishedImmediately() {
        return true;
    }
}
