package io.gramme.chaos.mutation;

import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The command-line options.
 *
 * @param maxSeeds the maximum number of seeds per scenario
 * @param resultsFile the file that records the verdicts, or {@code null}
 * @param resume whether to skip mutations that already have a verdict for this commit
 * @param names the mutations to test; empty for all
 */
record MutationOptions(long maxSeeds, @Nullable String resultsFile, boolean resume, List<String> names) {
    private static final long DEFAULT_SEEDS = 1_000;

    /** @throws IllegalArgumentException if the arguments are invalid */
    static MutationOptions parse(List<String> arguments) {
        long maxSeeds = DEFAULT_SEEDS;
        String resultsFile = null;
        boolean resume = false;
        List<String> names = new ArrayList<>();
        for (int i = 0; i < arguments.size(); i++) {
            switch (arguments.get(i)) {
                case "--seeds" -> maxSeeds = Long.parseLong(value(arguments, i++));
                case "--results" -> resultsFile = value(arguments, i++);
                case "--resume" -> resume = true;
                default -> names.add(name(arguments.get(i)));
            }
        }
        if (maxSeeds < 1 || (resume && resultsFile == null)) {
            throw new IllegalArgumentException("--seeds must be at least 1; --resume needs --results");
        }
        return new MutationOptions(maxSeeds, resultsFile, resume, List.copyOf(names));
    }

    private static String name(String argument) {
        if (argument.startsWith("-")) {
            throw new IllegalArgumentException("unknown argument " + argument);
        }
        return argument;
    }

    private static String value(List<String> arguments, int index) {
        if (index + 1 >= arguments.size()) {
            throw new IllegalArgumentException(arguments.get(index) + " needs a value");
        }
        return arguments.get(index + 1);
    }
}
