package io.gramme.chaos.run;

import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The command-line options of a run.
 *
 * @param firstSeed the first seed
 * @param lastSeed the last seed, inclusive
 * @param operations the number of operations per seed
 * @param jobs the number of seeds to run concurrently, each on its own thread
 * @param output the output options
 */
record SimOptions(String scenario, long firstSeed, long lastSeed, int operations, int jobs, Output output) {
    private static final int MAX_JOBS = 64;

    static final String USAGE = """
            usage: ./chaos/run sim --seeds A..B | --seed N [--trace] [--history FILE] [--shrink]
                       [--scenario NAME] [--operations COUNT] [--jobs COUNT] [--results FILE [--resume]]
            exit codes: 0 all seeds passed, 1 a seed failed, 2 wrong usage""";

    /**
     * The output options.
     *
     * @param trace whether to print the trace to standard output
     * @param shrink whether to shrink failing seeds
     * @param resultsFile the file that records the verdicts, or {@code null}
     * @param resume whether to skip seeds that are already in that file
     * @param historyFile the file that receives the seed's operations on strong keys, or {@code null}
     */
    record Output(
            boolean trace,
            boolean shrink,
            @Nullable String resultsFile,
            boolean resume,
            @Nullable String historyFile) {}

    /** An invalid command line. */
    static final class UsageException extends Exception {
        private static final long serialVersionUID = 1L;

        UsageException(String message) {
            super(message);
        }
    }

    static SimOptions parse(List<String> arguments, String defaultScenario) throws UsageException {
        String scenario = defaultScenario;
        String seeds = null;
        String resultsFile = null;
        String historyFile = null;
        int operations = 500;
        int jobs = 1;
        boolean trace = false;
        boolean shrink = false;
        boolean resume = false;
        for (int i = 0; i < arguments.size(); i++) {
            switch (arguments.get(i)) {
                case "--trace" -> trace = true;
                case "--shrink" -> shrink = true;
                case "--resume" -> resume = true;
                case "--seed", "--seeds" -> seeds = value(arguments, i++);
                case "--scenario" -> scenario = value(arguments, i++);
                case "--operations" -> operations = (int) parseNumber(value(arguments, i++));
                case "--jobs" -> jobs = (int) parseNumber(value(arguments, i++));
                case "--results" -> resultsFile = value(arguments, i++);
                case "--history" -> historyFile = value(arguments, i++);
                default -> throw new UsageException("unknown argument " + arguments.get(i));
            }
        }
        if (seeds == null) {
            throw new UsageException("--seed or --seeds is required");
        }
        if (jobs < 1 || jobs > MAX_JOBS || (trace && jobs > 1) || (resume && resultsFile == null)) {
            throw new UsageException("--jobs must be 1 to 64, and 1 with --trace; --resume needs --results");
        }
        int separatorIndex = seeds.indexOf("..");
        long firstSeed = parseNumber(separatorIndex < 0 ? seeds : seeds.substring(0, separatorIndex));
        long lastSeed = separatorIndex < 0 ? firstSeed : parseNumber(seeds.substring(separatorIndex + 2));
        if (firstSeed > lastSeed || operations < 1) {
            throw new UsageException("the seed range " + seeds + " is empty, or --operations is less than 1");
        }
        if (historyFile != null && firstSeed != lastSeed) {
            throw new UsageException("--history needs a single seed, not " + seeds);
        }
        return new SimOptions(
                scenario,
                firstSeed,
                lastSeed,
                operations,
                jobs,
                new Output(trace, shrink, resultsFile, resume, historyFile));
    }

    private static String value(List<String> arguments, int index) throws UsageException {
        if (index + 1 >= arguments.size()) {
            throw new UsageException(arguments.get(index) + " needs a value");
        }
        return arguments.get(index + 1);
    }

    private static long parseNumber(String text) throws UsageException {
        try {
            return Long.parseLong(text);
        } catch (NumberFormatException e) {
            throw new UsageException("not a number: " + text);
        }
    }

    /** The command that repeats one seed of this run with its trace. */
    String repeatCommand(long seed) {
        return "./chaos/run sim --scenario " + scenario + " --operations " + operations + " --seed " + seed
                + " --trace";
    }
}
