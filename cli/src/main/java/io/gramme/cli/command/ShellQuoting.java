package io.gramme.cli.command;

/** Quotes the words of commands that the user or {@code sh} will run. */
public final class ShellQuoting {
    private ShellQuoting() {}

    /** Returns the word in single quotes if a POSIX shell would otherwise split or expand it. */
    public static String quoted(String word) {
        return word.matches("[A-Za-z0-9_.:@%+,/\\[\\]~-]+") ? word : "'" + word.replace("'", "'\"'\"'") + "'";
    }
}
