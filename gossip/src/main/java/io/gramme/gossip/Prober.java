package io.gramme.gossip;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The failure detector (SWIM §3.1 with Lifeguard §IV-A). It pings one member per interval. Without a timely ack, it
 * requests indirect pings from other members and tries TCP. Without any response by the end of the interval, it
 * suspects the member. The interval grows with the local health score.
 *
 * <p>A single lost ping may be random, so it triggers a series of link probes that can reveal a lossy link within
 * seconds. They only feed the link's classification ({@link PingHistory}) and affect neither the member's state nor the
 * local health score. They carry no piggybacked changes, because each change has only a few transmissions.
 */
final class Prober {
    /** Bounds the extra probes that resolve identity conflicts. */
    private static final int MAX_PROBES = 64;

    private final LocalMember local;
    private final MemberTable members;
    private final MemberStates states;
    private final Disseminator disseminator;
    private final Map<Long, Probe> probes = new LinkedHashMap<>();
    private long nextProbeMillis = Long.MAX_VALUE;

    Prober(LocalMember local, MemberTable members, MemberStates states, Disseminator disseminator) {
        this.local = local;
        this.members = members;
        this.states = states;
        this.disseminator = disseminator;
    }

    /** Schedules the first probe at a random time within one interval, so that members do not probe in lockstep. */
    void onStart(long now) {
        nextProbeMillis = now + 1 + local.random.nextInt(local.config.probeIntervalMillis());
    }

    void onTick(long now) {
        for (Probe probe : new ArrayList<>(probes.values())) {
            if (!probe.sent && probe.startMillis <= now) {
                probe.sent = true;
                disseminator.sendWithoutPiggyback(probe.address, ping(probe));
            }
            if (!probe.indirect && probe.indirectAtMillis <= now) {
                probeIndirectly(probe);
            }
            if (probe.deadlineMillis <= now) {
                fail(probe, now);
            }
        }
        if (nextProbeMillis <= now) {
            long intervalMillis = local.health.scale(local.config.probeIntervalMillis());
            nextProbeMillis = now + intervalMillis;
            Member target = local.healthy && !local.leaving ? members.nextToProbe() : null;
            if (target != null) {
                ping(target, now, intervalMillis);
            }
        }
    }

    long dueMillis() {
        long earliestMillis = nextProbeMillis;
        for (Probe probe : probes.values()) {
            earliestMillis = Math.min(earliestMillis, probe.dueMillis());
        }
        return earliestMillis;
    }

    /** Sends an extra ping to resolve an identity conflict. Returns its sequence number, or 0 at the probe limit. */
    long verifyIdentity(Member member, long now) {
        return probes.values().stream()
                                .filter(probe -> probe.linkPingsRemaining == 0)
                                .count()
                        < MAX_PROBES
                ? ping(member, now, local.health.scale(local.config.probeIntervalMillis()))
                : 0;
    }

    private long ping(Member target, long now, long intervalMillis) {
        Probe probe = addProbe(target, now, intervalMillis);
        probe.sent = true;
        // The buddy system (Lifeguard §IV-C): the ping itself notifies a suspect of the suspicion.
        Delta suspicion = target.state == MemberState.SUSPECT ? target.delta(local.node()) : null;
        disseminator.send(probe.address, ping(probe), suspicion);
        return probe.sequence;
    }

    private Probe addProbe(Member target, long startMillis, long intervalMillis) {
        Probe probe =
                new Probe(local.nextSequence(), target, startMillis, local.config.probeTimeoutMillis(), intervalMillis);
        probes.put(probe.sequence, probe);
        return probe;
    }

    private static Message ping(Probe probe) {
        return new Message.Ping(probe.sequence, probe.target.node(), probe.target.bootCounter());
    }

    /** Starts a series of {@code pings} sequential link probes to a member. */
    private void startLinkProbes(Member member, long startMillis, int pings) {
        addProbe(member, startMillis, local.config.probeIntervalMillis()).linkPingsRemaining = pings;
    }

    /** Helpers come from this region, because a missing nack must indicate a local problem and not a cut link. */
    private void probeIndirectly(Probe probe) {
        probe.indirect = true;
        NodeId target = probe.target.node();
        List<Member> helpers = members.pickRandom(
                local.config.indirectProbes(),
                member -> member.state == MemberState.ALIVE
                        && !member.node().equals(target)
                        && local.regions.isLocal(member.node()));
        probe.helperCount = helpers.size();
        Message request = new Message.IndirectPing(probe.sequence, target, probe.target.bootCounter(), probe.address);
        for (Member helper : helpers) {
            if (probe.linkPingsRemaining > 0) {
                disseminator.sendWithoutPiggyback(helper.meta.peerAddress(), request);
            } else {
                disseminator.send(helper.meta.peerAddress(), request, null);
            }
        }
        local.outbox.add(new Effect.TcpPing(probe.sequence, target, probe.address));
    }

    private void fail(Probe probe, long now) {
        probes.remove(probe.sequence);
        Member member = members.get(probe.target.node());
        boolean sameProcess = member != null && member.process.equals(probe.target);
        if (member != null && sameProcess && local.healthy) {
            member.pingHistory.onNoResponse();
        }
        if (probe.linkPingsRemaining > 0) {
            return;
        }
        local.counters.probesFailed++;
        int penaltyWithoutHelpers = local.regions.isLocal(probe.target.node()) ? 1 : 0;
        local.health.add(
                probe.helperCount > 0 ? Math.max(0, probe.helperCount - probe.nackCount) : penaltyWithoutHelpers);
        if (member != null && sameProcess && local.healthy) {
            states.accuse(member, MemberState.SUSPECT, now);
            if (probe.nackCount < probe.helperCount) {
                probeAllLinks(now);
            }
        }
    }

