package io.gramme.gossip;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Applies state changes to members (SWIM §4.2). An entry is replaced only by one that is greater in the order (boot
 * counter, incarnation, alive &lt; suspect &lt; dead &lt; left). Only updates that change an entry are disseminated
 * further.
 *
 * <p>There are two deviations from SWIM. First, SWIM lets "confirm" override any incarnation; here, as in memberlist, a
 * higher incarnation overrides a dead entry, so that a member that was wrongly declared dead can return. Second, each
 * member probes a suspect once more before its suspicion timeout expires, and restarts the timeout if the suspect
 * responds. In a large cluster with packet loss, some members miss a refutation, and any one of them could otherwise
 * declare the suspect dead.
 */
final class MemberStates {
    private final LocalMember local;
    private final MemberTable members;
    private final Disseminator disseminator;
    private final Refutation refutation;
    private final HighestWatermarksTable highestMarks;
    /** The suspects, in the order in which they were suspected. */
    private final Map<NodeId, Member> suspects = new LinkedHashMap<>();

    MemberStates(
            LocalMember local,
            MemberTable members,
            Disseminator disseminator,
            Refutation refutation,
            HighestWatermarksTable highestMarks) {
        this.local = local;
        this.members = members;
        this.disseminator = disseminator;
        this.refutation = refutation;
        this.highestMarks = highestMarks;
    }

    /**
     * Applies a change.
     *
     * @return the member whose identity the change's process claims, or null
     */
    @Nullable
    Member merge(Delta delta, NodeId source, long now) {
        if (members.isBanned(delta.node())) {
            return null;
        }
        if (delta.node().equals(local.node())) {
            refutation.checkOwnState(delta, source, now);
            return null;
        }
        Member member = members.get(delta.node());
        Delta.Profile profile = delta.state() == MemberState.ALIVE ? delta.profile() : null;
        if (member != null
                && member.isClaimedBy(
                        delta.process(), profile == null ? null : profile.meta().peerAddress())) {
            return member;
        }
        boolean isAccusation = delta.state() == MemberState.SUSPECT || delta.state() == MemberState.DEAD;
        if (isAccusation && !local.regions.isCredible(delta.accuser(), delta.node())) {
            verifyAccusation(member, delta, now);
            return null;
        }
        switch (delta.state()) {
            case ALIVE -> onAlive(member, delta, now);
            case SUSPECT -> onSuspect(member, delta, now);
            case DEAD, LEFT -> onDeadOrLeft(member, delta, now);
        }
        return null;
    }

    /**
     * Follows up another region's accusation of a member of this region. An early probe detects a real failure.
     * Otherwise the member refutes the accusation, which it may not have received.
     */
    private void verifyAccusation(@Nullable Member member, Delta accusation, long now) {
        if (member == null || !member.isPresent() || !local.regions.isLocal(member.node())) {
            return;
        }
        boolean isCurrent =
                accusation.process().equals(member.process) && accusation.incarnation() >= member.incarnation;
        if (isCurrent && now - member.lastCorrectionMillis >= local.config.probeIntervalMillis()) {
            member.lastCorrectionMillis = now;
            members.probeNext(member);
            disseminator.send(member.meta.peerAddress(), new Message.Updates(), accusation);
        }
    }

    /** Applies an entry of a peer's full state. A dead entry only causes a suspicion, so that it can be refuted. */
    @Nullable
    Member merge(FullState.Entry entry, NodeId source, long now) {
        NodeId node = entry.process().node();
        if (members.isBanned(node)) {
            return null;
        }
        Delta alive = Delta.alive(entry.process(), entry.incarnation(), entry.profile());
        if (entry.state() == MemberState.ALIVE) {
            return merge(alive, source, now);
        }
        boolean credible = local.regions.isCredible(source, node);
        if (node.equals(local.node())) {
            refutation.checkWatermarks(
                    new HighestWatermarks(
                            node, entry.process().bootCounter(), entry.profile().marks()),
                    source);
        } else {
            Member member = members.get(node);
            boolean isNew = member == null || entry.process().bootCounter() > member.process.bootCounter();
            if (isNew && !entry.state().isPresent()) {
                if (credible || entry.state() == MemberState.LEFT) {
                    recordEnded(member, entry, now);
                }
                return null;
            }
            Member disputed = isNew ? merge(alive, source, now) : null;
            if (disputed != null) {
                return disputed;
            }
        }
        MemberState state = entry.state() == MemberState.DEAD ? MemberState.SUSPECT : entry.state();
        NodeId accuser = credible ? local.node() : source;
        return merge(Delta.accusation(entry.process(), entry.incarnation(), state, accuser), source, now);
    }

    /** Records a previously unknown process that has ended, but only for a known node or a ring member. */
    private void recordEnded(@Nullable Member known, FullState.Entry entry, long now) {
        boolean relevant =
                known != null || (members.isRingMember(entry.process().node()) && !members.isFull());
        if (!relevant) {
            return;
        }
        MemberView before = known == null ? null : known.view();
        Member member = known;
        if (member == null) {
            member = new Member(entry.process(), entry.incarnation(), entry.profile(), now);
            members.add(member);
        }
        member.update(entry.process(), entry.incarnation(), entry.profile());
        changeState(member, entry.state(), now);
        local.outbox.add(new Effect.MemberChanged(before, member.view()));
    }

