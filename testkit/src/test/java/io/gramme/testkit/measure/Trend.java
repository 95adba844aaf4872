package io.gramme.testkit.measure;

import java.util.List;

/** The peaks of the middle and last thirds of a series. Peaks are compared because resource use is a sawtooth. */
public record Trend(long middlePeak, long lastPeak) {
    public static Trend of(List<Long> samples) {
        int count = samples.size();
        return new Trend(peak(samples.subList(count / 3, count * 2 / 3)), peak(samples.subList(count * 2 / 3, count)));
    }

    private static long peak(List<Long> samples) {
        return samples.stream().max(Long::compare).orElse(0L);
    }

    /** Returns whether the peak grew by at most 10 % plus an allowance, such as one log segment. */
    public boolean isStable(long allowance) {
        return lastPeak <= middlePeak + middlePeak / 10 + allowance;
    }
}
