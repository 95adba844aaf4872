package io.gramme.node.app;

import io.gramme.node.base.admission.AdmissionGate;
import io.gramme.node.base.background.Background;
import io.gramme.node.base.background.BackgroundBudget;
import io.gramme.node.base.config.GrammeConfig;
import io.gramme.node.base.requests.RecentRequests;
import io.gramme.node.base.requests.SlowSyncs;
import io.gramme.node.base.runtime.Invariants;
import io.gramme.node.base.runtime.Randomness;
import io.gramme.node.base.traces.Tracer;
import io.gramme.node.cluster.buckets.BucketRegistry;
import io.gramme.node.cluster.buckets.BucketViews;
import io.gramme.node.cluster.clocks.PeerClocks;
import io.gramme.node.cluster.membership.ClusterEvents;
import io.gramme.node.cluster.membership.ClusterViewPublisher;
import io.gramme.node.cluster.membership.ClusterViews;
import io.gramme.node.cluster.membership.CounterRangeReserver;
import io.gramme.node.cluster.membership.ReconnectTrigger;
import io.gramme.node.cluster.transport.NodeTransport;
import io.gramme.node.cluster.transport.Shards;
import io.gramme.node.cluster.transport.Transport;
import io.gramme.node.replication.coordinator.CoordinatorSettings;
import io.gramme.node.replication.coordinator.service.ShardCoordinator;
import io.gramme.node.replication.coordinator.shard.CoordinatorPorts;
import io.gramme.node.replication.coordinator.shard.ShardStore;
import io.gramme.node.replication.coordinator.shard.TargetMisses;
import io.gramme.node.replication.handoff.HandoffSettings;
import io.gramme.node.replication.handoff.HintDelivery;
import io.gramme.node.replication.handoff.Hints;
import io.gramme.node.replication.purge.PurgeHorizonStore;
import io.gramme.node.replication.purge.PurgeSettings;
import io.gramme.node.replication.purge.ShardPurge;
import io.gramme.node.replication.rebalance.ShardRebalancer;
import io.gramme.node.replication.rebalance.TransferStore;
import io.gramme.node.replication.repair.AntiEntropy;
import io.gramme.node.replication.repair.ExchangePorts;
import io.gramme.node.replication.repair.ShardRepair;
import io.gramme.node.replication.restore.QuarantineFiles;
import io.gramme.node.replication.restore.ShardTrust;
import io.gramme.node.store.causality.ActorIdentity;
import io.gramme.node.store.causality.CounterRangeAllocator.Granted;
import io.gramme.node.store.causality.ShardActorNumbers;
import io.gramme.node.store.causality.SipHash;
import io.gramme.node.store.storage.RecordStore;
import io.gramme.node.store.storage.Storage;
import io.gramme.node.store.storage.Trees;
import io.gramme.ring.Partitions;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * One shard of a node: its part of the store, its transport, and the services that use them. It responds to peers from
 * startup, and serves data once the node has joined the ring and opened its store. Confined to the shard's event loop.
 */
final class NodeShard {
    private static final long REFILL_MILLIS = 100;
    private static final int SLOW_MILLIS = 250;
    /** The limit on concurrent replica requests, as a multiple of the limit on client requests. */
    private static final int REPLICA_SHARE = 4;
    /** The number of concurrent anti-entropy exchanges that a node initiates; at least one per shard. */
    private static final int EXCHANGES = 2;

    private final GrammeConfig config;
    private final Shared node;
    private final NodePorts ports;
    private final LoopPorts loop;
    private final Transport transport;
    private final ClusterViews views;
    private final Partitions partitions;
    private final int[] own;
    private final AdmissionGate gate;
    private final PeerClocks clocks;
    private final RecentRequests recent;
    private final Tracer tracer;
    private final ShardCoordinator coordinator;
    private final ShardPurge purge;
    private final ShardTrust trust;
    private final ShardRepair repair;
    private ShardActorNumbers epochs = new ShardActorNumbers();
    private @Nullable ActorIdentity identity;
    private @Nullable RecordStore records;
    private @Nullable Hints hints;
    private @Nullable HintDelivery handingOff;
    private boolean asking;
    private boolean drained;
    private @Nullable ShardRebalancer rebalancer;

    /** The dependencies that all shards of a node share. */
    record Shared(
            NodePorts ports,
            NodeTransport transport,
            ClusterViewPublisher board,
            BucketRegistry buckets,
            CounterRangeReserver counterRange,
            BackgroundBudget budget,
            QuarantineFiles quarantine,
            PurgeHorizonStore horizons,
            ClusterEvents events,
            SlowSyncs syncs) {}

