package io.gramme.node.app;

import io.gramme.node.api.http.exchange.RequestGate;
import io.gramme.node.app.ShardService.OpenStore;
import io.gramme.node.base.admission.AdmissionGate;
import io.gramme.node.base.background.Background;
import io.gramme.node.base.background.BackgroundBudget;
import io.gramme.node.base.config.GrammeConfig;
import io.gramme.node.base.isolation.ShardGuard;
import io.gramme.node.base.requests.RecentRequests;
import io.gramme.node.base.runtime.Invariants;
import io.gramme.node.base.runtime.Randomness;
import io.gramme.node.base.traces.Tracer;
import io.gramme.node.cluster.buckets.BucketRegistry;
import io.gramme.node.cluster.buckets.BucketViews;
import io.gramme.node.cluster.clocks.PeerClocks;
import io.gramme.node.cluster.indexes.IndexRegistry;
import io.gramme.node.cluster.membership.ClusterEvents;
import io.gramme.node.cluster.membership.ClusterViewPublisher;
import io.gramme.node.cluster.membership.ClusterViews;
import io.gramme.node.cluster.membership.CounterRangeReserver;
import io.gramme.node.cluster.membership.ReconnectTrigger;
import io.gramme.node.cluster.transport.GuardedTransport;
import io.gramme.node.cluster.transport.NodeTransport;
import io.gramme.node.cluster.transport.Shards;
import io.gramme.node.cluster.transport.Transport;
import io.gramme.node.replication.coordinator.service.ShardCoordinator;
import io.gramme.node.replication.coordinator.shard.CoordinatorPorts;
import io.gramme.node.replication.coordinator.shard.ShardStore;
import io.gramme.node.replication.expiry.ExpiryService;
import io.gramme.node.replication.handoff.HintDelivery;
import io.gramme.node.replication.handoff.Hints;
import io.gramme.node.replication.handoff.ShardHandoff;
import io.gramme.node.replication.purge.PurgeHorizon;
import io.gramme.node.replication.purge.PurgeHorizonStore;
import io.gramme.node.replication.purge.ShardPurge;
import io.gramme.node.replication.rebalance.LedgerImporter;
import io.gramme.node.replication.rebalance.ShardRebalancer;
import io.gramme.node.replication.rebalance.TransferStore;
import io.gramme.node.replication.region.ShardRegions;
import io.gramme.node.replication.region.ShardServices;
import io.gramme.node.replication.repair.ExchangePorts;
import io.gramme.node.replication.repair.ShardRepair;
import io.gramme.node.replication.restore.QuarantineFiles;
import io.gramme.node.replication.restore.ShardTrust;
import io.gramme.node.replication.strong.PromiseStore;
import io.gramme.node.replication.strong.ShardStrongKeys;
import io.gramme.node.store.causality.ActorIdentity;
import io.gramme.node.store.causality.CounterRangeAllocator.Granted;
import io.gramme.node.store.causality.ShardActorNumbers;
import io.gramme.node.store.causality.SipHash;
import io.gramme.node.store.storage.MerkleTrees;
import io.gramme.node.store.storage.RecordStore;
import io.gramme.node.store.storage.Storage;
import io.gramme.ring.Key;
import io.gramme.ring.Partitions;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * One shard of a node: its part of the store, its transport, and the services that use them. It responds to peers from
 * startup, and serves data once the node has joined the ring and opened its store. Confined to the shard's event loop.
 */
final class NodeShard {
    private static final long REFILL_INTERVAL_MILLIS = 100;
    /** The limit on concurrent replica requests, as a multiple of the limit on client requests. */
    private static final int REPLICA_LIMIT_FACTOR = 4;

    private static final ClusterViews.Listener NO_VIEW_LISTENER = (before, after) -> {};

    private final GrammeConfig config;
    private final Shared node;
    private final int shardIndex;
    private final NodePorts ports;
    private final ShardGuard guard;

    /** The loop and the transport, as the services use them: an exception fails only its task. */
    private final LoopPorts loop;

    private final Transport transport;
    private final ClusterViews views;
    private final Partitions partitions;
    private final int[] shardPartitions;
    private final AdmissionGate gate;
    private final PeerClocks clocks;
    private final RecentRequests recentRequests;
    private final Tracer tracer;
    private final ShardCoordinator coordinator;
    private final PurgeHorizon horizon;
    private final ShardPurge purge;
    private final ShardTrust trust;
    private final ShardRepair repair;
    private final ShardHandoff handoff;
    private @Nullable ShardStrongKeys strong;
    private @Nullable ShardRegions regions;
    private List<ShardService> services = List.of();
    private Predicate<Key> acceptsRecord = key -> false;
    private ShardActorNumbers actorNumbers = new ShardActorNumbers();
    private @Nullable ActorIdentity identity;
    private @Nullable RecordStore records;
    private boolean refilling;
    private boolean drained;

