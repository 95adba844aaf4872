package io.gramme.node.cluster.topology;

import io.gramme.node.base.admission.Deadline;
import io.gramme.node.base.runtime.Timers;
import io.gramme.ring.Epoch;
import io.gramme.ring.FeatureLevel;
import io.gramme.ring.Refusal;
import io.gramme.ring.Ring;
import io.gramme.ring.change.ChangeResult;
import io.gramme.ring.change.RingChanges;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * Lets operators stage, review and commit ring changes. A staged plan exists only in this node's memory; a committed
 * one belongs to the cluster. A commit names its plan by ETag, so an operator cannot commit a plan that another has
 * changed. If two nodes commit concurrently, the register decides one plan and the other is refused. Confined to the
 * control loop.
 */
public final class PlanService {
    private static final int MAX_RETRIES = 30;
    private static final long RETRY_MILLIS = 300;

    private final RingProposer proposer;
    private final Timers timers;
    private final StagedPlan stagedPlan;

    public PlanService(RingProposer proposer, Timers timers, StagedPlan stagedPlan) {
        this.proposer = proposer;
        this.timers = timers;
        this.stagedPlan = stagedPlan;
    }

    /**
     * Adds an edit to the staged plan. If the resulting plan is invalid, the previous one is kept. A duplicate edit
     * changes nothing and returns a warning.
     */
    public void stage(PlanEdit edit, Deadline deadline, Consumer<PlanResult> onResult) {
        stage(List.of(edit), deadline, onResult);
    }

    /** Adds either all of these edits to the staged plan or none. */
    public void stage(List<PlanEdit> edits, Deadline deadline, Consumer<PlanResult> onResult) {
        stagedPlan.stage(List.copyOf(edits), deadline, onResult);
    }

    /** Returns the staged plan, recomputed if the ring has changed. */
    public void show(Consumer<PlanResult> onResult) {
        stagedPlan.show(onResult);
    }

    /** The staged edits as text. */
    public List<String> edits() {
        return stagedPlan.edits();
    }

    /** Discards the staged plan and returns whether there was one. */
    public boolean clear() {
        return stagedPlan.clear();
    }

    static PlanResult.Refused refused(Refusal refusal) {
        return new PlanResult.Refused(refusal.reason().text(), refusal.text());
    }

    /**
     * Commits the staged plan.
     *
     * @param etag identifies the plan that the operator reviewed
     * @param onResult called once on this loop, within about a minute
     */
    public void commit(String etag, boolean allowFewer, Deadline deadline, Consumer<PlanResult> onResult) {
        stagedPlan.enqueue(() -> commitNow(etag, allowFewer, deadline, onResult), onResult);
    }

    private void commitNow(String etag, boolean allowFewer, Deadline deadline, Consumer<PlanResult> onResult) {
        PlanDraft.Valid staged = stagedPlan.draft();
        if (staged == null) {
            onResult.accept(new PlanResult.NothingStaged());
        } else if (!staged.etag().equals(etag)) {
            onResult.accept(new PlanResult.EtagMismatch(staged.etag()));
        } else if (staged.needsAllowFewer() && !allowFewer) {
            onResult.accept(new PlanResult.Refused(
                    "too-few-nodes",
                    "replica sets would have fewer than N owners; commit with --allow-fewer if this is intended"));
        } else {
            propose(new Commit(staged, deadline, onResult), MAX_RETRIES);
        }
    }

    /** Proposes a plan once, and leaves the staged plan as it is. */
    void commitUnstaged(PlanDraft.Valid draft, Consumer<PlanResult> onResult) {
        propose(new Commit(draft, Deadline.NONE, onResult), 0);
    }

    private record Commit(PlanDraft.Valid staged, Deadline deadline, Consumer<PlanResult> onResult) {}

    /** Retries on the newer ring if the proposal lost only to partition switches; any other change voids it. */
    private void propose(Commit commit, int retriesLeft) {
        Ring current = proposer.ring();
        if (current != null && !commit.staged.plan().isValidFor(current)) {
            onSuperseded(commit);
            return;
        }
        PlanResult refusal = commit.deadline.hasPassed()
                ? new PlanResult.Late(commit.deadline)
                : LivenessRules.check(proposer, commit.staged.plan());
        if (refusal != null) {
            commit.onResult.accept(refusal);
            return;
        }
        proposer.propose(
                ring -> RingChanges.commit(ring, commit.staged.plan(), proposer.unreliableMembers(ring)), result -> {
                    if (result instanceof ProposalResult.Decided decided) {
                        clearIfStaged(commit.staged);
                        respond(decided, commit.onResult);
                    } else if (result instanceof ProposalResult.Unknown unknown) {
                        commit.onResult.accept(new PlanResult.Unknown(unknown.mayTakeEffect()));
                    } else if (result instanceof ProposalResult.Superseded superseded
                            && !commit.staged.plan().isValidFor(superseded.winner())) {
                        onSuperseded(commit);
                    } else {
                        retry(result, retriesLeft, () -> propose(commit, retriesLeft - 1), commit.onResult);
                    }
                });
    }

