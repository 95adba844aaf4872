package io.gramme.chaos.cluster;

import io.gramme.ring.Region;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.stream.IntStream;

/**
 * The regions of a simulated cluster's machines, and the distances between them.
 *
 * @param machines the region of each machine, by number; any further machine is in the first one's region
 * @param roundTripsMillis for each region, to each earlier one: 2-1, 3-1, 3-2, 4-1 and so on
 */
public record Geography(List<String> machines, List<Integer> roundTripsMillis) {
    /** A cluster whose nodes name no region. */
    public static final Geography NONE = new Geography(List.of(), List.of());

    /** The number of pairs among five regions. */
    public static final int MAX_PAIRS = 10;

    private static final List<Integer> DEFAULT_ROUND_TRIPS = Collections.nCopies(MAX_PAIRS, 100);

    public Geography {
        machines = List.copyOf(machines);
        roundTripsMillis = List.copyOf(roundTripsMillis);
    }

    /** Places machines in at most five regions that are 100 ms of round trip apart. */
    public static Geography of(List<String> machines) {
        return new Geography(machines, DEFAULT_ROUND_TRIPS);
    }

    /** The regions, in the order of their first machines. */
    public List<String> regions() {
        return machines.isEmpty()
                ? List.of(Region.DEFAULT_NAME)
                : machines.stream().distinct().toList();
    }

    public String regionOf(int machine) {
        return machines.isEmpty() ? Region.DEFAULT_NAME : machines.get(machine < machines.size() ? machine : 0);
    }

    /** The numbers of a region's machines. */
    public List<Integer> machinesIn(String region) {
        return IntStream.range(0, machines.size())
                .filter(machine -> machines.get(machine).equals(region))
                .boxed()
                .toList();
    }

    /** The time that a packet spends between the regions of two machines; zero within a region. */
    Duration oneWay(int from, int to) {
        int one = regions().indexOf(regionOf(from));
        int other = regions().indexOf(regionOf(to));
        int later = Math.max(one, other);
        return one == other
                ? Duration.ZERO
                : Duration.ofMillis(roundTripsMillis.get(later * (later - 1) / 2 + Math.min(one, other)))
                        .dividedBy(2);
    }

    /** The part that is fixed at bootstrap. */
    Geography founding(int nodes) {
        return machines.isEmpty() ? this : of(machines.subList(0, nodes));
    }
}
