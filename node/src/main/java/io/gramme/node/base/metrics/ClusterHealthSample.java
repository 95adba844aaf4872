package io.gramme.node.base.metrics;

import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A snapshot of the cluster's health, as one node sees it.
 *
 * @param fullyAvailable the number of partitions with all owners up
 * @param degraded the number of partitions that lack an owner but still have a majority
 * @param withoutQuorum the number of partitions without a majority of their owners
 * @param problems the problems, by member; empty if the cluster is healthy
 * @param oldestHintSeconds the age of this node's oldest hint, or 0 if it has none
 * @param backup {@code null} unless backups are on
 */
public record ClusterHealthSample(
        int fullyAvailable,
        int degraded,
        int withoutQuorum,
        List<MemberProblem> problems,
        long oldestHintSeconds,
        @Nullable Backup backup,
        List<KeyFailures> failingKeys) {
    /** The value before anything is known. */
    public static final ClusterHealthSample NONE = new ClusterHealthSample(0, 0, 0, List.of(), 0, null);

    /** Creates a sample without failing keys. */
    public ClusterHealthSample(
            int fullyAvailable,
            int degraded,
            int withoutQuorum,
            List<MemberProblem> problems,
            long oldestHintSeconds,
            @Nullable Backup backup) {
        this(fullyAvailable, degraded, withoutQuorum, problems, oldestHintSeconds, backup, List.of());
    }

    public ClusterHealthSample with(List<KeyFailures> keys) {
        return new ClusterHealthSample(
                fullyAvailable, degraded, withoutQuorum, problems, oldestHintSeconds, backup, keys);
    }

    /** How often one kind of work has failed for a key on this node. */
    public record KeyFailures(String bucket, String key, String work, long count) {}

    /** The state of continuous backups. */
    public record Backup(long lagSeconds, int damagedObjects) {}

    /**
     * One problem of one member.
     *
     * @param member the node's name
     * @param reason a code, such as {@code dead}
     */
    public record MemberProblem(String member, String reason) {}
}
