package io.gramme.client;

import org.jspecify.annotations.Nullable;

/**
 * How many regions must reach the quorum of a read or write. R, W, PR and PW apply within each of them. In a cluster of
 * one region, all three values have the same effect. Needs release 0.4.0.
 *
 * <p>A read overlaps with a write from another region if either uses {@link #EACH}, or both use {@link #MAJORITY}.
 */
public enum RegionQuorum {
    /** Only the region that receives the request. Other regions receive a write in the background. */
    LOCAL("local"),
    /** The region that receives the request and enough others for a majority. With two regions, that is both. */
    MAJORITY("majority"),
    /** Every region. The request fails while any of them is unreachable. */
    EACH("each");

    private final String text;

    RegionQuorum(String text) {
        this.text = text;
    }

    /** Returns the name in the HTTP API and in bucket settings. */
    public String text() {
        return text;
    }

    static @Nullable String textOf(@Nullable RegionQuorum regions) {
        return regions == null ? null : regions.text;
    }
}
