package io.gramme.client.transport;

import java.util.Map;

/**
 * An HTTP request, ready to send.
 *
 * @param method the HTTP method, such as GET or PUT
 * @param target the path and query, already percent-encoded
 * @param headers the headers, by name
 * @param body may be empty; shared, not copied
 */
public record RawRequest(String method, String target, Map<String, String> headers, byte[] body) {
    private static final byte[] NO_BODY = new byte[0];

    /** Creates a request without a body. */
    public static RawRequest of(String method, String target, Map<String, String> headers) {
        return new RawRequest(method, target, headers, NO_BODY);
    }

    /** Omits the headers, which contain the access token. */
    @Override
    public String toString() {
        return method + " " + target;
    }
}
