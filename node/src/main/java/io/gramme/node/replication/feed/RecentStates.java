package io.gramme.node.replication.feed;

import io.gramme.ring.Key;
import java.util.LinkedHashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** The states of the keys that a feed has read most recently. Forgetting one can only repeat an event. Pure. */
final class RecentStates {
    private static final int ENTRY_BYTES = 384;
    private static final int ACTOR_BYTES = 16;

    private final Map<Key, LastReadSummary> states = new LinkedHashMap<>();
    private long bytes;

    @Nullable
    LastReadSummary get(Key key) {
        return states.get(key);
    }

    /**
     * Remembers a state, and forgets the oldest ones beyond the given size.
     *
     * @return the key's earlier state, or {@code null}
     */
    @Nullable
    LastReadSummary put(Key key, LastReadSummary state, long maxBytes) {
        LastReadSummary earlier = states.remove(key);
        states.put(key, state);
        bytes += bytesOf(key, state) - (earlier == null ? 0 : bytesOf(key, earlier));
        shrinkTo(maxBytes);
        return earlier;
    }

    void shrinkTo(long maxBytes) {
        while (bytes > maxBytes) {
            Map.Entry<Key, LastReadSummary> oldest =
                    states.entrySet().iterator().next();
            bytes -= bytesOf(oldest.getKey(), oldest.getValue());
            states.remove(oldest.getKey());
        }
    }

    private static long bytesOf(Key key, LastReadSummary state) {
        return ENTRY_BYTES
                + 2L * key.fieldBytes()
                + (long) ACTOR_BYTES * state.context().size();
    }
}
