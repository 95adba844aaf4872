package io.gramme.node.replication.coordinator.write;

import io.gramme.node.replication.coordinator.AchievedQuorum;
import io.gramme.node.replication.coordinator.Outcome;
import io.gramme.node.replication.coordinator.RequestFailure.Reason;
import io.gramme.node.replication.coordinator.quorum.ConsistencyLevel;
import io.gramme.node.replication.coordinator.quorum.PreferenceList;
import io.gramme.node.replication.coordinator.quorum.QuorumResult;
import io.gramme.node.replication.coordinator.quorum.QuorumTracker;
import io.gramme.node.replication.coordinator.quorum.SlotTally;
import io.gramme.node.replication.coordinator.write.WriteEffect.Respond;
import io.gramme.node.replication.coordinator.write.WriteEffect.SendToFallback;
import io.gramme.node.replication.coordinator.write.WriteEffect.SendToOwner;
import io.gramme.node.replication.coordinator.write.WriteEffect.StoreHint;
import io.gramme.ring.Epoch;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The decision core of a write (Dynamo 2007 §4.5, §4.6). It chooses the owners and fallbacks that receive the record,
 * and decides when W is reached or has become unreachable. It uses no clock, network or storage: acknowledgements and
 * failures go in, effects come out.
 *
 * <p>W counts acknowledgements from distinct nodes in distinct owner slots, in both the current and the target replica
 * set. Every owner that does not acknowledge gets a hint, before or after the client's response. A fallback stores the
 * hint if one is available; otherwise the coordinator does. If the target replica set cannot reach W, the record is
 * resent to the current owners with the "target missed" mark, and W of those are sufficient.
 *
 * <p>Confined to one event loop.
 */
final class WriteCore {
    private final ConsistencyLevel level;
    private final PreferenceList preferences;
    private final QuorumTracker<SentReplica> tracker;
    private final @Nullable TargetQuorum targetQuorum;
    private boolean ownersSlow;
    private boolean responded;

    WriteCore(ConsistencyLevel requested, PreferenceList preferences) {
        this.level = requested.forReplicaSet(preferences.current());
        this.preferences = preferences;
        this.tracker = new QuorumTracker<>(level, preferences, preferences.fallbacks().length);
        this.targetQuorum = preferences.target().isEmpty() ? null : new TargetQuorum(requested, preferences, tracker);
    }

    /**
     * Checks whether the level is reachable before a dot is issued or anything is sent. Returns the failure, or
     * {@code null} if it is reachable.
     */
    @Nullable
    QuorumResult checkReachable() {
        return tracker.checkReachable();
    }

    /** Sends the record that the coordinator has stored. Its own acknowledgement arrives like any other. */
    List<WriteEffect> start() {
        List<WriteEffect> effects = new ArrayList<>(4);
        int[] owners = preferences.owners();
        int[] skipped = skippedOwners(owners);
        if (!preferences.selfIsOwner()) {
            // The hint covers all owners, even those that may still respond, so one that fails already has a fallback.
            tracker.add(SentReplica.hintingCoordinator(preferences.self(), owners, level.sloppy()));
        }
        for (int owner : owners) {
            if (owner == preferences.self()) {
                if (preferences.selfIsOwner()) {
                    tracker.add(SentReplica.owner(owner));
                }
            } else if (preferences.isUsable(owner)) {
                tracker.add(SentReplica.owner(owner));
                effects.add(new SendToOwner(owner));
            }
        }
        assignFallbacks(skipped, true, effects);
        decide(effects);
        return effects;
    }

    /**
     * Returns the owners that are not sent the record. This includes this node if it is only in the target replica set,
     * because it then stores a hint.
     */
    private int[] skippedOwners(int[] owners) {
        int[] skipped = new int[owners.length];
        int size = 0;
        for (int owner : owners) {
            if (!preferences.isUsable(owner) || (owner == preferences.self() && !preferences.selfIsOwner())) {
                skipped[size++] = owner;
            }
        }
        return Arrays.copyOf(skipped, size);
    }

    /** Handles an acknowledgement. A duplicate from the same node is ignored. */
    List<WriteEffect> onAck(int node, boolean durable) {
        List<WriteEffect> effects = new ArrayList<>(1);
        SentReplica replica = tracker.replica(node);
        if (replica != null && !replica.isAcked()) {
            replica.markAcked(durable);
            tracker.countResponse(replica);
            if (targetQuorum != null) {
                targetQuorum.onAck(replica, effects);
            }
            decide(effects);
        }
        return effects;
    }

    /**
     * Handles a node that did not store the record, or may not have.
     *
     * @param reason a short description
     * @param ambiguous whether the node may have stored the record despite the failure
     */
    List<WriteEffect> onFailed(int node, String reason, boolean ambiguous) {
        List<WriteEffect> effects = new ArrayList<>(2);
        SentReplica replica = tracker.replica(node);
        if (replica != null && replica.mayCount()) {
            replica.markFailed(reason, ambiguous);
            assignFallbacks(replica.isFallback() ? replica.hintedFor : new int[] {node}, true, effects);
            decide(effects);
        }
        return effects;
    }

    /** Handles a replica's rejection of the record or the mark, whichever was sent last. */
    List<WriteEffect> onRefused(int node, String reason) {
        List<WriteEffect> effects = onFailed(node, reason, false);
        effects.addAll(onMissMarkResult(node, false));
        return effects;
    }

