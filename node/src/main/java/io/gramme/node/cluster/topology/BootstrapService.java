package io.gramme.node.cluster.topology;

import io.gramme.node.base.runtime.CellWriter;
import io.gramme.node.base.runtime.Invariants;
import io.gramme.node.cluster.membership.ClusterEvents;
import io.gramme.node.cluster.membership.ClusterViews;
import io.gramme.node.cluster.membership.NodeProfile;
import io.gramme.node.cluster.membership.NodeWarning;
import io.gramme.node.cluster.membership.OtherClusterEvidence.Caller;
import io.gramme.node.cluster.register.MessageCodec;
import io.gramme.node.cluster.register.ProposalPlan;
import io.gramme.node.cluster.register.RegisterOutcome;
import io.gramme.node.cluster.register.Reply;
import io.gramme.node.cluster.register.Request;
import io.gramme.node.cluster.register.Value;
import io.gramme.node.cluster.transport.ClusterMessage.ClusterNameReply;
import io.gramme.node.cluster.transport.ClusterMessage.ClusterNameRequest;
import io.gramme.node.cluster.transport.Failure;
import io.gramme.node.cluster.transport.PeerAddress;
import io.gramme.node.cluster.transport.Refusal.NotServed;
import io.gramme.node.cluster.transport.Refusal.Reason;
import io.gramme.node.cluster.transport.RegisterMessage.RegisterReply;
import io.gramme.node.cluster.transport.RegisterMessage.RegisterRequest;
import io.gramme.node.cluster.transport.RingMessage.RingBody;
import io.gramme.node.cluster.transport.RingMessage.RingPull;
import io.gramme.node.cluster.transport.Transport;
import io.gramme.node.cluster.transport.Transport.Responder;
import io.gramme.ring.ClusterId;
import io.gramme.ring.Epoch;
import io.gramme.ring.FeatureLevel;
import io.gramme.ring.NodeId;
import io.gramme.ring.Ring;
import io.gramme.ring.RingShape;
import io.gramme.ring.change.ChangeResult;
import io.gramme.ring.change.InitialRing;
import io.gramme.ring.codec.RingCodec;
import io.gramme.ring.plan.JoiningNode;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Obtains the first ring for a node that has none. The node queries every seed and joins a cluster if it finds one.
 *
 * <p>A node in its own seed list is an initial member. If it finds no cluster and sees enough initial members with the
 * same list, it proposes a ring of exactly those nodes. A majority of the seed list decides, in a register specific to
 * that list. Initial members that race, or that see different sets of nodes, therefore still agree on one ring.
 * Confined to the control loop.
 */
final class BootstrapService {
    private static final long POLL_MILLIS = 100;
    private static final int TIMEOUT_MILLIS = 1_000;
    private static final long PROFILE_TTL_MILLIS = 2_000;
    /** If some seeds are missing, bootstrap waits until the set of initial members is stable for this many polls. */
    private static final int STABLE_POLLS = 10;

    /** The retry delay for a seed of another cluster, whose address or configuration may change. */
    private static final long FOREIGN_RETRY_MILLIS = 5_000;

    private static final int BUDGET_MILLIS = 5_000;

    private static final String REMEDY =
            "if the cluster was never bootstrapped, move the data directories of all initial members"
                    + " aside and restart them";

    private final Ports ports;
    private final RingStore ringStore;
    private final AcceptorShell acceptor;
    private final SeenInitialMembers seen;
    private final CellWriter seenCell;
    private final NodeId self;
    private final Map<PeerAddress, ReceivedProfile> profiles =
            new TreeMap<>(Comparator.comparing(PeerAddress::host).thenComparingInt(PeerAddress::port));
    private @Nullable InitialMemberProfile profile;
    private FeatureLevel supportedLevel = FeatureLevel.FIRST;
    private @Nullable SeedList seedList;
    private @Nullable ProposalShell proposal;
    /** This node's configured cluster name. */
    private String clusterName = "";
    /** The seeds that belong to a cluster of another name, and when to query each again. */
    private final Map<PeerAddress, Long> foreignRetryAtMillis = new HashMap<>();

