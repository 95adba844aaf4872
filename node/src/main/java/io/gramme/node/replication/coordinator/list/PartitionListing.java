package io.gramme.node.replication.coordinator.list;

import io.gramme.node.base.runtime.Invariants;
import io.gramme.node.replication.coordinator.list.ScanPage.Entry;
import io.gramme.ring.Key;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/**
 * Lists one partition in rounds. In each round, R owners return their keys from a given position, and the range that
 * all of them scanned is merged. Pure; responses may arrive in any order, and late ones are ignored.
 *
 * <p>Headers are usually sufficient: a key is absent if all copies are tombstones, and present if all are identical and
 * live. If the copies differ or one may have expired, the key must be read ({@link Kind#NEEDS_READ}).
 */
final class PartitionListing {
    private static final Comparator<Key> RING_ORDER = Comparator.<Key, Long>comparing(Key::hash, Long::compareUnsigned)
            .thenComparing(Key::name, Arrays::compareUnsigned);

    private final int partition;
    private final int[] owners;
    private final int needed;
    private final Map<Integer, ScanPage> pages = new TreeMap<>();
    private final Set<Integer> failed = new HashSet<>();
    private long from;
    private int round;

    /** The status of a key according to its headers. */
    enum Kind {
        /** The key exists. */
        VISIBLE,
        /** A read must determine whether the key exists. */
        NEEDS_READ
    }

    /** A key that exists or may exist. */
    record Candidate(Key key, Kind kind) {}

    /**
     * The result of one round.
     *
     * @param candidates in ring order
     * @param next the start of the next round; undefined if complete
     * @param complete whether the end of the partition was reached
     * @param hasOmissions whether keys were omitted
     */
    record Merged(List<Candidate> candidates, long next, boolean complete, boolean hasOmissions) {}

    /**
     * @param needed R, at least 1
     * @param from the first hash to list
     */
    PartitionListing(int partition, int[] owners, int needed, long from) {
        this.partition = partition;
        this.owners = owners.clone();
        this.needed = needed;
        this.from = from;
    }

    int partition() {
        return partition;
    }

    /** The nodes that each round queries. */
    int[] owners() {
        return owners.clone();
    }

    long from() {
        return from;
    }

    /** The current round number, which identifies stale responses. */
    int round() {
        return round;
    }

    void onPage(int node, int replyRound, ScanPage page) {
        if (replyRound == round && pages.size() < needed) {
            pages.put(node, page);
        }
    }

    void onFailure(int node, int replyRound) {
        if (replyRound == round) {
            failed.add(node);
        }
    }

    /** Whether enough owners have responded. */
    boolean isReady() {
        return pages.size() >= needed;
    }

    /** Whether so many owners have failed that R cannot be reached. */
    boolean isUnreadable() {
        return !isReady() && owners.length - failed.size() < needed;
    }

    /** Merges the round and begins the next. */
    Merged merge(long nowMillis) {
        Invariants.check(isReady(), "round %d of partition %d has %d pages", round, partition, pages.size());
        boolean complete = true;
        boolean hasOmissions = false;
        long next = 0;
        for (ScanPage page : pages.values()) {
            hasOmissions |= page.hasOmissions();
            if (!page.complete() && (complete || Long.compareUnsigned(page.next(), next) < 0)) {
                complete = false;
                next = page.next();
            }
        }
        Merged merged = new Merged(candidates(complete, next, nowMillis), next, complete, hasOmissions);
        from = next;
        round++;
        pages.clear();
        failed.clear();
        return merged;
    }

    private List<Candidate> candidates(boolean complete, long end, long nowMillis) {
        Map<Key, List<Entry>> copies = new HashMap<>();
        for (ScanPage page : pages.values()) {
            for (Entry entry : page.entries()) {
                if (complete || Long.compareUnsigned(entry.key().hash(), end) < 0) {
                    copies.computeIfAbsent(entry.key(), key -> new ArrayList<>())
                            .add(entry);
                }
            }
        }
        List<Key> keys = new ArrayList<>(copies.keySet());
        keys.sort(RING_ORDER);
        List<Candidate> candidates = new ArrayList<>();
        for (Key key : keys) {
            List<Entry> entries = Invariants.checkNotNull(copies.get(key), "a key without copies");
            if (!entries.stream().allMatch(Entry::tombstone)) {
                candidates.add(new Candidate(key, classify(entries, nowMillis)));
            }
        }
        return candidates;
    }

    private static Kind classify(List<Entry> entries, long nowMillis) {
        long hash = entries.get(0).versionHash();
        for (Entry entry : entries) {
            boolean mayHaveExpired = entry.expiryMillis() != 0 && entry.expiryMillis() <= nowMillis;
            if (entry.versionHash() != hash || entry.tombstone() || mayHaveExpired) {
                return Kind.NEEDS_READ;
            }
        }
        return Kind.VISIBLE;
    }
}
