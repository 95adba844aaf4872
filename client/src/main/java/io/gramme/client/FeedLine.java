package io.gramme.client;

import io.gramme.client.json.Json;
import io.gramme.client.json.JsonReader;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;

/** One line of a change feed, parsed in a single pass. Values stay undecoded. Not modified after construction. */
final class FeedLine {
    private static final byte[] NO_BYTES = {};

    private final byte[] bytes;
    private String type = "";
    private byte[] key = NO_BYTES;
    private byte[] sort = NO_BYTES;
    private boolean strong;
    private Json etag = Json.missing();
    private Json context = Json.missing();
    private List<JsonSibling> siblings = List.of();

    /**
     * @param bytes shared, not copied
     * @throws IOException if the line is not a JSON object
     */
    FeedLine(byte[] bytes) throws IOException {
        this.bytes = bytes;
        JsonReader reader = new JsonReader(bytes);
        for (String name = reader.firstName(); name != null; name = reader.nextName()) {
            switch (name) {
                case "type" -> type = reader.value().text("");
                case "key" -> key = readTextName(reader, key);
                case "keyBase64" -> key = readBase64(reader);
                case "sort" -> sort = readTextName(reader, sort);
                case "sortBase64" -> sort = readBase64(reader);
                case "strong" -> strong = reader.value().truth(false);
                case "etag" -> etag = reader.value();
                case "context" -> context = reader.value();
                case "siblings" -> siblings = readSiblings(reader);
                default -> reader.value();
            }
        }
        if (!reader.isComplete()) {
            throw new IOException("a line is not a JSON object");
        }
    }

    /** @param base64Name the name from its Base64 member, which takes precedence, or empty */
    private static byte[] readTextName(JsonReader reader, byte[] base64Name) {
        Json text = reader.value();
        return base64Name.length > 0 ? base64Name : text.text("").getBytes(StandardCharsets.UTF_8);
    }

    private static byte[] readBase64(JsonReader reader) throws IOException {
        try {
            return Base64.getDecoder().decode(reader.value().text(""));
        } catch (IllegalArgumentException e) {
            throw new IOException("a key is not valid Base64", e);
        }
    }

    private static List<JsonSibling> readSiblings(JsonReader reader) {
        List<JsonSibling> parsed = new ArrayList<>(1);
        for (boolean more = reader.firstElement(); more; more = reader.nextElement()) {
            parsed.add(new JsonSibling(reader));
        }
        return parsed;
    }

    /** Returns the whole line, for the members of the less frequent types. */
    Json json() throws IOException {
        return Json.of(bytes);
    }

    byte[] bytes() {
        return bytes;
    }

    String type() {
        return type;
    }

    byte[] key() {
        return key;
    }

    byte[] sort() {
        return sort;
    }

    boolean isStrong() {
        return strong;
    }

    String etag() {
        return etag.text("");
    }

    String context() {
        return context.text("");
    }

    List<JsonSibling> readSiblings() {
        return siblings;
    }
}
