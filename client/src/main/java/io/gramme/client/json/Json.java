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
    private static final byte[] NO_BYTES = {};
    private static final Json MISSING = new Json(NO_BYTES, 0, 0);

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
        int from = skipWhitespace(document, 0);
        int to = skipValue(document, from);
        if (to < 0 || skipWhitespace(document, to) < document.length) {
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
        return startsWith('{');
    }

    public boolean isArray() {
        return startsWith('[');
    }

    private boolean startsWith(char first) {
        return from < to && bytes[from] == first;
    }

    /** Returns the first member with the given name, or a missing value. */
    public Json at(String name) {
        if (!startsWith('{')) {
            return MISSING;
        }
        int offset = skipWhitespace(bytes, from + 1);
        while (offset < to && bytes[offset] == '"') {
            int nameEnd = skipValue(bytes, offset);
            int valueStart = nameEnd < 0 ? to : skipWhitespace(bytes, skipWhitespace(bytes, nameEnd) + 1);
            int valueEnd = skipValue(bytes, valueStart);
            if (valueEnd < 0) {
                return MISSING;
            }
            if (new Json(bytes, offset, nameEnd).text("").equals(name)) {
                return new Json(bytes, valueStart, valueEnd);
            }
            offset = skipWhitespace(bytes, skipWhitespace(bytes, valueEnd) + 1);
        }
        return MISSING;
    }

    /** Returns the members of an object in their order, or an empty map for any other value. */
    public Map<String, Json> members() {
        Map<String, Json> members = new LinkedHashMap<>();
        int offset = startsWith('{') ? skipWhitespace(bytes, from + 1) : to;
        while (offset < to && bytes[offset] == '"') {
            int nameEnd = skipValue(bytes, offset);
            int valueStart = nameEnd < 0 ? to : skipWhitespace(bytes, skipWhitespace(bytes, nameEnd) + 1);
            int valueEnd = skipValue(bytes, valueStart);
            if (valueEnd < 0) {
                break;
            }
            members.putIfAbsent(new Json(bytes, offset, nameEnd).text(""), new Json(bytes, valueStart, valueEnd));
            offset = skipWhitespace(bytes, skipWhitespace(bytes, valueEnd) + 1);
        }
        return members;
    }

    /** Returns the elements of an array, or an empty list for any other value. */
    public List<Json> items() {
        List<Json> items = new ArrayList<>();
        int offset = startsWith('[') ? skipWhitespace(bytes, from + 1) : to;
        while (offset < to && bytes[offset] != ']') {
            int end = skipValue(bytes, offset);
            if (end < 0) {
                break;
            }
            items.add(new Json(bytes, offset, end));
            offset = skipWhitespace(bytes, skipWhitespace(bytes, end) + 1);
        }
        return items;
    }

    /** Returns the value of a string, or the literal text of a number or boolean. */
    public String text(String defaultValue) {
        if (isMissing() || startsWith('{') || startsWith('[') || startsWith('n')) {
            return defaultValue;
        }
        if (!startsWith('"')) {
            return new String(bytes, from, to - from, StandardCharsets.US_ASCII);
        }
        String escaped = new String(bytes, from + 1, to - from - 2, StandardCharsets.UTF_8);
        return escaped.indexOf('\\') < 0 ? escaped : unescape(escaped);
    }

    private static String unescape(String text) {
        StringBuilder out = new StringBuilder(text.length());
        for (int i = 0; i < text.length(); i++) {
            char c = text.charAt(i);
            if (c != '\\' || i + 1 == text.length()) {
                out.append(c);
                continue;
            }
            c = text.charAt(++i);
            if (c == 'u' && i + 4 < text.length()) {
                int codeUnit = 0;
                for (int digit = 0; digit < 4; digit++) {
                    codeUnit = 16 * codeUnit + Math.max(0, Character.digit(text.charAt(++i), 16));
                }
                out.append((char) codeUnit);
            } else {
                int escapeIndex = "bfnrt".indexOf(c);
                out.append(escapeIndex < 0 ? c : "\b\f\n\r\t".charAt(escapeIndex));
            }
        }
        return out.toString();
    }

    /** Returns the value if it is an integer that fits in an {@code int}. */
    public int number(int defaultValue) {
        boolean negative = startsWith('-');
        long number = 0;
        for (int offset = negative ? from + 1 : from; offset < to; offset++) {
            int digit = bytes[offset] - '0';
            if (digit < 0 || digit > 9 || number > Integer.MAX_VALUE) {
                return defaultValue;
            }
            number = 10 * number + digit;
        }
        number = negative ? -number : number;
        return isMissing() || number != (int) number ? defaultValue : (int) number;
    }

    /** Returns the value if it is an integer that fits in a {@code long}. */
    public long longNumber(long defaultValue) {
        try {
            return startsWith('"') ? defaultValue : Long.parseLong(text(""));
        } catch (NumberFormatException e) {
            return defaultValue;
        }
    }

    public boolean truth(boolean defaultValue) {
        return startsWith('t') || (defaultValue && !startsWith('f'));
    }

    /** Returns the value's original bytes, preserving the digits, escapes and whitespace of stored JSON. */
    public byte[] raw() {
        return Arrays.copyOfRange(bytes, from, to);
    }

    static int skipWhitespace(byte[] bytes, int from) {
        int offset = from;
        while (offset < bytes.length
                && (bytes[offset] == ' ' || bytes[offset] == '\n' || bytes[offset] == '\r' || bytes[offset] == '\t')) {
            offset++;
        }
        return offset;
    }

    /** Returns the offset after the value at {@code from}, or -1 if it is invalid. Does not recurse. */
    static int skipValue(byte[] bytes, int from) {
        int depth = 0;
        int offset = from;
        while (offset < bytes.length) {
            switch (bytes[offset]) {
                case '{', '[' -> {
                    depth++;
                    offset++;
                }
                case '}', ']' -> {
                    depth--;
                    offset++;
                }
                case '"' -> offset = stringEnd(bytes, offset + 1);
                case ',', ':', ' ', '\n', '\r', '\t' -> {
                    if (depth == 0) {
                        return -1;
                    }
                    offset++;
                    continue;
                }
                default -> offset = literalEnd(bytes, offset);
            }
            if (offset < 0 || depth < 0) {
                return -1;
            }
            if (depth == 0) {
                return offset;
            }
        }
        return -1;
    }

    static int stringEnd(byte[] bytes, int from) {
        for (int offset = from; offset < bytes.length; offset++) {
            if (bytes[offset] == '"') {
                return offset + 1;
            }
            if (bytes[offset] == '\\') {
                offset++;
            }
        }
        return -1;
    }

    /** Returns the offset after a number, {@code true}, {@code false} or {@code null}; otherwise -1. */
    private static int literalEnd(byte[] bytes, int from) {
        int offset = from;
        while (offset < bytes.length
                && (Character.isLetterOrDigit(bytes[offset]) || "+-.".indexOf(bytes[offset]) >= 0)) {
            offset++;
        }
        String literal = new String(bytes, from, offset - from, StandardCharsets.US_ASCII);
        boolean isNumber = offset > from && (bytes[from] == '-' || Character.isDigit(bytes[from]));
        return isNumber || literal.equals("true") || literal.equals("false") || literal.equals("null") ? offset : -1;
    }
}
