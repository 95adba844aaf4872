package io.gramme.client.json;

import java.nio.charset.StandardCharsets;
import org.jspecify.annotations.Nullable;

/**
 * Reads a large document in one pass, where {@link Json} would scan it again for each level and member. The caller must
 * consume the value of every member and element. After a syntax error, all objects and arrays end, and
 * {@link #isComplete} returns false. Not thread-safe.
 */
public final class JsonReader {
    private final byte[] bytes;
    private final int to;
    private int offset;
    private boolean failed;

    /** @param document shared, not copied */
    public JsonReader(byte[] document) {
        this(document, 0, document.length);
    }

    JsonReader(byte[] bytes, int from, int to) {
        this.bytes = bytes;
        this.offset = from;
        this.to = to;
    }

    /** Enters an object and returns the name of its first member, or {@code null} if it is empty. */
    public @Nullable String firstName() {
        return expect('{') && !tryConsume('}') ? readName() : null;
    }

    /** Returns the name of the next member, or leaves the object and returns {@code null}. */
    public @Nullable String nextName() {
        return !tryConsume('}') && expect(',') ? readName() : null;
    }

    /** Enters an array and returns whether it has an element. */
    public boolean firstElement() {
        return expect('[') && !tryConsume(']');
    }

    /** Returns whether another element follows, or leaves the array. */
    public boolean nextElement() {
        return !tryConsume(']') && expect(',');
    }

    /** Consumes a whole value. */
    public Json value() {
        int from = Json.skipWhitespace(bytes, offset);
        int end = failed ? -1 : Json.skipValue(bytes, from);
        if (end < 0 || end > to) {
            failed = true;
            return Json.missing();
        }
        offset = end;
        return new Json(bytes, from, end);
    }

    /** Returns whether the whole document has been consumed without an error. */
    public boolean isComplete() {
        return !failed && Json.skipWhitespace(bytes, offset) >= to;
    }

    /** Reads a member's name, which is not unescaped: the nodes use only letters in names. */
    private @Nullable String readName() {
        int end = expect('"') ? Json.stringEnd(bytes, offset) : -1;
        if (end < 0) {
            failed = true;
            return null;
        }
        String name = new String(bytes, offset, end - 1 - offset, StandardCharsets.ISO_8859_1);
        offset = end;
        return expect(':') ? name : null;
    }

    private boolean expect(char token) {
        failed = !tryConsume(token);
        return !failed;
    }

    private boolean tryConsume(char token) {
        offset = Json.skipWhitespace(bytes, offset);
        boolean found = !failed && offset < to && bytes[offset] == token;
        offset += found ? 1 : 0;
        return found;
    }
}
