package io.gramme.gossip;

/**
 * Handles gossip about this process. It refutes an accusation with a higher incarnation (SWIM §4.2), and reports
 * evidence of a restored disk or a duplicate identity.
 */
final class Refutation {
    private static final long ALARM_INTERVAL_MILLIS = 30_000;

    private final LocalMember local;
    private final Disseminator disseminator;
    /** The highest incarnation accused while this process was unhealthy, or -1. */
    private long accusedIncarnation = -1;

    private long lastConflictMillis = Long.MIN_VALUE / 2;

    Refutation(LocalMember local, Disseminator disseminator) {
        this.local = local;
        this.disseminator = disseminator;
    }

    void checkOwnState(Delta delta, NodeId source, long now) {
        Delta.Profile profile = delta.profile();
        if (profile != null) {
            checkWatermarks(
                    new HighestWatermarks(delta.node(), delta.process().bootCounter(), profile.marks()), source);
        }
        if (delta.process().isCloneOf(local.process)) {
            reportConflict(delta.process(), now);
        } else if (delta.process().equals(local.process)) {
            onStateAboutSelf(delta);
        }
    }

    /** Checks a peer's highest known marks for this node, to detect a restored disk. */
    void checkWatermarks(HighestWatermarks known, NodeId source) {
        boolean restored = known.bootCounter() > local.process.bootCounter()
                || known.marks().exceeds(local.marks);
        if (restored) {
            local.outbox.add(new Effect.RestoredDiskDetected(known, source));
        }
    }

    private void onStateAboutSelf(Delta delta) {
        boolean matchesLocalState =
                delta.state() == MemberState.ALIVE || (delta.state() == MemberState.LEFT && local.leaving);
        if (matchesLocalState ? delta.incarnation() <= local.incarnation : local.leaving) {
            return;
        }
        if (delta.incarnation() < local.incarnation) {
            disseminator.spread(local.delta());
        } else if (local.healthy) {
            refute(delta.incarnation(), local.regions.isLocal(delta.accuser()));
        } else {
            accusedIncarnation = Math.max(accusedIncarnation, delta.incarnation());
        }
    }

    /**
     * @param sameRegion whether the accuser is in this region; otherwise the link is more likely at fault than this
     *     process
     */
    private void refute(long incarnation, boolean sameRegion) {
        local.incarnation = incarnation + 1;
        local.health.add(sameRegion ? 1 : 0);
        local.counters.refutations++;
        disseminator.spread(local.delta());
    }

    /** Whether an accusation waits for this process to become healthy. */
    boolean isAccused() {
        return accusedIncarnation >= local.incarnation;
    }

    /** Refutes the accusations that arrived while this process was unhealthy. */
    void onHealthy() {
        if (accusedIncarnation >= local.incarnation) {
            refute(accusedIncarnation, true);
        }
        accusedIncarnation = -1;
    }

    /** Raises a rate-limited alarm that another process is using this process's identity. */
    void reportConflict(ProcessId other, long now) {
        if (now - lastConflictMillis >= ALARM_INTERVAL_MILLIS) {
            lastConflictMillis = now;
            local.outbox.add(new Effect.IdentityConflict(local.process, other, Effect.CloneVerdict.REFUSED));
        }
    }
}
