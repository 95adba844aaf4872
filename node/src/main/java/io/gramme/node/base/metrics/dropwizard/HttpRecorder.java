package io.gramme.node.base.metrics.dropwizard;

import io.gramme.node.base.metrics.HttpMetrics;
import io.gramme.node.base.metrics.Metric;
import io.gramme.node.base.metrics.MetricGroup;
import io.gramme.node.base.metrics.MetricsRegistry;
import io.gramme.node.base.metrics.MetricsRegistry.Counter;
import io.gramme.node.base.metrics.MetricsRegistry.Histogram;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/** Records HTTP metrics. Label combinations beyond {@link #MAX_SERIES} are counted as route {@code other}. */
final class HttpRecorder extends MetricGroup implements HttpMetrics {
    static final int MAX_SERIES = 512;

    private record Route(String route, String method, int status) {}

    private record Series(Counter requests, Histogram seconds) {}

    private final Metric<Counter> httpRequests = registry.counter(
            "gramme_http_requests_total",
            "Completed requests; the code is 0 in the overflow series.",
            "route",
            "method",
            "code");
    private final Metric<Histogram> httpSeconds = registry.secondsHistogram(
            "gramme_http_request_duration_seconds",
            "Time from the arrival of a request's headers to the end of its response, or to a feed's first line.",
            "route",
            "method");
    private final Map<Route, Series> series = new ConcurrentHashMap<>();
    /** A cell is large, so all statuses of a route and method share one. */
    private final Map<List<String>, Histogram> cells = new ConcurrentHashMap<>();

    private final Counter connections = registry.level(
                    "gramme_http_connections", "Open connections to the data and admin ports.")
            .series();

    HttpRecorder(MetricsRegistry registry) {
        super(registry);
    }

    @Override
    public void responded(String route, String method, int status, long nanos) {
        Route key = new Route(route, method, status);
        Series routeSeries = series.get(key);
        if (routeSeries == null) {
            Route boundedKey = series.size() < MAX_SERIES ? key : new Route("other", "OTHER", 0);
            routeSeries = series.computeIfAbsent(boundedKey, this::createSeries);
        }
        routeSeries.requests().inc();
        routeSeries.seconds().record(nanos / 1_000);
    }

    private Series createSeries(Route route) {
        return new Series(
                httpRequests.series(route.route(), route.method(), String.valueOf(route.status())),
                cells.computeIfAbsent(
                        List.of(route.route(), route.method()),
                        labels -> httpSeconds.series(route.route(), route.method())));
    }

    @Override
    public void connectionOpened() {
        connections.inc();
    }

    @Override
    public void connectionClosed() {
        connections.dec();
    }
}
