package io.gramme.chaos.system.upgrade;

import java.util.Iterator;
import java.util.List;

/**
 * The options of {@code ./chaos/run upgrade}, except {@code --from}, which the script handles.
 *
 * @param isShort for builds on shared machines: rolls back only one node and uses longer SDK timeouts
 * @param perSecond the total request rate of all applications
 */
record UpgradeOptions(boolean isShort, int perSecond) {
    static final String USAGE = "usage: ./chaos/run upgrade [--from RELEASE] [--short] [--rate REQUESTS_PER_SECOND]";

    static UpgradeOptions parse(List<String> arguments) {
        boolean isShort = false;
        int perSecond = 0;
        for (Iterator<String> words = arguments.iterator(); words.hasNext(); ) {
            String word = words.next();
            if (word.equals("--short")) {
                isShort = true;
            } else if (word.equals("--rate") && words.hasNext()) {
                String rate = words.next();
                if (!rate.matches("[1-9][0-9]{1,4}")) {
                    throw new IllegalArgumentException("--rate must be between 10 and 99999, not '" + rate + "'");
                }
                perSecond = Integer.parseInt(rate);
            } else {
                throw new IllegalArgumentException("'" + word + "' is not an option, or its value is missing");
            }
        }
        int usual = isShort ? 100 : 500;
        return new UpgradeOptions(isShort, perSecond == 0 ? usual : perSecond);
    }
}
