package io.gramme.node.cluster.topology;

import io.gramme.node.base.admission.Deadline;
import io.gramme.node.base.runtime.Worker;
import io.gramme.node.cluster.membership.JoinCandidates;
import io.gramme.ring.Member;
import io.gramme.ring.Ring;
import io.gramme.ring.plan.Edit;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Holds the edits that operators have staged on this node, and their plan. Plans are computed on a worker. Requests are
 * served one at a time in order of arrival, so that each builds on the previous one. Confined to the control loop.
 */
public final class StagedPlan {
    /** The limit on queued requests. */
    static final int MAX_WAITING = 256;

    private final RingProposer proposer;
    private final Worker worker;
    private final BiConsumer<List<Member>, Consumer<SizeEstimates>> sizeSource;
    private final JoinCandidates joinCandidates;
    private final Deque<Runnable> waiting = new ArrayDeque<>();
    private List<PlanEdit> staged = List.of();
    private PlanDraft.@Nullable Valid draft;
    private boolean planning;
    private long clearCount;

    /** @param sizeSource collects sizes for the estimates, also from the given joining nodes */
    public StagedPlan(
            RingProposer proposer,
            Worker worker,
            BiConsumer<List<Member>, Consumer<SizeEstimates>> sizeSource,
            JoinCandidates joinCandidates) {
        this.proposer = proposer;
        this.worker = worker;
        this.sizeSource = sizeSource;
        this.joinCandidates = joinCandidates;
    }

    void stage(List<PlanEdit> edits, Deadline deadline, Consumer<PlanResult> onResult) {
        enqueue(() -> stageNow(edits, deadline, onResult), onResult);
    }

    void show(Consumer<PlanResult> onResult) {
        enqueue(() -> showNow(onResult), onResult);
    }

    List<String> edits() {
        return staged.stream().map(PlanEdit::text).toList();
    }

    PlanDraft.@Nullable Valid draft() {
        return draft;
    }

    /** Discards the plan, and refuses the requests that have not been applied yet. */
    boolean clear() {
        boolean hadPlan = draft != null;
        staged = List.of();
        draft = null;
        clearCount++;
        return hadPlan;
    }

    /** Runs a request once the earlier ones have been applied. */
    void enqueue(Runnable request, Consumer<PlanResult> onResult) {
        if (waiting.size() >= MAX_WAITING) {
            onResult.accept(new PlanResult.Refused(
                    "conflict",
                    MAX_WAITING + " plan requests are waiting on this node; retry when they have finished"));
            return;
        }
        long clearCountBefore = clearCount;
        waiting.add(() -> {
            if (clearCountBefore == clearCount) {
                request.run();
            } else {
                onResult.accept(clearedRefusal());
            }
        });
        serveWaiting();
    }

    private void serveWaiting() {
        while (!planning && !waiting.isEmpty()) {
            waiting.remove().run();
        }
    }

    private static PlanResult clearedRefusal() {
        return new PlanResult.Refused(
                "conflict", "the staged plan was cleared or committed during this request; repeat the request");
    }

    private void stageNow(List<PlanEdit> edits, Deadline deadline, Consumer<PlanResult> onResult) {
        List<PlanEdit> newEdits = edits.stream().filter(edit -> !isStaged(edit)).toList();
        if (newEdits.isEmpty()) {
            String text = edits.stream().map(PlanEdit::text).collect(Collectors.joining(", "));
            showNow(current -> onResult.accept(
                    current instanceof PlanResult.Staged result
                            ? new PlanResult.Staged(result.plan().withWarnings(List.of(text + " was already staged")))
                            : current));
        } else {
            List<PlanEdit> combined = new ArrayList<>(staged);
            combined.addAll(newEdits);
            plan(combined, deadline, onResult);
        }
    }

    /** Whether the edit repeats the latest one of its kind for its subject; a later weight overrides an earlier one. */
    private boolean isStaged(PlanEdit edit) {
        PlanEdit last = null;
        for (PlanEdit stagedEdit : staged) {
            last = stagedEdit.getClass() == edit.getClass()
                            && stagedEdit.subject().equals(edit.subject())
                    ? stagedEdit
                    : last;
        }
        return edit.equals(last);
    }

    private void showNow(Consumer<PlanResult> onResult) {
        PlanDraft.Valid current = draft;
        Ring ring = proposer.ring();
        if (current == null || ring == null) {
            onResult.accept(new PlanResult.NothingStaged());
        } else if (current.plan().isValidFor(ring)) {
            describe(current, onResult);
        } else {
            draft = null;
            plan(staged, Deadline.NONE, onResult);
        }
    }

    /** Plans the edits for the newest ring, and stages them if they are valid. */
    private void plan(List<PlanEdit> requested, Deadline deadline, Consumer<PlanResult> onResult) {
        Ring ring = proposer.ring();
        if (ring == null) {
            onResult.accept(new PlanResult.Refused("no-ring", "this node has no ring yet"));
            return;
        }
        EditResolver resolver = new EditResolver(ring, joinCandidates);
        for (PlanEdit edit : requested) {
            PlanResult.Refused refused = resolver.add(edit);
            if (refused != null) {
                onResult.accept(refused);
                return;
            }
        }
        List<Edit> edits = resolver.edits();
        planning = true;
        long clearCountBefore = clearCount;
        worker.run(() -> PlanDraft.of(ring, edits), outcome -> {
            planning = false;
            if (clearCountBefore != clearCount) {
                onResult.accept(clearedRefusal());
            } else if (deadline.hasPassed()) {
                onResult.accept(new PlanResult.Late(deadline));
            } else {
                unwrapOutcome(outcome, planned -> onPlanned(requested, planned, onResult), onResult);
            }
            serveWaiting();
        });
    }

    private void onPlanned(List<PlanEdit> requested, PlanDraft planned, Consumer<PlanResult> onResult) {
        if (!(planned instanceof PlanDraft.Valid valid)) {
            onResult.accept(PlanService.refused(((PlanDraft.Invalid) planned).refusal()));
            return;
        }
        PlanResult.Refused refused = LivenessRules.check(proposer, valid.plan());
        if (refused != null) {
            onResult.accept(refused);
            return;
        }
        staged = requested;
        draft = valid;
        describe(valid, onResult);
    }

    private void describe(PlanDraft.Valid valid, Consumer<PlanResult> onResult) {
        List<String> edits = edits();
        List<String> warnings = LivenessRules.warnings(proposer, valid.plan());
        List<Member> joining = valid.plan().members().all().stream()
                .filter(member -> valid.plan().base().member(member.index()) == null)
                .toList();
        sizeSource.accept(
                joining,
                sizes -> worker.<PlanResult>run(
                        () -> new PlanResult.Staged(valid.view(edits, sizes).withWarnings(warnings)),
                        outcome -> unwrapOutcome(outcome, onResult, onResult)));
    }

    /** A fault in the planner fails its request but must not stop the node. */
    private static <T> void unwrapOutcome(Supplier<T> outcome, Consumer<T> onSuccess, Consumer<PlanResult> onResult) {
        T result;
        try {
            result = outcome.get();
        } catch (RuntimeException e) {
            onResult.accept(new PlanResult.Failed(e));
            return;
        }
        onSuccess.accept(result);
    }
}
