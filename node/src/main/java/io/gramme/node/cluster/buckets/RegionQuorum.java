package io.gramme.node.cluster.buckets;

import org.jspecify.annotations.Nullable;

/** How many regions must reach a request's quorum. R, W, PR and PW apply within each of them. */
public enum RegionQuorum {
    /** Only the region that receives the request. */
    LOCAL("local"),
    /** The region that receives the request and others, a majority in all. A filling region does not count. */
    MAJORITY("majority"),
    /** Every region. A filling region counts for writes, but not for reads. */
    EACH("each");

    private final String text;

    RegionQuorum(String text) {
        this.text = text;
    }

    /** The name in the API. Must never change. */
    public String text() {
        return text;
    }

    /** Returns the constant with this name in the API, or {@code null} if there is none. */
    public static @Nullable RegionQuorum ofText(String text) {
        for (RegionQuorum quorum : values()) {
            if (quorum.text.equals(text)) {
                return quorum;
            }
        }
        return null;
    }
}
