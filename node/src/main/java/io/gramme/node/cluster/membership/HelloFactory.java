package io.gramme.node.cluster.membership;

import io.gramme.node.cluster.transport.Hello;
import io.gramme.ring.ClusterId;
import io.gramme.ring.Epoch;
import io.gramme.ring.Ring;
import org.jspecify.annotations.Nullable;

/** Builds the {@link Hello} that this node sends in each peer handshake. */
public final class HelloFactory {
    private HelloFactory() {}

    /**
     * Builds the initial hello, before any event loop runs.
     *
     * @param ring the ring found on disk, or {@code null}
     */
    public static Hello initial(@Nullable Ring ring, LocalIdentity identity) {
        ClusterId cluster = ring == null ? null : ring.shape().cluster();
        DiskIdentity diskIdentity = identity.current();
        Hello.Disk marks = new Hello.Disk(diskIdentity.generation(), diskIdentity.counterRangeEnd(), 0);
        return new Hello(cluster, identity.process(), marks, new Hello.RingState(Epoch.NONE, 0), 0);
    }

    /** Builds the hello for a known ring. Call on the control loop. */
    public static Hello forRing(KnownRing known, LocalIdentity identity, Membership membership) {
        Hello.RingState ring = new Hello.RingState(known.ring().epoch(), known.hash());
        return new Hello(known.ring().shape().cluster(), identity.process(), membership.disk(), ring, 0);
    }
}
