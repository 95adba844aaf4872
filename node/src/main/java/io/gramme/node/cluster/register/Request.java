package io.gramme.node.cluster.register;

/** A proposer's request to an acceptor. Requests may be lost, duplicated and reordered. */
public sealed interface Request {
    RegisterId id();

    /** Phase 1: promise to reject lower ballots, and return any accepted value. */
    record Prepare(RegisterId id, Ballot ballot) implements Request {}

    /** Phase 2: accept this value with this ballot. */
    record Accept(RegisterId id, Ballot ballot, Value value) implements Request {}

    /** Announces that the register has decided. There is no reply. */
    record Learn(Decision decision) implements Request {
        @Override
        public RegisterId id() {
            return decision.id();
        }
    }
}
