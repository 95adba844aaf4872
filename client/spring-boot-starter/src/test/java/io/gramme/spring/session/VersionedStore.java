package io.gramme.spring.session;

import io.gramme.client.Context;
import io.gramme.client.Sibling;
import io.gramme.client.Siblings;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/** A minimal model of a Dynamo-style store: a write replaces the versions that its context covers. */
final class VersionedStore implements SessionStore {
    private static final SessionFormat FORMAT = new SessionFormat();

    private final Map<String, Key> keys = new HashMap<>();
    private final LongSupplier nowMillis;
    private final int maxSiblings;
    int writes;

    /** @param name a unique bit; a context is the sum of the bits of the versions that it covers */
    private record Version(long name, byte[] value, long end) {}

    private static final class Key {
        List<Version> versions = new ArrayList<>();
        int versionCount;
    }

    /** @param maxSiblings the maximum number of siblings per key */
    VersionedStore(LongSupplier nowMillis, int maxSiblings) {
        this.nowMillis = nowMillis;
        this.maxSiblings = maxSiblings;
    }

    @Override
    public Siblings<StoredSession> read(String name) {
        Key key = keys.computeIfAbsent(name, absent -> new Key());
        key.versions.removeIf(version -> version.end <= nowMillis.getAsLong());
        List<Sibling<StoredSession>> siblings = new ArrayList<>();
        for (Version version : key.versions) {
            siblings.add(new Sibling<>(FORMAT.decode(version.value, ""), "", "", Instant.EPOCH));
        }
        if (writes % 2 == 0) {
            Collections.reverse(siblings);
        }
        return new Siblings<>(siblings, new Context(Long.toString((1L << key.versionCount) - 1)), "");
    }

    @Override
    public Optional<Context> write(String name, StoredSession session, Context context, @Nullable Duration ttl) {
        Key key = keys.computeIfAbsent(name, absent -> new Key());
        long coveredBits = context.isNone() ? 0 : Long.parseLong(context.token());
        List<Version> remaining = new ArrayList<>(key.versions);
        remaining.removeIf(version -> version.end <= nowMillis.getAsLong() || (coveredBits & version.name) != 0);
        if (remaining.size() >= maxSiblings) {
            return Optional.empty();
        }
        long versionBit = 1L << key.versionCount++;
        if (versionBit <= 0) {
            throw new IllegalStateException("more versions than there are bits");
        }
        long expiryMillis = ttl == null ? Long.MAX_VALUE : nowMillis.getAsLong() + ttl.toMillis();
        remaining.add(new Version(versionBit, FORMAT.encode(session), expiryMillis));
        key.versions = remaining;
        writes++;
        return Optional.of(new Context(Long.toString(coveredBits | versionBit)));
    }
}