    private List<NodeId> lastInitialMembers = List.of();
    private String lastProblem = "";
    private String lastForeignName = "";
    private @Nullable BootstrapGuard guard;
    private volatile BootstrapStatus status = BootstrapStatus.NOT_STARTED;
    private int ownIndex = -1;
    private int unchangedPolls;
    private boolean stopped;

    /** The dependencies. */
    record Ports(ProposalShell.Ports proposals, Transport control, ClusterEvents events, ClusterViews views) {}

    private record ReceivedProfile(InitialMemberProfile profile, long receivedAtMillis) {}

    /**
     * The durable state of an unfinished bootstrap.
     *
     * @param seenCell persists the seen initial members
     */
    record DurableState(AcceptorShell acceptor, SeenInitialMembers seen, CellWriter seenCell) {}

    BootstrapService(Ports ports, RingStore ringStore, DurableState durable, NodeId self) {
        this.ports = ports;
        this.ringStore = ringStore;
        this.acceptor = durable.acceptor();
        this.seen = durable.seen();
        this.seenCell = durable.seenCell();
        this.self = self;
        ports.control().handle(ClusterNameRequest.class, this::onNameRequest);
    }

    /** Starts looking for a cluster to join or bootstrap. */
    void start(SeedList seeds, RingStore.ConfiguredShape shape, NodeProfile node, BootstrapGuard.Settings settings) {
        seedList = seeds;
        guard = new BootstrapGuard(
                settings, seeds, PeerAddress.parse(node.addresses().peer()), now());
        clusterName = node.cluster();
        ownIndex = seeds.seeds().indexOf(PeerAddress.parse(node.addresses().peer()));
        JoiningNode joiningNode =
                new JoiningNode(self, node.name(), node.zone(), node.weight(), node.addresses(), node.region());
        supportedLevel = node.supportedLevel();
        profile = ownIndex < 0
                ? null
                : new InitialMemberProfile(
                        seeds.id(),
                        shape,
                        joiningNode,
                        seen,
                        node.cluster(),
                        node.supportedLevel().number());
        if (ringStore.known() != null) {
            return;
        }
        if (ownIndex >= 0 && seen.record(seeds.seeds().get(ownIndex), self)) {
            seenCell.write(seen.encode(), () -> {});
        }
        ports.events()
                .report(
                        ownIndex < 0
                                ? "looking for a cluster at " + seeds.seeds() + "; "
                                        + node.addresses().peer()
                                        + " is not among these seeds, so this node will not bootstrap one"
                                : "looking for a cluster at " + seeds.seeds() + "; if there is none, "
                                        + seeds.bootstrapExpect() + " initial members will bootstrap it");
        poll(seeds);
    }

    void stop() {
        stopped = true;
        if (proposal != null) {
            proposal.abandon();
        }
    }

    /** Explains why there is no ring yet. Thread-safe. */
    BootstrapStatus status() {
        return status;
    }

    /** Lets this node bootstrap despite evidence of an earlier cluster. Returns whether it is an initial member. */
    boolean allow() {
        if (guard != null && profile != null) {
            guard.allow();
        }
        return profile != null;
    }

    private boolean mayBootstrap(SeedList seeds) {
        return guard != null && guard.blockReason().isEmpty() && guard.isDiscoveryOver(now()) && isSelfEligible(seeds);
    }

    /** The reply to a ring request while there is no ring: the profile of an initial member, otherwise empty. */
    byte[] profileBytes() {
        return profile == null || guard == null || !guard.blockReason().isEmpty() ? new byte[0] : profile.encode();
    }

    /** Whether a register request concerns this node's bootstrap. */
    boolean isBootstrapRequest(Request request) {
        return profile != null && request.id().equals(profile.seedListId().register());
    }

    /** Handles an initial member's request. A node with a ring does not vote, but reports the register's decision. */
    void handle(Request request, Consumer<Reply> onReply) {
        SeedList seeds = seedList;
        acceptor.handle(request, ringStore.known() == null && seeds != null && mayBootstrap(seeds), onReply);
        if (acceptor.newestDecision() != null && ringStore.known() == null) {
            ringStore.offer(acceptor.newestDecision().value().bytes());
        }
    }

