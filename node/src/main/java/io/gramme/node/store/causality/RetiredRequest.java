package io.gramme.node.store.causality;

import org.jspecify.annotations.Nullable;

/**
 * A superseded write that had a request id. The record remembers it so that a late retry is acknowledged without
 * resurrecting the value, and so that a merge drops its <em>twin</em>: another attempt that got its own dot.
 *
 * @param fingerprint the {@link RequestTag#fingerprint}
 * @param hlc the write's timestamp
 * @param dot the smallest dot under which the write was dropped
 * @param mayHaveTwin see {@link Sibling#mayHaveTwin}
 * @param request the whole tag, which only records without {@link RecordMarks} store
 */
public record RetiredRequest(
        long fingerprint,
        long hlc,
        Dot dot,
        boolean mayHaveTwin,
        @Nullable RequestTag request) {
    /** Creates an entry of a record without marks. */
    public RetiredRequest(RequestTag request, long hlc, Dot dot) {
        this(request.fingerprint(), hlc, dot, false, request);
    }

    static RetiredRequest of(Sibling sibling, RequestTag request) {
        return new RetiredRequest(request.fingerprint(), sibling.hlc(), sibling.dot(), sibling.mayHaveTwin(), request);
    }

    boolean isFor(RequestTag other) {
        return fingerprint == other.fingerprint();
    }

    /** Combines the entries of two attempts of one write. */
    RetiredRequest combineWith(RetiredRequest other) {
        RetiredRequest smaller = other.dot.compareTo(dot) < 0 ? other : this;
        return mayHaveTwin == other.mayHaveTwin
                ? smaller
                : new RetiredRequest(fingerprint, smaller.hlc, smaller.dot, true, smaller.request);
    }

    RetiredRequest withoutTag() {
        return request == null ? this : new RetiredRequest(fingerprint, hlc, dot, mayHaveTwin, null);
    }

    /** Orders newest first, by timestamp and then by dot. */
    static int newestFirst(RetiredRequest first, RetiredRequest second) {
        int byTimestamp = Long.compare(second.hlc, first.hlc);
        return byTimestamp != 0 ? byTimestamp : second.dot.compareTo(first.dot);
    }
}
