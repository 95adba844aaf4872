package io.gramme.client.json;

import java.util.Locale;
import org.jspecify.annotations.Nullable;

/** Builds a JSON object for a request, member by member. Not thread-safe. */
public final class JsonObject {
    private final StringBuilder text = new StringBuilder("{");

    /**
     * Adds a member.
     *
     * @param value written as a literal if it is a number or boolean, otherwise as a string; {@code null} is omitted
     */
    public JsonObject put(String name, @Nullable Object value) {
        if (value != null) {
            text.append(text.length() == 1 ? "" : ",");
            appendQuoted(text, name);
            text.append(':');
            if (value instanceof Number || value instanceof Boolean) {
                text.append(value);
            } else {
                appendQuoted(text, value.toString());
            }
        }
        return this;
    }

    /** Adds a member whose value is already JSON text; {@code null} is omitted. */
    public JsonObject putJson(String name, @Nullable String json) {
        if (json != null) {
            text.append(text.length() == 1 ? "" : ",");
            appendQuoted(text, name);
            text.append(':').append(json);
        }
        return this;
    }

    /** Returns the JSON literal of a string. */
    public static String literalOf(String unescaped) {
        StringBuilder text = new StringBuilder();
        appendQuoted(text, unescaped);
        return text.toString();
    }

    private static void appendQuoted(StringBuilder text, String unescaped) {
        text.append('"');
        for (int i = 0; i < unescaped.length(); i++) {
            char c = unescaped.charAt(i);
            // An unpaired surrogate would become a question mark in UTF-8, and so collide with another name.
            if (c < ' ' || Character.isSurrogate(c)) {
                text.append(String.format(Locale.ROOT, "\\u%04x", (int) c));
            } else {
                text.append(c == '"' || c == '\\' ? "\\" : "").append(c);
            }
        }
        text.append('"');
    }

    /** Returns the JSON text of the members added so far. */
    @Override
    public String toString() {
        return text + "}";
    }
}
