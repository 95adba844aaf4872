package io.gramme.node.cluster.topology;

import io.gramme.node.base.runtime.Timers;
import io.gramme.ring.Epoch;
import io.gramme.ring.FeatureLevel;
import io.gramme.ring.Refusal;
import io.gramme.ring.Ring;
import io.gramme.ring.change.Change;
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
    private static final int TRIES = 30;
    private static final long AGAIN_MILLIS = 300;

    private final RingProposer changer;
    private final Timers timers;
    private final StagedPlan staging;

    public PlanService(RingProposer changer, Timers timers, StagedPlan staging) {
        this.changer = changer;
        this.timers = timers;
        this.staging = staging;
    }

    /**
     * Adds an edit to the staged plan. If the resulting plan is invalid, the previous one is kept. A duplicate edit
     * changes nothing and returns a warning.
     */
    public void stage(PlanEdit edit, Consumer<PlanResult> onAnswer) {
        stage(List.of(edit), onAnswer);
    }

    /** Adds either all of these edits to the staged plan or none. */
    public void stage(List<PlanEdit> edits, Consumer<PlanResult> onAnswer) {
        staging.stage(List.copyOf(edits), onAnswer);
    }

    /** Returns the staged plan, recomputed if the ring has changed. */
    public void show(Consumer<PlanResult> onAnswer) {
        staging.show(onAnswer);
    }

    /** The staged edits as text. */
    public List<String> edits() {
        return staging.edits();
    }

    /** Discards the staged plan and returns whether there was one. */
    public boolean clear() {
        return staging.clear();
    }

    static PlanResult.Refused refused(Refusal refusal) {
        return new PlanResult.Refused(refusal.reason().text(), refusal.text());
    }

    /**
     * Commits the staged plan.
     *
     * @param etag identifies the plan that the operator reviewed
     * @param onAnswer called once on this loop, within about a minute
     */
    public void commit(String etag, boolean allowFewer, Consumer<PlanResult> onAnswer) {
        staging.inTurn(() -> commitNow(etag, allowFewer, onAnswer), onAnswer);
    }

    private void commitNow(String etag, boolean allowFewer, Consumer<PlanResult> onAnswer) {
        PlanDraft.Valid staged = staging.draft();
        if (staged == null) {
            onAnswer.accept(new PlanResult.NothingStaged());
        } else if (!staged.etag().equals(etag)) {
            onAnswer.accept(new PlanResult.OtherPlan(staged.etag()));
        } else if (staged.needsAllowFewer() && !allowFewer) {
            onAnswer.accept(new PlanResult.Refused(
                    "too-few-nodes",
                    "replica sets would have fewer than N owners; commit with --allow-fewer if this is intended"));
        } else {
            propose(new Commit(staged, onAnswer), TRIES);
        }
    }

    private record Commit(PlanDraft.Valid staged, Consumer<PlanResult> onAnswer) {}

    /** Retries on the newer ring if the proposal lost only to partition switches; any other change voids it. */
    private void propose(Commit commit, int triesLeft) {
        Ring now = changer.ring();
        if (now != null && !commit.staged.plan().fits(now)) {
            onLost(commit);
            return;
        }
        PlanResult.Refused unsafe = LivenessRules.check(changer, commit.staged.plan());
        if (unsafe != null) {
            commit.onAnswer.accept(unsafe);
            return;
        }
        changer.propose(ring -> RingChanges.commit(ring, commit.staged.plan(), changer.unreliable(ring)), proposed -> {
            if (proposed instanceof ProposalResult.Decided decided) {
                forget(commit.staged);
                answer(decided, commit.onAnswer);
            } else if (proposed instanceof ProposalResult.Unknown unknown) {
                commit.onAnswer.accept(new PlanResult.Unknown(unknown.mayTakeEffect()));
            } else if (proposed instanceof ProposalResult.Lost lost
                    && !commit.staged.plan().fits(lost.to())) {
                onLost(commit);
            } else {
                retry(proposed, triesLeft, () -> propose(commit, triesLeft - 1), commit.onAnswer);
            }
        });
    }

    /** Responds once this node uses the new ring, so that the operator's next edit applies to it. */
    private void answer(ProposalResult.Decided decided, Consumer<PlanResult> onAnswer) {
        Epoch epoch = decided.ring().epoch();
        changer.keeper().onceAt(epoch, () -> onAnswer.accept(new PlanResult.Decided(epoch)));
    }

    private void onLost(Commit commit) {
        commit.onAnswer.accept(new PlanResult.Lost(
                "another ring change was committed first; the plan has been recomputed, so review it again"));
    }

    @SuppressWarnings("ReferenceEquality") // drafts are compared by identity
    private void forget(PlanDraft.Valid staged) {
        if (staging.draft() == staged) {
            clear();
        }
    }

    /** Drops the target replica sets of all regions, so partitions stay with their current owners. */
    public void cancelMoves(Consumer<PlanResult> onAnswer) {
        decide(ring -> RingChanges.cancel(ring, changer.unreliable(ring)), onAnswer, TRIES);
    }

    /**
     * Enables strong keys for good. Succeeds without a change if they are already enabled.
     *
     * @param onAnswer called once on this loop, within about a minute
     */
    public void enableStrongKeys(Consumer<PlanResult> onAnswer) {
        Ring ring = changer.ring();
        if (ring == null) {
            onAnswer.accept(new PlanResult.Refused("no-ring", "this node has no ring yet"));
        } else if (!ring.level().allows(FeatureLevel.STRONG_KEYS)) {
            onAnswer.accept(new PlanResult.Refused(
                    "older-members",
                    "strong keys need feature level " + FeatureLevel.STRONG_KEYS + ", but the cluster is at level "
                            + ring.level() + "; upgrade all nodes, then run gramme cluster upgrade"));
        } else {
            Consumer<PlanResult> unlessEnabled = result -> {
                Ring now = changer.ring();
                onAnswer.accept(now != null && now.hasStrongKeys() ? new PlanResult.Decided(now.epoch()) : result);
            };
            decide(now -> RingChanges.enableStrongKeys(now, changer.unreliable(now)), unlessEnabled, TRIES);
        }
    }

    /** Proposes a change that applies to any ring version, and retries if other changes are decided first. */
    private void decide(Function<Ring, Change> step, Consumer<PlanResult> onAnswer, int triesLeft) {
        Ring ring = changer.ring();
        if (ring != null && step.apply(ring) instanceof Change.Refused refused) {
            onAnswer.accept(refused(refused.refusal()));
            return;
        }
        PlanResult.Refused unsafe = ring == null ? null : LivenessRules.check(changer, ring, step.apply(ring));
        if (unsafe != null) {
            onAnswer.accept(unsafe);
            return;
        }
        changer.propose(step, proposed -> {
            if (proposed instanceof ProposalResult.Decided decided) {
                answer(decided, onAnswer);
            } else if (proposed instanceof ProposalResult.Unknown unknown) {
                onAnswer.accept(new PlanResult.Unknown(unknown.mayTakeEffect()));
            } else {
                retry(proposed, triesLeft, () -> decide(step, onAnswer, triesLeft - 1), onAnswer);
            }
        });
    }

    /** Schedules another attempt, unless none is left or a disputed ring has suspended all changes. */
    private void retry(ProposalResult failed, int triesLeft, Runnable again, Consumer<PlanResult> onAnswer) {
        if (triesLeft > 0 && !changer.keeper().isDisputed()) {
            timers.schedule(AGAIN_MILLIS, again);
            return;
        }
        String why = failed instanceof ProposalResult.NotPossible not
                ? not.why()
                : "concurrent ring changes were committed first";
        onAnswer.accept(new PlanResult.Refused("conflict", why));
    }

    /**
     * Declares members permanently lost, and accepts that strong keys may have lost changes; see {@link
     * ClusterRecovery}.
     *
     * @param names the lost members; may be empty if strong keys are enabled
     */
    public void recover(List<String> names, Consumer<PlanResult> onAnswer) {
        recovery().run(names, onAnswer);
    }

    /** Drops a lost region without which the voters have no majority; see {@link ClusterRecovery}. */
    public void recoverWithoutRegion(String region, Consumer<PlanResult> onAnswer) {
        recovery().loseRegion(region, onAnswer);
    }

    private ClusterRecovery recovery() {
        return new ClusterRecovery(changer, timers, (step, onDecided) -> decide(step, onDecided, TRIES));
    }
}
