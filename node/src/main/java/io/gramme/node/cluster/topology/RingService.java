package io.gramme.node.cluster.topology;

import io.gramme.node.base.runtime.CellWriter;
import io.gramme.node.base.runtime.Clock;
import io.gramme.node.base.runtime.DurableCell;
import io.gramme.node.base.runtime.Randomness;
import io.gramme.node.base.runtime.Timers;
import io.gramme.node.cluster.membership.ClusterEvents;
import io.gramme.node.cluster.membership.ClusterViews;
import io.gramme.node.cluster.membership.KnownRing;
import io.gramme.node.cluster.membership.LocalIdentity;
import io.gramme.node.cluster.membership.Membership;
import io.gramme.node.cluster.membership.NodeProfile;
import io.gramme.node.cluster.register.AcceptorState;
import io.gramme.node.cluster.register.MessageCodec;
import io.gramme.node.cluster.register.Request;
import io.gramme.node.cluster.transport.Refusal.NotServed;
import io.gramme.node.cluster.transport.Refusal.Reason;
import io.gramme.node.cluster.transport.RegisterMessage.RegisterReply;
import io.gramme.node.cluster.transport.RegisterMessage.RegisterRequest;
import io.gramme.node.cluster.transport.RingMessage.RingBody;
import io.gramme.node.cluster.transport.RingMessage.RingPull;
import io.gramme.node.cluster.transport.Transport;
import io.gramme.node.cluster.transport.Transport.Responder;
import io.gramme.ring.Epoch;
import io.gramme.ring.FeatureLevel;
import io.gramme.ring.NodeId;
import io.gramme.ring.Ring;
import io.gramme.ring.codec.Decoded;
import io.gramme.ring.codec.RingCodec;
import java.io.IOException;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Assembles a node's ring components: storage, bootstrap, consensus and fetching. Confined to the control loop. */
public final class RingService {
    private final RingStore ringStore;
    private final RingRegister register;
    private final BootstrapService bootstrap;
    private final RingFetcher fetcher;
    private final RestoreTermProposer restoredCluster;

    /** The external dependencies. */
    public record Ports(Clock clock, Timers timers, Randomness randomness, Transport control, ClusterViews views) {}

    /** The collaborating components. The writers belong to the cells from which {@link StoredState} was read. */
    public record Parts(
            RingStore ringStore,
            LocalIdentity identity,
            Membership membership,
            ClusterEvents events,
            CellWriter acceptor,
            CellWriter bootstrapAcceptor,
            CellWriter initialMembers) {}

    /**
     * The register state on disk.
     *
     * @param acceptor this node's acceptor state for ring changes
     * @param bootstrap its acceptor state for bootstrap
     * @param initialMembers the node ids seen at each seed address
     */
    public record StoredState(AcceptorState acceptor, AcceptorState bootstrap, SeenInitialMembers initialMembers) {
        /**
         * Reads the cells. Blocks.
         *
         * @throws IOException if the disk fails or a cell is unreadable
         */
        public static StoredState read(DurableCell acceptor, DurableCell bootstrap, DurableCell initialMembers)
                throws IOException {
            Optional<byte[]> bytes = initialMembers.read();
            SeenInitialMembers seen =
                    bytes.isPresent() ? SeenInitialMembers.decode(bytes.get()) : new SeenInitialMembers();
            return new StoredState(AcceptorShell.read(acceptor), AcceptorShell.read(bootstrap), seen);
        }
    }

    public RingService(Ports ports, Parts parts, StoredState stored) {
        ProposalShell.Ports proposals = new ProposalShell.Ports(
                ports.clock(), ports.timers(), ports.randomness().fork("register"));
        this.ringStore = parts.ringStore();
        this.register = new RingRegister(
                new RingRegister.Ports(
                        proposals,
                        ports.control(),
                        parts.identity(),
                        parts.membership().reports()::isAbstaining),
                ringStore,
                new AcceptorShell(stored.acceptor(), parts.acceptor()));
        this.bootstrap = new BootstrapService(
                new BootstrapService.Ports(proposals, ports.control(), parts.events(), ports.views()),
                ringStore,
                new BootstrapService.DurableState(
                        new AcceptorShell(stored.bootstrap(), parts.bootstrapAcceptor()),
                        stored.initialMembers(),
                        parts.initialMembers()),
                parts.identity().current().node());
        this.fetcher = new RingFetcher(proposals, ports.control(), ringStore, parts.membership());
        this.restoredCluster = new RestoreTermProposer(
                new RestoreTermProposer.Ports(ports.timers(), parts.membership(), parts.events()), ringStore, register);
        ports.control().handle(RingPull.class, this::onPull);
        ports.control().handle(RegisterRequest.class, this::onRegisterRequest);
    }