    /** Handles slow owners by sending the record to fallbacks. Late owners still count towards W. */
    List<WriteEffect> onOwnersSlow() {
        List<WriteEffect> effects = new ArrayList<>(2);
        ownersSlow = true;
        if (!responded && level.sloppy() && !tracker.isReached()) {
            for (int i = 0, count = tracker.replicas().size(); i < count; i++) {
                SentReplica replica = tracker.replicas().get(i);
                if (replica.mayCount() && !replica.isFallback() && replica.node() != preferences.self()) {
                    assignFallbacks(new int[] {replica.node()}, false, effects);
                }
            }
        }
        decide(effects);
        return effects;
    }

    /** Handles the client's deadline. Later responses still determine which owners need hints. */
    List<WriteEffect> onDeadline() {
        List<WriteEffect> effects = new ArrayList<>(1);
        if (!responded) {
            respond(
                    new QuorumResult(Reason.QUORUM_TIMEOUT, level.count(), tracker.responseCount(), Outcome.UNKNOWN),
                    effects);
        }
        return effects;
    }

    /** Handles the result of a marked resend. */
    List<WriteEffect> onMissMarkResult(int node, boolean stored) {
        List<WriteEffect> effects = new ArrayList<>(1);
        SentReplica replica = tracker.replica(node);
        if (targetQuorum != null && replica != null && targetQuorum.onMissMarkResult(replica, stored)) {
            decide(effects);
        }
        return effects;
    }

    /** Assigns each absent owner its own fallback while any remain; the coordinator stores hints for the rest. */
    private void assignFallbacks(int[] owners, boolean mayHintLocally, List<WriteEffect> effects) {
        List<Integer> unassigned = new ArrayList<>(0);
        for (int owner : owners) {
            if (hasFallback(owner) || isAcked(owner)) {
                continue;
            }
            int fallback = tracker.takeFallback();
            if (fallback >= 0) {
                int[] hintedFor = {owner};
                tracker.add(SentReplica.fallback(fallback, hintedFor));
                effects.add(new SendToFallback(fallback, hintedFor));
            } else if (mayHintLocally) {
                unassigned.add(owner);
            }
        }
        if (!unassigned.isEmpty()) {
            effects.add(new StoreHint(
                    unassigned.stream().mapToInt(Integer::intValue).toArray()));
        }
    }

    private boolean hasFallback(int owner) {
        for (SentReplica replica : tracker.replicas()) {
            boolean viableRemote = replica.node() != preferences.self() && !replica.hasFailed();
            if (viableRemote && contains(replica.hintedFor, owner)) {
                return true;
            }
        }
        return false;
    }

    private boolean isAcked(int node) {
        SentReplica replica = tracker.replica(node);
        return replica != null && replica.isAcked();
    }

    private static boolean contains(int[] nodes, int node) {
        for (int candidate : nodes) {
            if (candidate == node) {
                return true;
            }
        }
        return false;
    }

    private void decide(List<WriteEffect> effects) {
        if (responded) {
            return;
        }
        if (!tracker.isReached()) {
            if (isTimeToFail() && !tracker.isReachable()) {
                respond(tracker.failureResult(failureOutcome(tracker.bestCase())), effects);
            }
        } else if (targetQuorum == null || targetQuorum.isReached()) {
            respond(QuorumResult.reached(level.count(), tracker.responseCount()), effects);
        } else {
            targetQuorum.sendMarksIfMissed(effects);
            if (isTimeToFail() && targetQuorum.isUnreachable()) {
                Outcome outcome = failureOutcome(targetQuorum.bestCaseMissMarks());
                respond(
                        new QuorumResult(Reason.QUORUM_FAILED, level.count(), targetQuorum.missMarkCount(), outcome),
                        effects);
            }
        }
    }

    /**
     * Delays the failure of an unreachable quorum until every node has responded or is slow, so that the response can
     * list which nodes stored the record and which failed.
     */
    private boolean isTimeToFail() {
        return ownersSlow || hasAllResponses();
    }

    /** The outcome is unknown if the nodes that failed ambiguously could have completed the quorum. */
    private Outcome failureOutcome(SlotTally bestCase) {
        boolean ambiguous = false;
        for (SentReplica replica : tracker.replicas()) {
            if (replica.isAmbiguousFailure()) {
                replica.countIn(bestCase);
                ambiguous = true;
            }
        }
        boolean unknown =
                ambiguous && bestCase.count() >= level.count() && bestCase.ownerCount() >= level.ownersNeeded();
        return unknown ? Outcome.UNKNOWN : Outcome.PARTIAL;
    }

    private void respond(QuorumResult result, List<WriteEffect> effects) {
        responded = true;
        effects.add(new Respond(result));
    }

    /** Whether no response is pending. */
    boolean hasAllResponses() {
        return tracker.isSettled();
    }

    boolean hasResponded() {
        return responded;
    }

    /** All recipients of the record, including the coordinator, in the order of sending. */
    List<SentReplica> replicas() {
        return tracker.replicas();
    }

    /**
     * Returns the counts achieved so far. The owner count includes only copies that reads will still find after a
     * switch.
     */
    AchievedQuorum achievedQuorum(Epoch epoch) {
        int replies = 0;
        int durable = 0;
        int hinted = 0;
        for (SentReplica replica : tracker.replicas()) {
            if (replica.isAcked()) {
                replies++;
                durable += replica.isDurable() ? 1 : 0;
                hinted += replica.isFallback() ? 1 : 0;
            }
        }
        int owners = targetQuorum == null ? tracker.ownerCount() : targetQuorum.ownersAfterSwitch(tracker.ownerCount());
        return new AchievedQuorum(replies, tracker.replicas().size(), owners, durable, hinted, epoch);
    }
}
