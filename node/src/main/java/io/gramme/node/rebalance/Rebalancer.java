package io.gramme.node.rebalance;

import io.gramme.node.membership.LocalIdentity;
import io.gramme.node.membership.UnseatedNodes;
import io.gramme.node.rebalance.PartitionRoleCodec.Stored;
import io.gramme.node.runtime.CellWriter;
import io.gramme.node.runtime.DurableCell;
import io.gramme.node.topology.AddressUpdater;
import io.gramme.node.topology.LevelService;
import io.gramme.node.topology.PlanService;
import io.gramme.node.topology.RingProposer;
import io.gramme.node.topology.RingService;
import io.gramme.node.transport.Shards;
import io.gramme.ring.Addresses;
import io.gramme.ring.Epoch;
import io.gramme.ring.FeatureLevel;
import java.io.IOException;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Everything about moving partitions on one node, put together: what its shards copy and clean up, what the members report,
 * and who proposes the next ring. Lives on the control loop, but for its shards.
 */
public final class Rebalancer {
    private final RebalancePorts ports;
    private final PartitionRoleStore roles;
    private final LocalShards shards;
    private final MemberPoll poll;
    private final TransferMeter meter;
    private final RebalanceRounds rounds;
    private final PlanService plans;
    private final AddressUpdater addresses;
    private final LevelService levels;

    /** What a disk holds of this node's partition roles; opaque. */
    public static final class Saved {
        private final @Nullable Stored stored;

        private Saved(@Nullable Stored stored) {
            this.stored = stored;
        }

        /**
         * Reads the cell; blocks.
         *
         * @throws IOException when the disk fails or the cell cannot be read
         */
        public static Saved read(DurableCell cell) throws IOException {
            return new Saved(PartitionRoleStore.read(cell).orElse(null));
        }
    }

    /**
     * What it works with.
     *
     * @param roles writes the cell that {@code saved} was read from
     * @param bytesPerSecond at which partitions are copied, for estimates
     * @param speaks the highest feature level that this release speaks
     * @param risesAlone whether the cluster's level may rise by itself
     */
    public record Parts(
            RingService rings,
            LocalIdentity identity,
            CellWriter roles,
            Saved saved,
            long bytesPerSecond,
            FeatureLevel speaks,
            boolean risesAlone) {}

    public Rebalancer(RebalancePorts ports, Parts parts) {
        this.ports = ports;
        this.roles = new PartitionRoleStore(
                parts.roles(), parts.identity(), ports.control(), Optional.ofNullable(parts.saved().stored));
        this.shards = new LocalShards(ports);
        this.poll = new MemberPoll(ports, shards);
        this.meter = new TransferMeter(ports.clock(), ports.loops().size());
        RingProposer rings =
                new RingProposer(parts.rings().keeper(), parts.rings().register(), ports.membership(), ports.board());
        this.rounds = new RebalanceRounds(ports, poll, new SwitchProposer(ports, shards, rings), meter::isTransferring);
        SizeSurvey survey = new SizeSurvey(ports, shards, poll);
        this.plans = new PlanService(
                rings, ports.timers(), survey::take, new UnseatedNodes(ports.membership()), parts.bytesPerSecond());
        this.addresses = new AddressUpdater(
                ports.timers(), rings, parts.identity().current().node());
        this.levels = new LevelService(
                new LevelService.Ports(ports.clock(), ports.timers()), rings, parts.speaks(), parts.risesAlone());
    }

    /** Adds the next shard; before anything runs. Its handlers are set on return. */
    public ShardRebalancer addShard(int number, ShardRebalancePorts shardPorts) {
        Shards division = new Shards(ports.loops().size());
        ShardRebalancer shard = new ShardRebalancer(
                shardPorts,
                new PartitionRoles(number, shardPorts, division, roles),
                new ShardRebalancer.Listener(
                        epoch -> ports.control().execute(() -> onRing(number, epoch)),
                        report -> ports.control().execute(() -> meter.onReport(number, report))));
        shards.add(shard);
        return shard;
    }

    private void onRing(int shard, Epoch epoch) {
        shards.onRing(shard, epoch);
        poll.updateBarrier();
    }

    /** The addresses that this node advertises; the ring is changed to hold them. */
    public void listensAt(Addresses advertised) {
        addresses.listensAt(advertised);
    }

    /** A ring is known. */
    public void start() {
        rounds.start();
        addresses.start();
        levels.start();
    }

    public void stop() {
        rounds.stop();
        addresses.stop();
        levels.stop();
    }

    /** This directory counts as restored: what it had copied may be lost. */
    public void onIdentityRaised() {
        roles.voidCursors();
    }

    /** What moves to and from this node now. */
    public Transfers transfers() {
        return meter.transfers(ports.board().current().ring());
    }

    /** Where operators change the ring. */
    public PlanService plans() {
        return plans;
    }

    /** The cluster's feature level, and where it is raised. */
    public LevelService levels() {
        return levels;
    }
}
