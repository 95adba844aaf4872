package io.gramme.chaos.run;

import java.util.Locale;

/** The fraction of runs that failed, with its exact 95 % confidence interval (Clopper and Pearson 1934). */
record FailureRate(long failures, long runs) {
    private static final double TAIL = 0.025;
    private static final int BISECTIONS = 50;

    double lowerBound() {
        return failures == 0 ? 0 : rateAtWhich(failures - 1, 1 - TAIL);
    }

    double upperBound() {
        return failures == runs ? 1 : rateAtWhich(failures, TAIL);
    }

    /** The rate at which at most {@code count} runs fail with the given probability. */
    private double rateAtWhich(long count, double probability) {
        double low = 0;
        double high = 1;
        for (int i = 0; i < BISECTIONS; i++) {
            double middle = (low + high) / 2;
            if (probabilityOfAtMost(count, middle) > probability) {
                low = middle;
            } else {
                high = middle;
            }
        }
        return low;
    }

    /** The binomial distribution function. Its terms are logarithms, because the first ones underflow. */
    private double probabilityOfAtMost(long count, double rate) {
        double logTerm = runs * Math.log1p(-rate);
        double sum = Math.exp(logTerm);
        for (long k = 1; k <= count; k++) {
            logTerm += Math.log((runs - k + 1) * rate / (k * (1 - rate)));
            sum += Math.exp(logTerm);
        }
        return sum;
    }

    @Override
    public String toString() {
        return String.format(
                Locale.ROOT,
                "%d of %d failed: %.2f %% (95 %% confidence interval %.2f to %.2f %%)",
                failures,
                runs,
                100.0 * failures / runs,
                100 * lowerBound(),
                100 * upperBound());
    }
}
