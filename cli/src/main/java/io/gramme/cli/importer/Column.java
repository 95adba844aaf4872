package io.gramme.cli.importer;

import io.gramme.cli.data.JsonText;
import io.gramme.cli.output.Console;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** A named column of a table. Unless the user sets its type, the type follows from all its values. */
final class Column {
    /** Codes such as 007, which are text without doubt. */
    private static final Pattern LEADING_ZERO = Pattern.compile("0\\d+");

    /** A number with separators, a sign, a currency or a unit. */
    private static final Pattern FORMATTED_NUMBER = Pattern.compile(
            "[-+\u2212(]?(?:[A-Z]{0,2}\\p{Sc}|USD|EUR|GBP|CHF)?\\h?-?[.,]?\\p{Nd}[\\p{Nd}.,'’\\h]*(?:[-)%\\p{Sc}]|\\h\\p{L}{1,3})?");

    /** How a spreadsheet shows a long number, such as a barcode, after it has dropped the last digits. */
    private static final Pattern ROUNDED = Pattern.compile("\\d([.,]\\d+)?[eE]\\+\\d+");

    /** A hexadecimal id that is also a JSON number, such as 12e345. */
    private static final Pattern HEXADECIMAL = Pattern.compile("\\d+[eE]\\d+");

    private static final Pattern WHOLE_NUMBER = Pattern.compile("-?\\d+");
    private static final Pattern THOUSANDS_POINT = Pattern.compile("-?[1-9]\\d{0,2}\\.\\d{3}");
    private static final Pattern DECIMAL_COMMA = Pattern.compile("-?[\\d.]+,(\\d{1,2}|\\d{4,})");

    /** What other tools write for a missing value, including nothing. */
    private static final Pattern MARKER =
            Pattern.compile("(?i)#?n[/.]?a\\.?|<na>|null|nan|none|nil|missing|unknown|\\\\N|[-–—.?*]{0,3}");

    private static final int MAX_MARKER_CHARS = 7;
    private static final int MAX_WORDS = 5;

    /** A value and its line. */
    record Cell(long line, String text) {}

    final int index;
    final String name;

    /** The cells that the user has declared to be null. */
    final Set<String> nullMarkers = new HashSet<>();

    /** The column's cells that look like missing values. */
    final Set<String> markers = new HashSet<>();

    private final String jsonName;
    private final boolean quotedText;
    private final boolean isExact;
    private final boolean hasExactMarkers;

    /** The first cells without digits that are not of the column's type, and the number of rows of each. */
    private final Map<String, Long> words = new LinkedHashMap<>();

    /** The types that fit all cells with digits. */
    private final List<ColumnType> fittingTypes = new ArrayList<>(ColumnType.NUMERIC);

    private @Nullable ColumnType declaredType;
    private String currency = "";
    private long trimmedCells;
    private long emptyStrings;
    private long values;
    private long numbers;
    private long quotedNumbers;
    private long quotedCells;
    private long plainCells;
    private long booleans;
    private long codes;
    private long markerCount;
    private long formattedNumbers;
    private boolean hasEmptyCell;
    private boolean hasDecimalPoint;
    private boolean hasDecimalComma;
    private @Nullable Cell firstText;
    private @Nullable Cell firstFormatted;
    private @Nullable Cell firstFraction;
    private @Nullable Cell firstRounded;

    Column(int index, String name, TableOptions options) {
        this.index = index;
        this.name = name;
        this.quotedText = options.quotedText;
        this.isExact = options.isExact();
        this.hasExactMarkers = options.hasExactMarkers();
        this.jsonName = JsonText.quote(name) + ":";
    }

    void declare(ColumnType type) {
        declaredType = type;
    }

    boolean isDeclared() {
        return declaredType != null;
    }

    boolean isQuotedText(TableRow row) {
        return quotedText && row.quoted().get(index);
    }

    private boolean isNull(TableRow row) {
        boolean isMarked =
                hasExactMarkers && !nullMarkers.isEmpty() && index < row.cells().size();
        boolean keepsEmptyString = isExact && (isMarked || row.emptyStrings().get(index)) && !isConverted();
        boolean isText = isQuotedText(row)
                || (isMarked && row.quoted().get(index) && !row.cell(this).isEmpty() && !isConverted());
        return (row.cell(this).isEmpty() && !keepsEmptyString) || (nullMarkers.contains(row.cell(this)) && !isText);
    }

    /** Whether the user has chosen a type that replaces the text of the cells. */
    private boolean isConverted() {
        return declaredType != null && !declaredType.equals(ColumnType.TEXT);
    }

