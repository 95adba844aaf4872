package io.gramme.cli.importer;

import io.gramme.cli.command.CommandFailure;
import io.gramme.cli.data.JsonText;
import io.gramme.cli.output.Console;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/** The columns that a table's header and the options define. */
final class TableColumns {
    static final String SHORT_ROWS_ADVICE = "pass --short-rows if its last columns are empty";

    private static final String HEADER_ADVICE = ", or --header-line if the header is another line";

    private final TableLayout layout;
    private final TableOptions options;

    /** The header with the new names. */
    private final List<String> header;

    private final Set<Integer> skipped = new HashSet<>();
    private final List<Column> all = new ArrayList<>();
    private final List<Column> names;
    private final List<Column> keys;

    TableColumns(TableLayout layout, RecordKeys recordKeys, TableOptions options, Console console) {
        this.layout = layout;
        this.options = options;
        this.header = new ArrayList<>(layout.names());
        options.newNames.forEach((column, name) -> header.set(positionOf("--rename", column, console), name));
        options.skippedColumns.forEach(column -> skipped.add(positionOf("--skip-column", column, console)));
        defineColumns();
        this.names = recordKeys.fields().stream().map(this::named).toList();
        this.keys = names.subList(0, recordKeys.keyFields().size());
        options.types().forEach((name, type) -> named(name).declare(type));
        for (String marker : options.nullMarkers) {
            int equals = header.stream()
                    .filter(name -> marker.startsWith(name + "="))
                    .mapToInt(String::length)
                    .max()
                    .orElse(marker.indexOf('='));
            List<Column> targets = equals > 0 ? List.of(named(marker.substring(0, equals))) : all;
            targets.stream()
                    .filter(column -> !names.contains(column))
                    .forEach(column -> column.nullMarkers.add(marker.substring(equals > 0 ? equals + 1 : 0)));
        }
    }

    private void defineColumns() {
        Set<String> seen = new HashSet<>();
        for (int i = 0; i < header.size(); i++) {
            String name = header.get(i);
            if (name.isEmpty() || skipped.contains(i)) {
                continue;
            }
            if (!seen.add(name)) {
                throw InputErrors.at(
                        layout.line(),
                        "two columns have the name " + InputErrors.quote(name),
                        "pass --rename " + (i + 1) + "=NAME; otherwise, --skip-column " + (i + 1)
                                + " discards a value in every row");
            }
            all.add(new Column(i, name, options));
        }
        if (all.isEmpty()) {
            throw CommandFailure.usage("--skip-column leaves no column");
        }
    }

    /** A number is a position, even if another column has it as its name. */
    private int positionOf(String option, String column, Console console) {
        List<String> original = layout.names();
        int index = column.matches("[1-9]\\d{0,5}") ? Integer.parseInt(column) - 1 : Integer.MAX_VALUE;
        if (index >= original.size()) {
            return indexOf(column, original);
        }
        String name = original.get(index);
        if (!name.equals(column) && original.contains(column)) {
            if (option.equals("--skip-column") && !name.isEmpty() && Collections.frequency(original, name) == 1) {
                throw CommandFailure.usage(
                        option + " " + column + " may mean the column with that name or at that position",
                        "pass " + option + " /" + column + " for the name, or"
                                + InputErrors.option(option, JsonText.pointerTo(name)) + " for the position");
            }
            console.warn(option + " " + column + " means the column at that position; for the one with that name,"
                    + " write /" + column);
        }
        return index;
    }

    private Column named(String name) {
        return all.get(indexOf(name, all.stream().map(column -> column.name).toList()));
    }

    private int indexOf(String name, List<String> candidates) {
        int index = RecordKeys.indexOf(name, candidates, layout.line());
        if (index < 0) {
            throw InputErrors.at(
                    layout.line(),
                    (layout.line() == 0 ? "--columns" : "the header") + " has no column " + InputErrors.quote(name)
                            + "; it has " + InputErrors.quote(candidates),
                    "pass one of these names" + (layout.line() == 0 ? "" : HEADER_ADVICE));
        }
        return index;
    }

    List<Column> all() {
        return all;
    }

    /** The columns of the key, followed by that of the sort key if there is one. */
    List<Column> names() {
        return names;
    }

    List<Column> keys() {
        return keys;
    }

    /** The column in which a row of totals or a repeated header is expected to show. */
    Column lead() {
        return keys.isEmpty() ? all.get(0) : keys.get(0);
    }

    /** pandas and R write their row labels in a first column without a name. */
    boolean hasUnnamedFirst() {
        return header.get(0).isEmpty() && !skipped.contains(0);
    }

    /** Adds the row to the defects unless it fits the header and has a key. */
    void check(TableRow row, AffectedRows defects) {
        // Unless the key field has identified the header, one equal cell proves nothing.
        if (options.headerLine == null
                && repeatsName(row, lead())
                && ((!keys.isEmpty() && layout.line() > 0)
                        || all.stream().allMatch(column -> repeatsName(row, column)))) {
            defects.add(
                    row.line(),
                    (keys.isEmpty() ? "the row with " : "the key ") + InputErrors.quote(row.cell(lead()))
                            + " looks like a header, as does " + layout.source(),
                    layout.line() == 0
                            ? "omit --columns if the file has a header"
                            : "pass --header-line " + layout.line() + " to import it, or the line of the real header");
        }
        for (int i = 1; i < row.cells().size(); i++) {
            checkUnnamed(row, i, defects);
        }
        if (row.cells().size() < width() && !options.shortRows) {
            defects.add(
                    row.line(),
                    "the row with " + InputErrors.quote(row.firstValue()) + " has "
                            + row.cells().size() + " of " + width() + " columns",
                    SHORT_ROWS_ADVICE);
        }
        for (Column column : names) {
            if (options.isExact()
                    ? row.cell(column).isEmpty()
                    : row.cell(column).isBlank()) {
                defects.add(
                        row.line(),
                        "the row with " + InputErrors.quote(row.firstValue()) + " has no value in the column "
                                + InputErrors.quote(column.name),
                        "fill it in, or choose other keys");
            }
        }
    }

    boolean repeatsName(TableRow row, Column column) {
        return !row.cell(column).isEmpty()
                && RecordKeys.isSameName(row.cell(column), layout.names().get(column.index));
    }

    /** The number of cells in a complete row. */
    int width() {
        return Math.max(layout.width(), all.get(all.size() - 1).index + 1);
    }

    void checkUnnamed(TableRow row, int i, AffectedRows defects) {
        String cell = row.cells().get(i);
        if (!cell.isEmpty() && (i >= header.size() || header.get(i).isEmpty()) && !skipped.contains(i)) {
            String remedy = i < header.size()
                    ? "pass --rename " + (i + 1) + "=NAME"
                    : "name the column, or put values that contain " + layout.quotedSeparator() + " in double quotes";
            defects.add(
                    row.line(),
                    InputErrors.quote(cell) + " is in column " + (i + 1) + ", which has no name in " + layout.source(),
                    remedy + (layout.line() == 0 ? "" : HEADER_ADVICE),
                    i < header.size() ? "--skip-column " + (i + 1) : "");
        }
    }
}