    /** The dependencies that all shards of a node share. */
    record Shared(
            NodePorts ports,
            NodeTransport transport,
            ClusterViewPublisher publisher,
            BucketRegistry buckets,
            IndexRegistry indexes,
            CounterRangeReserver counterRange,
            BackgroundBudget budget,
            SharedStores stores,
            ClusterEvents events,
            EngineHooks hooks) {}

    /** The stores of the files that the shards share. */
    record SharedStores(QuarantineFiles quarantine, PurgeHorizonStore horizons, PromiseStore promises) {}

    /** The shard's storage and Merkle trees, the key for version hashes, and a task that reclaims freed space. */
    record Store(
            Storage storage, MerkleTrees trees, SipHash versionKey, Runnable reclaimSpace, Runnable reclaimAllSpace) {}

    NodeShard(GrammeConfig config, Shared node, int shardIndex) {
        this.config = config;
        this.node = node;
        this.shardIndex = shardIndex;
        this.ports = node.ports();
        this.guard = new ShardGuard(ports.clock(), loop().timers(), ports.probe(), this::raiseAlarm);
        this.loop = new LoopPorts(guard.around(loop().loop()), guard.around(loop().timers()));
        this.transport = new GuardedTransport(node.transport().shard(shardIndex), guard);
        this.views = node.publisher().views(shardIndex);
        this.partitions = new Partitions(config.replication().partitions());
        this.shardPartitions = partitionsOfShard();
        Randomness randomness = ports.randomness().fork("shard " + shardIndex);
        int inflight = config.limits().inflight();
        this.gate = new AdmissionGate(
                inflight,
                inflight * REPLICA_LIMIT_FACTOR,
                node.budget().observe(ports.metrics().admission()));
        this.clocks = new PeerClocks(
                new PeerClocks.Ports(ports.clock(), loop.timers(), transport, views, randomness.fork("clocks")));
        BucketViews buckets = node.buckets().views(shardIndex);
        this.recentRequests = new RecentRequests(
                new BucketServiceLevels(buckets, config.objectives()),
                ports.metrics().objectives());
        this.tracer = SpanExporter.tracer(config, ports, randomness.fork("traces"));
        this.coordinator = new ShardCoordinator(
                new CoordinatorPorts(
                        ports.clock(),
                        loop.timers(),
                        transport,
                        views,
                        buckets,
                        randomness.fork("coordinator"),
                        gate,
                        ports.memory(),
                        ports.metrics().coordinator(),
                        clocks::wallMillis,
                        clocks::agreedMillisAt,
                        recentRequests,
                        tracer,
                        guard,
                        node.hooks().usage()),
                ShardAdapters.coordinatorSettings(config, ports.maxRecordBytes()));
        coordinator.shard().pauses.onDelay(ports.metrics().admission().loopDelays(shardIndex));
        views.onChange(new ReconnectTrigger(transport));
        this.horizon = node.stores().horizons().port(loop.loop());
        this.purge = newPurge();
        this.trust = new ShardTrust(
                new ShardTrust.Ports(
                        loop.timers(),
                        views,
                        budget(),
                        purge.peers(),
                        node.stores().quarantine().port(loop.loop()),
                        ports.metrics().purge(),
                        ports.metrics().antiEntropy()),
                shardPartitions);
        this.repair = newRepair(randomness.fork("repair"));
        this.handoff = newHandoff();
        coordinator.setLastRepairSource(repair::lastExchangeMillis);
    }

    private int[] partitionsOfShard() {
        Shards shards = new Shards(ports.shards().size());
        return IntStream.range(0, partitions.count())
                .filter(partition -> shards.of(partition) == shardIndex)
                .toArray();
    }

    private Background budget() {
        return node.budget().forLoop(loop.loop());
    }

    private ShardPurge newPurge() {
        return new ShardPurge(
                new ShardPurge.Ports(
                        ports.clock(),
                        loop.timers(),
                        transport,
                        views,
                        budget(),
                        horizon,
                        ports.metrics().purge()),
                ShardAdapters.purgeSettings(config));
    }

    private ShardRepair newRepair(Randomness randomness) {
        ExchangePorts exchangePorts = new ExchangePorts(
                ports.clock(),
                loop.timers(),
                transport,
                views,
                budget(),
                randomness,
                ports.metrics().antiEntropy());
        guard.onDamage((key, reason) -> repair.onReadFailed(partitions.of(key.hash()), key, reason));
        return new ShardRepair(
                exchangePorts,
                ShardAdapters.repairSettings(config, ports.shards().size()),
                trust,
                this::raiseAlarm);
    }

    private void raiseAlarm(String text) {
        ports.control().loop().execute(() -> node.events().reportAlarm(text));
    }

