package io.gramme.node.base.metrics;

/** Metrics of read and write coordination. */
public interface CoordinatorMetrics {
    /** Records nothing. */
    CoordinatorMetrics NONE = new CoordinatorMetrics() {};

    /**
     * A request has completed, successfully or not.
     *
     * @param nanos its total duration on the monotonic clock
     */
    default void finished(Operation operation, Result result, long nanos) {}

    /** A request did not reach its quorum. */
    default void quorumMissed(Operation operation, MissReason reason) {}

    /** A read returned this many siblings; 0 for a tombstone or a missing key. */
    default void siblings(int count) {}

    /** A read sent the merged record to this many stale replicas. */
    default void readRepaired(int replicas) {}

    /**
     * A read's response was compared with its late replies.
     *
     * @param ageMillis the age of the oldest version that a superseded response lacked
     */
    default void compared(Comparison result, long ageMillis) {}

    /** A request was forwarded to an owner, because this node does not own the key. */
    default void forwarded() {}

    /** A fallback coordinated a request, because no owner was reachable. */
    default void coordinatedByFallback() {}

    /** A replica request encountered a different epoch. */
    default void staleRing() {}

    /**
     * A retry created no new version, because the record already had its request id.
     *
     * @param live whether the original version still exists, rather than having been overwritten
     */
    default void retried(boolean live) {}

    /** Incoming data revealed that this node had lost state for a key, so its actor marker was invalidated. */
    default void markerInvalidated() {}

    /** A last-writer-wins record dropped a concurrent version. */
    default void concurrentVersionDropped() {}

    default DocumentMetrics documents() {
        return DocumentMetrics.NONE;
    }

    default FeedMetrics feeds() {
        return FeedMetrics.NONE;
    }

    default StrongMetrics strong() {
        return StrongMetrics.NONE;
    }

    /** The requested operation. */
    enum Operation implements Label {
        GET("get"),
        PUT("put"),
        DELETE("delete"),
        RANGE("range"),
        STRONG_GET("strong_get"),
        STRONG_WRITE("strong_write"),
        LOCK("lock"),
        PATCH("patch"),
        FEED("feed"),
        FIND("find");

        private final String text;

        Operation(String text) {
            this.text = text;
        }

        @Override
        public String text() {
            return text;
        }
    }

    /** The result of a request. */
    enum Result implements Label {
        OK("ok"),
        NOT_FOUND("not_found"),
        CONFLICT("conflict"),
        QUORUM_FAILED("quorum_failed"),
        TIMED_OUT("timed_out"),
        OVERLOADED("overloaded"),
        REFUSED("refused");

        private final String text;

        Result(String text) {
            this.text = text;
        }

        @Override
        public String text() {
            return text;
        }
    }

    /** How a read's response compares with the replies of all owners. */
    enum Comparison implements Label {
        CURRENT("current"),
        SUPERSEDED("superseded"),
        /** No reply had a newer version, but an owner did not reply. */
        INCOMPLETE("incomplete");

        private final String text;

        Comparison(String text) {
            this.text = text;
        }

        @Override
        public String text() {
            return text;
        }
    }

    /** The reason for missing a quorum. */
    enum MissReason implements Label {
        NOT_ENOUGH_REPLICAS("not_enough_replicas"),
        QUORUM_FAILED("quorum_failed"),
        TIMEOUT("timeout"),
        PRIMARIES_UNAVAILABLE("primaries_unavailable"),
        STALE("stale");

        private final String text;

        MissReason(String text) {
            this.text = text;
        }

        @Override
        public String text() {
            return text;
        }
    }
}
