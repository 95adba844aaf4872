package io.gramme.gossip;

/** One probe in flight. It starts with a direct ping, falls back to helpers and TCP, and fails at its deadline. */
final class Probe {
    final long sequence;
    /** The time to send the ping. */
    final long startMillis;

    final ProcessId target;
    final Address address;
    /** The time to start probing indirectly. */
    final long indirectAtMillis;
    /** The time at which the probe fails. */
    final long deadlineMillis;

    /** For a link probe, the pings left in its series, including this one. 0 for a failure detector probe. */
    int linkPingsRemaining;

    boolean sent;
    boolean indirect;
    /** The number of helpers. Each returns an ack or a nack if it is healthy and reachable. */
    int helperCount;

    int nackCount;

    Probe(long sequence, Member member, long startMillis, long timeoutMillis, long intervalMillis) {
        this.sequence = sequence;
        this.target = member.process;
        this.address = member.meta.peerAddress();
        this.startMillis = startMillis;
        this.indirectAtMillis = startMillis + timeoutMillis;
        this.deadlineMillis = startMillis + intervalMillis;
    }

    long dueMillis() {
        if (!sent) {
            return startMillis;
        }
        return indirect ? deadlineMillis : indirectAtMillis;
    }
}
