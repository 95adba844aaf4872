package io.gramme.cli.importer;

import io.gramme.cli.command.CommandFailure;
import io.gramme.cli.data.JsonText;
import java.time.DateTimeException;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalTime;
import java.time.ZonedDateTime;
import java.time.format.DateTimeFormatter;
import java.time.format.DateTimeFormatterBuilder;
import java.time.format.ResolverStyle;
import java.time.temporal.ChronoField;
import java.time.temporal.TemporalAccessor;
import java.time.temporal.TemporalQueries;
import java.util.List;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Converts dates to ISO 8601, whose order as text is their order in time. A time with an offset becomes UTC. */
record Dates(List<DateTimeFormatter> formats) {
    /** The formats that leave no doubt about day, month and century. */
    static final Dates UNAMBIGUOUS =
            new Dates(Stream.of("uuuu-M-d", "uuuu/M/d", "[MMMM][MMM] d[,] uuuu", "d[ ][-][MMMM][MMM][ ][-]uuuu")
                    .map(date -> build(new DateTimeFormatterBuilder()
                            .parseCaseInsensitive()
                            .appendPattern(date + "[['T'][ ]H:mm[:ss")
                            .appendFraction(ChronoField.NANO_OF_SECOND, 0, 9, true)
                            .appendPattern("][ ][XXXXX][X]]")))
                    .toList());

    /** A date that starts with its day or month, and so is not in order as text. */
    static final Pattern YEAR_LAST =
            Pattern.compile("(\\d\\d?|\\p{L}{3,9})([-./ ])(\\d\\d?|\\p{L}{3,9}),?\\2(\\d\\d|\\d{4})\\b.*");

    /** A y or u outside quotes, which would read 24 as the year 0024 unless it is made to require four digits. */
    private static final Pattern SINGLE_YEAR_LETTER = Pattern.compile("(?<![yu])[yu](?![yu])(?=([^']*'[^']*')*[^']*$)");

    static final Pattern TWO_DIGIT_YEAR = Pattern.compile("(?<![yu])(yy|uu)(?![yu])(?=([^']*'[^']*')*[^']*$)");

    private static final ZonedDateTime SAMPLE = ZonedDateTime.parse("2031-12-24T18:45:30Z");

    /** Rejects a pattern that would lose part of a date, such as one with mm for the month or with hh but no a. */
    static Dates of(String declared) {
        // The suffix is the first of the hundred years that two digits can mean.
        String pattern = declared.replaceFirst("@[1-9]\\d{3}$", "");
        int firstYear = pattern.equals(declared) ? 2000 : Integer.parseInt(declared.substring(pattern.length() + 1));
        String letters = pattern.replaceAll("'[^']*'", "");
        if (letters.matches(".*[zvV].*")) {
            throw CommandFailure.usage(
                    InputErrors.quote(pattern) + " has the name of a time zone, which is not supported",
                    "write xxx for an offset such as +01:00, or put a fixed name in single quotes, as in H:mm 'UTC'");
        }
        try {
            DateTimeFormatter format = build(pattern, SAMPLE.getYear());
            Dates dates = new Dates(List.of(format));
            String start = letters.matches(".*[HhmsS].*") ? "\"2031-12-24T18" : "\"2031-12-24\"";
            if (letters.matches("[yuMdEHhmsSaXxZ\\P{Alpha}]+")
                    && String.valueOf(dates.toJson(format.format(SAMPLE))).startsWith(start)) {
                return new Dates(List.of(build(pattern, firstYear)));
            }
        } catch (IllegalArgumentException | DateTimeException invalid) {
            // Reported below.
        }
        throw CommandFailure.usage(
                InputErrors.quote(pattern) + " is not a date format",
                "write d for the day, M for the month and yyyy for the year, as in date:d/M/yyyy, 'date:d.M.yyyy H:mm:ss'"
                        + " or 'date:M/d/yyyy h:mm a'");
    }

    private static DateTimeFormatter build(String pattern, int firstYear) {
        String[] parts =
                TWO_DIGIT_YEAR.split(SINGLE_YEAR_LETTER.matcher(pattern).replaceAll("$0$0$0$0"), -1);
        DateTimeFormatterBuilder builder =
                new DateTimeFormatterBuilder().parseCaseInsensitive().appendPattern(parts[0]);
        for (int i = 1; i < parts.length; i++) {
            builder.appendValueReduced(ChronoField.YEAR_OF_ERA, 2, 2, firstYear).appendPattern(parts[i]);
        }
        return build(builder);
    }

    private static DateTimeFormatter build(DateTimeFormatterBuilder builder) {
        return builder.parseDefaulting(ChronoField.ERA, 1)
                .toFormatter(Locale.ENGLISH)
                .withResolverStyle(ResolverStyle.STRICT);
    }

    /** The types that may fit a date that has its day and month as numbers, and a full year. */
    static List<ColumnType> candidateTypes(String cell) {
        Matcher date = YEAR_LAST.matcher(cell);
        if (!date.matches()) {
            return List.of();
        }
        return Stream.of("d/M/yyyy", "M/d/yyyy")
                .flatMap(order -> Stream.of("", " H:mm", " H:mm:ss", " h:mm a", " h:mm:ss a")
                        .map(time -> ColumnType.named("date:" + order.replace("/", date.group(2)) + time)))
                .toList();
    }

    @Nullable
    String toJson(String cell) {
        for (DateTimeFormatter format : formats) {
            try {
                TemporalAccessor parsed = format.parse(cell.strip());
                LocalDate date = LocalDate.from(parsed);
                LocalTime time = parsed.query(TemporalQueries.localTime());
                if (time != null && parsed.query(TemporalQueries.offset()) != null) {
                    // Z would sort after the digits of a longer fraction, whereas the plus sign sorts before them.
                    return JsonText.quote(Instant.from(parsed).toString().replace("Z", "+00:00"));
                }
                return JsonText.quote(date + (time == null ? "" : "T" + DateTimeFormatter.ISO_LOCAL_TIME.format(time)));
            } catch (DateTimeException otherFormat) {
                // The next format may fit.
            }
        }
        return null;
    }
}
