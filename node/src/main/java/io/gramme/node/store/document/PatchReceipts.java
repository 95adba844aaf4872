package io.gramme.node.store.document;

import io.gramme.node.store.causality.DocumentEntry;
import io.gramme.node.store.causality.DocumentEntry.PatchReceipt;
import io.gramme.node.store.causality.DocumentEntry.PatchTag;
import io.gramme.node.store.causality.HybridClock;
import io.gramme.node.store.causality.KeyRecord;
import io.gramme.node.store.causality.RecordCodec;
import io.gramme.node.store.causality.RequestId;
import io.gramme.node.store.causality.Sibling;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * The rules for keeping receipts. A receipt must stay until no other copy of its patch can appear, and the receipts of
 * a doubled patch must stay until folding has settled it.
 */
public final class PatchReceipts {
    /** The time for which a receipt is kept at least. */
    public static final long RETENTION_MILLIS = RequestId.RETENTION_MILLIS;

    /** The maximum number of receipts in a record, apart from those of patches that are or may be doubled. */
    public static final int MAX_RECEIPTS = 1_024;

    /** The same bound in estimated bytes, which only patches with dozens of increments reach. */
    private static final long MAX_BYTES = 2 << 20;

    /** The number of old receipts that justifies a read from all owners. */
    private static final int READ_THRESHOLD = 16;

    /**
     * The sender of eviction marks. A mark is a receipt whose number is the time of the newest evicted receipt, so
     * release 0.4.0 stores and ages it like any other.
     */
    private static final long EVICTION_SENDER = 0x6576696374696f6eL;

    private PatchReceipts() {}

    /** Returns the time of the newest receipt that is marked as evicted, or 0. */
    static long evictedUntilMillis(List<Sibling> receipts) {
        long newestMillis = 0;
        for (Sibling receipt : receipts) {
            PatchTag tag = of(receipt).tag();
            newestMillis = tag != null && isEvictionMark(receipt) ? Math.max(newestMillis, tag.number()) : newestMillis;
        }
        return newestMillis;
    }

    private static boolean isEvictionMark(Sibling receipt) {
        PatchTag tag = of(receipt).tag();
        return tag != null && tag.sender() == EVICTION_SENDER;
    }

    /** Whether enough receipts could be dropped after a read from all owners. */
    public static boolean needsCleanup(KeyRecord record, long nowMillis) {
        if (record.siblings().size() < READ_THRESHOLD || countOld(record.siblings(), nowMillis) < READ_THRESHOLD) {
            return false;
        }
        Document document = new Document(record, nowMillis);
        document.receipts.removeIf(document.doubledPatches::isDoubled);
        return countOld(document.receipts, nowMillis) >= READ_THRESHOLD;
    }

    private static int countOld(List<Sibling> siblings, long nowMillis) {
        int old = 0;
        for (Sibling sibling : siblings) {
            old += sibling.entry() instanceof PatchReceipt && isOld(sibling, nowMillis) ? 1 : 0;
        }
        return old;
    }

    static boolean isOld(Sibling receipt, long nowMillis) {
        return HybridClock.millis(receipt.hlc()) + RETENTION_MILLIS <= nowMillis;
    }

    static PatchReceipt of(Sibling sibling) {
        if (sibling.entry() instanceof PatchReceipt receipt) {
            return receipt;
        }
        throw new IllegalArgumentException(sibling.dot() + " is not a receipt");
    }

    /**
     * Returns the receipt of this patch, or else one with a higher number of its sender, or {@code null}.
     *
     * @param digest recognizes another serialization of the patch; 0 if only the same bytes count
     */
    static @Nullable Sibling find(Document document, PatchTag tag, long digest) {
        Sibling later = null;
        for (Sibling receipt : document.receipts) {
            if (isFor(receipt, tag, digest)) {
                return receipt;
            }
            later = precedes(tag, of(receipt).tag()) ? receipt : later;
        }
        return later;
    }

