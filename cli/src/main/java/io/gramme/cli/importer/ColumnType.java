package io.gramme.cli.importer;

import com.fasterxml.jackson.core.io.JsonStringEncoder;
import io.gramme.cli.command.CommandFailure;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** How the cells of a column become JSON values. */
enum ColumnType {
    TEXT,
    /** Also with a plus sign, leading zeros or thousands separators, as in {@code 1,234.5}. */
    NUMBER,
    /** A number such as {@code 1.234,5}. */
    DECIMAL_COMMA,
    BOOLEAN;

    private static final Pattern JSON_NUMBER = Pattern.compile("-?(0|[1-9]\\d*)(\\.\\d+)?([eE][+-]?\\d+)?");
    private static final Pattern WITH_POINT = numberPattern("[,'’\\h]", "\\.");
    private static final Pattern WITH_COMMA = numberPattern("[.'’\\h]", ",");

    private static Pattern numberPattern(String thousands, String decimal) {
        return Pattern.compile("(?<sign>[-+\u2212]?)(?=" + decimal + "?\\d)(?<whole>[1-9]\\d{0,2}(?:" + thousands
                + "\\d{3}){1,9}|\\d*)(?:" + decimal + "(?<fraction>\\d+))?(?<exponent>[eE][+-]?\\d+)?");
    }

    static ColumnType named(String name) {
        for (ColumnType type : values()) {
            if (type.label().equalsIgnoreCase(name)) {
                return type;
            }
        }
        throw CommandFailure.usage(
                InputErrors.quote(name) + " is not a column type; use text, number, decimal-comma or boolean");
    }

    /** The name in {@code --type}. */
    String label() {
        return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }

    static boolean isJsonNumber(String cell) {
        return JSON_NUMBER.matcher(cell).matches();
    }

    /** The JSON for a cell that is not empty, or {@code null} if the cell does not have this type. */
    @Nullable
    String toJson(String cell) {
        return switch (this) {
            case TEXT -> '"' + new String(JsonStringEncoder.getInstance().quoteAsString(cell)) + '"';
            case NUMBER -> isJsonNumber(cell) ? cell : toNumber(WITH_POINT.matcher(cell.strip()));
            case DECIMAL_COMMA -> toNumber(WITH_COMMA.matcher(cell.strip()));
            case BOOLEAN -> cell.equalsIgnoreCase("true") ? "true" : cell.equalsIgnoreCase("false") ? "false" : null;
        };
    }

    private static @Nullable String toNumber(Matcher number) {
        if (!number.matches()) {
            return null;
        }
        String whole = number.group("whole").replaceAll("^0+|\\D", "");
        String fraction = number.group("fraction");
        String exponent = number.group("exponent");
        return (number.group("sign").matches("\\+?") ? "" : "-")
                + (whole.isEmpty() ? "0" : whole)
                + (fraction == null ? "" : "." + fraction)
                + (exponent == null ? "" : exponent);
    }
}
