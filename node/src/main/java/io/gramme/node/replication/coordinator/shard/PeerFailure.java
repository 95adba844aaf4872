package io.gramme.node.replication.coordinator.shard;

import io.gramme.node.cluster.transport.Failure;
import io.gramme.node.cluster.transport.Refusal;

/**
 * Why a request to another member produced no reply.
 *
 * @param kind the only part that code may branch on
 * @param reason a short description for clients, logs and traces
 */
public record PeerFailure(Kind kind, String reason) {
    public static final PeerFailure STALE_RING = new PeerFailure(Kind.STALE_RING, "newer ring");

    private static final PeerFailure UNREACHABLE = new PeerFailure(Kind.NOT_EXECUTED, "unreachable");
    private static final PeerFailure OVERLOADED = of(new Refusal.NotServed(Refusal.Reason.OVERLOADED));

    /** What the failure implies about the request. */
    public enum Kind {
        NOT_EXECUTED,
        /** The member may have executed the request despite the failure. */
        AMBIGUOUS,
        /** The member has a newer ring and did not execute the request. */
        STALE_RING
    }

    /** Whether the member did not respond at all, rather than refusing the request. */
    public boolean isNoResponse() {
        return kind == Kind.AMBIGUOUS || equals(UNREACHABLE);
    }

    /** Whether the member rejected the request because of its load. */
    public boolean isOverloaded() {
        return equals(OVERLOADED);
    }

    static PeerFailure of(Failure failure) {
        if (failure instanceof Failure.Unreachable) {
            return UNREACHABLE;
        } else if (failure instanceof Failure.ConnectionLost) {
            return new PeerFailure(Kind.AMBIGUOUS, "connection lost");
        } else if (failure instanceof Failure.TimedOut) {
            return new PeerFailure(Kind.AMBIGUOUS, "timed out");
        } else if (failure instanceof Failure.Overloaded) {
            return new PeerFailure(Kind.NOT_EXECUTED, "too many requests queued for this node");
        }
        return of(((Failure.Refused) failure).refusal());
    }

    public static PeerFailure of(Refusal refusal) {
        return refusal instanceof Refusal.NotServed notServed
                ? new PeerFailure(Kind.NOT_EXECUTED, notServed.reason().text())
                : STALE_RING;
    }
}