    /** The cells that lose spaces or their empty string, although no option asks for that. */
    long changedCells() {
        boolean losesEmptyStrings =
                !isExact && !nullMarkers.contains("") && !(quotedText && type().equals(ColumnType.TEXT));
        return isConverted() ? 0 : trimmedCells + (losesEmptyStrings ? emptyStrings : 0);
    }

    static boolean isMissing(String text) {
        return text.length() <= MAX_MARKER_CHARS && MARKER.matcher(text).matches();
    }

    void observe(TableRow row, boolean isKey) {
        trimmedCells += row.trimmed().get(index) ? 1 : 0;
        hasEmptyCell |= row.cell(this).isEmpty();
        emptyStrings += row.emptyStrings().get(index) ? 1 : 0;
        if (isNull(row) || ColumnType.TEXT.equals(declaredType)) {
            return;
        } else if (declaredType != null) {
            String text = row.cell(this);
            if (!hasDigit(text) && declaredType.toJson(text) == null) {
                countWord(text);
            }
            return;
        }
        Cell cell = new Cell(row.line(), row.cell(this));
        String text = cell.text;
        boolean isNumber = JsonText.isNumber(text);
        boolean startsLikeNumber = JsonText.startsLikeNumber(text);
        values++;
        if (isQuotedText(row)) {
            quotedCells++;
        } else if (isNumber || text.equals("true") || text.equals("false")) {
            plainCells++;
        }
        if (firstRounded == null
                && startsLikeNumber
                && text.indexOf('+') > 0
                && ROUNDED.matcher(text).matches()) {
            firstRounded = cell;
        }
        if (isQuotedText(row)
                || (text.startsWith("0") && LEADING_ZERO.matcher(text).matches())
                || (isKey && startsLikeNumber && HEXADECIMAL.matcher(text).matches())) {
            codes++;
        } else if (isNumber) {
            quotedNumbers += row.quoted().get(index) ? 1 : 0;
            observeNumber(cell);
        } else {
            observeText(cell, isKey);
        }
    }

    private void observeNumber(Cell cell) {
        numbers++;
        if (!hasDecimalPoint && !WHOLE_NUMBER.matcher(cell.text).matches()) {
            firstFraction = firstFraction == null ? cell : firstFraction;
            hasDecimalPoint = !THOUSANDS_POINT.matcher(cell.text).matches();
        }
        fittingTypes.removeIf(
                type -> type.isPercentage() ? !cell.text.equals("0") : hasDecimalPoint && type.hasDecimalComma());
    }

    private void observeText(Cell cell, boolean isKey) {
        String text = cell.text;
        firstText = firstText == null ? cell : firstText;
        hasDecimalComma = hasDecimalComma
                || (text.indexOf(',') > 0 && DECIMAL_COMMA.matcher(text).matches());
        booleans += text.equalsIgnoreCase("true") || text.equalsIgnoreCase("false") ? 1 : 0;
        if (!isKey && isMissing(text)) {
            markerCount++;
            markers.add(text);
        }
        if (hasDigit(text)) {
            formattedNumbers += FORMATTED_NUMBER.matcher(text).matches() ? 1 : 0;
            firstFormatted = firstFormatted == null ? cell : firstFormatted;
            fittingTypes.removeIf(type -> type.toJson(text) == null);
        } else if (isKey || words.size() > MAX_WORDS) {
            fittingTypes.clear();
        } else {
            countWord(text);
        }
    }

    private static boolean hasDigit(String text) {
        return text.chars().anyMatch(Character::isDigit);
    }

