package io.gramme.node.cluster.access;

import io.gramme.node.base.config.GrammeConfig.Permission;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Collection;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The permissions of a request.
 *
 * @param allow the permissions; admin includes read
 * @param buckets UTF-8 bucket names; empty allows all buckets and cluster-wide operations
 */
public record Grant(List<Permission> allow, List<byte[]> buckets) {
    /** The grant of every request while the cluster has no access tokens. */
    public static final Grant EVERYTHING = new Grant(List.of(Permission.values()), List.of());

    static Grant of(Collection<Permission> allow, List<String> buckets) {
        return new Grant(
                List.copyOf(allow),
                buckets.stream()
                        .map(name -> name.getBytes(StandardCharsets.UTF_8))
                        .toList());
    }

    /** @param bucket {@code null} for a cluster-wide operation, which a token restricted to buckets does not allow */
    public boolean allows(Permission permission, byte @Nullable [] bucket) {
        boolean named =
                allow.contains(permission) || (permission == Permission.READ && allow.contains(Permission.ADMIN));
        return named && (buckets.isEmpty() || (bucket != null && holds(bucket)));
    }

    private boolean holds(byte[] bucket) {
        for (byte[] one : buckets) {
            if (Arrays.equals(one, bucket)) {
                return true;
            }
        }
        return false;
    }
}
