package io.gramme.chaos.feed;

import io.gramme.chaos.cluster.Cluster;
import io.gramme.chaos.cluster.RunningNode;
import io.gramme.chaos.oracle.AckCheck;
import io.gramme.chaos.oracle.ReplicaInspector;
import io.gramme.node.cluster.membership.OwnerLiveness;
import io.gramme.node.cluster.transport.FeedMessage.FeedPosition;
import io.gramme.node.replication.feed.FeedCursor;
import io.gramme.node.store.causality.CausalContext;
import io.gramme.node.store.causality.KeyRecord;
import io.gramme.node.store.storage.KeySpace;
import io.gramme.node.store.storage.RecordStore;
import io.gramme.node.store.storage.Storage.Durability;
import io.gramme.node.store.storage.Storage.HeaderFound;
import io.gramme.ring.Key;
import io.gramme.ring.Member;
import io.gramme.ring.NodeId;
import io.gramme.ring.Region;
import io.gramme.ring.ReplicaSet;
import io.gramme.ring.Ring;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.BiPredicate;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Samples the owners' stores, bypassing all protocols, to learn which states a feed must deliver, and since when. A
 * purged key counts as its ledger entry, a record without versions.
 */
final class StoreSampler {
    private static final int KEYS_PER_SAMPLE = 12;

    private final Cluster cluster;
    private final String region;
    private final Supplier<List<Key>> keys;
    private final List<DurableRecord> majorityStates = new ArrayList<>();
    private final Map<Key, DurableRecord> newest = new HashMap<>();
    private final Map<Key, DurableRecord> onMinority = new LinkedHashMap<>();
    private final Map<NodeId, Generation> generations = new HashMap<>();
    /** By partition, the last time at which it switched to new owners while most former ones were considered dead. */
    private final Map<Integer, Long> minoritySwitchNanos = new HashMap<>();

    private @Nullable Region sampledOwners;
    private int nextKeyIndex;

    /** A record that the key's owners had fsynced at that time. */
    record DurableRecord(Key key, KeyRecord record, long sampledNanos) {}

    private record Generation(long number, long sinceNanos) {}

    /** @param region the region whose owners the feeds read */
    StoreSampler(Cluster cluster, String region, Supplier<List<Key>> keys) {
        this.region = region;
        this.cluster = cluster;
        this.keys = keys;
    }

    /** The keys that the clients have used. */
    List<Key> keys() {
        return keys.get();
    }

    /** For each key, a record that only a minority of its owners had when the key was last sampled. */
    Collection<DurableRecord> minorityStates() {
        return onMinority.values();
    }

    /** All states that were found on a majority, oldest first. */
    List<DurableRecord> majorityStates() {
        return majorityStates;
    }

    /** Samples the next few keys. */
    void sample() {
        sampleGenerations();
        sampleSwitches();
        List<Key> all = keys();
        for (int i = 0; i < Math.min(KEYS_PER_SAMPLE, all.size()); i++) {
            Key key = all.get(nextKeyIndex++ % all.size());
            Copies copies = copiesOf(key);
            KeyRecord record = copies.onMajority();
            sampleMinority(key, copies, record);
            DurableRecord previous = newest.get(key);
            if (record != null && (previous == null || !previous.record.hasSameVersions(record))) {
                DurableRecord state = new DurableRecord(
                        key, record, cluster.simulation().loop().nowNanos());
                majorityStates.add(state);
                newest.put(key, state);
            }
        }
    }

    private void sampleGenerations() {
        for (RunningNode node : cluster.running()) {
            Generation previous = generations.get(node.id());
            if (previous == null || previous.number < node.generation()) {
                generations.put(
                        node.id(),
                        new Generation(
                                node.generation(),
                                previous == null
                                        ? Long.MIN_VALUE
                                        : cluster.simulation().loop().nowNanos()));
            }
        }
    }

    private void sampleSwitches() {
        Ring ring = ring();
        Region before = sampledOwners;
        Region current = ring == null ? null : ring.regions().byName(region).orElse(null);
        if (current == null) {
            return;
        }
        sampledOwners = current;
        for (int p = 0; before != null && p < cluster.shape().partitions(); p++) {
            if (!before.current(p).equals(current.current(p)) && areMostlyDead(before.current(p))) {
                minoritySwitchNanos.put(p, cluster.simulation().loop().nowNanos());
            }
        }
    }

    /** Only a node that reaches a majority of the voters can have proposed the switch. */
    private boolean areMostlyDead(ReplicaSet owners) {
        return cluster.runningIn(region).stream()
                .map(node -> node.node().views(0).current())
                .filter(view -> view.ring() != null && new OwnerLiveness(view, view.ring()).hasVotingMajority())
                .anyMatch(view -> Arrays.stream(owners.toArray())
                                .filter(owner -> view.peer(owner).liveness().isDeadOrLeft())
                                .count()
                        > owners.size() / 2);
    }

    /** Whether the state's partition has since moved without most of its owners. */
    boolean movedWithoutMajority(DurableRecord state) {
        sampleSwitches();
        int partition = Objects.requireNonNull(ring()).partition(state.key);
        return minoritySwitchNanos.getOrDefault(partition, Long.MIN_VALUE) >= state.sampledNanos;
    }

