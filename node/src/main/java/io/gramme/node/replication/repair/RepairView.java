package io.gramme.node.replication.repair;

import io.gramme.node.base.background.BudgetState;
import java.util.List;

/**
 * A snapshot of a node's repair status.
 *
 * @param pairs every pair of partition and other owner, ordered by partition
 * @param untrusted the partitions that are not trusted yet, ascending
 * @param damagedRecords unreadable records that are waiting for another owner's copy
 */
public record RepairView(
        BudgetState budget,
        AntiEntropy.Totals totals,
        Scrubber.Progress scrub,
        int duePairs,
        List<AntiEntropy.PairStatus> pairs,
        List<Integer> untrusted,
        int damagedRecords) {
    public RepairView {
        pairs = List.copyOf(pairs);
        untrusted = List.copyOf(untrusted);
    }
}
