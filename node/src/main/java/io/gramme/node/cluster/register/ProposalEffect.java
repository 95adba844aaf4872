package io.gramme.node.cluster.register;

/** An effect requested by a proposal. Effects must be run in order. */
public sealed interface ProposalEffect {
    /** Send a request to an acceptor. A failure to send may be ignored. */
    record Send(int acceptor, Request request) implements ProposalEffect {}

    /** Call {@link Proposal#onTimer} at this time. Replaces any earlier wake-up. */
    record SetTimer(long atMillis) implements ProposalEffect {}

    /** The proposal has ended and emits no further effects. */
    record Finish(RegisterOutcome outcome) implements ProposalEffect {}
}
