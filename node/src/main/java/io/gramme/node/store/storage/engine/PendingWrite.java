package io.gramme.node.store.storage.engine;

import io.gramme.node.store.storage.Storage.Durability;
import io.gramme.node.store.storage.Storage.Entry;
import io.gramme.node.store.storage.Storage.OnDurable;
import io.gramme.node.store.storage.log.CommitCallback;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** A write that is visible to readers but not yet committed. */
final class PendingWrite implements CommitCallback {
    final byte[] indexKey;
    /** The record, or {@code null} for a removal. */
    final @Nullable Entry entry;

    final int frameBytes;
    /** Updates the secondary indexes at the commit; {@code null} if the key has none. */
    @Nullable
    Runnable termUpdate;

    private final GroupStore group;
    private final OnDurable onDurable;
    private final List<OnDurable> others = new ArrayList<>(0);

    PendingWrite(GroupStore group, byte[] indexKey, @Nullable Entry entry, int frameBytes, OnDurable onDurable) {
        this.group = group;
        this.indexKey = indexKey;
        this.entry = entry;
        this.frameBytes = frameBytes;
        this.onDurable = onDurable;
    }

    /** Adds a durability callback, which runs after the writer's own. */
    void addCallback(OnDurable other) {
        others.add(other);
    }

    @Override
    public void onCommitted(long position, Durability durability) {
        group.onCommitted(this, position);
        onDurable.onDurable(durability);
        for (int i = 0; i < others.size(); i++) {
            others.get(i).onDurable(durability);
        }
    }
}
