package io.gramme.chaos.swarm;

import io.gramme.node.store.causality.CausalContext;
import io.gramme.ring.Key;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** The contexts that one client has received, by key. */
final class ClientContexts {
    private static final int MAX_RECENT_CONTEXTS = 8;

    private final Map<Key, CausalContext> lastRead = new HashMap<>();
    private final Map<Key, CausalContext> lastWritten = new HashMap<>();
    private final Map<Key, List<CausalContext>> recent = new HashMap<>();
    private final Map<Key, CausalContext> sessions = new HashMap<>();

    void onRead(Key key, CausalContext context) {
        lastRead.put(key, context);
        remember(key, context);
    }

    void onWritten(Key key, CausalContext context) {
        lastWritten.put(key, context);
        remember(key, context);
    }

    private void remember(Key key, CausalContext context) {
        List<CausalContext> contexts = recent.computeIfAbsent(key, _ -> new ArrayList<>());
        if (contexts.size() == MAX_RECENT_CONTEXTS) {
            contexts.remove(0);
        }
        contexts.add(context);
        sessions.merge(key, context, CausalContext::union);
    }

    /** The context of the last read. */
    @Nullable
    CausalContext lastReadContext(Key key) {
        return lastRead.get(key);
    }

    /** The context returned by the last write. */
    @Nullable
    CausalContext lastWriteContext(Key key) {
        return lastWritten.get(key);
    }

    /** One of the last few contexts. */
    @Nullable
    CausalContext recentContext(Key key, int choice) {
        List<CausalContext> contexts = recent.get(key);
        return contexts == null ? null : contexts.get(choice % contexts.size());
    }

    /** The union of all contexts that this client has received, used for session reads. */
    @Nullable
    CausalContext sessionContext(Key key) {
        return sessions.get(key);
    }
}
