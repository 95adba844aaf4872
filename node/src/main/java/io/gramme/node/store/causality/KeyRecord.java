package io.gramme.node.store.causality;

import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * One replica's state for a key, written (V, D): a causal context V and the current siblings D, each with an explicit
 * dot. V covers every dot and alias in D. Immutable.
 *
 * @param context V
 * @param siblings D, in ascending order of dot, including tombstones
 * @param mode how concurrent writes are handled
 * @param retiredRequests superseded writes that had a request id, newest first
 * @param strong the ballot, fence and receipts of a strong key; {@code null} for any other key
 * @param marks {@code null} for a strong key, and for a record that was last written below feature level 9
 */
public record KeyRecord(
        CausalContext context,
        List<Sibling> siblings,
        SiblingsMode mode,
        List<RetiredRequest> retiredRequests,
        @Nullable StrongState strong,
        @Nullable RecordMarks marks) {
    /** The maximum number of retired requests in a record, apart from those that may have a twin. */
    public static final int MAX_RETIRED = 16;

    /** The maximum number of retired requests in a record without marks. */
    public static final int MAX_RETIRED_WITHOUT_MARKS = 8;

    /** A document with at most this many shares, resets and receipts is not folded. */
    public static final int MAX_UNFOLDED_ENTRIES = 32;

    /** Copies the lists unless they are already immutable. */
    public KeyRecord {
        siblings = List.copyOf(siblings);
        retiredRequests = List.copyOf(retiredRequests);
    }

    /** A record without marks, of a key that is not strong. */
    public KeyRecord(
            CausalContext context, List<Sibling> siblings, SiblingsMode mode, List<RetiredRequest> retiredRequests) {
        this(context, siblings, mode, retiredRequests, null, null);
    }

    /** Returns this record with other versions. */
    public KeyRecord with(CausalContext newContext, List<Sibling> newSiblings) {
        return new KeyRecord(newContext, newSiblings, mode, retiredRequests, strong, marks);
    }

    /** Returns this record without its tombstones and expired values, as the base of a write that supersedes them. */
    public KeyRecord withoutDeadVersions(long nowMillis) {
        RetiredRequests retired = new RetiredRequests().addAll(retiredRequests);
        siblings.stream()
                .filter(sibling -> !sibling.content().isLiveAt(nowMillis))
                .forEach(retired::add);
        RetiredRequests.Retained retained = retired.retain(marks);
        return new KeyRecord(context, liveAt(nowMillis).siblings(), mode, retained.requests(), null, retained.marks());
    }

    /** The record of a key that has never been seen. */
    public static KeyRecord empty(SiblingsMode mode) {
        return new KeyRecord(CausalContext.EMPTY, List.of(), mode, List.of());
    }

    /** The highest timestamp of the writes that V covers. */
    public long hlc() {
        return context.hlc();
    }

    /**
     * Joins two replicas' records. The merge is commutative and idempotent, and depends on neither clocks nor settings.
     * It is associative, except where it drops a version for its request id or its {@link Sibling#basisHlc}. The order
     * of merges can then decide which requests are remembered, and which versions the dropped one has replaced; replicas
     * still converge. It returns one of its arguments if that already equals the result.
     */
    public static KeyRecord merge(KeyRecord first, KeyRecord second) {
        return RecordMerge.merge(first, second).record();
    }

    /** Like {@link #merge}, but also counts versions discarded by LWW and dots that identified two values. */
    public static Merged mergeWithCounts(KeyRecord first, KeyRecord second) {
        return RecordMerge.merge(first, second);
    }

    /**
     * The result of a merge, with counts for metrics.
     *
     * @param record the merged record
     * @param discarded the concurrent versions that LWW discarded in this merge
     * @param duplicateDots the dots under which the two sides held different writes; above 0, a dot was issued twice
     *     and the caller should raise an alarm
     */
    public record Merged(KeyRecord record, int discarded, int duplicateDots) {}

    /** Whether both records have the same versions, context and mode, so that no repair is needed. */
    public boolean hasSameVersions(KeyRecord other) {
        if (siblings.size() != other.siblings.size() || mode != other.mode || !context.hasSameDots(other.context)) {
            return false;
        }
        if (strong != null && StrongState.compare(this, other) != 0) {
            return false;
        }
        for (int i = 0; i < siblings.size(); i++) {
            if (!siblings.get(i).dot().equals(other.siblings.get(i).dot())
                    || siblings.get(i).revision() != other.siblings.get(i).revision()) {
                return false;
            }
        }
        return true;
    }

    /** The sibling with that dot or alias. */
    public @Nullable Sibling sibling(Dot dotOrAlias) {
        for (int i = 0; i < siblings.size(); i++) {
            if (siblings.get(i).hasDotOrAlias(dotOrAlias)) {
                return siblings.get(i);
            }
        }
        return null;
    }

    /** The dot of the live or retired write with this request tag, if any. A retry reuses it. */
    public @Nullable Dot findDot(RequestTag request) {
        for (int i = 0; i < siblings.size(); i++) {
            if (request.equals(siblings.get(i).request())) {
                return siblings.get(i).dot();
            }
        }
        for (int i = 0; i < retiredRequests.size(); i++) {
            if (retiredRequests.get(i).isFor(request)) {
                return retiredRequests.get(i).dot();
            }
        }
        return null;
    }

    /** Whether any version is an entry of a document. */
    public boolean isDocument() {
        for (int i = 0; i < siblings.size(); i++) {
            if (siblings.get(i).entry() != null) {
                return true;
            }
        }
        return false;
    }

    /** Whether this is a document with enough metadata to be examined for folding, or with a doubled patch. */
    public boolean mayNeedFolding() {
        int count = 0;
        for (int i = 0; i < siblings.size(); i++) {
            DocumentEntry entry = siblings.get(i).entry();
            count += entry instanceof DocumentEntry.Share
                            || entry instanceof DocumentEntry.Reset
                            || entry instanceof DocumentEntry.PatchReceipt
                    ? 1
                    : 0;
        }
        return count > MAX_UNFOLDED_ENTRIES || (count > 1 && hasDoubledPatch());
    }

    /** Whether two receipts belong to one patch that wrote fields or elements. */
    private boolean hasDoubledPatch() {
        List<DocumentEntry.PatchTag> tags = new ArrayList<>(0);
        for (int i = 0; i < siblings.size(); i++) {
            if (siblings.get(i).entry() instanceof DocumentEntry.PatchReceipt receipt
                    && receipt.tag() != null
                    && receipt.writes() > 0) {
                if (tags.contains(receipt.tag())) {
                    return true;
                }
                tags.add(receipt.tag());
            }
        }
        return false;
    }

    /** The total size of the siblings' values. */
    public long valueBytes() {
        long bytes = 0;
        for (Sibling sibling : siblings) {
            bytes += sibling.content().value().length();
        }
        return bytes;
    }

    /** Whether no version holds a value, expired or not. */
    public boolean hasOnlyTombstones() {
        for (int i = 0; i < siblings.size(); i++) {
            if (!siblings.get(i).content().tombstone()) {
                return false;
            }
        }
        return true;
    }

    /** Whether any version is a tombstone. */
    public boolean hasTombstone() {
        for (int i = 0; i < siblings.size(); i++) {
            if (siblings.get(i).content().tombstone()) {
                return true;
            }
        }
        return false;
    }

    /**
     * Empties the selected values that have a TTL. The result has the same versions and version hash.
     *
     * @return {@code null} if there is nothing to empty
     */
    public @Nullable KeyRecord withEmptiedValues(Predicate<Sibling> selected) {
        List<Sibling> result = new ArrayList<>(siblings.size());
        boolean changed = false;
        for (Sibling sibling : siblings) {
            boolean shouldEmpty = isEmptiable(sibling) && selected.test(sibling);
            result.add(shouldEmpty ? sibling.asEmptied() : sibling);
            changed |= shouldEmpty;
        }
        return changed ? with(context, result) : null;
    }

    /** Whether any version is an emptied value. */
    public boolean hasEmptiedValue() {
        for (int i = 0; i < siblings.size(); i++) {
            if (siblings.get(i).content().emptied()) {
                return true;
            }
        }
        return false;
    }

    /** Whether any value has a TTL and has not been emptied. */
    public boolean canBeEmptied() {
        return siblings.stream().anyMatch(KeyRecord::isEmptiable);
    }

    private static boolean isEmptiable(Sibling sibling) {
        return sibling.content().expiryMillis() != 0 && !sibling.content().emptied() && sibling.entry() == null;
    }

    /**
     * The reader's view of the record. Tombstones and expired versions are hidden, but the context still covers them.
     *
     * @param nowMillis the wall clock
     */
    public LiveView liveAt(long nowMillis) {
        List<Sibling> live = siblings;
        for (int i = 0; i < siblings.size(); i++) {
            if (!siblings.get(i).content().isLiveAt(nowMillis)) {
                live = siblings.stream()
                        .filter(sibling -> sibling.content().isLiveAt(nowMillis))
                        .toList();
                break;
            }
        }
        return new LiveView(live, context);
    }

    /**
     * Like {@link #liveAt(long)}, but applies the bucket's setting. In an LWW bucket only the version with the highest
     * (timestamp, dot) is visible, even if the record holds siblings from before the setting reached all nodes.
     */
    public LiveView liveAt(long nowMillis, SiblingsMode bucketMode) {
        if (bucketMode == SiblingsMode.KEEP || siblings.size() < 2) {
            return liveAt(nowMillis);
        }
        Sibling newest = siblings.stream().max(Sibling::byTimestamp).orElseThrow();
        return new LiveView(newest.content().isLiveAt(nowMillis) ? List.of(newest) : List.of(), context);
    }

    /**
     * The 64-bit hash of V and the dots of D, which is equal on all replicas that hold the same versions. It excludes
     * values, expiry times and timestamps, but includes the revisions of a document's entries and the position of a
     * strong key.
     *
     * @param treeKey the cluster's hash key, fixed at bootstrap
     */
    public long versionHash(SipHash treeKey) {
        SipHash.Stream hash = treeKey.stream();
        VersionVector vector = context.vector();
        hash.add(vector.size());
        for (int i = 0; i < vector.size(); i++) {
            hash.add(vector.actorAt(i)).add(vector.counterAt(i));
        }
        List<Dot> isolated = context.isolated();
        hash.add(isolated.size());
        for (int i = 0; i < isolated.size(); i++) {
            hash.add(isolated.get(i).actor()).add(isolated.get(i).counter());
        }
        LiveView.addDots(hash, siblings);
        for (int i = 0; i < siblings.size(); i++) {
            if (siblings.get(i).revision() != 0) {
                hash.add(i).add(siblings.get(i).revision());
            }
        }
        if (strong != null) {
            StrongBallot ballot = strong.ballot();
            hash.add(ballot.replicaSetsId())
                    .add(ballot.round())
                    .add(ballot.node())
                    .add(ballot.nonce())
                    .add(hlc());
        }
        return hash.finish();
    }

    /** The summary that the index stores for this record. */
    public HeaderValues headerValues(SipHash treeKey) {
        long maxHlc = 0;
        long firstExpiryMillis = 0;
        for (int i = 0; i < siblings.size(); i++) {
            Sibling sibling = siblings.get(i);
            maxHlc = Math.max(maxHlc, sibling.hlc());
            long expiryMillis = sibling.content().expiryMillis();
            if (expiryMillis > 0 && (firstExpiryMillis == 0 || expiryMillis < firstExpiryMillis)) {
                firstExpiryMillis = expiryMillis;
            }
        }
        return new HeaderValues(
                versionHash(treeKey), hasOnlyTombstones(), mode == SiblingsMode.LWW, maxHlc, firstExpiryMillis);
    }

    /**
     * Removes actors that have no live dot from the version vector. This is safe only under the conditions for a purge,
     * with the removed part recorded in every owner's purge ledger.
     *
     * @return the trimmed record and the removed context, or {@code null} if no actor can be removed. The removed
     *     context has this record's timestamp, by which an older copy on a restored disk is recognised
     */
    public @Nullable Trimmed trimmed() {
        VersionVector vector = context.vector();
        boolean[] removed = new boolean[vector.size()];
        boolean[] retained = new boolean[vector.size()];
        int removedCount = 0;
        for (int i = 0; i < removed.length; i++) {
            removed[i] = !hasLiveDotOf(vector.actorAt(i)) && !hasIsolatedDotOf(vector.actorAt(i));
            retained[i] = !removed[i];
            removedCount += removed[i] ? 1 : 0;
        }
        if (removedCount == 0) {
            return null;
        }
        CausalContext trimmedContext = context.withVector(vector.without(removed));
        CausalContext removedContext = CausalContext.of(vector.without(retained), List.of(), context.hlc());
        return new Trimmed(with(trimmedContext, siblings), removedContext);
    }

    /** See {@link #trimmed()}. */
    public record Trimmed(KeyRecord record, CausalContext removed) {}

    private boolean hasIsolatedDotOf(long actor) {
        return context.isolated().stream().anyMatch(dot -> dot.actor() == actor);
    }

    boolean hasLiveDotOf(long actor) {
        for (Sibling sibling : siblings) {
            List<Dot> dots = new ArrayList<>(sibling.aliases());
            dots.add(sibling.dot());
            if (dots.stream().anyMatch(dot -> dot.actor() == actor)) {
                return true;
            }
        }
        return false;
    }
}
