package io.gramme.kafka;

import java.time.Instant;
import java.time.format.DateTimeFormatter;
import java.time.format.DateTimeFormatterBuilder;
import java.util.Locale;
import java.util.regex.Pattern;

/**
 * Formats the values of headers for sink connectors, whose default {@code SimpleHeaderConverter} infers each header's
 * type from its text. Older workers also expand a number such as {@code 514873e524383653} to all its digits, which
 * stalls the sink (KAFKA-17792). Quoted text remains a string.
 *
 * <p>Only the affected values are quoted, because other consumers compare headers with unquoted text.
 */
final class HeaderTexts {
    private static final Pattern DIGITS = Pattern.compile("\\d+");
    private static final Pattern NUMBER_WITH_EXPONENT = Pattern.compile("[-+]?[\\d.]+[eE][-+]?\\d+");
    private static final Pattern MEDIA_TYPE_START = Pattern.compile("[A-Za-z*]");
    private static final DateTimeFormatter WITH_MILLIS =
            new DateTimeFormatterBuilder().appendInstant(3).toFormatter(Locale.ROOT);

    private HeaderTexts() {}

    static String etag(String etag) {
        return quoteIf(
                DIGITS.matcher(etag).matches()
                        || NUMBER_WITH_EXPONENT.matcher(etag).matches(),
                etag);
    }

    /** A name such as {@code 2026} stays unquoted: it has the same type in all records, and cannot stall a sink. */
    static String bucket(String name) {
        return quoteIf(NUMBER_WITH_EXPONENT.matcher(name).matches(), name);
    }

    /** Writers can store any text as the content type. */
    static String contentType(String contentType) {
        return quoteIf(
                !contentType.isEmpty() && !MEDIA_TYPE_START.matcher(contentType).lookingAt(), contentType);
    }

    /** Includes the milliseconds even if they are zero, because the converter infers a timestamp only with them. */
    static String time(Instant time) {
        return WITH_MILLIS.format(time);
    }

    private static String quoteIf(boolean condition, String text) {
        return condition ? '"' + text + '"' : text;
    }
}
