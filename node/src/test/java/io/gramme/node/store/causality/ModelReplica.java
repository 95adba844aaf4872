package io.gramme.node.store.causality;

import io.gramme.node.store.causality.CausalHistories.ExpectedState;

/** One node's copy of the model's key: its applied and durable state, identity, counter range and clock. */
final class ModelReplica {
    /** The contents of a disk or a backup. */
    record Image(byte[] payload, ExpectedState expected, long counterRangeEnd) {}

    ActorIdentity identity;
    StoredRecord applied;
    ExpectedState expected = ExpectedState.none();
    final HybridClock clock = new HybridClock(0);
    WriteApplier coordination;
    private CounterRangeAllocator counterRange;
    private long durableRangeEnd;
    Image disk;
    Image backup;

    ModelReplica(int nodeIndex, SiblingsMode mode) {
        identity = new ActorIdentity(nodeIndex, 0, 0);
        applied = StoredRecord.unmarked(KeyRecord.empty(mode));
        start(0);
        disk = image();
        backup = disk;
    }

    private void start(long counterRangeEnd) {
        counterRange = new CounterRangeAllocator(counterRangeEnd, 0);
        ShardActorNumbers actorNumbers = new ShardActorNumbers();
        coordination = new WriteApplier(identity, actorNumbers);
        var effect = counterRange.poll();
        durableRangeEnd = effect.end();
        counterRange.onPersisted(effect);
        actorNumbers.refill(counterRange.allocate(1_000));
    }

    Image image() {
        return new Image(RecordCodec.encodeStored(applied), expected.copy(), durableRangeEnd);
    }

    void sync() {
        disk = image();
    }

    /** Loses the unsynced changes. The end of the counter range was durable before any of its numbers was used. */
    void crash() {
        identity = new ActorIdentity(identity.nodeIndex(), identity.generation(), identity.startNumber() + 1);
        load(disk, false);
        start(durableRangeEnd);
    }

    void restartCleanly() {
        sync();
        identity = new ActorIdentity(identity.nodeIndex(), identity.generation(), identity.startNumber() + 1);
        load(disk, false);
        start(durableRangeEnd);
    }

    /** Restores an old copy of the directory, including its counter range. Peers have recorded the generation. */
    void restore() {
        identity = new ActorIdentity(identity.nodeIndex(), identity.generation() + 1, identity.startNumber() + 1);
        load(backup, true);
        start(backup.counterRangeEnd);
        sync();
    }

    /** Silently removes the key from this node, as after corruption or a purge that is no longer recorded. */
    void loseKey(SiblingsMode mode) {
        applied = StoredRecord.unmarked(KeyRecord.empty(mode));
        expected = ExpectedState.none();
        sync();
    }

    private void load(Image image, boolean stripMarker) {
        try {
            StoredRecord stored = RecordCodec.decodeStored(image.payload);
            applied = stripMarker ? StoredRecord.unmarked(stored.record()) : stored;
        } catch (MalformedRecordException e) {
            throw new AssertionError(e);
        }
        expected = image.expected.copy();
    }

    void receive(byte[] wire, ExpectedState incoming) {
        try {
            applied = applied.receive(RecordCodec.decode(wire), identity);
        } catch (MalformedRecordException e) {
            throw new AssertionError(e);
        }
        expected.join(incoming);
    }
}
