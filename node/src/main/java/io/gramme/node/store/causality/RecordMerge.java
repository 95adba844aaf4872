package io.gramme.node.store.causality;

import io.gramme.node.store.causality.KeyRecord.Merged;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The record merge that every path uses. For a strong key, see {@link StrongState}. For others it has three steps:
 *
 * <ol>
 *   <li>A version survives if both sides hold it, or if the other side's context covers neither its dot nor an alias. A
 *       version that a side covers but does not hold was overwritten there. A conditional write also yields to a
 *       delete on the other side ({@link Sibling#basisHlc}). If one side has emptied a version, it
 *       stays emptied. Of a document's entry, the higher revision and the later renewal stay, and an entry that a renewal has missed gets its expiry.
 *   <li>In keep mode, versions with equal request tags collapse into the one with the smallest dot. A tagged write that
 *       was superseded on either side is dropped under all of its dots.
 *   <li>In LWW mode, only the survivor with the highest (timestamp, dot) remains. Tags are ignored, so that the
 *       remaining version is always the highest that the context covers.
 * </ol>
 *
 * <p>Two non-empty records never merge into an empty one. If different modes or a forgotten retired request would cause
 * that, the version with the highest timestamp is kept.
 */
final class RecordMerge {
    private final KeyRecord first;
    private final KeyRecord second;
    private final List<Sibling> survivors = new ArrayList<>();
    private @Nullable RetiredRequests retired;
    private int duplicateDots;

    private RecordMerge(KeyRecord first, KeyRecord second) {
        this.first = first;
        this.second = second;
    }

    @SuppressWarnings("ReferenceEquality") // only a shortcut: the values are equal too
    static Merged merge(KeyRecord first, KeyRecord second) {
        if (first.strong() != null || second.strong() != null) {
            return new Merged(StrongState.higher(first, second), 0, 0);
        }
        return first == second ? new Merged(first, 0, 0) : new RecordMerge(first, second).join();
    }

    private Merged join() {
        SiblingsMode mode = first.mode().merge(second.mode());
        CausalContext context = first.context().union(second.context());
        collectSurvivors();
        RecordMarks marks = RecordMarks.merge(first, second);
        if (retired != null
                || !Objects.equals(first.marks(), second.marks())
                || !first.retiredRequests().equals(second.retiredRequests())) {
            retired().addAll(first.retiredRequests()).addAll(second.retiredRequests());
        }
        if (mode == SiblingsMode.KEEP) {
            mergeRetries(first.retiredRequests());
        }
        keepNewestIfNoneSurvive();
        int discarded = mode == SiblingsMode.LWW ? keepOnlyNewest() : 0;
        RetiredRequests.Retained retained =
                retired == null ? new RetiredRequests.Retained(first.retiredRequests(), marks) : retired.retain(marks);
        return new Merged(
                buildResult(new MergedFields(context, mode, retained.requests(), retained.marks())),
                discarded,
                duplicateDots);
    }

    private record MergedFields(
            CausalContext context,
            SiblingsMode mode,
            List<RetiredRequest> retired,
            @Nullable RecordMarks marks) {}

    /** Avoids a copy if one side already equals the result. */
    private KeyRecord buildResult(MergedFields fields) {
        if (equalsResult(first, fields)) {
            return first;
        }
        return equalsResult(second, fields)
                ? second
                : new KeyRecord(fields.context, survivors, fields.mode, fields.retired, null, fields.marks);
    }

    @SuppressWarnings("ReferenceEquality") // avoids a copy only if the side holds the identical objects
    private boolean equalsResult(KeyRecord side, MergedFields fields) {
        if (side.context() != fields.context && !side.context().equals(fields.context)) {
            return false;
        }
        if (side.mode() != fields.mode || side.siblings().size() != survivors.size()) {
            return false;
        }
        for (int i = 0; i < survivors.size(); i++) {
            if (side.siblings().get(i) != survivors.get(i)) {
                return false;
            }
        }
        return side.retiredRequests().equals(fields.retired) && Objects.equals(side.marks(), fields.marks);
    }

    /** Step 1. Both inputs and the result are in ascending order of dot. */
    private void collectSurvivors() {
        List<Sibling> firstSiblings = first.siblings();
        List<Sibling> secondSiblings = second.siblings();
        int i = 0;
        int j = 0;
        while (i < firstSiblings.size() || j < secondSiblings.size()) {
            int order = i == firstSiblings.size()
                    ? 1
                    : j == secondSiblings.size()
                            ? -1
                            : firstSiblings
                                    .get(i)
                                    .dot()
                                    .compareTo(secondSiblings.get(j).dot());
            if (order == 0) {
                addShared(firstSiblings.get(i++), secondSiblings.get(j++));
            } else if (order < 0) {
                addUnlessSuperseded(firstSiblings.get(i++), first, second);
            } else {
                addUnlessSuperseded(secondSiblings.get(j++), second, first);
            }
        }
    }

    @SuppressWarnings("ReferenceEquality") // only a shortcut: the values are equal too
    private void addShared(Sibling firstSibling, Sibling secondSibling) {
        if (firstSibling == secondSibling) {
            survivors.add(firstSibling);
            return;
        }
        Sibling chosen = firstSibling;
        if (firstSibling.revision() != secondSibling.revision()) {
            chosen = firstSibling.revision() > secondSibling.revision() ? firstSibling : secondSibling;
        } else if (!firstSibling.isSameWrite(secondSibling)) {
            duplicateDots++;
            chosen = DuplicateDots.choose(firstSibling, secondSibling);
        } else if (secondSibling.content().emptied() && !firstSibling.content().emptied()) {
            chosen = secondSibling.collapse(firstSibling);
        } else if (!firstSibling.aliases().equals(secondSibling.aliases())) {
            chosen = firstSibling.collapse(secondSibling);
        }
        if (chosen.entry() == null && (isSuperseded(firstSibling, second) || isSuperseded(secondSibling, first))) {
            retire(chosen);
        } else {
            survivors.add(chosen.withRenewalOf(firstSibling).withRenewalOf(secondSibling));
        }
    }

    private void addUnlessSuperseded(Sibling sibling, KeyRecord side, KeyRecord otherSide) {
        // An entry has no aliases, so the other side need not be searched for it.
        boolean superseded =
                sibling.entry() != null ? otherSide.context().covers(sibling.dot()) : isSuperseded(sibling, otherSide);
        if (superseded || sibling.isOverriddenBy(RecordMarks.of(otherSide))) {
            retire(sibling);
        } else {
            survivors.add(RecordMarks.of(otherSide).renewConcurrent(sibling, RecordMarks.of(side)));
        }
    }

    private static boolean isSuperseded(Sibling sibling, KeyRecord otherSide) {
        if (isDropped(sibling.dot(), otherSide)) {
            return true;
        }
        List<Dot> aliases = sibling.aliases();
        for (int i = 0; i < aliases.size(); i++) {
            if (isDropped(aliases.get(i), otherSide)) {
                return true;
            }
        }
        return false;
    }

    private static boolean isDropped(Dot dot, KeyRecord otherSide) {
        return otherSide.context().covers(dot) && otherSide.sibling(dot) == null;
    }

    private void retire(Sibling sibling) {
        if (sibling.request() != null) {
            retired().add(sibling);
        }
    }

    private RetiredRequests retired() {
        if (retired == null) {
            retired = new RetiredRequests();
        }
        return retired;
    }

    /** Step 2. Dropping a version adds its dot to the retired requests, which can only lower the remembered dot. */
    private void mergeRetries(List<RetiredRequest> sharedRetired) {
        if (retired == null && sharedRetired.isEmpty() && survivors.size() < 2) {
            return;
        }
        for (int i = 0; i < survivors.size(); i++) {
            RequestTag request = survivors.get(i).request();
            if (request == null) {
                continue;
            }
            if (retired == null ? isRetired(sharedRetired, request) : retired.contains(request)) {
                retired().addAll(sharedRetired).add(survivors.remove(i--));
            } else {
                collapseLaterCopies(i);
            }
        }
    }

    private static boolean isRetired(List<RetiredRequest> sharedRetired, RequestTag request) {
        for (int i = 0; i < sharedRetired.size(); i++) {
            if (sharedRetired.get(i).isFor(request)) {
                return true;
            }
        }
        return false;
    }

    private void collapseLaterCopies(int index) {
        for (int later = survivors.size() - 1; later > index; later--) {
            Sibling sibling = survivors.get(index);
            if (Objects.equals(survivors.get(later).request(), sibling.request())) {
                survivors.set(index, sibling.collapse(survivors.remove(later)));
            }
        }
    }

    private void keepNewestIfNoneSurvive() {
        if (!survivors.isEmpty()
                || first.siblings().isEmpty()
                || second.siblings().isEmpty()) {
            return;
        }
        Sibling firstSibling =
                first.siblings().stream().max(Sibling::byTimestamp).orElseThrow();
        Sibling secondSibling =
                second.siblings().stream().max(Sibling::byTimestamp).orElseThrow();
        survivors.add(Sibling.byTimestamp(firstSibling, secondSibling) >= 0 ? firstSibling : secondSibling);
    }

    /** Step 3; returns how many were dropped. */
    @SuppressWarnings("ReferenceEquality") // skips exactly that element of the list
    private int keepOnlyNewest() {
        int dropped = survivors.size() - 1;
        if (dropped < 1) {
            return 0;
        }
        Sibling newest = survivors.stream().max(Sibling::byTimestamp).orElseThrow();
        if (retired == null) {
            retired().addAll(first.retiredRequests());
        }
        for (Sibling sibling : survivors) {
            if (sibling != newest) {
                retire(sibling);
            }
        }
        survivors.clear();
        survivors.add(newest);
        return dropped;
    }
}
