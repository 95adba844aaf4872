package io.gramme.chaos.mutation;

import java.time.Duration;

/**
 * The result of running one scenario or test in a child process.
 *
 * @param failed whether it failed, that is, detected a problem
 * @param runs the number of seeds or tests that were run
 * @param seed the first failing seed; 0 for a test
 * @param cpuMillis the CPU time, including process startup
 * @param message the failure message, in one line
 */
record MutationRunResult(boolean failed, long runs, long seed, long cpuMillis, String message) {
    private static final String FAILED_MARKER = "RED";
    private static final String PASSED_MARKER = "GREEN";
    private static final int FIELD_COUNT = 5;
    private static final int MAX_CHARACTERS = 200;

    static MutationRunResult failure(long runs, long seed, String message) {
        return new MutationRunResult(true, runs, seed, processCpuMillis(), message);
    }

    static MutationRunResult success(long runs) {
        return new MutationRunResult(false, runs, 0, processCpuMillis(), "");
    }

    private static long processCpuMillis() {
        return ProcessHandle.current()
                .info()
                .totalCpuDuration()
                .map(Duration::toMillis)
                .orElse(0L);
    }

    /** Formats the line with which a child process reports this result. */
    String toLine() {
        return String.join(
                " ", failed ? FAILED_MARKER : PASSED_MARKER, runs + "", seed + "", cpuMillis + "", oneLine(message));
    }

    private static String oneLine(String text) {
        String line = text.replaceAll("\\s+", " ").trim();
        return line.length() <= MAX_CHARACTERS ? line : line.substring(0, MAX_CHARACTERS - 1) + "…";
    }

    /** Whether a line of a child process's output is a result line. */
    static boolean isResultLine(String line) {
        return line.matches("(" + FAILED_MARKER + "|" + PASSED_MARKER + ")( [0-9]+){3} .*");
    }

    /** Parses a result line. */
    static MutationRunResult ofLine(String line) {
        String[] fields = line.split(" ", FIELD_COUNT);
        return new MutationRunResult(
                fields[0].equals(FAILED_MARKER),
                Long.parseLong(fields[1]),
                Long.parseLong(fields[2]),
                Long.parseLong(fields[3]),
                fields[4]);
    }
}
