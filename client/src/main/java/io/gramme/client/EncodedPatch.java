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

    /** Adds the renewal of the TTL if the options request it. */
    EncodedPatch with(WriteOptions options) {
        return options.renewsTtl()
                ? new EncodedPatch("{\"renew\":true" + (equals(EMPTY) ? "" : ",") + json.substring(1), false, null)
                : this;
    }

    /** Returns the fallback, or this patch if it has none. */
    EncodedPatch fallback() {
        return fallbackJson == null ? this : new EncodedPatch(fallbackJson, commutes, null);
    }

    EncodedPatch withoutFallback() {
        return new EncodedPatch(json, commutes, null);
    }
}
