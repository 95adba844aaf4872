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
 * @param permissions the permissions; admin includes read and backup
 * @param buckets UTF-8 bucket names; empty allows all buckets and cluster-wide operations
 */
public record Grant(List<Permission> permissions, List<byte[]> buckets) {
    /** The grant of every request while the cluster has no access tokens. */
    public static final Grant EVERYTHING =
            new Grant(List.of(Permission.READ, Permission.WRITE, Permission.ADMIN), List.of());

    static Grant of(Collection<Permission> permissions, List<String> buckets) {
        return new Grant(
                List.copyOf(permissions),
                buckets.stream()
                        .map(name -> name.getBytes(StandardCharsets.UTF_8))
                        .toList());
    }

    /** @param bucket {@code null} for a cluster-wide operation, which a token restricted to buckets does not allow */
    public boolean allows(Permission permission, byte @Nullable [] bucket) {
        boolean hasPermission = permissions.contains(permission)
                || (permission != Permission.WRITE && permissions.contains(Permission.ADMIN));
        return hasPermission && (buckets.isEmpty() || (bucket != null && includesBucket(bucket)));
    }

    private boolean includesBucket(byte[] bucket) {
        for (byte[] name : buckets) {
            if (Arrays.equals(name, bucket)) {
                return true;
            }
        }
        return false;
    }
}
