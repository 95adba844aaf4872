package io.gramme.cli.importer;

import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** The incompatible ways in which programs use backslashes in a table. */
enum Dialect {
    /** Escapes only quotes and backslashes, and only within quotes. */
    dsbulk,
    /** Escapes backslashes and control characters, and then the quotes and backslashes of the result. */
    cqlsh,
    /** Escapes any character, and writes {@code \N} for null. */
    mysql,
    /** The text format of COPY. It escapes control characters, writes {@code \N} for null, and has no quotes. */
    postgres,
    /** Backslashes are ordinary characters. */
    none;

    private static final Pattern CQLSH_INNER = Pattern.compile("\\\\([\\\\nrt]|x\\p{XDigit}{2})");
    private static final Pattern CQLSH_OUTER = Pattern.compile("\\\\\"|\\\\\\\\(\\\\\\\\|[nrt]|x\\p{XDigit}{2})");
    private static final Pattern NULL_CELL = Pattern.compile("(?m)(^|[,;|\t])\\\\N([,;|\t]|$)");

    /** The likely writer of a text with escapes. Without a sign of another, it is the one that changes least. */
    static Dialect guess(String head) {
        String lines = head.substring(0, head.lastIndexOf("\r\n") + 1);
        if (lines.contains("\\") && !CQLSH_OUTER.matcher(lines).replaceAll("").contains("\\")) {
            return cqlsh;
        }
        return NULL_CELL.matcher(head).find() ? mysql : dsbulk;
    }

    /** Removes the inner level of the escapes of cqlsh. */
    static String unescapeCqlsh(String cell) {
        return CQLSH_INNER.matcher(cell).replaceAll(escape -> {
            String code = escape.group(1);
            int index = "\\nrt".indexOf(code);
            char c = index >= 0 ? "\\\n\r\t".charAt(index) : (char) Integer.parseInt(code.substring(1), 16);
            return Matcher.quoteReplacement(String.valueOf(c));
        });
    }

    /** MySQL also writes files that the dialect of PostgreSQL reads. */
    String advice() {
        return this == postgres
                ? "--dialect postgres for PostgreSQL's text format, but not for its CSV, or --dialect mysql for MySQL or MariaDB"
                : "--dialect " + this + " if that program wrote the file; the choices are " + List.of(values());
    }
}
