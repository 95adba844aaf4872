package io.gramme.node.store.causality;

import java.util.List;

/**
 * What a write leaves in its record so that its condition and its request id hold in later merges. Plain keys and
 * documents share these rules.
 *
 * @param needsValue whether a delete of the key can make its condition false
 * @param deletesAll whether it is a delete that overrides concurrent writes with such a condition
 * @param isFenced whether it is a conditional write that needs a majority
 * @param mayHaveTwin whether another attempt of it may have been applied on a node that this one cannot see
 */
public record WriteGuards(
        boolean needsValue, boolean deletesAll, boolean isFenced, boolean mayHaveTwin, Retention retention) {
    /**
     * The requests that a record may drop with this write.
     *
     * @param maxRequests how many of those without a twin it keeps
     * @param forgetUpToHlc those without a twin may be dropped up to this time
     * @param settleUpToHlc those that may have a twin may be dropped up to this time
     */
    public record Retention(int maxRequests, long forgetUpToHlc, long settleUpToHlc) {}

    /** Returns the {@link Sibling#basisHlc} of the values that the write adds to a record. */
    public long basisIn(KeyRecord base, long nowMillis) {
        List<Sibling> values = needsValue ? base.liveAt(nowMillis).siblings() : List.of();
        if (values.isEmpty()) {
            return 0;
        }
        // A value that has survived a delete is not subject to it.
        long basisHlc = RecordMarks.of(base).deletedHlc();
        for (Sibling value : values) {
            basisHlc = Math.max(basisHlc, value.basisHlc() != 0 ? value.basisHlc() : value.receivedHlc());
        }
        return basisHlc;
    }

    /** Returns a record's marks after the write has received its timestamp. */
    public RecordMarks marksAfter(RecordMarks before, long hlc) {
        return !deletesAll && !isFenced
                ? before
                : new RecordMarks(
                        deletesAll ? hlc : before.deletedHlc(),
                        isFenced ? hlc : before.fencedHlc(),
                        before.contestedHlc(),
                        before.forgottenHlc(),
                        before.settledHlc(),
                        before.renewal());
    }
}
