package io.gramme.node.store.storage.mapdb;

import io.gramme.node.store.storage.IndexCursor;
import io.gramme.node.store.storage.IndexDamage;
import io.gramme.node.store.storage.IndexEntry;
import io.gramme.node.store.storage.IndexLookup;
import io.gramme.node.store.storage.IndexRun;
import io.gramme.node.store.storage.RunRemovals;
import org.jspecify.annotations.Nullable;

/** A sorted run that is entirely unreadable. Every access reports the damage. */
final class UnreadableRun implements IndexRun {
    private final IndexDamage damage;

    UnreadableRun(String name, String reason) {
        this.damage = new IndexDamage(name, IndexDamage.WHOLE_RUN, "index run " + name + ": " + reason);
    }

    @Override
    public String name() {
        return damage.run();
    }

    @Override
    public long entryCount() {
        return 0;
    }

    @Override
    public long bytes() {
        return 0;
    }

    @Override
    public RunRemovals removals() {
        return RunRemovals.NONE;
    }

    @Override
    public IndexLookup get(byte[] key) {
        return new IndexLookup.Damaged(damage);
    }

    @Override
    public IndexCursor scan(byte[] from, byte @Nullable [] to) {
        return new IndexCursor() {
            @Override
            public Step next() {
                return Step.DAMAGED;
            }

            @Override
            public byte[] key() {
                throw new IllegalStateException(damage.reason());
            }

            @Override
            public IndexEntry entry() {
                throw new IllegalStateException(damage.reason());
            }

            @Override
            public IndexDamage damage() {
                return damage;
            }

            @Override
            public void close() {
                // nothing is held
            }
        };
    }

    @Override
    public IndexCursor scanDescending(byte[] from, byte[] to) {
        return scan(from, to);
    }

    @Override
    public int pageCount() {
        return 1;
    }

    @Override
    public IndexDamage verify(int page) {
        return damage;
    }

    @Override
    public void close() {
        // nothing is held
    }
}
