package io.gramme.node.app;

import io.gramme.node.base.config.GrammeConfig;
import io.gramme.node.base.requests.ServiceLevel;
import io.gramme.node.base.requests.ServiceLevels;
import io.gramme.node.cluster.buckets.BucketSettings;
import io.gramme.node.cluster.buckets.BucketViews;

/** Resolves a bucket's objectives from its settings, falling back to the node's. Confined to one shard's event loop. */
final class BucketServiceLevels implements ServiceLevels {
    private static final long NANOS_PER_MILLI = 1_000_000;

    private final BucketViews buckets;
    private final ServiceLevel defaults;

    BucketServiceLevels(BucketViews buckets, GrammeConfig.Objectives defaults) {
        this.buckets = buckets;
        this.defaults =
                new ServiceLevel(defaults.availability(), defaults.latency().toNanos(), false);
    }

    @Override
    public ServiceLevel defaults() {
        return defaults;
    }

    @Override
    public ServiceLevel of(byte[] bucket) {
        BucketSettings settings = buckets.settings(bucket);
        if (!settings.hasObjective()) {
            return defaults;
        }
        Integer availability = settings.availability();
        Integer latencyMillis = settings.latencyMillis();
        return new ServiceLevel(
                availability == null ? defaults.availability() : availability,
                latencyMillis == null ? defaults.latencyNanos() : latencyMillis * NANOS_PER_MILLI,
                true);
    }
}
