package io.gramme.chaos.swarm;

import io.gramme.node.base.runtime.Randomness;
import io.gramme.node.base.runtime.SeededRandomness;
import io.gramme.node.store.document.PatchReceipts;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;

/** Adds the steps for documents to a plan. */
final class DocumentSteps {
    private static final long MILLI = 1_000_000;

    /** Long enough for receipts to become old, and for two purge rounds to follow. */
    private static final long GAP_NANOS = (PatchReceipts.KEEP_MILLIS + 14_000) * MILLI;

    /** The longest that a fault lasts. */
    private static final long FAULT_NANOS = 20_000 * MILLI;

    private static final Set<Action> ENDS_OF_FAULTS = EnumSet.of(
            Action.START,
            Action.RESUME,
            Action.HEAL_PARTITIONS,
            Action.HEALTHY_LINKS,
            Action.FAST_DISK,
            Action.ROOMY_DISK);

    private final SwarmPlan plan;
    private final Randomness random;
    private final List<Step> steps = new ArrayList<>();
    private int number;

    private DocumentSteps(SwarmPlan plan) {
        this.plan = plan;
        this.random = new SeededRandomness(plan.seed()).fork("document steps");
        this.number = plan.steps().stream().mapToInt(Step::number).max().orElse(0) + 1;
    }

    /** In one of four seeds, adds a turn on a document to every other plain operation. */
    static SwarmPlan maybeAddTo(SwarmPlan plan) {
        DocumentSteps added = new DocumentSteps(plan);
        return added.random.nextInt(4) == 0 ? added.generate(50, 100, 0) : plan;
    }

    /**
     * Replaces most of the plain operations with turns on documents. One plan in four has one or two gaps. They are slow to
     * simulate, above all while the scrub looks for bit rot.
     */
    static SwarmPlan mostly(SwarmPlan plan) {
        DocumentSteps added = new DocumentSteps(plan);
        boolean gaps = added.random.nextInt(4) == 0 && !plan.rots();
        return added.generate(60, 5, gaps ? 1 + added.random.nextInt(2) : 0);
    }

    private SwarmPlan generate(int documentPercent, int plainPercent, int gaps) {
        List<Long> turns = new ArrayList<>();
        for (Step step : plan.steps()) {
            Action action = step.action();
            if (action.isFault() || random.nextInt(100) < plainPercent) {
                steps.add(step);
            }
            if (action.isOnPlainKey() && random.nextInt(100) < documentPercent) {
                add(step.atNanos(), Action.DOCUMENT);
                turns.add(step.atNanos());
            }
        }
        for (int i = gaps; i > 0 && !turns.isEmpty(); i--) {
            // From the last to the first, so that each gap moves the later ones.
            insertGap(turns.get((int) (turns.size() * (i - random.nextDouble()) / (gaps + 1))));
        }
        steps.sort(null);
        return plan.with(steps);
    }

    /**
     * Delays all later steps, between two bursts. Current faults last throughout, and a partition or a pause may begin,
     * unless the plan relies on short faults: a leaving member that is dead for a minute is removed, and no message may
     * outlive the purge ledger.
     */
    private void insertGap(long at) {
        boolean longFaults = !plan.changesRing() && plan.longestDelay().toNanos() > GAP_NANOS;
        for (Step step : List.copyOf(steps)) {
            if (step.atNanos() > at) {
                steps.set(
                        steps.indexOf(step),
                        new Step(
                                step.number(), step.atNanos() + GAP_NANOS, step.action(), step.machine(), step.draw()));
                boolean ends =
                        step.action() == Action.CLONE_ENDS || (!longFaults && ENDS_OF_FAULTS.contains(step.action()));
                if (ends && step.atNanos() <= at + FAULT_NANOS) {
                    steps.add(new Step(number++, step.atNanos(), step.action(), step.machine(), step.draw()));
                }
            }
        }
        if (longFaults && random.nextInt(2) == 0) {
            add(at, Action.PARTITION);
            add(at + GAP_NANOS + random.nextInt(2_000) * MILLI, Action.HEAL_PARTITIONS);
        }
        if (longFaults && random.nextInt(2) == 0) {
            int machine = random.nextInt(plan.shape().nodes());
            steps.add(new Step(number++, at, Action.PAUSE, machine, random.nextLong()));
            steps.add(new Step(number++, at + GAP_NANOS, Action.RESUME, machine, random.nextLong()));
        }
        add(at, Action.DOCUMENT_BURST);
        add(at + GAP_NANOS - 1_000 * MILLI, Action.DOCUMENT_BURST);
    }

    private void add(long at, Action action) {
        steps.add(new Step(number++, at, action, 0, random.nextLong()));
    }
}
