package io.gramme.node.replication.restore;

import io.gramme.node.base.runtime.CellWriter;
import io.gramme.node.base.runtime.FatalHandler;
import io.gramme.node.base.runtime.ScatterGather;
import io.gramme.node.base.runtime.SerialExecutor;
import io.gramme.node.base.runtime.Timers;
import io.gramme.node.cluster.membership.DiskIdentity;
import io.gramme.node.cluster.membership.Membership;
import io.gramme.node.replication.restore.PartitionTrust.Level;
import io.gramme.node.store.storage.engine.Engine;
import io.gramme.ring.Epoch;
import io.gramme.ring.Member;
import io.gramme.ring.Ring;
import java.io.IOException;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Reacts to a restored or damaged disk: notifies the shards and persists their untrusted partitions. Confined to the
 * control loop, unless a method states otherwise.
 */
public final class NodeTrust {
    /** Two rounds of gossip to all members, after which every member that is or was recently alive is known. */
    private static final long CONTACT_CHECK_MILLIS = 10_000;

    private final Ports ports;
    private final Membership membership;
    private final List<ShardHandle> shards;
    private final UntrustedPartitionStore untrustedStore;
    private final byte[] persisted;
    private Consumer<Boolean> onUntrusted = hasUntrusted -> {};
    private boolean damaged;
    private boolean sweeping;
    private boolean fromSnapshot;
    private boolean awaitingContact;
    /**
     * The term of the first known ring, as seen by the process that detected the restore if there was one; 0 until
     * then.
     */
    private int firstTerm;

    /**
     * The dependencies.
     *
     * @param cell stores the untrusted partitions
     * @param disk an executor that may block on fsyncs
     */
    public record Ports(
            SerialExecutor control, Timers timers, CellWriter cell, SerialExecutor disk, FatalHandler fatal) {}

    /** A shard's trust state and its event loop. */
    public record ShardHandle(ShardTrust trust, SerialExecutor loop) {}

    /**
     * @param shards in the order of their numbers
     * @param persisted the cell's content from the previous process
     */
    public NodeTrust(Ports ports, Membership membership, List<ShardHandle> shards, byte[] persisted) {
        this.ports = ports;
        this.membership = membership;
        this.shards = List.copyOf(shards);
        this.persisted = persisted.clone();
        // After a restart during the checks, continue with the stored term.
        this.firstTerm = RestoredTerm.decode(persisted);
        this.fromSnapshot = firstTerm != 0;
        this.untrustedStore = new UntrustedPartitionStore(ports.cell(), shards.size(), firstTerm);
    }

    /** Passes the previous process's untrusted partitions to the shards. Call once the node is assembled. */
    public void start() {
        for (int i = 0; i < shards.size(); i++) {
            int shardIndex = i;
            ShardHandle shard = shards.get(i);
            Consumer<byte[]> onChange = encoded -> ports.control().execute(() -> persist(shardIndex, encoded));
            shard.loop.execute(() -> shard.trust.load(persisted, onChange));
        }
    }

    private void persist(int shard, byte[] encoded) {
        untrustedStore.update(shard, encoded);
        setSweeping(sweeping);
    }

    /** The node reports that it is untrusted until the records of damaged segments are repaired too. */
    public void setSweeping(boolean isSweeping) {
        sweeping = isSweeping;
        onUntrusted.accept(sweeping || untrustedStore.hasUntrusted());
    }

    /** Sets the listener that receives whether any partition is untrusted. Call before {@link #start}. */
    public void onUntrusted(Consumer<Boolean> listener) {
        onUntrusted = listener;
    }

    /** Stores the term before a ring of a later term can reach the disk, because one executor writes both. */
    private void persistTerm() {
        if (fromSnapshot && firstTerm != 0) {
            untrustedStore.saveTerm(firstTerm);
        }
    }

    private void forEachShard(Consumer<ShardTrust> action) {
        shards.forEach(shard -> shard.loop.execute(() -> action.accept(shard.trust)));
    }

