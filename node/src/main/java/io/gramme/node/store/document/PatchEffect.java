package io.gramme.node.store.document;

import io.gramme.node.store.causality.CausalContext;
import io.gramme.node.store.causality.DocumentEntry;
import io.gramme.node.store.causality.DocumentEntry.Element;
import io.gramme.node.store.causality.DocumentEntry.Exclusion;
import io.gramme.node.store.causality.DocumentEntry.Increment;
import io.gramme.node.store.causality.DocumentEntry.Register;
import io.gramme.node.store.causality.DocumentEntry.Reset;
import io.gramme.node.store.causality.DocumentEntry.Share;
import io.gramme.node.store.causality.Dot;
import io.gramme.node.store.causality.RecordCodec;
import io.gramme.node.store.causality.Sibling;
import io.gramme.node.store.causality.ValueBytes;
import io.gramme.node.store.document.DocumentEditor.Reason;
import io.gramme.node.store.document.DocumentEditor.Refused;
import io.gramme.node.store.document.Field.Kind;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.IdentityHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The changes that one patch makes to a document's fields. They are undone if the patch is refused.
 *
 * <p>The patch's registers and elements get the dots that follow its receipt, in the patch's order, so that two copies
 * of a patch number them alike. Entries that depend on the document's state get the dots after those.
 *
 * <p>A refusal may reach a client that cannot read the document, so it quotes only the request, never a stored name,
 * value or size.
 */
final class PatchEffect {
    private final Document document;
    private final DocumentEditor.Edit edit;
    private final Origin origin;
    /** The other version of each changed field's entries; see {@link #swapEntries}. */
    private final IdentityHashMap<Field, List<Sibling>> changed = new IdentityHashMap<>(4);

    private final List<Sibling> resets = new ArrayList<>(0);
    private final List<Dot> droppedHidden = new ArrayList<>(0);

    /** Select the expired entries that the patch would remove if they had been renewed. */
    private final List<Predicate<Sibling>> overwritten = new ArrayList<>();
    /** The entries that the patch has dropped, including hidden ones. */
    final List<Sibling> dropped = new ArrayList<>(0);

    final List<DocumentEntry> written = new ArrayList<>(2);

    private long writeCounter;
    private long lastCounter;
    private long expiryMillis;
    private @Nullable List<String> grownPath;
    private @Nullable Refused refused;

    /** @param storedContext the context of the record before any patch */
    record Origin(CausalContext storedContext, Dot receipt, long hlc, long nowMillis) {}

    /** The purpose for which an operation follows a path. */
    private enum Access {
        UNSET("unset"),
        REPLACE("replace"),
        SET("set"),
        REMOVE("remove from"),
        ADD("add to"),
        INCREMENT("increment");

        final String verb;

        Access(String verb) {
            this.verb = verb;
        }
    }

    PatchEffect(Document document, DocumentEditor.Edit edit, Origin origin) {
        this.document = document;
        this.edit = edit;
        this.origin = origin;
        this.writeCounter = origin.receipt.counter();
        this.lastCounter = writeCounter + edit.patch().writeCount();
    }

    long lastCounter() {
        return lastCounter;
    }

    /** Returns the reason to refuse the patch, or {@code null} if it was applied. */
    @Nullable
    Refused apply() {
        Patch patch = edit.patch();
        if (!patch.replaces()
                && !document.nonDocuments.isEmpty()
                && (document.receipts.isEmpty() || document.root.isAbsent())) {
            return new Refused(
                    Reason.WRONG_TYPE, "the key holds a value that is no JSON document; replace or delete it");
        }
        boolean creates = patch.replaces() || document.root.isAbsent();
        expiryMillis = creates || patch.renews() ? edit.expiryMillis() : Document.expiryOf(document.fieldEntries());
        if (patch.replaces()) {
            clear(document.root);
            overwrite(List.of());
        }
        if (patch.renews()) {
            renew(document.root);
        }
        patch.fields().forEach(this::change);
        forEachSet(patch.removals(), (path, elements) -> removeAt(path, () -> remove(path, elements)));
        forEachSet(patch.additions(), this::add);
        for (int i = 0; i < patch.increments().size(); i++) {
            increment(patch.increments().get(i), origin.receipt.counter() + i);
        }
        if (refused == null && grownPath != null) {
            checkSize(grownPath);
        }
        if (refused != null) {
            swapEntries();
            return refused;
        }
        overwritten.forEach(selected -> document.expired.removeIf(selected.and(this::isSeen)));
        if (!droppedHidden.isEmpty()) {
            Set<Dot> dots = new HashSet<>(droppedHidden);
            document.hiddenEntries.values().forEach(hidden -> hidden.removeIf(sibling -> dots.contains(sibling.dot())));
        }
        if (patch.renews()) {
            document.hiddenEntries.values().forEach(hidden -> hidden.replaceAll(this::renewed));
        }
        resets.forEach(reset -> document.resets.put(Document.resetOf(reset).series(), reset));
        if (patch.replaces()) {
            document.nonDocuments.removeIf(this::isSeen);
        }
        return null;
    }

