package io.gramme.chaos.swarm;

import io.gramme.node.base.runtime.Randomness;
import io.gramme.node.base.runtime.SeededRandomness;
import java.util.ArrayList;
import java.util.List;

/** Adds the steps of {@link EventFaults} to a plan. */
final class EventFaultSteps {
    private static final int MAX_PER_EVENT = 3;
    private static final int MAX_AT_MESSAGES = 10;

    private EventFaultSteps() {}

    /** Two thirds of the plans with local faults get them. The other plans are there to check stronger guarantees. */
    static SwarmPlan maybeAddTo(SwarmPlan plan) {
        Randomness random = new SeededRandomness(plan.seed()).fork("event faults");
        if (plan.hasNoLocalFaults() || random.nextInt(3) == 0) {
            return plan;
        }
        List<Step> steps = new ArrayList<>(plan.steps());
        int number = steps.stream().mapToInt(Step::number).max().orElse(0);
        for (Action action : Action.values()) {
            List<Step> causes = plan.steps().stream()
                    .filter(step -> mayCause(plan, step.action(), action))
                    .toList();
            int maxCount = action == Action.FAULT_AT_MESSAGE ? MAX_AT_MESSAGES : MAX_PER_EVENT;
            for (int i = causes.isEmpty() ? 0 : random.nextInt(maxCount + 1); i > 0; i--) {
                long atNanos = chooseCause(causes, random).atNanos();
                steps.add(new Step(
                        ++number, atNanos, action, random.nextInt(plan.shape().nodes()), random.nextLong()));
            }
        }
        steps.sort(null);
        return plan.with(steps);
    }

    /** Each kind of step is equally likely, so that the few ring changes count as much as the many reads. */
    private static Step chooseCause(List<Step> causes, Randomness random) {
        List<Action> kinds = causes.stream().map(Step::action).distinct().toList();
        Action kind = kinds.get(random.nextInt(kinds.size()));
        List<Step> ofKind =
                causes.stream().filter(step -> step.action() == kind).toList();
        return ofKind.get(random.nextInt(ofKind.size()));
    }

    /** Whether the event that a fault awaits is likely to follow a step. */
    private static boolean mayCause(SwarmPlan plan, Action step, Action fault) {
        return switch (fault) {
            case FAULT_AT_SEAL, FAULT_AT_SWITCH -> step.changesRing();
            case FAULT_AT_RING_VOTE -> step.changesRing() || step == Action.RAISE_LEVEL || step == Action.ENABLE_STRONG;
            case FAULT_AT_STRONG_VOTE -> step == Action.STRONG_OPERATION;
            case FAULT_AT_PURGE -> plan.purges() && !step.isFault();
            case FAULT_AT_PACK -> step == Action.COMPACT || step == Action.CLEAN_STOP;
            case FAULT_AT_HANDOFF -> step.changesRing() || step == Action.START || step == Action.HEAL_PARTITIONS;
            case FAULT_AT_MESSAGE -> true;
            default -> false;
        };
    }
}
