package io.gramme.cli.importer;

import io.gramme.cli.output.Console;
import java.util.ArrayList;
import java.util.List;

/** The rows of a table that have the same defect. Its advice first keeps them, and then counts what it discards. */
final class AffectedRows {
    private static final int MAX_LISTED_LINES = 10;

    /** @param skipOption discards the offending cells; empty if only whole rows can be discarded */
    private record Defect(long line, String problem, String remedy, String skipOption) {}

    private final List<String> lines = new ArrayList<>();
    private Defect first = new Defect(0, "", "", "");
    private long lastLine = -1;
    private long count;

    void add(long line, String problem, String remedy) {
        add(line, problem, remedy, "");
    }

    /** Counts a row if it is the first, or a later one with the same remedy. That remedy must keep the row's data. */
    void add(long line, String problem, String remedy, String skipOption) {
        first = count == 0 ? new Defect(line, problem, remedy, skipOption) : first;
        if (remedy.equals(first.remedy) && line > lastLine) {
            lastLine = line;
            if (count++ < MAX_LISTED_LINES) {
                lines.add(Long.toString(line));
            }
        }
    }

    /** Replaces a remedy that the whole file has ruled out. */
    void replaceRemedy(String remedy, String replacement) {
        if (first.remedy.equals(remedy)) {
            first = new Defect(first.line, first.problem, replacement, first.skipOption);
        }
    }

    boolean isEmpty() {
        return count == 0;
    }

    /** Fails if there are any rows. */
    void reject(long allRows) {
        if (count > 0) {
            String loss = first.skipOption.isEmpty()
                    ? "--skip-line " + String.join(",", lines) + (count > lines.size() ? ",…" : "") + " discards "
                    : first.skipOption + " discards a value in ";
            String advice = first.remedy + "; otherwise, " + loss + count + " of " + allRows + " rows";
            throw InputErrors.at(first.line, first.problem, advice);
        }
    }

    void warn(Console console) {
        if (count > 0) {
            console.warn("line " + first.line + ": " + first.problem + ", in " + count + " rows; " + first.remedy);
        }
    }
}
