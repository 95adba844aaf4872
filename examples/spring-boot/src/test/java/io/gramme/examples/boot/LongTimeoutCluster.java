package io.gramme.examples.boot;

import io.gramme.testkit.GrammeExtension;
import io.gramme.testkit.RealCluster;

/** Three nodes that do not mistake a slow replica on a busy machine for a failed one. */
final class LongTimeoutCluster {
    private LongTimeoutCluster() {}

    static GrammeExtension extension() {
        return GrammeExtension.of(RealCluster.builder()
                .set("timeouts.request", "60s")
                .set("timeouts.replica", "30s")
                .set("gossip.probeInterval", "10s")
                .set("gossip.probeTimeout", "5s"));
    }
}
