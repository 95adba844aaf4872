package io.gramme.chaos.feed;

import io.gramme.chaos.cluster.Cluster;
import io.gramme.chaos.cluster.RunningNode;
import io.gramme.chaos.oracle.AckCheck;
import io.gramme.chaos.oracle.Replicas;
import io.gramme.node.store.causality.CausalContext;
import io.gramme.node.store.causality.KeyRecord;
import io.gramme.node.store.storage.RecordStore;
import io.gramme.node.store.storage.Space;
import io.gramme.node.store.storage.Storage.Durability;
import io.gramme.node.store.storage.Storage.HeaderFound;
import io.gramme.ring.Key;
import io.gramme.ring.Member;
import io.gramme.ring.Ring;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Samples the owners' stores, bypassing all protocols, to learn what a feed owes its consumers and since when. A purged
 * key counts as its ledger entry, a record without versions.
 */
final class StoreWatch {
    private static final int KEYS_PER_LOOK = 12;

    private final Cluster cluster;
    private final String region;
    private final Supplier<List<Key>> keys;
    private final List<Stored> states = new ArrayList<>();
    private final Map<Key, Stored> newest = new HashMap<>();
    private int next;

    /** A record that a majority of the key's owners had fsynced at that time. */
    record Stored(Key key, KeyRecord record, long nanos) {}

    /** @param region the region whose owners the feeds read */
    StoreWatch(Cluster cluster, String region, Supplier<List<Key>> keys) {
        this.region = region;
        this.cluster = cluster;
        this.keys = keys;
    }

    /** The keys that the clients have used. */
    List<Key> keys() {
        return keys.get();
    }

    /** All states that were found, oldest first. */
    List<Stored> states() {
        return states;
    }

    /** Samples the next few keys. */
    void look() {
        List<Key> all = keys();
        for (int i = 0; i < Math.min(KEYS_PER_LOOK, all.size()); i++) {
            Key key = all.get(next++ % all.size());
            KeyRecord record = onMajority(key);
            Stored known = newest.get(key);
            if (record != null && (known == null || !known.record.sameVersions(record))) {
                Stored state =
                        new Stored(key, record, cluster.simulation().loop().nowNanos());
                states.add(state);
                newest.put(key, state);
            }
        }
    }

    /** Whether a state has lasted until now, so that every read at a majority since then has returned it. */
    boolean hasLasted(Stored state) {
        KeyRecord now = state.equals(newest.get(state.key)) ? onMajority(state.key) : null;
        return now != null
                && now.sameVersions(state.record)
                && state.record.context().covers(everythingOf(state.key));
    }

    /** Returns the union of the contexts of all copies of a key on the running nodes. */
    CausalContext everythingOf(Key key) {
        CausalContext union = CausalContext.EMPTY;
        for (RunningNode node : cluster.running()) {
            RecordStore records = AckCheck.recordsOf(node, key);
            // The store of a stopping node is closed, and has no readable entry.
            KeyRecord purged = records != null && records.storage().header(Space.LEDGER, key) instanceof HeaderFound
                    ? records.purged(key)
                    : null;
            union = purged == null ? union : union.union(purged.context());
            for (KeyRecord copy : Replicas.everyCopy(node, key)) {
                union = union.union(copy.context());
            }
        }
        return union;
    }

    /** Whether every ring member is running with an open store. */
    boolean seesAllMembers() {
        Ring ring = ring();
        return ring != null
                && ring.members().all().stream()
                        .allMatch(member -> cluster.running().stream()
                                .anyMatch(node -> node.id().equals(member.id())
                                        && node.node().records(0) != null));
    }

    /** The newest ring of any running node, seen from any region. */
    @Nullable
    Ring ring() {
        return cluster.newestRing();
    }

    private @Nullable KeyRecord onMajority(Key key) {
        Ring ring = ring();
        int[] owners = ring == null
                ? new int[0]
                : ring.regions()
                        .byName(region)
                        .orElseThrow()
                        .current(ring.partition(key))
                        .toArray();
        List<KeyRecord> copies = new ArrayList<>();
        for (int i = 0; ring != null && i < owners.length; i++) {
            KeyRecord copy = durableCopy(ring.member(owners[i]), key);
            if (copy != null) {
                copies.add(copy);
                if (copies.stream().filter(copy::sameVersions).count() > owners.length / 2) {
                    return copy;
                }
            }
        }
        return null;
    }

    /** A member whose disk runs on two machines has no single copy. */
    private @Nullable KeyRecord durableCopy(@Nullable Member owner, Key key) {
        List<RunningNode> nodes = cluster.running().stream()
                .filter(node -> owner != null && node.id().equals(owner.id()))
                .toList();
        RecordStore records = nodes.size() == 1 ? AckCheck.recordsOf(nodes.get(0), key) : null;
        RecordStore.Lookup lookup = records == null ? null : records.lookup(Space.LIVE, key);
        if (records == null
                || lookup instanceof RecordStore.Broken
                || !isDurable(records, Space.LIVE, key)
                || !isDurable(records, Space.LEDGER, key)) {
            return null;
        }
        return lookup instanceof RecordStore.Held held ? held.stored().record() : records.purged(key);
    }

    private static boolean isDurable(RecordStore records, Space space, Key key) {
        return records.storage().settled(space, key, durability -> {}) == Durability.DURABLE;
    }
}
