package io.gramme.node.replication.coordinator;

import io.gramme.node.cluster.membership.ClusterView;
import io.gramme.ring.Region;
import io.gramme.ring.RegionState;
import io.gramme.ring.Ring;
import java.util.List;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Whether a node's region serves clients. A filling region lacks data, and a leaving one must take no new writes. */
public final class ServingCheck {
    private static final int RETRY_MILLIS = 1_000;

    private ServingCheck() {}

    /** Like {@link #refusal(Ring)}, but also refuses requests once this node knows that it was removed. */
    public static @Nullable RequestFailure refusal(ClusterView view, Ring ring) {
        if (!view.otherClusterEvidence().isRemoved(ring, view.self())) {
            return refusal(ring);
        }
        String reporter = view.otherClusterEvidence().removedBy(ring);
        String source = reporter == null ? "" : ", as " + reporter + " reports";
        return failure(ring, "this node was removed from the cluster" + source + "; use another node or region");
    }

    /** Returns the failure of every data request in the ring's region, or {@code null} if the region is serving. */
    public static @Nullable RequestFailure refusal(Ring ring) {
        Region region = ring.region();
        if (region.state() == RegionState.SERVING) {
            return null;
        }
        String serving = ring.regions().remoteRegions().stream()
                .filter(other -> other.state() == RegionState.SERVING)
                .map(Region::name)
                .collect(Collectors.joining(", "));
        String detail = "the region " + region.name() + " is " + region.state().text()
                + " and does not serve clients; use a region that does: " + serving;
        return failure(ring, detail);
    }

    /**
     * Returns the failure of a read that began under an older ring, or {@code null} if it may continue. A node that
     * waited to join has meanwhile become part of a filling region, whose owners lack data.
     */
    public static @Nullable RequestFailure refusalToContinue(Ring ring) {
        return ring.region().state() == RegionState.FILLING ? refusal(ring) : null;
    }

    private static RequestFailure failure(Ring ring, String detail) {
        return new RequestFailure(
                RequestFailure.Reason.REGION_NOT_SERVING,
                0,
                0,
                List.of(),
                Outcome.NONE,
                detail,
                null,
                null,
                RETRY_MILLIS,
                ring.epoch());
    }
}
