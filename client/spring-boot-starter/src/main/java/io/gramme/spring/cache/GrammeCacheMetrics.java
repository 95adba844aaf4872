package io.gramme.spring.cache;

import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Tag;
import io.micrometer.core.instrument.binder.cache.CacheMeterBinder;
import org.jspecify.annotations.Nullable;

/** Publishes this process's {@code cache.gets}, {@code cache.puts} and {@code cache.evictions} for one cache. */
public final class GrammeCacheMetrics extends CacheMeterBinder<GrammeCache> {
    private final GrammeCache cache;

    /** Creates the metrics of the given cache. */
    public GrammeCacheMetrics(GrammeCache cache, Iterable<Tag> tags) {
        super(cache, cache.getName(), tags);
        this.cache = cache;
    }

    /** Returns {@code null}, because computing the size would require a scan of the whole cluster. */
    @Override
    protected @Nullable Long size() {
        return null;
    }

    @Override
    protected long hitCount() {
        return cache.counts().hits();
    }

    @Override
    protected Long missCount() {
        return cache.counts().misses();
    }

    @Override
    protected Long evictionCount() {
        return cache.counts().evictions();
    }

    @Override
    protected long putCount() {
        return cache.counts().puts();
    }

    @Override
    protected void bindImplementationSpecificMetrics(MeterRegistry registry) {}
}
