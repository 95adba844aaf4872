package io.gramme.client;

/**
 * A patch as the body of a request.
 *
 * @param commutes whether it only increments and adds, so that its order among such patches does not matter
 */
record EncodedPatch(String json, boolean commutes) {
    static final String CONTENT_TYPE = "application/vnd.gramme.patch+json";

    /** Returns the patch that adds to a counter at the root of a document. */
    static EncodedPatch increment(long amount) {
        return new EncodedPatch("{\"inc\":{\"\":" + amount + "}}", true);
    }
}
