package io.gramme.node.base.metrics;

import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * A snapshot of the cluster's health, as one node sees it.
 *
 * @param fullyAvailable the number of partitions that serve default requests and have all their copies
 * @param degraded the number of partitions that serve default requests but lack a copy
 * @param withoutQuorum the number of partitions whose default reads or writes fail
 * @param problems the problems, by member; empty if the cluster is healthy
 * @param oldestHintSeconds the age of this node's oldest hint, or 0 if it has none
 * @param backup {@code null} unless backups are on
 * @param copiesOverdue whether a member has been down for longer than the delay of its replacement
 */
public record ClusterHealthSample(
        int fullyAvailable,
        int degraded,
        int withoutQuorum,
        List<MemberProblem> problems,
        long oldestHintSeconds,
        @Nullable Backup backup,
        List<KeyFailures> failingKeys,
        Staleness staleness,
        boolean copiesOverdue,
        List<BucketUsage> buckets,
        Outlook outlook) {
    /** The value before anything is known. */
    public static final ClusterHealthSample NONE = new ClusterHealthSample(0, 0, 0, List.of(), 0, null);

    /** Creates a sample without failing keys or measurements of staleness. */
    public ClusterHealthSample(
            int fullyAvailable,
            int degraded,
            int withoutQuorum,
            List<MemberProblem> problems,
            long oldestHintSeconds,
            @Nullable Backup backup) {
        this(
                fullyAvailable,
                degraded,
                withoutQuorum,
                problems,
                oldestHintSeconds,
                backup,
                List.of(),
                Staleness.UNKNOWN,
                false,
                List.of(),
                Outlook.NONE);
    }

    public ClusterHealthSample with(List<KeyFailures> keys) {
        return new ClusterHealthSample(
                fullyAvailable,
                degraded,
                withoutQuorum,
                problems,
                oldestHintSeconds,
                backup,
                keys,
                staleness,
                copiesOverdue,
                buckets,
                outlook);
    }

    public ClusterHealthSample with(Staleness measured, boolean overdue) {
        return new ClusterHealthSample(
                fullyAvailable,
                degraded,
                withoutQuorum,
                problems,
                oldestHintSeconds,
                backup,
                failingKeys,
                measured,
                overdue,
                buckets,
                outlook);
    }

    public ClusterHealthSample withUsage(List<BucketUsage> usage) {
        return new ClusterHealthSample(
                fullyAvailable,
                degraded,
                withoutQuorum,
                problems,
                oldestHintSeconds,
                backup,
                failingKeys,
                staleness,
                copiesOverdue,
                usage,
                outlook);
    }

    public ClusterHealthSample with(Outlook next) {
        return new ClusterHealthSample(
                fullyAvailable,
                degraded,
                withoutQuorum,
                problems,
                oldestHintSeconds,
                backup,
                failingKeys,
                staleness,
                copiesOverdue,
                buckets,
                next);
    }

    /**
     * What leaves the cluster healthy, but may not do so for long.
     *
     * @param risks whether each kind of single failure would do harm
     */
    public record Outlook(List<MemberProblem> warnings, Map<String, Boolean> risks) {
        static final Outlook NONE = new Outlook(List.of(), Map.of());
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
