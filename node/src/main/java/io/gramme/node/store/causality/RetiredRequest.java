package io.gramme.node.store.causality;

/**
 * A superseded write that had a request id. The record remembers it so that a late retry is acknowledged without
 * resurrecting the value.
 *
 * @param request the request id and value hash
 * @param hlc the write's timestamp
 * @param dot the smallest dot under which the write was dropped
 */
public record RetiredRequest(RequestTag request, long hlc, Dot dot) {
    /** Orders newest first, by timestamp and then by dot. */
    static int newestFirst(RetiredRequest one, RetiredRequest other) {
        int byStamp = Long.compare(other.hlc, one.hlc);
        return byStamp != 0 ? byStamp : other.dot.compareTo(one.dot);
    }

    static RetiredRequest of(Sibling sibling, RequestTag request) {
        return new RetiredRequest(request, sibling.hlc(), sibling.dot());
    }
}
