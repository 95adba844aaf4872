package io.gramme.cli.importer;

import io.gramme.cli.command.ShellQuoting;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** A named column of a table. Unless the user sets its type, the type follows from all its values. */
final class Column {
    /** Codes such as 007, which are text without doubt. */
    private static final Pattern LEADING_ZERO = Pattern.compile("0\\d+");

    /** A number with separators, a sign, a currency or a unit. */
    private static final Pattern FORMATTED_NUMBER =
            Pattern.compile("[-+\u2212(]?\\p{Sc}?\\h?\\p{Nd}[\\p{Nd}.,'’\\h]*(?:[-)%\\p{Sc}]|\\h\\p{L}{1,3})?");

    /** How a spreadsheet shows a long number, such as a barcode, after it has dropped the last digits. */
    private static final Pattern ROUNDED = Pattern.compile("\\d([.,]\\d+)?[eE]\\+\\d+");

    /** A hexadecimal id that is also a JSON number, such as 12e345. */
    private static final Pattern HEXADECIMAL = Pattern.compile("\\d+[eE]\\d+");

    private static final Pattern WHOLE_NUMBER = Pattern.compile("-?\\d+");
    private static final Pattern THOUSANDS_POINT = Pattern.compile("-?[1-9]\\d{0,2}\\.\\d{3}");
    private static final Pattern DECIMAL_COMMA = Pattern.compile("-?[\\d.]+,(\\d{1,2}|\\d{4,})");

    /** A value and its line. */
    record Cell(long line, String text) {}

    final int index;
    final String name;
    private final String jsonName;
    private @Nullable ColumnType declaredType;
    private long values;
    private long numbers;
    private long booleans;
    private long codes;
    private long formattedNumbers;
    private boolean hasDecimalPoint;
    private boolean hasDecimalComma;
    private @Nullable Cell firstText;
    private @Nullable Cell firstFraction;
    private @Nullable Cell firstRounded;

    Column(int index, String name) {
        this.index = index;
        this.name = name;
        this.jsonName = ColumnType.TEXT.toJson(name) + ":";
    }

    void declare(ColumnType type) {
        declaredType = type;
    }

    boolean isDeclared() {
        return declaredType != null;
    }

    void observe(long line, String cell, boolean isKey) {
        if (cell.isEmpty() || declaredType != null) {
            return;
        }
        values++;
        if (firstRounded == null && ROUNDED.matcher(cell).matches()) {
            firstRounded = new Cell(line, cell);
        }
        if (LEADING_ZERO.matcher(cell).matches()
                || (isKey && HEXADECIMAL.matcher(cell).matches())) {
            codes++;
        } else if (ColumnType.isJsonNumber(cell)) {
            numbers++;
            if (!hasDecimalPoint && !WHOLE_NUMBER.matcher(cell).matches()) {
                firstFraction = firstFraction == null ? new Cell(line, cell) : firstFraction;
                hasDecimalPoint = !THOUSANDS_POINT.matcher(cell).matches();
            }
        } else {
            firstText = firstText == null ? new Cell(line, cell) : firstText;
            hasDecimalComma = hasDecimalComma || DECIMAL_COMMA.matcher(cell).matches();
            booleans += ColumnType.BOOLEAN.toJson(cell) == null ? 0 : 1;
            formattedNumbers += FORMATTED_NUMBER.matcher(cell).matches() ? 1 : 0;
        }
    }

    ColumnType type() {
        if (declaredType != null) {
            return declaredType;
        }
        if (values > 0 && numbers == values) {
            return ColumnType.NUMBER;
        }
        return values > 0 && booleans == values ? ColumnType.BOOLEAN : ColumnType.TEXT;
    }

    /** The value that keeps a column of mostly numbers from being numeric, if there is one. */
    @Nullable
    Cell firstTextAmongNumbers() {
        return codes == 0 && 2 * (numbers + formattedNumbers) >= values ? firstText : null;
    }

    /** The only value that is not a number, if there are several numbers. */
    @Nullable
    Cell onlyText() {
        return numbers + codes > 1 && numbers + codes == values - 1 ? firstText : null;
    }

    /** The first number with a fraction or an exponent, if all values are numbers. */
    @Nullable
    Cell firstFraction() {
        return numbers == values ? firstFraction : null;
    }

    /** The first value such as 4.00638E+12. */
    @Nullable
    Cell firstRounded() {
        return firstRounded;
    }

    /** Whether every point is followed by three digits, as in 1.200. */
    boolean mayHaveThousandsPoints() {
        return !hasDecimalPoint;
    }

    boolean hasDecimalComma() {
        return hasDecimalComma || declaredType == ColumnType.DECIMAL_COMMA;
    }

    /** The option that sets this column's type. */
    String option(ColumnType type) {
        return "--type " + ShellQuoting.quoteIfNeeded(name + "=" + type.label());
    }

    /** The member of a JSON object for a cell. An empty cell is {@code null}. */
    String toMember(long line, String cell) {
        String json = cell.isEmpty() ? "null" : type().toJson(cell);
        if (json == null) {
            throw InputErrors.at(
                    line,
                    InputErrors.quote(cell) + " in the column " + InputErrors.quote(name) + " does not have the type "
                            + type().label(),
                    "correct the value, or pass another type: text, number (1,234.5), decimal-comma (1.234,5) or"
                            + " boolean");
        }
        return jsonName + json;
    }
}