    private void poll(SeedList seeds) {
        if (stopped || ringStore.known() != null) {
            stop();
            return;
        }
        BootstrapGuard activeGuard = Invariants.checkNotNull(guard, "polled before the start");
        Caller caller = ports.views().current().otherClusterEvidence().caller();
        if (caller != null) {
            activeGuard.onMemberConnected(caller);
        }
        List<PeerAddress> others = new ArrayList<>(seeds.seeds());
        if (ownIndex >= 0) {
            others.remove(ownIndex);
        }
        Stream.concat(others.stream(), activeGuard.contacts().stream())
                .filter(address -> foreignRetryAtMillis.getOrDefault(address, Long.MIN_VALUE) <= now())
                .forEach(this::query);
        proposeIfReady(seeds, true);
        String blockReason = ownIndex < 0 ? "" : activeGuard.blockReason();
        if (!blockReason.isEmpty() && !status.blocked()) {
            ports.events().reportAlarm("this node has no ring: " + blockReason);
        }
        status = new BootstrapStatus(
                !blockReason.isEmpty(), blockReason.isEmpty() ? describeProgress(others) : blockReason);
        ports.proposals().timers().schedule(POLL_MILLIS, () -> poll(seeds));
    }

    private String describeProgress(List<PeerAddress> otherSeeds) {
        String missingSeeds = otherSeeds.stream()
                .filter(seed -> ownIndex < 0 || !profiles.containsKey(seed))
                .map(PeerAddress::toString)
                .collect(Collectors.joining(", "));
        if (!lastProblem.isEmpty()) {
            return lastProblem;
        } else if (missingSeeds.isEmpty()) {
            return "it is bootstrapping or joining the cluster";
        }
        return (ownIndex < 0 ? "it has found no cluster at " : "it is waiting for the initial members at ")
                + missingSeeds + "; start them, or check their logs, cluster.seeds and cluster.secret";
    }

    private void query(PeerAddress seed) {
        ports.control().requestAt(seed, new RingPull(Epoch.NONE), TIMEOUT_MILLIS, outcome -> {
            if (!(outcome instanceof RingBody body) || stopped) {
                return;
            }
            if (!body.epoch().equals(Epoch.NONE)) {
                join(seed, body.body());
            } else if (seedAddresses().contains(seed)) {
                InitialMemberProfile peerProfile = InitialMemberProfile.decode(body.body());
                if (peerProfile != null && !peerProfile.joiningNode().id().equals(self)) {
                    onProfile(seed, peerProfile);
                }
            }
        });
    }

    /**
     * Adopts a cluster's ring unless its name differs from the configured one. Names are compared only when joining, so
     * they never split existing members (docs/adr/0035).
     */
    private void join(PeerAddress seed, byte[] ring) {
        ports.control().requestAt(seed, new ClusterNameRequest(clusterName), TIMEOUT_MILLIS, outcome -> {
            if (stopped || ringStore.known() != null) {
                return;
            }
            if (outcome instanceof ClusterNameReply reply && !reply.name().equals(clusterName)) {
                foreignRetryAtMillis.put(seed, now() + FOREIGN_RETRY_MILLIS);
                reportProblem(
                        "the cluster at " + seed + " has cluster.name " + reply.name()
                                + ", but this node is configured with "
                                + clusterName + " and will not join; set cluster.name to " + reply.name()
                                + " if the node belongs to that cluster, otherwise correct cluster.seeds, and restart the node");
            } else if (outcome instanceof ClusterNameReply || isUnsupported(outcome)) {
                if (!ringStore.offer(ring)) {
                    foreignRetryAtMillis.put(seed, now() + FOREIGN_RETRY_MILLIS);
                }
            }
        });
    }

    /** Earlier releases do not understand the name request; they are joined without the check. */
    private static boolean isUnsupported(io.gramme.node.cluster.transport.PeerOutcome outcome) {
        return outcome instanceof Failure.Refused refused
                && refused.refusal() instanceof NotServed notServed
                && (notServed.reason() == Reason.MALFORMED || notServed.reason() == Reason.UNSUPPORTED);
    }

