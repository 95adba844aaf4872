package io.gramme.node.replication.coordinator.list;

import static org.assertj.core.api.Assertions.assertThat;

import io.gramme.node.replication.coordinator.list.PartitionListing.Candidate;
import io.gramme.node.replication.coordinator.list.PartitionListing.Kind;
import io.gramme.node.replication.coordinator.list.PartitionListing.Merged;
import io.gramme.node.replication.coordinator.list.ScanPage.Entry;
import io.gramme.ring.Key;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

/** Compares the listing of one partition in rounds with a merge of all complete copies. */
class PartitionListingPropertyTest {
    private static final long NOW_MILLIS = 1_000;
    private static final int ROUNDS = 10_000;
    private static final Comparator<Key> BY_HASH = Comparator.comparing(Key::hash, Long::compareUnsigned);

    /** A replica that serves scans like {@link Scanner}: a page has a random number of keys and never splits a hash. */
    private static final class Replica {
        final TreeMap<Key, Entry> stored = new TreeMap<>(BY_HASH);

        ScanPage page(long fromHash, int maxKeys) {
            List<Entry> entries = new ArrayList<>();
            for (Entry entry : stored.values()) {
                if (Long.compareUnsigned(entry.key().hash(), fromHash) < 0) {
                    continue;
                }
                if (entries.size() >= maxKeys) {
                    return new ScanPage(entries, entry.key().hash(), false, false);
                }
                entries.add(entry);
            }
            return new ScanPage(entries, 0, true, false);
        }
    }

    @Test
    void roundsOfAnySizeMatchTheMergeOfAllCopies() {
        for (int seed = 0; seed < ROUNDS; seed++) {
            Random random = new Random(seed);
            List<Replica> replicas = List.of(new Replica(), new Replica(), new Replica());
            int keys = random.nextInt(12);
            for (int k = 0; k < keys; k++) {
                storeRandomly(replicas, Key.of("b", "k" + random.nextInt(40)), random);
            }
            int needed = 1 + random.nextInt(3);
            List<Integer> shuffled = new ArrayList<>(List.of(0, 1, 2));
            java.util.Collections.shuffle(shuffled, random);
            List<Integer> responders = shuffled.subList(0, needed);
            List<Candidate> found = listInRounds(replicas, responders, random);
            assertThat(found).as("seed %d", seed).isEqualTo(naiveMerge(replicas, responders));
        }
    }

    private static void storeRandomly(List<Replica> replicas, Key key, Random random) {
        for (Replica replica : replicas) {
            if (random.nextInt(4) != 0) {
                long expiryMillis = random.nextInt(5) == 0 ? NOW_MILLIS - 1 + random.nextInt(3) : 0;
                boolean tombstone = random.nextInt(3) == 0;
                replica.stored.put(key, new Entry(key, random.nextInt(2), tombstone, tombstone ? 0 : expiryMillis));
            }
        }
    }

    private static List<Candidate> listInRounds(List<Replica> replicas, List<Integer> responders, Random random) {
        PartitionListing listing = new PartitionListing(0, new int[] {0, 1, 2}, responders.size(), 0);
        List<Candidate> found = new ArrayList<>();
        while (true) {
            int round = listing.round();
            for (int node : responders) {
                listing.onPage(node, round, replicas.get(node).page(listing.from(), 1 + random.nextInt(5)));
                if (random.nextBoolean()) {
                    listing.onPage(random.nextInt(3), round - 1, new ScanPage(List.of(), 0, true, false));
                }
            }
            assertThat(listing.isReady()).isTrue();
            Merged merged = listing.merge(NOW_MILLIS);
            found.addAll(merged.candidates());
            if (merged.complete()) {
                return found;
            }
        }
    }

    private static List<Candidate> naiveMerge(List<Replica> replicas, List<Integer> responders) {
        TreeMap<Key, List<Entry>> copies = new TreeMap<>(BY_HASH);
        for (int node : responders) {
            replicas.get(node)
                    .stored
                    .forEach((key, entry) -> copies.computeIfAbsent(key, ignored -> new ArrayList<>())
                            .add(entry));
        }
        List<Candidate> expected = new ArrayList<>();
        copies.forEach((key, stored) -> {
            boolean deleted = true;
            boolean mayBeDeleted = false;
            Set<Long> versions = new HashSet<>();
            for (Entry entry : stored) {
                versions.add(entry.versionHash());
                deleted &= entry.tombstone();
                mayBeDeleted |= entry.tombstone() || (entry.expiryMillis() > 0 && entry.expiryMillis() <= NOW_MILLIS);
            }
            if (!deleted) {
                expected.add(new Candidate(key, mayBeDeleted || versions.size() > 1 ? Kind.NEEDS_READ : Kind.VISIBLE));
            }
        });
        return expected;
    }

    @Test
    void tooManyFailuresMakeAPartitionUnreadableButOneFewerDoesNot() {
        PartitionListing listing = new PartitionListing(0, new int[] {0, 1, 2}, 2, 0);
        listing.onFailure(0, 0);
        assertThat(listing.isUnreadable()).isFalse();
        listing.onPage(1, 0, new ScanPage(List.of(), 0, true, false));
        listing.onFailure(2, 0);
        assertThat(listing.isUnreadable()).isTrue();
        assertThat(new PartitionListing(0, new int[] {0}, 2, 0).isUnreadable()).isTrue();
    }
}
