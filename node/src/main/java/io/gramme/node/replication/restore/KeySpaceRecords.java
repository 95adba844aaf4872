package io.gramme.node.replication.restore;

import io.gramme.node.replication.coordinator.shard.HintStore;
import io.gramme.node.replication.handoff.Hints;
import io.gramme.node.store.causality.KeyRecord;
import io.gramme.node.store.storage.ChangeCause;
import io.gramme.node.store.storage.KeySpace;
import io.gramme.node.store.storage.RecordStore;
import io.gramme.node.store.storage.Storage;
import io.gramme.ring.Key;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A shard's records in one key space, as the subject of a check for purged records. Confined to the shard's event loop.
 */
record KeySpaceRecords(RecordStore records, KeySpace space) implements PurgedRecordCheck.Subject {
    /** Whether a partition certainly has no records in any of the spaces that are checked. */
    static boolean hasNoRecords(RecordStore records, int partition) {
        return Stream.of(KeySpace.LIVE, KeySpace.RETIRED, KeySpace.HINT)
                .allMatch(space -> records.storage().isEmpty(space, partition));
    }

    @Override
    public Storage storage() {
        return records.storage();
    }

    @Override
    public @Nullable KeyRecord record(Key key) {
        // A dropped bucket's records are garbage, and must not fill the quarantine.
        return !records.isDropped(key) && records.lookup(space, key) instanceof RecordStore.Present present
                ? present.stored().record()
                : null;
    }

    @Override
    public boolean remove(int partition, Key key) {
        return records.remove(ChangeCause.RESTORE, space, key, durability -> {});
    }

    /** The hints, which are removed through {@link Hints} to keep its counts correct. */
    record Hinted(RecordStore records, Hints hints) implements PurgedRecordCheck.Subject {
        @Override
        public KeySpace space() {
            return KeySpace.HINT;
        }

        @Override
        public Storage storage() {
            return records.storage();
        }

        @Override
        public @Nullable KeyRecord record(Key key) {
            return hints.lookup(key) instanceof HintStore.Hint hint
                    ? hint.stored().record()
                    : null;
        }

        @Override
        public boolean remove(int partition, Key key) {
            return hints.discard(partition, key);
        }
    }
}
