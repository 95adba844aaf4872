package io.gramme.chaos.cluster;

import io.gramme.ring.Region;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.stream.IntStream;

/**
 * The regions of a simulated cluster's machines, and the distances between them.
 *
 * @param machineRegions the region of each machine, by number; any further machine is in the first one's region
 * @param roundTripsMillis for each region, to each earlier one: 2-1, 3-1, 3-2, 4-1 and so on
 */
public record RegionTopology(List<String> machineRegions, List<Integer> roundTripsMillis) {
    /** A cluster whose nodes name no region. */
    public static final RegionTopology NONE = new RegionTopology(List.of(), List.of());

    /** The number of pairs among five regions. */
    public static final int MAX_PAIRS = 10;

    private static final List<Integer> DEFAULT_ROUND_TRIPS_MILLIS = Collections.nCopies(MAX_PAIRS, 100);

    public RegionTopology {
        machineRegions = List.copyOf(machineRegions);
        roundTripsMillis = List.copyOf(roundTripsMillis);
    }

    /** Places machines in at most five regions that are 100 ms of round trip apart. */
    public static RegionTopology of(List<String> machineRegions) {
        return new RegionTopology(machineRegions, DEFAULT_ROUND_TRIPS_MILLIS);
    }

    /** The regions, in the order of their first machines. */
    public List<String> regions() {
        return machineRegions.isEmpty()
                ? List.of(Region.DEFAULT_NAME)
                : machineRegions.stream().distinct().toList();
    }

    public String regionOf(int machine) {
        return machineRegions.isEmpty()
                ? Region.DEFAULT_NAME
                : machineRegions.get(machine < machineRegions.size() ? machine : 0);
    }

    /** The numbers of a region's machines. */
    public List<Integer> machinesIn(String region) {
        return IntStream.range(0, machineRegions.size())
                .filter(machine -> machineRegions.get(machine).equals(region))
                .boxed()
                .toList();
    }

    /** The time that a packet spends between the regions of two machines; zero within a region. */
    Duration oneWayDelay(int from, int to) {
        int fromIndex = regions().indexOf(regionOf(from));
        int toIndex = regions().indexOf(regionOf(to));
        int higherIndex = Math.max(fromIndex, toIndex);
        return fromIndex == toIndex
                ? Duration.ZERO
                : Duration.ofMillis(roundTripsMillis.get(
                                higherIndex * (higherIndex - 1) / 2 + Math.min(fromIndex, toIndex)))
                        .dividedBy(2);
    }

    /** The part that is fixed at bootstrap. */
    RegionTopology bootstrapTopology(int nodes) {
        return machineRegions.isEmpty() ? this : of(machineRegions.subList(0, nodes));
    }
}
