package io.gramme.node.api.http.exchange;

import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.Locale;

/** Formats HTTP dates (RFC 9110 §5.6.7), caching the date part. Confined to one event loop. */
public final class HttpDate {
    private static final DateTimeFormatter DAY =
            DateTimeFormatter.ofPattern("EEE, dd MMM yyyy ", Locale.US).withZone(ZoneOffset.UTC);
    private static final int DAY_SECONDS = 86_400;

    private long latestDay = Long.MIN_VALUE;
    private String date = "";

    /** @param millis the wall clock time, which is truncated to seconds */
    public String text(long millis) {
        long seconds = Math.floorDiv(millis, 1_000L);
        long day = Math.floorDiv(seconds, DAY_SECONDS);
        if (day != latestDay) {
            date = DAY.format(Instant.ofEpochSecond(seconds));
            latestDay = day;
        }
        int second = Math.floorMod(seconds, DAY_SECONDS);
        StringBuilder text = new StringBuilder(date.length() + 12).append(date);
        put(text, second / 3_600).append(':');
        put(text, second / 60 % 60).append(':');
        return put(text, second % 60).append(" GMT").toString();
    }

    private static StringBuilder put(StringBuilder text, int twoDigits) {
        return text.append((char) ('0' + twoDigits / 10)).append((char) ('0' + twoDigits % 10));
    }
}