    static boolean isFor(Sibling receipt, PatchTag tag, long digest) {
        PatchTag storedTag = of(receipt).tag();
        return storedTag != null
                && storedTag.sender() == tag.sender()
                && storedTag.number() == tag.number()
                && (storedTag.fingerprint() == tag.fingerprint()
                        || (digest != 0 && of(receipt).digest() == digest));
    }

    /** Adds a patch's receipt, in place of those without a tag and of its sender's earlier ones. */
    static void add(Document document, Sibling receipt) {
        PatchTag tag = of(receipt).tag();
        document.receipts.removeIf(
                other -> (of(other).tag() == null || precedes(of(other).tag(), tag))
                        && !document.doubledPatches.isDoubled(other));
        document.receipts.add(receipt);
    }

    private static boolean precedes(@Nullable PatchTag first, @Nullable PatchTag second) {
        return first != null && second != null && first.sender() == second.sender() && first.number() < second.number();
    }

    /**
     * Drops the oldest receipts beyond the bounds, except those of patches that are or may be doubled.
     *
     * @param upToHlc newer receipts stay too
     * @return the timestamp of the newest receipt that was dropped, or 0
     */
    static long evictWithoutTwin(Document document, int maxReceipts, long upToHlc) {
        if (isWithinBounds(document.receipts, maxReceipts)) {
            return 0;
        }
        List<Sibling> newestFirst = new ArrayList<>(document.receipts);
        newestFirst.sort(Collections.reverseOrder(Sibling::byTimestamp));
        document.receipts.clear();
        long evictedHlc = 0;
        int count = 0;
        long bytes = 0;
        for (Sibling receipt : newestFirst) {
            boolean isNeeded = receipt.mayHaveTwin() || document.doubledPatches.isDoubled(receipt);
            if (isNeeded || (count++ < maxReceipts && bytes <= MAX_BYTES) || receipt.hlc() > upToHlc) {
                document.receipts.add(receipt);
            } else {
                evictedHlc = Math.max(evictedHlc, receipt.hlc());
            }
            bytes += isNeeded ? 0 : RecordCodec.sizeBound(receipt);
        }
        return evictedHlc;
    }

    private static boolean isWithinBounds(List<Sibling> receipts, int maxReceipts) {
        return receipts.size() <= maxReceipts
                && receipts.stream().mapToLong(RecordCodec::sizeBound).sum() <= MAX_BYTES;
    }

    /**
     * Drops the oldest receipts beyond the bounds as feature level 8 does, and returns their number.
     *
     * @param issueDot gives the eviction mark its dot
     */
    static int evictBeyondBounds(Document document, long actor, Function<DocumentEntry, Sibling> issueDot) {
        List<Sibling> receipts = document.receipts;
        if (isWithinBounds(receipts, MAX_RECEIPTS)) {
            return 0;
        }
        List<Sibling> newestFirst = new ArrayList<>(receipts);
        List<Sibling> marks =
                receipts.stream().filter(PatchReceipts::isEvictionMark).toList();
        long untilMillis = evictedUntilMillis(marks);
        newestFirst.removeIf(PatchReceipts::isEvictionMark);
        newestFirst.sort(Collections.reverseOrder(Sibling::byTimestamp));
        receipts.clear();
        int[] count = new int[2];
        long[] bytes = new long[2];
        for (Sibling receipt : newestFirst) {
            int group = document.doubledPatches.isDoubled(receipt) ? 1 : 0;
            if (count[group]++ < MAX_RECEIPTS && bytes[group] <= MAX_BYTES) {
                receipts.add(receipt);
            } else {
                untilMillis = Math.max(untilMillis, HybridClock.millis(receipt.hlc()));
            }
            bytes[group] += RecordCodec.sizeBound(receipt);
        }
        int evicted = newestFirst.size() - receipts.size();
        if (evicted == 0) {
            receipts.addAll(marks);
        } else {
            // The actor keeps concurrent marks from looking like a doubled patch.
            receipts.add(
                    issueDot.apply(new PatchReceipt(new PatchTag(EVICTION_SENDER, untilMillis, actor), 0, List.of())));
        }
        return evicted;
    }
}
