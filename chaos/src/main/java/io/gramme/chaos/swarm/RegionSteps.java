package io.gramme.chaos.swarm;

import io.gramme.chaos.cluster.Geography;
import io.gramme.node.base.runtime.Randomness;
import io.gramme.node.base.runtime.SeededRandomness;
import io.gramme.node.store.document.PatchReceipts;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/** Adds the faults and changes of regions to a plan. */
final class RegionSteps {
    private static final long MILLI = 1_000_000;

    /** The longest that any other fault lasts. */
    private static final long FAULT_NANOS = 20_000 * MILLI;

    /** Longer than a receipt is kept, and than a leaving member may be dead. */
    private static final long LONG_CUT_NANOS = (PatchReceipts.KEEP_MILLIS + 14_000) * MILLI;

    private static final long VERY_LONG_CUT_NANOS = Duration.ofMinutes(70).toNanos();
    private static final int LONG_CUT_EVERY = 12;
    private static final int VERY_LONG_CUT_EVERY = 1_500;

    private static final List<Action> CUTS =
            List.of(Action.REGION_CUT, Action.REGION_CUT, Action.REGION_ONE_WAY_CUT, Action.REGION_PAIR_CUT);

    private final SwarmPlan plan;
    private final RegionLayout layout;
    private final Geography geography;
    private final Randomness random;
    private final List<Step> steps;
    private final long endNanos;
    private int number;

    private RegionSteps(SwarmPlan plan, RegionLayout layout) {
        this.plan = plan;
        this.layout = layout;
        this.geography = plan.shape().geography();
        this.random = new SeededRandomness(plan.seed()).fork("region steps");
        this.steps = new ArrayList<>(plan.steps());
        this.endNanos = steps.stream()
                .filter(step -> !step.action().isFault())
                .mapToLong(Step::atNanos)
                .max()
                .orElse(0);
        this.number = steps.stream().mapToInt(Step::number).max().orElse(0) + 1;
    }

    static SwarmPlan add(SwarmPlan plan, RegionLayout layout) {
        return layout.weather() == RegionLayout.Weather.FAULTLESS
                ? plan.withoutFaults()
                : new RegionSteps(plan, layout).generate();
    }

    private SwarmPlan generate() {
        if (layout.weather() == RegionLayout.Weather.SPARES_A_REGION) {
            spare(geography.regionOf(anyMember()));
        }
        long settled = layout.added().isEmpty() ? 0 : addRegion();
        for (int i = layout.changesReplicas() ? 1 + random.nextInt(2) : 0; i > 0; i--) {
            add(anyTime(), Action.REPLICAS_CHANGE, anyMember());
        }
        if (layout.changesReplicas() && layout.weather() == RegionLayout.Weather.ALL_FAULTS) {
            addCancelledChange();
        }
        Action ending = layout.ending();
        if (layout.hasSeveral() && ending != Action.REGION_RESTORE && random.nextInt(4) == 0) {
            for (int i = 1 + random.nextInt(2); i > 0; i--) {
                add(anyTime(), Action.HOME_CHANGE, anyMember());
            }
        }
        if (ending != null) {
            end(ending, Math.max(settled, anyTime()));
        }
        if (layout.hasSeveral()) {
            addLinkFaults();
        }
        steps.sort(null);
        return plan.with(steps);
    }

    /** Stops a member while N changes, so that only some partitions have switched when the operator gives up. */
    private void addCancelledChange() {
        int machine = Math.min(anyMember(), anyMember()); // the first regions are the largest
        long at = random.nextInt(4) == 0
                ? anyTime()
                : steps.stream().mapToLong(Step::atNanos).max().orElse(0) + 3_000 * MILLI;
        add(at, Action.REPLICAS_CHANGE, machine);
        add(at + random.nextInt(300) * MILLI, Action.CLEAN_STOP, machine);
        add(at + (6_000 + random.nextInt(6_000)) * MILLI, Action.REPLICAS_CANCELLATION, machine);
        add(at + 14_000 * MILLI, Action.START, machine);
    }

    /** Removes the faults within one region. Its machines are still upgraded. */
    private void spare(String region) {
        steps.removeIf(step -> {
            Action action = step.action();
            return action.isLocalFault()
                    && !action.endsFault()
                    && action != Action.NEW_RELEASE
                    && (action.isEverywhere()
                            || geography.regionOf(step.machine()).equals(region));
        });
    }

