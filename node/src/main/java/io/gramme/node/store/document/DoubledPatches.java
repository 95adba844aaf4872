package io.gramme.node.store.document;

import io.gramme.node.store.causality.DocumentEntry.Increment;
import io.gramme.node.store.causality.DocumentEntry.PatchReceipt;
import io.gramme.node.store.causality.DocumentEntry.PatchTag;
import io.gramme.node.store.causality.DocumentEntry.Share;
import io.gramme.node.store.causality.Dot;
import io.gramme.node.store.causality.KeyRecord;
import io.gramme.node.store.causality.Sibling;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.UnaryOperator;

/**
 * The patches that several coordinators applied, because a retry reached one that had not seen the first attempt. Their
 * receipts have equal tags. Such a patch counts once, and whatever was removed from one copy is removed from all.
 *
 * <p>Copies whose bodies were serialized differently have only equal digests. Their increments count once too, but they
 * may have numbered their registers and elements differently, so those remain separate writes.
 */
final class DoubledPatches {
    private static final DoubledPatches NONE = new DoubledPatches();

    /** The receipts of each doubled patch, in ascending order of dot. */
    private final List<List<Sibling>> groups = new ArrayList<>();

    private final Set<Dot> receipts = new HashSet<>();

    /** The registers and elements whose counterparts were removed, each with the receipts of its patch. */
    private final Map<Dot, List<Sibling>> removed = new HashMap<>();

    private final Map<Dot, Long> surplusBySeries = new HashMap<>();
    private Set<Dot> decisiveRemovals = Set.of();
    private boolean hasCycle;

    private DoubledPatches() {}

    static DoubledPatches of(KeyRecord record, List<Sibling> receipts, Map<Dot, Sibling> resets) {
        // One actor never applies a patch twice, and receipts are in the order of their actors.
        if (receipts.size() < 2
                || receipts.get(0).dot().actor()
                        == receipts.get(receipts.size() - 1).dot().actor()) {
            return NONE;
        }
        Map<PatchTag, Long> digests = new HashMap<>();
        for (Sibling receipt : receipts) {
            PatchReceipt entry = PatchReceipts.of(receipt);
            if (entry.tag() != null && entry.digest() != 0) {
                digests.put(entry.tag(), entry.digest());
            }
        }
        DoubledPatches doubled = new DoubledPatches();
        doubled.groups.addAll(groupCopies(
                receipts,
                tag -> new PatchTag(tag.sender(), tag.number(), digests.getOrDefault(tag, tag.fingerprint()))));
        if (!doubled.groups.isEmpty()) {
            doubled.analyze(record, resets);
        }
        return doubled;
    }

    /** Returns the groups of two or more receipts with the same identity. */
    private static List<List<Sibling>> groupCopies(List<Sibling> receipts, UnaryOperator<PatchTag> identity) {
        Map<PatchTag, List<Sibling>> byIdentity = new HashMap<>();
        List<List<Sibling>> groups = new ArrayList<>();
        for (Sibling receipt : receipts) {
            PatchTag tag = PatchReceipts.of(receipt).tag();
            if (tag != null) {
                List<Sibling> copies = byIdentity.computeIfAbsent(identity.apply(tag), _ -> new ArrayList<>(1));
                copies.add(receipt);
                if (copies.size() == 2) {
                    groups.add(copies);
                }
            }
        }
        return groups;
    }

    private void analyze(KeyRecord record, Map<Dot, Sibling> resets) {
        Set<Dot> storedDots = new HashSet<>();
        Map<List<String>, List<Sibling>> shares = new HashMap<>();
        for (Sibling sibling : record.siblings()) {
            storedDots.add(sibling.dot());
            if (sibling.entry() instanceof Share share) {
                shares.computeIfAbsent(share.path(), _ -> new ArrayList<>()).add(sibling);
            }
        }
        List<List<Sibling>> identicalGroups = new ArrayList<>();
        for (List<Sibling> copies : groups) {
            copies.forEach(copy -> receipts.add(copy.dot()));
            identicalGroups.addAll(groupCopies(copies, tag -> tag));
            positionsOfIncrements(copies)
                    .forEach((increment, positions) -> deductSurplus(
                            increment.amount(), positions, shares.getOrDefault(increment.path(), List.of()), resets));
        }
        identicalGroups.forEach(copies -> findRemoved(copies, storedDots));
        if (removed.keySet().stream().anyMatch(storedDots::contains)) {
            OverwriteCycles cycles = new OverwriteCycles(record, identicalGroups, removed);
            cycles.retained.forEach(removed::remove);
            decisiveRemovals = cycles.decisiveRemovals;
            hasCycle = !cycles.retained.isEmpty();
        }
    }

