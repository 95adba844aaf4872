package io.gramme.node.api.health;

import io.gramme.node.cluster.backup.BackupStatus;
import io.gramme.node.cluster.membership.ClusterEvents;
import io.gramme.node.cluster.topology.ReplacementStatus;
import io.gramme.node.replication.coordinator.CoordinatorSettings;
import java.util.List;
import java.util.Map;

/**
 * The facts that determine health, in addition to the cluster view.
 *
 * @param quorums this node's default quorums
 * @param unjoinedWithKeys the names of live nodes that hold keys but are not ring members
 * @param lag the replication lag between the regions
 */
public record HealthInputs(
        CoordinatorSettings quorums,
        List<String> unjoinedWithKeys,
        ReplicationLag lag,
        ReplacementStatus replacement,
        BackupStatus backup,
        Local local) {
    /**
     * What only this node knows about itself.
     *
     * @param bucketQuorums the quorums that buckets set, each with the name of one such bucket
     * @param limits the limits on buckets that it has reached
     */
    public record Local(
            String name,
            String release,
            List<BackupStatus.Alarm> limits,
            List<ClusterEvents.Raised> raised,
            boolean isAuditFailing,
            Map<CoordinatorSettings, String> bucketQuorums) {
        static final Local NONE = new Local("", "", List.of(), List.of(), false, Map.of());
    }

    public HealthInputs(CoordinatorSettings quorums, List<String> unjoinedWithKeys, ReplicationLag lag) {
        this(quorums, unjoinedWithKeys, lag, ReplacementStatus.NONE, BackupStatus.OFF, Local.NONE);
    }
}
