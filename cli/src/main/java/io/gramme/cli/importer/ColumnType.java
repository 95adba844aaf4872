package io.gramme.cli.importer;

import io.gramme.cli.command.CommandFailure;
import io.gramme.cli.data.JsonText;
import java.util.Currency;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** How the cells of a column become JSON values. */
final class ColumnType {
    private static final Pattern WITH_POINT = numberPattern("[,'’\\h]", "\\.");
    private static final Pattern WITH_COMMA = numberPattern("[.'’\\h]", ",");
    private static final Pattern CURRENCY = Pattern.compile("\\h?([A-Z]{0,2}\\p{Sc}|[A-Z]{3})\\h?");
    private static final Pattern NEGATIVE = Pattern.compile("\\((.*)\\)|(.*\\d)-");
    private static final Pattern PERCENTAGE = Pattern.compile("(.*?)\\h?%|(0)");
    private static final Pattern TRUE = Pattern.compile("(?i)true|t|yes|y|1");
    private static final Pattern FALSE = Pattern.compile("(?i)false|f|no|n|0");

    static final ColumnType TEXT = new ColumnType("text", JsonText::quote);
    static final ColumnType BOOLEAN = new ColumnType(
            "boolean",
            cell -> TRUE.matcher(cell).matches() ? "true" : FALSE.matcher(cell).matches() ? "false" : null);

    /** Also with a plus sign, leading zeros or thousands separators, as in {@code 1,234.5}. */
    static final ColumnType NUMBER =
            new ColumnType("number", cell -> JsonText.isNumber(cell) ? cell : toNumber(WITH_POINT, cell));

    static final ColumnType DECIMAL_COMMA = new ColumnType("decimal-comma", cell -> toNumber(WITH_COMMA, cell));

    static final List<ColumnType> NUMERIC = List.of(
            NUMBER,
            DECIMAL_COMMA,
            new ColumnType("amount", cell -> toAmount(NUMBER, cell)),
            new ColumnType("amount:comma", cell -> toAmount(DECIMAL_COMMA, cell)),
            new ColumnType("percent", cell -> toPercentage(NUMBER, cell)),
            new ColumnType("percent:comma", cell -> toPercentage(DECIMAL_COMMA, cell)));

    /** The name in {@code --type}. */
    final String label;

    private final Conversion conversion;

    private interface Conversion {
        @Nullable
        String apply(String cell);
    }

    private ColumnType(String label, Conversion conversion) {
        this.label = label;
        this.conversion = conversion;
    }

    static ColumnType named(String name) {
        if (name.matches("(?i)date(:.*)?")) {
            Dates dates = name.contains(":") ? Dates.of(name.substring("date:".length())) : Dates.UNAMBIGUOUS;
            return new ColumnType("date" + name.substring("date".length()), dates::toJson);
        }
        for (List<ColumnType> types : List.of(List.of(TEXT, BOOLEAN), NUMERIC)) {
            for (ColumnType type : types) {
                if (type.label.equalsIgnoreCase(name)) {
                    return type;
                }
            }
        }
        throw CommandFailure.usage(InputErrors.quote(name) + " is not a column type; use text, boolean, "
                + NUMERIC.stream().map(type -> type.label).collect(Collectors.joining(", ")) + ", date or date:FORMAT");
    }

    /** The JSON for a cell that is not empty, or {@code null} if the cell does not have this type. */
    @Nullable
    String toJson(String cell) {
        return conversion.apply(cell);
    }

    boolean isDate() {
        return label.startsWith("date");
    }

    boolean isAmount() {
        return label.startsWith("amount");
    }

    boolean isPercentage() {
        return label.startsWith("percent");
    }

    boolean hasDecimalComma() {
        return label.endsWith("comma");
    }

    /** The currency's symbol or ISO 4217 code in an amount; empty if it has none. */
    static String currencyOf(String cell) {
        Matcher currency = CURRENCY.matcher(cell);
        String name = currency.find() ? currency.group(1) : "";
        try {
            return name.isEmpty() || name.charAt(name.length() - 1) > 'Z' || name.endsWith("$")
                    ? name
                    : Currency.getInstance(name).getCurrencyCode();
        } catch (IllegalArgumentException otherUnit) {
            return "";
        }
    }

    private static @Nullable String toAmount(ColumnType digits, String cell) {
        String number =
                currencyOf(cell).isEmpty() ? cell : CURRENCY.matcher(cell).replaceFirst(" ");
        // The space keeps a symbol between digits, as in 5€50, from being read as nothing.
        number = number.strip().replaceAll("(?<=[-+\u2212(]) | (?=[-)])", "");
        return digits.toJson(NEGATIVE.matcher(number).matches() ? "-" + number.replaceAll("^\\(|[-)]$", "") : number);
    }

    private static @Nullable String toPercentage(ColumnType digits, String cell) {
        Matcher percentage = PERCENTAGE.matcher(cell.strip());
        return percentage.matches() ? digits.toJson(percentage.group(percentage.start(1) < 0 ? 2 : 1)) : null;
    }

    private static Pattern numberPattern(String thousands, String decimal) {
        return Pattern.compile("(?<sign>[-+\u2212]?)(?=" + decimal + "?\\d)(?<whole>[1-9]\\d{0,2}(?:" + thousands
                + "\\d{3}){1,9}|\\d*)(?:" + decimal + "(?<fraction>\\d+))?(?<exponent>[eE][+-]?\\d+)?");
    }

    private static @Nullable String toNumber(Pattern notation, String cell) {
        Matcher number = notation.matcher(cell.strip());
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