    private void onAlive(@Nullable Member member, Delta delta, long now) {
        Delta.Profile profile = delta.profile();
        if (profile == null) {
            return;
        }
        if (member == null) {
            if (!members.isFull()) {
                recordMarks(delta.process(), profile);
                Member joined = new Member(delta.process(), delta.incarnation(), profile, now);
                members.add(joined);
                local.outbox.add(new Effect.MemberChanged(null, joined.view()));
                disseminator.spread(delta);
            }
            return;
        }
        boolean newProcess = delta.process().bootCounter() > member.process.bootCounter();
        boolean newIncarnation = delta.process().equals(member.process) && delta.incarnation() > member.incarnation;
        if (!newProcess && !newIncarnation) {
            return;
        }
        recordMarks(delta.process(), profile);
        MemberView before = member.view();
        member.addressDisputed = !newProcess && (member.addressDisputed || member.state == MemberState.DEAD);
        member.update(delta.process(), delta.incarnation(), profile);
        changeState(member, MemberState.ALIVE, now);
        local.outbox.add(new Effect.MemberChanged(before, member.view()));
        disseminator.spread(delta);
    }

    private void recordMarks(ProcessId process, Delta.Profile profile) {
        highestMarks.merge(new HighestWatermarks(process.node(), process.bootCounter(), profile.marks()));
    }

    /** Starts or confirms a suspicion. Ignores members and processes that are not known yet. */
    private void onSuspect(@Nullable Member member, Delta delta, long now) {
        if (member == null || !delta.process().equals(member.process)) {
            return;
        }
        boolean older = delta.incarnation() < member.incarnation;
        boolean alreadyEnded = delta.incarnation() == member.incarnation && !member.isPresent();
        if (older || alreadyEnded) {
            return;
        }
        Suspicion existing = member.suspicion;
        // A higher incarnation has refuted the old suspicion, so it starts a new one with its own timeout.
        if (existing != null && delta.incarnation() == member.incarnation) {
            if (existing.confirm(delta.accuser())) {
                disseminator.spread(delta);
            }
            return;
        }
        MemberView before = member.view();
        member.incarnation = delta.incarnation();
        changeState(member, MemberState.SUSPECT, now);
        member.suspicion = new Suspicion(local.config, suspicionClusterSize(member), delta.accuser(), now);
        local.outbox.add(new Effect.MemberChanged(before, member.view()));
        disseminator.spread(delta);
    }

    /** The n of the suspicion formulas, which counts these members: those of this region, and the suspect. */
    private int suspicionClusterSize(Member suspect) {
        if (!local.regions.hasRegions()) {
            return members.presentCount();
        }
        long others = members.all().stream()
                .filter(member -> member == suspect || (member.isPresent() && local.regions.isLocal(member.node())))
                .count();
        return 1 + (int) others;
    }

    private void onDeadOrLeft(@Nullable Member member, Delta delta, long now) {
        if (member == null || !delta.process().equals(member.process)) {
            return;
        }
        boolean supersedes = delta.incarnation() > member.incarnation
                || (delta.incarnation() == member.incarnation && delta.state().compareTo(member.state) > 0);
        if (!supersedes) {
            return;
        }
        MemberView before = member.view();
        member.incarnation = delta.incarnation();
        changeState(member, delta.state(), now);
        local.outbox.add(new Effect.MemberChanged(before, member.view()));
        disseminator.spread(delta);
    }

    /** Accuses a member on behalf of this process, at the member's known incarnation. */
    void accuse(Member member, MemberState state, long now) {
        merge(Delta.accusation(member.process, member.incarnation, state, local.node()), local.node(), now);
    }

    void onTick(long now) {
        List<Member> expired = new ArrayList<>();
        for (Member suspect : suspects.values()) {
            if (deadlineMillis(suspect) <= now) {
                expired.add(suspect);
            }
        }
        expired.forEach(suspect -> accuse(suspect, MemberState.DEAD, now));
        for (Member suspect : suspects.values()) {
            Suspicion suspicion = suspect.suspicion;
            if (suspicion != null && suspicion.finalProbeMillis(finalProbeLeadMillis()) <= now) {
                suspicion.onFinalProbe();
                members.probeNext(suspect);
            }
        }
    }

    long dueMillis() {
        long earliestMillis = Long.MAX_VALUE;
        for (Member suspect : suspects.values()) {
            Suspicion suspicion = suspect.suspicion;
            if (suspicion != null) {
                earliestMillis = Math.min(
                        earliestMillis,
                        Math.min(suspicion.deadlineMillis(), suspicion.finalProbeMillis(finalProbeLeadMillis())));
            }
        }
        return earliestMillis;
    }

    /** Restarts a suspect's timeout after it acknowledged a probe, which is direct evidence that it is alive. */
    void onAck(ProcessId process, long now) {
        Member member = members.get(process.node());
        if (member != null && member.suspicion != null && member.process.equals(process)) {
            member.suspicion.onAck(now);
        }
    }

    private long finalProbeLeadMillis() {
        return 2 * local.health.scale(local.config.probeIntervalMillis());
    }

    /** Extends all suspicions by the length of a local pause, during which no refutation could arrive. */
    void extendSuspicions(long millis) {
        for (Member suspect : suspects.values()) {
            if (suspect.suspicion != null) {
                suspect.suspicion.extend(millis);
            }
        }
    }

    void forget(Member member) {
        suspects.remove(member.node());
        members.remove(member);
        highestMarks.forget(member.node());
        local.outbox.add(new Effect.MemberForgotten(member.view()));
    }

    private static long deadlineMillis(Member suspect) {
        return suspect.suspicion == null ? Long.MAX_VALUE : suspect.suspicion.deadlineMillis();
    }

    private void changeState(Member member, MemberState state, long now) {
        members.changeState(member, state, now);
        if (state == MemberState.SUSPECT) {
            suspects.put(member.node(), member);
        } else {
            member.suspicion = null;
            suspects.remove(member.node());
        }
    }
}
