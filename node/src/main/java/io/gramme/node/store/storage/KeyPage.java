package io.gramme.node.store.storage;

import io.gramme.ring.Key;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Consecutive keys of a scan, with their index entries.
 *
 * @param last whether the scan has ended, which includes a failure
 * @param failed whether the index is unreadable after these keys, so that later keys are unknown
 */
public record KeyPage(List<Item> items, boolean last, boolean failed) {
    /** A key with its header and the size of its record. */
    public record Item(Key key, Header header, int payloadBytes) {}

    /** Reads keys up to either limit, and closes the cursor. The last key may exceed {@code maxPayloadBytes}. */
    public static KeyPage read(Storage.Cursor cursor, int maxKeys, long maxPayloadBytes) {
        try (cursor) {
            List<Item> items = new ArrayList<>();
            for (long bytes = 0; items.size() < maxKeys && bytes < maxPayloadBytes; bytes += cursor.payloadBytes()) {
                if (!cursor.next()) {
                    return new KeyPage(items, true, cursor.readFailure() != null);
                }
                items.add(new Item(cursor.key(), cursor.header(), cursor.payloadBytes()));
            }
            return new KeyPage(items, false, false);
        }
    }

    public List<Key> keys() {
        return items.stream().map(Item::key).toList();
    }

    /** The key after which the next page begins; {@code null} if this page is empty. */
    public @Nullable Key lastKey() {
        return items.isEmpty() ? null : items.get(items.size() - 1).key();
    }

    public long payloadBytes() {
        return items.stream().mapToLong(Item::payloadBytes).sum();
    }
}
