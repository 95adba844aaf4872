package io.gramme.node.app;

import io.gramme.node.api.audit.AuditLog;
import io.gramme.node.base.background.Tasks;
import io.gramme.node.base.config.GrammeConfig;
import io.gramme.node.base.requests.NodeRequests;
import io.gramme.node.base.requests.RecentRequests;
import io.gramme.node.base.runtime.Clock;
import io.gramme.node.base.runtime.SerialExecutor;
import io.gramme.node.cluster.access.AccessTokenTable;
import io.gramme.node.cluster.buckets.BucketEditor;
import io.gramme.node.cluster.buckets.BucketViews;
import io.gramme.node.cluster.indexes.ShardIndexes;
import io.gramme.node.cluster.membership.ClusterEvents;
import io.gramme.node.cluster.membership.ClusterViewPublisher;
import io.gramme.node.cluster.membership.ClusterViews;
import io.gramme.node.cluster.membership.CounterRangeReserver;
import io.gramme.node.cluster.membership.DiskIdentity;
import io.gramme.node.cluster.membership.HashKeySource;
import io.gramme.node.cluster.membership.HelloFactory;
import io.gramme.node.cluster.membership.LocalIdentity;
import io.gramme.node.cluster.membership.MemberHandshakePolicy;
import io.gramme.node.cluster.membership.Membership;
import io.gramme.node.cluster.membership.WriteBlock;
import io.gramme.node.cluster.topology.BootstrapGuard.FormerMembership;
import io.gramme.node.cluster.topology.RingRegister;
import io.gramme.node.cluster.topology.RingService;
import io.gramme.node.cluster.topology.RingStore;
import io.gramme.node.cluster.transport.ClusterSecret;
import io.gramme.node.cluster.transport.NodeTransport;
import io.gramme.node.cluster.transport.Transport;
import io.gramme.node.replication.coordinator.Coordinator;
import io.gramme.node.replication.feed.Feeds;
import io.gramme.node.replication.find.Finds;
import io.gramme.node.replication.handoff.HintTarget;
import io.gramme.node.replication.rebalance.Rebalancer;
import io.gramme.node.replication.region.NodeRegions;
import io.gramme.node.replication.region.RegionStatus;
import io.gramme.node.store.storage.RecordStore;
import io.gramme.node.store.storage.engine.Engine;
import io.gramme.node.store.storage.engine.RecoveryProgress;
import io.gramme.ring.Addresses;
import io.gramme.ring.ClusterId;
import io.gramme.ring.NodeId;
import java.io.IOException;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * One node, assembled from its ports. This class creates the components and gives access to them, and
 * {@link NodeLifecycle} starts and stops them. The process and the simulator both use it.
 *
 * <p>Thread rule: {@link #open} blocks and is called before any event loop runs. Other methods are confined to the
 * control loop unless their comment states otherwise.
 */
public final class Node {
    final GrammeConfig config;
    final NodePorts ports;
    private final NodeDisk disk;
    private final EngineHooks hooks;
    private final NodeActivation activation;
    private final ClusterSecret secret;
    private final LocalIdentity identity;
    private final ClusterEvents events;
    private final ClusterViewPublisher publisher;
    private final NodeTransport transport;
    private final Membership membership;
    private final RingService rings;
    private final CounterRangeReserver counterRange;
    private final Rebalancer rebalancer;
    private final NodeRegions regions;
    private final AuditLog audit;
    private final Tasks tasks;
    final NodeMetadataMaps metadataMaps;
    final NodeShards shards;
    private final NodeLifecycle lifecycle;

    private Node(GrammeConfig config, NodePorts ports, NodeDisk disk, EngineHooks hooks) {
        this.config = config;
        this.ports = ports;
        this.disk = disk;
        this.hooks = hooks;
        this.secret = ClusterSettings.secret(config);
        this.activation = new NodeActivation(config, ports, hooks, disk.store());
        DiskIdentity stored = disk.identity();
        this.identity = new LocalIdentity(
                stored, ports.randomness().fork("nonce").nextLong(), NodeDisk.Cell.IDENTITY.writer(ports));
        this.events = new ClusterEvents(ports.clock());
        var viewPorts =
                new ClusterViewPublisher.Ports(ports.clock(), ports.control().timers(), ports.loops());
        NodeId self = stored.node();
        this.publisher = new ClusterViewPublisher(viewPorts, self, stored.bootCounter() == 1);
        MemberHandshakePolicy handshakes = new MemberHandshakePolicy(self);
        this.transport = ports.transport().create(secret, HelloFactory.initial(disk.ring(), identity), handshakes);
        var parts = new Membership.Parts(identity, handshakes, publisher, events, NodeDisk.Cell.PEERS.writer(ports));
        this.membership = new Membership(
                new Membership.Ports(
                        viewPorts,
                        ports.monitoredLoops(),
                        transport,
                        ports.randomness().fork("membership"),
                        activation::logEndAtOpen,
                        activation::syncedEnd,
                        ports.metrics().membership(),
                        ports.fatal()),
                parts);
        HashKeySource keys =
                new HashKeySource(secret, transport.shard(0), ports.control().timers(), self, disk.clusterKeys());
        this.rings = RingWiring.create(
                config, ports, disk, new RingWiring.Dependencies(membership, parts, transport.shard(0)));
        this.counterRange = new CounterRangeReserver(
                identity, publisher, ports.randomness().fork("lease"), membership::publishWatermarks);
        this.metadataMaps = new NodeMetadataMaps(
                config, ports, disk, new NodeMetadataMaps.Shared(membership, transport.shard(0), events, publisher));
        this.audit = new AuditLog(ports.files(), ports.cellExecutor());
        String nonce = Integer.toHexString(ports.randomness().fork("tasks").nextInt(1 << 24));
        this.tasks = new Tasks(ports.clock(), nonce);
        NodeShard.Shared shared = shared();
        this.shards = new NodeShards(config, shared, membership, tasks, disk);
        this.rebalancer = RebalancerWiring.create(
                config,
                ports,
                new RebalancerWiring.Dependencies(
                        parts, membership, rings, transport, hooks.budget(), disk.savedRoles(), audit, this::engine),
                shards.all());
        this.regions = RegionWiring.node(config, this, shared, disk.lagReports());
        this.lifecycle =
                new NodeLifecycle(this, new NodeLifecycle.Parts(disk, hooks, activation, secret, keys, counterRange));
        lifecycle.connectListeners();
    }

    /**
     * Opens the data directory and assembles the node. On return, all transport handlers are registered. Blocks.
     *
     * @throws IOException if the directory is locked, corrupt, from another version, or from a cluster whose Q or N
     *     differs from the configuration; the message gives the remedy
     */
    public static Node open(GrammeConfig config, NodePorts ports) throws IOException {
        return open(config, ports, progress -> {});
    }

    static Node open(GrammeConfig config, NodePorts ports, Consumer<RecoveryProgress> onRecovery) throws IOException {
        EngineHooks hooks = EngineHooks.of(config, ports, onRecovery);
        NodeDisk disk = NodeDisk.open(config, ports, hooks);
        return new Node(config, ports, disk, hooks);
    }

    private NodeShard.Shared shared() {
        return new NodeShard.Shared(
                ports,
                transport,
                publisher,
                metadataMaps.buckets(),
                metadataMaps.indexes(),
                counterRange,
                hooks.budget(),
                disk.stores(config, ports),
                events,
                hooks);
    }

    /**
     * Starts discovering or bootstrapping the cluster. Call from any thread once the transport is listening.
     *
     * @param advertised the addresses at which others reach this node
     * @param former the record, kept outside the data directory, that this node has belonged to a cluster
     */
    public void start(Addresses advertised, @Nullable FormerMembership former) {
        control().execute(() -> lifecycle.start(advertised, former));
    }

    /** Runs a task on the control loop once the store is open and a ring is known. Thread-safe. */
    public void onReady(Runnable task) {
        lifecycle.onReady(task);
    }

    /** Whether the node is ready. Control loop only. */
    public boolean isReady() {
        return activation.isReady();
    }

    /** Whether coordination is blocked for the given reason. Control loop only. */
    boolean isBlocked(WriteBlock block) {
        return publisher.writeBlocks().contains(block);
    }

    /** Stops accepting requests from peers and stops coordinating. Thread-safe. */
    public void drain() {
        control().execute(lifecycle::drain);
    }

    /**
     * Stops cleanly: announces the departure, flushes all data and marks the directory clean. Thread-safe;
     * {@code onStopped} runs on the background executor. The caller closes the transport's sockets.
     */
    public void stop(Runnable onStopped) {
        control().execute(() -> lifecycle.stop(onStopped));
    }

    /** Returns the control loop, which is the event loop of shard 0. */
    public SerialExecutor control() {
        return ports.control().loop();
    }

    public int shardCount() {
        return ports.shards().size();
    }

    /** Returns a shard's cluster views, for use on its event loop. */
    public ClusterViews views(int shard) {
        return publisher.views(shard);
    }

    /** Returns the coordinator for client requests to any key, for use on the shard's event loop. */
    public Coordinator coordinator(int shard) {
        return shards.coordinator(shard);
    }

    /** Returns a shard's change feeds, for use on its event loop. */
    public Feeds feeds(int shard) {
        return shards.feeds().of(shard);
    }

    /** Returns the index definitions, for use on the shard's event loop. */
    public ShardIndexes indexes(int shard) {
        return metadataMaps.indexes().shard(shard);
    }

    /** Returns the entry point for finds, for use on the shard's event loop. */
    public Finds finds(int shard) {
        return shards.finds(shard);
    }

    /** Returns the editor of bucket settings, for use on the shard's event loop. */
    public BucketEditor bucketEditor(int shard) {
        return metadataMaps.buckets().editor(shard);
    }

    /** Returns the bucket settings that reads and writes use, for use on the shard's event loop. */
    public BucketViews bucketViews(int shard) {
        return metadataMaps.buckets().views(shard);
    }

    /** Returns a shard's view of the access tokens, for use on its event loop. */
    public Supplier<AccessTokenTable> tokens(int shard) {
        return metadataMaps.tokens().tables(shard);
    }

    /** Returns a shard's statistics of recent requests, for use on its event loop. */
    public RecentRequests recentRequests(int shard) {
        return shards.get(shard).recentRequests();
    }

    /** Returns the request statistics of all shards. Control loop only. */
    public NodeRequests requests() {
        return shards.requests();
    }

    /** Returns this node's audit log. Thread-safe. */
    public AuditLog audit() {
        return audit;
    }

    /** Whether this is the first start on a directory restored from a snapshot. Control loop only. */
    boolean isFromSnapshot() {
        return lifecycle.isFromSnapshot();
    }

    /** Returns the configured node name. Thread-safe. */
    String name() {
        return config.node().name();
    }

    /** Returns this node's clock. Thread-safe. */
    Clock clock() {
        return ports.clock();
    }

    /** Returns a shard's pending hints by target node. Call on the shard's event loop. */
    public List<HintTarget> hints(int shard) {
        return shards.hints(shard);
    }

    /** Returns a shard's records, for use on its event loop; {@code null} until the shard is activated. */
    public @Nullable RecordStore records(int shard) {
        return shards.get(shard).records();
    }

    /** Returns the keys that authenticate a cluster's encoded contexts, signing key first. Thread-safe. */
    public List<byte[]> contextKeys(ClusterId cluster) {
        return secret.contextKeys(cluster);
    }

    /** Returns a shard's transport, for use on its event loop. */
    public Transport transport(int shard) {
        return transport.shard(shard);
    }

    /** Returns the node-wide transport, which the process binds to its sockets. */
    public NodeTransport transport() {
        return transport;
    }

    /** Returns the cluster membership. Control loop only. */
    public Membership membership() {
        return membership;
    }

    /** Returns the cluster state that is published to the shards. Control loop only. */
    public ClusterViewPublisher publisher() {
        return publisher;
    }

    /** Returns the log of cluster events. Control loop only. */
    public ClusterEvents events() {
        return events;
    }

    /** Returns the store, or {@code null} until it is open. Control loop only. */
    @Nullable
    NodeStore store() {
        return activation.store();
    }

    /** Returns the storage engine, or {@code null} until it is open. Control loop only. */
    @Nullable
    Engine engine() {
        NodeStore store = activation.store();
        return store == null ? null : store.engine();
    }

    /** Returns the tasks that operators have started. Control loop only. */
    public Tasks tasks() {
        return tasks;
    }

    /** Returns the holder of the newest ring, which notifies its listeners. Control loop only. */
    public RingStore ringStore() {
        return rings.ringStore();
    }

    /** Returns the ring components, which include bootstrap. */
    RingService ringService() {
        return rings;
    }

    /** Returns the register in which the next ring version is proposed. Control loop only. */
    public RingRegister ringRegister() {
        return rings.register();
    }

    /** Returns the rebalancer, which moves partitions. Control loop only. */
    public Rebalancer rebalancer() {
        return rebalancer;
    }

    /** Returns the lag between the regions and the progress of their changes. Thread-safe. */
    public RegionStatus regionStatus() {
        return regions.status();
    }

    /** Returns this process's identity. Control loop only. */
    public LocalIdentity identity() {
        return identity;
    }
}
