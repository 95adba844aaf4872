package io.gramme.node.cluster.topology;

import io.gramme.node.base.runtime.Clock;
import io.gramme.node.base.runtime.Worker;
import io.gramme.node.cluster.membership.ClusterEvents;
import io.gramme.node.cluster.membership.Presence.Observation;
import io.gramme.node.cluster.topology.ReplacementStatus.Outage;
import io.gramme.node.cluster.topology.ReplacementStatus.Stage;
import io.gramme.ring.Member;
import io.gramme.ring.Ring;
import io.gramme.ring.plan.Edit;
import java.util.List;
import java.util.Objects;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Replaces a dead member with a spare when the {@link ReplacementRules} allow it. An attempt computes the plan, polls
 * the nodes, checks all rules again and commits. Every member makes the attempts, so that its status can name the
 * brake, but only the proposer commits. Confined to the control loop.
 */
public final class Replacer {
    private static final long MAX_RETRY_MILLIS = 60_000;
    private static final int ATTEMPTS_PER_DELAY = 10;

    private final Ports ports;
    private final Clock clock;
    private final Supplier<Observation> observer;
    private final Predicate<Observation> isProposer;
    private final SpareForecast forecast;
    private volatile ReplacementStatus status = ReplacementStatus.NONE;

    /** The brake that ended the last attempt, while the replacement stays due. */
    private @Nullable Brake attemptBrake;

    /** The delay of the current outage, which outlasts the spare that has joined. */
    private long delayMillis = ReplacementRules.DEFAULT_DELAY_MILLIS;

    private int movingCount;
    private long movedMillis;
    private int turn;
    private boolean attempting;
    private long nextAttemptMillis = Long.MIN_VALUE;

    /**
     * The dependencies.
     *
     * @param sizes collects sizes and free space, also from the given joining nodes
     */
    public record Ports(
            PlanService plans,
            Worker planner,
            BiConsumer<List<Member>, Consumer<SizeEstimates>> sizes,
            ClusterEvents events,
            Audit audit) {}

    /** Records a commit in the audit log. */
    @FunctionalInterface
    public interface Audit {
        /** @param reason empty unless the outcome is {@code failed} */
        void record(String action, String outcome, String reason);
    }

    Replacer(Ports ports, Clock clock, Supplier<Observation> observer, Predicate<Observation> isProposer) {
        this.ports = ports;
        this.clock = clock;
        this.observer = observer;
        this.isProposer = isProposer;
        this.forecast = new SpareForecast(ports, clock);
    }

    ReplacementStatus status() {
        return status;
    }

    void check(Observation observation) {
        ReplacementRules rules =
                ReplacementRules.of(observation, turn, delayMillis).orElse(null);
        delayMillis = rules == null ? ReplacementRules.DEFAULT_DELAY_MILLIS : rules.delayMillis();
        Edit.Replace edit = rules == null ? null : rules.dueEdit();
        attemptBrake = edit == null ? null : attemptBrake;
        long stillMillis = observeMoves(observation.ring());
        Outage outage = rules == null ? null : outageOf(rules, stillMillis);
        Outage before = status.outage();
        if (outage != null && needsOperator(outage) && (before == null || !needsOperator(before))) {
            ports.events().reportAlarm(outage.text());
        }
        status = new ReplacementStatus(observation, outage, forecast.check(observation));
        if (rules != null && edit != null && !attempting && clock.monotonicMillis() >= nextAttemptMillis) {
            nextAttemptMillis =
                    clock.monotonicMillis() + Math.min(MAX_RETRY_MILLIS, rules.delayMillis() / ATTEMPTS_PER_DELAY);
            attempt(observation.ring(), edit);
        }
    }

    /** Returns how long moves have been pending without any of them finishing. */
    private long observeMoves(Ring ring) {
        int moving = ring.ownership().movingCount();
        if (moving == 0 || moving != movingCount) {
            movingCount = moving;
            movedMillis = clock.monotonicMillis();
        }
        return clock.monotonicMillis() - movedMillis;
    }

    private Outage outageOf(ReplacementRules rules, long stillMillis) {
        Outage outage = attemptBrake == null ? rules.outage() : rules.braked(attemptBrake);
        boolean isStalled = outage.stage() == Stage.MOVING && stillMillis > rules.delayMillis();
        return isStalled ? rules.stalled(stillMillis) : outage;
    }

    private static boolean needsOperator(Outage outage) {
        return outage.overdue() && (outage.brake() != null || outage.stage() == Stage.MOVING);
    }

    private void attempt(Ring ring, Edit.Replace edit) {
        attempting = true;
        ports.planner().run(() -> PlanDraft.of(ring, List.of(edit)), outcome -> {
            // If the planner has thrown, the next attempt must still start.
            attempting = false;
            PlanDraft draft = outcome.get();
            if (draft instanceof PlanDraft.Valid valid) {
                attempting = true;
                Member spare = edit.joiningNode().toMember(ring.members().nextIndex());
                ports.sizes().accept(List.of(spare), sizes -> onPolled(edit, valid, sizes));
            } else {
                end(new Brake(
                        Brake.Kind.UNSUITABLE_PLAN,
                        ((PlanDraft.Invalid) draft).refusal().text()));
            }
        });
    }

    private void onPolled(Edit.Replace edit, PlanDraft.Valid draft, SizeEstimates sizes) {
        Observation now = observer.get();
        ReplacementRules rules = ReplacementRules.of(now, turn, delayMillis).orElse(null);
        if (rules == null
                || !edit.equals(rules.dueEdit())
                || !now.ring().equals(draft.plan().base())) {
            end(null);
            return;
        }
        Brake brake = rules.checkPlan(draft.plan(), sizes);
        if (brake != null || !isProposer.test(now)) {
            end(brake);
            return;
        }
        String action = "replace "
                + Objects.requireNonNull(now.ring().member(edit.node())).name() + " by "
                + edit.joiningNode().name();
        ports.audit().record(action, "begun", "");
        ports.plans().commitUnstaged(draft, result -> onCommitted(action, result));
    }

    private void onCommitted(String action, PlanResult result) {
        if (result instanceof PlanResult.Decided) {
            ports.audit().record(action, "done", "");
            ports.events().report("committed an automatic plan: " + action);
            end(null);
            return;
        }
        String reason = "another ring change was committed first";
        if (result instanceof PlanResult.Refused refused) {
            reason = refused.text();
        } else if (result instanceof PlanResult.Unknown unknown) {
            reason = "no majority of the voters responded"
                    + (unknown.mayTakeEffect() ? "; the plan may still take effect" : "");
        }
        ports.audit().record(action, "failed", reason);
        end(new Brake(Brake.Kind.NOT_COMMITTED, reason));
    }

    private void end(@Nullable Brake brake) {
        attempting = false;
        attemptBrake = brake;
        turn += brake == null ? 0 : 1;
    }
}
