package io.gramme.node.store.document;

import io.gramme.node.store.causality.Content;
import io.gramme.node.store.causality.DocumentEntry;
import io.gramme.node.store.causality.DocumentEntry.PatchReceipt;
import io.gramme.node.store.causality.DocumentEntry.Register;
import io.gramme.node.store.causality.DocumentEntry.Reset;
import io.gramme.node.store.causality.DocumentEntry.Share;
import io.gramme.node.store.causality.Dot;
import io.gramme.node.store.causality.KeyRecord;
import io.gramme.node.store.causality.Sibling;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * A record's entries, arranged for reading and changing them. It leaves out the entries that no longer count: expired
 * ones and superseded resets.
 *
 * <p>A plain JSON value, written before its bucket became a merge bucket, appears as registers that all have its dot.
 */
final class Document {
    /** A time at which nothing has expired. */
    static final long IGNORE_EXPIRY = 0;

    final Field root = new Field();
    /** The latest reset of each series. */
    final Map<Dot, Sibling> resets = new HashMap<>();

    final List<Sibling> receipts = new ArrayList<>();
    final List<Sibling> removals = new ArrayList<>(0);
    /** The number of registers in each plain JSON value, by its dot. */
    final Map<Dot, Integer> convertedRegisterCounts = new HashMap<>();
    /** The plain values that are not valid documents. */
    final List<Sibling> nonDocuments = new ArrayList<>(0);

    /**
     * The entries of doubled patches that were dropped from another copy. They stay until a patch or a fold removes
     * them, because they may be the only evidence that a later doubled patch was overwritten rather than removed.
     */
    final Map<Field, List<Sibling>> hiddenEntries = new HashMap<>();

    final ExpiredEntries expired = new ExpiredEntries();
    final DoubledPatches doubledPatches;

    Document(KeyRecord record, long nowMillis) {
        List<Sibling> siblings = record.siblings();
        for (Sibling sibling : siblings) {
            if (sibling.entry() instanceof PatchReceipt) {
                receipts.add(sibling);
            } else if (sibling.entry() instanceof Reset reset) {
                resets.merge(reset.series(), sibling, Document::laterReset);
            } else if (sibling.entry() instanceof DocumentEntry.Removal) {
                removals.add(sibling);
            }
        }
        doubledPatches = DoubledPatches.of(record, receipts, resets);
        for (Sibling sibling : siblings) {
            List<String> path = Field.pathOf(sibling.entry());
            boolean live = sibling.content().isLiveAt(nowMillis);
            if (path != null && live && doubledPatches.isRemoved(sibling)) {
                hiddenEntries
                        .computeIfAbsent(root.at(path), _ -> new ArrayList<>())
                        .add(sibling);
            } else if (path != null && (live || sibling.content().tombstone())) {
                root.at(path).entries.add(sibling);
            } else if (sibling.entry() == null && live) {
                convert(sibling);
            } else if (path != null) {
                expired.add(sibling);
            }
        }
    }

    private static Sibling laterReset(Sibling first, Sibling second) {
        long firstLast = resetOf(first).last();
        long secondLast = resetOf(second).last();
        return firstLast > secondLast || (firstLast == secondLast && first.dot().compareTo(second.dot()) > 0)
                ? first
                : second;
    }

    static Reset resetOf(Sibling sibling) {
        if (sibling.entry() instanceof Reset reset) {
            return reset;
        }
        throw new IllegalArgumentException(sibling.dot() + " is not a reset");
    }

    static Dot seriesOf(Sibling sibling, Share share) {
        return new Dot(sibling.dot().actor(), share.first());
    }

    private void convert(Sibling plain) {
        try {
            convert(
                    plain,
                    List.of(),
                    Patch.parse(Patch.Format.REPLACEMENT, plain.content().value())
                            .fields()
                            .get(0)
                            .merge());
        } catch (InvalidPatchException e) {
            nonDocuments.add(plain);
        }
    }

    private void convert(Sibling plain, List<String> path, Patch.Merge value) {
        if (value instanceof Patch.Members object && !object.byName().isEmpty()) {
            object.byName().forEach((name, member) -> convert(plain, Field.childPath(path, name), member));
            return;
        }
        DocumentEntry register = new Register(path, value instanceof Patch.Assign assign ? assign.json() : "{}");
        Content content = plain.content();
        convertedRegisterCounts.merge(plain.dot(), 1, Integer::sum);
        root.at(path)
                .entries
                .add(Sibling.of(
                        plain.dot(), plain.hlc(), register, content.lastModifiedMillis(), content.expiryMillis()));
    }

    /** Returns what a share adds to its counter: its total without the removed and the doubled increments. */
    long netTotal(Sibling sibling, Share share) {
        if (resets.isEmpty() && doubledPatches.isEmpty()) {
            return share.total();
        }
        Dot series = seriesOf(sibling, share);
        Sibling reset = resets.get(series);
        return share.total() - (reset == null ? 0 : resetOf(reset).total()) - doubledPatches.duplicateAmount(series);
    }

    /** Returns the value of a field as a counter. */
    long counterValue(Field field) {
        String base = field.baseJson(Field.Kind.COUNTER);
        long sum = base == null ? 0 : Long.parseLong(base);
        for (Sibling sibling : field.entries) {
            sum += sibling.entry() instanceof Share share ? netTotal(sibling, share) : 0;
        }
        return sum;
    }

    /** Whether the share's actor will not continue it, once that actor has seen this document. */
    boolean isClosed(Sibling sibling, Share share) {
        return share.revision() > 0 || resets.containsKey(seriesOf(sibling, share));
    }

    /** Returns the latest expiry of these entries, or 0 if one of them has none or none of them is a value. */
    static long expiryOf(List<Sibling> entries) {
        long latestMillis = 0;
        for (Sibling sibling : entries) {
            if (!sibling.content().tombstone() && sibling.content().expiryMillis() == 0) {
                return 0;
            }
            latestMillis = Math.max(latestMillis, sibling.content().expiryMillis());
        }
        return latestMillis;
    }

    /** Returns the entries of all fields. */
    List<Sibling> fieldEntries() {
        List<Sibling> entries = new ArrayList<>();
        root.collectEntries(entries);
        return entries;
    }
}
