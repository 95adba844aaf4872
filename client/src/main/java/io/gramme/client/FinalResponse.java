package io.gramme.client;

import io.gramme.client.transport.RawAnswer;
import java.net.URI;
import org.jspecify.annotations.Nullable;

/**
 * The response that completed a request.
 *
 * @param earlierOutcome the possible effect of the other attempts
 * @param node the node that responded
 * @param path the path of the request
 * @param isRepeat whether the attempt that it responds to was sent in the call's repeat form
 */
record FinalResponse(RawAnswer raw, Outcome earlierOutcome, URI node, String path, boolean isRepeat) {
    private static final String STRONG_UNSUPPORTED = "the node does not support strong keys or locks, which need "
            + "release 0.4.0 or later; upgrade the cluster, and check that the endpoint is a node's data port";
    private static final String COLLECTIONS_UNSUPPORTED =
            "the node does not support collections, clear or count, which need "
                    + "release 0.4.0 or later; upgrade the cluster, and check that the endpoint is a node's data port";

    private static final String FEEDS_UNSUPPORTED = "the node does not support change feeds, which need "
            + "release 0.4.0 or later; upgrade the cluster, and check that the endpoint is a node's data port";
    private static final String INDEXES_UNSUPPORTED = "the node does not support indexes, which need "
            + "release 0.5.0 or later; upgrade the cluster, and check that the endpoint is a node's data port";
    private static final String DOCUMENTS_UNSUPPORTED =
            "the node does not support documents, counters or sets, which need "
                    + "release 0.4.0 or later; upgrade the cluster";

    FinalResponse(RawAnswer raw, Outcome earlierOutcome, URI node, String path) {
        this(raw, earlierOutcome, node, path, false);
    }

    FinalResponse withEarlierOutcome(Outcome outcome) {
        return outcome == earlierOutcome ? this : new FinalResponse(raw, outcome, node, path, isRepeat);
    }

    /** Returns the possible effect of all attempts of a write, except for this one if it succeeded. */
    Outcome unconfirmedOutcome() {
        return raw.status() < 300 ? earlierOutcome : exception().outcome();
    }

    /** Returns the version of a strong key that the response names, or 0. */
    long version() {
        String text = raw.header("gramme-version");
        return text == null ? 0 : ValueDecoder.parseVersion(text);
    }

    /**
     * Returns the error that the response reports, also within a batch, or {@code null} for success and for a missing
     * key.
     */
    @Nullable
    GrammeException errorOrNull() {
        if (raw.status() == 200 && path.equals(Paths.BATCH)) {
            return BatchResults.firstError(this);
        }
        return raw.status() < 400 || isNotFound() ? null : exception();
    }

    /** Returns this response if it reports success, and throws its error otherwise. */
    FinalResponse requireSuccess() {
        if (raw.status() >= 300) {
            throw exception();
        }
        return this;
    }

    GrammeException exception() {
        GrammeException exception = ErrorMapper.exception(node, raw, earlierOutcome);
        boolean isStrong = path.startsWith(Paths.STRONG) || path.startsWith(Paths.LOCKS);
        boolean isNewRoute = isStrong
                || path.startsWith(Paths.ITEMS)
                || path.startsWith(Paths.CLEAR)
                || path.startsWith(Paths.COUNT);
        if (isNewRoute && exception.failure().type().equals("no-such-route")) {
            return new InvalidRequestException(
                    exception.failure().withDetail(isStrong ? STRONG_UNSUPPORTED : COLLECTIONS_UNSUPPORTED));
        }
        if (path.startsWith(Paths.CHANGES) && exception.failure().type().equals("no-such-route")) {
            return new InvalidRequestException(exception.failure().withDetail(FEEDS_UNSUPPORTED));
        }
        if ((path.startsWith(Paths.FIND) || path.startsWith(Paths.INDEXES))
                && exception.failure().type().equals("no-such-route")) {
            return new InvalidRequestException(exception.failure().withDetail(INDEXES_UNSUPPORTED));
        }
        // PATCH is the only method that the SDK sends and an older node refuses on this route.
        if (raw.status() == 405 && path.startsWith(Paths.KV)) {
            return new InvalidRequestException(exception.failure().withDetail(DOCUMENTS_UNSUPPORTED));
        }
        return exception;
    }

    /** Returns the failure of a read whose value is not of the expected kind, such as "a counter". */
    WrongTypeException wrongType(String expected) {
        String detail = "the value at " + path + " is not " + expected + "; read it as a document, or use another key";
        return new WrongTypeException(
                Failure.local("wrong-type", detail, Outcome.NONE, false).withNode(node));
    }

    /** Whether the response reports a missing key. A 404 from a proxy or from another port does not. */
    boolean isNotFound() {
        return raw.status() == 404 && ErrorMapper.problemType(raw).equals("key-not-found");
    }
}
