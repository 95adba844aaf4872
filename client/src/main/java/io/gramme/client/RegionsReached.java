package io.gramme.client;

import org.jspecify.annotations.Nullable;

/**
 * The regions that had reached the quorum of a request when the node responded.
 *
 * @param reached the number of those regions
 * @param total the number of regions that the request could have waited for
 * @param local the name of the region that coordinated the request
 */
public record RegionsReached(int reached, int total, String local) {
    /** The name of this field in {@link Extras}. */
    static final String EXTRAS_KEY = "regions";

    private static final String LOCAL_PREFIX = "local=";

    /**
     * Returns the extras for a {@code Gramme-Regions} header, such as {@code 1/2; local=eu}; none if it is absent or
     * invalid.
     */
    static Extras extras(@Nullable String header) {
        return header == null ? Extras.NONE : Extras.NONE.with(EXTRAS_KEY, parse(header));
    }

    private static @Nullable RegionsReached parse(String header) {
        String[] parts = header.split(";", -1);
        int slash = parts[0].indexOf('/');
        String local = "";
        for (String part : parts) {
            local = part.strip().startsWith(LOCAL_PREFIX) ? part.strip().substring(LOCAL_PREFIX.length()) : local;
        }
        try {
            return slash < 0
                    ? null
                    : new RegionsReached(
                            Integer.parseInt(parts[0].substring(0, slash).strip()),
                            Integer.parseInt(parts[0].substring(slash + 1).strip()),
                            local);
        } catch (NumberFormatException e) {
            return null;
        }
    }
}
