package io.gramme.node.store.document;

import io.gramme.common.bytes.ByteSink;
import io.gramme.node.store.causality.CausalContext;
import io.gramme.node.store.causality.DocumentEntry;
import io.gramme.node.store.causality.DocumentEntry.Element;
import io.gramme.node.store.causality.DocumentEntry.Register;
import io.gramme.node.store.causality.DocumentEntry.Removal;
import io.gramme.node.store.causality.Dot;
import io.gramme.node.store.causality.Sibling;
import io.gramme.node.store.causality.SipHash;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Creates and drops the {@link Removal} entries of a document, which {@link OverwriteCycles} reads. */
final class Removals {
    /** The most removals that a record keeps, and separately the most that concern a doubled patch. */
    static final int MAX_REMOVALS = 64;

    static final int MAX_SUBJECTS = 64;
    /** A fixed, non-secret key, because the hashes are stored. */
    private static final SipHash SUBJECT_HASH = SipHash.withKey(0x4772616d6d650009L, 0x7375626a65637473L);

    private Removals() {}

    /** Whether an entry is a register or an element. */
    static boolean hasSubject(@Nullable DocumentEntry entry) {
        return entry instanceof Register || entry instanceof Element;
    }

    /** Identifies the field of a register, or an element of a set. Entries with one subject overwrite each other. */
    static long subjectOf(@Nullable DocumentEntry entry) {
        ByteSink sink = new ByteSink(64).text(entry instanceof Element element ? element.json() : "");
        Objects.requireNonNull(Field.pathOf(entry)).forEach(sink::text);
        byte[] bytes = sink.toByteArray();
        return SUBJECT_HASH.of(bytes, 0, bytes.length);
    }

    /** Returns each actor's newest receipt with writes, among those that a context covers if there is one. */
    static List<Dot> newestWrites(List<Sibling> receipts, @Nullable CausalContext context) {
        Map<Long, Dot> newest = new TreeMap<>();
        for (Sibling receipt : receipts) {
            Dot dot = receipt.dot();
            if (PatchReceipts.of(receipt).writes() > 0 && (context == null || context.covers(dot))) {
                newest.merge(dot.actor(), dot, (one, other) -> one.counter() > other.counter() ? one : other);
            }
        }
        return List.copyOf(newest.values());
    }

    /** Whether a result of {@link #newestWrites} includes any of these receipts that has writes. */
    static boolean includesAny(List<Dot> seen, List<Sibling> receipts) {
        for (Sibling receipt : receipts) {
            for (Dot newest : seen) {
                if (newest.actor() == receipt.dot().actor()
                        && newest.counter() >= receipt.dot().counter()
                        && PatchReceipts.of(receipt).writes() > 0) {
                    return true;
                }
            }
        }
        return false;
    }

    /**
     * Returns the entry for what a patch has removed without overwriting it, or {@code null} if none is needed.
     *
     * <p>An entry that the patch's context had not seen counts too: it may have overwritten one that the context had seen,
     * and another copy of that one can still arrive. A delete cannot know the subjects of such entries, so it lists none.
     */
    static @Nullable Removal of(PatchEffect effect, DocumentEditor.Edit edit, List<Sibling> receipts) {
        boolean removes = !effect.dropped.isEmpty() || !effect.unseen.isEmpty();
        List<Dot> seen = removes ? newestWrites(receipts, edit.context()) : List.of();
        if (seen.isEmpty()) {
            return null;
        }
        if (!effect.unseen.isEmpty() && edit.patch().equals(Patch.DELETE)) {
            return new Removal(List.of(), seen, false);
        }
        Set<Long> subjects = new TreeSet<>();
        Stream.concat(effect.dropped.stream(), effect.unseen.stream())
                .map(Sibling::entry)
                .filter(Removals::hasSubject)
                .forEach(entry -> subjects.add(subjectOf(entry)));
        effect.written.stream().filter(Removals::hasSubject).forEach(entry -> subjects.remove(subjectOf(entry)));
        List<Long> listed = subjects.size() > MAX_SUBJECTS ? List.of() : List.copyOf(subjects);
        return subjects.isEmpty()
                ? null
                : new Removal(listed, seen, edit.patch().onlySets());
    }

    /** Returns the newest of a document's removals that have seen one of these receipts. */
    static List<Sibling> needed(Document document, List<Sibling> receipts) {
        List<Sibling> needed = new ArrayList<>(0);
        document.removals.sort((a, b) -> Sibling.byStamp(b, a));
        int[] count = new int[2];
        for (Sibling sibling : document.removals) {
            if (sibling.entry() instanceof Removal removal
                    && includesAny(removal.seen(), receipts)
                    && count[document.doubled.dependsOn(sibling) ? 1 : 0]++ < MAX_REMOVALS) {
                needed.add(sibling);
            }
        }
        return needed;
    }
}
