package io.gramme.client.metrics;

import io.gramme.client.ClientListener;
import io.gramme.client.NearCacheStats;
import io.micrometer.core.instrument.Counter;
import io.micrometer.core.instrument.FunctionCounter;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Tag;
import io.micrometer.core.instrument.Tags;
import io.micrometer.core.instrument.Timer;
import java.net.URI;
import java.time.Duration;
import java.util.function.Supplier;

/**
 * Records a client's metrics in a Micrometer registry.
 * <table>
 * <caption>Meters</caption>
 * <tr><td>{@code gramme.client.requests}</td><td>timer: whole requests, including retries and backoff; tagged with
 * {@code operation} and {@code result} as in {@link ClientListener#onRequest}</td></tr>
 * <tr><td>{@code gramme.client.attempts}</td><td>timer: attempts on one node; tagged with {@code node} (host and port)
 * and {@code status} (the HTTP status, or {@code none} if there was no response)</td></tr>
 * <tr><td>{@code gramme.client.retries}</td><td>counter: retries after failed attempts</td></tr>
 * <tr><td>{@code gramme.client.hedges}</td><td>counter: late requests that were also sent to another node</td></tr>
 * <tr><td>{@code gramme.client.region.changes}</td><td>counter: failovers and returns, by the new {@code
 * region}</td></tr>
 * <tr><td>{@code gramme.client.nearcache.hits}, {@code .misses}, {@code .evictions}</td><td>counters: see
 * {@link NearCacheStats}; tagged with {@code bucket}</td></tr>
 * <tr><td>{@code gramme.client.nearcache.entries}, {@code .bytes}, {@code .staleness}</td><td>gauges, likewise; the
 * staleness is in seconds</td></tr>
 * </table>
 *
 * <pre>{@code
 * GrammeClient.builder().listener(new MicrometerListener(registry))
 * }</pre>
 */
public final class MicrometerListener implements ClientListener {
    private final Meters<Meters.Request, Timer> requests;
    private final Meters<Meters.Attempt, Timer> attempts;
    private final Meters<String, NearCacheTotals> nearCaches;
    private final Meters<String, Counter> regionChanges;
    private final Counter retries;
    private final Counter hedges;

    /** Creates a listener without additional tags. */
    public MicrometerListener(MeterRegistry registry) {
        this(registry, Tags.empty());
    }

    /** Creates a listener that adds tags to every meter, for example to distinguish several clients. */
    public MicrometerListener(MeterRegistry registry, Iterable<Tag> tags) {
        requests = new Meters<>(
                Meters.Request.OVERFLOW,
                request -> Timer.builder("gramme.client.requests")
                        .description("Whole requests, including retries and backoff")
                        .tags(tags)
                        .tags("operation", request.operation(), "result", request.result())
                        .register(registry));
        attempts = new Meters<>(
                Meters.Attempt.OVERFLOW,
                attempt -> Timer.builder("gramme.client.attempts")
                        .description("Attempts on one node")
                        .tags(tags)
                        .tags("node", attempt.node(), "status", attempt.status())
                        .register(registry));
        regionChanges = new Meters<>(
                Meters.OTHER,
                region -> Counter.builder("gramme.client.region.changes")
                        .description("Failovers and returns to a region")
                        .tags(tags)
                        .tags("region", region)
                        .register(registry));
        retries = Counter.builder("gramme.client.retries")
                .description("Retries after failed attempts")
                .tags(tags)
                .register(registry);
        hedges = Counter.builder("gramme.client.hedges")
                .description("Late requests that were also sent to another node")
                .tags(tags)
                .register(registry);
        nearCaches =
                new Meters<>(Meters.OTHER, bucket -> registerNearCache(registry, Tags.concat(tags, "bucket", bucket)));
    }

    private static NearCacheTotals registerNearCache(MeterRegistry registry, Tags tags) {
        NearCacheTotals totals = new NearCacheTotals();
        FunctionCounter.builder("gramme.client.nearcache.hits", totals, NearCacheTotals::hits)
                .description("Reads that a near cache served from memory")
                .tags(tags)
                .register(registry);
        FunctionCounter.builder("gramme.client.nearcache.misses", totals, NearCacheTotals::misses)
                .description("Reads of a near cache that needed the cluster")
                .tags(tags)
                .register(registry);
        FunctionCounter.builder("gramme.client.nearcache.evictions", totals, NearCacheTotals::evictions)
                .description("Entries removed to stay within the size bounds")
                .tags(tags)
                .register(registry);
        Gauge.builder("gramme.client.nearcache.entries", totals, NearCacheTotals::entries)
                .description("Cached keys")
                .tags(tags)
                .register(registry);
        Gauge.builder("gramme.client.nearcache.bytes", totals, NearCacheTotals::bytes)
                .description("The size of the cached keys and values")
                .tags(tags)
                .register(registry);
        Gauge.builder("gramme.client.nearcache.staleness", totals, NearCacheTotals::stalenessSeconds)
                .description("How far a near cache's change feed is behind")
                .baseUnit("seconds")
                .tags(tags)
                .register(registry);
        return totals;
    }

    @Override
    public void onRequest(String operation, String result, Duration elapsed) {
        requests.get(new Meters.Request(operation, result)).record(elapsed);
    }

    @Override
    public void onAttempt(URI node, String method, int status, Duration elapsed) {
        attempts.get(Meters.Attempt.of(node, status)).record(elapsed);
    }

    @Override
    public void onRetry(String method) {
        retries.increment();
    }

    @Override
    public void onHedge() {
        hedges.increment();
    }

    @Override
    public void onRegionChanged(String from, String to) {
        regionChanges.get(to).increment();
    }

    @Override
    public void onNearCacheOpened(String bucket, Supplier<NearCacheStats> stats) {
        nearCaches.get(bucket).onOpened(stats);
    }

    @Override
    public void onNearCacheClosed(String bucket, Supplier<NearCacheStats> stats) {
        nearCaches.get(bucket).onClosed(stats);
    }
}
