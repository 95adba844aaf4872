package io.gramme.cli.importer;

import java.util.regex.Pattern;

/**
 * What the start of a table reveals about its writer. MySQL and pandas write a carriage return as it is, and so does
 * MySQL a quote without {@code ENCLOSED BY}. Only the other rows show whether such a character belongs to a value.
 *
 * @param keepsCr whether a carriage return on its own is part of a value
 * @param hasCrlf whether all line breaks outside quotes are CRLF
 * @param mayEncloseText whether all text below the first line is in quotes, if the separator is a tab
 */
record TableStyle(Dialect likelyDialect, boolean keepsCr, boolean hasCrlf, boolean mayEncloseText) {

    private static final Pattern ENCLOSED = Pattern.compile("(?<![^\t\n])\"[^\"]*+\"(?=[\t\r\n])");

    private static final Pattern BARE_LINE_FEED = Pattern.compile("(?<!\r)\n");
    private static final Pattern NUMBERS_AND_TIMES = Pattern.compile("[-+.:\\deE\\s]*+");

    /** @param separators the characters that may separate the cells */
    static TableStyle of(String head, String separators, TableOptions options) {
        // The start of a file may end inside quotes.
        String quoted = "(?<![^" + Pattern.quote(separators) + "\n\"])\"[^\"]*+\"?";
        Character escape = options.escapeChar();
        String plain = escape == null ? head : head.replaceAll("(?s)" + Pattern.quote(escape.toString()) + ".", "0");
        String rows = plain.substring(plain.indexOf('\n') + 1, plain.lastIndexOf('\n') + 1);
        boolean mayHaveCr = options.hasProgramDialect() ? options.dialect == Dialect.mysql : options.exact;
        return new TableStyle(
                Dialect.guess(head),
                mayHaveCr && plain.replaceAll("\"[^\"]*+\"", "").contains("\n"),
                !BARE_LINE_FEED.matcher(plain.replaceAll(quoted, "0")).find(),
                NUMBERS_AND_TIMES.matcher(ENCLOSED.matcher(rows).replaceAll("")).matches());
    }
}
