package io.gramme.chaos.swarm;

import io.gramme.chaos.cluster.RegionTopology;
import io.gramme.node.base.runtime.Randomness;
import io.gramme.node.base.runtime.SeededRandomness;
import io.gramme.node.store.document.PatchReceipts;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/** Adds the faults and changes of regions to a plan. */
final class RegionSteps {
    private static final long NANOS_PER_MILLI = 1_000_000;

    /** The longest that any other fault lasts. */
    private static final long MAX_FAULT_NANOS = 20_000 * NANOS_PER_MILLI;

    /** Longer than a receipt is kept, and than a leaving member may be dead. */
    private static final long LONG_CUT_NANOS = (PatchReceipts.RETENTION_MILLIS + 14_000) * NANOS_PER_MILLI;

    private static final long VERY_LONG_CUT_NANOS = Duration.ofMinutes(70).toNanos();
    private static final int PLANS_PER_LONG_CUT = 12;
    private static final int PLANS_PER_VERY_LONG_CUT = 1_500;

    private static final List<Action> CUTS =
            List.of(Action.REGION_CUT, Action.REGION_CUT, Action.REGION_ONE_WAY_CUT, Action.REGION_PAIR_CUT);

    private final SwarmPlan plan;
    private final RegionLayout layout;
    private final RegionTopology topology;
    private final Randomness random;
    private final List<Step> steps;
    private final long endNanos;
    private int nextNumber;

    private RegionSteps(SwarmPlan plan, RegionLayout layout) {
        this.plan = plan;
        this.layout = layout;
        this.topology = plan.shape().topology();
        this.random = new SeededRandomness(plan.seed()).fork("region steps");
        this.steps = new ArrayList<>(plan.steps());
        this.endNanos = steps.stream()
                .filter(step -> !step.action().isFault())
                .mapToLong(Step::atNanos)
                .max()
                .orElse(0);
        this.nextNumber = steps.stream().mapToInt(Step::number).max().orElse(0) + 1;
    }

    static SwarmPlan add(SwarmPlan plan, RegionLayout layout) {
        return layout.faultScope() == RegionLayout.FaultScope.FAULTLESS
                ? plan.withoutFaults()
                : new RegionSteps(plan, layout).generate();
    }

    private SwarmPlan generate() {
        if (layout.faultScope() == RegionLayout.FaultScope.ALL_BUT_ONE_REGION) {
            removeFaultsIn(topology.regionOf(randomMember()));
        }
        long servingNanos = layout.addedRegions().isEmpty() ? 0 : addRegion();
        for (int i = layout.changesReplicas() ? 1 + random.nextInt(2) : 0; i > 0; i--) {
            add(randomTime(), Action.REPLICAS_CHANGE, randomMember());
        }
        if (layout.changesReplicas() && layout.faultScope() == RegionLayout.FaultScope.ALL_FAULTS) {
            addCancelledChange();
        }
        Action finalAction = layout.finalAction();
        if (layout.isMultiRegion() && finalAction != Action.REGION_RESTORE && random.nextInt(4) == 0) {
            for (int i = 1 + random.nextInt(2); i > 0; i--) {
                add(randomTime(), Action.HOME_CHANGE, randomMember());
            }
        }
        if (finalAction != null) {
            addFinalAction(finalAction, Math.max(servingNanos, randomTime()));
        }
        if (layout.isMultiRegion()) {
            addLinkFaults();
        }
        steps.sort(null);
        return plan.with(steps);
    }

    /** Stops a member while N changes, so that only some partitions have switched when the operator gives up. */
    @SuppressWarnings("DistinctVarargsChecker") // each call draws another member
    private void addCancelledChange() {
        int machine = Math.min(randomMember(), randomMember()); // the first regions are the largest
        long atNanos = random.nextInt(4) == 0
                ? randomTime()
                : steps.stream().mapToLong(Step::atNanos).max().orElse(0) + 3_000 * NANOS_PER_MILLI;
        add(atNanos, Action.REPLICAS_CHANGE, machine);
        add(atNanos + random.nextInt(300) * NANOS_PER_MILLI, Action.CLEAN_STOP, machine);
        add(atNanos + (6_000 + random.nextInt(6_000)) * NANOS_PER_MILLI, Action.REPLICAS_CANCELLATION, machine);
        add(atNanos + 14_000 * NANOS_PER_MILLI, Action.START, machine);
    }

    /** Removes the faults within one region. Its machines are still upgraded. */
    private void removeFaultsIn(String region) {
        steps.removeIf(step -> {
            Action action = step.action();
            return action.isLocalFault()
                    && !action.endsFault()
                    && action != Action.NEW_RELEASE
                    && (action.affectsAllRegions()
                            || topology.regionOf(step.machine()).equals(region));
        });
    }

