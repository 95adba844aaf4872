package io.gramme.client;

import org.jspecify.annotations.Nullable;

/**
 * The result of a successful write.
 *
 * @param context covers exactly the write's context and the new value; the same writer can use it for its next write
 * @param etag the ETag of the record after the write, as seen by the coordinator
 * @param durable the number of copies that were fsynced before the response
 * @param owners the number of those copies that are on owners
 * @param hinted the number of those copies that are hints for unreachable owners
 * @param requestId the server's identifier for the request
 * @param extras internal to the SDK; holds {@link #regions()}
 */
public record WriteResult(
        Context context, String etag, int durable, int owners, int hinted, String requestId, Extras extras) {
    /** Creates the result of a write in a cluster of one region. */
    public WriteResult(Context context, String etag, int durable, int owners, int hinted, String requestId) {
        this(context, etag, durable, owners, hinted, requestId, Extras.NONE);
    }

    /** Returns the regions that had stored the write before the response; {@code null} if the cluster has only one. */
    public @Nullable RegionsReached regions() {
        return extras.get(RegionsReached.EXTRAS_KEY, RegionsReached.class);
    }
}
