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
    private static final long RETRY_MILLIS = 300;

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
    public void stage(PlanEdit edit, Consumer<PlanResult> onResult) {
        stage(List.of(edit), onResult);
    }

    /** Adds either all of these edits to the staged plan or none. */
    public void stage(List<PlanEdit> edits, Consumer<PlanResult> onResult) {
        staging.stage(List.copyOf(edits), onResult);
    }

    /** Returns the staged plan, recomputed if the ring has changed. */
    public void show(Consumer<PlanResult> onResult) {
        staging.show(onResult);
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
     * @param onResult called once on this loop, within about a minute
     */
    public void commit(String etag, boolean allowFewer, Consumer<PlanResult> onResult) {
        staging.enqueue(() -> commitNow(etag, allowFewer, onResult), onResult);
    }

    private void commitNow(String etag, boolean allowFewer, Consumer<PlanResult> onResult) {
        PlanDraft.Valid staged = staging.draft();
        if (staged == null) {
            onResult.accept(new PlanResult.NothingStaged());
        } else if (!staged.etag().equals(etag)) {
            onResult.accept(new PlanResult.OtherPlan(staged.etag()));
        } else if (staged.needsAllowFewer() && !allowFewer) {
            onResult.accept(new PlanResult.Refused(
                    "too-few-nodes",
                    "replica sets would have fewer than N owners; commit with --allow-fewer if this is intended"));
        } else {
            propose(new Commit(staged, onResult), TRIES);
        }
    }

    private record Commit(PlanDraft.Valid staged, Consumer<PlanResult> onResult) {}

    /** Retries on the newer ring if the proposal lost only to partition switches; any other change voids it. */
    private void propose(Commit commit, int triesLeft) {
        Ring now = changer.ring();
        if (now != null && !commit.staged.plan().fits(now)) {
            onLost(commit);
            return;
        }
        PlanResult.Refused unsafe = LivenessRules.check(changer, commit.staged.plan());
        if (unsafe != null) {
            commit.onResult.accept(unsafe);
            return;
        }
        changer.propose(ring -> RingChanges.commit(ring, commit.staged.plan(), changer.unreliable(ring)), proposed -> {
            if (proposed instanceof ProposalResult.Decided decided) {
                forget(commit.staged);
                respond(decided, commit.onResult);
            } else if (proposed instanceof ProposalResult.Unknown unknown) {
                commit.onResult.accept(new PlanResult.Unknown(unknown.mayTakeEffect()));
            } else if (proposed instanceof ProposalResult.Lost lost
                    && !commit.staged.plan().fits(lost.to())) {
                onLost(commit);
            } else {
                retry(proposed, triesLeft, () -> propose(commit, triesLeft - 1), commit.onResult);
            }
        });
    }

    /** Responds once this node uses the new ring, so that the operator's next edit applies to it. */
    private void respond(ProposalResult.Decided decided, Consumer<PlanResult> onResult) {
        Epoch epoch = decided.ring().epoch();
        changer.ringStore().whenAtEpoch(epoch, () -> onResult.accept(new PlanResult.Decided(epoch)));
    }

    private void onLost(Commit commit) {
        commit.onResult.accept(new PlanResult.Lost(
                "another ring change was committed first; the plan has been recomputed, so review it again"));
    }

    @SuppressWarnings("ReferenceEquality") // drafts are compared by identity
    private void forget(PlanDraft.Valid staged) {
        if (staging.draft() == staged) {
            clear();
        }
    }

    /** Drops the target replica sets of all regions, so partitions stay with their current owners. */
    public void cancelMoves(Consumer<PlanResult> onResult) {
        decide(ring -> RingChanges.cancel(ring, changer.unreliable(ring)), onResult, TRIES);
    }

    /**
     * Enables strong keys for good. Succeeds without a change if they are already enabled.
     *
     * @param onResult called once on this loop, within about a minute
     */
    public void enableStrongKeys(Consumer<PlanResult> onResult) {
        Ring ring = changer.ring();
        if (ring == null) {
            onResult.accept(new PlanResult.Refused("no-ring", "this node has no ring yet"));
        } else if (!ring.level().allows(FeatureLevel.STRONG_KEYS)) {
            onResult.accept(new PlanResult.Refused(
                    "older-members",
                    "strong keys need feature level " + FeatureLevel.STRONG_KEYS + ", but the cluster is at level "
                            + ring.level() + "; upgrade all nodes, then run gramme cluster upgrade"));
        } else {
            Consumer<PlanResult> unlessEnabled = result -> {
                Ring now = changer.ring();
                onResult.accept(now != null && now.hasStrongKeys() ? new PlanResult.Decided(now.epoch()) : result);
            };
            decide(now -> RingChanges.enableStrongKeys(now, changer.unreliable(now)), unlessEnabled, TRIES);
        }
    }

    /** Proposes a change that applies to any ring version, and retries if other changes are decided first. */
    private void decide(Function<Ring, Change> step, Consumer<PlanResult> onResult, int triesLeft) {
        Ring ring = changer.ring();
        if (ring != null && step.apply(ring) instanceof Change.Refused refused) {
            onResult.accept(refused(refused.refusal()));
            return;
        }
        PlanResult.Refused unsafe = ring == null ? null : LivenessRules.check(changer, ring, step.apply(ring));
        if (unsafe != null) {
            onResult.accept(unsafe);
            return;
        }
        changer.propose(step, proposed -> {
            if (proposed instanceof ProposalResult.Decided decided) {
                respond(decided, onResult);
            } else if (proposed instanceof ProposalResult.Unknown unknown) {
                onResult.accept(new PlanResult.Unknown(unknown.mayTakeEffect()));
            } else {
                retry(proposed, triesLeft, () -> decide(step, onResult, triesLeft - 1), onResult);
            }
        });
    }

    /** Schedules another attempt, unless none is left or a disputed ring has suspended all changes. */
    private void retry(ProposalResult failed, int triesLeft, Runnable again, Consumer<PlanResult> onResult) {
        if (triesLeft > 0 && !changer.ringStore().isDisputed()) {
            timers.schedule(RETRY_MILLIS, again);
            return;
        }
        String reason = failed instanceof ProposalResult.NotPossible not
                ? not.reason()
                : "concurrent ring changes were committed first";
        onResult.accept(new PlanResult.Refused("conflict", reason));
    }

    /**
     * Declares members permanently lost, and accepts that strong keys may have lost changes; see {@link
     * ClusterRecovery}.
     *
     * @param names the lost members; may be empty if strong keys are enabled
     */
    public void recover(List<String> names, Consumer<PlanResult> onResult) {
        recovery().run(names, onResult);
    }

    /** Drops a lost region without which the voters have no majority; see {@link ClusterRecovery}. */
    public void recoverWithoutRegion(String region, Consumer<PlanResult> onResult) {
        recovery().loseRegion(region, onResult);
    }

    private ClusterRecovery recovery() {
        return new ClusterRecovery(changer, timers, (step, onDecided) -> decide(step, onDecided, TRIES));
    }
}
