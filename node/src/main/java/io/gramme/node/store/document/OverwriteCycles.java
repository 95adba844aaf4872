package io.gramme.node.store.document;

import io.gramme.node.store.causality.DocumentEntry.Removal;
import io.gramme.node.store.causality.Dot;
import io.gramme.node.store.causality.KeyRecord;
import io.gramme.node.store.causality.Sibling;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Finds the values that must stay although they were overwritten in another copy of their patch.
 *
 * <p>If two owners apply doubled patches in opposite orders, each patch overwrites a copy of the other, and nothing
 * would be left. The patches are therefore ordered by the timestamps of their first copies. An entry stays if it was
 * dropped only by earlier patches, and if its own patch has overwritten one in turn. A {@link Removal} by any other
 * patch, or one that a client asked for by name, keeps it removed.
 */
final class OverwriteCycles {
    /** The entries that stay. */
    final Set<Dot> retained = new HashSet<>();
    /** The removals that concern a copy of a doubled patch. */
    final Set<Dot> decisiveRemovals = new HashSet<>();

    private final List<Dropped> removals = new ArrayList<>();
    private final Map<List<Long>, List<Copy>> hidden = new HashMap<>();
    /** The timestamp of each subject's newest entry that is not hidden. */
    private final Map<Long, Long> newestVisible = new HashMap<>();

    /**
     * An entry that one copy of a doubled patch wrote.
     *
     * @param patchReceipts the receipts of all copies
     */
    private record Copy(Dot dot, Sibling receipt, List<Sibling> patchReceipts) {
        /** Returns {@code null} if none of the patch's copies wrote the entry. */
        static @Nullable Copy of(Sibling entry, List<Sibling> patchReceipts) {
            for (Sibling receipt : patchReceipts) {
                if (receipt.dot().actor() == entry.dot().actor() && receipt.hlc() == entry.hlc()) {
                    return new Copy(entry.dot(), receipt, patchReceipts);
                }
            }
            return null;
        }

        Sibling firstReceipt() {
            return patchReceipts.stream().min(Sibling::byTimestamp).orElseThrow();
        }

        boolean precedes(Copy other) {
            return Sibling.byTimestamp(firstReceipt(), other.firstReceipt()) < 0;
        }

        boolean tracksSeen() {
            return PatchReceipts.of(receipt).seen() != null;
        }

        /** Without a record of what its coordinator held, only the same actor's earlier patches are known. */
        boolean hasSeen(Copy other) {
            List<Dot> seen =
                    Objects.requireNonNullElse(PatchReceipts.of(receipt).seen(), List.of(receipt.dot()));
            return !patchReceipts.equals(other.patchReceipts) && Removals.includesAny(seen, other.patchReceipts);
        }
    }

    /** @param replacer the doubled patch that set other values instead, if there is one */
    private record Dropped(
            Dot dot, Removal removal, @Nullable Copy replacer) {
        /** A removal that had seen the entry itself, and left it, was about other subjects. */
        boolean appliesTo(List<Long> subjects, Copy entry) {
            return (removal.subjects().isEmpty() || !Collections.disjoint(removal.subjects(), subjects))
                    && Removals.includesAny(removal.seen(), entry.patchReceipts)
                    && !Removals.includesAny(removal.seen(), List.of(entry.receipt));
        }

        boolean isOverriddenBy(Copy entry) {
            return replacer != null && replacer.precedes(entry) && entry.hasSeen(replacer);
        }
    }

    /**
     * @param patches the receipts of each doubled patch
     * @param incomplete the entries that lack a counterpart, each with the receipts of its patch
     */
    OverwriteCycles(KeyRecord record, List<List<Sibling>> patches, Map<Dot, List<Sibling>> incomplete) {
        for (Sibling sibling : record.siblings()) {
            if (sibling.entry() instanceof Removal removal) {
                removals.add(
                        new Dropped(sibling.dot(), removal, removal.replaced() ? findWriter(sibling, patches) : null));
            } else if (Removals.hasSubject(sibling.entry())) {
                Copy copy = Copy.of(sibling, incomplete.getOrDefault(sibling.dot(), List.of()));
                if (copy == null) {
                    newestVisible.merge(Removals.subjectOf(sibling.entry()), sibling.hlc(), Math::max);
                } else {
                    hidden.computeIfAbsent(Removals.subjectsOf(sibling.entry()), _ -> new ArrayList<>())
                            .add(copy);
                }
            }
        }
        hidden.forEach((subjects, hiddenCopies) -> hiddenCopies.stream()
                .filter(entry -> isRetained(subjects, entry, hiddenCopies))
                .forEach(entry -> retained.add(entry.dot)));
    }

    private static @Nullable Copy findWriter(Sibling entry, List<List<Sibling>> patches) {
        return patches.stream()
                .map(patch -> Copy.of(entry, patch))
                .filter(Objects::nonNull)
                .findAny()
                .orElse(null);
    }

    /** @param hiddenCopies the hidden entries of the subject, including this one */
    private boolean isRetained(List<Long> subjects, Copy entry, List<Copy> hiddenCopies) {
        List<Copy> overwriters = hiddenCopies.stream()
                .filter(other -> other.dot.actor() != entry.dot.actor() && other.hasSeen(entry))
                .toList();
        if (!hiddenCopies.stream().allMatch(Copy::tracksSeen)) {
            // The rule of feature level 4, at which all members must render a record as release 0.4.0 does.
            return !overwriters.isEmpty();
        }
        List<Dropped> drops = removals.stream()
                .filter(drop -> drop.appliesTo(subjects, entry))
                .toList();
        drops.forEach(drop -> decisiveRemovals.add(drop.dot));
        boolean inCycle = !drops.isEmpty()
                || (!overwriters.isEmpty() && hiddenCopies.stream().anyMatch(entry::hasSeen));
        return inCycle
                && drops.stream().allMatch(drop -> drop.isOverriddenBy(entry))
                && overwriters.stream().allMatch(overwriter -> overwriter.precedes(entry))
                && newestVisible.getOrDefault(subjects.get(0), 0L)
                        < entry.firstReceipt().hlc();
    }
}
