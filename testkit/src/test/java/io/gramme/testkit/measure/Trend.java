package io.gramme.testkit.measure;

import java.util.Collections;
import java.util.List;
import java.util.function.ToLongFunction;

/** The extremes of the middle and last thirds of a series. Extremes are compared because resource use is a sawtooth. */
public record Trend(long middle, long last) {
    public static Trend ofPeaks(List<Long> samples) {
        return of(samples, Collections::max);
    }

    /** For a resource with irregular bursts. A leak raises every later sample, and so also the lowest. */
    public static Trend ofMinimums(List<Long> samples) {
        return of(samples, Collections::min);
    }

    private static Trend of(List<Long> samples, ToLongFunction<List<Long>> extreme) {
        int count = samples.size();
        List<Long> middle = samples.subList(count / 3, count * 2 / 3);
        List<Long> last = samples.subList(count * 2 / 3, count);
        return new Trend(
                middle.isEmpty() ? 0 : extreme.applyAsLong(middle), last.isEmpty() ? 0 : extreme.applyAsLong(last));
    }

    /** Returns whether the extreme grew by at most 10 % plus an allowance, such as one log segment. */
    public boolean isStable(long allowance) {
        return last <= middle + middle / 10 + allowance;
    }
}
