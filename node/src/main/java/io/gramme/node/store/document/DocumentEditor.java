package io.gramme.node.store.document;

import io.gramme.node.store.causality.CausalContext;
import io.gramme.node.store.causality.DocumentEntry;
import io.gramme.node.store.causality.DocumentEntry.PatchReceipt;
import io.gramme.node.store.causality.DocumentEntry.PatchTag;
import io.gramme.node.store.causality.DocumentEntry.Share;
import io.gramme.node.store.causality.Dot;
import io.gramme.node.store.causality.HybridClock;
import io.gramme.node.store.causality.KeyRecord;
import io.gramme.node.store.causality.RecordMarks;
import io.gramme.node.store.causality.Sibling;
import io.gramme.node.store.causality.SiblingsMode;
import io.gramme.node.store.causality.WriteGuards;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Applies patches to a coordinator's record, one after another, and builds the one record that contains them all. Its
 * dots count as issued only once that record is stored, so a caller may discard it.
 *
 * <p>A patch never adds its client's context to the record. The record would then cover entries that it does not hold,
 * and the merge would remove them everywhere.
 */
public final class DocumentEditor {
    /** The maximum number of fields and elements to which a patch may grow a document. */
    public static final int MAX_FIELDS = 4_096;

    /** The bound on counters and amounts. It leaves room for concurrent increments on 15 other nodes. */
    public static final long MAX_COUNTER_VALUE = 1L << 59;

    private final KeyRecord base;
    private final Document document;
    private final long actor;
    private final long nowMillis;
    private final boolean tracksSeen;
    private final long evictedUntilMillis;
    private long dotCounter;
    private long hlc;
    private int evictedReceiptCount;
    private @Nullable RecordMarks marks;
    /** The guards of the last patch. A patch with a condition has an editor of its own. */
    private @Nullable WriteGuards guards;

    private long keepsExpiredAfterMillis = Long.MAX_VALUE;
    /** Whether the last patch outlasted its own TTL while it waited. The next one must not inherit that expiry. */
    private boolean lastPatchExpired;

    /**
     * One patch, with the circumstances of its request.
     *
     * @param context limits what the patch removes, or {@code null} if it may remove whatever the record holds
     * @param tag identifies the patch across retries, or {@code null} if it is never retried
     * @param expiryMillis the expiry if the patch creates, replaces or renews the document, or 0 for never
     * @param maxBytes the size to which the patch may grow the document's JSON
     * @param maxFields the number of fields and elements to which the patch may grow the document
     * @param guards {@code null} below feature level 9
     */
    public record Edit(
            Patch patch,
            @Nullable CausalContext context,
            @Nullable PatchTag tag,
            long expiryMillis,
            int maxBytes,
            int maxFields,
            @Nullable WriteGuards guards) {
        /** Creates an edit without guards, within the ordinary limit on fields. */
        public Edit(
                Patch patch, @Nullable CausalContext context, @Nullable PatchTag tag, long expiryMillis, int maxBytes) {
            this(patch, context, tag, expiryMillis, maxBytes, MAX_FIELDS, null);
        }
    }

    /** The result of one patch. */
    public sealed interface Result {}

    /** @param dot the dot of the patch's receipt */
    public record Applied(Dot dot) implements Result {}

    /** The record already contains the patch. */
    public record Duplicate(Dot dot) implements Result {}

    /** The patch changed nothing. */
    public record Refused(Reason reason, String detail) implements Result {}

    public enum Reason {
        WRONG_TYPE,
        COUNTER_OVERFLOW,
        TOO_LARGE,
        /** The sender has already sent a higher number. */
        OLD_SEQUENCE,
        /** A counter has changed since the context was read. */
        CONFLICT
    }

    /**
     * @param actor an actor whose dots, if it has issued any, the record covers completely
     * @param tracksSeen whether the cluster's feature level lets receipts and removals record what a patch had seen,
     *     and its digest
     */
    public DocumentEditor(KeyRecord base, long actor, long nowMillis, boolean tracksSeen) {
        this.base = base;
        this.document = new Document(base, nowMillis);
        this.actor = actor;
        this.nowMillis = nowMillis;
        this.dotCounter = base.context().maxCounter(actor);
        this.hlc = base.hlc();
        this.marks = base.marks();
        this.tracksSeen = tracksSeen;
        this.evictedUntilMillis = PatchReceipts.evictedUntilMillis(document.receipts);
    }

    /** The wall-clock time at which the patches are applied. */
    public long nowMillis() {
        return nowMillis;
    }

