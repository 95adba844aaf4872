package io.gramme.node.store.document;

import io.gramme.node.store.causality.CausalContext;
import io.gramme.node.store.causality.DocumentEntry;
import io.gramme.node.store.causality.DocumentEntry.PatchReceipt;
import io.gramme.node.store.causality.DocumentEntry.PatchTag;
import io.gramme.node.store.causality.DocumentEntry.Share;
import io.gramme.node.store.causality.Dot;
import io.gramme.node.store.causality.KeyRecord;
import io.gramme.node.store.causality.Sibling;
import io.gramme.node.store.causality.SiblingsMode;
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
    /** The most fields and elements to which a patch may grow a document. */
    public static final int MAX_FIELDS = 4_096;

    /** The bound on counters and amounts. It leaves room for concurrent increments on 15 other nodes. */
    public static final long MAX_COUNT = 1L << 59;

    private final KeyRecord base;
    private final Document document;
    private final long actor;
    private final long nowMillis;
    private final boolean recordsSeen;
    private final long evictedUntilMillis;
    private long counter;
    private long hlc;
    private int evicted;
    /** Whether the last patch outlasted its own TTL while it waited. The next one must not inherit that expiry. */
    private boolean lastHasExpired;

    /**
     * One patch, with the circumstances of its request.
     *
     * @param context limits what the patch removes, or {@code null} if it may remove whatever the record holds
     * @param tag identifies the patch across retries, or {@code null} if it is never retried
     * @param expiryMillis the expiry if the patch creates or replaces the document, or 0 for never
     * @param maxBytes the size to which the patch may grow the document's JSON
     */
    public record Edit(
            Patch patch,
            @Nullable CausalContext context,
            @Nullable PatchTag tag,
            long expiryMillis,
            int maxBytes) {}

    /** The result of one patch. */
    public sealed interface Result {}

    /** @param dot the dot of the patch's receipt */
    public record Applied(Dot dot) implements Result {}

    /** The record already contains the patch. */
    public record Repeated(Dot dot) implements Result {}

    /** The patch changed nothing. */
    public record Refused(Obstacle obstacle, String detail) implements Result {}

    public enum Obstacle {
        WRONG_TYPE,
        COUNTER_OVERFLOW,
        TOO_LARGE,
        CONFLICT
    }

    /**
     * @param actor an actor whose dots, if it has issued any, the record covers completely
     * @param recordsSeen whether the cluster's feature level lets receipts and removals record what a patch had seen
     */
    public DocumentEditor(KeyRecord base, long actor, long nowMillis, boolean recordsSeen) {
        this.base = base;
        this.document = new Document(base, nowMillis);
        this.actor = actor;
        this.nowMillis = nowMillis;
        this.counter = base.context().greatestCounter(actor);
        this.hlc = base.hlc();
        this.recordsSeen = recordsSeen;
        this.evictedUntilMillis = PatchReceipts.evictedUntilMillis(document.receipts);
    }

    /** The timestamp that the next patch must exceed. */
    public long stampFloor() {
        return hlc;
    }

    /** Whether the record contains this patch. */
    public boolean knows(@Nullable PatchTag tag) {
        Sibling receipt = tag == null ? null : PatchReceipts.find(document, tag);
        return tag != null
                && receipt != null
                && tag.equals(PatchReceipts.of(receipt).tag());
    }

    /** Whether the record may contain a patch that can still be retried, but has evicted its receipt. */
    public boolean hasEvictedRecently() {
        return evictedUntilMillis != 0 && nowMillis < evictedUntilMillis + PatchReceipts.KEEP_MILLIS;
    }

    /** Applies a patch completely or not at all. */
    public Result apply(Edit edit, long stamp) {
        if (stamp <= hlc) {
            throw new IllegalArgumentException("timestamp " + stamp + " not above " + hlc);
        }
        PatchTag tag = edit.tag();
        Sibling known = tag == null ? null : PatchReceipts.find(document, tag);
        if (tag != null && known != null) {
            return tag.equals(PatchReceipts.of(known).tag())
                    ? new Repeated(known.dot())
                    : new Refused(
                            Obstacle.CONFLICT,
                            "the sender has already sent a higher number than " + tag.number()
                                    + "; a sender must have one patch in flight at a time, with rising numbers");
        }
        if (lastHasExpired) {
            document.root.dropExpired(nowMillis);
        }
        lastHasExpired = edit.expiryMillis() != 0 && edit.expiryMillis() <= nowMillis;
        Dot dot = new Dot(actor, counter + 1);
        PatchEffect effect =
                new PatchEffect(document, edit, new PatchEffect.Origin(base.context(), dot, stamp, nowMillis));
        Refused refused = effect.apply();
        if (refused != null) {
            return refused;
        }
        counter = effect.lastCounter();
        hlc = stamp;
        DocumentEntry removal = recordsSeen ? Removals.of(effect, edit, document.receipts) : null;
        if (removal != null) {
            document.removals.add(issue(removal));
        }
        PatchReceipts.add(document, Sibling.of(dot, stamp, receipt(tag, edit.patch()), nowMillis, 0));
        return new Applied(dot);
    }

    private PatchReceipt receipt(@Nullable PatchTag tag, Patch patch) {
        if (tag == null) {
            return new PatchReceipt(null, 0, List.of());
        }
        int writes = patch.writes();
        List<Dot> seen = recordsSeen && writes > 0 ? Removals.newestWrites(document.receipts, null) : null;
        return new PatchReceipt(tag, writes, patch.increments(), seen);
    }

    /** Gives an entry the next dot, and the timestamp of the last patch. */
    private Sibling issue(DocumentEntry entry) {
        return Sibling.of(new Dot(actor, ++counter), hlc, entry, nowMillis, 0);
    }

    /**
     * Drops old receipts.
     *
     * @param readMillis the start of a read to which all owners responded, and whose result the record contains
     */
    public void dropOldReceipts(long readMillis) {
        document.receipts.removeIf(receipt -> base.context().covers(receipt.dot())
                && PatchReceipts.isOld(receipt, readMillis)
                && !document.doubled.isDoubled(receipt));
    }

    /** Whether any patch was applied. */
    public boolean hasChanged() {
        return hlc != base.hlc();
    }

    /** The number of receipts that {@link #record} dropped although their patches may still be retried. */
    public int evicted() {
        return evicted;
    }

    /** Returns the record with all applied patches. */
    public KeyRecord record() {
        if (!hasChanged()) {
            return base;
        }
        evicted += PatchReceipts.evict(document, actor, this::issue);
        List<Sibling> siblings = document.fieldEntries();
        long last = document.converted.isEmpty() ? counter : storePlainValues(siblings);
        siblings.addAll(neededResets(siblings));
        document.hidden.values().forEach(siblings::addAll);
        siblings.addAll(document.receipts);
        siblings.addAll(document.foreign);
        siblings.addAll(Removals.needed(document, document.receipts));
        siblings.sort(Comparator.comparing(Sibling::dot));
        CausalContext own = CausalContext.through(new Dot(actor, last), hlc);
        return new KeyRecord(base.context().union(own), siblings, SiblingsMode.KEEP, base.retired());
    }

    /**
     * Gives the remaining registers of a plain value their own dots, and returns the last dot's counter. A value that has
     * lost no register is kept instead, because new dots would restore the fields that another owner has removed.
     */
    private long storePlainValues(List<Sibling> entries) {
        document.converted.forEach((dot, registers) -> {
            if (entries.stream().filter(each -> each.dot().equals(dot)).count() == registers) {
                entries.removeIf(each -> each.dot().equals(dot));
                entries.add(Objects.requireNonNull(base.sibling(dot)));
            }
        });
        long last = counter;
        for (int i = 0; i < entries.size(); i++) {
            Sibling each = entries.get(i);
            if (each.entry() != null && document.converted.containsKey(each.dot())) {
                // It keeps its timestamp, so that it loses against any concurrent patch.
                Dot dot = new Dot(actor, ++last);
                entries.set(i, new Sibling(dot, each.hlc(), each.content(), null, List.of(), each.entry()));
            }
        }
        return last;
    }

    /** This actor knows that its own series have no later versions, so their resets can go with their shares. */
    private List<Sibling> neededResets(List<Sibling> entries) {
        if (document.resets.isEmpty()) {
            return List.of();
        }
        Set<Dot> held = new HashSet<>();
        for (Sibling sibling : entries) {
            if (sibling.entry() instanceof Share share) {
                held.add(Document.seriesOf(sibling, share));
            }
        }
        List<Sibling> needed = new ArrayList<>(document.resets.values());
        needed.removeIf(reset -> {
            Dot series = Document.resetOf(reset).series();
            return series.actor() == actor && !held.contains(series);
        });
        return needed;
    }
}
