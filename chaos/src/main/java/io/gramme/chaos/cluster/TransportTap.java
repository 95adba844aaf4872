package io.gramme.chaos.cluster;

import io.gramme.node.base.metrics.TransportMetrics;
import io.gramme.node.base.runtime.Invariants.BrokenInvariant;

/** Reports connection events to a tap. The simulated network corrupts no bytes, so malformed data is a sender's bug. */
final class TransportTap extends TransportMetrics {
    private final MessageTap tap;

    TransportTap(MessageTap tap) {
        this.tap = tap;
    }

    @Override
    public void connectionClosed() {
        tap.onDisconnected();
    }

    @Override
    public void handshakeRefused(String verdict) {
        tap.onHandshakeRejected();
    }

    @Override
    public void streamBroken() {
        throw new BrokenInvariant("a stream between two nodes is corrupt");
    }

    @Override
    public void messageMalformed() {
        throw new BrokenInvariant("a message between two nodes cannot be decoded");
    }
}
