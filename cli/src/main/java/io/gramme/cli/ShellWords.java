package io.gramme.cli;

import io.gramme.cli.command.CommandFailure;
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
    private int position;

    private ShellWords(String line) {
        this.line = line;
    }

    /** @throws CommandFailure if a quote is not closed */
    public static List<String> of(String line) {
        return new ShellWords(line).split();
    }

    private List<String> split() {
        boolean mayOpenQuote = true;
        while (position < line.length()) {
            char next = line.charAt(position);
            if (mayOpenQuote && (next == '"' || next == '\'')) {
                readQuoted(next);
                inWord = true;
            } else if (Character.isWhitespace(next)) {
                endWord();
                mayOpenQuote = true;
            } else {
                word.append(next);
                inWord = true;
                mayOpenQuote = next == '=' && isOptionName();
            }
            position++;
        }
        endWord();
        return words;
    }

    private boolean isOptionName() {
        return word.indexOf("--") == 0 && word.indexOf("=") == word.length() - 1;
    }

    /** Appends the text up to the matching quote and leaves the position on that quote. */
    private void readQuoted(char quote) {
        int closingIndex = line.indexOf(quote, position + 1);
        if (closingIndex < 0) {
            throw CommandFailure.usage("the quote " + line.substring(position) + " is not closed");
        }
        word.append(line, position + 1, closingIndex);
        position = closingIndex;
    }

    private void endWord() {
        if (inWord) {
            words.add(word.toString());
        }
        word.setLength(0);
        inWord = false;
    }
}
