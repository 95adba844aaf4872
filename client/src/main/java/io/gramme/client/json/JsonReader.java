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
    private int at;
    private boolean failed;

    /** @param document shared, not copied */
    public JsonReader(byte[] document) {
        this(document, 0, document.length);
    }

    JsonReader(byte[] bytes, int from, int to) {
        this.bytes = bytes;
        this.at = from;
        this.to = to;
    }

    /** Enters an object and returns the name of its first member, or {@code null} if it is empty. */
    public @Nullable String firstName() {
        return expect('{') && !take('}') ? name() : null;
    }

    /** Returns the name of the next member, or leaves the object and returns {@code null}. */
    public @Nullable String nextName() {
        return !take('}') && expect(',') ? name() : null;
    }

    /** Enters an array and returns whether it has an element. */
    public boolean firstElement() {
        return expect('[') && !take(']');
    }

    /** Returns whether another element follows, or leaves the array. */
    public boolean nextElement() {
        return !take(']') && expect(',');
    }

    /** Consumes a whole value. */
    public Json value() {
        int from = Json.space(bytes, at);
        int end = failed ? -1 : Json.end(bytes, from);
        if (end < 0 || end > to) {
            failed = true;
            return Json.missing();
        }
        at = end;
        return new Json(bytes, from, end);
    }

    /** Returns whether the whole document has been consumed without an error. */
    public boolean isComplete() {
        return !failed && Json.space(bytes, at) >= to;
    }

    /** Reads a member's name, which is not unescaped: the nodes use only letters in names. */
    private @Nullable String name() {
        int end = expect('"') ? Json.textEnd(bytes, at) : -1;
        if (end < 0) {
            failed = true;
            return null;
        }
        String name = new String(bytes, at, end - 1 - at, StandardCharsets.ISO_8859_1);
        at = end;
        return expect(':') ? name : null;
    }

    private boolean expect(char token) {
        failed = !take(token);
        return !failed;
    }

    private boolean take(char token) {
        at = Json.space(bytes, at);
        boolean found = !failed && at < to && bytes[at] == token;
        at += found ? 1 : 0;
        return found;
    }
}
