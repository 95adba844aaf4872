package io.gramme.gossip;

import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The membership protocol of one process, as a state machine: events and the time go in, and effects come out.
 *
 * <p>{@code now} is a monotonic clock in milliseconds. {@link #onStart} must be the first event and occur only once.
 * Only one thread at a time may use an instance. Input from the network never causes an exception.
 *
 * <p>The components are {@link MemberStates} and {@link Suspicion} (member states), {@link Refutation} (refutation and
 * restored disks), {@link Prober}, {@link ProbeOrder}, {@link IndirectProbes} and {@link LocalHealth} (failure
 * detection), {@link Disseminator} and {@link RetransmitQueue} (dissemination), {@link StateExchange} (push-pull and
 * reconnection), {@link Beacons} (signs of life from absent members), and {@link CloneDetector} (identity conflicts).
 */
public final class Gossip {
    private static final long FORGET_CHECK_MILLIS = 60_000;
    private static final long ALARM_INTERVAL_MILLIS = 30_000;
    private static final long ISOLATION_PROBE_INTERVALS = 3;

    private final LocalMember local;
    private final Envelope envelope;
    private final MemberTable members;
    private final HighestWatermarksTable highestMarks = new HighestWatermarksTable();
    private final Announcements announcements = new Announcements();
    private final Disseminator disseminator;
    private final Refutation refutation;
    private final MemberStates states;
    private final Prober prober;
    private final IndirectProbes indirectProbes;
    private final CloneDetector cloneDetector;
    private final StateMessages stateMessages;
    private final StateExchange stateExchange;
    private final Inbox inbox;
    private final Beacons beacons;

    private long wakeAtMillis = Long.MAX_VALUE;
    private long nextForgetCheckMillis = Long.MAX_VALUE;
    private long lastForeignAlarmMillis = Long.MIN_VALUE / 2;

    /** Creates a state machine that has not started yet. */
    public Gossip(GossipConfig config, InitialIdentity identity, Secrets secrets, RandomSource random) {
        local = new LocalMember(config, identity, random);
        envelope = new Envelope(identity.cluster(), secrets);
        members = new MemberTable(random);
        disseminator = new Disseminator(local, members, envelope);
        refutation = new Refutation(local, disseminator);
        states = new MemberStates(local, members, disseminator, refutation, highestMarks);
        prober = new Prober(local, members, states, disseminator);
        indirectProbes = new IndirectProbes(local, disseminator);
        cloneDetector = new CloneDetector(local, members, prober, disseminator);
        stateMessages = new StateMessages(local, members, highestMarks, announcements, envelope);
        stateExchange = new StateExchange(local, members, stateMessages);
        beacons = new Beacons(local, members, disseminator);
        inbox = new Inbox(new Inbox.Components(
                local,
                members,
                states,
                disseminator,
                prober,
                indirectProbes,
                cloneDetector,
                announcements,
                highestMarks));
    }

    /** Starts the timers and requests the state of the seeds and the remembered ring members. */
    public Step onStart(long now, List<Address> seeds, List<RememberedMember> remembered) {
        remembered.forEach(member -> highestMarks.merge(member.highestMarks()));
        recordOwnMarks();
        local.lastContactMillis = now;
        prober.onStart(now);
        stateExchange.onStart(now, remembered);
        stateExchange.setSeeds(seeds, now);
        stateExchange.onTick(now);
        disseminator.spread(local.delta());
        nextForgetCheckMillis = now + FORGET_CHECK_MILLIS;
        return step(now);
    }

    /** Runs the timers at {@link Step#wakeAtMillis}. An early call is harmless; a very late one counts as a pause. */
    public Step onTick(long now) {
        detectPause(now);
        states.onTick(now);
        prober.onTick(now);
        indirectProbes.onTick(now);
        stateExchange.onTick(now);
        beacons.onTick(now, stateExchange::absentRingMembers);
        pruneDeadMembers(now);
        disseminator.onTick(now);
        return step(now);
    }

    /** Handles a UDP packet. A packet that is unsigned or malformed is counted and dropped. */
    public Step onDatagram(long now, Address from, byte[] bytes) {
        detectPause(now);
        local.counters.received++;
        Packet packet = verifyAndDecode(bytes, from, now);
        if (packet != null && !beacons.onPacket(packet, now)) {
            inbox.onPacket(packet, from, now);
        }
        return step(now);
    }

    /** Handles a peer's full state. Emits a {@link Effect.SendState} unless the message is dropped. */
    public Step onStateRequested(long now, byte[] bytes) {
        detectPause(now);
        FullState state = stateMessages.verifyAndDecode(bytes);
        if (state != null) {
            replyWithState(state, now);
        }
        return step(now);
    }

    /** Handles the response to an {@link Effect.ExchangeState}. */
    public Step onStateReceived(long now, byte[] bytes) {
        detectPause(now);
        FullState state = stateMessages.verifyAndDecode(bytes);
        if (state != null && !members.isBanned(state.sender().node()) && !isDisputed(state, now)) {
            mergeState(state, now);
        }
        return step(now);
    }

    /** Handles the response to the {@link Effect.TcpPing} with the given sequence number. */
    public Step onTcpAck(long now, long sequence, ProcessId responder) {
        detectPause(now);
        inbox.onTcpAck(sequence, responder, now);
        return step(now);
    }

    /** Sets the ring members (current and target owners), which are never forgotten and retried indefinitely. */
    public Step onRingMembers(long now, Collection<NodeId> members) {
        detectPause(now);
        this.members.setRingMembers(members);
        return step(now);
    }

    /**
     * Sets the region of each node, including this one, as arbitrary numbers; empty if there is only one region. A
     * fault of the network between regions then never makes a member suspect within its own region.
     */
    public Step onRegions(long now, Map<NodeId, Integer> regions) {
        detectPause(now);
        local.regions.set(regions);
        return step(now);
    }

    /** Sets the nodes that a plan removed or replaced. They are forgotten, and their messages are dropped. */
    public Step onBanned(long now, Collection<NodeId> nodes) {
        detectPause(now);
        members.setBanned(nodes);
        forgetIf(member -> members.isBanned(member.node()));
        return step(now);
    }

    /** Updates this member's meta. A change starts a new incarnation. */
    public Step onMeta(long now, MemberMetadata meta) {
        detectPause(now);
        if (!meta.equals(local.meta)) {
            local.meta = meta;
            local.incarnation++;
            disseminator.spread(local.delta());
        }
        return step(now);
    }

    /** Advances this node's marks. This causes no extra traffic, because every packet header carries them. */
    public Step onMarks(long now, DiskWatermarks marks) {
        detectPause(now);
        local.marks = local.marks.max(marks);
        recordOwnMarks();
        return step(now);
    }

    /**
     * Reports whether every event loop of this process has made progress within the last second. An unhealthy process
     * does not acknowledge probes, refute accusations or suspect members. Once healthy again, it refutes the
     * accusations that it received in the meantime.
     */
    public Step onHealth(long now, boolean healthy) {
        detectPause(now);
        local.healthy = healthy;
        if (healthy) {
            refutation.onHealthy();
        }
        return step(now);
    }

    /** Whether a peer has suspected this process since it became unhealthy. */
    public boolean isAccused() {
        return refutation.isAccused();
    }

    /** Publishes an announcement, if it beats the current one of its kind. */
    public Step onAnnounce(long now, Announcement announcement) {
        detectPause(now);
        if (announcements.merge(announcement)) {
            disseminator.spread(announcement);
        }
        return step(now);
    }

    /** Adopts the new, already durable identity after {@link Effect.RestoredDiskDetected} or a RESTORED refusal. */
    public Step onNewGeneration(long now, long bootCounter, DiskWatermarks marks) {
        detectPause(now);
        Bounds.require(
                bootCounter > local.process.bootCounter(), "the new boot counter must be higher than the previous one");
        local.process = new ProcessId(local.node(), bootCounter, local.process.nonce());
        local.incarnation = 0;
        local.marks = local.marks.max(marks);
        recordOwnMarks();
        disseminator.spread(local.delta());
        stateExchange.reconnectNow(now);
        return step(now);
    }

    /** Announces a graceful stop, so that peers see LEFT and not a failure. Run for another second to spread it. */
    public Step onLeave(long now) {
        detectPause(now);
        local.leaving = true;
        disseminator.spread(local.delta());
        return step(now);
    }

    /** This member's own view of itself. */
    public MemberView self() {
        return local.view();
    }

    /** All known members, including this one and dead ones, by ascending node id. */
    public List<MemberView> members() {
        List<MemberView> views = new ArrayList<>();
        views.add(local.view());
        members.all().forEach(member -> views.add(member.view()));
        views.sort(Comparator.comparing(MemberView::node));
        return views;
    }

    /** The member with the given id, if it is known. */
    public Optional<MemberView> member(NodeId node) {
        if (node.equals(local.node())) {
            return Optional.of(local.view());
        }
        return Optional.ofNullable(members.get(node)).map(Member::view);
    }

    /** Each node's highest known boot counter and marks, by node id. The host persists those of ring members. */
    public List<HighestWatermarks> highestMarks() {
        return highestMarks.all();
    }

    /**
     * Whether no member has sent anything for several probe intervals, although each interval should bring an ack and a
     * ping. This detects isolation much sooner than suspecting every member individually.
     */
    public boolean isIsolated(long now) {
        return !members.all().isEmpty()
                && now - local.lastContactMillis >= ISOLATION_PROBE_INTERVALS * local.config.probeIntervalMillis();
    }

    /** The ring members whose packets have arrived recently, while they were suspected, dead or unknown. */
    public Set<NodeId> heardWhileAbsent(long now) {
        return beacons.heard(now);
    }

    /** Lifeguard's local health score: 0 is healthy, 7 the worst. */
    public int localHealth() {
        return local.health.score();
    }

    /** A snapshot of the counters. */
    public Counters counters() {
        return local.counters.snapshot();
    }

    /** The number of changes that are still being disseminated. */
    int backlog() {
        return disseminator.backlog();
    }

    @Nullable
    Member findMember(NodeId node) {
        return members.get(node);
    }

    /**
     * Detects a pause: if an event is much later than scheduled, this process was paused and its peers are not at
     * fault.
     */
    private void detectPause(long now) {
        long delayMillis = now - wakeAtMillis;
        if (delayMillis >= local.config.stallMillis()) {
            local.counters.stalls++;
            local.health.add(1);
            states.extendSuspicions(delayMillis);
            prober.onLocalPause(now);
            indirectProbes.onLocalPause();
        }
    }

    private Step step(long now) {
        long nextDueMillis = Math.min(Math.min(prober.dueMillis(), states.dueMillis()), indirectProbes.dueMillis());
        nextDueMillis = Math.min(
                Math.min(nextDueMillis, disseminator.dueMillis()),
                Math.min(stateExchange.dueMillis(), nextForgetCheckMillis));
        wakeAtMillis = Math.max(nextDueMillis, now);
        return new Step(local.outbox.drain(), wakeAtMillis);
    }

    private @Nullable Packet verifyAndDecode(byte[] bytes, Address from, long now) {
        Packet packet = null;
        switch (envelope.check(Envelope.MessageType.DATAGRAM, bytes)) {
            case VALID -> packet = PacketCodec.decode(bytes);
            case OTHER_CLUSTER -> {
                local.counters.otherCluster++;
                if (now - lastForeignAlarmMillis >= ALARM_INTERVAL_MILLIS) {
                    lastForeignAlarmMillis = now;
                    local.outbox.add(new Effect.ForeignClusterDetected(Envelope.clusterOf(bytes), from));
                }
                return null;
            }
            case UNSIGNED -> {
                local.counters.unsigned++;
                return null;
            }
            case MALFORMED -> {}
        }
        if (packet == null) {
            local.counters.malformed++;
        }
        return packet;
    }

    private void replyWithState(FullState state, long now) {
        if (members.isBanned(state.sender().node()) || isDisputed(state, now)) {
            stateMessages.replyWithMarksOnly(state.sender().node());
        } else {
            mergeState(state, now);
            stateMessages.reply();
        }
    }

    /**
     * Whether the sender's identity is in dispute. If so, its state is ignored and the known process is pinged. A state
     * without members is not disputed, because it only reports the receiver's own marks.
     */
    private boolean isDisputed(FullState state, long now) {
        ProcessId sender = state.sender();
        Address address = state.entries().stream()
                .filter(entry -> entry.process().equals(sender))
                .map(entry -> entry.profile().meta().peerAddress())
                .findFirst()
                .orElse(null);
        if (address == null) {
            return false;
        } else if (sender.node().equals(local.node())) {
            return isOwnClone(sender, address, now);
        }
        Member known = members.get(sender.node());
        if (known == null || !known.isClaimedBy(sender, address)) {
            return false;
        }
        cloneDetector.onClaim(known, sender, address, now);
        return true;
    }

    /** Whether the sender duplicates this process's identity. This process refuses it only if it has peers itself. */
    private boolean isOwnClone(ProcessId sender, Address address, long now) {
        boolean otherAddress = !address.equals(local.meta.peerAddress());
        boolean sameProcess = sender.nonce() == local.process.nonce();
        if (sameProcess || !(sender.isCloneOf(local.process) || otherAddress)) {
            return false;
        }
        refutation.reportConflict(sender, now);
        if (!members.isAlone()) {
            cloneDetector.refuseOwnClone(sender, address);
        }
        return true;
    }

    private void mergeState(FullState state, long now) {
        local.lastContactMillis = now;
        NodeId source = state.sender().node();
        for (FullState.Entry entry : state.entries()) {
            Member disputed = states.merge(entry, source, now);
            if (disputed != null) {
                cloneDetector.onClaim(
                        disputed, entry.process(), entry.profile().meta().peerAddress(), now);
            }
        }
        for (HighestWatermarks highest : state.highestMarks()) {
            if (highest.node().equals(local.node())) {
                refutation.checkWatermarks(highest, source);
            } else {
                highestMarks.merge(highest);
            }
        }
        state.announcements().forEach(announcement -> inbox.onAnnouncement(announcement, source));
    }

    private void recordOwnMarks() {
        highestMarks.merge(new HighestWatermarks(local.node(), local.process.bootCounter(), local.marks));
    }

    private void pruneDeadMembers(long now) {
        if (now < nextForgetCheckMillis) {
            return;
        }
        nextForgetCheckMillis = now + FORGET_CHECK_MILLIS;
        forgetIf(member -> !member.isPresent()
                && !members.isRingMember(member.node())
                && now - member.stateSinceMillis >= local.config.forgetMillis());
    }

    private void forgetIf(Predicate<Member> condition) {
        members.all().stream().filter(condition).toList().forEach(states::forget);
    }
}