    /** Entries keep their dots, because new ones would undo concurrent removals and count shares twice. */
    private void renew(Field field) {
        mutableEntries(field).replaceAll(this::renewed);
        field.members().forEach(member -> renew(member.getValue()));
    }

    private Sibling renewed(Sibling entry) {
        return entry.renewed(origin.nowMillis, expiryMillis);
    }

    private void change(Patch.FieldChange change) {
        List<String> path = change.path();
        if (change.replaces() || change.merge() instanceof Patch.Unset) {
            overwrite(path);
        }
        if (change.merge() instanceof Patch.Unset) {
            removeAt(path, () -> clear(open(path, null, Access.UNSET)));
            return;
        }
        Field field = open(path, null, change.replaces() ? Access.REPLACE : Access.SET);
        if (change.replaces()) {
            clear(field);
        }
        merge(field, path, change.merge());
    }

    private void overwrite(List<String> path) {
        overwritten.add(entry -> ExpiredEntries.isAtOrBelow(entry, path));
    }

    /** Runs a removal, and keeps the object that has thereby lost its last field. */
    private void removeAt(List<String> path, Runnable removal) {
        List<String> parentPath = path.subList(0, Math.max(0, path.size() - 1));
        Field parent = document.root.at(parentPath);
        boolean hadParent = !path.isEmpty()
                && parent.kind() == Kind.OBJECT
                && !document.root.at(path).isAbsent();
        removal.run();
        if (hadParent && parent.isAbsent()) {
            put(parent, ++lastCounter, new Register(List.copyOf(parentPath), "{}"));
        }
    }

    private void merge(Field field, List<String> path, Patch.Merge change) {
        if (change instanceof Patch.Members members) {
            if (field.kind() != Kind.OBJECT) {
                clear(field);
            }
            dropOtherKinds(field, Kind.OBJECT);
            members.byName().forEach((name, member) -> merge(field.member(name), Field.childPath(path, name), member));
            if (field.kind() != Kind.OBJECT) {
                grownPath = path;
                put(field, ++lastCounter, new Register(path, "{}"));
            }
            return;
        }
        clear(field);
        overwrite(path);
        if (change instanceof Patch.Assign assign) {
            grownPath = path;
            put(field, ++writeCounter, new Register(path, assign.json()));
        }
    }

    /** Passes the members of each set together, so that its entries are searched once and not for every member. */
    private static void forEachSet(List<Patch.SetElement> members, BiConsumer<List<String>, List<String>> change) {
        for (int next = 0; next < members.size(); ) {
            List<String> path = members.get(next).path();
            List<String> elements = new ArrayList<>();
            while (next < members.size() && members.get(next).path().equals(path)) {
                elements.add(members.get(next++).json());
            }
            change.accept(path, elements);
        }
    }

    private void remove(List<String> path, List<String> elements) {
        Field set = open(path, Kind.SET, Access.REMOVE);
        Set<String> removed = new HashSet<>(elements);
        drop(set, sibling -> isElement(sibling, removed));
        overwritten.add(entry -> isElement(entry, removed) && path.equals(Field.pathOf(entry.entry())));
        Set<String> inArray = new LinkedHashSet<>();
        for (Sibling sibling : set.entries) {
            if (sibling.entry() instanceof Register register && Kind.of(register) == Kind.SET && isSeen(sibling)) {
                JsonText.items(register.json()).stream()
                        .filter(removed::contains)
                        .forEach(inArray::add);
            }
        }
        if (!inArray.isEmpty()) {
            // An earlier exclusion is not enough, because a writer that has not seen this array may drop it.
            mutableEntries(set)
                    .removeIf(sibling ->
                            sibling.entry() instanceof Exclusion exclusion && inArray.contains(exclusion.json()));
            inArray.forEach(json -> put(set, ++lastCounter, new Exclusion(path, json)));
        }
    }

    private void add(List<String> path, List<String> elements) {
        Field set = open(path, Kind.SET, Access.ADD);
        Set<String> added = new HashSet<>(elements);
        mutableEntries(set).removeIf(sibling -> isElement(sibling, added));
        grownPath = path;
        for (String json : elements) {
            // A repeated element still uses up its dot, because the receipt counts it.
            writeCounter++;
            if (added.remove(json)) {
                put(set, writeCounter, new Element(path, json));
            }
        }
    }

