package io.gramme.chaos.run;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import java.time.Duration;
import org.junit.jupiter.api.Test;

class BatchReportTest {
    @Test
    void listsTheMostFrequentCauseFirst() {
        BatchReport report = new BatchReport();

        assertThat(report.add(1, "n1 stopped without a reason")).isTrue();
        assertThat(report.add(2, "write #7 is lost")).isTrue();
        assertThat(report.add(3, null)).isFalse();
        assertThat(report.add(4, "write #312 is lost")).isFalse();

        assertThat(report.lines("seed", Duration.ofSeconds(5)))
                .containsExactly(
                        "3 of 4 failed: 75.00 % (95 % confidence interval 19.41 to 99.37 %); distinct causes: 2;"
                                + " 5.00 CPU s per seed",
                        "  2 failed, one per 10 CPU s, first with seeds [2, 4]",
                        "    write #7 is lost",
                        "  1 failed, one per 20 CPU s, first with seeds [1]",
                        "    n1 stopped without a reason");
    }

    /** If no run or every run fails, the bound has a closed form. */
    @Test
    void computesExactConfidenceIntervals() {
        double bound = Math.pow(0.025, 1.0 / 2_000);

        assertThat(new FailureRate(0, 2_000).lowerBound()).isZero();
        assertThat(new FailureRate(0, 2_000).upperBound()).isCloseTo(1 - bound, within(1e-9));
        assertThat(new FailureRate(2_000, 2_000).lowerBound()).isCloseTo(bound, within(1e-9));
        assertThat(new FailureRate(7, 2_000)).asString().contains("0.35 %", "0.14 to 0.72 %");
    }
}
