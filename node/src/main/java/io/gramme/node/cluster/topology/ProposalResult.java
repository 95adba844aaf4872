package io.gramme.node.cluster.topology;

import io.gramme.ring.Ring;

/** The result of proposing a ring. */
public sealed interface ProposalResult {
    /** The proposed ring is the next ring version. */
    record Decided(Ring ring) implements ProposalResult {}

    /** Another ring was decided, possibly several epochs ahead. Plan again on that ring. */
    record Superseded(Ring winner) implements ProposalResult {}

    /**
     * No majority of the voters responded in time.
     *
     * @param mayTakeEffect whether the ring may still be decided later; if not, the proposal had no effect
     */
    record Unknown(boolean mayTakeEffect) implements ProposalResult {}

    /** Nothing was proposed. */
    record NotProposed(String reason) implements ProposalResult {}
}
