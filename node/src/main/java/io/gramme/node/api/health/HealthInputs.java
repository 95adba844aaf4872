package io.gramme.node.api.health;

import io.gramme.node.cluster.backup.BackupStatus;
import io.gramme.node.replication.coordinator.CoordinatorSettings;
import java.util.List;

/**
 * The facts that determine health, in addition to the cluster view.
 *
 * @param quorums this node's default quorums
 * @param unjoinedWithKeys the names of live nodes that hold keys but are not ring members
 * @param lag the replication lag between the regions
 * @param warnings this node's problems that leave the cluster healthy
 */
public record HealthInputs(
        CoordinatorSettings quorums,
        List<String> unjoinedWithKeys,
        ReplicationLag lag,
        List<BackupStatus.Alarm> warnings) {
    public HealthInputs(CoordinatorSettings quorums, List<String> unjoinedWithKeys, ReplicationLag lag) {
        this(quorums, unjoinedWithKeys, lag, List.of());
    }
}
