package io.gramme.node.replication.strong;

import io.gramme.node.replication.coordinator.StrongResult;

/** The end of one attempt at one proposer. */
sealed interface ProposalOutcome {
    /** @param result never a {@link io.gramme.node.replication.coordinator.RequestFailure} */
    record Decided(StrongResult result) implements ProposalOutcome {}

    /** @param mayBeApplied whether a record that holds the request may have been proposed, and so may yet be chosen */
    record Undecided(Cause cause, boolean mayBeApplied) implements ProposalOutcome {}

    /** Why an attempt was not decided. The codes must not change. */
    enum Cause {
        /** Another proposer has a higher ballot, or the replica sets have changed. */
        PREEMPTED(0, "outbid"),
        NO_MAJORITY(1, "no majority"),
        /** The proposer does not vote, or has not compared its clock yet. */
        NOT_READY(2, "not ready"),
        DISK_FULL(3, "disk full"),
        OVERLOADED(4, "overloaded"),
        TIMED_OUT(5, "timed out"),
        /** The bucket has no room for the receipt of a refusal. Quotas need feature level 7. */
        BUCKET_FULL(6, "bucket full");

        private final int code;
        private final String text;

        Cause(int code, String text) {
            this.text = text;
            this.code = code;
        }

        int code() {
            return code;
        }

        String text() {
            return text;
        }
    }
}
