package io.gramme.chaos.system.moves;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import io.gramme.chaos.system.moves.MoveResult.ClientLatencies;
import io.gramme.chaos.system.moves.StallDetector.Stall;
import io.gramme.testkit.load.PhaseStats;
import java.util.List;
import org.junit.jupiter.api.Test;

class StallDetectorTest {
    private static final long NANOS_PER_MILLI = 1_000_000;

    /** 980 requests of 2 ms, and 20 of 60 ms in the middle, in two groups of ten. */
    private static PhaseStats phase() {
        PhaseStats phase = new PhaseStats("any");
        for (long i = 0; i < 1_000; i++) {
            long dueNanos = i * 10 * NANOS_PER_MILLI;
            boolean slow = i >= 400 && i < 410 || i >= 600 && i < 610;
            phase.recordLatency(dueNanos, dueNanos + (slow ? 60 : 2) * NANOS_PER_MILLI);
        }
        return phase;
    }

    @Test
    void excludesRequestsDuringMachineStalls() {
        Stall first = new Stall(4_000 * NANOS_PER_MILLI, 4_090 * NANOS_PER_MILLI);
        PhaseStats phase = phase();
        assertThat(phase.percentileMillis(99)).isCloseTo(60, within(0.1));
        assertThat(StallDetector.p99Without(List.of(), phase)).isCloseTo(60, within(0.1));
        Stall second = new Stall(6_000 * NANOS_PER_MILLI, 6_090 * NANOS_PER_MILLI);
        assertThat(StallDetector.p99Without(List.of(first, second), phase)).isCloseTo(2, within(0.1));
    }

    /** A stall is detected late, and delays requests until its backlog is cleared. */
    @Test
    void aStallAffectsRequestsShortlyBeforeAndAfterIt() {
        Stall stall = new Stall(1_000 * NANOS_PER_MILLI, 1_100 * NANOS_PER_MILLI);
        assertThat(stall.affects(900 * NANOS_PER_MILLI, 959 * NANOS_PER_MILLI)).isFalse();
        assertThat(stall.affects(900 * NANOS_PER_MILLI, 961 * NANOS_PER_MILLI)).isTrue();
        assertThat(stall.affects(1_149 * NANOS_PER_MILLI, 1_200 * NANOS_PER_MILLI))
                .isTrue();
        assertThat(stall.affects(1_151 * NANOS_PER_MILLI, 1_200 * NANOS_PER_MILLI))
                .isFalse();
    }

    @Test
    void parsesTheResultLineThatItWrote() {
        MoveResult result = new MoveResult(
                "3 -> 5 nodes", new ClientLatencies(1, 2, 3), new ClientLatencies(25, 5, 6), 7, 8, "153-154", 9, 10);
        assertThat(MoveResult.parse(result.toLine())).isEqualTo(result);
        assertThat(MoveResult.table(List.of(result))).contains("| 3 -> 5 nodes | 1 | 1.0 | 25.0 | 2.0, 5.0 | 3, 6 |");
    }
}
