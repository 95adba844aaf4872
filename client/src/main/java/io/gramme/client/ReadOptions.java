package io.gramme.client;

import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The options of a read. Start with {@link #defaults()} and override individual settings.
 *
 * @param r the number of replicas that must respond, or {@code null} for the bucket's setting
 * @param pr the number of owners that must respond, or {@code null} for the bucket's setting
 * @param consistent whether the result is stored on R owners before it is returned
 * @param extras internal to the SDK; holds {@link #regions()}
 */
public record ReadOptions(@Nullable Integer r, @Nullable Integer pr, boolean consistent, Extras extras) {
    private static final ReadOptions DEFAULTS = new ReadOptions(null, null, false);
    private static final String REGIONS = "regions";

    /** Creates options with the bucket's setting for regions. */
    public ReadOptions(@Nullable Integer r, @Nullable Integer pr, boolean consistent) {
        this(r, pr, consistent, Extras.NONE);
    }

    /** Returns the options that use the bucket's settings. */
    public static ReadOptions defaults() {
        return DEFAULTS;
    }

    /** Returns a copy that requires responses from the given number of replicas (R). */
    public ReadOptions withR(int replicas) {
        return new ReadOptions(replicas, pr, consistent, extras);
    }

    /** Returns a copy that requires the given number of responses to come from owners (PR). */
    public ReadOptions withPr(int owners) {
        return new ReadOptions(r, owners, consistent, extras);
    }

    /** Returns a copy that makes the read consistent: no later consistent or quorum read returns older data. */
    public ReadOptions withConsistent() {
        return new ReadOptions(r, pr, true, extras);
    }

    /** Returns a copy that requires the read quorum in the given regions. */
    public ReadOptions withRegions(RegionQuorum regions) {
        return new ReadOptions(
                r, pr, consistent, extras.with(REGIONS, Objects.requireNonNull(regions, "regions is null")));
    }

    /** Returns the regions that must respond, or {@code null} for the bucket's setting {@code readRegions}. */
    public @Nullable RegionQuorum regions() {
        return extras.get(REGIONS, RegionQuorum.class);
    }
}
