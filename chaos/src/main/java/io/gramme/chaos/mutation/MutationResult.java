package io.gramme.chaos.mutation;

import java.util.List;
import java.util.Locale;

/**
 * The result of one mutation: a line of the results file.
 *
 * @param patchFingerprint the fingerprint of the tested patch
 * @param commit the commit that it was tested on
 * @param detector the scenario or test that detected it; empty if none did
 * @param lastRun the result of the last run
 * @param message the failure message, or the reason that there is no verdict
 */
record MutationResult(
        String name,
        String patchFingerprint,
        String commit,
        State state,
        String detector,
        MutationRunResult lastRun,
        String message) {
    private static final String TAB = "\t";
    private static final int FIELD_COUNT = 9;

    MutationResult {
        message = message.replaceAll("[\\s\\p{Cntrl}]+", " ").trim();
    }

    /** The verdict. */
    enum State {
        NOTICED,
        SURVIVED,
        /** The patch no longer applies, the mutant was not loaded, or the unmodified code also fails. */
        BROKEN
    }

    boolean isDetected() {
        return state == State.NOTICED;
    }

    String progressLine() {
        return name + ": "
                + switch (state) {
                    case NOTICED ->
                        "detected after " + lastRun.runs() + " runs of " + detector + ", " + cpuSeconds() + " s: "
                                + message;
                    case SURVIVED -> "SURVIVED " + cpuSeconds() + " s";
                    case BROKEN -> "BROKEN: " + message;
                };
    }

    /** The CPU time in seconds, with one decimal. */
    String cpuSeconds() {
        return String.format(Locale.ROOT, "%.1f", lastRun.cpuMillis() / 1_000.0);
    }

    String toLine() {
        return String.join(
                TAB,
                name,
                patchFingerprint,
                commit,
                state.name(),
                detector,
                lastRun.runs() + "",
                lastRun.seed() + "",
                lastRun.cpuMillis() + "",
                message);
    }

    /** @throws IllegalArgumentException if the line is malformed */
    static MutationResult ofLine(String line) {
        List<String> fields = List.of(line.split(TAB, -1));
        if (fields.size() != FIELD_COUNT) {
            throw new IllegalArgumentException("not a result: " + line);
        }
        State state = State.valueOf(fields.get(3));
        MutationRunResult lastRun = new MutationRunResult(
                state == State.NOTICED,
                Long.parseLong(fields.get(5)),
                Long.parseLong(fields.get(6)),
                Long.parseLong(fields.get(7)),
                "");
        return new MutationResult(
                fields.get(0), fields.get(1), fields.get(2), state, fields.get(4), lastRun, fields.get(8));
    }
}
