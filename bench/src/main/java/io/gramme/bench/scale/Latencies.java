package io.gramme.bench.scale;

import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Arrays;
import java.util.List;
import java.util.stream.LongStream;

/** The requests of one client over a whole run. Times are microseconds since 1970, which all processes share. */
final class Latencies {
    private final LongStream.Builder requestLog = LongStream.builder();
    private final LongStream.Builder sentLog = LongStream.builder();
    private long[] requests = {};
    private long[] sent = {};
    private int failures;

    /** A part of the run, from its start and before its end. */
    record Period(long fromMicros, long toMicros) {
        boolean contains(long micros) {
            return micros >= fromMicros && micros < toMicros;
        }
    }

    static long nowMicros() {
        return ChronoUnit.MICROS.between(Instant.EPOCH, Instant.now());
    }

    /** @param latencyMicros from the time at which the request was due */
    synchronized void onRequest(long dueMicros, long latencyMicros, boolean hasFailed) {
        requestLog.add(dueMicros).add(latencyMicros);
        failures += hasFailed ? 1 : 0;
    }

    /** Records an attempt, a hedge or a probe. */
    synchronized void onSent(long micros) {
        sentLog.add(micros);
    }

    /** Ends the recording. The other methods need this first. */
    synchronized Latencies finish() {
        requests = requestLog.build().toArray();
        sent = sentLog.build().toArray();
        return this;
    }

    int failures() {
        return failures;
    }

    /** Returns a percentile of the requests that were due in a period, or NaN if there were none. */
    double millis(double percentile, Period period) {
        long[] sorted = within(period).sorted().toArray();
        return sorted.length == 0 ? Double.NaN : sorted[(int) Math.ceil(sorted.length * percentile / 100) - 1] / 1e3;
    }

    private LongStream within(Period period) {
        return LongStream.range(0, requests.length / 2)
                .filter(i -> period.contains(requests[(int) (2 * i)]))
                .map(i -> requests[(int) (2 * i + 1)]);
    }

    boolean countsAttempts() {
        return sent.length > 0;
    }

    double extraPercent(List<Period> periods) {
        double attempts = periods.stream()
                .mapToLong(
                        period -> Arrays.stream(sent).filter(period::contains).count())
                .sum();
        return 100 * (attempts / periods.stream().flatMapToLong(this::within).count() - 1);
    }
}