    /** The shard's storage and Merkle trees, the key for version hashes, and a task that reclaims freed space. */
    record Store(Storage storage, Trees trees, SipHash versions, Runnable tidy) {}

    NodeShard(GrammeConfig config, Shared node, int number) {
        this.config = config;
        this.node = node;
        this.ports = node.ports();
        this.loop = ports.shards().get(number);
        this.transport = node.transport().shard(number);
        this.views = node.board().views(number);
        this.partitions = new Partitions(config.replication().partitions());
        Shards division = new Shards(ports.shards().size());
        this.own = IntStream.range(0, partitions.count())
                .filter(partition -> division.of(partition) == number)
                .toArray();
        Randomness randomness = ports.randomness().fork("shard " + number);
        int inflight = Math.max(1, config.limits().inflight() / division.count());
        this.gate = new AdmissionGate(
                inflight,
                inflight * REPLICA_SHARE,
                node.budget().watching(ports.metrics().admission()));
        this.clocks = new PeerClocks(
                new PeerClocks.Ports(ports.clock(), loop.timers(), transport, views, randomness.fork("clocks")));
        BucketViews buckets = node.buckets().views(number);
        this.recent = new RecentRequests(
                new BucketLevels(buckets, config.objectives()), ports.metrics().objectives());
        this.tracer = tracer(randomness.fork("traces"));
        this.coordinator = new ShardCoordinator(
                new CoordinatorPorts(
                        ports.clock(),
                        loop.timers(),
                        transport,
                        views,
                        buckets,
                        randomness.fork("coordinator"),
                        gate,
                        node.budget().watching(ports.metrics().coordinator()),
                        clocks::wallMillis,
                        recent,
                        tracer),
                settings(config));
        views.onChange(new ReconnectTrigger(transport));
        this.purge = newPurge();
        this.trust = new ShardTrust(
                new ShardTrust.Ports(
                        loop.timers(),
                        views,
                        budget(),
                        purge.peers(),
                        node.quarantine().port(loop.loop()),
                        ports.metrics().purge(),
                        ports.metrics().antiEntropy()),
                own);
        this.repair = newRepair(randomness.fork("repair"), Math.max(1, EXCHANGES / division.count()));
        coordinator.trust(trust);
        coordinator.lastRepair(repair::lastRoundMillis);
    }

    private Tracer tracer(Randomness randomness) {
        GrammeConfig.Traces settings = config.traces();
        return settings.isOn()
                ? new Tracer(
                        new Tracer.Ports(ports.spans(), ports.clock(), randomness),
                        config.node().name(),
                        settings.ratio())
                : Tracer.OFF;
    }

    private Background budget() {
        return node.budget().port(loop.loop());
    }

    private ShardPurge newPurge() {
        GrammeConfig.Repair settings = config.repair();
        return new ShardPurge(
                new ShardPurge.Ports(
                        ports.clock(),
                        loop.timers(),
                        transport,
                        views,
                        budget(),
                        node.horizons().port(loop.loop()),
                        ports.metrics().purge()),
                new ShardPurge.Settings(
                        PurgeSettings.after(settings.purgeAfter().toMillis()),
                        partitions,
                        settings.ledgerKeep().toMillis()));
    }

    private ShardRepair newRepair(Randomness randomness, int exchanges) {
        ExchangePorts outside = new ExchangePorts(
                ports.clock(),
                loop.timers(),
                transport,
                views,
                budget(),
                randomness,
                ports.metrics().antiEntropy());
        ShardRepair.Settings settings = new ShardRepair.Settings(
                new AntiEntropy.Settings(config.repair().interval(), exchanges),
                config.repair().auditInterval());
        return new ShardRepair(
                outside,
                settings,
                trust,
                text -> ports.control().loop().execute(() -> node.events().alarm(text)));
    }

    private static CoordinatorSettings settings(GrammeConfig config) {
        GrammeConfig.Replication replication = config.replication();
        return new CoordinatorSettings(
                replication.r(),
                replication.w(),
                replication.pr(),
                replication.pw(),
                replication.sloppy(),
                (int) config.timeouts().replica().toMillis(),
                SLOW_MILLIS);
    }

    LoopPorts loop() {
        return loop;
    }

    /** Returns the coordinator for this shard's keys. */
    ShardCoordinator coordinator() {
        return coordinator;
    }

    /** Returns the statistics of recent requests. */
    RecentRequests recent() {
        return recent;
    }

    Tracer tracer() {
        return tracer;
    }

    /** Returns the tracker of untrusted partitions. */
    ShardTrust trust() {
        return trust;
    }

    ShardRepair repair() {
        return repair;
    }

    /** Returns the records, or {@code null} until the node has joined the ring. */
    @Nullable
    RecordStore records() {
        return records;
    }

