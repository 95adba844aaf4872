package io.gramme.chaos.mutation;

import java.util.ArrayList;
import java.util.List;

/** Generates the mutation table in the documentation from the results file. */
final class Table {
    static final String DOCUMENT = "docs/explanation/simulation.md";

    private static final String BEGIN = "<!-- made by ./chaos/run mutations --table -->";
    private static final String END = "<!-- end of what is made -->";

    private Table() {}

    /** Returns the document with the table regenerated. */
    static List<String> renew(List<String> document, List<Mutation> mutations, Results results) {
        int begin = document.indexOf(BEGIN);
        int end = document.indexOf(END);
        if (begin < 0 || end < begin) {
            throw new IllegalArgumentException(DOCUMENT + " has no markers for the table");
        }
        List<String> renewed = new ArrayList<>(document.subList(0, begin + 1));
        renewed.add("");
        renewed.addAll(lines(mutations, results));
        renewed.add("");
        renewed.addAll(document.subList(end, document.size()));
        return renewed;
    }

    private static List<String> lines(List<Mutation> mutations, Results results) {
        List<String> lines = new ArrayList<>();
        int noticed = 0;
        lines.add("| rule | patch |");
        lines.add("|---|---|");
        for (Mutation mutation : mutations) {
            MutationResult row = results.of(mutation);
            boolean hunted = row != null && row.patch().equals(mutation.fingerprint());
            String verdict = ": not tested in its current form";
            if (row != null && hunted) {
                noticed += row.noticed() ? 1 : 0;
                verdict = row.noticed()
                        ? ""
                        : row.state() == MutationResult.State.BROKEN ? ": no verdict" : ": not detected";
            }
            lines.add("| " + mutation.rule() + " | " + mutation.name() + verdict + " |");
        }
        lines.add(0, mutations.size() + " rules; mutation testing detected the removal of " + noticed + ".");
        lines.add(1, "");
        return lines;
    }
}
