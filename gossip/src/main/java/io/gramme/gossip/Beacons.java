package io.gramme.gossip;

import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Supplier;

/**
 * Tells a member that cannot be reached from one that has stopped. Members neither probe nor gossip with those that are
 * absent, so a process whose outgoing packets are dropped would soon receive nothing, as if its peers were gone. Each
 * process therefore keeps sending an empty packet, a beacon, to the absent ring members. A beacon from an absent
 * member changes no member's state.
 */
final class Beacons {
    /** Shorter than a suspicion, so that a beacon arrives before its sender is declared dead. */
    private static final int PERIOD_PROBE_INTERVALS = 2;

    /** Outlasts the loss of several beacons. */
    private static final int RETENTION_PROBE_INTERVALS = 15;

    private final LocalMember local;
    private final MemberTable members;
    private final Disseminator disseminator;
    private final Map<NodeId, Long> heardMillis = new HashMap<>();
    private long nextMillis;

    Beacons(LocalMember local, MemberTable members, Disseminator disseminator) {
        this.local = local;
        this.members = members;
        this.disseminator = disseminator;
    }

    /** Needs no timer of its own, because the prober causes a tick in every probe interval. */
    void onTick(long now, Supplier<List<Address>> absent) {
        if (now >= nextMillis && !local.leaving) {
            nextMillis = now + (long) PERIOD_PROBE_INTERVALS * local.config.probeIntervalMillis();
            absent.get().forEach(to -> disseminator.sendWithoutPiggyback(to, new Message.Updates()));
        }
    }

    /** Records any packet as a sign of life, and returns whether it is only a beacon. */
    boolean onPacket(Packet packet, long now) {
        NodeId node = packet.sender().node();
        Member member = members.get(node);
        boolean isExpected = member != null
                && member.process.equals(packet.sender())
                && (member.state == MemberState.ALIVE || member.state == MemberState.LEFT);
        if (isExpected) {
            heardMillis.remove(node);
        } else if (members.isRingMember(node) && !node.equals(local.node())) {
            heardMillis.put(node, now);
        }
        // A round of gossip can be empty too, and lets a suspect learn that it must refute.
        return (member == null || !member.isPresent())
                && packet.message() instanceof Message.Updates
                && packet.deltas().isEmpty()
                && packet.announcements().isEmpty();
    }

    Set<NodeId> heard(long now) {
        long cutoffMillis = now - (long) RETENTION_PROBE_INTERVALS * local.config.probeIntervalMillis();
        heardMillis.values().removeIf(millis -> millis < cutoffMillis);
        return new HashSet<>(heardMillis.keySet());
    }
}
