package io.gramme.chaos.feed;

import io.gramme.node.replication.feed.Change;
import io.gramme.node.replication.feed.FeedCursorCodec;
import io.gramme.node.replication.feed.FeedPage;
import io.gramme.node.store.causality.LiveView;
import io.gramme.ring.Key;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** What a consumer keeps on its disk: its copy of the selected keys, and its cursor. */
final class ConsumerState {
    /** The last event of each key. */
    final Map<Key, Change> events = new LinkedHashMap<>();

    /** The keys from before the consumer started again, which it has not been sent since. */
    final Set<Key> keysNotResent = new HashSet<>();

    @Nullable
    SavedCursor cursor;

    /**
     * An encoded cursor.
     *
     * @param completeUntilNanos the true time of its page, less the page's {@code behindMillis}
     */
    @SuppressWarnings("ArrayRecordComponent") // never compared
    record SavedCursor(byte[] bytes, long completeUntilNanos) {}

    /** Applies a page, and returns the number of values that it discarded because the initial copy lacked them. */
    int apply(FeedPage page, long nowNanos) {
        for (Change change : page.changes()) {
            events.put(change.key(), change);
            keysNotResent.remove(change.key());
        }
        cursor = new SavedCursor(FeedCursorCodec.encode(page.cursor()), nowNanos - page.behindMillis() * 1_000_000);
        if (!page.endsInitialCopy()) {
            return 0;
        }
        int discarded =
                (int) keysNotResent.stream().filter(key -> view(key) != null).count();
        events.keySet().removeAll(keysNotResent);
        keysNotResent.clear();
        return discarded;
    }

    /** Returns a key's value in the copy, or {@code null} if it has none. */
    @Nullable
    LiveView view(Key key) {
        Change lastEvent = events.get(key);
        return lastEvent == null ? null : lastEvent.view();
    }

    ConsumerState snapshot() {
        ConsumerState copy = new ConsumerState();
        copy.events.putAll(events);
        copy.keysNotResent.addAll(keysNotResent);
        copy.cursor = cursor;
        return copy;
    }
}
