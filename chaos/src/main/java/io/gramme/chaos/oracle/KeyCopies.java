package io.gramme.chaos.oracle;

import io.gramme.chaos.cluster.Cluster;
import io.gramme.chaos.cluster.RunningNode;
import io.gramme.node.replication.coordinator.shard.HintStore;
import io.gramme.node.store.causality.KeyRecord;
import io.gramme.node.store.causality.SiblingsMode;
import io.gramme.node.store.storage.KeySpace;
import io.gramme.node.store.storage.RecordStore;
import io.gramme.ring.Key;
import io.gramme.ring.NodeId;
import io.gramme.ring.Ring;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The copies of a key that a coordinator can read at one moment. Records only grow while a process runs, so if two of
 * these are equal, the copies did not change between them.
 *
 * @param owned the record of each running owner
 * @param others hints and purged records, which a read may merge without counting them
 * @param versions the versions of the coordinator's replica sets, and the number of starts of each machine
 * @param replicas the size of the replica set, which is below R after a recovery with few survivors
 */
record KeyCopies(List<KeyRecord> owned, Set<KeyRecord> others, List<Long> versions, int replicas) {
    /** Returns {@code null} while an owner's copy is unreadable or has an uncommitted write. */
    static @Nullable KeyCopies of(Cluster cluster, RunningNode coordinator, Key key) {
        Ring first = coordinator.ring();
        if (first == null) {
            return null;
        }
        int partition = first.partition(key);
        KeyCopies copies = new KeyCopies(
                new ArrayList<>(),
                new LinkedHashSet<>(),
                new ArrayList<>(),
                first.current(partition).size());
        cluster.machines().forEach(machine -> copies.versions.add((long) machine.startCount()));
        Set<NodeId> owners = new HashSet<>();
        for (int shard = 0; shard < coordinator.loops().size(); shard++) {
            Ring ring = Objects.requireNonNullElse(
                    coordinator.node().views(shard).current().ring(), first);
            copies.versions.add(ring.changedAt(partition));
            for (int owner : ring.current(partition).toArray()) {
                owners.add(Objects.requireNonNull(ring.member(owner)).id());
            }
        }
        for (RunningNode node : cluster.running()) {
            RecordStore records = AckCheck.recordsOf(node, key);
            if (records == null) {
                continue;
            }
            if (node.inspector().hint(partition, key) instanceof HintStore.Hint hint) {
                copies.others.add(hint.stored().record());
            }
            if (owners.contains(node.id()) && !copies.addOwner(records, key)) {
                return null;
            }
        }
        return copies;
    }

    private boolean addOwner(RecordStore records, Key key) {
        RecordStore.Lookup lookup = records.lookup(KeySpace.LIVE, key);
        owned.add(
                lookup instanceof RecordStore.Present present
                        ? present.stored().record()
                        : KeyRecord.empty(SiblingsMode.KEEP));
        Stream.ofNullable(records.purgedRecord(key)).forEach(others::add);
        return !(lookup instanceof RecordStore.ReadFailed)
                && records.storage().checkDurability(KeySpace.LIVE, key, durability -> {}) != null;
    }

    /**
     * Returns the merged record of every possible read of at least so many owners. The order of their replies matters
     * once a record has forgotten a request; see {@link KeyRecord#merge}.
     */
    Set<KeyRecord> possibleReads(int minOwners) {
        Set<KeyRecord> reads = new LinkedHashSet<>();
        List<Set<KeyRecord>> bySubset = new ArrayList<>(List.of(Set.of(KeyRecord.empty(SiblingsMode.KEEP))));
        for (int subset = 1; subset < 1 << owned.size(); subset++) {
            Set<KeyRecord> merged = new LinkedHashSet<>();
            for (int last = 0; last < owned.size(); last++) {
                if ((subset >> last & 1) != 0) {
                    KeyRecord reply = owned.get(last);
                    bySubset.get(subset ^ (1 << last)).forEach(earlier -> merged.add(merge(earlier, reply)));
                }
            }
            bySubset.add(merged);
            if (Integer.bitCount(subset) >= Math.min(minOwners, replicas)) {
                reads.addAll(merged);
            }
        }
        others.forEach(other -> List.copyOf(reads).forEach(read -> reads.add(merge(read, other))));
        return reads;
    }

    private static KeyRecord merge(KeyRecord first, KeyRecord second) {
        return first.context().isEmpty() ? second : second.context().isEmpty() ? first : KeyRecord.merge(first, second);
    }
}