    /** The record before the patches. */
    public KeyRecord base() {
        return base;
    }

    /** The timestamp that the next patch must exceed. */
    public long timestampFloor() {
        return hlc;
    }

    /** Whether the record contains this patch. */
    public boolean containsPatch(@Nullable PatchTag tag, Patch patch) {
        if (tag == null) {
            return false;
        }
        long digest = digestOf(patch);
        return document.receipts.stream().anyMatch(receipt -> PatchReceipts.isFor(receipt, tag, digest));
    }

    /** Returns the fingerprint under which a record remembers a patch. */
    public static long fingerprintOf(PatchTag tag, Patch patch) {
        return tag.fingerprintWith(PatchDigest.of(patch));
    }

    private long digestOf(Patch patch) {
        return tracksSeen ? PatchDigest.of(patch) : 0;
    }

    /** Whether the record may contain a patch that can still be retried, but has evicted its receipt. */
    public boolean hasEvictedRecentReceipt() {
        return evictedUntilMillis != 0 && nowMillis < evictedUntilMillis + PatchReceipts.RETENTION_MILLIS;
    }

    /** Like {@link #hasEvictedRecentReceipt}, for a patch whose coordinator had seen the context. */
    public boolean hasEvictedReceiptAfter(CausalContext context) {
        return hasEvictedRecentReceipt() && evictedUntilMillis >= HybridClock.millis(context.hlc());
    }

    /** Applies a patch completely or not at all. */
    public Result apply(Edit edit, long timestamp) {
        if (timestamp <= hlc) {
            throw new IllegalArgumentException("timestamp " + timestamp + " not above " + hlc);
        }
        PatchTag tag = edit.tag();
        long digest = tag == null ? 0 : digestOf(edit.patch());
        Sibling existing = tag == null ? null : PatchReceipts.find(document, tag, digest);
        if (tag != null && existing != null) {
            return PatchReceipts.isFor(existing, tag, digest)
                    ? new Duplicate(existing.dot())
                    : new Refused(
                            Reason.OLD_SEQUENCE,
                            "the sender has already sent a higher number than " + tag.number()
                                    + "; a sender must have one patch in flight at a time, with rising numbers");
        }
        if (lastPatchExpired) {
            document.root.dropExpired(nowMillis);
        }
        lastPatchExpired = edit.expiryMillis() != 0 && edit.expiryMillis() <= nowMillis;
        Dot dot = new Dot(actor, dotCounter + 1);
        PatchEffect effect =
                new PatchEffect(document, edit, new PatchEffect.Origin(base.context(), dot, timestamp, nowMillis));
        Refused refused = effect.apply();
        if (refused != null) {
            return refused;
        }
        dotCounter = effect.lastCounter();
        hlc = timestamp;
        DocumentEntry removal = tracksSeen ? Removals.of(effect, edit, document.receipts) : null;
        if (removal != null) {
            document.removals.add(issueDot(removal));
        }
        Sibling receipt = Sibling.of(dot, timestamp, newReceipt(tag, edit.patch(), digest), nowMillis, 0);
        guards = edit.guards();
        if (guards != null) {
            marks = guards.marksAfter(Objects.requireNonNullElse(marks, RecordMarks.NONE), timestamp);
            if (edit.patch().renews()) {
                marks = marks.withRenewal(new RecordMarks.Renewal(timestamp, edit.expiryMillis()));
            }
            receipt = receipt.guarded(guards.mayHaveTwin(), 0);
        }
        PatchReceipts.add(document, receipt);
        return new Applied(dot);
    }

    private PatchReceipt newReceipt(@Nullable PatchTag tag, Patch patch, long digest) {
        if (tag == null) {
            return new PatchReceipt(null, 0, List.of());
        }
        int writes = patch.writeCount();
        List<Dot> seen = tracksSeen && writes > 0 ? Removals.newestWrites(document.receipts, null) : null;
        return new PatchReceipt(tag, writes, patch.increments(), seen, digest);
    }

    /** Gives an entry the next dot, and the timestamp of the last patch. */
    private Sibling issueDot(DocumentEntry entry) {
        return Sibling.of(new Dot(actor, ++dotCounter), hlc, entry, nowMillis, 0);
    }

    /**
     * Drops old receipts.
     *
     * @param readStartMillis the start of a read to which all owners responded, and whose result the record contains
     */
    public void dropOldReceipts(long readStartMillis) {
        document.receipts.removeIf(receipt -> base.context().covers(receipt.dot())
                && PatchReceipts.isOld(receipt, readStartMillis)
                && !document.doubledPatches.isDoubled(receipt));
    }