    private void countWord(String text) {
        if (words.size() <= MAX_WORDS || words.containsKey(text)) {
            words.merge(text, 1L, Long::sum);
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
        long numeric = numbers + formattedNumbers;
        return codes == 0 && numeric > 0 && 2 * numeric >= values - markerCount ? firstText : null;
    }

    /**
     * The options that make the column numeric, each after a semicolon; empty if there are none.
     *
     * @param markersInText the markers that may be ordinary text in other columns, such as NA for Namibia
     */
    String numericAdvice(Set<String> markersInText) {
        // With exact markers, empty cells stop being null in every column that has a marker.
        boolean needsEmptyMarker = hasExactMarkers && hasEmptyCell && !words.isEmpty() && !nullMarkers.contains("");
        String nulls = Stream.concat(words.keySet().stream(), needsEmptyMarker ? Stream.of("") : Stream.<String>empty())
                .distinct()
                .map(word -> !hasExactMarkers
                                && markers.contains(word)
                                && !markersInText.contains(word)
                                && !word.startsWith("--")
                        ? word
                        : name + "=" + word)
                .map(marker -> InputErrors.option("--null", marker))
                .collect(Collectors.joining());
        if (words.size() > MAX_WORDS || fittingTypes.isEmpty()) {
            return "";
        }
        long nullRows = words.values().stream().mapToLong(Long::longValue).sum();
        String loss = words.isEmpty() ? "" : ", and discards the text in " + nullRows + " rows of the column";
        return firstFormatted == null
                ? ";" + nulls + " makes it numeric" + loss
                : conversions(fittingTypes, firstFormatted.text, nulls) + "; that changes " + (values - numbers)
                        + " rows" + loss;
    }

    /** Describes how each type reads a cell, but omits a type whose result an earlier one has too. */
    private String conversions(List<ColumnType> types, String cell, String otherOptions) {
        Set<String> results = new HashSet<>();
        StringBuilder advice = new StringBuilder();
        for (ColumnType type : types) {
            String json = type.toJson(cell);
            if (json != null && results.add(json)) {
                advice.append("; " + option(type) + otherOptions + " reads " + InputErrors.quote(cell) + " as " + json);
            }
        }
        return advice.toString();
    }

    /** Whether the column is numeric although all its numbers are in quotes. */
    boolean hasOnlyQuotedNumbers() {
        return values > 0 && quotedNumbers == values;
    }

    boolean hasFormattedNumbers() {
        return formattedNumbers > 0;
    }

    boolean hasUnquotedNumbers() {
        return numbers > quotedNumbers;
    }

    /** The only value that is neither a number nor missing, if there are several numbers. */
    @Nullable
    Cell onlyText() {
        return numbers + codes > 1 && numbers + codes == values - 1 && markerCount == 0 ? firstText : null;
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

    /** Whether every point is followed by three digits, as in 1.200. A program that quotes all text groups no digits. */
    boolean mayHaveThousandsPoints() {
        return !hasDecimalPoint && !quotedText;
    }

    boolean hasDecimalComma() {
        return hasDecimalComma || type().hasDecimalComma();
    }

    /** The option that sets this column's type. */
    String option(ColumnType type) {
        return InputErrors.option("--type", name + "=" + type.label).strip();
    }

    /** The cell as part of a key. A date is converted, so that sort keys are in order. */
    String toKeyPart(TableRow row) {
        return type().isDate() ? JsonText.unquote(toJson(row)) : row.cell(this);
    }

    String toMember(TableRow row) {
        return jsonName + toJson(row);
    }

    private String toJson(TableRow row) {
        if (isNull(row)) {
            return isQuotedText(row) && type().equals(ColumnType.TEXT) ? "\"\"" : "null";
        }
        String cell = row.cell(this);
        String json = isPlainAmongQuoted(row) ? cell : type().toJson(cell);
        if (json == null) {
            List<ColumnType> others = type().isDate() ? Dates.candidateTypes(cell) : ColumnType.NUMERIC;
            String advice = hasDigit(cell)
                    ? conversions(others, cell, "")
                    : "; outside a key," + InputErrors.option("--null", name + "=" + cell) + " discards it in "
                            + words.getOrDefault(cell, 1L) + " rows";
            throw row.failure(
                    describe(cell) + " does not have the type " + type().label,
                    "pass " + option(ColumnType.TEXT) + " to keep the values as they are, or correct this one"
                            + (type().isDate() ? ", or state its format as in date:d.M.yyyy" : "") + advice);
        }
        return json;
    }

    void warnOfCentury(Console console) {
        if (Dates.TWO_DIGIT_YEAR.matcher(type().label).find() && !type().label.matches(".*@\\d{4}")) {
            String option = InputErrors.option("--type", name + "=" + type().label + "@1950");
            console.warn("yy is read as 2000 to 2099; pass" + option + " for 1950 to 2049, or confirm with @2000");
        }
    }

    /** If all text of a column is in quotes, as in an export, its other cells keep their own types. */
    private boolean isPlainAmongQuoted(TableRow row) {
        return declaredType == null && quotedCells > 0 && quotedCells + plainCells == values && !isQuotedText(row);
    }

    /** Receives the rows of a column of amounts in order. */
    void requireOneCurrency(TableRow row) {
        boolean isAmount = !isNull(row) && type().toJson(row.cell(this)) != null;
        String unit = isAmount ? ColumnType.currencyOf(row.cell(this)) : "";
        currency = currency.isEmpty() ? unit : currency;
        if (!unit.isEmpty() && !unit.equals(currency)) {
            throw row.failure(
                    describe(row.cell(this)) + " is not in " + currency + ", as earlier amounts are",
                    "a number has no currency, so convert the amounts, or pass " + option(ColumnType.TEXT));
        }
    }

    private String describe(String cell) {
        return InputErrors.quote(cell) + " in the column " + InputErrors.quote(name);
    }
}
