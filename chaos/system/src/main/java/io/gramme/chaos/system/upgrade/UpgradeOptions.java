package io.gramme.chaos.system.upgrade;

import java.util.Iterator;
import java.util.List;

/**
 * The options of {@code ./chaos/run upgrade}, except {@code --from}, which the script handles.
 *
 * @param isShort for builds on shared machines: rolls back only one node and uses longer SDK timeouts
 * @param requestsPerSecond the total request rate of all applications, while the cluster keeps up
 * @param keys the size of the bucket whose lists are checked
 */
record UpgradeOptions(boolean isShort, int requestsPerSecond, int keys) {
    static final String USAGE =
            "usage: ./chaos/run upgrade [--from RELEASE] [--short] [--rate REQUESTS_PER_SECOND] [--keys N]";

    /**
     * The requests that each load may have in flight. Beside a starting node, the full rate needs most of two cores.
     * Without this limit, a slower machine would fall behind until requests miss their deadline, whatever the nodes do.
     */
    static final int MAX_IN_FLIGHT = 8;

    /** Enough for the slowest fill of the name index to last more than half a minute, and so longer than a list. */
    private static final int DEFAULT_KEYS = 150_000;

    private static final int MIN_KEYS = 10_000;
    private static final int MAX_KEYS = 10_000_000;

    static UpgradeOptions parse(List<String> arguments) {
        boolean isShort = false;
        int requestsPerSecond = 0;
        int keys = DEFAULT_KEYS;
        for (Iterator<String> args = arguments.iterator(); args.hasNext(); ) {
            String arg = args.next();
            if (arg.equals("--short")) {
                isShort = true;
            } else if (arg.equals("--rate") && args.hasNext()) {
                requestsPerSecond = parseNumber(arg, args.next(), 10, 99_999);
            } else if (arg.equals("--keys") && args.hasNext()) {
                keys = parseNumber(arg, args.next(), MIN_KEYS, MAX_KEYS);
            } else {
                throw new IllegalArgumentException("'" + arg + "' is not an option, or its value is missing");
            }
        }
        int defaultRate = isShort ? 100 : 500;
        return new UpgradeOptions(isShort, requestsPerSecond == 0 ? defaultRate : requestsPerSecond, keys);
    }

    private static int parseNumber(String option, String text, int min, int max) {
        int number = text.matches("[0-9]{1,9}") ? Integer.parseInt(text) : -1;
        if (number < min || number > max) {
            throw new IllegalArgumentException(
                    option + " must be between " + min + " and " + max + ", not '" + text + "'");
        }
        return number;
    }
}
