package io.gramme.gossip;

import org.jspecify.annotations.Nullable;

/** The table entry of another member. Invariant: it has a suspicion if and only if its state is SUSPECT. */
final class Member {
    ProcessId process;
    long incarnation;
    MemberState state = MemberState.ALIVE;
    MemberMetadata meta;
    DiskWatermarks marks;
    long stateSinceMillis;

    @Nullable
    Suspicion suspicion;
    /**
     * Set if the member came back from being declared dead. Another process at its address then only makes it suspect.
     */
    boolean addressDisputed;

    final PingHistory pingHistory = new PingHistory();
    /** The time when the member was last notified that it is considered suspect or dead. */
    long lastCorrectionMillis = Long.MIN_VALUE / 2;

    Member(ProcessId process, long incarnation, Delta.Profile profile, long now) {
        this.process = process;
        this.incarnation = incarnation;
        this.meta = profile.meta();
        this.marks = profile.marks();
        this.stateSinceMillis = now;
    }

    NodeId node() {
        return process.node();
    }

    boolean isPresent() {
        return state.isPresent();
    }

    void update(ProcessId newProcess, long newIncarnation, Delta.Profile profile) {
        if (!process.equals(newProcess)) {
            pingHistory.reset();
        }
        process = newProcess;
        incarnation = newIncarnation;
        meta = profile.meta();
        marks = marks.max(profile.marks());
    }

    MemberView view() {
        return new MemberView(
                process,
                incarnation,
                state,
                meta,
                marks,
                stateSinceMillis,
                pingHistory.link(),
                pingHistory.isUnresponsive());
    }

    FullState.Entry entry() {
        return new FullState.Entry(process, incarnation, state, new Delta.Profile(meta, marks));
    }

    /**
     * Whether another process claims this member's identity. It does if it has the same boot counter, or a higher one
     * at another address while this member is present. The latter is either a node that moved or a second process on a
     * copy of its disk.
     */
    boolean isClaimedBy(ProcessId other, @Nullable Address address) {
        boolean otherAddress = address != null && !address.equals(meta.peerAddress());
        boolean newerProcess = node().equals(other.node()) && other.bootCounter() > process.bootCounter();
        return other.isCloneOf(process) || (newerProcess && otherAddress && isPresent());
    }

    /** This entry as a delta for dissemination. */
    Delta delta(NodeId source) {
        return state == MemberState.ALIVE
                ? Delta.alive(process, incarnation, new Delta.Profile(meta, marks))
                : Delta.accusation(process, incarnation, state, source);
    }
}
