package io.gramme.chaos.sim;

import io.gramme.chaos.reach.CoverageCounts;
import org.jspecify.annotations.Nullable;

/** A test that passes or fails, and whose execution is fully determined by a seed. */
public interface Scenario {
    /** The scenario's name on the command line. */
    String name();

    /**
     * Runs one seed. An exception counts as a failure.
     *
     * @param operations the number of operations and faults to generate
     */
    Verdict run(long seed, int operations, Trace trace);

    /** The coverage of this instance's runs so far, or {@code null} if it has no coverage requirements. */
    default @Nullable CoverageCounts coverage() {
        return null;
    }
}
