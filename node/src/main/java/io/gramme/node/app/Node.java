package io.gramme.node.app;

import io.gramme.gossip.Announcement;
import io.gramme.node.access.TokenBook;
import io.gramme.node.audit.AuditLog;
import io.gramme.node.background.Tasks;
import io.gramme.node.buckets.BucketEditor;
import io.gramme.node.buckets.BucketViews;
import io.gramme.node.causality.ActorIdentity;
import io.gramme.node.config.GrammeConfig;
import io.gramme.node.coordinator.Coordinator;
import io.gramme.node.handoff.HintTarget;
import io.gramme.node.membership.Bar;
import io.gramme.node.membership.ClusterEvents;
import io.gramme.node.membership.ClusterViews;
import io.gramme.node.membership.DiskIdentity;
import io.gramme.node.membership.EpochLease;
import io.gramme.node.membership.Greeting;
import io.gramme.node.membership.HelloJudge;
import io.gramme.node.membership.KnownRing;
import io.gramme.node.membership.LocalIdentity;
import io.gramme.node.membership.Membership;
import io.gramme.node.membership.NodeProfile;
import io.gramme.node.membership.SharedKeys;
import io.gramme.node.membership.ViewBoard;
import io.gramme.node.purge.PurgeFences;
import io.gramme.node.rebalance.Rebalancer;
import io.gramme.node.repair.DiskWatch;
import io.gramme.node.requests.NodeRequests;
import io.gramme.node.requests.RecentRequests;
import io.gramme.node.restore.QuarantineFiles;
import io.gramme.node.runtime.Clock;
import io.gramme.node.runtime.SerialExecutor;
import io.gramme.node.storage.RecordStore;
import io.gramme.node.storage.engine.Engine;
import io.gramme.node.topology.RingRegister;
import io.gramme.node.topology.RingService;
import io.gramme.node.topology.RingStore;
import io.gramme.node.transport.ClusterSecret;
import io.gramme.node.transport.NodeTransport;
import io.gramme.node.transport.Transport;
import io.gramme.ring.Addresses;
import io.gramme.ring.ClusterId;
import io.gramme.ring.Epoch;
import io.gramme.ring.NodeId;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * One node on its ports: opened from its data directory, started with the addresses it is reached at, stopped with a clean
 * mark. The process and the simulator build exactly this.
 *
 * <p>Thread rule: {@link #open} blocks, before any loop runs; everything else says its thread. What has no word of its own
 * lives on the control loop.
 */
public final class Node {
    /** Time for the good-bye to spread before everything goes. */
    private static final long LEAVE_MILLIS = 500;
    /** From this feature level on all members encrypt what they send each other. */
    private static final int ENCRYPTED_LEVEL = 2;

    private final GrammeConfig config;
    private final NodePorts ports;
    private final NodeDisk disk;
    private final EngineHooks hooks;
    private final NodeSeating seating;
    private final ClusterSecret secret;
    private final LocalIdentity identity;
    private final ClusterEvents events;
    private final ViewBoard board;
    private final NodeTransport transport;
    private final Membership membership;
    private final SharedKeys keys;
    private final RingService rings;
    private final EpochLease lease;
    private final Rebalancer moves;
    private final AuditLog audit;
    private final Tasks tasks;
    final NodeMaps maps;
    final NodeShards shards;
    private boolean fromSnapshot;
    private boolean joined;
    private boolean stopping;

    private Node(GrammeConfig config, NodePorts ports, NodeDisk disk, EngineHooks hooks) {
        this.config = config;
        this.ports = ports;
        this.disk = disk;
        this.hooks = hooks;
        this.secret = ClusterSettings.secret(config);
        this.seating = new NodeSeating(config, ports, hooks, disk.store());
        this.identity = new LocalIdentity(
                disk.identity(), ports.randomness().fork("nonce").nextLong(), NodeDisk.Cell.IDENTITY.writer(ports));
        this.events = new ClusterEvents(ports.clock());
        ViewBoard.Ports view =
                new ViewBoard.Ports(ports.clock(), ports.control().timers(), ports.loops());
        NodeId self = disk.identity().node();
        this.board = new ViewBoard(view, self, disk.identity().bootCounter() == 1);
        HelloJudge judge = new HelloJudge(self);
        this.transport = ports.transport().make(secret, Greeting.first(disk.ring(), identity), judge);
        this.membership = new Membership(
                new Membership.Ports(
                        view,
                        watched(),
                        transport,
                        ports.randomness().fork("membership"),
                        seating::openedEnd,
                        seating::syncedEnd,
                        ports.metrics().membership(),
                        ports.fatal()),
                new Membership.Parts(identity, judge, board, events, NodeDisk.Cell.PEERS.writer(ports)));
        this.keys = new SharedKeys(secret, transport.shard(0), ports.control().timers(), self, disk.keys());
        this.rings = rings();
        this.lease = new EpochLease(identity, board, ports.randomness().fork("lease"), membership::onMarks);
        this.maps =
                new NodeMaps(config, ports, disk, new NodeMaps.Shared(membership, transport.shard(0), events, board));
        this.audit = new AuditLog(ports.files(), ports.cells());
        String nonce = Integer.toHexString(ports.randomness().fork("tasks").nextInt(1 << 24));
        this.tasks = new Tasks(ports.clock(), nonce);
        this.shards = new NodeShards(
                config, shared(), membership, tasks, disk.doubts().orElse(new byte[0]));
        this.moves = RebalancerWiring.make(
                config,
                ports,
                new RebalancerWiring.With(
                        identity, membership, board, rings, transport, hooks.budget(), disk.tenures()),
                shards.all());
        connect();
    }

    /**
     * Opens a node's data directory and puts the node together; its transport has all handlers on return. Blocks.
     *
     * @throws IOException when the directory cannot be used: locked, damaged, of another version, or of a cluster that was
     *     founded with another Q or N than the file says; the message says what to do
     */
    public static Node open(GrammeConfig config, NodePorts ports) throws IOException {
        EngineHooks hooks = EngineHooks.of(config, ports);
        NodeDisk disk = NodeDisk.open(config, ports, hooks);
        return new Node(config, ports, disk, hooks);
    }

    private NodeShard.Shared shared() {
        return new NodeShard.Shared(
                ports,
                transport,
                board,
                maps.buckets(),
                lease,
                hooks.budget(),
                new QuarantineFiles(
                        new QuarantineFiles.Ports(ports.files(), ports.clock(), ports.cells(), ports.fatal())),
                new PurgeFences(
                        config.replication().partitions(),
                        disk.fences(),
                        NodeDisk.Cell.FENCES.writer(ports),
                        ports.control().loop()),
                events,
                hooks.syncs());
    }

    /**
     * Begins to look for its cluster, or to found it. From any thread, once the transport listens.
     *
     * @param advertised where others reach this node
     */
    public void start(Addresses advertised) {
        ports.control().loop().execute(() -> {
            NodeProfile card = ClusterSettings.card(config, advertised, ports.speaks());
            membership.start(card);
            lease.start();
            moves.listensAt(advertised);
            KnownRing known = rings.keeper().known();
            if (known != null) {
                onRing(known);
            }
            rings.start(ClusterSettings.seeds(config, advertised), ClusterSettings.wish(config), card);
        });
    }

    private RingService rings() {
        RingStore keeper = new RingStore(
                new RingStore.Ports(
                        NodeDisk.Cell.RING.writer(ports),
                        ClusterSettings.wish(config),
                        ports.speaks(),
                        events,
                        ports.fatal()),
                disk.ring());
        return new RingService(
                new RingService.Ports(ports.clock(), ports.control().timers(), ports.randomness(), transport.shard(0)),
                new RingService.Parts(
                        keeper,
                        identity,
                        membership,
                        events,
                        NodeDisk.Cell.REGISTER.writer(ports),
                        NodeDisk.Cell.FOUNDING.writer(ports),
                        NodeDisk.Cell.FOUNDERS.writer(ports)),
                disk.register());
    }

    private void connect() {
        rings.keeper().onRing(this::onRing);
        board.onRingWanted(rings::want);
        membership.listener(new Membership.Listener() {
            @Override
            public void onRingHeard(NodeId member, Epoch epoch, long hash) {
                rings.onRingHeard(member, epoch, hash);
            }

            @Override
            public void onAnnouncement(Announcement announcement, NodeId from) {
                maps.onAnnouncement(announcement, from);
            }

            @Override
            public void onIdentityRaised(DiskIdentity raised) {
                moves.onIdentityRaised();
                lease.onIdentityRaised();
                shards.trust().onIdentityRaised(engine());
                announceHello();
                seating.seat(() -> board.bar(Bar.RESTORED, false));
            }
        });
        // The loops run already. What is handed to them here raises the identity, of which the listener has to hear.
        shards.trust().begin();
        seating.over(shards.all(), this::actors, open -> {
            fromSnapshot = open.wasRestored();
            shards.onStore(open);
        });
        hooks.damage().reportTo(shards.trust()::onLogDamage, new DiskWatch(board, events));
    }

    private void onRing(KnownRing ring) {
        if (ring.ring().level().number() >= ENCRYPTED_LEVEL) {
            transport.encryptedOnly(ring.ring().level().release());
        }
        announceHello();
        if (joined) {
            membership.onRing(ring);
        } else {
            joined = true;
            moves.start();
            membership.join(
                    ring,
                    ClusterSettings.joining(config, secret, ring.ring().shape().cluster(), disk.peers()));
            maps.start();
        }
        shards.trust().onRing(ring.ring(), identity.current());
        seating.onRing(ring.ring(), keys);
        onReady(this::lookForSeatlessData);
    }

    private void lookForSeatlessData() {
        KnownRing known = rings.keeper().known();
        Engine open = engine();
        if (known != null && open != null && seating.isReady()) {
            shards.seatless().look(known.ring(), open);
        }
    }

    private @Nullable ActorIdentity actors() {
        KnownRing known = rings.keeper().known();
        return known == null ? null : ClusterSettings.actors(known.ring(), identity.current());
    }

    /** Runs a task on the control loop as soon as the node is ready: its store is open and a ring is known. Any thread. */
    public void onReady(Runnable task) {
        ports.control().loop().execute(() -> seating.whenReady(task));
    }

    /** Whether it is. On the control loop. */
    public boolean isReady() {
        return seating.isReady();
    }

    /** Whether this node does not coordinate for that reason. On the control loop. */
    boolean isBarred(Bar bar) {
        return board.bars().contains(bar);
    }

    /** Takes no new requests from peers and coordinates no more. From any thread. */
    public void drain() {
        ports.control().loop().execute(this::drainNow);
    }

    private void drainNow() {
        board.bar(Bar.DRAINING, true);
        transport.drain();
        shards.all().forEach(shard -> shard.loop().loop().execute(shard::drain));
    }

    /**
     * Stops cleanly: says good-bye, writes everything, marks the directory clean. From any thread; {@code onStopped} runs
     * on the background executor. The transport's sockets are the caller's to close.
     */
    public void stop(Runnable onStopped) {
        ports.control().loop().execute(() -> {
            if (stopping) {
                return;
            }
            stopping = true;
            seating.stop();
            drainNow();
            membership.leave();
            membership.remember();
            ports.control().timers().schedule(LEAVE_MILLIS, () -> {
                membership.stop();
                rings.stop();
                keys.stop();
                moves.stop();
                maps.stop();
                audit.close();
                Engine open = engine();
                ports.cells().execute(() -> {
                    if (open == null) {
                        ports.background().execute(() -> release(onStopped));
                    } else {
                        open.close(() -> release(onStopped));
                    }
                });
            });
        });
    }

    private void release(Runnable onStopped) {
        try {
            disk.lock().close();
        } catch (Exception fault) {
            ports.fatal().onFatal("the lock of the data directory could not be released", fault);
        }
        onStopped.run();
    }

    /** The control loop, where most of this node lives. */
    public SerialExecutor control() {
        return ports.control().loop();
    }

    /** How many shards it has. */
    public int shardCount() {
        return ports.shards().size();
    }

    /** The views of a shard, on its loop. */
    public ClusterViews views(int shard) {
        return board.views(shard);
    }

    /** Reads and writes for clients, on any key, on a shard's loop. */
    public Coordinator coordinator(int shard) {
        return shards.coordinator(shard);
    }

    /** The settings of buckets, on a shard's loop. */
    public BucketEditor bucketEditor(int shard) {
        return maps.buckets().editor(shard);
    }

    /** The settings of buckets as reads and writes see them, on a shard's loop. */
    public BucketViews bucketViews(int shard) {
        return maps.buckets().views(shard);
    }

    /** The tokens as a shard knows them, on its loop. */
    public Supplier<TokenBook> tokens(int shard) {
        return maps.tokens().books(shard);
    }

    /** What a shard remembers of its latest requests, on its loop. */
    public RecentRequests recent(int shard) {
        return shards.get(shard).recent();
    }

    /** What all shards remember of them. On the control loop. */
    public NodeRequests requests() {
        return shards.requests();
    }

    /** What operators changed at this node. Any thread. */
    public AuditLog audit() {
        return audit;
    }

    /** Whether this is the first process on a directory that was made from a snapshot. On the control loop. */
    boolean isFromSnapshot() {
        return fromSnapshot;
    }

    /** As the configuration has it. Any thread. */
    String name() {
        return config.node().name();
    }

    /** This node's clocks. Any thread. */
    Clock clock() {
        return ports.clock();
    }

    /** For whom a shard keeps writes, on its loop. */
    public List<HintTarget> hints(int shard) {
        return shards.hints(shard);
    }

    /** The records of a shard, on its loop; {@code null} before the node has a seat and an open store. */
    public @Nullable RecordStore records(int shard) {
        return shards.get(shard).records();
    }

    /** Keys that authenticate causal contexts of a cluster, the signing one first. Any thread. */
    public List<byte[]> contextKeys(ClusterId cluster) {
        return secret.contextKeys(cluster);
    }

    /** The transport of a shard, on its loop. */
    public Transport transport(int shard) {
        return transport.shard(shard);
    }

    /** The whole transport, which the process lets listen. */
    public NodeTransport transport() {
        return transport;
    }

    /** Who is in the cluster. On the control loop. */
    public Membership membership() {
        return membership;
    }

    /** What this node knows of the cluster, as the shards see it. On the control loop. */
    public ViewBoard board() {
        return board;
    }

    /** What has happened. On the control loop. */
    public ClusterEvents events() {
        return events;
    }

    /** The store, once it is open. On the control loop. */
    @Nullable
    NodeStore store() {
        return seating.store();
    }

    /** Its engine, once it is open. On the control loop. */
    @Nullable
    Engine engine() {
        NodeStore open = seating.store();
        return open == null ? null : open.engine();
    }

    /** The work that people asked for. On the control loop. */
    public Tasks tasks() {
        return tasks;
    }

    /** The newest ring and who is told of it. On the control loop. */
    public RingStore ring() {
        return rings.keeper();
    }

    /** Where the next epoch is proposed. On the control loop. */
    public RingRegister register() {
        return rings.register();
    }

    /** Partitions that move. On the control loop. */
    public Rebalancer moves() {
        return moves;
    }

    /** This process's identity. On the control loop. */
    public LocalIdentity identity() {
        return identity;
    }

    private List<SerialExecutor> watched() {
        List<SerialExecutor> watched = new ArrayList<>(ports.loops());
        watched.add(ports.writer().loop());
        return watched;
    }

    private void announceHello() {
        KnownRing known = rings.keeper().known();
        if (known != null) {
            transport.announce(Greeting.under(known, identity, membership));
        }
    }
}
