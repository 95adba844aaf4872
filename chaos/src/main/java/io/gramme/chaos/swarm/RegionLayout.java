package io.gramme.chaos.swarm;

import io.gramme.chaos.cluster.Geography;
import io.gramme.node.base.runtime.Randomness;
import io.gramme.node.base.runtime.SeededRandomness;
import io.gramme.ring.Region;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The regions of a plan, and what happens to them. The other steps are drawn to fit it.
 *
 * @param founded the region of each initial member
 * @param added the region of each machine that an operator adds with a new region; empty if there is none
 * @param ending the action that removes, destroys or restores a region, or {@code null}
 * @param changesReplicas whether operators change the N of regions
 */
record RegionLayout(
        List<String> founded, List<String> added, @Nullable Action ending, boolean changesReplicas, Weather weather) {

    /** The initial members of each region. The first region is the home region. Small regions keep a run cheap. */
    private static final int[][] SIZES = {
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
    enum Weather {
        /** No faults and no ring changes. */
        FAULTLESS,
        /** Only the links between regions fail. */
        BETWEEN_REGIONS,
        /** All faults, but none within one of the regions. */
        SPARES_A_REGION,
        ALL_FAULTS
    }

    static RegionLayout draw(long seed) {
        Randomness random = new SeededRandomness(seed).fork("regions");
        int draw = random.nextInt(20);
        Weather weather = draw < 1
                ? Weather.FAULTLESS
                : draw < 6 ? Weather.BETWEEN_REGIONS : draw < 10 ? Weather.SPARES_A_REGION : Weather.ALL_FAULTS;
        int[] sizes = SIZES[random.nextInt(SIZES.length)];
        List<String> founded = new ArrayList<>();
        for (int i = 0; i < sizes.length; i++) {
            founded.addAll(Collections.nCopies(sizes[i], sizes.length == 1 ? Region.DEFAULT_NAME : NAMES.get(i)));
        }
        if (weather == Weather.FAULTLESS) {
            return new RegionLayout(founded, List.of(), null, false, weather);
        }
        boolean adds = sizes.length < MAX_REGIONS && random.nextInt(8) < (sizes.length == 1 ? 6 : 1);
        List<String> added = Collections.nCopies(adds ? 1 + random.nextInt(3) : 0, NAMES.get(MAX_REGIONS - 1));
        Action ending = switch (adds || sizes.length > 1 ? random.nextInt(8) : -1) {
            case 0 -> Action.REGION_REMOVAL;
            case 1 -> Action.REGION_LOSS;
            case 2 -> sizes.length > 1 ? Action.REGION_RESTORE : Action.REGION_LOSS;
            default -> null;
        };
        return new RegionLayout(
                founded,
                added,
                ending,
                random.nextInt(sizes.length == 1 || weather == Weather.ALL_FAULTS ? 2 : 5) == 0,
                weather);
    }

    boolean hasLocalFaults() {
        return weather == Weather.SPARES_A_REGION || weather == Weather.ALL_FAULTS;
    }

    /** Whether the cluster is founded as by a release without regions. */
    boolean isFoundedPlain() {
        return founded.get(0).equals(Region.DEFAULT_NAME);
    }

    /** Whether there is ever more than one region. */
    boolean hasSeveral() {
        return !isFoundedPlain() || !added.isEmpty();
    }

    /** Whether a machine's disk may lose data: two others in its region must remain. */
    boolean mayLoseDisk(int machine) {
        return machine >= 0 && hasQuorumWithout(machine);
    }

    /** Whether a machine may stay dead. Changes of regions wait for every owner. */
    boolean mayStayDead(int machine) {
        return machine >= 0 && hasQuorumWithout(machine) && added.isEmpty() && ending == null;
    }

    private boolean hasQuorumWithout(int machine) {
        return Collections.frequency(founded, founded.get(machine)) >= QUORUM_NODES;
    }

    /**
     * Places the machines, and draws round trips of 80 to 200 ms.
     *
     * @param spares the machines beyond the initial members, including those of the added region
     * @param victim the machine with disk faults, or -1; its clones and replacements must be in its region
     */
    Geography geography(int spares, int victim, Randomness random) {
        List<String> machines = new ArrayList<>(founded);
        machines.addAll(added);
        while (machines.size() < founded.size() + spares) {
            machines.add(founded.get(victim >= 0 ? victim : random.nextInt(founded.size())));
        }
        return new Geography(
                machines,
                Stream.generate(() -> 80 + random.nextInt(121))
                        .limit(Geography.MAX_PAIRS)
                        .toList());
    }
}
