package io.gramme.cli.verify;

import java.util.List;
import java.util.Locale;

/**
 * The result of one check.
 *
 * @param detail the reason, unless the check passed
 * @param counterexample lines that show the offending operations
 */
record Verdict(Result result, String detail, List<String> counterexample) {
    static final Verdict PASSED = new Verdict(Result.PASSED, "", List.of());

    /** The results, from the least to the most serious. */
    enum Result {
        SKIPPED,
        PASSED,
        INCONCLUSIVE,
        VIOLATED;

        @Override
        public String toString() {
            return name().toLowerCase(Locale.ROOT);
        }
    }

    static Verdict inconclusive(String detail) {
        return new Verdict(Result.INCONCLUSIVE, detail, List.of());
    }

    /** Returns the more serious verdict, or this one if they are equally serious. */
    Verdict worst(Verdict other) {
        return other.result.compareTo(result) > 0 ? other : this;
    }
}
