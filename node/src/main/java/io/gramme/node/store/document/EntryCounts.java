package io.gramme.node.store.document;

import io.gramme.node.store.causality.DocumentEntry;
import io.gramme.node.store.causality.DocumentEntry.Element;
import io.gramme.node.store.causality.DocumentEntry.Exclusion;
import io.gramme.node.store.causality.DocumentEntry.PatchReceipt;
import io.gramme.node.store.causality.DocumentEntry.PatchTag;
import io.gramme.node.store.causality.DocumentEntry.Register;
import io.gramme.node.store.causality.DocumentEntry.Reset;
import io.gramme.node.store.causality.DocumentEntry.Share;
import io.gramme.node.store.causality.HybridClock;
import io.gramme.node.store.causality.KeyRecord;
import io.gramme.node.store.causality.Sibling;
import java.util.HashSet;
import java.util.Set;

/**
 * Describes a document's record for operators, in a size that does not depend on the document.
 *
 * @param elements the scalars that were added to a set or removed from an array
 * @param doubledPatches the patches that have several receipts
 * @param plainValues the values that were written as in any other bucket and are not converted yet
 * @param oldestReceiptMillis the wall-clock time of the oldest receipt, or 0 if there is none
 */
public record EntryCounts(
        int registers,
        int elements,
        int counterShares,
        int counterResets,
        int receipts,
        int doubledPatches,
        int plainValues,
        long oldestReceiptMillis) {
    /** Counts the stored entries, including those that have expired or have lost against a concurrent write. */
    public static EntryCounts of(KeyRecord record) {
        Set<PatchTag> tags = new HashSet<>();
        Set<PatchTag> doubledTags = new HashSet<>();
        long oldestMillis = 0;
        int plainValues = 0;
        for (Sibling sibling : record.siblings()) {
            if (sibling.entry() instanceof PatchReceipt receipt) {
                long millis = HybridClock.millis(sibling.hlc());
                oldestMillis = oldestMillis == 0 ? millis : Math.min(oldestMillis, millis);
                PatchTag tag = receipt.tag();
                if (tag != null && !tags.add(tag)) {
                    doubledTags.add(tag);
                }
            } else if (sibling.entry() == null && !sibling.content().tombstone()) {
                plainValues++;
            }
        }
        return new EntryCounts(
                count(record, Register.class),
                count(record, Element.class) + count(record, Exclusion.class),
                count(record, Share.class),
                count(record, Reset.class),
                count(record, PatchReceipt.class),
                doubledTags.size(),
                plainValues,
                oldestMillis);
    }

    private static int count(KeyRecord record, Class<? extends DocumentEntry> kind) {
        return (int) record.siblings().stream()
                .filter(sibling -> kind.isInstance(sibling.entry()))
                .count();
    }
}