    /** Sends a third of the later requests to the new region. Returns a time at which it may be serving. */
    private long addRegion() {
        int firstAdded = layout.initialRegions().size();
        long atNanos = randomTime() / 3;
        steps.replaceAll(step -> step.atNanos() > atNanos && !step.action().isFault() && random.nextInt(3) == 0
                ? new Step(
                        step.number(),
                        step.atNanos(),
                        step.action(),
                        firstAdded + random.nextInt(layout.addedRegions().size()),
                        step.seed())
                : step);
        add(atNanos, Action.REGION_ADDITION, firstAdded);
        // The requests of a short plan would all precede the opening of the region.
        long pauseNanos = (2_000 + random.nextInt(6_000)) * NANOS_PER_MILLI;
        insertGap(atNanos, pauseNanos);
        return atNanos + pauseNanos + random.nextInt(8_000) * NANOS_PER_MILLI;
    }

    private void addFinalAction(Action finalAction, long atNanos) {
        if (finalAction == Action.REGION_RESTORE) {
            int machine = random.nextInt(layout.initialRegions().size());
            add((long) (random.nextDouble() * atNanos), Action.REGION_BACKUP, machine);
            add(atNanos + random.nextInt(15_000) * NANOS_PER_MILLI, finalAction, machine);
        } else {
            add(atNanos, finalAction, randomMachine());
        }
    }

    private void addLinkFaults() {
        for (int i = random.nextInt(4); i > 0; i--) {
            long atNanos = randomTime();
            add(atNanos, CUTS.get(random.nextInt(CUTS.size())), randomMachine());
            for (int clears = plan.keyMix() == SwarmPlan.KeyMix.PLAIN ? 0 : 2; clears > 0; clears--) {
                add(atNanos + random.nextInt(200) * NANOS_PER_MILLI, Action.CLEAR, randomMachine());
            }
            add(
                    atNanos + (1 + random.nextInt(random.nextInt(3) == 0 ? 1_000 : 20_000)) * NANOS_PER_MILLI,
                    Action.HEAL_REGION_CUTS,
                    0);
        }
        // The backlog of a throttled link could outlive a short purge ledger.
        if (random.nextInt(4) == 0 && plan.maxDelay().toNanos() > MAX_FAULT_NANOS) {
            long atNanos = randomTime();
            add(atNanos, Action.THIN_LINKS, randomMachine());
            add(atNanos + (1 + random.nextInt(20_000)) * NANOS_PER_MILLI, Action.WIDE_LINKS, 0);
        }
        // The scrub and interval fsyncs make a long run slow.
        boolean idlesCheaply = !plan.hasBitRot() && !plan.usesIntervalSync();
        if (random.nextInt(PLANS_PER_VERY_LONG_CUT) == 0 && idlesCheaply) {
            addLongCut(VERY_LONG_CUT_NANOS);
        } else if (random.nextInt(PLANS_PER_LONG_CUT) == 0 && !plan.hasBitRot()) {
            addLongCut(LONG_CUT_NANOS);
        }
    }

    /** Cuts a region off. The clients continue for a while, pause for the gap, and continue before the cut heals. */
    private void addLongCut(long gapNanos) {
        long fromNanos = randomTime() / 2;
        long gapStartNanos = fromNanos + randomTime() / 4;
        long toNanos = gapStartNanos + randomTime() / 4 + NANOS_PER_MILLI;
        steps.removeIf(step ->
                step.action() == Action.HEAL_REGION_CUTS && step.atNanos() >= fromNanos && step.atNanos() <= toNanos);
        add(fromNanos, CUTS.get(random.nextInt(CUTS.size())), randomMachine());
        add(toNanos, Action.HEAL_REGION_CUTS, 0);
        insertGap(gapStartNanos, gapNanos);
    }

    /** Delays all later steps. The faults other than cuts still end in time. */
    private void insertGap(long atNanos, long gapNanos) {
        List<Step> faultEnds = steps.stream()
                .filter(step -> step.action().endsFault()
                        && step.atNanos() > atNanos
                        && step.atNanos() <= atNanos + MAX_FAULT_NANOS)
                .toList();
        steps.replaceAll(step -> step.atNanos() > atNanos
                ? new Step(step.number(), step.atNanos() + gapNanos, step.action(), step.machine(), step.seed())
                : step);
        faultEnds.forEach(
                step -> steps.add(new Step(nextNumber++, step.atNanos(), step.action(), step.machine(), step.seed())));
    }

    private long randomTime() {
        return (long) (random.nextDouble() * endNanos);
    }

    private int randomMember() {
        return random.nextInt(layout.initialRegions().size());
    }

    private int randomMachine() {
        return random.nextInt(
                layout.initialRegions().size() + layout.addedRegions().size());
    }

    private void add(long atNanos, Action action, int machine) {
        steps.add(new Step(nextNumber++, atNanos, action, machine, random.nextLong()));
    }
}
