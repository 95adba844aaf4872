package io.gramme.node.store.storage;

import io.gramme.node.base.runtime.Invariants;
import org.jspecify.annotations.Nullable;

/**
 * A sorted run that is reference-counted by the group and its open cursors, and unmapped on the last release. Confined
 * to the shard's event loop.
 */
final class SharedRun {
    final IndexRun run;
    /** See {@link IndexGroup#markerBytes}. */
    final long markerBytes;

    private int referenceCount = 1;

    SharedRun(IndexRun run) {
        this.run = run;
        this.markerBytes =
                run.bytes() / Math.max(1, run.entryCount()) * run.removals().countIn(segment -> segment == 0);
    }

    IndexCursor scan(byte[] from, byte @Nullable [] to) {
        referenceCount++;
        return new RetainingCursor(run.scan(from, to));
    }

    IndexCursor scanDescending(byte[] from, byte[] to) {
        referenceCount++;
        return new RetainingCursor(run.scanDescending(from, to));
    }

    void release() {
        referenceCount--;
        Invariants.check(referenceCount >= 0, "run %s was released too often", run.name());
        if (referenceCount == 0) {
            run.close();
        }
    }

    private final class RetainingCursor implements IndexCursor {
        private final IndexCursor cursor;
        private boolean closed;

        RetainingCursor(IndexCursor cursor) {
            this.cursor = cursor;
        }

        @Override
        public Step next() {
            Invariants.check(!closed, "the cursor of run %s is closed", run.name());
            return cursor.next();
        }

        @Override
        public byte[] key() {
            return cursor.key();
        }

        @Override
        public IndexEntry entry() {
            return cursor.entry();
        }

        @Override
        public IndexDamage damage() {
            return cursor.damage();
        }

        @Override
        public void close() {
            if (!closed) {
                closed = true;
                cursor.close();
                release();
            }
        }
    }
}
