package io.gramme.client;

import static org.assertj.core.api.Assertions.assertThat;

import io.gramme.client.VirtualWire.ScriptedResult;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

/** The bound on requests at one node holds whichever threads send them. */
class InFlightTest {
    /** A second put is interleaved at each point where the first reads the clock. Ring requests count too. */
    @Test
    void twoRequestsNeverBothTakeTheLastSlot() {
        for (int slots = 1; slots <= 2; slots++) {
            int clockRead = 1;
            while (interleavesAt(clockRead, slots)) {
                clockRead++;
            }
            assertThat(clockRead).as("interleaving points tried").isGreaterThan(3);
        }
    }

    private static boolean interleavesAt(int clockRead, int slots) {
        VirtualWire wire = new VirtualWire(sent -> ScriptedResult.silence());
        AsyncBucket<String, String> bucket = GrammeClient.builder()
                .endpoint("http://127.0.0.1:7070")
                .maxInFlightPerNode(slots)
                .build(wire)
                .bucket("cart", Codec.utf8(), Codec.utf8())
                .async();
        AtomicInteger clockReads = new AtomicInteger();
        wire.onClockRead = () -> {
            if (clockReads.incrementAndGet() == clockRead) {
                bucket.put("second", "x", Context.none());
            }
        };
        bucket.put("first", "x", Context.none());
        assertThat(wire.sent).as("interleaved at clock read %d", clockRead).hasSize(slots);
        return clockReads.get() >= clockRead;
    }
}
