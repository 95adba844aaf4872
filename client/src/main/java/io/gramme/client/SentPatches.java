package io.gramme.client;

import io.gramme.ring.Key;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Remembers the patches that an application has sent under its own request ids, so that a second call is marked as a
 * repeat. A node then reports an unknown outcome if the first call's receipt may be gone. Thread-safe.
 */
final class SentPatches {
    /** The number of patches that are remembered. */
    static final int MAX_ENTRIES = 10_000;

    private final Map<Id, Entry> patches = new LinkedHashMap<>();

    /** Nodes treat other operations under the same request id as another patch. */
    record Id(Key key, String requestId, int bodyHash) {
        static @Nullable Id of(@Nullable Key key, @Nullable String requestId, byte[] body) {
            return key == null || requestId == null ? null : new Id(key, requestId, Arrays.hashCode(body));
        }
    }

    /** @param calls the calls that are in flight or may have had an effect */
    private record Entry(long firstCallNanos, int calls) {}

    /** Returns the start of the first call that may have had an effect, or {@code null} if there is none. */
    synchronized @Nullable Long firstCallNanos(Id id) {
        Entry entry = patches.get(id);
        return entry == null ? null : entry.firstCallNanos;
    }

    /** Registers a call, and returns {@link #firstCallNanos} of the earlier ones. */
    synchronized @Nullable Long begin(Id id, long nowNanos) {
        Long earlierNanos = firstCallNanos(id);
        patches.merge(id, new Entry(nowNanos, 1), (first, next) -> new Entry(first.firstCallNanos, first.calls + 1));
        if (patches.size() > MAX_ENTRIES) {
            patches.remove(patches.keySet().iterator().next());
        }
        return earlierNanos;
    }

    /** Forgets a call if it failed without effect. */
    synchronized void end(Id id, @Nullable Throwable failure) {
        if (failure != null
                && Bucket.cause(failure) instanceof GrammeException grammeFailure
                && grammeFailure.outcome() == Outcome.NONE) {
            patches.computeIfPresent(
                    id, (_, entry) -> entry.calls == 1 ? null : new Entry(entry.firstCallNanos, entry.calls - 1));
        }
    }
}