    LoopPorts loop() {
        return ports.shards().get(shardIndex);
    }

    LoopPorts guardedLoop() {
        return loop;
    }

    Transport transport() {
        return transport;
    }

    ShardGuard guard() {
        return guard;
    }

    /** Returns the coordinator for this shard's keys. */
    ShardCoordinator coordinator() {
        return coordinator;
    }

    /** Returns the statistics of recent requests. */
    RecentRequests recentRequests() {
        return recentRequests;
    }

    RequestGate.Ports entry() {
        return new RequestGate.Ports(
                coordinator.shard().pauses,
                loop.timers(),
                ports.memory(),
                node.buckets().views(shardIndex));
    }

    Tracer tracer() {
        return tracer;
    }

    /** Returns the tracker of untrusted partitions. */
    ShardTrust trust() {
        return trust;
    }

    ShardStrongKeys strong() {
        return Invariants.checkNotNull(strong, "the shard must be assembled first");
    }

    ShardRegions regions() {
        return Invariants.checkNotNull(regions, "the shard must be assembled first");
    }

    ShardRepair repair() {
        return repair;
    }

    /** Returns the records, or {@code null} until the node has joined the ring. */
    @Nullable
    RecordStore records() {
        return records;
    }

    ShardHandoff handoff() {
        return handoff;
    }

    /** Returns the hints, or {@code null} until the node has joined the ring. */
    @Nullable
    Hints hints() {
        return handoff.hints();
    }

    /** Returns the readings of the peers' clocks. */
    PeerClocks clocks() {
        return clocks;
    }

    boolean hasHints() {
        Hints stored = hints();
        return stored != null
                && (!stored.isCountComplete() || !stored.totalsByTarget().isEmpty());
    }

    /**
     * Completes the shard with its rebalancer, and lists its services. They are opened in the order of the list, and
     * receive cluster views and stop in reverse order. Call before anything runs.
     */
    void assemble(ShardRebalancer rebalancer) {
        trust.setUnsettledTest(rebalancer::hasUnpushedData);
        coordinator.setTrust(trust);
        coordinator.shard().setIndexes(node.indexes().shard(shardIndex)::of);
        coordinator.setPurgeQueries(purge.peers()::queryLocally);
        acceptsRecord = key -> rebalancer.acceptsRecords(partitions.of(key.hash()));
        strong = new ShardStrongKeys(
                coordinator,
                new ShardStrongKeys.Ports(
                        node.stores().promises().forShard(loop.loop()),
                        horizon::newest,
                        ShardAdapters.partitionCopier(rebalancer),
                        trust::restoredEpoch,
                        trust::hasClusterResumed,
                        this::raiseAlarm),
                shardPartitions);
        repair.onVoteLost(strong::onVoteLost);
        ShardServices parts = new ShardServices(
                coordinator, repair.antiEntropy(), trust, horizon, this::hints, rebalancer::hasUnpushedData);
        ShardRegions shardRegions = RegionWiring.createShardRegions(config, node, shardIndex, this, parts);
        regions = shardRegions;
        ExpiryService.Ports expiry = ExpiryWiring.ports(ports, loop.timers(), views, budget());
        services = List.of(
                new ShardService(
                        store -> handoff.open(store.records(), shardPartitions), handoff::onView, handoff::stop),
                new ShardService(store -> openPurge(store, rebalancer), NO_VIEW_LISTENER, purge::stop),
                TenantWiring.dropScan(node, shardIndex, this, budget(), partitions),
                ExpiryWiring.emptying(expiry, partitions, shardPartitions),
                ExpiryWiring.events(expiry, node.buckets().editor(shardIndex), shardPartitions),
                ExpiryWiring.earlyPurge(expiry, node.buckets().editor(shardIndex), this, purge),
                IndexWiring.nameBackfill(views, budget(), loop),
                IndexWiring.builder(node.indexes().shard(shardIndex), coordinator.shard().quotas, budget(), loop),
                new ShardService(store -> openRebalancer(store, rebalancer), rebalancer::onView, rebalancer::stop),
                // The coordinator follows the views itself, and serves as a replica until the process ends.
                new ShardService(store -> openCoordinator(store, rebalancer), NO_VIEW_LISTENER, () -> {}),
                repairAndTrust(),
                new ShardService(
                        store -> shardRegions.open(store.records(), store.trees(), partitions),
                        shardRegions::onView,
                        shardRegions::stop),
                new ShardService(
                        store -> strong().open(store.records().identity().generation()),
                        (before, after) -> strong().onView(),
                        strong::stop));
        views.onChange((before, after) ->
                forEachServiceReversed(service -> service.viewListener().onView(before, after)));
    }

