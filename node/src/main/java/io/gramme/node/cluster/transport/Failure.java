package io.gramme.node.cluster.transport;

/** The outcome of a request that got no reply. Failures are routine and are not logged individually. */
public sealed interface Failure extends PeerOutcome {
    /** Not sent: there is no connection or address, or the handshake failed. Another peer may be tried immediately. */
    record Unreachable() implements Failure {
        public static final Unreachable UNREACHABLE = new Unreachable();
    }

    /** The connection broke after the request was sent. The peer may or may not have executed it. */
    record ConnectionLost() implements Failure {
        public static final ConnectionLost LOST = new ConnectionLost();
    }

    /** The request timed out. The peer may or may not have executed it. */
    record TimedOut() implements Failure {
        public static final TimedOut TIMED_OUT = new TimedOut();
    }

    /** Not sent: too many requests or bytes are already pending for this peer. */
    record Overloaded() implements Failure {
        public static final Overloaded OVERLOADED = new Overloaded();
    }

    /** The peer received the request and refused it without executing any of it. */
    record Refused(Refusal refusal) implements Failure {}
}
