package io.gramme.client;

/**
 * The result of a successful write.
 *
 * @param context covers exactly the write's context and the new value; the same writer can use it for its next write
 * @param etag the ETag of the record after the write, as seen by the coordinator
 * @param durable the number of copies that were fsynced before the response
 * @param owners the number of those copies that are on owners
 * @param hinted the number of those copies that are hints for unreachable owners
 * @param requestId the server's identifier for the request
 */
public record WriteResult(Context context, String etag, int durable, int owners, int hinted, String requestId) {}
