package io.gramme.chaos.reach;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class CoverageCountsTest {
    private final CoverageCounts reached = new CoverageCounts();

    private void addEvents(CoverageEvent event, int times) {
        for (int i = 0; i < times; i++) {
            reached.count(event);
        }
    }

    @Test
    void reportsEventsThatAreTooRareInAThousandSeeds() {
        for (CoverageEvent event : CoverageEvent.values()) {
            addEvents(event, event == CoverageEvent.ALIAS_MADE ? 9 : 10);
        }
        assertThat(reached.missing(1_000))
                .containsExactly("two attempts of one write were merged into one version:"
                        + " 9 times in 1000 seeds, at least 10 required");
        addEvents(CoverageEvent.ALIAS_MADE, 1);
        assertThat(reached.missing(1_999)).isEmpty();
        assertThat(reached.missing(2_000)).hasSize(CoverageEvent.values().length);
    }

    @Test
    void requiresNoCoverageOfAShortRun() {
        assertThat(reached.missing(999)).isEmpty();
        assertThat(reached.lines()).hasSize(CoverageEvent.values().length);
    }

    @Test
    void listsPairsUntilOneRunHasBoth() {
        addRun(CoverageEvent.KEY_CLEARED, Aspect.CRASH);
        addRun(CoverageEvent.LOCK_GRANTED, Aspect.PAUSE);
        assertThat(reached.missingPairs()).contains("clears: never with locks, pause", "feeds: never occurred");

        addRun(CoverageEvent.KEY_CLEARED, Aspect.PAUSE);
        assertThat(reached.missingPairs()).contains("clears: never with locks", "crash: never with pause");
    }

    private void addRun(CoverageEvent event, Aspect fault) {
        CoverageCounts run = new CoverageCounts();
        run.count(event);
        run.report(fault);
        reached.add(run);
    }

    @Test
    void addsUpRuns() {
        CoverageCounts run = new CoverageCounts();
        run.count(CoverageEvent.HINT_KEPT);
        reached.add(run);
        reached.add(run);
        assertThat(reached.of(CoverageEvent.HINT_KEPT)).isEqualTo(2);
    }
}
