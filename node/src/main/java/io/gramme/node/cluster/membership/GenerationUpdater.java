package io.gramme.node.cluster.membership;

import io.gramme.gossip.Marks;
import io.gramme.node.base.runtime.FatalHandler;
import java.util.function.Consumer;

/**
 * Gives this node a new generation after a restore. A restore is detected if a peer knows a later state than the disk
 * holds, or if the directory is marked as coming from a snapshot. The node stops coordinating immediately, picks a
 * generation above all known ones, and announces it only once it is durable. Confined to the control loop.
 */
final class GenerationUpdater {
    /** How long to collect the members' epochs after the first other member is seen. */
    private static final long COLLECT_MILLIS = 2_000;

    private final Membership.Parts parts;
    private final Consumer<DiskIdentity> onRaised;
    private final FatalHandler fatal;
    private boolean raising;
    private long firstContactMillis = -1;

    GenerationUpdater(Membership.Parts parts, Consumer<DiskIdentity> onRaised, FatalHandler fatal) {
        this.parts = parts;
        this.onRaised = onRaised;
        this.fatal = fatal;
    }

    /**
     * Handles a peer's report of a later state than this disk holds.
     *
     * @param known the marks that the peer knows, or this node's own if only the boot counter differs
     * @param newestEpoch a packed epoch; this node votes again once a later ring version names it as a voter
     */
    void onLaterState(long boot, Marks known, Marks own, long newestEpoch) {
        raise(
                new Greatest(boot, known.generation(), newestEpoch),
                "a peer knows a later state of this node than its disk holds (boot " + boot + ", " + known
                        + "; here boot " + parts.identity().current().bootCounter() + ", " + own
                        + "): the disk was restored");
    }

    /**
     * Handles a directory restored from a snapshot. It has lost its later promises about rings, and only peers know the
     * current epochs. A directory that was never in a cluster has made no promises.
     */
    void onSnapshot() {
        DiskIdentity now = parts.identity().current();
        boolean isNew = now.bootCounter() == 1;
        raise(
                new Greatest(now.bootCounter(), now.generation(), isNew ? 0 : DiskIdentity.PEER_EPOCH_UNKNOWN),
                "this data directory was restored from a snapshot and will be compared with the other"
                        + " owners' replicas");
    }

    /** The highest known counters of this node, and the epoch after which it may vote. */
    private record Greatest(long boot, long generation, long votesAfter) {}

    private void raise(Greatest known, String reason) {
        if (raising) {
            return;
        }
        raising = true;
        parts.publisher().setWriteBlock(WriteBlock.RESTORED, true);
        parts.events().alarm(reason);
        try {
            parts.identity().change(was -> was.raised(known.boot, known.generation, known.votesAfter), this::onDurable);
        } catch (IllegalStateException usedUp) {
            fatal.onFatal("this node cannot be given a new generation", usedUp);
        }
    }

    /**
     * Called periodically.
     *
     * @param company whether another member is alive or this node is the only member
     * @param newestEpoch the newest packed epoch known to any member
     * @param onCollected called once this node knows after which epoch it may vote
     */
    void onTick(long nowMillis, boolean company, long newestEpoch, Runnable onCollected) {
        if (!company || parts.identity().current().votesAfter() != DiskIdentity.PEER_EPOCH_UNKNOWN) {
            firstContactMillis = -1;
        } else if (firstContactMillis < 0) {
            firstContactMillis = nowMillis;
        } else if (nowMillis - firstContactMillis >= COLLECT_MILLIS && !raising) {
            parts.identity().change(was -> was.withPeerEpoch(newestEpoch), onCollected);
        }
    }

    /**
     * Stops waiting for epochs from the other members, because they have been declared lost.
     *
     * @param onKnown called once this node knows after which epoch it may vote; synchronously if it already does
     */
    void onAlone(long newestEpoch, Runnable onKnown) {
        if (parts.identity().current().votesAfter() == DiskIdentity.PEER_EPOCH_UNKNOWN) {
            parts.identity().change(was -> was.withPeerEpoch(newestEpoch), onKnown);
        } else {
            onKnown.run();
        }
    }

    private void onDurable() {
        raising = false;
        onRaised.accept(parts.identity().current());
    }
}
