package io.gramme.chaos.oracle;

import io.gramme.chaos.cluster.Cluster;
import io.gramme.chaos.cluster.RunningNode;
import io.gramme.node.replication.coordinator.shard.HintStore;
import io.gramme.node.store.causality.Dot;
import io.gramme.node.store.causality.KeyRecord;
import io.gramme.node.store.causality.LedgerEntry;
import io.gramme.node.store.causality.Sibling;
import io.gramme.node.store.storage.KeySpace;
import io.gramme.node.store.storage.RecordStore;
import io.gramme.node.store.tree.MerkleSums;
import io.gramme.ring.Key;
import io.gramme.ring.Member;
import io.gramme.ring.NodeId;
import io.gramme.ring.Ring;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** Inspects the running owners' stores directly, bypassing all protocols. Use only between simulation steps. */
public final class ReplicaInspector {
    private final Cluster cluster;
    private final ReplicaExclusion exclusion;

    /** Selects the replicas to exclude from inspection. */
    @FunctionalInterface
    public interface ReplicaExclusion {
        boolean excludes(RunningNode node, Ring ring, int partition);
    }

    public ReplicaInspector(Cluster cluster) {
        this(cluster, (node, ring, partition) -> false);
    }

    public ReplicaInspector(Cluster cluster, ReplicaExclusion exclusion) {
        this.cluster = cluster;
        this.exclusion = exclusion;
    }

    /**
     * One owner's copy.
     *
     * @param record {@code null} if it is missing or unreadable
     * @param readError the reason that it is unreadable, or {@code null}
     */
    public record Copy(@Nullable KeyRecord record, @Nullable String readError) {
        /** Whether both copies have the same context, versions and values. Each empties expired values on its own. */
        public boolean isEqualTo(Copy other) {
            if (readError != null || other.readError != null) {
                return false;
            }
            if (record == null || other.record == null) {
                return record == null && other.record == null;
            }
            return record.hasSameVersions(other.record) && sameValues(record, other.record);
        }

        private static boolean sameValues(KeyRecord one, KeyRecord other) {
            for (int i = 0; i < one.siblings().size(); i++) {
                Sibling sibling = one.siblings().get(i);
                Sibling otherSibling = other.siblings().get(i);
                if (!sibling.content().isSameOrEmptied(otherSibling.content())
                        || sibling.hlc() != otherSibling.hlc()
                        || !Objects.equals(sibling.entry(), otherSibling.entry())) {
                    return false;
                }
            }
            return true;
        }

        @Override
        public String toString() {
            if (readError != null) {
                return "unreadable: " + readError;
            }
            return record == null
                    ? "nothing"
                    : record.context() + " "
                            + record.siblings().stream()
                                    .map(KeyHistory::describe)
                                    .toList();
        }
    }

    /** Returns the copies of the running owners, by machine. */
    public Map<String, Copy> copiesOf(Key key) {
        Map<String, Copy> copies = new TreeMap<>();
        for (RunningNode node : cluster.running()) {
            RecordStore records = AckCheck.recordsOf(node, key);
            if (records != null && owns(node, key) && !isExcluded(node, key)) {
                copies.put(node.machine(), toCopy(records.lookup(KeySpace.LIVE, key)));
            }
        }
        return copies;
    }

    /** Returns the number of a key's owners in all regions, or 0 if no node has a ring. */
    public int ownerCount(Key key) {
        Ring ring = cluster.newestRing();
        return ring == null ? 0 : ring.ownersInAllRegions(ring.partition(key)).length;
    }

    /**
     * Whether a node has a version or has replaced it: in its live or retired data, in a hint, or in its purge ledger.
     */
    public static boolean hasSeen(RunningNode node, Key key, Dot dot) {
        RecordStore records = AckCheck.recordsOf(node, key);
        LedgerEntry removed = records == null ? null : records.readLedger(key).entry();
        return (removed != null && removed.context().covers(dot))
                || allCopies(node, key).stream().anyMatch(copy -> copy.context().covers(dot));
    }

    /** Whether a node's purge ledger has an entry for a key. */
    public static boolean isInLedger(RunningNode node, Key key) {
        RecordStore records = AckCheck.recordsOf(node, key);
        return records != null && records.purgedRecord(key) != null;
    }

    /** Returns a node's live record, or {@code null} if it is missing or unreadable. */
    public static @Nullable KeyRecord liveRecord(RunningNode node, Key key) {
        RecordStore records = AckCheck.recordsOf(node, key);
        return records != null && records.lookup(KeySpace.LIVE, key) instanceof RecordStore.Present present
                ? present.stored().record()
                : null;
    }

