package io.gramme.node.app;

import io.gramme.gossip.Announcement;
import io.gramme.node.cluster.membership.CounterRangeReserver;
import io.gramme.node.cluster.membership.DiskIdentity;
import io.gramme.node.cluster.membership.HashKeySource;
import io.gramme.node.cluster.membership.HelloFactory;
import io.gramme.node.cluster.membership.KnownRing;
import io.gramme.node.cluster.membership.Membership;
import io.gramme.node.cluster.membership.NodeProfile;
import io.gramme.node.cluster.membership.WriteBlock;
import io.gramme.node.cluster.topology.BootstrapGuard.FormerMembership;
import io.gramme.node.cluster.topology.RingService;
import io.gramme.node.cluster.transport.ClusterSecret;
import io.gramme.node.replication.repair.DiskMonitor;
import io.gramme.node.store.causality.ActorIdentity;
import io.gramme.node.store.storage.engine.Engine;
import io.gramme.ring.Addresses;
import io.gramme.ring.Epoch;
import io.gramme.ring.FeatureLevel;
import io.gramme.ring.NodeId;
import org.jspecify.annotations.Nullable;

/**
 * Orders a node's life: it connects the components' listeners, starts them, passes each new ring to them, and stops
 * them with a clean-shutdown marker. Confined to the control loop once the listeners are connected.
 */
final class NodeLifecycle {
    /** The time allowed for the leave announcement to spread before shutdown continues. */
    private static final long LEAVE_DELAY_MILLIS = 500;

    private final Node node;
    private final Parts parts;
    private final Membership membership;
    private final RingService rings;
    private boolean fromSnapshot;
    private boolean joined;
    private boolean stopping;

    /** The components that {@link Node} does not expose. */
    record Parts(
            NodeDisk disk,
            EngineHooks hooks,
            NodeActivation activation,
            ClusterSecret secret,
            HashKeySource keys,
            CounterRangeReserver counterRange) {}

    NodeLifecycle(Node node, Parts parts) {
        this.node = node;
        this.parts = parts;
        this.membership = node.membership();
        this.rings = node.ringService();
    }

    /** Thread-safe. */
    void onReady(Runnable task) {
        node.control().execute(() -> parts.activation().whenReady(task));
    }

    boolean isFromSnapshot() {
        return fromSnapshot;
    }

    void start(Addresses advertised, @Nullable FormerMembership former) {
        NodeProfile profile = ClusterSettings.profile(node.config, advertised, node.ports.supportedLevel());
        membership.start(profile);
        parts.counterRange().start();
        node.rebalancer().setAdvertisedAddresses(advertised);
        KnownRing knownRing = rings.ringStore().known();
        if (knownRing != null) {
            onRing(knownRing);
        }
        rings.start(
                ClusterSettings.seeds(node.config, advertised),
                ClusterSettings.configuredShape(node.config),
                profile,
                ClusterSettings.bootstrapGuardSettings(node.config, advertised, former));
    }

    void connectListeners() {
        rings.ringStore().onNewTerm(node.shards.termStart()::onNewTerm);
        rings.ringStore().onRing(this::onRing);
        node.publisher().setRingRequestListener(rings::fetchIfNewer);
        membership.setListener(new Membership.Listener() {
            @Override
            public void onRingAnnounced(NodeId member, Epoch epoch, long hash) {
                rings.onRingAnnounced(member, epoch, hash);
            }

            @Override
            public void onAnnouncement(Announcement announcement, NodeId from) {
                node.metadataMaps.onAnnouncement(announcement, from);
                node.shards.termStart().onAnnouncement(announcement);
            }

            @Override
            public void onNewGeneration(DiskIdentity raised) {
                node.rebalancer().onNewGeneration();
                parts.counterRange().onNewGeneration();
                node.shards.trust().onNewGeneration(node.engine());
                announceHello();
                parts.activation().activate(() -> node.publisher().setWriteBlock(WriteBlock.RESTORED, false));
            }
        });
        // The event loops are already running. This may raise the identity, so the listener must be set first.
        node.shards.trust().start();
        parts.activation().attach(node.shards.all(), this::actorIdentity, engine -> {
            fromSnapshot = engine.wasRestored();
            node.shards.onStore(engine);
        });
        parts.hooks()
                .damageReports()
                .reportTo(
                        node.shards.trust()::onLogDamage,
                        node.shards::sweep,
                        new DiskMonitor(node.publisher(), node.events()));
    }

    private void onRing(KnownRing ring) {
        parts.hooks().level().onRing(ring.ring());
        if (ring.ring().level().allows(FeatureLevel.ENCRYPTION)) {
            node.transport().requireEncryption(ring.ring().level().release());
        }
        announceHello();
        if (joined) {
            membership.onRing(ring);
        } else {
            joined = true;
            node.rebalancer().start();
            membership.join(
                    ring,
                    ClusterSettings.joinParameters(
                            node.config,
                            parts.secret(),
                            ring.ring(),
                            membership.self(),
                            parts.disk().peers()));
            node.metadataMaps.start();
        }
        node.shards.termStart().announce();
        node.shards.trust().onRing(ring.ring(), node.identity().current());
        parts.activation().onRing(ring.ring(), parts.keys());
        onReady(this::checkForUnjoinedKeys);
    }

    private void checkForUnjoinedKeys() {
        KnownRing knownRing = rings.ringStore().known();
        Engine engine = node.engine();
        if (knownRing != null && engine != null && parts.activation().isReady()) {
            node.shards.unjoinedData().check(knownRing.ring(), engine);
        }
    }

    private @Nullable ActorIdentity actorIdentity() {
        KnownRing knownRing = rings.ringStore().known();
        return knownRing == null
                ? null
                : ClusterSettings.actorIdentity(
                        knownRing.ring(), node.identity().current());
    }

    private void announceHello() {
        KnownRing knownRing = rings.ringStore().known();
        if (knownRing != null) {
            node.transport().announce(HelloFactory.forRing(knownRing, node.identity(), membership));
        }
    }

    void drain() {
        node.publisher().setWriteBlock(WriteBlock.DRAINING, true);
        node.transport().drain();
        node.shards.all().forEach(shard -> shard.loop().loop().execute(shard::drain));
    }

    void stop(Runnable onStopped) {
        if (stopping) {
            return;
        }
        stopping = true;
        parts.activation().stop();
        drain();
        membership.leave();
        membership.savePeers();
        node.ports.control().timers().schedule(LEAVE_DELAY_MILLIS, () -> {
            membership.stop();
            rings.stop();
            parts.keys().stop();
            node.rebalancer().stop();
            node.metadataMaps.stop();
            node.audit().close();
            Engine engine = node.engine();
            node.ports.cellExecutor().execute(() -> {
                if (engine == null) {
                    node.ports.background().execute(() -> parts.disk().release(node.ports, onStopped));
                } else {
                    engine.close(() -> parts.disk().release(node.ports, onStopped));
                }
            });
        });
    }
}