    /** Whether the disks of most owners of the key were restored or damaged after the state was found. */
    boolean mayBeLost(DurableRecord state) {
        Ring ring = Objects.requireNonNull(ring());
        return mostOwnersMatch(
                ring, ring.partition(state.key), (owner, generation) -> generation.sinceNanos > state.sampledNanos);
    }

    /** Whether the disks of most owners of some partition were restored or damaged after the cursor's positions. */
    boolean predatesMostDisks(FeedCursor cursor) {
        Ring ring = Objects.requireNonNull(ring());
        return IntStream.range(0, ring.shape().partitions().count())
                .anyMatch(partition -> mostOwnersMatch(
                        ring,
                        partition,
                        (owner, generation) -> generation.number
                                > cursor.positions()
                                        .getOrDefault(owner, FeedPosition.BEGINNING)
                                        .generation()));
    }

    private boolean mostOwnersMatch(Ring ring, int partition, BiPredicate<Integer, Generation> test) {
        sampleGenerations();
        int[] owners =
                ring.regions().byName(region).orElseThrow().current(partition).toArray();
        return Arrays.stream(owners)
                        .filter(owner -> {
                            Generation generation = generations.get(
                                    Objects.requireNonNull(ring.member(owner)).id());
                            return generation != null && test.test(owner, generation);
                        })
                        .count()
                > owners.length / 2;
    }

    private void sampleMinority(Key key, Copies copies, @Nullable KeyRecord majority) {
        KeyRecord newer = copies.records.stream()
                .filter(copy -> majority == null || !majority.context().covers(copy.context()))
                .findFirst()
                .orElse(null);
        DurableRecord previous = onMinority.get(key);
        if (newer == null) {
            onMinority.remove(key);
        } else if (previous == null || !previous.record.hasSameVersions(newer)) {
            onMinority.put(
                    key,
                    new DurableRecord(key, newer, cluster.simulation().loop().nowNanos()));
        }
    }

    /**
     * Whether a state has lasted until now, so that no read at a majority has returned a newer one. The other owners
     * that stored it may be down.
     */
    boolean isStillCurrent(DurableRecord state) {
        if (!state.equals(newest.get(state.key)) && !state.equals(onMinority.get(state.key))) {
            return false;
        }
        Copies copies = copiesOf(state.key);
        return copies.running >= copies.majority
                && copies.records.stream().anyMatch(state.record::hasSameVersions)
                && state.record.context().covers(contextUnion(state.key));
    }

    /** Returns the union of the contexts of all copies of a key on the running nodes. */
    CausalContext contextUnion(Key key) {
        CausalContext union = CausalContext.EMPTY;
        for (RunningNode node : cluster.running()) {
            RecordStore records = AckCheck.recordsOf(node, key);
            // The store of a stopping node is closed, and has no readable entry.
            KeyRecord purged = records != null && records.storage().header(KeySpace.LEDGER, key) instanceof HeaderFound
                    ? records.purgedRecord(key)
                    : null;
            union = purged == null ? union : union.union(purged.context());
            for (KeyRecord copy : ReplicaInspector.allCopies(node, key)) {
                union = union.union(copy.context());
            }
        }
        return union;
    }

    /** Whether every ring member is running with an open store. */
    boolean allMembersRunning() {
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

    /** @param running the number of owners whose stores could be read */
    private record Copies(List<KeyRecord> records, int running, int majority) {
        @Nullable
        KeyRecord onMajority() {
            return records.stream()
                    .filter(copy ->
                            records.stream().filter(copy::hasSameVersions).count() >= majority)
                    .findFirst()
                    .orElse(null);
        }
    }

    private Copies copiesOf(Key key) {
        Ring ring = ring();
        int[] owners = ring == null
                ? new int[0]
                : ring.regions()
                        .byName(region)
                        .orElseThrow()
                        .current(ring.partition(key))
                        .toArray();
        List<KeyRecord> copies = new ArrayList<>();
        int running = 0;
        for (int i = 0; ring != null && i < owners.length; i++) {
            running += addDurableCopy(ring.member(owners[i]), key, copies) ? 1 : 0;
        }
        return new Copies(copies, running, owners.length / 2 + 1);
    }

    /** Returns whether the owner's state is known. A member whose disk runs on two machines has no single copy. */
    private boolean addDurableCopy(@Nullable Member owner, Key key, List<KeyRecord> copies) {
        List<RunningNode> nodes = cluster.running().stream()
                .filter(node -> owner != null && node.id().equals(owner.id()))
                .toList();
        RecordStore records = nodes.size() == 1 ? AckCheck.recordsOf(nodes.get(0), key) : null;
        RecordStore.Lookup lookup = records == null ? null : records.lookup(KeySpace.LIVE, key);
        if (records == null
                || lookup instanceof RecordStore.ReadFailed
                || !isDurable(records, KeySpace.LIVE, key)
                || !isDurable(records, KeySpace.LEDGER, key)) {
            return false;
        }
        KeyRecord copy =
                lookup instanceof RecordStore.Present present ? present.stored().record() : records.purgedRecord(key);
        if (copy != null) {
            copies.add(copy);
        }
        return true;
    }

    private static boolean isDurable(RecordStore records, KeySpace space, Key key) {
        return records.storage().checkDurability(space, key, durability -> {}) == Durability.DURABLE;
    }
}
