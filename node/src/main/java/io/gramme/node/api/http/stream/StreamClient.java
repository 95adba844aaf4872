package io.gramme.node.api.http.stream;

import org.jspecify.annotations.Nullable;

/**
 * The identity of a stream's client, taken from the upgrade request.
 *
 * @param authorization the Authorization header, which is the default for the stream's requests
 * @param certificate the subject of the client certificate, or {@code null} if there is none
 * @param remoteAddress the client's address
 */
public record StreamClient(
        @Nullable String authorization,
        @Nullable String certificate,
        @Nullable String remoteAddress) {
    /** Omits the access token. */
    @Override
    public String toString() {
        return "StreamClient[" + remoteAddress + "]";
    }
}
