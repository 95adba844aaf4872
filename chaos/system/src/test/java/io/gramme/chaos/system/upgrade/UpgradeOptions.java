package io.gramme.chaos.system.upgrade;

import java.util.Iterator;
import java.util.List;

/**
 * What {@code ./chaos/run upgrade} is told; its script has taken {@code --from}.
 *
 * @param isShort for builds, which may have to share their machine: one node goes back, not all, and the SDK is more patient
 *     than by default
 * @param perSecond requests of all applications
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
                    throw new IllegalArgumentException("--rate takes 10 to 99999, not '" + rate + "'");
                }
                perSecond = Integer.parseInt(rate);
            } else {
                throw new IllegalArgumentException("'" + word + "' is no option, or lacks its value");
            }
        }
        int usual = isShort ? 100 : 500;
        return new UpgradeOptions(isShort, perSecond == 0 ? usual : perSecond);
    }
}
