package io.gramme.client;

import static org.assertj.core.api.Assertions.assertThat;

import io.gramme.client.VirtualWire.Fate;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

/** The bound on requests at one node holds whichever threads send them. */
class InFlightTest {
    /** A second put is interleaved at each point where the first reads the clock. Ring requests count too. */
    @Test
    void twoRequestsNeverBothTakeTheLastSlot() {
        for (int slots = 1; slots <= 2; slots++) {
            int reading = 1;
            while (isOvertakenAt(reading, slots)) {
                reading++;
            }
            assertThat(reading).as("places that were tried").isGreaterThan(3);
        }
    }

    private static boolean isOvertakenAt(int reading, int slots) {
        VirtualWire wire = new VirtualWire(one -> Fate.silence());
        AsyncBucket<String, String> bucket = GrammeClient.builder()
                .endpoint("http://127.0.0.1:7070")
                .maxInFlightPerNode(slots)
                .build(wire)
                .bucket("cart", Codec.utf8(), Codec.utf8())
                .async();
        AtomicInteger readings = new AtomicInteger();
        wire.meanwhile = () -> {
            if (readings.incrementAndGet() == reading) {
                bucket.put("second", "x", Context.none());
            }
        };
        bucket.put("first", "x", Context.none());
        assertThat(wire.sent).as("overtaken at reading %d", reading).hasSize(slots);
        return readings.get() >= reading;
    }
}
