package io.gramme.gossip;

import org.jspecify.annotations.Nullable;

/** Processes incoming packets: applies the piggybacked changes first, and then handles the message. */
final class Inbox {
    private final Local local;
    private final MemberTable members;
    private final MemberStates states;
    private final Disseminator disseminator;
    private final Prober prober;
    private final IndirectProbes helperPings;
    private final CloneDetector cloneWatch;
    private final Announcements announcements;
    private final HighestMarksTable greatest;

    /** The components of the state machine that a packet can affect. */
    record Parts(
            Local local,
            MemberTable members,
            MemberStates states,
            Disseminator disseminator,
            Prober prober,
            IndirectProbes helperPings,
            CloneDetector cloneWatch,
            Announcements announcements,
            HighestMarksTable greatest) {}

    Inbox(Parts parts) {
        local = parts.local();
        members = parts.members();
        states = parts.states();
        disseminator = parts.disseminator();
        prober = parts.prober();
        helperPings = parts.helperPings();
        cloneWatch = parts.cloneWatch();
        announcements = parts.announcements();
        greatest = parts.greatest();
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
            Member claimed = states.merge(delta, sender.node(), now);
            Delta.Profile profile = delta.profile();
            if (claimed != null && profile != null) {
                cloneWatch.onClaim(claimed, delta.process(), profile.meta().peer(), now);
            }
        }
        if (member != null && sender.equals(member.process) && isSuspectOrDead(member)) {
            correct(member, from, now);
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
            replyToProbe(packet, from, now);
            cloneWatch.onClaim(member, sender, from, now);
            return false;
        }
        if (sender.bootCounter() < member.process.bootCounter()) {
            correct(member, from, now);
            return false;
        }
        if (sender.equals(member.process)) {
            member.pingHistory.onPacket(now);
            if (packet.marks().exceeds(member.marks)) {
                member.marks = packet.marks();
                greatest.merge(new HighestMarks(sender.node(), sender.bootCounter(), packet.marks()));
            }
        }
        return true;
    }

    private static boolean isSuspectOrDead(Member member) {
        return member.state == MemberState.SUSPECT || member.state == MemberState.DEAD;
    }

    /** Sends our record to a sender that is suspect, dead or outdated, once per interval, so that it can react. */
    private void correct(Member member, Address from, long now) {
        if (now - member.correctedMillis >= local.config.probeIntervalMillis()) {
            member.correctedMillis = now;
            disseminator.send(from, new Message.News(), member.delta(local.node()));
        }
    }

    /** Processes an ack even from an ignored sender, because it proves which process is at the address. */
    private void replyToProbe(Packet packet, Address from, long now) {
        if (packet.message() instanceof Message.Ack ack) {
            onAck(ack.sequence(), packet.sender(), from, now);
        }
    }

    private void dispatch(Packet packet, Address from, long now) {
        Message message = packet.message();
        switch (message.kind()) {
            case NEWS -> {}
            case PING -> onPing((Message.Ping) message, packet, from);
            case ACK -> onAck(((Message.Ack) message).sequence(), packet.sender(), from, now);
            case NACK -> prober.onNack(((Message.Nack) message).sequence());
            case INDIRECT_PING -> helperPings.onIndirectPing(from, (Message.IndirectPing) message, now);
            case INDIRECT_ACK -> {
                Message.IndirectAck ack = (Message.IndirectAck) message;
                Member other = prober.onIndirectAck(ack.sequence(), ack.responder(), now);
                settle(ack.sequence(), other, ack.responder(), null, now);
            }
            case REFUSAL -> onRefusal((Message.Refusal) message, packet.sender().node());
        }
    }

    /** Acknowledges only while all event loops make progress, so that peers detect a stalled process. */
    private void onPing(Message.Ping ping, Packet packet, Address from) {
        if (!local.healthy) {
            return;
        }
        boolean mistaken = !ping.target().equals(local.node())
                || ping.bootCounter() != local.process.bootCounter()
                || packet.deltas().stream().anyMatch(this::accusesSelf);
        disseminator.send(from, new Message.Ack(ping.sequence()), mistaken ? local.delta() : null);
    }

    private boolean accusesSelf(Delta delta) {
        return delta.node().equals(local.node()) && delta.state() != MemberState.ALIVE;
    }

    private void onAck(long sequence, ProcessId responder, Address from, long now) {
        if (!helperPings.onAck(sequence, responder)) {
            settle(sequence, prober.onAck(sequence, responder, now), responder, from, now);
        }
    }

    void onTcpAck(long sequence, ProcessId responder, long now) {
        local.lastContactMillis = now;
        settle(sequence, prober.onTcpAck(sequence, responder, now), responder, null, now);
    }

    private void settle(
            long sequence, @Nullable Member impersonated, ProcessId responder, @Nullable Address from, long now) {
        if (impersonated != null) {
            Address address = from == null ? impersonated.meta.peer() : from;
            cloneWatch.onClaim(impersonated, responder, address, now);
        } else {
            cloneWatch.onAck(sequence, responder, now);
        }
    }

    private void onRefusal(Message.Refusal refusal, NodeId by) {
        boolean another =
                refusal.known().node().equals(local.node()) && refusal.known().nonce() != local.process.nonce();
        if (refusal.refused().equals(local.process) && another) {
            local.outbox.add(new Effect.Refused(refusal.known(), refusal.verdict(), by));
        }
    }
}
