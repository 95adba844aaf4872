package io.gramme.node.cluster.register;

/** The result of a proposal or a register read. */
public sealed interface RegisterOutcome {
    /** The register has decided this value, which may differ from the proposer's. */
    record Decided(Value value) implements RegisterOutcome {}

    /** The read found that nothing had been decided. Only reads end this way. */
    record Undecided() implements RegisterOutcome {}

    /** A later register of the cluster has decided. This one has therefore decided too, but its value is gone. */
    record Superseded(Decision newest) implements RegisterOutcome {}

    /**
     * The time budget ran out without a majority.
     *
     * @param mayTakeEffect true if the proposal's own value was sent to an acceptor and may still be decided; false if
     *     the proposal certainly had no effect
     */
    record Unknown(boolean mayTakeEffect) implements RegisterOutcome {}
}
