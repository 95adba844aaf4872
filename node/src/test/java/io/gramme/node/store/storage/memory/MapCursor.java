package io.gramme.node.store.storage.memory;

import io.gramme.node.base.runtime.Invariants;
import io.gramme.node.store.storage.Header;
import io.gramme.node.store.storage.IndexKey;
import io.gramme.node.store.storage.Storage.Cursor;
import io.gramme.node.store.storage.Storage.Entry;
import io.gramme.node.store.storage.Storage.ReadOutcome;
import io.gramme.ring.Key;
import java.util.Map;
import java.util.NavigableMap;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** A cursor that looks up the next key at each step, so that it tolerates any change in between. */
final class MapCursor implements Cursor {
    private final NavigableMap<byte[], Entry> records;
    private final Function<byte[], ReadOutcome> reader;
    private final byte[] end;
    private byte[] from;
    private Map.@Nullable Entry<byte[], Entry> current;

    /** From a position (inclusive) to an end (exclusive). */
    MapCursor(NavigableMap<byte[], Entry> records, Function<byte[], ReadOutcome> reader, byte[] from, byte[] end) {
        this.records = records;
        this.reader = reader;
        this.from = from;
        this.end = end;
    }

    @Override
    public boolean next() {
        current = records.ceilingEntry(from);
        if (current == null || IndexKey.compare(current.getKey(), end) >= 0) {
            current = null;
            from = end;
            return false;
        }
        from = IndexKey.after(current.getKey());
        return true;
    }

    @Override
    public Key key() {
        return IndexKey.key(currentEntry().getKey());
    }

    @Override
    public Header header() {
        return currentEntry().getValue().header();
    }

    @Override
    public int payloadBytes() {
        return currentEntry().getValue().payload().length;
    }

    @Override
    public ReadOutcome read() {
        return reader.apply(currentEntry().getKey());
    }

    @Override
    public void close() {
        current = null;
        from = end;
    }

    private Map.Entry<byte[], Entry> currentEntry() {
        Map.Entry<byte[], Entry> entry = current;
        if (entry == null) {
            throw new Invariants.BrokenInvariant("the cursor stands on no key");
        }
        return entry;
    }
}
