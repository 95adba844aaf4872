package io.gramme.client.metrics;

import static org.assertj.core.api.Assertions.assertThat;

import com.codahale.metrics.MetricRegistry;
import io.gramme.client.ClientListener;
import io.micrometer.core.instrument.Meter;
import io.micrometer.core.instrument.Tags;
import io.micrometer.core.instrument.Timer;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.net.URI;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class ListenersTest {
    private static final URI NODE = URI.create("http://10.0.0.1:7070");

    private final SimpleMeterRegistry micrometer = new SimpleMeterRegistry();
    private final MetricRegistry dropwizard = new MetricRegistry();

    private static void emitEvents(ClientListener listener) {
        listener.onAttempt(NODE, "GET", 0, Duration.ofMillis(30));
        listener.onRetry("GET");
        listener.onHedge();
        listener.onAttempt(NODE, "GET", 200, Duration.ofMillis(2));
        listener.onRequest("get", "ok", Duration.ofMillis(40));
        listener.onRequest("get", "ok", Duration.ofMillis(60));
    }

    @Test
    void micrometerHasTimersWithTags() {
        emitEvents(new MicrometerListener(micrometer, Tags.of("client", "orders")));
        Timer requests = micrometer
                .get("gramme.client.requests")
                .tags("client", "orders", "operation", "get", "result", "ok")
                .timer();
        assertThat(requests.count()).isEqualTo(2);
        assertThat(requests.totalTime(TimeUnit.MILLISECONDS)).isEqualTo(100);
        assertThat(micrometer
                        .get("gramme.client.attempts")
                        .tags("node", "10.0.0.1:7070", "status", "none")
                        .timer()
                        .totalTime(TimeUnit.MILLISECONDS))
                .isEqualTo(30);
        assertThat(micrometer.get("gramme.client.retries").counter().count()).isEqualTo(1);
        assertThat(micrometer.get("gramme.client.hedges").counter().count()).isEqualTo(1);
    }

    @Test
    void dropwizardHasTimersByName() {
        emitEvents(new DropwizardListener(dropwizard));
        emitEvents(new DropwizardListener(dropwizard, "orders"));
        assertThat(dropwizard.getTimers())
                .containsOnlyKeys(
                        "io.gramme.client.GrammeClient.requests.get.ok",
                        "io.gramme.client.GrammeClient.attempts.10_0_0_1_7070.none",
                        "io.gramme.client.GrammeClient.attempts.10_0_0_1_7070.200",
                        "orders.requests.get.ok",
                        "orders.attempts.10_0_0_1_7070.none",
                        "orders.attempts.10_0_0_1_7070.200");
        assertThat(dropwizard.timer("orders.requests.get.ok").getCount()).isEqualTo(2);
        assertThat(dropwizard.counter("orders.retries").getCount()).isEqualTo(1);
        assertThat(dropwizard.counter("orders.hedges").getCount()).isEqualTo(1);
    }

    @Test
    void nodesBeyondTheLimitCountAsOthers() {
        MicrometerListener listener = new MicrometerListener(micrometer);
        for (int host = 0; host < 3 * Meters.MAX_METERS; host++) {
            listener.onAttempt(URI.create("http://host-" + host + ":7070"), "GET", 200, Duration.ofMillis(1));
        }
        long meters = micrometer.getMeters().stream()
                .map(Meter::getId)
                .filter(id -> id.getName().equals("gramme.client.attempts"))
                .count();
        assertThat(meters).isEqualTo(Meters.MAX_METERS + 1);
        assertThat(micrometer
                        .get("gramme.client.attempts")
                        .tags("node", "other")
                        .timer()
                        .count())
                .isEqualTo(2 * Meters.MAX_METERS);
    }
}