    /** Reads the stored ring, accepting every feature level that this build supports. */
    public static @Nullable Ring readRing(DurableCell cell) throws IOException {
        return readRing(cell, FeatureLevel.NEWEST);
    }

    /**
     * Reads the stored ring. Blocks.
     *
     * @param supportedLevel the highest feature level that the node supports
     * @return {@code null} if no ring was ever stored
     * @throws IOException if the disk fails or the ring is unreadable; the message names the required release if the
     *     ring is too new
     */
    public static @Nullable Ring readRing(DurableCell cell, int supportedLevel) throws IOException {
        Optional<byte[]> bytes = cell.read();
        if (bytes.isEmpty()) {
            return null;
        }
        Decoded<Ring> decoded = RingCodec.decode(bytes.get());
        String problem;
        if (decoded instanceof Decoded.Valid<Ring> valid) {
            FeatureLevel level = valid.value().level();
            if (level.number() <= supportedLevel) {
                return valid.value();
            }
            problem = level.unsupportedMessage(supportedLevel);
        } else {
            problem = ((Decoded.Invalid<Ring>) decoded).problem();
        }
        throw new IOException(
                "the ring in this data directory cannot be read: " + problem + "; the directory was not modified");
    }

    /** Joins or bootstraps a cluster unless a ring is already known, then keeps the ring up to date. */
    public void start(
            SeedList seeds,
            RingStore.ConfiguredShape shape,
            NodeProfile profile,
            BootstrapGuard.Settings guardSettings) {
        bootstrap.start(seeds, shape, profile, guardSettings);
        fetcher.start();
        restoredCluster.start();
    }

    /** Explains why there is no ring yet. Thread-safe. */
    public BootstrapStatus bootstrapStatus() {
        return bootstrap.status();
    }

    /** Lets this node bootstrap despite evidence of an earlier cluster. Returns whether it is an initial member. */
    public boolean allowBootstrap() {
        return bootstrap.allow();
    }

    public void stop() {
        bootstrap.stop();
        fetcher.stop();
        restoredCluster.stop();
    }

    /** The store of the newest ring and its listeners. */
    public RingStore ringStore() {
        return ringStore;
    }

    /** The register in which the next ring version is proposed. */
    public RingRegister register() {
        return register;
    }

    /** Fetches the ring if a peer has reported a newer epoch. */
    public void fetchIfNewer(Epoch epoch, NodeId from) {
        fetcher.fetchIfNewer(epoch, from);
    }

    /** Applies a delta that a peer sent in response to a stale epoch. */
    public void onDeltaOffered(Epoch epoch, byte[] delta, NodeId from) {
        fetcher.onDeltaOffered(epoch, delta, from);
    }

    /** Handles a member's gossip announcement of its ring. */
    public void onRingAnnounced(NodeId member, Epoch epoch, long hash) {
        fetcher.onRingAnnounced(member, epoch, hash);
    }

    private void onPull(RingPull pull, Responder responder) {
        KnownRing known = ringStore.known();
        if (known == null) {
            responder.reply(new RingBody(Epoch.NONE, bootstrap.profileBytes()));
        } else {
            boolean newer = known.ring().epoch().isAfter(pull.knownEpoch());
            responder.reply(
                    new RingBody(known.ring().epoch(), newer ? ringStore.updateSince(pull.knownEpoch()) : new byte[0]));
        }
    }

    private void onRegisterRequest(RegisterRequest message, Responder responder) {
        Request request;
        try {
            request = MessageCodec.decodeRequest(message.body());
        } catch (IllegalArgumentException e) {
            responder.refuse(new NotServed(Reason.MALFORMED));
            return;
        }
        if (bootstrap.isBootstrapRequest(request)) {
            bootstrap.handle(request, reply -> responder.reply(new RegisterReply(MessageCodec.encode(reply))));
        } else if (register.belongsToCluster(request.id())) {
            register.handle(request, reply -> responder.reply(new RegisterReply(MessageCodec.encode(reply))));
        } else {
            responder.refuse(new NotServed(Reason.NOT_READY));
        }
    }
}
