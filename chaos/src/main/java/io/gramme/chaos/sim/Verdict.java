package io.gramme.chaos.sim;

import io.gramme.chaos.reach.CoverageEvent;
import java.util.List;
import java.util.Map;

/**
 * The result of one run.
 *
 * @param problems the violations, one line each; empty if the run passed
 * @param traceHash the hash of the trace, which is equal for identical runs
 * @param events the number of events executed
 * @param virtualMillis the elapsed virtual time
 * @param coverage how often the run reached each coverage event
 */
public record Verdict(
        List<String> problems, String traceHash, long events, long virtualMillis, Map<CoverageEvent, Long> coverage) {
    /** The result of a run that counts no coverage. */
    public Verdict(List<String> problems, String traceHash, long events, long virtualMillis) {
        this(problems, traceHash, events, virtualMillis, Map.of());
    }

    public boolean passed() {
        return problems.isEmpty();
    }

    /** A text that is equal for runs that failed in the same way; empty if this run passed. */
    public String cause() {
        return passed() ? "" : FailureCause.of(problems.get(0));
    }
}
