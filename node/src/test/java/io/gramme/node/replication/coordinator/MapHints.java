package io.gramme.node.replication.coordinator;

import io.gramme.node.base.runtime.SerialExecutor;
import io.gramme.node.replication.coordinator.shard.HintStore;
import io.gramme.node.store.causality.ActorIdentity;
import io.gramme.node.store.causality.KeyRecord;
import io.gramme.node.store.causality.StoredRecord;
import io.gramme.node.store.storage.Storage.Durability;
import io.gramme.node.store.storage.Storage.OnDurable;
import io.gramme.node.store.storage.Storage.Reservation;
import io.gramme.ring.Key;
import java.util.HashMap;
import java.util.Map;
import java.util.TreeSet;

/** An in-memory hint store. A hint becomes durable one loop iteration after it is stored. */
final class MapHints implements HintStore {
    final Map<Key, Hint> byKey = new HashMap<>();
    boolean full;

    private final SerialExecutor loop;
    private final ActorIdentity identity;

    private record FakeReservation() implements Reservation {}

    MapHints(SerialExecutor loop, ActorIdentity identity) {
        this.loop = loop;
        this.identity = identity;
    }

    @Override
    public Lookup lookup(Key key) {
        Hint existing = byKey.get(key);
        return existing == null ? Missing.MISSING : existing;
    }

    @Override
    public Outcome merge(Key key, KeyRecord incoming, Recipients recipients, OnDurable onDurable) {
        if (full) {
            return Full.FULL;
        }
        Hint existing = byKey.get(key);
        StoredRecord merged = existing == null
                ? StoredRecord.unmarked(incoming)
                : existing.stored().receive(incoming, identity);
        put(key, merged, recipients, onDurable);
        return new Stored(null);
    }

    @Override
    public ReserveResult reserve(int recordBytes) {
        return full ? Full.FULL : new Reserved(new FakeReservation());
    }

    @Override
    public void release(Reservation reservation) {}

    @Override
    public void store(
            Reservation reservation, Key key, StoredRecord coordinated, Recipients recipients, OnDurable onDurable) {
        put(key, coordinated, recipients, onDurable);
    }

    private void put(Key key, StoredRecord record, Recipients recipients, OnDurable onDurable) {
        TreeSet<Integer> owners = new TreeSet<>();
        Hint existing = byKey.get(key);
        if (existing != null) {
            for (int owner : existing.owners()) {
                owners.add(owner);
            }
        }
        for (int owner : recipients.owners()) {
            owners.add(owner);
        }
        int[] all = owners.stream().mapToInt(Integer::intValue).toArray();
        byKey.put(key, new Hint(record, all));
        loop.execute(() -> onDurable.onDurable(Durability.DURABLE));
    }
}
