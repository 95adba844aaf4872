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
import org.jspecify.annotations.Nullable;

/** Creates and drops the {@link Removal} entries of a document, which {@link OverwriteCycles} reads. */
final class Removals {
    /** The maximum number of removals in a record. It applies separately to those that concern a doubled patch. */
    static final int MAX_REMOVALS = 64;

    static final int MAX_SUBJECTS = 64;
    /** A fixed, non-secret key, because the hashes are stored. */
    private static final SipHash SUBJECT_HASH = SipHash.withKey(0x4772616d6d650009L, 0x7375626a65637473L);

    /** Takes the place of an element in the subject of a field and everything below it. It is not valid JSON. */
    private static final String SUBTREE = "*";

    private Removals() {}

    /** Whether an entry is a register or an element. */
    static boolean hasSubject(@Nullable DocumentEntry entry) {
        return entry instanceof Register || entry instanceof Element;
    }

    /** Identifies the field of a register, or an element of a set. Entries with one subject overwrite each other. */
    static long subjectOf(@Nullable DocumentEntry entry) {
        return hash(
                entry instanceof Element element ? element.json() : "", Objects.requireNonNull(Field.pathOf(entry)));
    }

    /** Returns the subjects by which a removal can name an entry: first its own, then the subtrees that contain it. */
    static List<Long> subjectsOf(@Nullable DocumentEntry entry) {
        List<String> path = Objects.requireNonNull(Field.pathOf(entry));
        List<Long> subjects = new ArrayList<>(List.of(subjectOf(entry)));
        for (int depth = 0; depth <= path.size(); depth++) {
            subjects.add(hash(SUBTREE, path.subList(0, depth)));
        }
        return subjects;
    }

    private static long hash(String element, List<String> path) {
        ByteSink sink = new ByteSink(64).text(element);
        path.forEach(sink::text);
        byte[] bytes = sink.toByteArray();
        return SUBJECT_HASH.of(bytes, 0, bytes.length);
    }

    /** Returns each actor's newest receipt with writes, among those that a context covers if there is one. */
    static List<Dot> newestWrites(List<Sibling> receipts, @Nullable CausalContext context) {
        Map<Long, Dot> newest = new TreeMap<>();
        for (Sibling receipt : receipts) {
            Dot dot = receipt.dot();
            if (PatchReceipts.of(receipt).writes() > 0 && (context == null || context.covers(dot))) {
                newest.merge(dot.actor(), dot, (first, second) -> first.counter() > second.counter() ? first : second);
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

    /** Returns the entry for what a patch has removed without overwriting it, or {@code null} if none is needed. */
    static @Nullable Removal of(PatchEffect effect, DocumentEditor.Edit edit, List<Sibling> receipts) {
        Set<Long> subjects = new TreeSet<>();
        effect.dropped.stream()
                .map(Sibling::entry)
                .filter(Removals::hasSubject)
                .forEach(entry -> subjects.add(subjectOf(entry)));
        effect.written.stream().filter(Removals::hasSubject).forEach(entry -> subjects.remove(subjectOf(entry)));
        if (hasUnseenWrites(edit.context(), receipts)) {
            // Those writes may have replaced what the context saw, and another copy of that can still arrive.
            namedSubjects(edit.patch()).stream()
                    .takeWhile(_ -> subjects.size() < MAX_SUBJECTS)
                    .forEach(subjects::add);
        }
        List<Dot> seen = subjects.isEmpty() ? List.of() : newestWrites(receipts, edit.context());
        List<Long> listedSubjects = subjects.size() > MAX_SUBJECTS ? List.of() : List.copyOf(subjects);
        return seen.isEmpty()
                ? null
                : new Removal(listedSubjects, seen, edit.patch().setsValuesOnly());
    }

    private static boolean hasUnseenWrites(@Nullable CausalContext context, List<Sibling> receipts) {
        return context != null
                && receipts.stream()
                        .anyMatch(receipt -> PatchReceipts.of(receipt).writes() > 0 && !context.covers(receipt.dot()));
    }

    /** Returns the subtrees and elements that a patch replaces or removes, whether or not the document has them. */
    private static List<Long> namedSubjects(Patch patch) {
        if (patch.replaces()) {
            return List.of(hash(SUBTREE, List.of()));
        }
        List<Long> subjects = new ArrayList<>();
        for (Patch.FieldChange field : patch.fields()) {
            addSubtrees(field.replaces() ? new Patch.Unset() : field.merge(), field.path(), subjects);
        }
        patch.removals().forEach(member -> subjects.add(hash(member.json(), member.path())));
        return subjects;
    }

    private static void addSubtrees(Patch.Merge change, List<String> path, List<Long> subjects) {
        if (change instanceof Patch.Members members) {
            members.byName().forEach((name, member) -> addSubtrees(member, Field.childPath(path, name), subjects));
        } else {
            subjects.add(hash(SUBTREE, path));
        }
    }

    /** Returns the newest of a document's removals that have seen one of these receipts. */
    static List<Sibling> selectRetained(Document document, List<Sibling> receipts) {
        List<Sibling> needed = new ArrayList<>(0);
        document.removals.sort((a, b) -> Sibling.byTimestamp(b, a));
        int[] count = new int[2];
        for (Sibling sibling : document.removals) {
            if (sibling.entry() instanceof Removal removal
                    && includesAny(removal.seen(), receipts)
                    && count[document.doubledPatches.dependsOn(sibling) ? 1 : 0]++ < MAX_REMOVALS) {
                needed.add(sibling);
            }
        }
        return needed;
    }
}
