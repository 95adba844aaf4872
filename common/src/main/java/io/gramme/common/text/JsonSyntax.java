package io.gramme.common.text;

import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Explains why a parser rejected a JSON text, with the position and the remedy. A parser's own messages name its
 * classes and options and quote the input, which may hold a secret. These explanations never quote the input.
 */
public final class JsonSyntax {
    private static final int MAX_DEPTH = 500;
    private static final Pattern SCALAR =
            Pattern.compile("(?:true|false|null|-?(?:0|[1-9]\\d*+)(?:\\.\\d++)?+(?:[eE][+-]?\\d++)?+)(?![\\w.+-])");
    private static final Pattern NOT_FINITE = Pattern.compile("[+-]?(?:NaN|Infinity)\\b");
    private static final Pattern ESCAPE = Pattern.compile("\\\\(?:[\"\\\\/bfnrt]|u\\p{XDigit}{4})");

    private final String text;
    private int offset;

    private JsonSyntax(String text) {
        this.text = text;
    }

    private static final class SyntaxException extends Exception {
        private static final long serialVersionUID = 1;

        SyntaxException(String problem) {
            super(problem, null, false, false);
        }
    }

    /** Describes the first error in a text that a parser has rejected. */
    public static String explain(String text) {
        if (text.isBlank()) {
            return "it is empty";
        }
        JsonSyntax scanner = new JsonSyntax(text);
        try {
            scanner.parseValue(0);
            scanner.skipSpace();
            if (scanner.offset < text.length()) {
                throw scanner.unexpected("there is content after the end of the JSON; remove it");
            }
            return "a number, name or string is too long; shorten it";
        } catch (SyntaxException e) {
            return scanner.position() + ": " + e.getMessage();
        }
    }

    private String position() {
        int lineStart = text.lastIndexOf('\n', offset - 1) + 1;
        long line = 1 + text.chars().limit(lineStart).filter(c -> c == '\n').count();
        return (text.indexOf('\n') < 0 ? "" : "line " + line + ", ") + "column " + (offset - lineStart + 1);
    }

    private void parseValue(int depth) throws SyntaxException {
        if (depth > MAX_DEPTH) {
            throw new SyntaxException("it is nested more than " + MAX_DEPTH + " levels deep; flatten it");
        }
        if (consume('{')) {
            parseMembers('}', depth);
        } else if (consume('[')) {
            parseMembers(']', depth);
        } else if (consume('"')) {
            parseRestOfString();
        } else if (matchEnd(NOT_FINITE) >= 0) {
            throw new SyntaxException("JSON has no NaN or Infinity; write null or a string");
        } else if (matchEnd(SCALAR) >= 0) {
            offset = matchEnd(SCALAR);
        } else {
            throw unexpected("expected a value; put text in double quotes, and write true, false, null and numbers"
                    + " such as 0.5 in that form");
        }
    }

    private void parseMembers(char close, int depth) throws SyntaxException {
        if (consume(close)) {
            return;
        }
        do {
            if (consume(close)) {
                offset--;
                throw new SyntaxException("JSON allows no comma before " + close + "; remove the comma");
            }
            if (close == '}') {
                expect('"', "expected a name in double quotes");
                parseRestOfString();
                expect(':', "expected a colon after the name");
            }
            parseValue(depth + 1);
        } while (consume(','));
        expect(close, "expected a comma or " + close + "; inside a string, write a double quote as \\\"");
    }

    private void parseRestOfString() throws SyntaxException {
        while (offset < text.length() && text.charAt(offset) != '"') {
            if (text.charAt(offset) < ' ') {
                throw new SyntaxException(
                        "a string has a line break, tab or other control character; escape it, as in \\n");
            }
            int next = text.charAt(offset) == '\\' ? matchEnd(ESCAPE) : offset + 1;
            if (next < 0) {
                throw new SyntaxException("a string has an invalid escape; write a backslash as \\\\");
            }
            offset = next;
        }
        expect('"', "expected a double quote");
    }

    private SyntaxException unexpected(String defaultMessage) {
        if (offset == text.length()) {
            return new SyntaxException("the JSON ends too early; close every string, array and object");
        }
        if (text.startsWith("//", offset) || text.startsWith("/*", offset) || text.startsWith("#", offset)) {
            return new SyntaxException("JSON has no comments; remove the comment");
        }
        boolean isWrongQuote = "'\u2018\u2019\u201c\u201d".indexOf(text.charAt(offset)) >= 0;
        return new SyntaxException(
                isWrongQuote ? "JSON needs straight double quotes (\"); replace this quote" : defaultMessage);
    }

    private void expect(char expected, String defaultMessage) throws SyntaxException {
        if (!consume(expected)) {
            throw unexpected(defaultMessage);
        }
    }

    private boolean consume(char expected) {
        skipSpace();
        boolean found = offset < text.length() && text.charAt(offset) == expected;
        offset += found ? 1 : 0;
        return found;
    }

    private void skipSpace() {
        while (offset < text.length() && " \t\r\n".indexOf(text.charAt(offset)) >= 0) {
            offset++;
        }
    }

    /** Returns the end of a match that starts at the current position, or -1. */
    private int matchEnd(Pattern pattern) {
        Matcher matcher = pattern.matcher(text).region(offset, text.length());
        return matcher.lookingAt() ? matcher.end() : -1;
    }
}
