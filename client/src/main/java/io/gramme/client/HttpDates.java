package io.gramme.client;

import java.time.Instant;

/** Parses HTTP dates (RFC 9110 §5.6.7), such as {@code Fri, 18 Dec 2026 16:19:16 GMT}. */
final class HttpDates {
    private static final String MONTHS = "JanFebMarAprMayJunJulAugSepOctNovDec";
    private static final int LENGTH = 29;

    private HttpDates() {}

    /** Returns {@link Instant#EPOCH} if the text is not an HTTP date. */
    static Instant parse(String text) {
        if (text.length() != LENGTH || !text.endsWith(" GMT")) {
            return Instant.EPOCH;
        }
        int month = MONTHS.indexOf(text.substring(8, 11)) / 3 + 1;
        int day = number(text, 5, 7);
        int year = number(text, 12, 16);
        long seconds = 3_600L * number(text, 17, 19) + 60L * number(text, 20, 22) + number(text, 23, 25);
        return Instant.ofEpochSecond(86_400L * days(year, month, day) + seconds);
    }

    private static int number(String text, int from, int to) {
        int number = 0;
        for (int i = from; i < to; i++) {
            number = 10 * number + Math.max(0, Character.digit(text.charAt(i), 10));
        }
        return number;
    }

    /** Returns the days since 1970 in the Gregorian calendar, computed with years that begin in March. */
    private static long days(int year, int month, int day) {
        int marchYear = month > 2 ? year : year - 1;
        int marchMonth = (month + 9) % 12;
        int leapDays = marchYear / 4 - marchYear / 100 + marchYear / 400;
        return 365L * marchYear + leapDays + (153 * marchMonth + 2) / 5 + day - 1 - 719_468;
    }
}