    /**
     * Keeps the expired entries that another owner may have renewed.
     *
     * @param readStartMillis as for {@link #dropOldReceipts}, or 0 if there was no such read
     */
    public void keepEntriesThatExpiredAfter(long readStartMillis) {
        keepsExpiredAfterMillis = readStartMillis;
    }

    /** Whether any patch was applied. */
    public boolean hasChanged() {
        return hlc != base.hlc();
    }

    /** The number of receipts that {@link #buildRecord} dropped although their patches may still be retried. */
    public int evictedReceiptCount() {
        return evictedReceiptCount;
    }

    /** Returns the record with all applied patches. */
    public KeyRecord buildRecord() {
        if (!hasChanged()) {
            return base;
        }
        evictReceipts();
        List<Sibling> siblings = document.fieldEntries();
        long lastCounter = document.convertedRegisterCounts.isEmpty() ? dotCounter : storePlainValues(siblings);
        document.expired.addRetained(siblings, base, keepsExpiredAfterMillis);
        siblings.addAll(neededResets(siblings));
        document.hiddenEntries.values().forEach(siblings::addAll);
        siblings.addAll(document.receipts);
        siblings.addAll(document.nonDocuments);
        siblings.addAll(Removals.selectRetained(document, document.receipts));
        siblings.sort(Comparator.comparing(Sibling::dot));
        CausalContext ownContext = CausalContext.through(new Dot(actor, lastCounter), hlc);
        long basisHlc = guards == null ? 0 : guards.basisIn(base, nowMillis);
        if (basisHlc != 0) {
            siblings.replaceAll(
                    entry -> entry.content().tombstone() || base.context().covers(entry.dot())
                            ? entry
                            : entry.guarded(false, basisHlc));
        }
        return new KeyRecord(
                base.context().union(ownContext), siblings, SiblingsMode.KEEP, base.retiredRequests(), null, marks);
    }

    /** Owners learn of a request from the records that they store, so no receipt is evicted before it was in one. */
    private void evictReceipts() {
        if (guards == null || marks == null) {
            evictedReceiptCount += PatchReceipts.evictBeyondBounds(document, actor, this::issueDot);
        } else {
            marks = marks.withForgotten(
                    PatchReceipts.evictWithoutTwin(document, guards.retention().maxRequests(), base.hlc()));
        }
    }

    /**
     * Gives the remaining registers of a plain value their own dots, and returns the last dot's counter. A value that
     * was not renewed and has lost no register is kept instead, because new dots would restore the fields that another
     * owner has removed.
     */
    private long storePlainValues(List<Sibling> entries) {
        document.convertedRegisterCounts.forEach((dot, registerCount) -> {
            Sibling plain = Objects.requireNonNull(base.sibling(dot));
            if (entries.stream()
                            .filter(candidate -> candidate.dot().equals(dot))
                            .filter(candidate -> candidate.content().expiryMillis()
                                    == plain.content().expiryMillis())
                            .count()
                    == registerCount) {
                entries.removeIf(register -> register.dot().equals(dot));
                entries.add(plain);
            }
        });
        long lastCounter = dotCounter;
        for (int i = 0; i < entries.size(); i++) {
            Sibling entry = entries.get(i);
            if (entry.entry() != null && document.convertedRegisterCounts.containsKey(entry.dot())) {
                // It keeps its timestamp, so that it loses against any concurrent patch.
                Dot dot = new Dot(actor, ++lastCounter);
                entries.set(i, new Sibling(dot, entry.hlc(), entry.content(), null, List.of(), entry.entry()));
            }
        }
        return lastCounter;
    }

    /** This actor's own series cannot have later versions elsewhere, so their resets are dropped with their shares. */
    private List<Sibling> neededResets(List<Sibling> entries) {
        if (document.resets.isEmpty()) {
            return List.of();
        }
        Set<Dot> seriesWithShares = new HashSet<>();
        for (Sibling sibling : entries) {
            if (sibling.entry() instanceof Share share) {
                seriesWithShares.add(Document.seriesOf(sibling, share));
            }
        }
        List<Sibling> needed = new ArrayList<>(document.resets.values());
        needed.removeIf(reset -> {
            Dot series = Document.resetOf(reset).series();
            return series.actor() == actor && !seriesWithShares.contains(series);
        });
        return needed;
    }
}
