package io.gramme.client.metrics;

import com.codahale.metrics.Counter;
import com.codahale.metrics.Gauge;
import com.codahale.metrics.MetricRegistry;
import com.codahale.metrics.Timer;
import io.gramme.client.ClientListener;
import io.gramme.client.GrammeClient;
import io.gramme.client.NearCacheStats;
import java.net.URI;
import java.time.Duration;
import java.util.function.Supplier;

/**
 * Records a client's metrics in a Dropwizard Metrics registry. All names have a prefix, by default
 * {@code io.gramme.client.GrammeClient}.
 * <table>
 * <caption>Metrics</caption>
 * <tr><td>{@code requests.OPERATION.RESULT}</td><td>timer: whole requests, including retries and backoff, by the
 * operation and result of {@link ClientListener#onRequest}</td></tr>
 * <tr><td>{@code attempts.NODE.STATUS}</td><td>timer: attempts on one node, such as {@code attempts.10_0_0_1_7070.200};
 * the status is {@code none} if there was no response</td></tr>
 * <tr><td>{@code retries}</td><td>counter: retries after failed attempts</td></tr>
 * <tr><td>{@code hedges}</td><td>counter: late requests that were also sent to another node</td></tr>
 * <tr><td>{@code region-changes.REGION}</td><td>counter: failovers and returns to a region</td></tr>
 * <tr><td>{@code nearcache.BUCKET.hits}, {@code .misses}, {@code .evictions}, {@code .entries}, {@code .bytes},
 * {@code .staleness}</td><td>gauges: see {@link NearCacheStats}; the staleness is in seconds</td></tr>
 * </table>
 *
 * <pre>{@code
 * GrammeClient.builder().listener(new DropwizardListener(registry))
 * }</pre>
 */
public final class DropwizardListener implements ClientListener {
    private final Meters<Meters.Request, Timer> requests;
    private final Meters<Meters.Attempt, Timer> attempts;
    private final Meters<String, NearCacheTotals> nearCaches;
    private final Meters<String, Counter> regionChanges;
    private final Counter retries;
    private final Counter hedges;

    /** Creates a listener with the default prefix. */
    public DropwizardListener(MetricRegistry registry) {
        this(registry, GrammeClient.class.getName());
    }

    /** Creates a listener with a custom prefix, to distinguish several clients in one application. */
    public DropwizardListener(MetricRegistry registry, String prefix) {
        requests = new Meters<>(
                Meters.Request.OVERFLOW,
                request -> registry.timer(MetricRegistry.name(
                        prefix, "requests", sanitize(request.operation()), sanitize(request.result()))));
        attempts = new Meters<>(
                Meters.Attempt.OVERFLOW,
                attempt -> registry.timer(
                        MetricRegistry.name(prefix, "attempts", sanitize(attempt.node()), sanitize(attempt.status()))));
        regionChanges = new Meters<>(
                Meters.OTHER, region -> registry.counter(MetricRegistry.name(prefix, "region-changes", region)));
        retries = registry.counter(MetricRegistry.name(prefix, "retries"));
        hedges = registry.counter(MetricRegistry.name(prefix, "hedges"));
        nearCaches = new Meters<>(
                Meters.OTHER, bucket -> registerNearCache(registry, MetricRegistry.name(prefix, "nearcache", bucket)));
    }

    private static NearCacheTotals registerNearCache(MetricRegistry registry, String prefix) {
        NearCacheTotals totals = new NearCacheTotals();
        registerGauge(registry, prefix + ".hits", totals::hits);
        registerGauge(registry, prefix + ".misses", totals::misses);
        registerGauge(registry, prefix + ".evictions", totals::evictions);
        registerGauge(registry, prefix + ".entries", totals::entries);
        registerGauge(registry, prefix + ".bytes", totals::bytes);
        registerGauge(registry, prefix + ".staleness", totals::stalenessSeconds);
        return totals;
    }

    /** Replaces the gauge of an earlier listener with the same prefix, whose client is usually closed. */
    private static void registerGauge(MetricRegistry registry, String name, Gauge<Number> gauge) {
        registry.remove(name);
        registry.register(name, gauge);
    }

    /** Replaces dots, which separate name segments, and other characters that are special to metrics backends. */
    private static String sanitize(String text) {
        return text.replaceAll("[^A-Za-z0-9_-]+", "_");
    }

    @Override
    public void onRequest(String operation, String result, Duration elapsed) {
        requests.get(new Meters.Request(operation, result)).update(elapsed);
    }

    @Override
    public void onAttempt(URI node, String method, int status, Duration elapsed) {
        attempts.get(Meters.Attempt.of(node, status)).update(elapsed);
    }

    @Override
    public void onRetry(String method) {
        retries.inc();
    }

    @Override
    public void onHedge() {
        hedges.inc();
    }

    @Override
    public void onRegionChanged(String from, String to) {
        regionChanges.get(to).inc();
    }

    @Override
    public void onNearCacheOpened(String bucket, Supplier<NearCacheStats> stats) {
        nearCaches.get(sanitize(bucket)).onOpened(stats);
    }

    @Override
    public void onNearCacheClosed(String bucket, Supplier<NearCacheStats> stats) {
        nearCaches.get(sanitize(bucket)).onClosed(stats);
    }
}
