package io.gramme.chaos.swarm;

import io.gramme.chaos.cluster.ClusterShape;
import io.gramme.chaos.cluster.Geography;
import io.gramme.chaos.cluster.RetentionPeriods;
import io.gramme.node.base.runtime.Randomness;
import io.gramme.node.base.runtime.SeededRandomness;
import io.gramme.ring.FeatureLevel;
import java.time.Duration;
import java.util.List;
import java.util.stream.IntStream;

/**
 * The plan generated from a seed: the cluster, the keys, and the steps in time order.
 *
 * @param victim the only machine whose disk may lose data, or -1; two could lose acknowledged writes
 * @param crippled a machine that stays dead when the others heal, or -1
 * @param spares the number of machines with empty disks in addition to the initial members
 * @param keys the number of keys per bucket
 * @param data the kinds of key that the clients use
 * @param streams whether half of the clients use client streams
 * @param losesNodes whether the run ends with the permanent loss of nodes and a recovery
 */
public record SwarmPlan(
        long seed,
        ClusterShape shape,
        int victim,
        int crippled,
        int spares,
        int keys,
        int valueBytes,
        Data data,
        List<Step> steps,
        boolean streams,
        boolean losesNodes) {
    private static final Duration LONGEST_DELAY = Duration.ofMinutes(10);
    private static final Duration SHORT_DELAY = Duration.ofSeconds(3);
    /** A purge ledger retention that exceeds the longest message delay. */
    static final Duration LONG_MEMORY = Duration.ofHours(1);
    /** A purge ledger retention that exceeds a short delay, a pause and a slow link combined. */
    static final Duration SHORT_MEMORY = Duration.ofSeconds(15);

    /** The kinds of key in a run. */
    public enum Data {
        /** A few plain keys. */
        PLAIN,
        /** Also collections, which the clients walk and clear. */
        COLLECTIONS,
        /** Also so many plain keys, and so small a background budget, that filling the name index takes seconds. */
        CROWDED
    }

    public SwarmPlan {
        steps = List.copyOf(steps);
    }

    /** Generates a plan with the given number of client operations, interleaved with faults. */
    public static SwarmPlan draw(long seed, int operations) {
        return draw(seed, operations, Bias.NONE);
    }

    /** Generates a plan that favours one feature. A plan with regions has two fifths of the operations. */
    public static SwarmPlan draw(long seed, int operations, Bias bias) {
        Randomness random = new SeededRandomness(seed).fork("features");
        Bias workload = bias.drawWorkload(random.fork("workload"));
        RegionLayout layout = bias.drawRegions(random.fork("regions")) ? RegionLayout.draw(seed) : null;
        int scaled = layout == null ? operations : (2 * operations + 4) / 5;
        SwarmPlan plan = new PlanGenerator(seed, scaled, workload, layout).plan();
        plan = workload == Bias.STRONG ? StrongSteps.mostly(plan) : StrongSteps.maybeAddTo(plan);
        plan = layout == null ? plan : RegionSteps.add(plan, layout);
        plan = workload == Bias.DOCUMENTS ? DocumentSteps.mostly(plan) : DocumentSteps.maybeAddTo(plan);
        if (plan.allowsConsumers()) {
            plan = workload == Bias.FEED ? FeedSteps.always(plan) : FeedSteps.maybeAddTo(plan);
        }
        plan = SettingSteps.maybeAddTo(plan);
        return bias.drawStreams(random.fork("streams")) ? plan.overStreams() : plan;
    }

    /** Consumers need a region that lasts, and their oracle is too slow for a cut of an hour. */
    private boolean allowsConsumers() {
        return !lastingRegions().isEmpty() && steps.stream().allMatch(step -> step.atNanos() < LONG_MEMORY.toNanos());
    }

    /**
     * Generates a long run of five machines: three requests a minute, and a fault every five or six minutes that may
     * last equally long.
     */
    public static SwarmPlan drawLong(long seed, int hours) {
        return PlanGenerator.ofHours(seed, hours).plan();
    }

    /** Returns a copy with other steps. */
    public SwarmPlan with(List<Step> fewer) {
        return new SwarmPlan(seed, shape, victim, crippled, spares, keys, valueBytes, data, fewer, streams, losesNodes);
    }

    /** Returns a copy with another cluster. */
    SwarmPlan with(ClusterShape other) {
        return new SwarmPlan(seed, other, victim, crippled, spares, keys, valueBytes, data, steps, streams, losesNodes);
    }

    /** Returns a copy with only the clients' steps, on the newest release. */
    SwarmPlan withoutFaults() {
        List<Step> faultless = steps.stream().filter(step -> !disturbs(step)).toList();
        ClusterShape upgraded = shape.withLevel(FeatureLevel.NEWEST);
        return new SwarmPlan(seed, upgraded, -1, -1, spares, keys, valueBytes, data, faultless, streams, false);
    }

    /** Whether the run has no faults, ring changes or upgrades. */
    boolean isFaultless() {
        return crippled < 0
                && shape.speaks() == FeatureLevel.NEWEST
                && steps.stream().noneMatch(SwarmPlan::disturbs);
    }

    private static boolean disturbs(Step step) {
        return step.action().isFault() && step.action() != Action.ENABLE_STRONG;
    }

    /** Returns a copy in which half of the clients use client streams. */
    public SwarmPlan overStreams() {
        return new SwarmPlan(seed, shape, victim, crippled, spares, keys, valueBytes, data, steps, true, losesNodes);
    }

    /** Returns a copy that ends with the permanent loss of nodes. */
    public SwarmPlan losingNodes() {
        return new SwarmPlan(seed, shape, victim, crippled, spares, keys, valueBytes, data, steps, streams, true);
    }

    /** Describes the plan, excluding its steps. */
    String summary() {
        return shape + ", " + data + ", " + spares + " spare, disk faults on " + name(victim) + ", stays dead: "
                + name(crippled);
    }

    private static String name(int machine) {
        return machine < 0 ? "none" : "n" + (machine + 1);
    }

    /** Whether tombstones are purged within the run. */
    boolean purges() {
        RetentionPeriods ages = shape.ages();
        return ages != null && ages.purges();
    }

    /** Whether entries of the purge ledger expire within the run. */
    boolean forgetsPurges() {
        RetentionPeriods ages = shape.ages();
        return ages != null && ages.ledgerKeep().compareTo(LONG_MEMORY) < 0;
    }

    /** Whether the run ends with a {@link RestorePhase}, which matters most once purges are forgotten. */
    boolean restoresSeveral() {
        int draw = new SeededRandomness(seed).fork("restore phase").nextInt(8);
        return purges() && !losesNodes && draw < (forgetsPurges() ? 4 : 1);
    }

    /** Whether applications use the SDK beside the other clients. Their oracles allow for no loss of acknowledged data. */
    boolean usesSdk() {
        boolean keepsData = !losesData()
                && !isLazy()
                && crippled < 0
                && steps.stream()
                        .noneMatch(
                                step -> step.action() == Action.REGION_LOSS || step.action() == Action.REGION_REMOVAL);
        return keepsData && new SeededRandomness(seed).fork("sdk").nextInt(5) < 2;
    }

    /** Whether the plan includes bit rot. */
    boolean rots() {
        return steps.stream().anyMatch(step -> step.action() == Action.BIT_FLIP);
    }

    /** Whether an operator changes the replica sets. */
    boolean changesRing() {
        return steps.stream().anyMatch(step -> step.action().changesRing());
    }

    /** Whether the plan has no clock steps. */
    boolean clocksAgree() {
        return steps.stream().noneMatch(step -> step.action() == Action.CLOCK_STEP);
    }

    /** The time of the first clock step, or {@link Long#MAX_VALUE}. */
    long firstClockStepNanos() {
        return steps.stream()
                .filter(step -> step.action() == Action.CLOCK_STEP)
                .mapToLong(Step::atNanos)
                .min()
                .orElse(Long.MAX_VALUE);
    }

    /** Whether the operators enable strong keys, at the latest after healing. */
    boolean hasStrongKeys() {
        return steps.stream().anyMatch(step -> step.action() == Action.ENABLE_STRONG);
    }

    /** Whether every machine is always reachable from its own region. */
    boolean isUndisturbed() {
        return steps.stream().map(Step::action).noneMatch(Action::isLocalFault);
    }

    /** Whether a disk may lose data that it has synced. */
    boolean losesData() {
        return victim >= 0 || steps.stream().anyMatch(step -> step.action() == Action.REGION_RESTORE);
    }

    /** The initial regions that are never removed, lost or restored. */
    List<String> lastingRegions() {
        Geography geography = shape.geography();
        List<String> ending = steps.stream()
                .filter(step -> switch (step.action()) {
                    case REGION_REMOVAL, REGION_LOSS, REGION_RESTORE -> true;
                    default -> false;
                })
                .map(step -> geography.regionOf(step.machine()))
                .toList();
        return IntStream.range(0, shape.nodes())
                .mapToObj(geography::regionOf)
                .distinct()
                .filter(region -> !ending.contains(region))
                .toList();
    }

    /** Whether a write may be acknowledged before it is fsynced. */
    boolean isLazy() {
        return "interval".equals(shape.flags().get("storage.sync"));
    }

    /** The maximum message delay, which is shorter than the purge ledger's retention. */
    Duration longestDelay() {
        return forgetsPurges() ? SHORT_DELAY : LONGEST_DELAY;
    }

    /** The number of client operations on single plain keys and items. */
    public long operations() {
        return steps.stream().filter(step -> step.action().isOnPlainKey()).count();
    }
}
