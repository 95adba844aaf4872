package io.gramme.node.replication.region;

import io.gramme.node.replication.coordinator.service.ShardCoordinator;
import io.gramme.node.replication.handoff.Hints;
import io.gramme.node.replication.purge.PurgeHorizon;
import io.gramme.node.replication.repair.AntiEntropy;
import io.gramme.node.replication.restore.ShardTrust;
import io.gramme.node.store.storage.ReplicaUse;
import java.util.function.IntPredicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The other services of a shard that the replication to other regions uses. Confined to the shard's event loop.
 *
 * @param hints returns {@code null} until the store is open
 * @param hasUnpushedData whether the owners may lack data that this node holds as a former owner of a partition
 */
public record ShardServices(
        ShardCoordinator coordinator,
        AntiEntropy antiEntropy,
        ShardTrust trust,
        PurgeHorizon horizon,
        Supplier<@Nullable Hints> hints,
        IntPredicate hasUnpushedData) {
    /** Whether this node's copy is known to hold no records from a backup that may have been purged since. */
    boolean isChecked(int partition) {
        return trust.allows(partition, ReplicaUse.SEND_RECORDS);
    }

    /** Whether this node's copy holds every write that this node has acknowledged. */
    boolean isTrusted(int partition) {
        return trust.allows(partition, ReplicaUse.REPORT_ABSENCE);
    }

    /** Whether this node may have records of a partition that it must still deliver to the selected nodes. */
    boolean hasUndelivered(int partition, IntPredicate nodes) {
        Hints currentHints = hints.get();
        return currentHints == null || hasUnpushedData.test(partition) || currentHints.hasHintFor(partition, nodes);
    }
}
