package io.gramme.chaos.reach;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class CoverageCountsTest {
    private final CoverageCounts counts = new CoverageCounts();

    private void addEvents(CoverageEvent event, int times) {
        for (int i = 0; i < times; i++) {
            counts.count(event);
        }
    }

    @Test
    void reportsEventsThatAreTooRareInAThousandSeeds() {
        for (CoverageEvent event : CoverageEvent.values()) {
            addEvents(event, event == CoverageEvent.ATTEMPTS_MERGED ? 9 : 10);
        }
        assertThat(counts.rareEvents(1_000))
                .containsExactly("two attempts of one write were merged into one version:"
                        + " 9 times in 1000 seeds, at least 10 required");
        addEvents(CoverageEvent.ATTEMPTS_MERGED, 1);
        assertThat(counts.rareEvents(1_999)).isEmpty();
        assertThat(counts.rareEvents(2_000)).hasSize(CoverageEvent.values().length);
    }

    @Test
    void requiresNoCoverageOfAShortRun() {
        assertThat(counts.rareEvents(999)).isEmpty();
        assertThat(counts.lines()).hasSize(CoverageEvent.values().length);
    }

    @Test
    void listsPairsUntilOneRunHasBoth() {
        addRun(CoverageEvent.KEY_CLEARED, CoverageDimension.CRASH);
        addRun(CoverageEvent.LOCK_GRANTED, CoverageDimension.PAUSE);
        assertThat(counts.missingPairs()).contains("clears: never with locks, pause", "feeds: never occurred");

        addRun(CoverageEvent.KEY_CLEARED, CoverageDimension.PAUSE);
        assertThat(counts.missingPairs()).contains("clears: never with locks", "crash: never with pause");
    }

    private void addRun(CoverageEvent event, CoverageDimension fault) {
        CoverageCounts run = new CoverageCounts();
        run.count(event);
        run.report(fault);
        counts.add(run);
    }

    @Test
    void addsUpRuns() {
        CoverageCounts run = new CoverageCounts();
        run.count(CoverageEvent.HINT_KEPT);
        counts.add(run);
        counts.add(run);
        assertThat(counts.countOf(CoverageEvent.HINT_KEPT)).isEqualTo(2);
    }
}