    /** Sends a third of the later requests to the new region. Returns a time at which it may be serving. */
    private long addRegion() {
        int first = layout.founded().size();
        long at = anyTime() / 3;
        steps.replaceAll(step -> step.atNanos() > at && !step.action().isFault() && random.nextInt(3) == 0
                ? new Step(
                        step.number(),
                        step.atNanos(),
                        step.action(),
                        first + random.nextInt(layout.added().size()),
                        step.draw())
                : step);
        add(at, Action.REGION_ADDITION, first);
        // The requests of a short plan would all precede the opening of the region.
        long pause = (2_000 + random.nextInt(6_000)) * MILLI;
        insertGap(at, pause);
        return at + pause + random.nextInt(8_000) * MILLI;
    }

    private void end(Action ending, long at) {
        if (ending == Action.REGION_RESTORE) {
            int machine = random.nextInt(layout.founded().size());
            add((long) (random.nextDouble() * at), Action.REGION_BACKUP, machine);
            add(at + random.nextInt(15_000) * MILLI, ending, machine);
        } else {
            add(at, ending, anyMachine());
        }
    }

    private void addLinkFaults() {
        for (int i = random.nextInt(4); i > 0; i--) {
            long at = anyTime();
            add(at, CUTS.get(random.nextInt(CUTS.size())), anyMachine());
            for (int clears = plan.data() == SwarmPlan.Data.PLAIN ? 0 : 2; clears > 0; clears--) {
                add(at + random.nextInt(200) * MILLI, Action.CLEAR, anyMachine());
            }
            add(at + (1 + random.nextInt(random.nextInt(3) == 0 ? 1_000 : 20_000)) * MILLI, Action.HEAL_REGION_CUTS, 0);
        }
        // The backlog of a thin link could outlive a short purge ledger.
        if (random.nextInt(4) == 0 && plan.longestDelay().toNanos() > FAULT_NANOS) {
            long at = anyTime();
            add(at, Action.THIN_LINKS, anyMachine());
            add(at + (1 + random.nextInt(20_000)) * MILLI, Action.WIDE_LINKS, 0);
        }
        // The scrub and interval fsyncs make a long run slow.
        boolean idles = !plan.rots() && !plan.isLazy();
        if (random.nextInt(VERY_LONG_CUT_EVERY) == 0 && idles) {
            addLongCut(VERY_LONG_CUT_NANOS);
        } else if (random.nextInt(LONG_CUT_EVERY) == 0 && !plan.rots()) {
            addLongCut(LONG_CUT_NANOS);
        }
    }

    /** Cuts a region off. The clients continue for a while, pause for the gap, and continue before the cut heals. */
    private void addLongCut(long gapNanos) {
        long from = anyTime() / 2;
        long pause = from + anyTime() / 4;
        long to = pause + anyTime() / 4 + MILLI;
        steps.removeIf(
                step -> step.action() == Action.HEAL_REGION_CUTS && step.atNanos() >= from && step.atNanos() <= to);
        add(from, CUTS.get(random.nextInt(CUTS.size())), anyMachine());
        add(to, Action.HEAL_REGION_CUTS, 0);
        insertGap(pause, gapNanos);
    }

    /** Delays all later steps. The faults other than cuts still end in time. */
    private void insertGap(long at, long gapNanos) {
        List<Step> ends = steps.stream()
                .filter(step -> step.action().endsFault() && step.atNanos() > at && step.atNanos() <= at + FAULT_NANOS)
                .toList();
        steps.replaceAll(step -> step.atNanos() > at
                ? new Step(step.number(), step.atNanos() + gapNanos, step.action(), step.machine(), step.draw())
                : step);
        ends.forEach(step -> steps.add(new Step(number++, step.atNanos(), step.action(), step.machine(), step.draw())));
    }

    private long anyTime() {
        return (long) (random.nextDouble() * endNanos);
    }

    private int anyMember() {
        return random.nextInt(layout.founded().size());
    }

    private int anyMachine() {
        return random.nextInt(layout.founded().size() + layout.added().size());
    }

    private void add(long at, Action action, int machine) {
        steps.add(new Step(number++, at, action, machine, random.nextLong()));
    }
}
