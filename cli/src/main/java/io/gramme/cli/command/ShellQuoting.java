package io.gramme.cli.command;

/** Quotes the words of commands that the user or {@code sh} will run. */
public final class ShellQuoting {
    private ShellQuoting() {}

    /** Returns the word in single quotes if a POSIX shell would otherwise split or expand it. */
    public static String quoteIfNeeded(String word) {
        return word.matches("[A-Za-z0-9_.:@%+,/\\[\\]~-]+") ? word : quote(word);
    }

    /** Formats an option and its value, with a space before them. */
    public static String formatOption(String name, String value) {
        // A separate word that starts with a dash could be read as another option.
        String separator = value.startsWith("-") ? "=" : " ";
        return " " + name + separator
                + (value.matches("[A-Za-z0-9_.:@%+,/-][A-Za-z0-9_.:@%+,/=-]*") ? value : quote(value));
    }

    private static String quote(String word) {
        return "'" + word.replace("'", "'\"'\"'") + "'";
    }
}
