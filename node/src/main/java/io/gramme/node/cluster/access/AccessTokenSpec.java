package io.gramme.node.cluster.access;

import io.gramme.node.base.config.GrammeConfig.Permission;
import java.util.Collection;
import java.util.Collections;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;

/**
 * The name, permissions and rate limits of an access token.
 *
 * @param permissions not empty
 * @param buckets empty for all buckets
 * @param requestsPerSecond requests per second on each node, or 0 for unlimited
 * @param bytesPerSecond request and response body bytes per second on each node, or 0 for unlimited
 * @param chargesWork whether the limits also count the operations of batches and clears, and the bytes that patches rewrite
 */
public record AccessTokenSpec(
        String name,
        Set<Permission> permissions,
        List<String> buckets,
        long requestsPerSecond,
        long bytesPerSecond,
        boolean chargesWork) {
    /** Maximum number of buckets per token, so that all tokens fit into one message. */
    public static final int MAX_BUCKETS = 32;
    /** The regular expression that names match. */
    public static final String NAME_PATTERN = "[A-Za-z0-9][A-Za-z0-9._-]{0,63}";

    public AccessTokenSpec {
        if (name.isEmpty() || permissions.isEmpty() || requestsPerSecond < 0 || bytesPerSecond < 0) {
            throw new IllegalArgumentException("invalid token " + name + " with permissions and limits " + permissions
                    + ", " + requestsPerSecond + ", " + bytesPerSecond);
        }
        permissions = Collections.unmodifiableSet(EnumSet.copyOf(permissions));
        buckets = List.copyOf(buckets);
    }

    /** Creates a token that pays only for its messages. */
    public AccessTokenSpec(
            String name,
            Set<Permission> permissions,
            List<String> buckets,
            long requestsPerSecond,
            long bytesPerSecond) {
        this(name, permissions, buckets, requestsPerSecond, bytesPerSecond, false);
    }

    /** The permissions in declaration order. */
    public Collection<Permission> sortedPermissions() {
        return EnumSet.copyOf(permissions);
    }

    /** Whether the token allows admin on the whole cluster. */
    boolean isClusterAdmin() {
        return permissions.contains(Permission.ADMIN) && buckets.isEmpty();
    }
}
