package io.gramme.chaos.regions;

import io.gramme.chaos.reach.CoverageEvent;
import java.util.function.Consumer;

/** The recipients of the oracles' violations and coverage events. */
public record FindingsSink(Consumer<String> problems, Consumer<CoverageEvent> coverage) {
    void reportProblem(String text) {
        problems.accept(text);
    }

    void count(CoverageEvent event) {
        coverage.accept(event);
    }
}
