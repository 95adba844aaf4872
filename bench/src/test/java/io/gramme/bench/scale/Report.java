package io.gramme.bench.scale;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Collectors;

/** Collects figures by row and distribution. Logs each figure at once, and renders a table of medians. */
final class Report {
    private final Map<String, Map<Run.Build, List<Object>>> rows = new LinkedHashMap<>();

    /** Records a number or a text. */
    void add(Run.Build build, String row, Object value) {
        rows.computeIfAbsent(row, name -> new HashMap<>())
                .computeIfAbsent(build, key -> new ArrayList<>())
                .add(value);
        System.err.println(build.name() + ": " + row + ": " + cell(List.of(value)));
    }

    String table(List<Run.Build> builds) {
        if (rows.isEmpty()) {
            return "";
        }
        StringBuilder table = new StringBuilder("\n| median (least to greatest) |");
        builds.forEach(build -> table.append(' ').append(build.name()).append(" |"));
        table.append("\n|---|").append("---|".repeat(builds.size())).append('\n');
        rows.forEach((row, values) -> {
            table.append("| ").append(row).append(" |");
            builds.forEach(build -> table.append(' ')
                    .append(cell(values.getOrDefault(build, List.of("-"))))
                    .append(" |"));
            table.append('\n');
        });
        return table.toString();
    }

    private static String cell(List<Object> values) {
        if (!(values.get(0) instanceof Number)) {
            return values.stream().map(Object::toString).distinct().collect(Collectors.joining("; "));
        }
        double[] sorted = values.stream()
                .mapToDouble(value -> ((Number) value).doubleValue())
                .sorted()
                .toArray();
        int last = sorted.length - 1;
        String median = number((sorted[last / 2] + sorted[(last + 1) / 2]) / 2);
        return last == 0 ? median : median + " (" + number(sorted[0]) + " to " + number(sorted[last]) + ")";
    }

    private static String number(double value) {
        return String.format(Locale.ROOT, value >= 100 || value == Math.rint(value) ? "%,.0f" : "%.2f", value);
    }
}
