package io.gramme.node.cluster.register;

import org.jspecify.annotations.Nullable;

/** An acceptor's reply. It carries the register and ballot of its request. */
public sealed interface Reply {
    RegisterId id();

    Ballot ballot();

    /** A vote in phase 1. {@code accepted} is the value accepted with the highest ballot so far, if any. */
    record Promised(RegisterId id, Ballot ballot, @Nullable Vote accepted) implements Reply {}

    /** A vote in phase 2. */
    record Accepted(RegisterId id, Ballot ballot) implements Reply {}

    /** A rejection: the acceptor has promised the higher ballot {@code promised}. Retry above it. */
    record Rejected(RegisterId id, Ballot ballot, Ballot promised) implements Reply {}

    /** No vote is needed: this register, or a later one of the cluster, has decided. */
    record AlreadyDecided(RegisterId id, Ballot ballot, Decision decision) implements Reply {}

    /** An abstention. Retrying at this acceptor is useless until its state changes. */
    record Abstained(RegisterId id, Ballot ballot, Reason reason) implements Reply {}

    /** The reason for an abstention. */
    enum Reason {
        /** The node is not an acceptor of this register, or it lost data and has not been made a voter again. */
        MAY_NOT_VOTE(0),
        /** The register belongs to a different cluster than the acceptor's known decisions. */
        OTHER_CLUSTER(1),
        /** The acceptor has reached its limit of undecided registers, and forgetting one would be unsafe. */
        TOO_MANY_OPEN(2);

        private final int code;

        Reason(int code) {
            this.code = code;
        }

        /** The wire code, 0..255. */
        public int code() {
            return code;
        }

        static Reason of(int code) {
            for (Reason reason : values()) {
                if (reason.code == code) {
                    return reason;
                }
            }
            throw new IllegalArgumentException("unknown reason code " + code);
        }
    }

    /** An accepted value and its ballot. */
    record Vote(Ballot ballot, Value value) {}
}
