package io.gramme.node.store.storage;

import io.gramme.node.base.runtime.Invariants;
import org.jspecify.annotations.Nullable;

/**
 * A sorted run that is reference-counted by the group and its open cursors, and unmapped on the last release. Confined
 * to the shard's event loop.
 */
final class SharedRun {
    final IndexRun run;
    private int users = 1;

    SharedRun(IndexRun run) {
        this.run = run;
    }

    IndexCursor scan(byte[] from, byte @Nullable [] to) {
        users++;
        return new HoldingCursor(run.scan(from, to));
    }

    IndexCursor scanDescending(byte[] from, byte[] to) {
        users++;
        return new HoldingCursor(run.scanDescending(from, to));
    }

    void release() {
        users--;
        Invariants.check(users >= 0, "run %s was released too often", run.name());
        if (users == 0) {
            run.close();
        }
    }

    private final class HoldingCursor implements IndexCursor {
        private final IndexCursor cursor;
        private boolean closed;

        HoldingCursor(IndexCursor cursor) {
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
