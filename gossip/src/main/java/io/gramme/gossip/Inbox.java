package io.gramme.gossip;

import org.jspecify.annotations.Nullable;

/** Processes incoming packets: applies the piggybacked changes first, and then handles the message. */
final class Inbox {
    private final LocalMember local;
    private final MemberTable members;
    private final MemberStates states;
    private final Disseminator disseminator;
    private final Prober prober;
    private final IndirectProbes indirectProbes;
    private final CloneDetector cloneDetector;
    private final Announcements announcements;
    private final HighestWatermarksTable highestMarks;

    /** The components of the state machine that a packet can affect. */
    record Components(
            LocalMember local,
            MemberTable members,
            MemberStates states,
            Disseminator disseminator,
            Prober prober,
            IndirectProbes indirectProbes,
            CloneDetector cloneDetector,
            Announcements announcements,
            HighestWatermarksTable highestMarks) {}

    Inbox(Components components) {
        local = components.local();
        members = components.members();
        states = components.states();
        disseminator = components.disseminator();
        prober = components.prober();
        indirectProbes = components.indirectProbes();
        cloneDetector = components.cloneDetector();
        announcements = components.announcements();
        highestMarks = components.highestMarks();
    }

    void onPacket(Packet packet, Address from, long now) {
        ProcessId sender = packet.sender();
        if (sender.node().equals(local.node()) || members.isBanned(sender.node())) {
            if (packet.message() instanceof Message.Ack ack && sender.node().equals(local.node())) {
                onAck(ack.sequence(), sender, from, now);
            }
            return;
        }
        local.lastContactMillis = now;
        Member member = members.get(sender.node());
        if (member != null && !isCurrent(member, packet, from, now)) {
            return;
        }
        for (Delta delta : packet.deltas()) {
            Member disputed = states.merge(delta, sender.node(), now);
            Delta.Profile profile = delta.profile();
            if (disputed != null && profile != null) {
                cloneDetector.onClaim(disputed, delta.process(), profile.meta().peerAddress(), now);
            }
        }
        if (member != null && sender.equals(member.process) && isSuspectOrDead(member)) {
            sendCorrection(member, from, now);
        }
        packet.announcements().forEach(announcement -> onAnnouncement(announcement, sender.node()));
        dispatch(packet, from, now);
    }

    void onAnnouncement(Announcement announcement, NodeId from) {
        if (announcements.merge(announcement)) {
            disseminator.spread(announcement);
            local.outbox.add(new Effect.AnnouncementChanged(announcement, from));
        }
    }

    /**
     * Whether the sender is the known process of its node, or a newer one. Any other sender gets a correction or
     * refusal, and its content is ignored.
     */
    private boolean isCurrent(Member member, Packet packet, Address from, long now) {
        ProcessId sender = packet.sender();
        if (sender.isCloneOf(member.process)) {
            handleAckOnly(packet, from, now);
            cloneDetector.onClaim(member, sender, from, now);
            return false;
        }
        if (sender.bootCounter() < member.process.bootCounter()) {
            sendCorrection(member, from, now);
            return false;
        }
        if (sender.equals(member.process)) {
            member.pingHistory.onPacket(now);
            if (packet.marks().exceeds(member.marks)) {
                member.marks = packet.marks();
                highestMarks.merge(new HighestWatermarks(sender.node(), sender.bootCounter(), packet.marks()));
            }
        }
        return true;
    }

    private static boolean isSuspectOrDead(Member member) {
        return member.state == MemberState.SUSPECT || member.state == MemberState.DEAD;
    }

    /** Sends our record to a sender that is suspect, dead or outdated, once per interval, so that it can react. */
    private void sendCorrection(Member member, Address from, long now) {
        if (now - member.lastCorrectionMillis >= local.config.probeIntervalMillis()) {
            member.lastCorrectionMillis = now;
            disseminator.send(from, new Message.Updates(), member.delta(local.node()));
        }
    }

    /** Processes an ack even from an ignored sender, because it proves which process is at the address. */
    private void handleAckOnly(Packet packet, Address from, long now) {
        if (packet.message() instanceof Message.Ack ack) {
            onAck(ack.sequence(), packet.sender(), from, now);
        }
    }

    private void dispatch(Packet packet, Address from, long now) {
        Message message = packet.message();
        switch (message.kind()) {
            case UPDATES -> {}
            case PING -> onPing((Message.Ping) message, packet, from);
            case ACK -> onAck(((Message.Ack) message).sequence(), packet.sender(), from, now);
            case NACK -> prober.onNack(((Message.Nack) message).sequence());
            case INDIRECT_PING -> indirectProbes.onIndirectPing(from, (Message.IndirectPing) message, now);
            case INDIRECT_ACK -> {
                Message.IndirectAck ack = (Message.IndirectAck) message;
                Member impersonated = prober.onIndirectAck(ack.sequence(), ack.responder(), now);
                reportAckToCloneDetector(ack.sequence(), impersonated, ack.responder(), null, now);
            }
            case REFUSAL -> onRefusal((Message.Refusal) message, packet.sender().node());
        }
    }

    /** Acknowledges only while all event loops make progress, so that peers detect a stalled process. */
    private void onPing(Message.Ping ping, Packet packet, Address from) {
        if (!local.healthy) {
            return;
        }
        boolean needsCorrection = !ping.target().equals(local.node())
                || ping.bootCounter() != local.process.bootCounter()
                || packet.deltas().stream().anyMatch(this::accusesSelf);
        disseminator.send(from, new Message.Ack(ping.sequence()), needsCorrection ? local.delta() : null);
    }

    private boolean accusesSelf(Delta delta) {
        return delta.node().equals(local.node()) && delta.state() != MemberState.ALIVE;
    }

    private void onAck(long sequence, ProcessId responder, Address from, long now) {
        if (!indirectProbes.onAck(sequence, responder)) {
            reportAckToCloneDetector(sequence, prober.onAck(sequence, responder, now), responder, from, now);
        }
    }

    void onTcpAck(long sequence, ProcessId responder, long now) {
        local.lastContactMillis = now;
        reportAckToCloneDetector(sequence, prober.onTcpAck(sequence, responder, now), responder, null, now);
    }

    private void reportAckToCloneDetector(
            long sequence, @Nullable Member impersonated, ProcessId responder, @Nullable Address from, long now) {
        if (impersonated != null) {
            Address address = from == null ? impersonated.meta.peerAddress() : from;
            cloneDetector.onClaim(impersonated, responder, address, now);
        } else {
            cloneDetector.onAck(sequence, responder, now);
        }
    }

    private void onRefusal(Message.Refusal refusal, NodeId reporter) {
        boolean knowsOtherProcess =
                refusal.known().node().equals(local.node()) && refusal.known().nonce() != local.process.nonce();
        if (refusal.refused().equals(local.process) && knowsOtherProcess) {
            local.outbox.add(new Effect.Refused(refusal.known(), refusal.verdict(), reporter));
        }
    }
}
