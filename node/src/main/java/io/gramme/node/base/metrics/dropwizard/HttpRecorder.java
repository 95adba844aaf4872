package io.gramme.node.base.metrics.dropwizard;

import com.codahale.metrics.Counter;
import io.gramme.node.base.metrics.HttpMetrics;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/** Records HTTP metrics. Label combinations beyond {@link #MAX_SERIES} are counted as route {@code other}. */
final class HttpRecorder implements HttpMetrics {
    static final int MAX_SERIES = 512;

    private record Route(String route, String method, int status) {}

    private record Series(Counter requests, Distribution.Cell seconds) {}

    private final Instruments instruments;
    private final Map<Route, Series> series = new ConcurrentHashMap<>();
    /** A cell is large, so all statuses of a route and method share one. */
    private final Map<List<String>, Distribution.Cell> cells = new ConcurrentHashMap<>();

    private final Counter connections;

    HttpRecorder(Instruments instruments) {
        this.instruments = instruments;
        this.connections = instruments.counter(Families.HTTP_CONNECTIONS);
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
                instruments.counter(
                        Families.HTTP_REQUESTS, route.route(), route.method(), String.valueOf(route.status())),
                cells.computeIfAbsent(
                        List.of(route.route(), route.method()),
                        labels -> instruments.cell(Families.HTTP_SECONDS, route.route(), route.method())));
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
