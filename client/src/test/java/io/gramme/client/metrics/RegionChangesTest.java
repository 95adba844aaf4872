package io.gramme.client.metrics;

import static org.assertj.core.api.Assertions.assertThat;

import com.codahale.metrics.MetricRegistry;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import org.junit.jupiter.api.Test;

class RegionChangesTest {
    @Test
    void bothListenersCountAChangeUnderTheNewRegion() {
        SimpleMeterRegistry micrometer = new SimpleMeterRegistry();
        MetricRegistry dropwizard = new MetricRegistry();

        new MicrometerListener(micrometer).onRegionChanged("eu", "us");
        new DropwizardListener(dropwizard, "app").onRegionChanged("eu", "us");

        assertThat(micrometer
                        .counter("gramme.client.region.changes", "region", "us")
                        .count())
                .isEqualTo(1);
        assertThat(dropwizard.counter("app.region-changes.us").getCount()).isEqualTo(1);
    }
}
