package io.gramme.testkit.measure;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.List;
import org.junit.jupiter.api.Test;

class MeasuringTest {
    @Test
    void sumsAllocationBetweenCollections() {
        NodeUsage.Heap heap = NodeUsage.Heap.of(List.of(
                "[0.005s][info][gc] Using G1",
                "[1.1s][info][gc] GC(0) Pause Young (Normal) (G1 Evacuation Pause) 100M->10M(256M) 5.1ms",
                "[2.2s][info][gc] GC(1) Pause Full (Diagnostic Command) 60M->8M(256M) 30.2ms"));

        assertThat(heap).isEqualTo(new NodeUsage.Heap(8L << 20, 150L << 20));
    }

    @Test
    void distinguishesASawtoothFromGrowth() {
        assertThat(Trend.ofPeaks(List.of(10L, 50L, 200L, 100L, 100L, 205L)).isStable(0))
                .isTrue();
        assertThat(Trend.ofPeaks(List.of(10L, 20L, 30L, 40L, 50L, 60L)).isStable(5))
                .isFalse();
    }

    @Test
    void distinguishesABurstFromALeak() {
        List<Long> burst = List.of(130L, 130L, 130L, 128L, 161L, 130L, 130L, 291L, 145L);
        // A burst in the middle third hides this leak from a comparison of peaks.
        List<Long> leak = List.of(130L, 140L, 150L, 160L, 291L, 180L, 190L, 200L, 210L);

        assertThat(Trend.ofMinimums(burst).isStable(8)).isTrue();
        assertThat(Trend.ofMinimums(leak).isStable(8)).isFalse();
    }

    @Test
    void rejectsInvalidOptions() {
        assertThatThrownBy(() -> new CommandOptions("keys=5", List.of("--keys", "1e6")))
                .hasMessageContainingAll("--keys", "'1e6'");
        assertThatThrownBy(() -> new CommandOptions("keys=5", List.of("--key", "1")))
                .hasMessageContainingAll("'--key'", "use --keys");
    }
}