    /** Responds once this node uses the new ring, so that the operator's next edit applies to it. */
    private void respond(ProposalResult.Decided decided, Consumer<PlanResult> onResult) {
        Epoch epoch = decided.ring().epoch();
        proposer.ringStore().whenAtEpoch(epoch, () -> onResult.accept(new PlanResult.Decided(epoch)));
    }

    private void onSuperseded(Commit commit) {
        commit.onResult.accept(new PlanResult.Superseded(
                "another ring change was committed first; the plan has been recomputed, so review it again"));
    }

    @SuppressWarnings("ReferenceEquality") // drafts are compared by identity
    private void clearIfStaged(PlanDraft.Valid staged) {
        if (stagedPlan.draft() == staged) {
            clear();
        }
    }

    /** Drops the target replica sets of all regions, so partitions stay with their current owners. */
    public void cancelMoves(Deadline deadline, Consumer<PlanResult> onResult) {
        decide(ring -> RingChanges.cancel(ring, proposer.unreliableMembers(ring)), deadline, onResult, MAX_RETRIES);
    }

    /**
     * Enables strong keys for good. Succeeds without a change if they are already enabled.
     *
     * @param onResult called once on this loop, within about a minute
     */
    public void enableStrongKeys(Deadline deadline, Consumer<PlanResult> onResult) {
        Ring ring = proposer.ring();
        if (ring == null) {
            onResult.accept(new PlanResult.Refused("no-ring", "this node has no ring yet"));
        } else if (!ring.level().allows(FeatureLevel.STRONG_KEYS)) {
            onResult.accept(new PlanResult.Refused(
                    "older-members",
                    "strong keys need feature level " + FeatureLevel.STRONG_KEYS + ", but the cluster is at level "
                            + ring.level() + "; upgrade all nodes, then run gramme cluster upgrade"));
        } else {
            Consumer<PlanResult> onDecided = result -> {
                Ring current = proposer.ring();
                onResult.accept(
                        current != null && current.hasStrongKeys() ? new PlanResult.Decided(current.epoch()) : result);
            };
            decide(
                    current -> RingChanges.enableStrongKeys(current, proposer.unreliableMembers(current)),
                    deadline,
                    onDecided,
                    MAX_RETRIES);
        }
    }

    /** Proposes a change that applies to any ring version, and retries if other changes are decided first. */
    private void decide(
            Function<Ring, ChangeResult> change, Deadline deadline, Consumer<PlanResult> onResult, int retriesLeft) {
        Ring ring = proposer.ring();
        if (ring != null && change.apply(ring) instanceof ChangeResult.Refused refused) {
            onResult.accept(refused(refused.refusal()));
            return;
        }
        PlanResult.Refused refusal = ring == null ? null : LivenessRules.check(proposer, ring, change.apply(ring));
        if (refusal != null || deadline.hasPassed()) {
            onResult.accept(refusal != null ? refusal : new PlanResult.Late(deadline));
            return;
        }
        proposer.propose(change, result -> {
            if (result instanceof ProposalResult.Decided decided) {
                respond(decided, onResult);
            } else if (result instanceof ProposalResult.Unknown unknown) {
                onResult.accept(new PlanResult.Unknown(unknown.mayTakeEffect()));
            } else {
                retry(result, retriesLeft, () -> decide(change, deadline, onResult, retriesLeft - 1), onResult);
            }
        });
    }

    /** Schedules another attempt, unless none is left or a disputed ring has suspended all changes. */
    private void retry(ProposalResult failure, int retriesLeft, Runnable attempt, Consumer<PlanResult> onResult) {
        if (retriesLeft > 0 && !proposer.ringStore().hasConflictingRings()) {
            timers.schedule(RETRY_MILLIS, attempt);
            return;
        }
        String reason = failure instanceof ProposalResult.NotProposed notProposed
                ? notProposed.reason()
                : "concurrent ring changes were committed first";
        onResult.accept(new PlanResult.Refused("conflict", reason));
    }

    /**
     * Declares members permanently lost, and accepts that strong keys may have lost changes; see {@link
     * ClusterRecovery}.
     *
     * @param names the lost members; may be empty if strong keys are enabled
     */
    public void recover(List<String> names, Deadline deadline, Consumer<PlanResult> onResult) {
        recovery(deadline).run(names, onResult);
    }

    /** Drops a lost region without which the voters have no majority; see {@link ClusterRecovery}. */
    public void recoverWithoutRegion(String region, Deadline deadline, Consumer<PlanResult> onResult) {
        recovery(deadline).loseRegion(region, onResult);
    }

    private ClusterRecovery recovery(Deadline deadline) {
        return new ClusterRecovery(
                proposer, timers, deadline, (change, onDecided) -> decide(change, deadline, onDecided, MAX_RETRIES));
    }

    /** Whether two different rings with the same epoch were seen, which only a recovery resolves. */
    public boolean hasConflictingRings() {
        return proposer.ringStore().hasConflictingRings();
    }
}
