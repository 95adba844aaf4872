package io.gramme.spring.session;

import io.gramme.client.Context;
import io.gramme.client.Sibling;
import io.gramme.client.Siblings;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/** Collections in memory, whose versions expire. A context is the number of the latest version that it covers. */
final class MemoryIndex implements IndexStore {
    private final List<Version> versions = new ArrayList<>();
    private final LongSupplier nowMillis;
    int writes;
    int requests;
    /** Thrown by every request if set. */
    @Nullable
    RuntimeException failure;
    /** The number of further writes that are rejected because of concurrent ones. */
    int conflicts;

    private record Version(long number, String collection, String key, String value, long end) {
        boolean matches(String otherCollection, String otherKey) {
            return collection.equals(otherCollection) && key.equals(otherKey);
        }
    }

    MemoryIndex(LongSupplier nowMillis) {
        this.nowMillis = nowMillis;
    }

    /** Returns the number of versions that have not expired. */
    int size() {
        versions.removeIf(version -> version.end <= nowMillis.getAsLong());
        return versions.size();
    }

    private void onRequest() {
        requests++;
        if (failure != null) {
            throw failure;
        }
        size();
    }

    @Override
    public Siblings<String> read(String collection, String key) {
        onRequest();
        List<Sibling<String>> siblings = versions.stream()
                .filter(version -> version.matches(collection, key))
                .map(version -> new Sibling<>(version.value, "", "", Instant.EPOCH))
                .toList();
        return new Siblings<>(siblings, new Context(Integer.toString(writes)), "");
    }

    @Override
    public boolean write(String collection, String key, String value, Context context, Duration ttl) {
        if (conflicts > 0) {
            conflicts--;
            return false;
        }
        delete(collection, key, context);
        versions.add(new Version(++writes, collection, key, value, nowMillis.getAsLong() + ttl.toMillis()));
        return true;
    }

    @Override
    public void delete(String collection, String key, Context context) {
        onRequest();
        versions.removeIf(
                version -> version.matches(collection, key) && version.number <= Long.parseLong(context.token()));
    }

    @Override
    public List<String> keys(String collection) {
        onRequest();
        return versions.stream()
                .filter(version -> version.collection.equals(collection))
                .map(Version::key)
                .distinct()
                .toList();
    }
}
