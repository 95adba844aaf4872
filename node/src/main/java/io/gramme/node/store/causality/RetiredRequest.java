package io.gramme.node.store.causality;

/**
 * A superseded write that had a request id. The record remembers it so that a late retry is acknowledged without
 * resurrecting the value. The tag and the dot are held as plain numbers, because every lookup decodes up to eight
 * retired requests.
 *
 * @param hlc the write's timestamp
 */
public record RetiredRequest(long idHigh, long idLow, long valueHash, long hlc, long actor, long counter) {
    /**
     * @param request the request id and value hash
     * @param dot the smallest dot under which the write was dropped
     */
    public RetiredRequest(RequestTag request, long hlc, Dot dot) {
        this(request.id().high(), request.id().low(), request.valueHash(), hlc, dot.actor(), dot.counter());
    }

    public RequestTag request() {
        return new RequestTag(new RequestId(idHigh, idLow), valueHash);
    }

    public Dot dot() {
        return new Dot(actor, counter);
    }

    boolean isFor(RequestTag request) {
        return idLow == request.id().low() && idHigh == request.id().high() && valueHash == request.valueHash();
    }

    boolean hasSameTag(RetiredRequest other) {
        return idLow == other.idLow && idHigh == other.idHigh && valueHash == other.valueHash;
    }

    /** Orders newest first, by timestamp and then by dot. */
    static int newestFirst(RetiredRequest first, RetiredRequest second) {
        int byTimestamp = Long.compare(second.hlc, first.hlc);
        return byTimestamp != 0 ? byTimestamp : byDot(second, first);
    }

    /** Orders like {@link Dot#compareTo}. */
    static int byDot(RetiredRequest left, RetiredRequest right) {
        int byActor = Long.compareUnsigned(left.actor, right.actor);
        return byActor != 0 ? byActor : Long.compare(left.counter, right.counter);
    }

    static RetiredRequest of(Sibling sibling, RequestTag request) {
        return new RetiredRequest(request, sibling.hlc(), sibling.dot());
    }
}
