package io.gramme.client.metrics;

import com.codahale.metrics.Counter;
import com.codahale.metrics.MetricRegistry;
import com.codahale.metrics.Timer;
import io.gramme.client.ClientListener;
import io.gramme.client.GrammeClient;
import java.net.URI;
import java.time.Duration;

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
 * <tr><td>{@code hedges}</td><td>counter: slow reads that were also sent to another node</td></tr>
 * </table>
 *
 * <pre>{@code
 * GrammeClient.builder().listener(new DropwizardListener(registry))
 * }</pre>
 */
public final class DropwizardListener implements ClientListener {
    private final Meters<Meters.Request, Timer> requests;
    private final Meters<Meters.Attempt, Timer> attempts;
    private final Counter retries;
    private final Counter hedges;

    /** Creates a listener with the default prefix. */
    public DropwizardListener(MetricRegistry registry) {
        this(registry, GrammeClient.class.getName());
    }

    /** Creates a listener with a custom prefix, to distinguish several clients in one application. */
    public DropwizardListener(MetricRegistry registry, String prefix) {
        requests = new Meters<>(
                Meters.Request.OTHERS,
                request -> registry.timer(
                        MetricRegistry.name(prefix, "requests", part(request.operation()), part(request.result()))));
        attempts = new Meters<>(
                Meters.Attempt.OTHERS,
                attempt -> registry.timer(
                        MetricRegistry.name(prefix, "attempts", part(attempt.node()), part(attempt.status()))));
        retries = registry.counter(MetricRegistry.name(prefix, "retries"));
        hedges = registry.counter(MetricRegistry.name(prefix, "hedges"));
    }

    /** Replaces dots, which separate name segments, and other characters that are special to metrics backends. */
    private static String part(String text) {
        return text.replaceAll("[^A-Za-z0-9_-]+", "_");
    }

    @Override
    public void onRequest(String operation, String result, Duration elapsed) {
        requests.of(new Meters.Request(operation, result)).update(elapsed);
    }

    @Override
    public void onAttempt(URI node, String method, int status, Duration elapsed) {
        attempts.of(Meters.Attempt.of(node, status)).update(elapsed);
    }

    @Override
    public void onRetry(String method) {
        retries.inc();
    }

    @Override
    public void onHedge() {
        hedges.inc();
    }
}
