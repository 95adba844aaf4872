package io.gramme.bench.scale;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

/** Collects figures by row and column. Logs each figure at once, and renders a table of medians. */
final class Report {
    /** The column of the distribution that another is compared with. */
    static final String BESIDE = "beside";

    private final Map<String, Map<String, List<Object>>> rows = new LinkedHashMap<>();
    private final Set<String> columns = new LinkedHashSet<>();

    /** Records a number or a text in the column of a distribution. */
    void add(BenchmarkRun.Build build, String row, Object value) {
        add(build.name(), row, value);
    }

    /** Records a number, and its ratio to the latest one of the distribution that {@code --beside} names. */
    void addPaired(BenchmarkRun.Build build, String row, double value) {
        add(build, row, value);
        List<Object> baseline = rows.get(row).get(BESIDE);
        if (baseline != null && !build.name().equals(BESIDE)) {
            add("ratio", row, value / (double) baseline.get(baseline.size() - 1));
        }
    }

    void add(String column, String row, Object value) {
        values(column, row).add(value);
        System.err.println(column + ": " + row + ": " + formatCell(List.of(value)));
    }

    /** Adds to a cell that shows a total instead of a median. */
    void addToTotal(String column, String row, long count) {
        List<Object> total = values(column, row);
        total.add(total.isEmpty() ? count : (long) total.remove(0) + count);
    }

    private List<Object> values(String column, String row) {
        columns.add(column);
        return rows.computeIfAbsent(row, name -> new HashMap<>()).computeIfAbsent(column, key -> new ArrayList<>());
    }

    /** Renders the columns in the order in which they received their first figure. */
    String table() {
        if (rows.isEmpty()) {
            return "";
        }
        StringBuilder table = new StringBuilder("\n| median (least to greatest) |");
        columns.forEach(column -> table.append(' ').append(column).append(" |"));
        table.append("\n|---|").append("---|".repeat(columns.size())).append('\n');
        rows.keySet().forEach(row -> table.append(row(row)));
        return table.toString();
    }

    /** Renders one line of the table. */
    String row(String name) {
        return columns.stream()
                .map(column -> formatCell(rows.get(name).getOrDefault(column, List.of("-"))))
                .collect(Collectors.joining(" | ", "| " + name + " | ", " |\n"));
    }

    private static String formatCell(List<Object> values) {
        if (!(values.get(0) instanceof Number)) {
            return values.stream().map(Object::toString).distinct().collect(Collectors.joining("; "));
        }
        double[] sorted = values.stream()
                .mapToDouble(value -> ((Number) value).doubleValue())
                .sorted()
                .toArray();
        int last = sorted.length - 1;
        String median = formatNumber((sorted[last / 2] + sorted[(last + 1) / 2]) / 2);
        return last == 0 ? median : median + " (" + formatNumber(sorted[0]) + " to " + formatNumber(sorted[last]) + ")";
    }

    private static String formatNumber(double value) {
        return String.format(Locale.ROOT, value >= 100 || value == Math.rint(value) ? "%,.0f" : "%.2f", value);
    }
}
