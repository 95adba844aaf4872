package io.gramme.node.replication.strong;

import io.gramme.ring.Epoch;
import io.gramme.ring.Ring;
import org.jspecify.annotations.Nullable;

/**
 * Records when this node last lost data, so that only a later decision can accept it. A restore sets the node's own
 * ring back, so that ring alone would let an old recovery accept a new loss. Kept in memory: after a restart, an
 * operator must accept the loss again. Pure.
 */
final class DataLossTracker {
    private int firstTerm;
    private long firstStrongSince;
    private @Nullable Ring confirmedRing;

    /** Call with every view from the loss on. */
    void onRing(Ring ring, boolean diskConfirmed) {
        firstTerm = firstTerm == 0 ? ring.epoch().term() : firstTerm;
        firstStrongSince = firstStrongSince == 0 ? ring.level().strongSince() : firstStrongSince;
        confirmedRing = confirmedRing == null && diskConfirmed ? ring : confirmedRing;
    }

    /**
     * Whether a partition that has lost its majority may continue with what survives.
     *
     * @param restoredEpoch the newest packed epoch that the members had when the disk was last restored; {@link
     *     Long#MAX_VALUE} until they have reported it
     * @param resumed whether the cluster has begun a new term since a restore of this disk
     */
    boolean isLossAccepted(Ring ring, long restoredEpoch, boolean resumed) {
        boolean recovered = confirmedRing != null
                && restoredEpoch != Long.MAX_VALUE
                && ring.level().strongSince()
                        > Math.max(
                                confirmedRing.epoch().number(),
                                Epoch.unpack(restoredEpoch).number());
        return recovered || (resumed && ring.epoch().term() > firstTerm);
    }

    /** Whether the loss came before strong keys were enabled, and so cannot have included any. */
    boolean precedesStrongKeys(Ring ring) {
        return confirmedRing != null
                && !confirmedRing.hasStrongKeys()
                && ring.level().strongSince() == firstStrongSince;
    }
}
