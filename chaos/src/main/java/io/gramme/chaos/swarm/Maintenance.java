package io.gramme.chaos.swarm;

import io.gramme.chaos.cluster.RunningNode;
import io.gramme.node.app.RingChangeFixture;
import io.gramme.node.base.background.Task;
import io.gramme.node.base.runtime.Randomness;
import io.gramme.node.base.runtime.SeededRandomness;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/** Operators who repair and drain nodes at any time. */
final class Maintenance {
    private static final int MAX_COMMANDS = 3;
    private static final int MAX_DRAINED_MILLIS = 8_000;
    private static final Duration REPAIR_TIMEOUT = Duration.ofMinutes(3);

    private final RunContext run;
    private final List<RunningNode> drained = new ArrayList<>();
    private final List<Repair> repairs = new ArrayList<>();

    private record Repair(RunningNode node, Task task) {}

    Maintenance(RunContext run) {
        this.run = run;
    }

    /** A third of the seeds get these commands, and the least age and space for hints that a node allows. */
    static SwarmPlan maybeAddTo(SwarmPlan plan) {
        Randomness random = new SeededRandomness(plan.seed()).fork("maintenance");
        if (plan.steps().isEmpty() || random.nextInt(3) > 0) {
            return plan;
        }
        List<Step> steps = new ArrayList<>(plan.steps());
        int number = steps.stream().mapToInt(Step::number).max().orElse(0);
        for (int commands = 1 + random.nextInt(MAX_COMMANDS); commands > 0; commands--) {
            Step beside = plan.steps().get(random.nextInt(plan.steps().size()));
            Action action = plan.hasNoLocalFaults() || random.nextInt(2) == 0 ? Action.REPAIR : Action.DRAIN;
            steps.add(new Step(++number, beside.atNanos(), action, beside.machine(), random.nextLong()));
        }
        steps.sort(null);
        return plan.with(plan.shape().with("hints.maxAge", "1m").with("hints.maxBytes", "1MiB"))
                .with(steps);
    }

    void apply(Step step) {
        if (step.machine() >= run.cluster.machines().size()
                || !run.cluster.machine(step.machine()).isRunning()) {
            return;
        }
        RunningNode node = run.cluster.node(step.machine());
        if (step.action() == Action.REPAIR) {
            RingChangeFixture.repair(node.node(), task -> repairs.add(new Repair(node, task)));
        } else {
            drained.add(node);
            RingChangeFixture.drain(node.node());
            run.faults.unlessHealed(Duration.ofMillis(step.randomness().nextInt(MAX_DRAINED_MILLIS)), this::undrain);
        }
    }

    void undrain() {
        drained.forEach(node -> RingChangeFixture.undrain(node.node()));
        drained.clear();
    }

    /** A repair may fail while there are faults, but it must end. */
    void checkRepairsEnd() {
        run.enterPhase("waiting for the operators' repairs");
        for (Repair repair : repairs) {
            if (!run.cluster.runUntil(
                    REPAIR_TIMEOUT,
                    () -> repair.task.state().isFinished()
                            || !run.cluster.running().contains(repair.node))) {
                run.oracle.reportProblem("the repair on " + repair.node.machine() + " has not ended; it has done "
                        + repair.task.doneCount() + " of " + repair.task.total() + " exchanges");
                return;
            }
        }
    }
}
