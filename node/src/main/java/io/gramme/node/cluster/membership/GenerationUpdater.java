package io.gramme.node.cluster.membership;

import io.gramme.gossip.DiskWatermarks;
import io.gramme.gossip.Effect;
import io.gramme.node.base.runtime.FatalHandler;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/**
 * Gives this node a new generation after a restore. A restore is detected if a peer knows a later state than the disk
 * holds, or if the directory is marked as coming from a snapshot. The node stops coordinating immediately, picks a
 * generation above all known ones, and announces it only once it is durable. Confined to the control loop.
 */
public final class GenerationUpdater {
    /** How long to collect the members' epochs after the first other member is seen. */
    private static final long COLLECT_MILLIS = 2_000;

    private final Membership.Parts parts;
    private final Supplier<DiskWatermarks> localMarks;
    private final LongSupplier newestEpoch;
    private final Consumer<DiskIdentity> onNewGeneration;
    private final FatalHandler fatal;
    private boolean updating;
    private long firstContactMillis = -1;

    /** @param newestEpoch the newest packed epoch known; this node votes again once a later ring names it as a voter */
    GenerationUpdater(
            Membership.Parts parts,
            Supplier<DiskWatermarks> localMarks,
            LongSupplier newestEpoch,
            Consumer<DiskIdentity> onNewGeneration,
            FatalHandler fatal) {
        this.parts = parts;
        this.localMarks = localMarks;
        this.newestEpoch = newestEpoch;
        this.onNewGeneration = onNewGeneration;
        this.fatal = fatal;
    }

    void onRestoreDetected(Effect.RestoredDiskDetected restored) {
        onStaleDisk(restored.reported().bootCounter(), restored.reported().marks());
    }

    /** Handles a peer's refusal of this process, whose disk is either restored or a copy. */
    void onRefused(Effect.Refused refused) {
        if (refused.verdict() == Effect.CloneVerdict.RESTORED) {
            onStaleDisk(refused.known().bootCounter(), localMarks.get());
            return;
        }
        fatal.onFatal(
                "another process, " + refused.known() + ", runs as this node: the data directory is a copy;"
                        + " empty it so that this node gets its own identity",
                new IllegalStateException("refused by " + refused.reporter()));
    }

    /**
     * Handles a peer's report of a later state than this disk holds.
     *
     * @param peerMarks the marks that the peer knows, or this node's own if only the boot counter differs
     */
    private void onStaleDisk(long boot, DiskWatermarks peerMarks) {
        startNewGeneration(
                new HighestCounters(boot, peerMarks.generation(), newestEpoch.getAsLong()),
                "a peer knows a later state of this node than its disk holds (boot " + boot + ", " + peerMarks
                        + "; here boot " + parts.identity().current().bootCounter() + ", " + localMarks.get()
                        + "): the disk was restored");
    }

    /** Handles the loss of durable records, whose versions this node must not create again. */
    public void onDamage() {
        startNewGeneration(
                new HighestCounters(
                        parts.identity().current().bootCounter(),
                        localMarks.get().generation(),
                        newestEpoch.getAsLong()),
                "a part of this node's log is damaged, so its data will be compared with the other owners'"
                        + " replicas; keys that have no other replica may be lost");
    }

    /**
     * Handles a directory restored from a snapshot. It has lost its later promises about rings, and only peers know the
     * current epochs. A directory that was never in a cluster has made no promises.
     */
    public void onSnapshotRestored() {
        DiskIdentity identity = parts.identity().current();
        boolean isNew = identity.bootCounter() == 1;
        startNewGeneration(
                new HighestCounters(
                        identity.bootCounter(), identity.generation(), isNew ? 0 : DiskIdentity.PEER_EPOCH_UNKNOWN),
                "this data directory was restored from a snapshot and will be compared with the other"
                        + " owners' replicas");
    }

    /** The highest known counters of this node, and the epoch after which it may vote. */
    private record HighestCounters(long boot, long generation, long votesAfterEpoch) {}

    private void startNewGeneration(HighestCounters highest, String reason) {
        if (updating) {
            return;
        }
        updating = true;
        parts.publisher().setWriteBlock(WriteBlock.RESTORED, true);
        parts.events().reportAlarm(reason);
        try {
            parts.identity()
                    .change(
                            current -> current.withNewGeneration(
                                    highest.boot, highest.generation, highest.votesAfterEpoch),
                            this::onDurable);
        } catch (IllegalStateException e) {
            fatal.onFatal("this node cannot be given a new generation", e);
        }
    }

    /**
     * Called periodically.
     *
     * @param hasPeerOrIsSoleMember whether another member is alive or this node is the only member
     * @param onCollected called once this node knows after which epoch it may vote
     */
    void onTick(long nowMillis, boolean hasPeerOrIsSoleMember, Runnable onCollected) {
        if (!hasPeerOrIsSoleMember || parts.identity().current().votesAfterEpoch() != DiskIdentity.PEER_EPOCH_UNKNOWN) {
            firstContactMillis = -1;
        } else if (firstContactMillis < 0) {
            firstContactMillis = nowMillis;
        } else if (nowMillis - firstContactMillis >= COLLECT_MILLIS && !updating) {
            parts.identity().change(current -> current.withPeerEpoch(newestEpoch.getAsLong()), onCollected);
        }
    }

    /**
     * Stops waiting for epochs from the other members, because they have been declared lost.
     *
     * @param onKnown called once this node knows after which epoch it may vote; synchronously if it already does
     */
    public void onPeersDeclaredLost(Runnable onKnown) {
        if (parts.identity().current().votesAfterEpoch() == DiskIdentity.PEER_EPOCH_UNKNOWN) {
            parts.identity().change(current -> current.withPeerEpoch(newestEpoch.getAsLong()), onKnown);
        } else {
            onKnown.run();
        }
    }

    private void onDurable() {
        updating = false;
        onNewGeneration.accept(parts.identity().current());
    }
}
