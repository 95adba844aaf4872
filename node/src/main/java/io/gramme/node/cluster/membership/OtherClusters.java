package io.gramme.node.cluster.membership;

import io.gramme.ring.Epoch;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The recent evidence of a cluster that this node is not part of.
 *
 * @param caller the last node of such a cluster that took this node for one of its own, or {@code null}
 * @param occupied the peer addresses of ring members at which a node of another cluster responds
 */
public record OtherClusters(@Nullable Caller caller, Set<String> occupied) {
    public static final OtherClusters NONE = new OtherClusters(null, Set.of());

    /**
     * A node that connected to this one.
     *
     * @param address its IP address
     * @param epoch the epoch of its ring
     * @param conflict whether this node already belonged to a cluster of its own
     */
    public record Caller(String address, Epoch epoch, boolean conflict) {}

    /** Returns the caller if it belongs to another cluster than this node, rather than one that it may have joined. */
    public @Nullable Caller conflicting() {
        return caller != null && caller.conflict ? caller : null;
    }
}
