package io.gramme.node.cluster.transport;

import io.gramme.ring.Epoch;

/** Messages that distribute ring versions. Gossip carries only (epoch, hash); rings are fetched over TCP. */
public sealed interface RingMessage extends Message {
    /**
     * Requests the receiver's ring. The reply is {@link RingBody}.
     *
     * @param knownEpoch the sender's newest epoch, or {@link Epoch#NONE} if it has no ring
     */
    record RingPull(Epoch knownEpoch) implements RingMessage, Request {
        @Override
        public boolean allowedWithoutClusterId() {
            return true;
        }
    }

    /**
     * A ring, or a delta that leads to one.
     *
     * @param epoch the epoch that the body leads to
     * @param body encoded by the ring's codec; empty if the responder has nothing newer
     */
    record RingBody(Epoch epoch, byte[] body) implements RingMessage, Reply {}
}