    private void forEachServiceReversed(Consumer<ShardService> action) {
        for (int i = services.size() - 1; i >= 0; i--) {
            action.accept(services.get(i));
        }
    }

    private void openPurge(OpenStore store, ShardRebalancer rebalancer) {
        purge.open(
                new ShardPurge.Store(store.records(), store.trees(), store.reclaimSpace(), strong()::mayPurge),
                rebalancer::hasUnpushedData,
                shardPartitions);
    }

    int[] ownPartitions() {
        return shardPartitions;
    }

    private void openRebalancer(OpenStore store, ShardRebalancer rebalancer) {
        LedgerImporter ledger = (key, hash, payload) -> purge.adopt(store.records(), key, hash, payload);
        rebalancer.open(new TransferStore(
                store.records(),
                store.trees(),
                ledger,
                ShardAdapters.horizons(horizon),
                trust,
                strong()::hasAllVotedRecords,
                config.replication().w().orElse(Integer.MAX_VALUE),
                store.reclaimAllSpace()));
    }

    private void openCoordinator(OpenStore store, ShardRebalancer rebalancer) {
        coordinator.open(
                new ShardStore(store.records(), openHints(), actorNumbers, ShardAdapters.targetMisses(rebalancer)));
    }

    /** Repair always goes first, because trust marks partitions as due in the schedule that repair has just built. */
    private ShardService repairAndTrust() {
        return new ShardService(
                store -> {
                    repair.open(store.records(), store.trees(), partitions, shardPartitions);
                    trust.open(store.records(), openHints(), purge.ledgerCopier(store.records()));
                },
                (before, after) -> {
                    repair.onView(before, after);
                    trust.onView(after);
                },
                () -> {
                    repair.stop();
                    trust.stop();
                });
    }

    private Hints openHints() {
        return Invariants.checkNotNull(hints(), "hinted handoff must be opened first");
    }

    /** Stops or resumes serving clients. The shard continues to serve as a replica. */
    void setPaused(boolean paused) {
        gate.setPaused(paused);
    }

    /** Permanently stops serving clients and stops background work. */
    void drain() {
        drained = true;
        gate.drain();
        forEachServiceReversed(service -> service.stop().run());
        clocks.stop();
    }

    /**
     * Activates the shard under an actor identity, which all later dots use. Called once the node has joined the ring
     * and opened its store, and again for each new generation or start number.
     */
    void activate(ActorIdentity newIdentity, Store store) {
        if (drained || newIdentity.equals(identity)) {
            // When draining, work started now would not finish before the store closes.
            return;
        }
        Invariants.check(!services.isEmpty(), "the shard must be assembled before it is activated");
        boolean first = identity == null;
        identity = newIdentity;
        actorNumbers = new ShardActorNumbers();
        refilling = false;
        store.storage().setGuard(guard);
        RecordStore recordStore =
                new RecordStore(store.storage(), newIdentity, store.versionKey(), purge.ledger(store.storage()));
        recordStore.onMarkerInvalidated(ports.metrics().coordinator()::markerInvalidated);
        recordStore.setLiveKeyFilter(acceptsRecord);
        recordStore.setTrust(trust, partitions);
        recordStore.measureBookkeepingIf(coordinator.shard().quotas::countsIndexes);
        recordStore.onLwwDiscarded(count -> {
            for (int i = 0; i < count; i++) {
                ports.metrics().coordinator().concurrentVersionDropped();
            }
        });
        records = recordStore;
        OpenStore openStore = new OpenStore(recordStore, store.trees(), store.reclaimSpace(), store.reclaimAllSpace());
        services.forEach(service -> service.open().accept(openStore));
        if (first) {
            refillPeriodically();
        } else {
            refill();
        }
    }

    private ShardHandoff newHandoff() {
        return new ShardHandoff(
                new Hints.Ports(ports.clock(), loop.timers(), ports.metrics().handoff(), repair.antiEntropy()::markDue),
                new HintDelivery.Ports(ports.clock(), loop.timers(), transport, views, budget(), trust),
                ShardAdapters.handoffSettings(config, ports.shards().size()));
    }

    private void refillPeriodically() {
        refill();
        loop.timers().schedule(REFILL_INTERVAL_MILLIS, this::refillPeriodically);
    }

    private void refill() {
        if (!refilling && actorNumbers.isLow()) {
            refilling = true;
            ShardActorNumbers target = actorNumbers;
            ports.control()
                    .loop()
                    .execute(() -> node.counterRange()
                            .requestBlock(granted -> loop.loop().execute(() -> onGranted(target, granted))));
        }
    }

    @SuppressWarnings("ReferenceEquality") // a counter range granted to a replaced identity is void
    private void onGranted(ShardActorNumbers target, Granted granted) {
        if (target == actorNumbers) {
            refilling = false;
            target.refill(granted);
            refill();
        }
    }
}
