package io.gramme.cli;

import io.gramme.cli.command.CommandFailure;
import io.gramme.cli.command.ExitCodes;
import java.util.ArrayList;
import java.util.List;

/**
 * Splits a shell line into words, so that values are stored exactly as typed. Spaces separate words. A single or double
 * quote opens a quoted section only at the start of a word, after a closing quote, or after an option's {@code =}; the
 * section ends at the next matching quote. Any other quote is literal, as are {@code \}, {@code !}, {@code #} and
 * {@code $}. Inputs such as {@code it's}, {@code {"a":1}} and {@code 'it'"'"'s'} therefore work as expected.
 */
public final class ShellWords {
    private final String line;
    private final List<String> words = new ArrayList<>();
    private final StringBuilder word = new StringBuilder();
    private boolean inWord;
    private int at;

    private ShellWords(String line) {
        this.line = line;
    }

    /** @throws CommandFailure if a quote is not closed */
    public static List<String> of(String line) {
        return new ShellWords(line).split();
    }

    private List<String> split() {
        boolean mayOpen = true;
        while (at < line.length()) {
            char next = line.charAt(at);
            if (mayOpen && (next == '"' || next == '\'')) {
                quoted(next);
                inWord = true;
            } else if (Character.isWhitespace(next)) {
                end();
                mayOpen = true;
            } else {
                word.append(next);
                inWord = true;
                mayOpen = next == '=' && isOptionName();
            }
            at++;
        }
        end();
        return words;
    }

    private boolean isOptionName() {
        return word.indexOf("--") == 0 && word.indexOf("=") == word.length() - 1;
    }

    /** Appends the text up to the matching quote and leaves the position on that quote. */
    private void quoted(char quote) {
        int close = line.indexOf(quote, at + 1);
        if (close < 0) {
            throw new CommandFailure(ExitCodes.USAGE, "the quote " + line.substring(at) + " is not closed");
        }
        word.append(line, at + 1, close);
        at = close;
    }

    private void end() {
        if (inWord) {
            words.add(word.toString());
        }
        word.setLength(0);
        inWord = false;
    }
}
