package io.gramme.node.base.config;

import java.util.List;
import java.util.regex.Pattern;
import org.yaml.snakeyaml.error.Mark;
import org.yaml.snakeyaml.error.MarkedYAMLException;
import org.yaml.snakeyaml.error.YAMLException;
import org.yaml.snakeyaml.reader.ReaderException;
import org.yaml.snakeyaml.reader.StreamReader;

/**
 * Rewords the YAML parser's errors, which name its tokens and may quote a secret. The parser has no error codes, so the
 * wording is chosen by its message; an unknown message gets general advice.
 */
final class YamlErrors {
    private static final String QUOTING_ADVICE = "put a value with special characters in single quotes";

    private record Wording(Pattern message, String explanation) {
        Wording(String message, String explanation) {
            this(Pattern.compile(message), explanation);
        }
    }

    private static final List<Wording> EXPLANATIONS = List.of(
            new Wording("\\(TAB\\)", "the line has a tab; indent with spaces"),
            new Wording(
                    "mapping values are not allowed",
                    "unexpected colon; check the indentation and the colon of the line above, and " + QUOTING_ADVICE),
            new Wording(
                    "could not find expected ':'",
                    "a name has no colon; write name: value, with a space after the colon"),
            new Wording(
                    "expected <block end>",
                    "the line does not fit its section; indent the entries of a section equally, and "
                            + QUOTING_ADVICE),
            new Wording(
                    "unexpected end of stream|unexpected document separator",
                    "a quote is not closed; add the closing quote"),
            new Wording(
                    "expected ',' or", "a bracket is not closed, or a comma is missing; add it, and " + QUOTING_ADVICE),
            new Wording("escape", "a backslash in double quotes starts an escape; " + QUOTING_ADVICE),
            new Wording("another document", "the file has several documents; remove the --- between them"),
            new Wording("special characters are not allowed", "the line has a control character; remove it"),
            new Wording(
                    "Nesting Depth|aliases for non-scalar|exceeds the limit",
                    "it exceeds 1 MiB, 10 levels of nesting or 10 aliases; simplify it"));

    private YamlErrors() {}

    /** Returns the problem and its remedy. */
    static String explain(YAMLException error) {
        String message =
                String.valueOf(error instanceof MarkedYAMLException marked ? marked.getProblem() : error.getMessage());
        return EXPLANATIONS.stream()
                .filter(wording -> wording.message.matcher(message).find())
                .map(Wording::explanation)
                .findFirst()
                .orElse("unexpected character; " + QUOTING_ADVICE);
    }

    /** Returns the line to correct, or 0 if the error concerns the whole text. */
    static int line(YAMLException error, String text) {
        if (error instanceof ReaderException) {
            return 1
                    + (int) text.codePoints()
                            .takeWhile(StreamReader::isPrintable)
                            .filter(c -> c == '\n')
                            .count();
        }
        if (!(error instanceof MarkedYAMLException marked)) {
            return 0;
        }
        // The scanner notices an open quote or a missing colon only on a later line.
        boolean scanning = String.valueOf(marked.getContext()).matches("while scanning a (simple key|quoted scalar)");
        Mark mark = scanning ? marked.getContextMark() : marked.getProblemMark();
        return mark == null ? 0 : mark.getLine() + 1;
    }
}
