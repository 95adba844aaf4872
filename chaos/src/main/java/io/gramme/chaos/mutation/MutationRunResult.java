package io.gramme.chaos.mutation;

import java.time.Duration;

/**
 * The result of running one scenario or test in a child process.
 *
 * @param red whether it failed, that is, detected a problem
 * @param runs the number of seeds or tests that were run
 * @param seed the first failing seed; 0 for a test
 * @param cpuMillis the CPU time, including process startup
 * @param said the failure message, in one line
 */
record MutationRunResult(boolean red, long runs, long seed, long cpuMillis, String said) {
    private static final String RED = "RED";
    private static final String GREEN = "GREEN";
    private static final int WORDS = 5;
    private static final int MOST_CHARACTERS = 200;

    static MutationRunResult red(long runs, long seed, String said) {
        return new MutationRunResult(true, runs, seed, cpuOfThisProcess(), said);
    }

    static MutationRunResult green(long runs) {
        return new MutationRunResult(false, runs, 0, cpuOfThisProcess(), "");
    }

    private static long cpuOfThisProcess() {
        return ProcessHandle.current()
                .info()
                .totalCpuDuration()
                .map(Duration::toMillis)
                .orElse(0L);
    }

    /** Formats the line with which a child process reports this result. */
    String toLine() {
        return String.join(" ", red ? RED : GREEN, runs + "", seed + "", cpuMillis + "", oneLine(said));
    }

    private static String oneLine(String text) {
        String line = text.replaceAll("\\s+", " ").trim();
        return line.length() <= MOST_CHARACTERS ? line : line.substring(0, MOST_CHARACTERS - 1) + "…";
    }

    /** Whether a line of a child process's output is a result line. */
    static boolean isTold(String line) {
        return line.matches("(" + RED + "|" + GREEN + ")( [0-9]+){3} .*");
    }

    /** Parses a result line. */
    static MutationRunResult ofLine(String line) {
        String[] words = line.split(" ", WORDS);
        return new MutationRunResult(
                words[0].equals(RED),
                Long.parseLong(words[1]),
                Long.parseLong(words[2]),
                Long.parseLong(words[3]),
                words[4]);
    }
}
