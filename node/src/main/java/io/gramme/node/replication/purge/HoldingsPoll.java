package io.gramme.node.replication.purge;

import io.gramme.node.base.metrics.PurgeMetrics.Block;
import io.gramme.node.cluster.transport.PurgeMessage.HoldingsReport;
import java.util.Arrays;
import java.util.BitSet;
import org.jspecify.annotations.Nullable;

/**
 * Polls ring members for data of a partition that the owners may lack. The poll ends at the first member that has such
 * data or does not respond. Pure.
 */
final class HoldingsPoll {
    private final BitSet awaited = new BitSet();
    private @Nullable Blocked blocked;

    /** The node that blocks a purge, and the reason. */
    record Blocked(Block reason, int node) {}

    /** @param members the node indices of the members; at least one */
    HoldingsPoll(int[] members) {
        Arrays.stream(members).forEach(awaited::set);
    }

    void onReport(int node, HoldingsReport report) {
        if (report.isClean()) {
            awaited.clear(node);
        } else if (blocked == null && awaited.get(node)) {
            blocked = new Blocked(report.hints() ? Block.HINTS_KEPT : Block.DATA_UNPUSHED, node);
        }
    }

    void onSilent(int node) {
        if (blocked == null && awaited.get(node)) {
            blocked = new Blocked(Block.MEMBER_SILENT, node);
        }
    }

    /** Whether no more responses are needed. */
    boolean isOver() {
        return blocked != null || awaited.isEmpty();
    }

    /** Returns the member that blocks the purge, or {@code null} if none does so far. */
    @Nullable
    Blocked blocked() {
        return blocked;
    }
}