    /** Returns the hints, or {@code null} until the node has joined the ring. */
    @Nullable
    Hints hints() {
        return hints;
    }

    /** Returns the readings of the peers' clocks. */
    PeerClocks clocks() {
        return clocks;
    }

    boolean hasHints() {
        Hints kept = hints;
        return kept != null && !kept.view().isEmpty();
    }

    /** Sets the shard's rebalancer. Call before anything runs. */
    void rebalancer(ShardRebalancer part) {
        rebalancer = part;
    }

    /** Stops or resumes serving clients. The shard continues to serve as a replica. */
    void rest(boolean resting) {
        gate.rest(resting);
    }

    /** Permanently stops serving clients and stops background work. */
    void drain() {
        drained = true;
        gate.drain();
        repair.stop();
        trust.stop();
        if (rebalancer != null) {
            rebalancer.stop();
        }
        if (handingOff != null) {
            handingOff.stop();
        }
        purge.stop();
        clocks.stop();
    }

    /**
     * Activates the shard under an actor identity, which all later dots use. Called once the node has joined the ring
     * and opened its store, and again for each new generation or start number.
     */
    void become(ActorIdentity now, Store store) {
        if (drained || now.equals(identity)) {
            // When draining, work started now would not finish before the store closes.
            return;
        }
        boolean first = identity == null;
        identity = now;
        epochs = new ShardActorNumbers();
        asking = false;
        ShardRebalancer moves =
                Invariants.present(rebalancer, "the rebalancer must be set before the shard is activated");
        RecordStore mine = new RecordStore(store.storage(), now, store.versions(), purge.ledger(store.storage()));
        mine.onMarkerEnded(ports.metrics().coordinator()::markerEnded);
        mine.takesLive(key -> moves.takesRecords(partitions.of(key.hash())));
        mine.onDiscarded(versions -> {
            for (int i = 0; i < versions; i++) {
                ports.metrics().coordinator().concurrentVersionDropped();
            }
        });
        records = mine;
        Hints kept = hints;
        if (kept == null) {
            kept = newHints(mine);
            hints = kept;
        } else {
            kept.actAs(mine);
        }
        purge.open(
                new ShardPurge.Store(mine, store.trees(), store.tidy()),
                moves::isUnsettled,
                trust::canVoteNotFound,
                own);
        moves.open(new TransferStore(
                mine, store.trees(), (key, hash, payload) -> purge.adopt(mine, key, hash, payload), trust));
        coordinator.open(new ShardStore(mine, kept, epochs, misses(moves)));
        repair.seat(mine, store.trees(), partitions, own);
        trust.open(mine, kept);
        if (first) {
            clocks.start();
            refillNowAndThen();
        } else {
            refill();
        }
    }

    private static TargetMisses misses(ShardRebalancer moves) {
        return new TargetMisses() {
            @Override
            public boolean mayMerge(int partition) {
                return moves.takesRecords(partition);
            }

            @Override
            public void note(int partition, Consumer<Boolean> onNoted) {
                onNoted.accept(moves.noteMissed(partition));
            }
        };
    }

    private Hints newHints(RecordStore mine) {
        boolean durable = config.storage().sync() == GrammeConfig.Sync.GROUP;
        HandoffSettings settings = new HandoffSettings(
                config.hints().maxBytes() / ports.shards().size(),
                config.hints().maxAge().toMillis(),
                durable);
        Hints made = new Hints(
                mine,
                new Hints.Ports(ports.clock(), loop.timers(), ports.metrics().handoff(), repair.exchanges()::markDue),
                settings,
                own);
        HintDelivery.Ports delivery =
                new HintDelivery.Ports(ports.clock(), loop.timers(), transport, views, budget(), trust::holdsBack);
        HintDelivery deliverer = new HintDelivery(made, delivery, settings);
        deliverer.start();
        handingOff = deliverer;
        made.start();
        return made;
    }

    private void refillNowAndThen() {
        refill();
        loop.timers().schedule(REFILL_MILLIS, this::refillNowAndThen);
    }

    private void refill() {
        if (!asking && epochs.isLow()) {
            asking = true;
            ShardActorNumbers filling = epochs;
            ports.control()
                    .loop()
                    .execute(() -> node.counterRange()
                            .take(granted -> loop.loop().execute(() -> onGranted(filling, granted))));
        }
    }

    @SuppressWarnings("ReferenceEquality") // a counter range granted to a replaced identity is void
    private void onGranted(ShardActorNumbers filling, Granted granted) {
        if (filling == epochs) {
            asking = false;
            filling.refill(granted);
            refill();
        }
    }
}
