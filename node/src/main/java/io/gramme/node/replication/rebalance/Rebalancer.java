package io.gramme.node.replication.rebalance;

import io.gramme.node.base.background.BudgetState;
import io.gramme.node.base.runtime.CellWriter;
import io.gramme.node.base.runtime.DurableCell;
import io.gramme.node.base.runtime.Worker;
import io.gramme.node.cluster.membership.ClusterEvents;
import io.gramme.node.cluster.membership.JoinCandidates;
import io.gramme.node.cluster.membership.LocalIdentity;
import io.gramme.node.cluster.topology.AddressUpdater;
import io.gramme.node.cluster.topology.FeatureLevelService;
import io.gramme.node.cluster.topology.PlanService;
import io.gramme.node.cluster.topology.ReplacementStatus;
import io.gramme.node.cluster.topology.Replacer;
import io.gramme.node.cluster.topology.RingProposer;
import io.gramme.node.cluster.topology.RingService;
import io.gramme.node.cluster.topology.SelfHealing;
import io.gramme.node.cluster.topology.StagedPlan;
import io.gramme.node.cluster.transport.Shards;
import io.gramme.node.replication.rebalance.OwnershipCodec.Stored;
import io.gramme.ring.Addresses;
import io.gramme.ring.Epoch;
import io.gramme.ring.FeatureLevel;
import java.io.IOException;
import java.util.Optional;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Assembles one node's rebalancing: the shards' transfers and cleanup, the polling of members, and the proposal of the
 * next ring version. Confined to the control loop, except for its shards.
 */
public final class Rebalancer {
    private final RebalancePorts ports;
    private final OwnershipStore ownerships;
    private final LocalShards shards;
    private final MemberPoll poll;
    private final TransferMeter meter;
    private final RebalancePoller poller;
    private final PlanService plans;
    private final AddressUpdater addresses;
    private final FeatureLevelService featureLevels;
    private final SelfHealing healing;

    /** The opaque partition roles read from this node's disk. */
    public static final class SavedOwnerships {
        private final @Nullable Stored stored;

        private SavedOwnerships(@Nullable Stored stored) {
            this.stored = stored;
        }

        /**
         * Reads the cell. Blocks.
         *
         * @throws IOException if the disk fails or the cell is malformed
         */
        public static SavedOwnerships read(DurableCell cell) throws IOException {
            return new SavedOwnerships(OwnershipStore.read(cell).orElse(null));
        }
    }

    /**
     * The collaborators and settings.
     *
     * @param ownerships writes the cell that {@code saved} was read from
     * @param budget the state of the background budget, for estimates
     * @param supportedLevel the highest feature level that this release supports
     * @param autoRaise whether the cluster's feature level may rise automatically
     * @param planner computes plans off the control loop
     */
    public record Dependencies(
            RingService rings,
            LocalIdentity identity,
            CellWriter ownerships,
            SavedOwnerships saved,
            Supplier<BudgetState> budget,
            FeatureLevel supportedLevel,
            boolean autoRaise,
            Worker planner,
            ClusterEvents events,
            Replacer.Audit audit) {}

    public Rebalancer(RebalancePorts ports, Dependencies dependencies) {
        this.ports = ports;
        this.ownerships = new OwnershipStore(
                dependencies.ownerships(),
                dependencies.identity(),
                ports.control(),
                Optional.ofNullable(dependencies.saved().stored));
        this.shards = new LocalShards(ports);
        this.poll = new MemberPoll(ports, shards);
        this.meter = new TransferMeter(ports.clock(), ports.loops().size());
        RingProposer proposer = new RingProposer(
                dependencies.rings().ringStore(),
                dependencies.rings().register(),
                ports.membership(),
                ports.publisher());
        this.poller =
                new RebalancePoller(ports, poll, new SwitchProposer(ports, shards, proposer), meter::isTransferring);
        SizeCollector sizeCollector = new SizeCollector(ports, shards, poll, dependencies.budget());
        this.plans = new PlanService(
                proposer,
                ports.timers(),
                new StagedPlan(
                        proposer,
                        dependencies.planner(),
                        sizeCollector::collect,
                        new JoinCandidates(ports.membership())));
        this.addresses = new AddressUpdater(
                ports.timers(), proposer, dependencies.identity().current().node());
        this.featureLevels = new FeatureLevelService(
                new FeatureLevelService.Ports(ports.clock(), ports.timers()),
                proposer,
                dependencies.supportedLevel(),
                dependencies.autoRaise());
        this.healing = new SelfHealing(
                ports.clock(),
                ports.timers(),
                proposer,
                new Replacer.Ports(
                        plans,
                        dependencies.planner(),
                        sizeCollector::collect,
                        dependencies.events(),
                        dependencies.audit()));
    }

    /** Adds the next shard and registers its handlers. Call before anything runs. */
    public ShardRebalancer addShard(int shardIndex, ShardRebalancePorts shardPorts) {
        Shards sharding = new Shards(ports.loops().size());
        ShardRebalancer shard = new ShardRebalancer(
                shardPorts,
                new PartitionOwnerships(shardIndex, shardPorts, sharding, ownerships),
                new ShardRebalancer.Listener(
                        epoch -> ports.control().execute(() -> onRing(shardIndex, epoch)),
                        report -> ports.control().execute(() -> meter.onReport(shardIndex, report))));
        shards.add(shard);
        return shard;
    }

    private void onRing(int shard, Epoch epoch) {
        shards.onRing(shard, epoch);
        poll.updateBarrier();
    }

    /** Sets the addresses that this node advertises. The ring is updated to match them. */
    public void setAdvertisedAddresses(Addresses advertised) {
        addresses.setAddresses(advertised);
    }

    /** Starts the periodic work. Call once a ring is known. */
    public void start() {
        poller.start();
        addresses.start();
        featureLevels.start();
        healing.start();
    }

    public void stop() {
        poller.stop();
        addresses.stop();
        featureLevels.stop();
        healing.stop();
    }

    /** Discards transfer progress, because the data directory counts as restored and may have lost copied data. */
    public void onNewGeneration() {
        ownerships.discardCursors();
    }

    /** Returns the current transfers to and from this node. */
    public TransferStatus transfers() {
        return meter.transfers(ports.publisher().current().ring());
    }

    /** Returns the state of automatic replacement. Thread-safe. */
    public ReplacementStatus replacement() {
        return healing.status();
    }

    /** Returns the service through which operators change the ring. */
    public PlanService plans() {
        return plans;
    }

    /** Returns the service that reports and raises the cluster's feature level. */
    public FeatureLevelService featureLevels() {
        return featureLevels;
    }
}
