package io.gramme.node.cluster.topology;

import io.gramme.ring.Epoch;
import io.gramme.ring.plan.PlanCost;
import java.util.ArrayList;
import java.util.List;

/**
 * A staged plan as shown to operators.
 *
 * @param etag identifies this exact plan for this exact ring
 * @param base the epoch of the ring for which it was computed
 * @param region the name of the region that the plan changes; empty if the cluster has and keeps only one
 * @param edits the requested edits, as text
 * @param cost the resulting moves; bytes and seconds are estimated from this node's partitions
 * @param diskBytes the estimated space that the moved records and their index entries take after compression
 * @param warnings issues to review before committing
 * @param needsAllowFewer whether replica sets would have fewer than N owners
 * @param unreplaced if so, the names of the lost members that no edit replaces or removes
 */
public record PlanView(
        String etag,
        Epoch base,
        String region,
        List<String> edits,
        PlanCost cost,
        long diskBytes,
        List<String> warnings,
        boolean needsAllowFewer,
        List<String> unreplaced) {
    /** Returns a copy with additional warnings. */
    public PlanView withWarnings(List<String> additional) {
        List<String> all = new ArrayList<>(warnings);
        all.addAll(additional);
        return new PlanView(etag, base, region, edits, cost, diskBytes, List.copyOf(all), needsAllowFewer, unreplaced);
    }
}
