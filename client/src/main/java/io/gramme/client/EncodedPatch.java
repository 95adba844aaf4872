package io.gramme.client;

import org.jspecify.annotations.Nullable;

/**
 * A patch as the body of a request.
 *
 * @param commutes whether it only increments and adds, so that its order among such patches does not matter
 * @param fallbackJson the closest body for a cluster below feature level 5; {@code null} if none is needed or exists
 */
record EncodedPatch(String json, boolean commutes, @Nullable String fallbackJson) {
    static final String CONTENT_TYPE = "application/vnd.gramme.patch+json";
    static final EncodedPatch EMPTY = new EncodedPatch("{}", true, null);

    /** Returns the patch that adds to a counter at the root of a document. */
    static EncodedPatch increment(long amount) {
        return new EncodedPatch("{\"inc\":{\"\":" + amount + "}}", true, null);
    }

    /**
     * Adds the renewal of the TTL if the options request it.
     *
     * <p>A patch with a request id takes its fallback form at every feature level. Any process may repeat it after the
     * level has risen, and a receipt from below level 5 recognizes only the same bytes.
     */
    EncodedPatch with(WriteOptions options) {
        if (options.renewsTtl()) {
            return new EncodedPatch("{\"renew\":true" + (equals(EMPTY) ? "" : ",") + json.substring(1), false, null);
        }
        return options.requestId() == null ? this : fallback();
    }

    /** Returns the fallback, or this patch if it has none. */
    EncodedPatch fallback() {
        return fallbackJson == null ? this : new EncodedPatch(fallbackJson, commutes, null);
    }
}
