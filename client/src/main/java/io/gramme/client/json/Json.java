package io.gramme.client.json;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * A lazily parsed value in a JSON document. If a member is missing or has the wrong type, accessors return the caller's
 * default. Retains the whole document. Immutable.
 */
public final class Json {
    private static final byte[] NOTHING = {};
    private static final Json MISSING = new Json(NOTHING, 0, 0);

    private final byte[] bytes;
    private final int from;
    private final int to;

    Json(byte[] bytes, int from, int to) {
        this.bytes = bytes;
        this.from = from;
        this.to = to;
    }

    /**
     * Reads a document.
     *
     * @param document shared, not copied
     * @throws IOException if the bytes are not exactly one complete JSON value
     */
    public static Json of(byte[] document) throws IOException {
        int from = space(document, 0);
        int to = end(document, from);
        if (to < 0 || space(document, to) < document.length) {
            throw new IOException("invalid JSON");
        }
        return new Json(document, from, to);
    }

    /** Returns the placeholder for a missing value. */
    public static Json missing() {
        return MISSING;
    }

    /** Returns a reader that is positioned before this value. */
    public JsonReader reader() {
        return new JsonReader(bytes, from, to);
    }

    public boolean isMissing() {
        return from == to;
    }

    public boolean isObject() {
        return is('{');
    }

    public boolean isArray() {
        return is('[');
    }

    private boolean is(char first) {
        return from < to && bytes[from] == first;
    }

    /** Returns the first member with the given name, or a missing value. */
    public Json at(String name) {
        if (!is('{')) {
            return MISSING;
        }
        int at = space(bytes, from + 1);
        while (at < to && bytes[at] == '"') {
            int nameEnd = end(bytes, at);
            int value = nameEnd < 0 ? to : space(bytes, space(bytes, nameEnd) + 1);
            int valueEnd = end(bytes, value);
            if (valueEnd < 0) {
                return MISSING;
            }
            if (new Json(bytes, at, nameEnd).text("").equals(name)) {
                return new Json(bytes, value, valueEnd);
            }
            at = space(bytes, space(bytes, valueEnd) + 1);
        }
        return MISSING;
    }

    /** Returns the members of an object in their order, or an empty map for any other value. */
    public Map<String, Json> members() {
        Map<String, Json> members = new LinkedHashMap<>();
        int at = is('{') ? space(bytes, from + 1) : to;
        while (at < to && bytes[at] == '"') {
            int nameEnd = end(bytes, at);
            int value = nameEnd < 0 ? to : space(bytes, space(bytes, nameEnd) + 1);
            int valueEnd = end(bytes, value);
            if (valueEnd < 0) {
                break;
            }
            members.putIfAbsent(new Json(bytes, at, nameEnd).text(""), new Json(bytes, value, valueEnd));
            at = space(bytes, space(bytes, valueEnd) + 1);
        }
        return members;
    }

    /** Returns the elements of an array, or an empty list for any other value. */
    public List<Json> items() {
        List<Json> items = new ArrayList<>();
        int at = is('[') ? space(bytes, from + 1) : to;
        while (at < to && bytes[at] != ']') {
            int end = end(bytes, at);
            if (end < 0) {
                break;
            }
            items.add(new Json(bytes, at, end));
            at = space(bytes, space(bytes, end) + 1);
        }
        return items;
    }

    /** Returns the value of a string, or the literal text of a number or boolean. */
    public String text(String otherwise) {
        if (isMissing() || is('{') || is('[') || is('n')) {
            return otherwise;
        }
        if (!is('"')) {
            return new String(bytes, from, to - from, StandardCharsets.US_ASCII);
        }
        String plain = new String(bytes, from + 1, to - from - 2, StandardCharsets.UTF_8);
        return plain.indexOf('\\') < 0 ? plain : unescaped(plain);
    }

    private static String unescaped(String text) {
        StringBuilder out = new StringBuilder(text.length());
        for (int i = 0; i < text.length(); i++) {
            char c = text.charAt(i);
            if (c != '\\' || i + 1 == text.length()) {
                out.append(c);
                continue;
            }
            c = text.charAt(++i);
            if (c == 'u' && i + 4 < text.length()) {
                int unit = 0;
                for (int digit = 0; digit < 4; digit++) {
                    unit = 16 * unit + Math.max(0, Character.digit(text.charAt(++i), 16));
                }
                out.append((char) unit);
            } else {
                int known = "bfnrt".indexOf(c);
                out.append(known < 0 ? c : "\b\f\n\r\t".charAt(known));
            }
        }
        return out.toString();
    }

    /** Returns the value if it is an integer that fits in an {@code int}. */
    public int number(int otherwise) {
        boolean negative = is('-');
        long number = 0;
        for (int at = negative ? from + 1 : from; at < to; at++) {
            int digit = bytes[at] - '0';
            if (digit < 0 || digit > 9 || number > Integer.MAX_VALUE) {
                return otherwise;
            }
            number = 10 * number + digit;
        }
        number = negative ? -number : number;
        return isMissing() || number != (int) number ? otherwise : (int) number;
    }

    /** Returns the value if it is an integer that fits in a {@code long}. */
    public long longNumber(long otherwise) {
        try {
            return is('"') ? otherwise : Long.parseLong(text(""));
        } catch (NumberFormatException notInteger) {
            return otherwise;
        }
    }

    public boolean truth(boolean otherwise) {
        return is('t') || (otherwise && !is('f'));
    }

    /** Returns the value's original bytes, preserving the digits, escapes and whitespace of stored JSON. */
    public byte[] raw() {
        return Arrays.copyOfRange(bytes, from, to);
    }

    static int space(byte[] bytes, int from) {
        int at = from;
        while (at < bytes.length && (bytes[at] == ' ' || bytes[at] == '\n' || bytes[at] == '\r' || bytes[at] == '\t')) {
            at++;
        }
        return at;
    }

    /** Returns the offset after the value at {@code from}, or -1 if it is invalid. Does not recurse. */
    static int end(byte[] bytes, int from) {
        int depth = 0;
        int at = from;
        while (at < bytes.length) {
            switch (bytes[at]) {
                case '{', '[' -> {
                    depth++;
                    at++;
                }
                case '}', ']' -> {
                    depth--;
                    at++;
                }
                case '"' -> at = textEnd(bytes, at + 1);
                case ',', ':', ' ', '\n', '\r', '\t' -> {
                    if (depth == 0) {
                        return -1;
                    }
                    at++;
                    continue;
                }
                default -> at = wordEnd(bytes, at);
            }
            if (at < 0 || depth < 0) {
                return -1;
            }
            if (depth == 0) {
                return at;
            }
        }
        return -1;
    }

    static int textEnd(byte[] bytes, int from) {
        for (int at = from; at < bytes.length; at++) {
            if (bytes[at] == '"') {
                return at + 1;
            }
            if (bytes[at] == '\\') {
                at++;
            }
        }
        return -1;
    }

    /** Returns the offset after a number, {@code true}, {@code false} or {@code null}; otherwise -1. */
    private static int wordEnd(byte[] bytes, int from) {
        int at = from;
        while (at < bytes.length && (Character.isLetterOrDigit(bytes[at]) || "+-.".indexOf(bytes[at]) >= 0)) {
            at++;
        }
        String word = new String(bytes, from, at - from, StandardCharsets.US_ASCII);
        boolean isNumber = at > from && (bytes[from] == '-' || Character.isDigit(bytes[from]));
        return isNumber || word.equals("true") || word.equals("false") || word.equals("null") ? at : -1;
    }
}
