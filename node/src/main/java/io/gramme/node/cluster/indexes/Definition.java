package io.gramme.node.cluster.indexes;

import io.gramme.node.store.terms.IndexSpec;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * The last definition or drop of an index.
 *
 * @param timestamp from the hybrid logical clock
 * @param spec {@code null} for a drop marker
 */
record Definition(long timestamp, @Nullable IndexSpec spec) {
    /** Returns the newer entry. Equal timestamps are ordered by the encoded definition. */
    Definition merge(Definition other) {
        int order = timestamp == other.timestamp
                ? Arrays.compare(encodedSpec(), other.encodedSpec())
                : Long.compare(timestamp, other.timestamp);
        return order >= 0 ? this : other;
    }

    private byte[] encodedSpec() {
        return spec == null ? new byte[0] : spec.encode();
    }
}
