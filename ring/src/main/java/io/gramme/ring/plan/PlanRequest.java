package io.gramme.ring.plan;

import java.util.List;

/**
 * The requested changes for the next ring.
 *
 * @param edits the edits, applied in order; an empty list rebalances the existing members
 * @param allowFewer whether leaving members may shrink replica sets below N
 */
public record PlanRequest(List<Edit> edits, boolean allowFewer) {
    public PlanRequest {
        edits = List.copyOf(edits);
    }

    public static PlanRequest of(Edit... edits) {
        return new PlanRequest(List.of(edits), false);
    }

    public PlanRequest allowingFewer() {
        return new PlanRequest(edits, true);
    }
}
