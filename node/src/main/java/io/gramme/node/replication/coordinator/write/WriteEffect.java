package io.gramme.node.replication.coordinator.write;

import io.gramme.node.replication.coordinator.quorum.QuorumResult;

/** An action that a {@link WriteCore} requests. Effects are applied in list order; the response is last. */
sealed interface WriteEffect {
    /** Send the record to an owner. */
    record SendToOwner(int node) implements WriteEffect {}

    /** Send the record to a fallback, which stores it as a hint for these owners. */
    record SendToFallback(int node, int[] hintedFor) implements WriteEffect {}

    /** Store a hint on the coordinator, because no fallback is left. It does not count towards W. */
    record StoreHint(int[] owners) implements WriteEffect {}

    /** Resend the record with the "target missed" mark to a current owner that holds it. */
    record SendMissMark(int node) implements WriteEffect {}

    /** Respond to the client. */
    record Respond(QuorumResult result) implements WriteEffect {}
}
