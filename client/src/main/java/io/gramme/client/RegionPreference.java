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
    static String checked(String name) {
        return Region.parseName(Objects.requireNonNull(name, "the region is null"));
    }

    /** Returns the client's own region followed by those for failover; empty if no region is configured. */
    static List<String> of(@Nullable String own, List<String> failover) {
        if (own == null) {
            if (!failover.isEmpty()) {
                throw new IllegalArgumentException(
                        "failover is " + failover + ", but region is not set: also name the client's own region");
            }
            return List.of();
        }
        List<String> all = new ArrayList<>(List.of(own));
        for (String other : failover) {
            if (all.contains(other)) {
                throw new IllegalArgumentException(
                        "region and failover name " + other + " twice: list each other region once in failover");
            }
            all.add(other);
        }
        return all;
    }
}
