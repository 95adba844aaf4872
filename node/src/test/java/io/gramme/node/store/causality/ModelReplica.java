package io.gramme.node.store.causality;

import io.gramme.node.store.causality.CausalHistories.Knowledge;

/** One node's copy of the model's key: its applied and durable state, identity, counter range and clock. */
final class ModelReplica {
    /** The contents of a disk or a backup. */
    record Image(byte[] payload, Knowledge knowledge, long counterRangeEnd) {}

    ActorIdentity identity;
    StoredRecord applied;
    Knowledge knowledge = Knowledge.none();
    final HybridClock clock = new HybridClock(0);
    Coordination coordination;
    private CounterRangeAllocator counterRange;
    private long durableLeaseEnd;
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
        ShardActorNumbers epochs = new ShardActorNumbers();
        coordination = new Coordination(identity, epochs);
        var effect = counterRange.poll();
        durableLeaseEnd = effect.end();
        counterRange.onPersisted(effect);
        epochs.refill(counterRange.take(1_000));
    }

    Image image() {
        return new Image(RecordCodec.encodeStored(applied), knowledge.copy(), durableLeaseEnd);
    }

    void sync() {
        disk = image();
    }

    /** Loses the unsynced changes. The end of the counter range was durable before any of its numbers was used. */
    void crash() {
        identity = new ActorIdentity(identity.nodeIndex(), identity.generation(), identity.run() + 1);
        load(disk, false);
        start(durableLeaseEnd);
    }

    void restartCleanly() {
        sync();
        identity = new ActorIdentity(identity.nodeIndex(), identity.generation(), identity.run() + 1);
        load(disk, false);
        start(durableLeaseEnd);
    }

    /** Restores an old copy of the directory, including its counter range. Peers know the generation. */
    void restore() {
        identity = new ActorIdentity(identity.nodeIndex(), identity.generation() + 1, identity.run() + 1);
        load(backup, true);
        start(backup.counterRangeEnd);
        sync();
    }

    /** Silently removes the key from this node, as after corruption or a purge that is no longer recorded. */
    void forget(SiblingsMode mode) {
        applied = StoredRecord.unmarked(KeyRecord.empty(mode));
        knowledge = Knowledge.none();
        sync();
    }

    private void load(Image image, boolean strip) {
        try {
            StoredRecord stored = RecordCodec.decodeStored(image.payload);
            applied = strip ? StoredRecord.unmarked(stored.record()) : stored;
        } catch (MalformedRecordException malformed) {
            throw new AssertionError(malformed);
        }
        knowledge = image.knowledge.copy();
    }

    void receive(byte[] wire, Knowledge incoming) {
        try {
            applied = applied.receive(RecordCodec.decode(wire), identity);
        } catch (MalformedRecordException malformed) {
            throw new AssertionError(malformed);
        }
        knowledge.join(incoming);
    }
}
