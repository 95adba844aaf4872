package io.gramme.node.app;

import io.gramme.ring.FeatureLevel;
import io.gramme.ring.Ring;

/**
 * The feature level of the newest ring that this node knows, which decides the formats that its store writes. Before
 * the first ring, it allows only the formats of the first release. Thread-safe.
 */
final class KnownLevel {
    private volatile FeatureLevel level = FeatureLevel.FIRST;

    void onRing(Ring ring) {
        level = ring.level();
    }

    /** See {@link FeatureLevel#allows}. */
    boolean allows(int feature) {
        return level.allows(feature);
    }
}
