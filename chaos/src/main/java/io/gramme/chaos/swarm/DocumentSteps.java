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
    private static final long NANOS_PER_MILLI = 1_000_000;

    /** Long enough for receipts to become old, and for two purge rounds to follow. */
    private static final long GAP_NANOS = (PatchReceipts.RETENTION_MILLIS + 14_000) * NANOS_PER_MILLI;

    /** The longest that a fault lasts. */
    private static final long MAX_FAULT_NANOS = 20_000 * NANOS_PER_MILLI;

    private static final Set<Action> FAULT_ENDING_ACTIONS = EnumSet.of(
            Action.START,
            Action.RESUME,
            Action.HEAL_PARTITIONS,
            Action.HEALTHY_LINKS,
            Action.FAST_DISK,
            Action.ROOMY_DISK);

    private final SwarmPlan plan;
    private final Randomness random;
    private final List<Step> steps = new ArrayList<>();
    private int nextNumber;

    private DocumentSteps(SwarmPlan plan) {
        this.plan = plan;
        this.random = new SeededRandomness(plan.seed()).fork("document steps");
        this.nextNumber = plan.steps().stream().mapToInt(Step::number).max().orElse(0) + 1;
    }

    /** In one of four seeds, adds a document operation to every other plain operation. */
    static SwarmPlan maybeAddTo(SwarmPlan plan) {
        DocumentSteps generator = new DocumentSteps(plan);
        return generator.random.nextInt(4) == 0 ? generator.generate(50, 100, 0) : plan;
    }

    /**
     * Replaces most of the plain operations with document operations. One plan in four has one or two gaps. They are
     * slow to simulate, above all while the scrub looks for bit rot.
     */
    static SwarmPlan withMostlyDocuments(SwarmPlan plan) {
        DocumentSteps generator = new DocumentSteps(plan);
        boolean hasGaps = generator.random.nextInt(4) == 0 && !plan.hasBitRot();
        return generator.generate(60, 5, hasGaps ? 1 + generator.random.nextInt(2) : 0);
    }

    private SwarmPlan generate(int documentPercent, int plainPercent, int gaps) {
        List<Long> operationNanos = new ArrayList<>();
        for (Step step : plan.steps()) {
            Action action = step.action();
            if (action.isFault() || random.nextInt(100) < plainPercent) {
                steps.add(step);
            }
            if (action.isPlainKeyOperation() && random.nextInt(100) < documentPercent) {
                add(step.atNanos(), Action.DOCUMENT);
                operationNanos.add(step.atNanos());
            }
        }
        for (int i = gaps; i > 0 && !operationNanos.isEmpty(); i--) {
            // From the last to the first, so that each gap moves the later ones.
            insertGap(operationNanos.get((int) (operationNanos.size() * (i - random.nextDouble()) / (gaps + 1))));
        }
        steps.sort(null);
        return plan.with(steps);
    }

    /**
     * Delays all later steps, between two bursts. Current faults last throughout, and a partition or a pause may begin,
     * unless the plan relies on short faults: a leaving member that is dead for a minute is removed, and no message may
     * outlive the purge ledger.
     */
    private void insertGap(long atNanos) {
        boolean allowsLongFaults = !plan.changesRing() && plan.maxDelay().toNanos() > GAP_NANOS;
        for (Step step : List.copyOf(steps)) {
            if (step.atNanos() > atNanos) {
                steps.set(
                        steps.indexOf(step),
                        new Step(
                                step.number(), step.atNanos() + GAP_NANOS, step.action(), step.machine(), step.seed()));
                boolean endsFault = step.action() == Action.CLONE_ENDS
                        || (!allowsLongFaults && FAULT_ENDING_ACTIONS.contains(step.action()));
                if (endsFault && step.atNanos() <= atNanos + MAX_FAULT_NANOS) {
                    steps.add(new Step(nextNumber++, step.atNanos(), step.action(), step.machine(), step.seed()));
                }
            }
        }
        if (allowsLongFaults && random.nextInt(2) == 0) {
            add(atNanos, Action.PARTITION);
            add(atNanos + GAP_NANOS + random.nextInt(2_000) * NANOS_PER_MILLI, Action.HEAL_PARTITIONS);
        }
        if (allowsLongFaults && random.nextInt(2) == 0) {
            int machine = random.nextInt(plan.shape().nodes());
            steps.add(new Step(nextNumber++, atNanos, Action.PAUSE, machine, random.nextLong()));
            steps.add(new Step(nextNumber++, atNanos + GAP_NANOS, Action.RESUME, machine, random.nextLong()));
        }
        add(atNanos, Action.DOCUMENT_BURST);
        add(atNanos + GAP_NANOS - 1_000 * NANOS_PER_MILLI, Action.DOCUMENT_BURST);
    }

    private void add(long atNanos, Action action) {
        steps.add(new Step(nextNumber++, atNanos, action, 0, random.nextLong()));
    }
}
