package io.gramme.node.replication.coordinator.write;

import io.gramme.node.replication.coordinator.quorum.QuorumTracker;
import io.gramme.node.replication.coordinator.quorum.SlotTally;

/** The state that a {@link WriteCore} keeps for one recipient of the record, or for the coordinator. */
final class SentReplica implements QuorumTracker.Replica {
    private static final int[] NO_HINTED_OWNERS = {};

    private final int node;
    /** The owners that this fallback covers; empty for an owner. */
    final int[] hintedFor;

    /** The state of resending the record with the "target missed" mark. */
    State missMarkState = State.NONE;

    private boolean counts = true;
    private State state = State.PENDING;
    private boolean durable;
    private boolean ambiguous;
    private String failure = "";

    enum State {
        NONE,
        PENDING,
        ACKED,
        FAILED
    }

    private SentReplica(int node, int[] hintedFor) {
        this.node = node;
        this.hintedFor = hintedFor;
    }

    static SentReplica owner(int node) {
        return new SentReplica(node, NO_HINTED_OWNERS);
    }

    static SentReplica fallback(int node, int[] owners) {
        return new SentReplica(node, owners);
    }

    /** A coordinator that is no owner. The ring can change while it prepares a write, even one with a strict quorum. */
    static SentReplica hintingCoordinator(int node, int[] owners, boolean sloppy) {
        SentReplica replica = fallback(node, owners);
        replica.counts = sloppy;
        return replica;
    }

    void markAcked(boolean onDisk) {
        state = State.ACKED;
        durable = onDisk;
    }

    /** @param mayHaveStored whether the node may have stored the record despite the failure */
    void markFailed(String reason, boolean mayHaveStored) {
        state = State.FAILED;
        failure = reason;
        ambiguous = mayHaveStored;
    }

    @Override
    public int node() {
        return node;
    }

    boolean isFallback() {
        return hintedFor.length > 0;
    }

    boolean isAcked() {
        return state == State.ACKED;
    }

    boolean isDurable() {
        return durable;
    }

    boolean hasFailed() {
        return state == State.FAILED;
    }

    /** Whether it failed ambiguously and may have stored the record. */
    boolean isAmbiguousFailure() {
        return state == State.FAILED && ambiguous;
    }

    @Override
    public String failure() {
        return state == State.ACKED ? "" : failure;
    }

    @Override
    public boolean isPending() {
        return state == State.PENDING || missMarkState == State.PENDING;
    }

    @Override
    public boolean mayCount() {
        return state == State.PENDING;
    }

    @Override
    public void countIn(SlotTally tally) {
        if (!isFallback()) {
            tally.addOwner(node);
        } else if (counts) {
            tally.addFallback(node, hintedFor);
        }
    }
}
