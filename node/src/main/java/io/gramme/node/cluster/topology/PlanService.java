package io.gramme.node.cluster.topology;

import io.gramme.node.base.runtime.Timers;
import io.gramme.node.cluster.membership.JoinCandidates;
import io.gramme.ring.Epoch;
import io.gramme.ring.Member;
import io.gramme.ring.Refusal;
import io.gramme.ring.Ring;
import io.gramme.ring.change.Change;
import io.gramme.ring.change.Recovery;
import io.gramme.ring.change.RingChanges;
import io.gramme.ring.codec.RingCodec;
import io.gramme.ring.plan.Edit;
import io.gramme.ring.plan.Plan;
import io.gramme.ring.plan.PlanCost;
import io.gramme.ring.plan.PlanRequest;
import io.gramme.ring.plan.Planner;
import io.gramme.ring.plan.Planning;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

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
    private final Consumer<Consumer<SizeEstimates>> survey;
    private final Timers timers;
    private final JoinCandidates joinCandidates;
    private final LongSupplier bytesPerSecond;
    private final List<PlanEdit> wishes = new ArrayList<>();
    private @Nullable Draft draft;

    private record Draft(Plan plan, String etag, boolean needsAllowFewer) {}

    /**
     * @param survey collects sizes for the estimates
     * @param bytesPerSecond the transfer rate
     */
    public PlanService(
            RingProposer changer,
            Timers timers,
            Consumer<Consumer<SizeEstimates>> survey,
            JoinCandidates joinCandidates,
            LongSupplier bytesPerSecond) {
        this.changer = changer;
        this.timers = timers;
        this.survey = survey;
        this.joinCandidates = joinCandidates;
        this.bytesPerSecond = bytesPerSecond;
    }

    /**
     * Adds an edit to the staged plan. If the resulting plan is invalid, the previous one is kept. A duplicate edit
     * changes nothing and returns a warning.
     */
    public void stage(PlanEdit wish, Consumer<PlanResult> onAnswer) {
        if (isStaged(wish)) {
            show(answer -> onAnswer.accept(
                    answer instanceof PlanResult.Staged staged
                            ? new PlanResult.Staged(staged.plan().warning(wish.text() + " was already staged"))
                            : answer));
            return;
        }
        wishes.add(wish);
        PlanResult.Refused refused = replan();
        if (refused != null) {
            wishes.remove(wishes.size() - 1);
            if (!wishes.isEmpty()) {
                replan();
            }
            onAnswer.accept(refused);
        } else {
            show(onAnswer);
        }
    }

    /** Whether the edit repeats the latest one of its kind for its node; a later weight overrides an earlier one. */
    private boolean isStaged(PlanEdit wish) {
        PlanEdit last = null;
        for (PlanEdit each : wishes) {
            last = each.concernsSameAs(wish) ? each : last;
        }
        return wish.equals(last);
    }

    /** Returns the staged plan, recomputed if the ring has changed. */
    public void show(Consumer<PlanResult> onAnswer) {
        Draft staged = draft;
        Ring ring = changer.ring();
        if (staged == null || ring == null) {
            onAnswer.accept(new PlanResult.NothingStaged());
            return;
        }
        if (!staged.plan.fits(ring)) {
            PlanResult.Refused refused = replan();
            if (refused != null) {
                onAnswer.accept(refused);
                return;
            }
        }
        Draft current = draft == null ? staged : draft;
        survey.accept(sizes -> onAnswer.accept(new PlanResult.Staged(view(current, sizes))));
    }

    /** The staged edits as text. */
    public List<String> edits() {
        return wishes.stream().map(PlanEdit::text).toList();
    }

    /** Discards the staged plan and returns whether there was one. */
    public boolean clear() {
        boolean was = draft != null;
        wishes.clear();
        draft = null;
        return was;
    }

    private PlanResult.@Nullable Refused replan() {
        draft = null;
        Ring ring = changer.ring();
        if (ring == null) {
            return new PlanResult.Refused("no-ring", "this node has no ring yet");
        }
        List<Edit> edits = new ArrayList<>();
        for (PlanEdit wish : wishes) {
            Edit edit = wish.edit(ring, joinCandidates);
            if (edit == null) {
                return new PlanResult.Refused("unknown-node", wish.text() + ": " + wish.unknown(ring));
            }
            edits.add(edit);
        }
        Planning planning = Planner.plan(ring, new PlanRequest(edits, false));
        boolean fewer = planning instanceof Planning.Refused refused
                && refused.refusal().reason() == Refusal.Reason.TOO_FEW_NODES;
        if (fewer) {
            planning = Planner.plan(ring, new PlanRequest(edits, true));
        }
        if (planning instanceof Planning.Refused refused) {
            return refused(refused.refusal());
        }
        Plan plan = ((Planning.Planned) planning).plan();
        Change change = RingChanges.commit(ring, plan, Set.of());
        if (change instanceof Change.Refused refused) {
            return refused(refused.refusal());
        }
        String etag = Long.toHexString(RingCodec.hash(((Change.Changed) change).next()));
        draft = new Draft(plan, etag, fewer);
        return null;
    }

    private static PlanResult.Refused refused(Refusal refusal) {
        return new PlanResult.Refused(refusal.reason().text(), refusal.text());
    }

    private PlanView view(Draft staged, SizeEstimates sizes) {
        PlanCost cost = PlanCost.of(staged.plan, sizes::bytesOf, Math.max(1.0, (double) bytesPerSecond.getAsLong()));
        return new PlanView(
                staged.etag,
                staged.plan.base().epoch(),
                edits(),
                cost,
                warnings(staged, cost, sizes.freeBytes()),
                staged.needsAllowFewer);
    }

    private List<String> warnings(Draft staged, PlanCost cost, Map<Integer, Long> freeBytes) {
        List<String> warnings = new ArrayList<>();
        Plan plan = staged.plan;
        int replicas = plan.base().shape().replicas();
        int activeInRing = plan.members().activeInRing().size();
        if (activeInRing < replicas) {
            warnings.add("only " + activeInRing + " nodes would be left and N is " + replicas
                    + ": every partition would have fewer than N owners; commit with --allow-fewer");
        }
        int poor = rowsWithFewZones(plan);
        if (poor > 0) {
            warnings.add(poor + " partitions have owners in fewer zones than are available");
        }
        for (PlanCost.Load load : cost.loads()) {
            long incoming = cost.pairs().stream()
                    .filter(pair -> pair.to() == load.node())
                    .mapToLong(PlanCost.PairMoves::bytes)
                    .sum();
            long free = freeBytes.getOrDefault(load.node(), -1L);
            if (free >= 0 && incoming > free) {
                warnings.add(load.name() + " would receive " + incoming + " bytes but its free space is " + free);
            }
            Member member = plan.members().at(load.node());
            if (load.before() == 0 && load.after() == 0 && member != null && member.activeInRing()) {
                warnings.add(load.name() + " would own nothing: its zone has enough nodes");
            }
        }
        return warnings;
    }

    /** Counts the replica sets that span fewer zones than the number of zones and owners allows. */
    private static int rowsWithFewZones(Plan plan) {
        long there = plan.members().activeInRing().stream()
                .map(Member::zone)
                .distinct()
                .count();
        int rows = 0;
        for (int p = 0; p < plan.wanted().partitions(); p++) {
            Set<String> zones = new HashSet<>();
            for (int node : plan.wanted().row(p).toArray()) {
                Member member = plan.members().at(node);
                zones.add(member == null ? "" : member.zone());
            }
            long possible = Math.min(
                    there,
                    Math.min(plan.base().shape().zones(), plan.wanted().row(p).size()));
            rows += zones.size() < possible ? 1 : 0;
        }
        return rows;
    }

    /**
     * Commits the staged plan.
     *
     * @param etag identifies the plan that the operator reviewed
     * @param onAnswer called once on this loop, within about a minute
     */
    public void commit(String etag, boolean allowFewer, Consumer<PlanResult> onAnswer) {
        Draft staged = draft;
        if (staged == null) {
            onAnswer.accept(new PlanResult.NothingStaged());
        } else if (!staged.etag.equals(etag)) {
            onAnswer.accept(new PlanResult.OtherPlan(staged.etag));
        } else if (staged.needsAllowFewer && !allowFewer) {
            onAnswer.accept(new PlanResult.Refused(
                    "too-few-nodes",
                    "replica sets would have fewer than N owners; commit with --allow-fewer if this is intended"));
        } else {
            propose(new Commit(staged, onAnswer), TRIES);
        }
    }

    private record Commit(Draft staged, Consumer<PlanResult> onAnswer) {}

    /** Retries on the newer ring if the proposal lost only to partition switches; any other change voids it. */
    private void propose(Commit commit, int triesLeft) {
        Ring now = changer.ring();
        if (now != null && !commit.staged.plan.fits(now)) {
            onLost(commit);
            return;
        }
        changer.propose(ring -> RingChanges.commit(ring, commit.staged.plan, changer.unreliable(ring)), proposed -> {
            if (proposed instanceof ProposalResult.Decided decided) {
                forget(commit.staged);
                answer(decided, commit.onAnswer);
            } else if (proposed instanceof ProposalResult.Unknown unknown) {
                commit.onAnswer.accept(new PlanResult.Unknown(unknown.mayTakeEffect()));
            } else if (proposed instanceof ProposalResult.Lost lost && !commit.staged.plan.fits(lost.to())) {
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
    private void forget(Draft staged) {
        if (draft == staged) {
            clear();
        }
    }

    /** Drops all target replica sets, so partitions stay with their current owners. */
    public void cancelMoves(Consumer<PlanResult> onAnswer) {
        decide(ring -> RingChanges.cancel(ring, changer.unreliable(ring)), onAnswer, TRIES);
    }

    /** Proposes a change that applies to any ring version, and retries if other changes are decided first. */
    private void decide(Function<Ring, Change> step, Consumer<PlanResult> onAnswer, int triesLeft) {
        Ring ring = changer.ring();
        if (ring != null && step.apply(ring) instanceof Change.Refused refused) {
            onAnswer.accept(refused(refused.refusal()));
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
     * Declares members permanently lost. If they include a majority of the voters, this bypasses consensus, which is
     * dangerous. Otherwise the voters decide it, but only if a partition has lost the majority of its owners; in all
     * other cases a plan is sufficient.
     *
     * @param names the lost members
     */
    public void recover(List<String> names, Consumer<PlanResult> onAnswer) {
        Ring ring = changer.ring();
        if (ring == null) {
            onAnswer.accept(new PlanResult.Refused("no-ring", "this node has no ring yet"));
            return;
        }
        Set<Integer> lost = new TreeSet<>();
        for (String name : names) {
            Member member = ring.members().byName(name).orElse(null);
            if (member == null) {
                onAnswer.accept(new PlanResult.Refused("unknown-node", "no member is named " + name));
                return;
            }
            if (member.id().equals(changer.membership().self())) {
                onAnswer.accept(
                        new PlanResult.Refused("invalid-value", name + " is the node that received this request"));
                return;
            }
            lost.add(member.index());
        }
        recover(ring, lost, onAnswer);
    }

    private void recover(Ring ring, Set<Integer> lost, Consumer<PlanResult> onAnswer) {
        Change change = Recovery.recover(ring, lost, changer.silent(ring), changer.unreliable(ring));
        if (change instanceof Change.Changed changed) {
            changer.membership().onRecovery(() -> changer.keeper().offer(changed.next()));
            onAnswer.accept(new PlanResult.Decided(changed.next().epoch()));
            return;
        }
        Refusal refusal = ((Change.Refused) change).refusal();
        List<String> running = ring.members().all().stream()
                .filter(member -> lost.contains(member.index()))
                .filter(member -> changer.membership().liveness(member.id()).isPresent())
                .map(Member::name)
                .toList();
        if (refusal.reason() != Refusal.Reason.GROUP_HAS_MAJORITY || !Recovery.breaksMajority(ring, lost)) {
            onAnswer.accept(refused(refusal));
        } else if (running.isEmpty()) {
            decide(now -> Recovery.abandon(now, lost, changer.unreliable(now)), onAnswer, TRIES);
        } else {
            onAnswer.accept(
                    new PlanResult.Refused(
                            refusal.reason().text(),
                            "the voters have a majority, and these nodes are not down: " + String.join(", ", running)
                                    + "; use plan leave or plan replace, or wait until gramme cluster status shows them as dead"));
        }
    }
}