    /** Handles the loss of part of the log. Keys may be missing, and only the other owners know which. */
    public void onLogDamage() {
        damaged = true;
        forEachShard(trust -> trust.markUntrusted(Level.NO_ABSENCE));
        membership.generations().onDamage();
    }

    /** Called when the store is open. Marks it as unchecked if it may hold records that were purged. */
    public void onStoreOpened(Engine engine) {
        if (engine.wasRestored()) {
            fromSnapshot = true;
            persistTerm();
            // The shards serve as replicas before the new generation is durable.
            forEachShard(trust -> trust.markUntrusted(Level.NOTHING));
            membership.generations().onSnapshotRestored();
        } else if (engine.hasSkippedDamage()) {
            // A lost removal revives a record. The node's votes on rings are not in the log, and remain valid.
            forEachShard(trust -> trust.markUntrusted(Level.NOTHING));
            onLogDamage();
        }
    }

    /**
     * Called when the data directory counts as restored and the new generation is durable. Its data may be outdated, so
     * it serves no reads until an exchange with each other owner has completed. Damage alone does not make the
     * data outdated, unless a replay skipped it, which {@link #onStoreOpened} has handled.
     *
     * @param engine {@code null} before the store is open
     */
    public void onNewGeneration(@Nullable Engine engine) {
        boolean restored = engine != null && engine.wasRestored();
        if (restored || !damaged) {
            forEachShard(trust -> trust.markUntrusted(Level.NOTHING));
        }
        if (engine != null && (restored || engine.hasSkippedDamage())) {
            whenPersisted(() -> clearMarkers(engine));
        }
        damaged = false;
    }

    /** Runs a task on the blocking executor once all partitions marked untrusted so far are persisted. */
    void whenPersisted(Runnable task) {
        ScatterGather.<Boolean>queryLoops(
                shards.stream().map(ShardHandle::loop).toList(),
                ports.control(),
                shard -> true,
                results -> ports.cell().afterWrites(() -> ports.disk().execute(task)));
    }

    private void clearMarkers(Engine engine) {
        try {
            engine.clearMarkers();
        } catch (IOException e) {
            ports.fatal().onFatal("cannot remove the marker of a restore or of damage from the data directory", e);
        }
    }

    /** Handles a new ring. In a term later than the one of the restore, the whole cluster may have been restored. */
    public void onRing(Ring ring, DiskIdentity identity) {
        int term = ring.epoch().term();
        if (firstTerm == 0) {
            firstTerm = term;
            persistTerm();
        } else if (term > firstTerm && !awaitingContact) {
            awaitingContact = true;
            awaitContact(false);
        }
        long restoredEpoch = identity.votesAfterEpoch();
        boolean clusterResumed = restoredEpoch > 0
                && restoredEpoch != DiskIdentity.PEER_EPOCH_UNKNOWN
                && Epoch.unpack(restoredEpoch).term() < ring.epoch().term();
        forEachShard(trust -> {
            trust.setRestoredEpoch(restoredEpoch);
            trust.setClusterResumed(clusterResumed);
        });
    }

    /**
     * Handles a term that began after the snapshot. This node knows which members the others have seen only
     * after it has been in contact with a majority of that term's voters for a while.
     *
     * @param wasInContact whether it was in contact with them at the previous check
     */
    private void awaitContact(boolean wasInContact) {
        boolean inContact = reachesVoterMajority();
        if (!wasInContact || !inContact) {
            ports.timers().schedule(CONTACT_CHECK_MILLIS, () -> awaitContact(inContact));
            return;
        }
        awaitingContact = false;
        if (fromSnapshot) {
            forEachShard(ShardTrust::stopAwaitingMissingOwners);
        }
    }

    private boolean reachesVoterMajority() {
        Ring ring = membership.ring();
        if (ring == null) {
            return false;
        }
        Set<Integer> absent = new TreeSet<>();
        for (Member member : ring.members().all()) {
            if (!membership.liveness(member.id()).isAliveOrSuspect()) {
                absent.add(member.index());
            }
        }
        return ring.voters().hasMajorityWithout(absent);
    }
}