    private static boolean isElement(Sibling sibling, Set<String> elements) {
        return sibling.entry() instanceof Element element && elements.contains(element.json());
    }

    /** @param position a dot counter of this patch that none of its other increments has; it names a new series */
    private void increment(Increment increment, long position) {
        Field counter = open(increment.path(), Kind.COUNTER, Access.INCREMENT);
        long amount = increment.amount();
        long oldValue = document.counterValue(counter);
        // Concurrent increments may have left the range; a step back towards it is allowed.
        boolean overflows = amount > 0
                ? amount > DocumentEditor.MAX_COUNTER_VALUE || oldValue > DocumentEditor.MAX_COUNTER_VALUE - amount
                : amount < -DocumentEditor.MAX_COUNTER_VALUE
                        || (amount < 0 && oldValue < -DocumentEditor.MAX_COUNTER_VALUE - amount);
        if (overflows) {
            refuse(
                    Reason.COUNTER_OVERFLOW,
                    "cannot add " + amount + " to " + JsonText.describe(increment.path())
                            + "; counters and amounts must be between -2^59 and 2^59");
        }
        grownPath = counter.isAbsent() ? increment.path() : grownPath;
        Share share = new Share(increment.path(), position, amount, 0);
        List<Sibling> entries = mutableEntries(counter);
        Sibling last = lastOwnShare(entries);
        if (last != null && last.entry() instanceof Share own && mayContinue(last, own)) {
            share = new Share(own.path(), own.first(), own.total() + amount, 0);
            entries.remove(last);
        }
        put(counter, ++lastCounter, share);
    }

    /** Only this share may grow, or the ranges of dots of two series would overlap. */
    private @Nullable Sibling lastOwnShare(List<Sibling> entries) {
        Sibling last = null;
        for (Sibling entry : entries) {
            boolean isOwn = entry.entry() instanceof Share && entry.dot().actor() == origin.receipt.actor();
            last = isOwn && (last == null || entry.dot().compareTo(last.dot()) > 0) ? entry : last;
        }
        return last;
    }

    private boolean mayContinue(Sibling sibling, Share share) {
        return sibling.content().expiryMillis() == expiryMillis
                && !document.isClosed(sibling, share)
                && !document.expired.anyMatch(entry -> entry.entry() instanceof Share later
                        && later.path().equals(share.path())
                        && entry.dot().actor() == sibling.dot().actor()
                        && entry.dot().compareTo(sibling.dot()) > 0);
    }

    /**
     * Returns the field at a path, and refuses the patch unless it is absent or of this kind and lies in objects. A
     * {@code null} on the way counts as absent, because many serializers write it for a missing value.
     *
     * @param kind {@code null} for any
     */
    private Field open(List<String> path, @Nullable Kind kind, Access access) {
        Field field = document.root;
        for (int depth = 0; ; depth++) {
            Kind required = depth == path.size() ? kind : Kind.OBJECT;
            if (required == null) {
                return field;
            }
            Kind found = field.kind();
            if (found != required && found != Kind.ABSENT) {
                if (!field.isNull()) {
                    refuseKind(
                            field,
                            required,
                            access.verb + " " + JsonText.describe(path) + ", because "
                                    + (depth == path.size() ? "it" : JsonText.describe(path.subList(0, depth))));
                    return new Field();
                } else if (access == Access.UNSET || access == Access.REMOVE) {
                    return new Field();
                }
                clear(field);
            }
            dropOtherKinds(field, required);
            if (depth == path.size()) {
                return field;
            }
            field = field.member(path.get(depth));
        }
    }

    private void refuseKind(Field field, Kind required, String operationAndSubject) {
        String found = field.describeKind();
        String otherJson = field.kind() == Kind.OTHER ? field.baseJson(Kind.OTHER) : null;
        if (required == Kind.COUNTER && otherJson != null && JsonText.isInteger(otherJson)) {
            refuse(
                    Reason.COUNTER_OVERFLOW,
                    "cannot " + operationAndSubject + " is outside the range from -2^59 to 2^59");
        } else {
            refuse(
                    Reason.WRONG_TYPE,
                    "cannot " + operationAndSubject + " is " + found + ", not " + required.description);
        }
    }

    /** Drops the entries that lost against this kind, so that they cannot reappear when its own entries are removed. */
    private void dropOtherKinds(Field field, Kind kind) {
        boolean keepsRegisters = field.baseJson(kind) != null;
        drop(
                field,
                sibling -> sibling.entry() instanceof Register ? !keepsRegisters : Kind.of(sibling.entry()) != kind);
        if (kind != Kind.OBJECT) {
            field.members().forEach(member -> clear(member.getValue()));
        }
    }

