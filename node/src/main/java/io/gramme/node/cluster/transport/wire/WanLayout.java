package io.gramme.node.cluster.transport.wire;

import java.util.Arrays;
import java.util.Collections;
import java.util.HashMap;
import java.util.Map;
import java.util.Properties;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;

/**
 * The emulated wide-area network of a cluster on one machine, as {@code gramme local} describes it in a properties
 * file:
 *
 * <pre>
 * region.7072=eu
 * region.7372=us
 * roundTripMillis=100
 * cut=us
 * </pre>
 *
 * @param regions the region of each peer port
 * @param roundTripMillis the time that is added to a round trip between two regions
 * @param cut the regions that are cut off from all others
 */
public record WanLayout(Map<Integer, String> regions, long roundTripMillis, Set<String> cut) {
    private static final String REGION_PREFIX = "region.";

    /** Throws {@link IllegalArgumentException} if a port or the round trip is not a number. */
    public static WanLayout of(Properties properties) {
        Map<Integer, String> regions = new HashMap<>();
        for (String name : properties.stringPropertyNames()) {
            if (name.startsWith(REGION_PREFIX)) {
                regions.put(
                        Integer.valueOf(name.substring(REGION_PREFIX.length())),
                        properties.getProperty(name).strip());
            }
        }
        long millis = Long.parseUnsignedLong(
                properties.getProperty("roundTripMillis", "0").strip());
        Set<String> cut = Arrays.stream(properties.getProperty("cut", "").split(",", -1))
                .map(String::strip)
                .collect(Collectors.toCollection(TreeSet::new));
        return new WanLayout(Collections.unmodifiableMap(new TreeMap<>(regions)), millis, cut);
    }

    /** Whether the two peer ports are in different regions. A port that is not listed is local to all. */
    boolean crossesRegions(int from, int to) {
        return regions.containsKey(from)
                && regions.containsKey(to)
                && !regions.get(from).equals(regions.get(to));
    }

    boolean isCut(int from, int to) {
        return crossesRegions(from, to) && (cut.contains(regions.get(from)) || cut.contains(regions.get(to)));
    }
}