    /** Returns the cluster name to a joining node, and raises an alarm if that node expects another name. */
    private void onNameRequest(ClusterNameRequest request, Responder responder) {
        if (clusterName.isEmpty()) {
            responder.refuse(new NotServed(Reason.NOT_READY));
            return;
        }
        if (!request.name().equals(clusterName) && !request.name().equals(lastForeignName)) {
            lastForeignName = request.name();
            ports.events()
                    .raise(
                            NodeWarning.STRAY_NODE,
                            "a node whose cluster.name is " + request.name()
                                    + " tried to join this cluster, " + clusterName
                                    + ", and was not admitted; check its cluster.name and cluster.seeds");
        }
        responder.reply(new ClusterNameReply(clusterName));
    }

    private void onProfile(PeerAddress seed, InitialMemberProfile peerProfile) {
        boolean changed = seen.record(seed, peerProfile.joiningNode().id());
        changed |= seen.record(peerProfile.seenMembers(), seedAddresses());
        if (changed) {
            seenCell.write(seen.encode(), () -> {});
        }
        boolean isNew = profiles.put(seed, new ReceivedProfile(peerProfile, now())) == null;
        SeedList seeds = seedList;
        if (isNew && seeds != null) {
            proposeIfReady(seeds, false);
        }
    }

    private List<PeerAddress> seedAddresses() {
        SeedList seeds = seedList;
        return seeds == null ? List.of() : seeds.seeds();
    }

    /**
     * Whether an initial member's vote counts: its profile arrived recently, and no profile lists another node at its
     * address. Each profile carries the nodes that its sender has seen, so one profile is enough to detect a change.
     */
    private boolean isEligible(PeerAddress seed) {
        ReceivedProfile received = profiles.get(seed);
        return received != null
                && seen.isEligible(seed, received.profile().joiningNode().id());
    }

    private boolean isSelfEligible(SeedList seeds) {
        boolean eligible = seen.isEligible(seeds.seeds().get(ownIndex), self);
        if (!eligible) {
            reportProblem("another initial member has seen a different node at this address: this data directory was"
                    + " emptied, and"
                    + " the node will not bootstrap because it may have voted already; " + REMEDY);
        }
        return eligible;
    }

    /**
     * Proposes the first ring if there are enough initial members.
     *
     * @param intervalElapsed whether a poll interval has passed since the last call
     */
    private void proposeIfReady(SeedList seeds, boolean intervalElapsed) {
        InitialMemberProfile ownProfile = profile;
        if (ownProfile == null || proposal != null || ringStore.known() != null || !mayBootstrap(seeds)) {
            return;
        }
        List<JoiningNode> initialMembers = initialMembers(ownProfile);
        List<NodeId> ids = initialMembers.stream().map(JoiningNode::id).sorted().toList();
        if (!ids.equals(lastInitialMembers)) {
            unchangedPolls = 0;
        } else if (intervalElapsed) {
            unchangedPolls++;
        }
        lastInitialMembers = ids;
        boolean stable = initialMembers.size() == seeds.seeds().size() || unchangedPolls >= STABLE_POLLS;
        if (initialMembers.size() >= seeds.bootstrapExpect() && stable) {
            propose(seeds, ownProfile, initialMembers);
        }
    }

