package io.gramme.client;

import io.gramme.ring.Region;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** Validates the region settings of a client. */
final class RegionPreference {
    private RegionPreference() {}

    /** Returns the name in lower case, without surrounding whitespace. Throws if no region can have it. */
    static String normalizeName(String name) {
        return Region.parseName(Objects.requireNonNull(name, "the region is null"));
    }

    /** Returns the client's own region followed by those for failover; empty if no region is configured. */
    static List<String> of(@Nullable String ownRegion, List<String> failover) {
        if (ownRegion == null) {
            if (!failover.isEmpty()) {
                throw new IllegalArgumentException(
                        "failover is " + failover + ", but region is not set: also name the client's own region");
            }
            return List.of();
        }
        List<String> regions = new ArrayList<>(List.of(ownRegion));
        for (String other : failover) {
            if (regions.contains(other)) {
                throw new IllegalArgumentException(
                        "region and failover name " + other + " twice: list each other region once in failover");
            }
            regions.add(other);
        }
        return regions;
    }
}
