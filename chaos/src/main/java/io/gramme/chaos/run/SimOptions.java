package io.gramme.chaos.run;

import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The command-line options of a run.
 *
 * @param first the first seed
 * @param last the last seed, inclusive
 * @param operations the number of operations per seed
 * @param jobs the number of seeds to run concurrently, each on its own thread
 * @param output the output options
 */
record SimOptions(String scenario, long first, long last, int operations, int jobs, Output output) {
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
     * @param results the file that records the verdicts, or {@code null}
     * @param resume whether to skip seeds that are already in that file
     * @param history the file that receives the seed's operations on strong keys, or {@code null}
     */
    record Output(
            boolean trace,
            boolean shrink,
            @Nullable String results,
            boolean resume,
            @Nullable String history) {}

    /** An invalid command line. */
    static final class WrongUsage extends Exception {
        private static final long serialVersionUID = 1L;

        WrongUsage(String message) {
            super(message);
        }
    }

    static SimOptions parse(List<String> arguments, String defaultScenario) throws WrongUsage {
        String scenario = defaultScenario;
        String seeds = null;
        String results = null;
        String history = null;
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
                case "--operations" -> operations = (int) number(value(arguments, i++));
                case "--jobs" -> jobs = (int) number(value(arguments, i++));
                case "--results" -> results = value(arguments, i++);
                case "--history" -> history = value(arguments, i++);
                default -> throw new WrongUsage("unknown argument " + arguments.get(i));
            }
        }
        if (seeds == null) {
            throw new WrongUsage("--seed or --seeds is required");
        }
        if (jobs < 1 || jobs > MAX_JOBS || (trace && jobs > 1) || (resume && results == null)) {
            throw new WrongUsage("--jobs must be 1 to 64, and 1 with --trace; --resume needs --results");
        }
        int dots = seeds.indexOf("..");
        long first = number(dots < 0 ? seeds : seeds.substring(0, dots));
        long last = dots < 0 ? first : number(seeds.substring(dots + 2));
        if (first > last || operations < 1) {
            throw new WrongUsage("the seed range " + seeds + " is empty, or --operations is less than 1");
        }
        if (history != null && first != last) {
            throw new WrongUsage("--history needs a single seed, not " + seeds);
        }
        return new SimOptions(
                scenario, first, last, operations, jobs, new Output(trace, shrink, results, resume, history));
    }

    private static String value(List<String> arguments, int at) throws WrongUsage {
        if (at + 1 >= arguments.size()) {
            throw new WrongUsage(arguments.get(at) + " needs a value");
        }
        return arguments.get(at + 1);
    }

    private static long number(String text) throws WrongUsage {
        try {
            return Long.parseLong(text);
        } catch (NumberFormatException wrong) {
            throw new WrongUsage("not a number: " + text);
        }
    }

    /** The command that repeats one seed of this run with its trace. */
    String repeatCommand(long seed) {
        return "./chaos/run sim --scenario " + scenario + " --operations " + operations + " --seed " + seed
                + " --trace";
    }
}
