package io.gramme.chaos.run;

import io.gramme.chaos.swarm.Technique;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The command-line options of a run.
 *
 * @param planFile the saved plan to run instead of the scenario, or {@code null}; its seeds are schedules
 * @param firstSeed the first seed
 * @param lastSeed the last seed, inclusive
 * @param operations the number of operations per seed
 * @param jobs the number of seeds to run concurrently, each on its own thread
 * @param without the techniques whose steps are removed from each plan
 * @param output the output options
 */
record SimOptions(
        String scenario,
        @Nullable String planFile,
        long firstSeed,
        long lastSeed,
        int operations,
        int jobs,
        Set<Technique> without,
        Output output) {
    private static final int MAX_JOBS = 64;
    private static final Set<String> SWITCHES = Set.of("--trace", "--shrink", "--resume");
    private static final List<String> OF_SEEDS = List.of("--seed", "--seeds", "--scenario", "--operations");
    private static final List<String> OF_PLANS = List.of("--plan", "--schedule", "--schedules");
    private static final Set<String> COMMON = Set.of("--jobs", "--results", "--history", "--save", "--without");

    static final String USAGE = """
            usage: ./chaos/run sim (--seeds A..B | --seed N) [--scenario NAME] [--operations COUNT] [OPTION...]
                   ./chaos/run sim --plan FILE [--schedules COUNT | --schedule N] [OPTION...]
              --plan FILE      runs a saved plan under 100 schedules, from 0; its file names the one that failed
              --jobs COUNT     runs several seeds or schedules at once
              --without NAMES  omits tiny-sizes, event-faults or both, separated by a comma, to measure what they find
              --save DIR       where the plans of failed runs go; target/failed-plans by default
              --shrink         also saves the smallest plan that it finds for each cause, within 400 runs
              --results FILE   records each verdict; with --resume, continues an interrupted batch
              --trace          prints every event
              --history FILE   writes the operations on strong keys of one run
            exit codes: 0 all runs passed, 1 a run failed, 2 wrong usage""";

    /**
     * The output options.
     *
     * @param trace whether to print the trace to standard output
     * @param shrink whether to shrink the first failing plan of each cause
     * @param resultsFile the file that records the verdicts, or {@code null}
     * @param resume whether to skip seeds that are already in that file
     * @param historyFile the file that receives the seed's operations on strong keys, or {@code null}
     * @param plansDirectory the directory that receives the failing plans
     */
    record Output(
            boolean trace,
            boolean shrink,
            @Nullable String resultsFile,
            boolean resume,
            @Nullable String historyFile,
            String plansDirectory) {}

    /** An invalid command line. */
    static final class UsageException extends Exception {
        private static final long serialVersionUID = 1L;

        UsageException(String message) {
            super(message);
        }
    }

    static SimOptions parse(List<String> arguments, String defaultScenario) throws UsageException {
        Map<String, String> given = byName(arguments);
        String planFile = given.get("--plan");
        for (String option : planFile == null ? OF_PLANS : OF_SEEDS) {
            if (given.containsKey(option)) {
                throw new UsageException(option + (planFile == null ? " needs --plan" : " does not apply to --plan"));
            }
        }
        Output output = new Output(
                given.containsKey("--trace"),
                given.containsKey("--shrink"),
                given.get("--results"),
                given.containsKey("--resume"),
                given.get("--history"),
                given.getOrDefault("--save", "target/failed-plans"));
        long jobs = parseNumber(given.getOrDefault("--jobs", "1"));
        if (jobs < 1
                || jobs > MAX_JOBS
                || (output.trace && jobs > 1)
                || (output.resume && output.resultsFile == null)) {
            throw new UsageException("--jobs must be 1 to 64, and 1 with --trace; --resume needs --results");
        }
        String range = planFile == null ? seeds(given) : schedules(given);
        int separatorIndex = range.indexOf("..");
        long first = parseNumber(separatorIndex < 0 ? range : range.substring(0, separatorIndex));
        long last = separatorIndex < 0 ? first : parseNumber(range.substring(separatorIndex + 2));
        if (first > last || last == Long.MAX_VALUE) {
            throw new UsageException("the range " + range + " must not be empty, and must end below " + Long.MAX_VALUE);
        }
        long operations = parseNumber(given.getOrDefault("--operations", "500"));
        if (operations < 1 || operations > Integer.MAX_VALUE) {
            throw new UsageException("--operations must be 1 to " + Integer.MAX_VALUE + ", not " + operations);
        }
        if (output.historyFile != null && first != last) {
            throw new UsageException("--history needs a single seed or schedule, not " + range);
        }
        String scenario = given.getOrDefault("--scenario", defaultScenario);
        return new SimOptions(
                scenario,
                planFile,
                first,
                last,
                (int) operations,
                (int) jobs,
                techniques(given.get("--without")),
                output);
    }

    private static Map<String, String> byName(List<String> arguments) throws UsageException {
        Map<String, String> given = new HashMap<>();
        for (int i = 0; i < arguments.size(); i++) {
            String option = arguments.get(i);
            if (SWITCHES.contains(option)) {
                given.put(option, "");
            } else if (!COMMON.contains(option) && !OF_SEEDS.contains(option) && !OF_PLANS.contains(option)) {
                throw new UsageException("unknown argument " + option);
            } else if (i + 1 == arguments.size()) {
                throw new UsageException(option + " needs a value");
            } else {
                given.put(option, arguments.get(++i));
            }
        }
        for (String single : List.of("--seed", "--schedule")) {
            if (given.containsKey(single) && given.containsKey(single + "s")) {
                throw new UsageException("give either " + single + " or " + single + "s");
            }
        }
        return given;
    }

    private static String seeds(Map<String, String> given) throws UsageException {
        String seeds = given.getOrDefault("--seeds", given.get("--seed"));
        if (seeds == null) {
            throw new UsageException("--seed, --seeds or --plan is required");
        }
        return seeds;
    }

    private static String schedules(Map<String, String> given) throws UsageException {
        return given.getOrDefault("--schedule", "0.." + (parseNumber(given.getOrDefault("--schedules", "100")) - 1));
    }

    private static Set<Technique> techniques(@Nullable String names) throws UsageException {
        Set<Technique> techniques = EnumSet.noneOf(Technique.class);
        for (String name : names == null ? new String[0] : names.split(",", -1)) {
            techniques.add(Stream.of(Technique.values())
                    .filter(technique -> technique.optionName().equals(name))
                    .findFirst()
                    .orElseThrow(() -> new UsageException("unknown technique " + name)));
        }
        return techniques;
    }

    private String withoutOption() {
        return without.isEmpty()
                ? ""
                : without.stream().map(Technique::optionName).collect(Collectors.joining(",", " --without ", ""));
    }

    private static long parseNumber(String text) throws UsageException {
        try {
            return Long.parseLong(text);
        } catch (NumberFormatException e) {
            throw new UsageException("not a number: " + text);
        }
    }

    /** The input that varies between the runs. */
    String unit() {
        return planFile == null ? "seed" : "schedule";
    }

    /** The input that all runs share. */
    String description() {
        String source = planFile == null
                ? "scenario " + scenario + ", " + operations + " operations a seed"
                : "plan " + planFile;
        return source + withoutOption() + (revertedFixes().isEmpty() ? "" : ", reverted " + revertedFixes());
    }

    /** The command that repeats one seed of this run with its trace. */
    String repeatCommand(long seed) {
        String source = planFile == null
                ? "--scenario " + scenario + " --operations " + operations
                : "--plan " + quoted(planFile);
        String command = revertedFixes().isEmpty() ? "sim" : "reverted " + revertedFixes();
        return "./chaos/run " + command + " " + source + withoutOption() + " --" + unit() + " " + seed + " --trace";
    }

    /** The mutations that {@code chaos/reverted} has applied to this process. */
    private static String revertedFixes() {
        return System.getProperty("gramme.reverted", "");
    }

    private static String quoted(String shellWord) {
        return shellWord.matches("[\\w./-]+") ? shellWord : "'" + shellWord.replace("'", "'\\''") + "'";
    }
}
