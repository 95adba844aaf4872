package io.gramme.node.replication.expiry;

import static org.assertj.core.api.Assertions.assertThat;

import io.gramme.node.base.runtime.Randomness;
import io.gramme.node.base.runtime.SeededRandomness;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

class ExpiryForecastTest {
    @Test
    void aFewExpiredValuesDoNotJustifyScanningALargePartition() {
        ExpiryForecast forecast = new ExpiryForecast(0);
        forecast.addKeys(100_000);
        forecast.add(10_000, 1_000_000);
        forecast.add(3_600_000, 6_000_000);
        assertThat(forecast.shouldScan(3_599_999)).isFalse();
        assertThat(forecast.shouldScan(3_600_000)).isTrue();
    }

    @Test
    void requestsAScanNoLaterThanAnExactCount() {
        for (int seed = 1; seed <= 100; seed++) {
            Randomness random = new SeededRandomness(seed);
            ExpiryForecast forecast = new ExpiryForecast(1_000_000);
            forecast.addKeys(1_000);
            TreeMap<Long, Integer> bytesByExpiry = new TreeMap<>();
            for (int i = 0; i < 200; i++) {
                long expiryMillis = (long) (1 + random.nextInt(1_000)) << random.nextInt(32);
                forecast.add(expiryMillis, 1_000);
                bytesByExpiry.merge(expiryMillis, 1_000, Integer::sum);
            }
            assertThat(forecast.shouldScan(bytesByExpiry.firstKey() - 1)).isFalse();
            long bytes = 0;
            for (var entry : bytesByExpiry.entrySet()) {
                bytes += entry.getValue();
                if (bytes > 1_000 * ExpiryForecast.BYTES_PER_KEY) {
                    assertThat(forecast.shouldScan(entry.getKey()))
                            .as("seed %s", seed)
                            .isTrue();
                }
            }
        }
    }
}