    /**
     * Probes all links after a helper failed to respond too, which suggests a network partition. Regular probes would
     * detect it late, because failures lengthen this process's probe interval.
     */
    private void probeAllLinks(long now) {
        if (members.presentCount() > MAX_PROBES) {
            return;
        }
        for (Member member : members.all()) {
            if (member.state == MemberState.ALIVE && !member.pingHistory.isUnresponsive() && !hasLinkProbe(member)) {
                startLinkProbes(member, now, 1);
            }
        }
    }

    void onNack(long sequence) {
        Probe probe = probes.get(sequence);
        if (probe != null && probe.nackCount < probe.helperCount) {
            probe.nackCount++;
        }
    }

    /**
     * Handles a direct UDP ack.
     *
     * @return the probed member if a different process with the same boot counter responded, or else null
     */
    @Nullable
    Member onAck(long sequence, ProcessId responder, long now) {
        Probe probe = probes.remove(sequence);
        Member member = members.get(responder.node());
        if (member != null && member.process.equals(responder)) {
            if (probe == null) {
                member.pingHistory.onLateAck(sequence);
            } else if (responder.equals(probe.target)) {
                member.pingHistory.onAck();
                scheduleLinkProbe(probe, member, now);
            }
        }
        return probe == null ? null : onUdpAck(probe, responder, now);
    }

    /** Handles an ack that a helper relayed. */
    @Nullable
    Member onIndirectAck(long sequence, ProcessId responder, long now) {
        Probe probe = probes.remove(sequence);
        if (probe == null) {
            return null;
        }
        recordIndirectAck(probe, responder, false, now);
        return onUdpAck(probe, responder, now);
    }

    private @Nullable Member onUdpAck(Probe probe, ProcessId responder, long now) {
        if (probe.linkPingsRemaining > 0) {
            return null;
        } else if (!responder.equals(probe.target)) {
            return onOtherProcess(probe, responder, now);
        }
        local.health.add(-1);
        states.onAck(responder, now);
        return null;
    }

    /** Handles a response over TCP. The local health score does not improve, because UDP failed. */
    @Nullable
    Member onTcpAck(long sequence, ProcessId responder, long now) {
        Probe probe = probes.remove(sequence);
        if (probe == null) {
            return null;
        }
        recordIndirectAck(probe, responder, true, now);
        if (probe.linkPingsRemaining > 0) {
            return null;
        } else if (responder.equals(probe.target)) {
            states.onAck(responder, now);
            return null;
        }
        return onOtherProcess(probe, responder, now);
    }

    private void recordIndirectAck(Probe probe, ProcessId responder, boolean overTcp, long now) {
        Member member = members.get(responder.node());
        if (member != null && member.process.equals(responder) && responder.equals(probe.target)) {
            // Every other member pings this process within two passes over the member list.
            long passMillis = 2L * (members.presentCount() - 1) * local.config.probeIntervalMillis();
            member.pingHistory.onIndirectAck(probe.sequence, overTcp, now, passMillis);
            scheduleLinkProbe(probe, member, now);
        }
    }

    /** Schedules the next link probe, if the link's state is still uncertain. */
    private void scheduleLinkProbe(Probe previous, Member member, long now) {
        int remaining = previous.linkPingsRemaining - 1;
        if (previous.linkPingsRemaining == 0 && member.pingHistory.needsMoreProbes() && !hasLinkProbe(member)) {
            remaining = PingHistory.WINDOW - 1;
        }
        if (remaining > 0) {
            startLinkProbes(
                    member, Math.max(now, previous.startMillis + local.config.gossipIntervalMillis()), remaining);
        }
    }

    private boolean hasLinkProbe(Member member) {
        return probes.values().stream()
                .anyMatch(probe -> probe.linkPingsRemaining > 0 && probe.target.equals(member.process));
    }

    /**
     * Handles an ack from a different process at the member's address. This proves that the old process is gone, so it
     * is declared dead immediately. If it later returns, two members share an address or one advertises a wrong one,
     * and from then on it is only suspected.
     */
    private @Nullable Member onOtherProcess(Probe probe, ProcessId responder, long now) {
        Member member = members.get(probe.target.node());
        if (member == null
                || !member.process.equals(probe.target)
                || !member.meta.peerAddress().equals(probe.address)) {
            return null;
        }
        boolean olderProcess =
                responder.node().equals(probe.target.node()) && responder.bootCounter() < probe.target.bootCounter();
        states.accuse(member, member.addressDisputed || olderProcess ? MemberState.SUSPECT : MemberState.DEAD, now);
        return responder.isCloneOf(probe.target) ? member : null;
    }

    /** Discards the probes in flight after a local pause, because their timeouts are no evidence about peers. */
    void onLocalPause(long now) {
        probes.clear();
        nextProbeMillis = Math.max(nextProbeMillis, now + 1);
    }

    /** Whether the ping with this sequence number is still in flight. */
    boolean isInFlight(long sequence) {
        return probes.containsKey(sequence);
    }
}
