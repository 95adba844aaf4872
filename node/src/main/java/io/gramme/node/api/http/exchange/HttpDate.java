package io.gramme.node.api.http.exchange;

import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.Locale;

/** Formats HTTP dates (RFC 9110 §5.6.7), caching the date part. Confined to one event loop. */
public final class HttpDate {
    private static final DateTimeFormatter DATE_FORMAT =
            DateTimeFormatter.ofPattern("EEE, dd MMM yyyy ", Locale.US).withZone(ZoneOffset.UTC);
    private static final int SECONDS_PER_DAY = 86_400;

    private long cachedDay = Long.MIN_VALUE;
    private String cachedDate = "";

    /** @param millis the wall clock time, which is truncated to seconds */
    public String format(long millis) {
        long seconds = Math.floorDiv(millis, 1_000L);
        long day = Math.floorDiv(seconds, SECONDS_PER_DAY);
        if (day != cachedDay) {
            cachedDate = DATE_FORMAT.format(Instant.ofEpochSecond(seconds));
            cachedDay = day;
        }
        int secondOfDay = Math.floorMod(seconds, SECONDS_PER_DAY);
        StringBuilder text = new StringBuilder(cachedDate.length() + 12).append(cachedDate);
        appendTwoDigits(text, secondOfDay / 3_600).append(':');
        appendTwoDigits(text, secondOfDay / 60 % 60).append(':');
        return appendTwoDigits(text, secondOfDay % 60).append(" GMT").toString();
    }

    private static StringBuilder appendTwoDigits(StringBuilder text, int value) {
        return text.append((char) ('0' + value / 10)).append((char) ('0' + value % 10));
    }
}