    /** Whether a removal determines the visibility of an entry of a doubled patch. */
    boolean dependsOn(Sibling removal) {
        return decisiveRemovals.contains(removal.dot());
    }

    /** Whether a value stays only because hidden entries show that doubled patches overwrote each other. */
    boolean hasCycle() {
        return hasCycle;
    }

    /** The copies number their registers and elements alike, so each has a counterpart at the same distance. */
    private void findRemoved(List<Sibling> copies, Set<Dot> storedDots) {
        for (int i = 1; i <= PatchReceipts.of(copies.get(0)).writes(); i++) {
            List<Dot> counterparts = counterparts(copies, i);
            if (!storedDots.containsAll(counterparts)) {
                counterparts.forEach(dot -> removed.put(dot, copies));
            }
        }
    }

    private static List<Dot> counterparts(List<Sibling> copies, int offset) {
        List<Dot> counterparts = new ArrayList<>(copies.size());
        for (Sibling copy : copies) {
            counterparts.add(new Dot(copy.dot().actor(), copy.dot().counter() + offset));
        }
        return counterparts;
    }

    /** Returns the dot that stands for each increment in each copy. */
    private static Map<Increment, List<Dot>> positionsOfIncrements(List<Sibling> copies) {
        Map<Increment, List<Dot>> positions = new HashMap<>();
        for (Sibling copy : copies) {
            long counter = copy.dot().counter();
            for (Increment increment : PatchReceipts.of(copy).increments()) {
                positions
                        .computeIfAbsent(increment, _ -> new ArrayList<>())
                        .add(new Dot(copy.dot().actor(), counter++));
            }
        }
        return positions;
    }

    /** A share that contains a copy of an increment. */
    private record Holder(Dot series, long expiryMillis) {}

    /** Counts the copy that expires first, or none if a copy was removed. */
    private void deductSurplus(long amount, List<Dot> copies, List<Sibling> shares, Map<Dot, Sibling> resets) {
        List<Holder> holders = new ArrayList<>();
        for (Dot copy : copies) {
            for (Sibling sibling : shares) {
                if (sibling.entry() instanceof Share share && contains(sibling, share, copy, resets)) {
                    long expiryMillis = sibling.content().expiryMillis();
                    holders.add(new Holder(
                            Document.seriesOf(sibling, share), expiryMillis == 0 ? Long.MAX_VALUE : expiryMillis));
                }
            }
        }
        holders.sort(Comparator.comparingLong(Holder::expiryMillis));
        for (int i = holders.size() == copies.size() ? 1 : 0; i < holders.size(); i++) {
            surplusBySeries.merge(holders.get(i).series(), amount, Long::sum);
        }
    }

    private static boolean contains(Sibling sibling, Share share, Dot incrementDot, Map<Dot, Sibling> resets) {
        if (incrementDot.actor() != sibling.dot().actor()
                || incrementDot.counter() < share.first()
                || incrementDot.counter() > sibling.dot().counter()) {
            return false;
        }
        Sibling reset = resets.get(Document.seriesOf(sibling, share));
        return reset == null || Document.resetOf(reset).last() < incrementDot.counter();
    }

    boolean isEmpty() {
        return groups.isEmpty();
    }

    /** Whether a receipt belongs to a doubled patch. */
    boolean isDoubled(Sibling receipt) {
        return !groups.isEmpty() && receipts.contains(receipt.dot());
    }

    /** Whether the counterpart of a register or element was removed. */
    boolean isRemoved(Sibling sibling) {
        return !removed.isEmpty() && removed.containsKey(sibling.dot());
    }

    /** The sum of a series' increments that do not count. */
    long duplicateAmount(Dot series) {
        return surplusBySeries.getOrDefault(series, 0L);
    }

    /** The receipts that remain to be dropped when each doubled patch keeps only its newest. */
    Set<Dot> extraReceipts() {
        Set<Dot> extra = new HashSet<>(receipts);
        groups.forEach(copies -> extra.remove(
                copies.stream().max(Sibling::byTimestamp).orElseThrow().dot()));
        return extra;
    }
}
