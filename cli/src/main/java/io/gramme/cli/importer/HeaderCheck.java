package io.gramme.cli.importer;

import java.util.List;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Compares a header with the first rows, because a file without a header would lose its first record. */
final class HeaderCheck {
    /** A number, a date, a mail address or a comment. */
    static final Pattern NOT_A_NAME = Pattern.compile("[^\\p{L}\\d]*+\\d\\P{L}*|[^\\s@]++@\\S+|(?s)#.+");

    /** What the values of a column may share, and its name lack: a digit, an at sign, a capital, or only capitals. */
    private static final List<Predicate<String>> TRAITS = Stream.of("\\d", "@", "^\\p{Lu}", "^\\P{Ll}+$")
            .map(trait -> Pattern.compile(trait).asPredicate())
            .toList();

    private HeaderCheck() {}

    /** Whether the header has a value, or differs from the rows in no column. */
    static boolean resembles(List<String> header, List<TableRow> rows) {
        boolean differs = false;
        for (int i = 0; i < header.size(); i++) {
            int index = i;
            String name = header.get(i);
            List<String> values = rows.stream()
                    .map(row -> index < row.cells().size() ? row.cells().get(index) : "")
                    .filter(cell -> !Column.isMissing(cell))
                    .toList();
            if (NOT_A_NAME.matcher(name).matches() || values.contains(name)) {
                return true;
            }
            for (Predicate<String> trait : TRAITS) {
                boolean isUsual = values.stream().filter(trait).count() > 0.9 * values.size();
                differs |= isUsual && !Column.isMissing(name) && !trait.test(name);
            }
        }
        return !differs;
    }
}
