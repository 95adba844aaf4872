package io.gramme.gossip;

import io.gramme.common.bytes.ByteSink;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Sends packets and piggybacks pending changes on them, as in SWIM. While changes are pending, it also sends them to a
 * few random members in periodic gossip rounds, as in memberlist.
 */
final class Disseminator {
    /** The bytes for the two counts of the piggybacked lists. */
    private static final int LIST_COUNT_BYTES = 2;

    private final LocalMember local;
    private final MemberTable members;
    private final Envelope envelope;
    private final RetransmitQueue changes = new RetransmitQueue(Bounds.MAX_MEMBERS + 1);
    private final RetransmitQueue announcements = new RetransmitQueue(Bounds.ANNOUNCEMENT_KINDS);
    private long nextRoundMillis;

    Disseminator(LocalMember local, MemberTable members, Envelope envelope) {
        this.local = local;
        this.members = members;
        this.envelope = envelope;
    }

    void spread(Delta delta) {
        changes.put(delta.node(), PacketCodec.encode(delta));
    }

    void spread(Announcement announcement) {
        announcements.put(announcement.kind(), PacketCodec.encode(announcement));
    }

    int backlog() {
        return changes.size() + announcements.size();
    }

    /** The time of the next round; never, if there are no pending changes or no other members. */
    long dueMillis() {
        boolean idle = backlog() == 0 || members.all().isEmpty();
        return idle ? Long.MAX_VALUE : nextRoundMillis;
    }

    void onTick(long now) {
        if (now < dueMillis()) {
            return;
        }
        nextRoundMillis = now + local.config.gossipIntervalMillis();
        for (Member member : recipients(now)) {
            send(member.meta.peerAddress(), new Message.Updates(), null);
        }
    }

    /** Starts with a member of this region, so that a cut link cannot drop all transmissions of a change. */
    private List<Member> recipients(long now) {
        int fanout = local.config.gossipFanout();
        if (!local.regions.hasRegions()) {
            return members.pickRandom(fanout, member -> isGossipTarget(member, now));
        }
        List<Member> recipients =
                members.pickRandom(1, member -> member.isPresent() && local.regions.isLocal(member.node()));
        recipients.addAll(members.pickRandom(
                fanout - recipients.size(), member -> isGossipTarget(member, now) && !recipients.contains(member)));
        return recipients;
    }

    private boolean isGossipTarget(Member member, long now) {
        boolean newlyDead =
                member.state == MemberState.DEAD && now - member.stateSinceMillis <= local.config.gossipToDeadMillis();
        return member.isPresent() || newlyDead;
    }

    /** Sends a message without piggybacked changes. */
    void sendWithoutPiggyback(Address to, Message message) {
        ByteSink out = envelope.begin(Envelope.MessageType.DATAGRAM, 256);
        PacketCodec.writeHeader(out, local.process, local.marks, message);
        out.varint(0);
        out.varint(0);
        send(to, out);
    }

    /** Sends a message with the mandatory change {@code first}, if given, and as many pending changes as fit. */
    void send(Address to, Message message, @Nullable Delta first) {
        ByteSink out = envelope.begin(Envelope.MessageType.DATAGRAM, 256);
        PacketCodec.writeHeader(out, local.process, local.marks, message);
        int limit = ClusterMath.retransmitLimit(local.config, members.presentCount());
        byte[] mandatory = first == null ? new byte[0] : PacketCodec.encode(first);
        int freeBytes = Bounds.MAX_DATAGRAM_BYTES - out.size() - LIST_COUNT_BYTES - mandatory.length;
        int count = first == null ? 0 : 1;
        List<byte[]> encodedAnnouncements = announcements.selectForPacket(freeBytes, Bounds.ANNOUNCEMENT_KINDS, limit);
        for (byte[] encoded : encodedAnnouncements) {
            freeBytes -= encoded.length;
        }
        List<byte[]> piggybacked = changes.selectForPacket(freeBytes, Bounds.MAX_DELTAS - count, limit);
        piggybacked.removeIf(change -> Arrays.equals(change, mandatory));
        out.varint(count + piggybacked.size()).array(mandatory);
        piggybacked.forEach(out::array);
        out.varint(encodedAnnouncements.size());
        encodedAnnouncements.forEach(out::array);
        send(to, out);
    }

    private void send(Address to, ByteSink packet) {
        local.counters.sent++;
        local.outbox.add(new Effect.SendDatagram(to, envelope.seal(packet)));
    }
}