    /** Returns this node and the recently seen initial members whose seed list and settings match. */
    private List<JoiningNode> initialMembers(InitialMemberProfile ownProfile) {
        List<JoiningNode> initialMembers = new ArrayList<>();
        initialMembers.add(ownProfile.joiningNode());
        profiles.values().removeIf(entry -> now() - entry.receivedAtMillis() > PROFILE_TTL_MILLIS);
        profiles.forEach((seed, received) -> {
            InitialMemberProfile peerProfile = received.profile();
            if (!isEligible(seed)) {
                reportProblem("initial member " + peerProfile.joiningNode().name() + " at " + seed
                        + " has a new identity: its data directory was emptied, and it may have voted already; "
                        + REMEDY);
            } else if (!peerProfile.seedListId().equals(ownProfile.seedListId())) {
                reportProblem(
                        "initial member " + peerProfile.joiningNode().name() + " at " + seed
                                + " has a different cluster.seeds or bootstrapExpect; set the same values on all initial members");
            } else if (!peerProfile.cluster().isEmpty()
                    && !peerProfile.cluster().equals(ownProfile.cluster())) {
                reportProblem(
                        "initial member " + peerProfile.joiningNode().name() + " at " + seed + " has cluster.name "
                                + peerProfile.cluster() + ", but this node has " + ownProfile.cluster()
                                + "; they will not bootstrap a cluster together");
            } else if (!peerProfile.shape().equals(ownProfile.shape())) {
                reportProblem("initial member " + peerProfile.joiningNode().name() + " at " + seed
                        + " has replication.partitions "
                        + peerProfile.shape().partitions() + " and n "
                        + peerProfile.shape().replicas() + ", but this node has "
                        + ownProfile.shape().partitions() + " and "
                        + ownProfile.shape().replicas());
            } else {
                initialMembers.add(peerProfile.joiningNode());
            }
        });
        return initialMembers;
    }

    private void propose(SeedList seeds, InitialMemberProfile ownProfile, List<JoiningNode> initialMembers) {
        ClusterId cluster = new ClusterId(
                ports.proposals().randomness().nextLong(),
                ports.proposals().randomness().nextLong());
        RingShape shape = RingShape.of(
                cluster, ownProfile.shape().partitions(), ownProfile.shape().replicas());
        ChangeResult change = InitialRing.create(shape, initialMembers, commonLevel(initialMembers));
        if (change instanceof ChangeResult.Refused refused) {
            reportProblem("cannot bootstrap the ring: " + refused.refusal().text());
            return;
        }
        Ring ring = ((ChangeResult.Changed) change).next();
        List<Integer> acceptors = new ArrayList<>();
        for (int i = 0; i < seeds.seeds().size(); i++) {
            acceptors.add(i);
        }
        ProposalPlan plan = new ProposalPlan(
                ownProfile.seedListId().register(),
                acceptors,
                Value.of(RingCodec.encode(ring)),
                ownIndex,
                ports.proposals().randomness().nextLong(),
                BUDGET_MILLIS,
                RingRegister.phaseMillis(ring));
        ports.events()
                .report("bootstrapping the cluster with "
                        + initialMembers.stream()
                                .map(JoiningNode::name)
                                .sorted()
                                .toList());
        proposal = ProposalShell.start(plan, ports.proposals(), this::send, this::onOutcome);
    }

    /** The highest feature level that all initial members support. */
    private FeatureLevel commonLevel(List<JoiningNode> initialMembers) {
        int lowest = profiles.values().stream()
                .map(ReceivedProfile::profile)
                .filter(peerProfile -> initialMembers.contains(peerProfile.joiningNode()))
                .mapToInt(InitialMemberProfile::supportedLevel)
                .min()
                .orElse(supportedLevel.number());
        return supportedLevel.atMost(lowest);
    }

    private void send(int index, Request request, Consumer<Reply> onReply) {
        SeedList seeds = seedList;
        if (seeds == null || stopped) {
            return;
        }
        if (index == ownIndex) {
            handle(request, onReply);
            return;
        }
        if (!isEligible(seeds.seeds().get(index))) {
            return;
        }
        RegisterRequest message = new RegisterRequest(MessageCodec.encode(request));
        ports.control().requestAt(seeds.seeds().get(index), message, BUDGET_MILLIS, outcome -> {
            if (outcome instanceof RegisterReply reply) {
                RingRegister.deliver(reply, onReply);
            }
        });
    }

    private void onOutcome(RegisterOutcome outcome) {
        proposal = null;
        if (outcome instanceof RegisterOutcome.Decided decided) {
            ringStore.offer(decided.value().bytes());
        } else if (outcome instanceof RegisterOutcome.Superseded superseded) {
            ringStore.offer(superseded.newest().value().bytes());
        }
    }

    private void reportProblem(String text) {
        if (!text.equals(lastProblem)) {
            lastProblem = text;
            ports.events().reportAlarm(text);
        }
    }

    private long now() {
        return ports.proposals().clock().monotonicMillis();
    }
}
