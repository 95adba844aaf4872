package io.gramme.node.access;

import io.gramme.node.runtime.Clock;
import io.gramme.node.spread.SpreadMap;
import java.util.Comparator;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Consumer;

/** Merges token maps: the result is their union, and a revocation wins. Confined to the control loop. */
final class TokenRules implements SpreadMap.Rules<TokenHash, TokenEntry> {
    /** Maximum number of valid tokens. */
    static final int MOST_LIVE = 1_000;
    /** Maximum number of entries, including revoked and expired tokens. The surplus retains revocations. */
    static final int MOST = 2 * MOST_LIVE;

    private final Clock clock;
    private final Consumer<SortedMap<TokenHash, TokenEntry>> onEntries;

    TokenRules(Clock clock, Consumer<SortedMap<TokenHash, TokenEntry>> onEntries) {
        this.clock = clock;
        this.onEntries = onEntries;
    }

    @Override
    public String name() {
        return "tokens";
    }

    @Override
    public byte[] encode(SortedMap<TokenHash, TokenEntry> entries) {
        return TokenCodec.encode(entries);
    }

    @Override
    public SortedMap<TokenHash, TokenEntry> decode(byte[] bytes) {
        return TokenCodec.decode(bytes);
    }

    @Override
    public SortedMap<TokenHash, TokenEntry> merge(
            SortedMap<TokenHash, TokenEntry> mine, SortedMap<TokenHash, TokenEntry> theirs) {
        SortedMap<TokenHash, TokenEntry> both = new TreeMap<>(mine);
        theirs.forEach((hash, entry) -> both.merge(hash, entry, TokenEntry::merge));
        return bounded(both, clock.wallMillis());
    }

    /**
     * Drops the tokens that ended longest ago if the map is too large. Expired tokens go first, because they stay
     * invalid even if a merge restores them. All nodes drop the same entries.
     */
    static SortedMap<TokenHash, TokenEntry> bounded(SortedMap<TokenHash, TokenEntry> entries, long nowMillis) {
        int tooMany = entries.size() - MOST;
        if (tooMany <= 0) {
            return entries;
        }
        SortedMap<TokenHash, TokenEntry> kept = new TreeMap<>(entries);
        entries.entrySet().stream()
                .sorted(Comparator.comparing(
                                (Map.Entry<TokenHash, TokenEntry> one) -> importance(one.getValue(), nowMillis))
                        .thenComparing(Map.Entry::getKey))
                .limit(tooMany)
                .forEach(one -> kept.remove(one.getKey()));
        return kept;
    }

    /** Eviction order: expired tokens by expiry, then revoked tokens by revocation time, then valid tokens. */
    private static long importance(TokenEntry entry, long nowMillis) {
        if (entry.isExpired(nowMillis)) {
            return entry.expiresMillis() - Long.MAX_VALUE;
        }
        return entry.isRevoked() ? entry.revokedStamp() : Long.MAX_VALUE;
    }

    @Override
    public long newestStamp(TokenEntry entry) {
        return Math.max(entry.createdStamp(), entry.revokedStamp());
    }

    @Override
    public void publish(SortedMap<TokenHash, TokenEntry> entries) {
        onEntries.accept(entries);
    }

    /** A full disk must not keep a revoked token valid. */
    @Override
    public boolean isPublishedAtOnce() {
        return true;
    }
}
