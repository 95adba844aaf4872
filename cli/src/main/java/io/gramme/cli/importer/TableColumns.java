package io.gramme.cli.importer;

import io.gramme.cli.command.CommandFailure;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/** The columns that a table's header and the options define. */
final class TableColumns {
    private final TableLayout layout;
    private final TableOptions options;

    /** The header with the new names. */
    private final List<String> header;

    private final Set<Integer> skipped = new HashSet<>();
    private final List<Column> all = new ArrayList<>();
    private final List<Column> names;
    private final List<Column> keys;

    TableColumns(TableLayout layout, RecordKeys recordKeys, TableOptions options) {
        this.layout = layout;
        this.options = options;
        this.header = new ArrayList<>(layout.names());
        options.newNames.forEach((column, name) -> header.set(positionOf(column), name));
        options.skippedColumns.forEach(column -> skipped.add(positionOf(column)));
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
                        layout.line(), "two columns have the name " + InputErrors.quote(name), columnAdvice(i));
            }
            all.add(new Column(i, name, options.quotedText));
        }
        if (all.isEmpty()) {
            throw CommandFailure.usage("--skip-column leaves no column");
        }
    }

    private static String columnAdvice(int index) {
        return "pass --rename " + (index + 1) + "=NAME or --skip-column " + (index + 1);
    }

    private int positionOf(String column) {
        int position = column.matches("[1-9]\\d{0,5}") ? Integer.parseInt(column) : Integer.MAX_VALUE;
        return position <= header.size() ? position - 1 : indexOf(column, layout.names());
    }

    private Column named(String name) {
        return all.get(indexOf(name, all.stream().map(column -> column.name).toList()));
    }

    private int indexOf(String name, List<String> candidates) {
        int index = RecordKeys.indexOf(name, candidates, layout.line());
        if (index < 0) {
            throw InputErrors.at(
                    layout.line(),
                    "the header has no column " + InputErrors.quote(name) + "; it has " + InputErrors.quote(candidates),
                    "pass one of these names, or --header-line if the header is another line");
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

    /** Fails unless the row fits the header and has a key. */
    void requireRecord(TableRow row) {
        String lead = row.cell(lead());
        if (options.headerLine == null
                && !lead.isEmpty()
                && RecordKeys.isSameName(lead, layout.names().get(lead().index))) {
            throw row.failure(
                    (keys.isEmpty() ? "the row with " : "the key ") + InputErrors.quote(lead)
                            + " looks like a header, as does line " + layout.line(),
                    "pass " + row.skipOption() + " if it repeats the header, or else --header-line " + layout.line()
                            + " or --header-line " + row.line());
        }
        for (int i = 1; i < row.cells().size(); i++) {
            String cell = row.cells().get(i);
            if (!cell.isEmpty() && (i >= header.size() || header.get(i).isEmpty()) && !skipped.contains(i)) {
                throw row.failure(
                        InputErrors.quote(cell) + " is in column " + (i + 1) + ", which has no name in line "
                                + layout.line(),
                        i < header.size()
                                ? columnAdvice(i) + ", or --header-line if the header is another line"
                                : "name the column, put values that contain " + layout.quotedSeparator()
                                        + " in double quotes, or pass --header-line if the header is another line");
            }
        }
        int width = Math.max(layout.width(), all.get(all.size() - 1).index + 1);
        if (row.cells().size() < width && !options.shortRows) {
            throw row.failure(
                    "the row with " + InputErrors.quote(row.firstValue()) + " has "
                            + row.cells().size() + " of " + width + " columns",
                    "pass " + row.skipOption() + " to ignore it, or --short-rows if its last columns are empty");
        }
        for (Column column : names) {
            if (row.cell(column).isBlank()) {
                throw row.failure(
                        "the row with " + InputErrors.quote(row.firstValue()) + " has no value in the column "
                                + InputErrors.quote(column.name),
                        "fill it in, or pass " + row.skipOption() + " to ignore the row");
            }
        }
    }
}
