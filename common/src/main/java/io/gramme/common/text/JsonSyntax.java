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
    private int at;

    private JsonSyntax(String text) {
        this.text = text;
    }

    private static final class Mistake extends Exception {
        private static final long serialVersionUID = 1;

        Mistake(String problem) {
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
            scanner.value(0);
            scanner.skipSpace();
            if (scanner.at < text.length()) {
                throw scanner.unexpected("there is content after the end of the JSON; remove it");
            }
            return "a number, name or string is too long; shorten it";
        } catch (Mistake mistake) {
            return scanner.position() + ": " + mistake.getMessage();
        }
    }

    private String position() {
        int lineStart = text.lastIndexOf('\n', at - 1) + 1;
        long line = 1 + text.chars().limit(lineStart).filter(c -> c == '\n').count();
        return (text.indexOf('\n') < 0 ? "" : "line " + line + ", ") + "column " + (at - lineStart + 1);
    }

    private void value(int depth) throws Mistake {
        if (depth > MAX_DEPTH) {
            throw new Mistake("it is nested more than " + MAX_DEPTH + " levels deep; flatten it");
        }
        if (take('{')) {
            members('}', depth);
        } else if (take('[')) {
            members(']', depth);
        } else if (take('"')) {
            restOfString();
        } else if (matchAt(NOT_FINITE) >= 0) {
            throw new Mistake("JSON has no NaN or Infinity; write null or a string");
        } else if (matchAt(SCALAR) >= 0) {
            at = matchAt(SCALAR);
        } else {
            throw unexpected("expected a value; put text in double quotes, and write true, false, null and numbers"
                    + " such as 0.5 in that form");
        }
    }

    private void members(char close, int depth) throws Mistake {
        if (take(close)) {
            return;
        }
        do {
            if (take(close)) {
                at--;
                throw new Mistake("JSON allows no comma before " + close + "; remove the comma");
            }
            if (close == '}') {
                expect('"', "expected a name in double quotes");
                restOfString();
                expect(':', "expected a colon after the name");
            }
            value(depth + 1);
        } while (take(','));
        expect(close, "expected a comma or " + close + "; inside a string, write a double quote as \\\"");
    }

    private void restOfString() throws Mistake {
        while (at < text.length() && text.charAt(at) != '"') {
            if (text.charAt(at) < ' ') {
                throw new Mistake("a string has a line break, tab or other control character; escape it, as in \\n");
            }
            int next = text.charAt(at) == '\\' ? matchAt(ESCAPE) : at + 1;
            if (next < 0) {
                throw new Mistake("a string has an invalid escape; write a backslash as \\\\");
            }
            at = next;
        }
        expect('"', "expected a double quote");
    }

    private Mistake unexpected(String otherwise) {
        if (at == text.length()) {
            return new Mistake("the JSON ends too early; close every string, array and object");
        }
        if (text.startsWith("//", at) || text.startsWith("/*", at) || text.startsWith("#", at)) {
            return new Mistake("JSON has no comments; remove the comment");
        }
        boolean otherQuote = "'\u2018\u2019\u201c\u201d".indexOf(text.charAt(at)) >= 0;
        return new Mistake(otherQuote ? "JSON needs straight double quotes (\"); replace this quote" : otherwise);
    }

    private void expect(char expected, String otherwise) throws Mistake {
        if (!take(expected)) {
            throw unexpected(otherwise);
        }
    }

    private boolean take(char expected) {
        skipSpace();
        boolean found = at < text.length() && text.charAt(at) == expected;
        at += found ? 1 : 0;
        return found;
    }

    private void skipSpace() {
        while (at < text.length() && " \t\r\n".indexOf(text.charAt(at)) >= 0) {
            at++;
        }
    }

    /** Returns the end of a match that starts at the current position, or -1. */
    private int matchAt(Pattern pattern) {
        Matcher matcher = pattern.matcher(text).region(at, text.length());
        return matcher.lookingAt() ? matcher.end() : -1;
    }
}
