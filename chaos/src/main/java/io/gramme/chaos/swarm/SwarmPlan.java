package io.gramme.chaos.swarm;

import io.gramme.chaos.cluster.ClusterShape;
import io.gramme.chaos.cluster.RegionTopology;
import io.gramme.chaos.cluster.RetentionPeriods;
import io.gramme.node.base.runtime.Randomness;
import io.gramme.node.base.runtime.SeededRandomness;
import io.gramme.node.store.document.PatchReceipts;
import io.gramme.node.store.storage.Header;
import io.gramme.ring.FeatureLevel;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.stream.IntStream;

/**
 * The plan generated from a seed: the cluster, the keys, and the steps in time order.
 *
 * @param schedule selects one of the many interleavings of the same steps; 0 in a generated plan
 * @param diskFaultMachine the only machine whose disk may lose data, or -1; two could lose acknowledged writes
 * @param deadMachine a machine that stays dead when the others heal, or -1
 * @param spares the number of machines with empty disks in addition to the initial members
 * @param keys the number of keys per bucket
 * @param keyMix the kinds of key that the clients use
 * @param losesNodes whether the run ends with the permanent loss of nodes and a recovery
 */
public record SwarmPlan(
        long seed,
        long schedule,
        ClusterShape shape,
        int diskFaultMachine,
        int deadMachine,
        int spares,
        int keys,
        int valueBytes,
        KeyMix keyMix,
        List<Step> steps,
        boolean losesNodes) {
    private static final Duration LONG_DELAY = Duration.ofMinutes(10);
    private static final Duration SHORT_DELAY = Duration.ofSeconds(3);
    /** A purge ledger retention that exceeds the longest message delay. */
    static final Duration LONG_LEDGER_RETENTION = Duration.ofHours(1);
    /** A purge ledger retention that exceeds a short delay, a pause and a slow link combined. */
    static final Duration SHORT_LEDGER_RETENTION = Duration.ofSeconds(15);

    /** The kinds of key in a run. */
    public enum KeyMix {
        /** A few plain keys. */
        PLAIN,
        /** Also collections, which the clients scan and clear. */
        COLLECTIONS,
        /** Also so many plain keys, and so small a background budget, that filling the name index takes seconds. */
        CROWDED
    }

    public SwarmPlan {
        steps = List.copyOf(steps);
    }

    /** Generates a plan with the given number of client operations, interleaved with faults. */
    public static SwarmPlan generate(long seed, int operations) {
        return generate(seed, operations, Bias.NONE);
    }

    /** Generates a plan that favours one feature. A plan with regions has two fifths of the operations. */
    public static SwarmPlan generate(long seed, int operations, Bias bias) {
        Randomness random = new SeededRandomness(seed).fork("features");
        Bias workload = bias.chooseWorkload(random.fork("workload"));
        RegionLayout layout = bias.chooseMultiRegion(random.fork("regions")) ? RegionLayout.generate(seed) : null;
        int scaledOperations = layout == null ? operations : (2 * operations + 4) / 5;
        SwarmPlan plan = new PlanGenerator(seed, scaledOperations, workload, layout).generate();
        plan = workload == Bias.STRONG ? StrongSteps.withMostlyStrongKeys(plan) : StrongSteps.maybeAddTo(plan, bias);
        plan = layout == null ? plan : RegionSteps.add(plan, layout);
        plan = workload == Bias.DOCUMENTS ? DocumentSteps.withMostlyDocuments(plan) : DocumentSteps.maybeAddTo(plan);
        if (plan.allowsConsumers()) {
            plan = workload == Bias.FEED ? FeedSteps.addTo(plan) : FeedSteps.maybeAddTo(plan);
        }
        plan = SettingSteps.maybeAddTo(plan);
        plan = plan.isShort() ? BackupSteps.maybeAddTo(plan) : plan;
        plan = PackedLogs.maybeAddTo(Spares.maybeAddTo(LimitSteps.maybeAddTo(IndexSteps.maybeAddTo(plan))));
        plan = TenantSteps.maybeAddTo(HttpSteps.maybeAddTo(plan));
        plan = Maintenance.maybeAddTo(TinySizes.maybeAddTo(EventFaultSteps.maybeAddTo(plan)));
        plan = EverydaySteps.maybeConvert(plan, bias);
        return plan.allowsConsumers() ? FeedSteps.addIfFaultless(plan) : plan;
    }

    /** Consumers need a region that survives. */
    private boolean allowsConsumers() {
        return !survivingRegions().isEmpty() && isShort();
    }

    /** The oracles of feeds and backups are too slow for a cut of an hour. */
    private boolean isShort() {
        return steps.stream().allMatch(step -> step.atNanos() < LONG_LEDGER_RETENTION.toNanos());
    }

    /**
     * Generates a long run of five machines: three requests a minute, and a fault every five or six minutes that may
     * last equally long.
     */
    public static SwarmPlan generateLong(long seed, int hours) {
        return PlanGenerator.ofHours(seed, hours).generate();
    }

    /** Returns a copy with other steps. */
    public SwarmPlan with(List<Step> newSteps) {
        return new SwarmPlan(
                seed,
                schedule,
                shape,
                diskFaultMachine,
                deadMachine,
                spares,
                keys,
                valueBytes,
                keyMix,
                newSteps,
                losesNodes);
    }

    /** Returns the plan that the same seed has without these techniques. */
    SwarmPlan without(Set<Technique> techniques) {
        return with(steps.stream()
                .filter(step -> techniques.stream().noneMatch(each -> each.adds(step)))
                .toList());
    }

    /** Returns a copy that runs the same steps under another schedule. */
    public SwarmPlan withSchedule(long other) {
        return new SwarmPlan(
                seed, other, shape, diskFaultMachine, deadMachine, spares, keys, valueBytes, keyMix, steps, losesNodes);
    }

    /** Returns a copy with another cluster. */
    SwarmPlan with(ClusterShape newShape) {
        return new SwarmPlan(
                seed,
                schedule,
                newShape,
                diskFaultMachine,
                deadMachine,
                spares,
                keys,
                valueBytes,
                keyMix,
                steps,
                losesNodes);
    }

    /** Returns a copy with only the clients' steps, on the newest release. */
    SwarmPlan withoutFaults() {
        List<Step> faultless =
                steps.stream().filter(step -> !isDisruptive(step)).toList();
        ClusterShape upgraded = shape.withLevel(FeatureLevel.NEWEST);
        return new SwarmPlan(seed, schedule, upgraded, -1, -1, spares, keys, valueBytes, keyMix, faultless, false);
    }

    /** Whether the run has no faults, ring changes or upgrades. */
    boolean isFaultless() {
        return deadMachine < 0
                && shape.featureLevel() == FeatureLevel.NEWEST
                && steps.stream().noneMatch(SwarmPlan::isDisruptive);
    }

    /** Whether the run has default guarantees, and at most one everyday fault at a time. */
    boolean isEveryday() {
        return EverydaySteps.isEveryday(this);
    }

    /** Whether the run is an everyday run in which no cut leaves a quorum on each side. */
    boolean appliesRetriesOnce() {
        return isEveryday() && !(has(Action.PARTITION) && shape.nodes() > 3);
    }

    private static boolean isDisruptive(Step step) {
        return step.action().isFault() && step.action() != Action.ENABLE_STRONG;
    }

    /** Returns a copy that ends with the permanent loss of nodes. */
    public SwarmPlan withNodeLoss() {
        return new SwarmPlan(
                seed, schedule, shape, diskFaultMachine, deadMachine, spares, keys, valueBytes, keyMix, steps, true);
    }

    /** Describes the plan, excluding its steps. */
    String summary() {
        return shape + ", " + keyMix + ", " + spares + " spare, disk faults on " + machineName(diskFaultMachine)
                + ", stays dead: " + machineName(deadMachine);
    }

    private static String machineName(int machine) {
        return machine < 0 ? "none" : "n" + (machine + 1);
    }

    /** Whether tombstones are purged within the run. */
    boolean purges() {
        RetentionPeriods retention = shape.retention();
        return retention != null && retention.purges();
    }

    /** Whether a few actors make a version vector long enough to be trimmed. */
    boolean trims() {
        return TinySizes.of(this).applyAsInt(Header.MAX_UNTRIMMED_ENTRIES) < Header.MAX_UNTRIMMED_ENTRIES;
    }

    /** Whether a few patches evict the receipts of a document. */
    boolean hasFewReceipts() {
        return TinySizes.of(this).applyAsInt(PatchReceipts.MAX_RECEIPTS) < PatchReceipts.MAX_RECEIPTS;
    }

    /** Whether entries of the purge ledger expire within the run. */
    boolean hasShortLedger() {
        RetentionPeriods retention = shape.retention();
        return retention != null && retention.ledgerKeep().compareTo(LONG_LEDGER_RETENTION) < 0;
    }

    /** Whether the run ends with a {@link RestorePhase}, which matters most once purge ledger entries expire. */
    boolean hasRestorePhase() {
        int choice = new SeededRandomness(seed).fork("restore phase").nextInt(8);
        return purges() && !losesNodes && choice < (hasShortLedger() ? 4 : 1);
    }

    /**
     * Whether applications use the SDK beside the other clients. Their oracles allow for no loss of acknowledged data.
     * Every such plan with strong keys uses it, because only the SDK reaches watches and the queues of locks.
     */
    boolean usesSdk() {
        boolean keepsData = !losesData()
                && !usesIntervalSync()
                && deadMachine < 0
                && steps.stream()
                        .noneMatch(
                                step -> step.action() == Action.REGION_LOSS || step.action() == Action.REGION_REMOVAL);
        return keepsData
                && (hasStrongKeys() || new SeededRandomness(seed).fork("sdk").nextInt(5) < 2);
    }

    /** Whether the run has secondary indexes, and therefore JSON values. */
    boolean usesIndexes() {
        return steps.stream().anyMatch(step -> step.action().isIndexOperation());
    }

    /** Whether the limits on records, messages, queues and memory are scaled down. */
    boolean hasTightLimits() {
        return has(Action.WRITE_BURST);
    }

    boolean has(Action action) {
        return steps.stream().anyMatch(step -> step.action() == action);
    }

    /** Whether the plan includes bit rot. */
    boolean hasBitRot() {
        return has(Action.BIT_FLIP) || losesRemovals();
    }

    /** Whether a log loses the removals of purged keys. Only a short ledger leaves no other trace of a purge. */
    boolean losesRemovals() {
        RetentionPeriods retention = shape.retention();
        boolean forgetsPurges = retention != null && retention.ledgerKeep().equals(SHORT_LEDGER_RETENTION);
        return diskFaultMachine >= 0 && deadMachine < 0 && purges() && (forgetsPurges || seed % 3 == 0);
    }

    /** Whether an operator changes the replica sets. */
    boolean changesRing() {
        return steps.stream().anyMatch(step -> step.action().changesRing());
    }

    /** Whether the plan has no clock steps. */
    boolean clocksAgree() {
        return !has(Action.CLOCK_STEP);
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
        return has(Action.ENABLE_STRONG);
    }

    /** Whether every machine is always reachable from its own region. */
    boolean hasNoLocalFaults() {
        return steps.stream().map(Step::action).noneMatch(Action::isLocalFault);
    }

    /** Whether a disk may lose data that it has synced. */
    boolean losesData() {
        return diskFaultMachine >= 0 || has(Action.REGION_RESTORE);
    }

    /** The initial regions that are never removed, lost or restored. */
    List<String> survivingRegions() {
        RegionTopology topology = shape.topology();
        List<String> affected = steps.stream()
                .filter(step -> switch (step.action()) {
                    case REGION_REMOVAL, REGION_LOSS, REGION_RESTORE -> true;
                    default -> false;
                })
                .map(step -> topology.regionOf(step.machine()))
                .toList();
        return IntStream.range(0, shape.nodes())
                .mapToObj(topology::regionOf)
                .distinct()
                .filter(region -> !affected.contains(region))
                .toList();
    }

    /** Whether a write may be acknowledged before it is fsynced. */
    boolean usesIntervalSync() {
        return "interval".equals(shape.flags().get("storage.sync"));
    }

    /** The maximum message delay, which is shorter than the purge ledger's retention. */
    Duration maxDelay() {
        return hasShortLedger() ? SHORT_DELAY : LONG_DELAY;
    }

    /** The number of client operations on single plain keys and items. */
    public long operationCount() {
        return steps.stream()
                .filter(step -> step.action().isPlainKeyOperation())
                .count();
    }
}
