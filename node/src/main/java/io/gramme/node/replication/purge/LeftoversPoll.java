package io.gramme.node.replication.purge;

import io.gramme.node.base.metrics.PurgeMetrics.BlockReason;
import io.gramme.node.cluster.transport.PurgeMessage.LeftoversReport;
import java.util.Arrays;
import java.util.BitSet;
import org.jspecify.annotations.Nullable;

/**
 * Polls ring members for data of a partition that the owners may lack. The poll ends at the first member that has such
 * data or does not respond. Pure.
 */
final class LeftoversPoll {
    private final BitSet pendingMembers = new BitSet();
    private @Nullable Blocked blocked;

    /** The node that blocks a purge, and the reason. */
    record Blocked(BlockReason reason, int node) {}

    /** @param members the node indices of the members; at least one */
    LeftoversPoll(int[] members) {
        Arrays.stream(members).forEach(pendingMembers::set);
    }

    void onReport(int node, LeftoversReport report) {
        if (report.isClean()) {
            pendingMembers.clear(node);
        } else if (blocked == null && pendingMembers.get(node)) {
            blocked = new Blocked(report.hasHints() ? BlockReason.HINTS_KEPT : BlockReason.DATA_UNPUSHED, node);
        }
    }

    void onNoResponse(int node) {
        if (blocked == null && pendingMembers.get(node)) {
            blocked = new Blocked(BlockReason.MEMBER_SILENT, node);
        }
    }

    /** Whether no more responses are needed. */
    boolean isFinished() {
        return blocked != null || pendingMembers.isEmpty();
    }

    /** Returns the member that blocks the purge, or {@code null} if none does so far. */
    @Nullable
    Blocked blocked() {
        return blocked;
    }
}
