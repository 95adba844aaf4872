package io.gramme.chaos.swarm;

import io.gramme.chaos.cluster.RegionTopology;
import io.gramme.node.base.runtime.Randomness;
import io.gramme.node.base.runtime.SeededRandomness;
import io.gramme.ring.Region;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The regions of a plan, and what happens to them. The other steps are generated to fit it.
 *
 * @param initialRegions the region of each initial member
 * @param addedRegions the region of each machine that an operator adds with a new region; empty if there is none
 * @param finalAction the action that removes, destroys or restores a region, or {@code null}
 * @param changesReplicas whether operators change the N of regions
 */
record RegionLayout(
        List<String> initialRegions,
        List<String> addedRegions,
        @Nullable Action finalAction,
        boolean changesReplicas,
        FaultScope faultScope) {

    /** The initial members of each region. The first region is the home region. Small regions keep a run cheap. */
    private static final int[][] REGION_SIZES = {
        {3},
        {4},
        {3, 3},
        {3, 3},
        {3, 3},
        {3, 2},
        {3, 1},
        {4, 3},
        {3, 4},
        {3, 2, 1},
        {3, 3, 1},
        {3, 2, 2},
        {3, 1, 1},
        {3, 1, 1, 1},
        {3, 1, 1, 1, 1}
    };

    private static final List<String> NAMES = List.of("ap", "eu", "sa", "us", "za");
    private static final int MAX_REGIONS = 5;
    private static final int QUORUM_NODES = 3;

    /** The faults of a run. The fewer there are, the more guarantees can be checked. */
    enum FaultScope {
        /** No faults and no ring changes. */
        FAULTLESS,
        /** Only the links between regions fail. */
        BETWEEN_REGIONS,
        /** All faults, but none within one of the regions. */
        ALL_BUT_ONE_REGION,
        ALL_FAULTS
    }

    static RegionLayout generate(long seed) {
        Randomness random = new SeededRandomness(seed).fork("regions");
        int choice = random.nextInt(20);
        FaultScope faultScope = choice < 1
                ? FaultScope.FAULTLESS
                : choice < 6
                        ? FaultScope.BETWEEN_REGIONS
                        : choice < 10 ? FaultScope.ALL_BUT_ONE_REGION : FaultScope.ALL_FAULTS;
        int[] sizes = REGION_SIZES[random.nextInt(REGION_SIZES.length)];
        List<String> initialRegions = new ArrayList<>();
        for (int i = 0; i < sizes.length; i++) {
            initialRegions.addAll(
                    Collections.nCopies(sizes[i], sizes.length == 1 ? Region.DEFAULT_NAME : NAMES.get(i)));
        }
        if (faultScope == FaultScope.FAULTLESS) {
            return new RegionLayout(initialRegions, List.of(), null, false, faultScope);
        }
        boolean addsRegion = sizes.length < MAX_REGIONS && random.nextInt(8) < (sizes.length == 1 ? 6 : 1);
        List<String> addedRegions =
                Collections.nCopies(addsRegion ? 1 + random.nextInt(3) : 0, NAMES.get(MAX_REGIONS - 1));
        Action finalAction = switch (addsRegion || sizes.length > 1 ? random.nextInt(8) : -1) {
            case 0 -> Action.REGION_REMOVAL;
            case 1 -> Action.REGION_LOSS;
            case 2 -> sizes.length > 1 ? Action.REGION_RESTORE : Action.REGION_LOSS;
            default -> null;
        };
        return new RegionLayout(
                initialRegions,
                addedRegions,
                finalAction,
                random.nextInt(sizes.length == 1 || faultScope == FaultScope.ALL_FAULTS ? 2 : 5) == 0,
                faultScope);
    }

    boolean hasLocalFaults() {
        return faultScope == FaultScope.ALL_BUT_ONE_REGION || faultScope == FaultScope.ALL_FAULTS;
    }

    /** Whether the cluster is bootstrapped as by a release without regions. */
    boolean startsWithoutRegions() {
        return initialRegions.get(0).equals(Region.DEFAULT_NAME);
    }

    /** Whether there is ever more than one region. */
    boolean isMultiRegion() {
        return !startsWithoutRegions() || !addedRegions.isEmpty();
    }

    /** Whether a machine's disk may lose data: two others in its region must remain. */
    boolean mayLoseDisk(int machine) {
        return machine >= 0 && hasQuorumWithout(machine);
    }

    /** Whether a machine may stay dead. Changes of regions wait for every owner. */
    boolean mayStayDead(int machine) {
        return machine >= 0 && hasQuorumWithout(machine) && addedRegions.isEmpty() && finalAction == null;
    }

    private boolean hasQuorumWithout(int machine) {
        return Collections.frequency(initialRegions, initialRegions.get(machine)) >= QUORUM_NODES;
    }

    /**
     * Places the machines, and chooses round trips of 80 to 200 ms.
     *
     * @param spares the machines beyond the initial members, including those of the added region
     * @param victim the machine with disk faults, or -1; its clones and replacements must be in its region
     */
    RegionTopology topology(int spares, int victim, Randomness random) {
        List<String> machines = new ArrayList<>(initialRegions);
        machines.addAll(addedRegions);
        while (machines.size() < initialRegions.size() + spares) {
            machines.add(initialRegions.get(victim >= 0 ? victim : random.nextInt(initialRegions.size())));
        }
        return new RegionTopology(
                machines,
                Stream.generate(() -> 80 + random.nextInt(121))
                        .limit(RegionTopology.MAX_PAIRS)
                        .toList());
    }
}