    private void clear(Field field) {
        drop(field, sibling -> true);
        field.members().forEach(member -> clear(member.getValue()));
    }

    /** Drops those of the selected entries that the patch has seen. */
    private void drop(Field field, Predicate<Sibling> selected) {
        for (Sibling sibling : document.hiddenEntries.getOrDefault(field, List.of())) {
            if (selected.test(sibling) && isSeen(sibling)) {
                droppedHidden.add(sibling.dot());
                dropped.add(sibling);
            }
        }
        for (int i = field.entries.size() - 1; i >= 0; i--) {
            Sibling sibling = field.entries.get(i);
            if (!selected.test(sibling)) {
                continue;
            }
            if (sibling.entry() instanceof Share share) {
                reset(sibling, share);
            }
            if (isSeen(sibling)) {
                mutableEntries(field).remove(i);
                if (sibling.hlc() == origin.hlc) {
                    written.remove(sibling.entry());
                }
                dropped.add(sibling);
            }
        }
    }

    /** A share is only a sum, so the part of it that an older context has seen is unknown. */
    private void reset(Sibling sibling, Share share) {
        CausalContext context = edit.context();
        boolean combined = share.revision() > Share.CLOSED;
        if (!isSeen(sibling) || (combined && context != null && !context.covers(origin.storedContext))) {
            refuse(
                    Reason.CONFLICT,
                    "a counter that the write would remove or replace has changed since the context was read; read the document"
                            + " again, or send no context (a delete then needs force=true)");
        } else if (sibling.dot().actor() != origin.receipt.actor()) {
            Reset reset =
                    new Reset(Document.seriesOf(sibling, share), sibling.dot().counter(), share.total());
            resets.add(newSibling(++lastCounter, reset));
        }
    }

    private boolean isSeen(Sibling sibling) {
        CausalContext context = edit.context();
        return context == null
                || context.covers(sibling.dot())
                || (sibling.dot().actor() == origin.receipt.actor()
                        && sibling.dot().counter() > origin.receipt.counter());
    }

    private void put(Field field, long counter, DocumentEntry entry) {
        mutableEntries(field).add(newSibling(counter, entry));
        written.add(entry);
    }

    private Sibling newSibling(long counter, DocumentEntry entry) {
        return Sibling.of(new Dot(origin.receipt.actor(), counter), origin.hlc, entry, origin.nowMillis, expiryMillis);
    }

    /** Returns a field's entries for changing them. */
    private List<Sibling> mutableEntries(Field field) {
        if (changed.putIfAbsent(field, field.entries) == null) {
            field.entries = new ArrayList<>(field.entries);
        }
        return field.entries;
    }

    /** Undoes the changes, or redoes them. */
    private void swapEntries() {
        changed.replaceAll((field, other) -> {
            List<Sibling> current = field.entries;
            field.entries = other;
            return current;
        });
    }

    private void refuse(Reason reason, String detail) {
        refused = refused == null ? new Refused(reason, detail) : refused;
    }

    /** A merge of two documents may exceed the limits, so only further growth is refused. */
    private void checkSize(List<String> path) {
        List<Sibling> entries = document.fieldEntries();
        // An escaped name takes at most twice the bytes that the bound allows for it.
        if (entries.size() <= edit.maxFields()
                && 2 * entries.stream().mapToLong(RecordCodec::sizeBound).sum() <= edit.maxBytes()) {
            return;
        }
        int fields = countFields();
        int bytes = bytes();
        if (fields <= edit.maxFields() && bytes <= edit.maxBytes()) {
            return;
        }
        swapEntries();
        String excess = fields > Math.max(edit.maxFields(), countFields())
                ? edit.maxFields() + " fields and elements"
                : bytes > Math.max(edit.maxBytes(), bytes()) ? edit.maxBytes() + " bytes" : null;
        swapEntries();
        if (excess != null) {
            refuse(
                    Reason.TOO_LARGE,
                    "with " + JsonText.describe(path) + ", the document would have more than " + excess
                            + "; remove some fields, or keep them as items of a collection");
        }
    }

    /** Counts concurrent entries for the same field or element once. */
    private int countFields() {
        Set<Object> distinct = new HashSet<>();
        for (Sibling sibling : document.fieldEntries()) {
            if (!(sibling.entry() instanceof Exclusion)) {
                distinct.add(sibling.entry() instanceof Element element ? element : Field.pathOf(sibling.entry()));
            }
        }
        return distinct.size();
    }

    private int bytes() {
        return ValueBytes.of(DocumentRenderer.json(document)).length();
    }
}
