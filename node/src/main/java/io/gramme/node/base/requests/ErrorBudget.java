package io.gramme.node.base.requests;

/**
 * The error budget of one objective over the last 30 days and the last hour.
 *
 * @param allowedMissRatio the share of requests that may miss the objective
 */
public record ErrorBudget(double allowedMissRatio, long requests, long missed, long hourRequests, long hourMissed) {
    /** Returns the remaining error budget: 1 if untouched, 0 if used up, negative if exceeded. */
    public double remaining() {
        return 1 - spentFraction(requests, missed);
    }

    /** Returns the burn rate of the last hour. At 1, the budget lasts exactly its period. */
    public double burnRate() {
        return spentFraction(hourRequests, hourMissed);
    }

    private double spentFraction(long total, long misses) {
        return misses == 0 ? 0 : misses / (total * allowedMissRatio);
    }

    /** Combines the counts of two event loops. */
    ErrorBudget plus(ErrorBudget other) {
        return new ErrorBudget(
                allowedMissRatio,
                requests + other.requests,
                missed + other.missed,
                hourRequests + other.hourRequests,
                hourMissed + other.hourMissed);
    }
}
