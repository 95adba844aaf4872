package io.gramme.cli.command;

import io.gramme.ring.Region;

/** Reads region names from the command line. */
public final class RegionNames {
    private RegionNames() {}

    /** Returns a region name in lower case, or fails if it is invalid. */
    public static String parse(String name) {
        try {
            return Region.parseName(name);
        } catch (IllegalArgumentException invalid) {
            throw CommandFailure.usage(String.valueOf(invalid.getMessage()));
        }
    }
}
