package io.gramme.node.app;

import io.gramme.node.base.config.GrammeConfig;
import io.gramme.node.base.requests.ServiceLevel;
import io.gramme.node.base.requests.ServiceLevels;
import io.gramme.node.cluster.buckets.BucketSettings;
import io.gramme.node.cluster.buckets.BucketViews;

/** Resolves a bucket's objectives from its settings, falling back to the node's. Confined to one shard's event loop. */
final class BucketLevels implements ServiceLevels {
    private static final long MILLI = 1_000_000;

    private final BucketViews buckets;
    private final ServiceLevel standard;

    BucketLevels(BucketViews buckets, GrammeConfig.Objectives standard) {
        this.buckets = buckets;
        this.standard = new ServiceLevel(standard.answered(), standard.latency().toNanos(), false);
    }

    @Override
    public ServiceLevel standard() {
        return standard;
    }

    @Override
    public ServiceLevel of(byte[] bucket) {
        BucketSettings own = buckets.settings(bucket);
        if (!own.hasObjective()) {
            return standard;
        }
        Integer answered = own.answered();
        Integer latency = own.latencyMillis();
        return new ServiceLevel(
                answered == null ? standard.availability() : answered,
                latency == null ? standard.latencyNanos() : latency * MILLI,
                true);
    }
}
