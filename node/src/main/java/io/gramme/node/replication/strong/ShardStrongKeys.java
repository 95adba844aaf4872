package io.gramme.node.replication.strong;

import io.gramme.node.replication.coordinator.KeyReplicaState;
import io.gramme.node.replication.coordinator.RequestFailure;
import io.gramme.node.replication.coordinator.StrongCommand;
import io.gramme.node.replication.coordinator.StrongRequest;
import io.gramme.node.replication.coordinator.service.ShardCoordinator;
import io.gramme.node.replication.coordinator.shard.Shard;
import io.gramme.node.store.causality.HybridClock;
import io.gramme.node.store.causality.StoredRecord;
import io.gramme.node.store.causality.StrongBallot;
import io.gramme.ring.Epoch;
import io.gramme.ring.Key;
import java.util.BitSet;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.IntToLongFunction;
import java.util.function.LongSupplier;

/** Assembles the strong keys of one shard. It responds to peers from the start. Confined to the shard's event loop. */
public final class ShardStrongKeys {
    private final StrongDependencies dependencies;
    private final RejoinScheduler rejoins;
    private final StrongTombstones tombstones;
    private final LockQueueService lockQueues;
    private final int[] shardPartitions;

    /**
     * The dependencies, all confined to the shard's event loop.
     *
     * @param purgeHorizon the purge horizon of a partition
     * @param restoredEpoch see {@link DataLossTracker#isLossAccepted}
     * @param resumedFromBackup whether the cluster has begun a new term since this disk was restored
     * @param alarm alerts operators
     */
    public record Ports(
            Promises promises,
            IntToLongFunction purgeHorizon,
            PartitionCopier copier,
            LongSupplier restoredEpoch,
            BooleanSupplier resumedFromBackup,
            Consumer<String> alarm) {}

    /** What a rejoin needs from the service that copies partitions. */
    public interface PartitionCopier {
        /** Whether this node, as a new owner, has copied and verified the partition. */
        boolean hasCopied(int partition);

        /** Fetches and fsyncs what a current owner has and this node lacks. */
        void catchUp(int partition, int owner, OnCaughtUp onEnd);

        /** Like {@link #catchUp}, for the strong keys alone and an owner in any region. */
        void fetchStrongKeys(int partition, int owner, OnCaughtUp onEnd);
    }

    /** Receives whether this node has everything that an owner had at the start, and whether that owner voted then. */
    @FunctionalInterface
    public interface OnCaughtUp {
        void onEnd(boolean complete, boolean ownerCanVote);
    }

    /**
     * The partitions in which this node does not vote, because it has lost data and not rejoined yet.
     *
     * @param rejoining those that need only time
     * @param waitingForOwner those of which another owner is down
     * @param waitingForRecovery those that lost a majority, and need {@code gramme cluster recover}
     */
    public record Status(List<Integer> rejoining, List<Integer> waitingForOwner, List<Integer> waitingForRecovery) {}

    /** @param shardPartitions this shard's partitions */
    public ShardStrongKeys(ShardCoordinator coordinator, Ports ports, int[] shardPartitions) {
        Shard shard = coordinator.shard();
        StrongAcceptor acceptor = new StrongAcceptor(shard, ports.promises(), ports.purgeHorizon());
        this.dependencies = new StrongDependencies(
                shard, ports.promises(), acceptor, new OwnerClient(shard), new HybridClock(0), coordinator.relays());
        this.shardPartitions = shardPartitions.clone();
        this.rejoins = new RejoinScheduler(dependencies, ports, shardPartitions);
        StrongHandler handler = new StrongHandler(dependencies, coordinator.replicas());
        this.tombstones = new StrongTombstones(shard, handler);
        handler.registerHandlers();
        this.lockQueues = new LockQueueService(dependencies, coordinator.watches()::wake);
        coordinator.watches().setQueues(lockQueues);
        coordinator.forwardStrongLists(new HomeRegionLists(shard)::forward);
        coordinator.setAcceptorSource(
                partition -> new KeyReplicaState.Acceptor(promise(partition), canVote(partition)));
        coordinator.register(StrongRequest.class, (request, route, onResult) -> {
            StrongCommand command = request.command();
            if (!command.isForFeed()) {
                shard.ports
                        .recentRequests()
                        .onRequest(
                                request.key(),
                                command.isChange(),
                                command.content().value().length(),
                                request.timeline().startedNanos());
            }
            RequestFailure rejection =
                    route.ring().isHome() ? null : dependencies.relays().admit(request.timeline(), route);
            if (rejection == null) {
                handler.start(request, route, onResult);
            } else {
                onResult.accept(request.failed(rejection));
            }
        });
    }

    /** Sets the generation of the disk, once the store is open and whenever it rises. */
    public void open(int generation) {
        dependencies.acceptor().open();
        lockQueues.open(dependencies.acceptor().records());
        dependencies.promises().onGeneration(generation);
        rejoins.check();
    }

    public void onView() {
        rejoins.check();
    }

    /** Stops background work before the store closes. */
    public void stop() {
        rejoins.stop();
        tombstones.stop();
    }

    /** Whether this node counts in the partition's quorums. */
    public boolean canVote(int partition) {
        return dependencies.acceptor().mayVote(partition);
    }

    /** Whether a comparison with this node finds all that it has voted for, now or before its region's handover. */
    public boolean hasAllVotedRecords(int partition) {
        return canVote(partition) || dependencies.acceptor().isHandingOver(partition);
    }

    /** The partitions of this shard in which this node votes under the home region of that ring version. */
    public BitSet takenOverPartitions(Epoch handoverEpoch) {
        BitSet partitions = new BitSet();
        for (int partition : shardPartitions) {
            partitions.set(
                    partition,
                    canVote(partition) && dependencies.promises().hasGainedVote(partition, handoverEpoch.packed()));
        }
        return partitions;
    }

    /** The highest ballot that this node has seen in the partition. */
    public StrongBallot promise(int partition) {
        return dependencies.promises().of(partition);
    }

    /** Whether this node agrees to purge a strong key's record. If not, it prepares a later purge. */
    public boolean mayPurge(Key key, StoredRecord stored) {
        return tombstones.mayPurge(key, stored);
    }

    /** Handles the loss of a strong key's record to damage. */
    public void onVoteLost(int partition) {
        dependencies.promises().onLoss(partition);
        rejoins.check();
    }

    public Status status() {
        return rejoins.status();
    }
}
