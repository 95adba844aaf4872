package io.gramme.chaos.swarm;

import io.gramme.chaos.cluster.Cluster;
import io.gramme.chaos.reach.CoverageEvent;
import io.gramme.node.base.runtime.Randomness;
import io.gramme.node.base.runtime.SeededRandomness;
import io.gramme.ring.Ring;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/**
 * Lets a spare replace the machine that may lose its disk, amid the other faults. The offer lasts only while that
 * machine's member is down, because the oracles allow for the loss of no other member's data.
 */
final class Spares {
    private static final String SETTING = "node.replaceAfter";
    private static final String DELAY = "3s";

    /** Shorter than the minute after which a dead member that an operator has removed leaves the ring. */
    private static final int MAX_OFFER_SECONDS = 45;

    private final RunContext run;
    private final Cluster cluster;
    private final int victim;

    /** The machine whose node offers to replace a member, or -1. */
    private int offering = -1;

    Spares(RunContext run) {
        this.run = run;
        this.cluster = run.cluster;
        this.victim = run.plan.diskFaultMachine();
    }

    /** A clone would take the spare's machine, and with a second dead member a brake would always hold. */
    static SwarmPlan maybeAddTo(SwarmPlan plan) {
        Randomness random = new SeededRandomness(plan.seed()).fork("spares");
        if (plan.diskFaultMachine() < 0
                || plan.deadMachine() >= 0
                || plan.has(Action.CLONED_DISK)
                || !plan.survivingRegions().contains(plan.shape().topology().regionOf(plan.diskFaultMachine()))) {
            return plan;
        }
        List<Step> steps = new ArrayList<>(plan.steps());
        int number = steps.stream().mapToInt(Step::number).max().orElse(0) + 1;
        long startNanos = steps.get(random.nextInt(1 + steps.size() / 3)).atNanos();
        long endNanos = startNanos
                + Duration.ofSeconds(5 + random.nextInt(MAX_OFFER_SECONDS - 5)).toNanos();
        steps.add(new Step(number, startNanos, Action.SPARE_OFFERED, plan.diskFaultMachine(), random.nextLong()));
        steps.add(new Step(number + 1, endNanos, Action.SPARE_WITHDRAWN, plan.diskFaultMachine(), random.nextLong()));
        steps.sort(null);
        return plan.with(steps);
    }

    void offer(Randomness random) {
        Ring ring = cluster.newestRing();
        String name = cluster.machine(victim).name();
        if (ring == null
                || run.faults.isSwitchedOff(victim)
                || ring.members()
                        .byName(name)
                        .filter(member -> member.isActive()
                                && run.faults.disks().machineOf(member).equals(name))
                        .isEmpty()) {
            return;
        }
        int spare = cluster.machines().size() - 1;
        offering = random.nextInt(2) == 0 || cluster.machine(spare).startCount() > 0 ? victim : spare;
        cluster.configure(offering, SETTING, DELAY);
        run.faults.switchOff(victim);
        if (offering == victim) {
            run.faults.disks().loseDisk(victim);
            run.faults.switchOn(victim);
        } else {
            cluster.upgrade(spare);
            run.faults.start(spare);
        }
    }

    void withdraw() {
        if (offering < 0) {
            return;
        }
        if (cluster.running().stream()
                .flatMap(node -> node.node().events().eventsAfter(0).stream())
                .anyMatch(event -> event.text().startsWith("committed an automatic plan"))) {
            run.coverage.count(CoverageEvent.SPARE_TOOK_OVER);
        }
        cluster.configure(offering, SETTING, "off");
        if (cluster.machine(offering).isRunning() && !run.operators.isInRing(offering)) {
            run.faults.switchOff(offering);
            run.faults.switchOn(offering);
        }
        if (offering != victim) {
            run.faults.switchOn(victim);
        }
        offering = -1;
    }
}
