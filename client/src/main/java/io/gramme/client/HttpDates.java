package io.gramme.client;

import java.time.Instant;
import java.time.LocalDate;

/**
 * Parses the times in responses, without the cost of {@code java.time.format}: HTTP dates (RFC 9110 §5.6.7), such as
 * {@code Fri, 18 Dec 2026 16:19:16 GMT}, and ISO 8601 instants.
 */
final class HttpDates {
    private static final String MONTHS = "JanFebMarAprMayJunJulAugSepOctNovDec";
    private static final int HTTP_DATE_LENGTH = 29;
    /** The longest usual form of an instant before its final Z; a zero stands for any digit. */
    private static final String ISO_TEMPLATE = "0000-00-00T00:00:00.000000000";

    private static final int ISO_SECONDS_END = 19;

    private HttpDates() {}

    /** Returns {@link Instant#EPOCH} if the text is not an HTTP date. */
    static Instant parse(String text) {
        if (text.length() != HTTP_DATE_LENGTH || !text.endsWith(" GMT")) {
            return Instant.EPOCH;
        }
        int month = MONTHS.indexOf(text.substring(8, 11)) / 3 + 1;
        int day = parseDigits(text, 5, 7);
        int year = parseDigits(text, 12, 16);
        long seconds = 3_600L * parseDigits(text, 17, 19) + 60L * parseDigits(text, 20, 22) + parseDigits(text, 23, 25);
        return Instant.ofEpochSecond(86_400L * epochDay(year, month, day) + seconds);
    }

    /** Equivalent to {@link Instant#parse}, which it calls only for unusual text. */
    static Instant parseIso(String text) {
        int end = text.length() - 1;
        boolean isCommonFormat = end >= ISO_SECONDS_END && end <= ISO_TEMPLATE.length() && text.charAt(end) == 'Z';
        for (int i = 0; isCommonFormat && i < end; i++) {
            char c = text.charAt(i);
            isCommonFormat = ISO_TEMPLATE.charAt(i) == '0' ? c >= '0' && c <= '9' : c == ISO_TEMPLATE.charAt(i);
        }
        if (!isCommonFormat
                || parseDigits(text, 11, 13) > 23
                || parseDigits(text, 14, 16) > 59
                || parseDigits(text, 17, 19) > 59) {
            return Instant.parse(text);
        }
        int nanos = parseDigits(text, ISO_SECONDS_END + 1, end);
        for (int i = Math.max(end, ISO_SECONDS_END + 1); i < ISO_TEMPLATE.length(); i++) {
            nanos *= 10;
        }
        long epochDays = LocalDate.of(parseDigits(text, 0, 4), parseDigits(text, 5, 7), parseDigits(text, 8, 10))
                .toEpochDay();
        long seconds = 3_600L * parseDigits(text, 11, 13) + 60L * parseDigits(text, 14, 16) + parseDigits(text, 17, 19);
        return Instant.ofEpochSecond(86_400L * epochDays + seconds, nanos);
    }

    private static int parseDigits(String text, int from, int to) {
        int number = 0;
        for (int i = from; i < to; i++) {
            number = 10 * number + Math.max(0, Character.digit(text.charAt(i), 10));
        }
        return number;
    }

    /** Returns the days since 1970 in the Gregorian calendar, computed with years that begin in March. */
    private static long epochDay(int year, int month, int day) {
        int marchYear = month > 2 ? year : year - 1;
        int marchMonth = (month + 9) % 12;
        int leapDays = marchYear / 4 - marchYear / 100 + marchYear / 400;
        return 365L * marchYear + leapDays + (153 * marchMonth + 2) / 5 + day - 1 - 719_468;
    }
}