    /** Returns every readable copy of a key on a node: live, retired or stored as a hint. */
    public static List<KeyRecord> allCopies(RunningNode node, Key key) {
        List<KeyRecord> copies = new ArrayList<>();
        RecordStore records = AckCheck.recordsOf(node, key);
        Ring ring = node.ring();
        if (records == null || ring == null) {
            return copies;
        }
        for (KeySpace space : List.of(KeySpace.LIVE, KeySpace.RETIRED)) {
            if (records.lookup(space, key) instanceof RecordStore.Present present) {
                copies.add(present.stored().record());
            }
        }
        if (node.inspector().hint(ring.partition(key), key) instanceof HintStore.Hint hint) {
            copies.add(hint.stored().record());
        }
        return copies;
    }

    /** Passes the running nodes' records and hints for a key to the oracle. */
    public void reportTo(Key key, Oracle oracle) {
        copiesOf(key).forEach((machine, copy) -> {
            KeyRecord record = copy.record();
            if (record != null) {
                oracle.observe(key, record, machine);
            }
        });
        for (RunningNode node : cluster.running()) {
            Ring ring = node.ring();
            if (ring != null && node.inspector().hint(ring.partition(key), key) instanceof HintStore.Hint hint) {
                oracle.observe(key, hint.stored().record(), "a hint of " + node.machine());
            }
        }
    }

    /** Describes the nodes that hold a live record of a key without owning it. */
    public List<String> strayCopies(Key key) {
        List<String> strays = new ArrayList<>();
        for (RunningNode node : cluster.running()) {
            RecordStore records = AckCheck.recordsOf(node, key);
            boolean hasRecord = records != null && !(records.lookup(KeySpace.LIVE, key) instanceof RecordStore.Missing);
            if (hasRecord && !owns(node, key)) {
                Ring ring = node.ring();
                strays.add(node.machine() + " holds " + key + " of partition "
                        + (ring == null ? -1 : ring.partition(key)) + " and does not own it: "
                        + node.node().rebalancer().transfers());
            }
        }
        return strays;
    }

    /** Describes the partitions whose Merkle trees differ between running owners. */
    public List<String> differingTrees(Collection<Key> mayDiffer) {
        List<String> differences = new ArrayList<>();
        Map<Integer, String> roots = new TreeMap<>();
        for (RunningNode node : cluster.running()) {
            Ring ring = node.ring();
            List<Integer> skipped = ring == null
                    ? List.of()
                    : mayDiffer.stream().map(ring::partition).toList();
            for (int partition = 0; ring != null && partition < partitionCount(ring); partition++) {
                if (ring.isOwner(partition, memberIndex(node, ring))
                        && !exclusion.excludes(node, ring, partition)
                        && !skipped.contains(partition)) {
                    String root = describe(node.inspector().merkleRoot(partition));
                    String other = roots.putIfAbsent(partition, root);
                    if (other != null && !other.equals(root)) {
                        differences.add("partition " + partition + ": " + root + " at " + node.machine() + ", " + other
                                + " elsewhere");
                    }
                }
            }
        }
        return differences;
    }

    private static int partitionCount(Ring ring) {
        return ring.shape().partitions().count();
    }

    private static String describe(@Nullable MerkleSums root) {
        return root == null || root.counts()[0] == 0
                ? "nothing"
                : root.counts()[0] + " keys " + Long.toHexString(root.sums()[0]);
    }

    /** Whether a node is an owner of the key according to its own ring. */
    public static boolean owns(RunningNode node, Key key) {
        Ring ring = node.ring();
        return ring != null && ring.isOwner(ring.partition(key), memberIndex(node, ring));
    }

    private boolean isExcluded(RunningNode node, Key key) {
        Ring ring = node.ring();
        return ring != null && exclusion.excludes(node, ring, ring.partition(key));
    }

    /** Returns a node's index in its ring, or -1 if it is not a ring member. */
    private static int memberIndex(RunningNode node, Ring ring) {
        NodeId self = node.node().views(0).current().self();
        return ring.members().byId(self).map(Member::index).orElse(-1);
    }

    private static Copy toCopy(RecordStore.Lookup lookup) {
        if (lookup instanceof RecordStore.Present present) {
            return new Copy(present.stored().record(), null);
        }
        return lookup instanceof RecordStore.ReadFailed failed ? new Copy(null, failed.reason()) : new Copy(null, null);
    }
}
