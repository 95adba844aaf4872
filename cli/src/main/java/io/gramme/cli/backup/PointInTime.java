package io.gramme.cli.backup;

import io.gramme.cli.api.ConfirmationPrompt;
import io.gramme.cli.command.CommandFailure;
import io.gramme.common.text.Units;
import java.io.IOException;
import java.nio.file.Path;
import java.time.DateTimeException;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.LocalTime;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.time.zone.ZoneOffsetTransition;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Parses the time of a restore. A text that could mean two times, or none, is refused rather than guessed. */
final class PointInTime {
    private static final Pattern CLOCK_TIME = Pattern.compile(
            "(?:(\\d{4}-\\d\\d-\\d\\d)[T ] *)?(\\d\\d?:\\d\\d(?::\\d\\d(?:\\.\\d{1,9})?)?) *(Z|UTC|[+-]\\d\\d(?::?\\d\\d)?)?");
    private static final String FORMS = "give a time such as 10:42, 10:42:30, '2026-01-31 10:42', 2026-01-31T10:42:00Z"
            + " or '15m ago', or 13 digits of epoch milliseconds";

    /** A zone in POSIX's syntax: a name, the offset west of Greenwich, and optionally a rule for summer time. */
    private static final Pattern POSIX_ZONE =
            Pattern.compile(":?(?:[A-Za-z]{3,}|<[^>]+>)([+-]?)(\\d\\d?)((?::\\d\\d){0,2})(.*)");

    private PointInTime() {}

    static long parse(String text, long nowMillis) {
        return parse(text, nowMillis, dependsOnZone(text) ? zoneOf(System.getenv("TZ")) : ZoneOffset.UTC);
    }

    /** The zone that {@code date} uses. Java would invert the offset of {@code GMT+3}, and ignore a rule or a file. */
    static ZoneId zoneOf(@Nullable String variable) {
        if (variable != null && variable.matches(":?/.*")) {
            return zoneOfFile(Path.of(variable.replaceFirst("^:", "")));
        }
        Matcher posix = POSIX_ZONE.matcher(String.valueOf(variable));
        if (!posix.matches()
                || ZoneId.getAvailableZoneIds().contains(posix.group().replace(":", ""))) {
            return ZoneId.systemDefault();
        }
        int hours = Integer.parseInt(posix.group(2));
        BackupSelection.require(
                posix.group(4).isEmpty() && hours < 18,
                "TZ=" + variable
                        + " is not supported; give the time with its offset, as in 10:42+01:00, or set TZ to a name such as Europe/Berlin");
        return ZoneOffset.of(
                (posix.group(1).equals("-") ? "+" : "-") + (hours < 10 ? "0" : "") + hours + posix.group(3));
    }

    private static ZoneId zoneOfFile(Path file) {
        try {
            return ZoneId.of(file.toRealPath().toString().replaceFirst(".*/zoneinfo[^/]*/(posix/)?", ""));
        } catch (IOException | DateTimeException unnamed) {
            return ZoneId.systemDefault();
        }
    }

    /** Returns epoch milliseconds. A time without an offset is in {@code zone}, and one without a date is today's. */
    static long parse(String text, long nowMillis, ZoneId zone) {
        String upper = text.strip().toUpperCase(Locale.ROOT);
        Matcher clock = CLOCK_TIME.matcher(upper);
        try {
            if (upper.equals("NOW")) {
                return nowMillis;
            } else if (upper.endsWith("AGO")) {
                BackupSelection.require(
                        !ConfirmationPrompt.isAmbiguous(text.replaceFirst("(?i)ago\\s*$", "")),
                        "'" + text + "' could mean months; write minutes as in '6m ago', or days as in '180d ago'");
                String amount = upper.toLowerCase(Locale.ROOT)
                        .replaceAll("\\s|ago$", "")
                        .replaceAll("(?<=\\d)(?:(s)ec(?:ond)?|(m)in(?:ute)?|(h)our|(d)ay)s?", "$1$2$3$4");
                return nowMillis - Units.parseMillis(amount);
            } else if (upper.matches("[1-9]\\d{12}")) {
                return requirePast(text, Long.parseLong(upper), nowMillis);
            } else if (clock.matches()) {
                ZoneId named = clock.group(3) == null ? zone : ZoneId.of(clock.group(3));
                LocalDate date = clock.group(1) == null
                        ? LocalDate.ofInstant(Instant.ofEpochMilli(nowMillis), named)
                        : LocalDate.parse(clock.group(1));
                LocalTime time = LocalTime.parse(clock.group(2).replaceFirst("^\\d:", "0$0"));
                return requirePast(text, resolve(text, date.atTime(time), named), nowMillis);
            }
        } catch (DateTimeException | IllegalArgumentException e) {
            // Reported like any other text that is not a time.
        }
        throw CommandFailure.usage("'" + text + "' is not a time; " + FORMS);
    }

    static boolean dependsOnZone(String text) {
        Matcher clock = CLOCK_TIME.matcher(text.strip().toUpperCase(Locale.ROOT));
        return clock.matches() && clock.group(3) == null;
    }

    private static long resolve(String text, LocalDateTime local, ZoneId zone) {
        ZoneOffsetTransition change = zone.getRules().getTransition(local);
        if (change != null) {
            throw CommandFailure.usage(
                    "'" + text + "' " + (change.isOverlap() ? "occurs twice" : "does not occur") + " in " + zone
                            + ", because the clocks change; write " + local.atOffset(change.getOffsetBefore()) + " or "
                            + local.atOffset(change.getOffsetAfter()));
        }
        return local.atZone(zone).toInstant().toEpochMilli();
    }

    private static long requirePast(String text, long millis, long nowMillis) {
        if (millis > nowMillis) {
            throw CommandFailure.usage("'" + text + "' is " + format(millis) + ", which is in the future (it is "
                    + format(nowMillis) + "); give an earlier time with its date, or use --latest");
        }
        return millis;
    }

    /** The time in UTC, in a form that {@link #parse} reads. */
    static String format(long millis) {
        return Instant.ofEpochMilli(millis).toString();
    }
}
