package io.gramme.node.cluster.transport;

import org.jspecify.annotations.Nullable;

/**
 * The quorum that a request to another region names: R and PR, or W and PW. For a value that is {@code null}, the
 * receiver uses the bucket's setting or its own default.
 */
public record RequestedQuorum(
        @Nullable Integer count, @Nullable Integer owners) {
    public static final RequestedQuorum DEFAULT = new RequestedQuorum(null, null);

    public RequestedQuorum {
        boolean validCount = count == null || (count >= 1 && count <= WireLimits.MAX_HINTED_FOR);
        boolean validOwners = owners == null || (owners >= 0 && owners <= WireLimits.MAX_HINTED_FOR);
        if (!validCount || !validOwners) {
            throw new IllegalArgumentException("invalid quorum: " + count + " replicas, " + owners + " owners");
        }
    }
}
