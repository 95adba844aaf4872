package io.gramme.client.transport;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.core.StreamReadConstraints;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.json.JsonMapper;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.fasterxml.jackson.databind.node.POJONode;
import com.fasterxml.jackson.databind.util.RawValue;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import org.jspecify.annotations.Nullable;

/**
 * Parses node responses that embed stored JSON as {@code value}. That member is user data and keeps its exact text,
 * because parsing it could change digits, escapes and whitespace. It is represented as a {@link POJONode} of a
 * {@link RawValue}, which Jackson writes verbatim.
 */
public final class StoredJson {
    private static final JsonMapper MAPPER = JsonMapper.builder().build();
    private static final String VALUE = "value";

    /** Terms are never converted, so their numbers may have any length. */
    private static final JsonFactory ANY_NUMBERS = JsonFactory.builder()
            .streamReadConstraints(StreamReadConstraints.builder()
                    .maxNumberLength(Integer.MAX_VALUE)
                    .build())
            .build();

    private final char[] text;
    private final boolean hasTerms;

    private StoredJson(char[] text, boolean hasTerms) {
        this.text = text;
        this.hasTerms = hasTerms;
    }

    /** @throws IOException if the document is not valid JSON */
    public static JsonNode read(byte[] document) throws IOException {
        return read(new String(document, StandardCharsets.UTF_8));
    }

    /**
     * Reads one document.
     *
     * @return a missing node if the document is blank
     * @throws IOException if it is not valid JSON, has a duplicate member outside stored values, or has trailing
     *     content
     */
    public static JsonNode read(String document) throws IOException {
        return read(document, false);
    }

    /** Reads the page of a find. The scalars of each {@code term} keep their exact text too. */
    public static JsonNode readWithTerms(byte[] document) throws IOException {
        return read(new String(document, StandardCharsets.UTF_8), true);
    }

    private static JsonNode read(String document, boolean hasTerms) throws IOException {
        char[] text = document.toCharArray();
        try (JsonParser in = (hasTerms ? ANY_NUMBERS : MAPPER.getFactory()).createParser(text)) {
            if (in.nextToken() == null) {
                return MAPPER.missingNode();
            }
            JsonNode root = new StoredJson(text, hasTerms).node(in);
            if (in.currentLocation().getCharOffset() < document.stripTrailing().length()) {
                throw new IOException("unexpected content after the end of the JSON");
            }
            return root;
        }
    }

    /** Returns the text of an inline value in a document from {@link #read}, or {@code null} if there is none. */
    public static @Nullable String inline(JsonNode sibling) {
        return sibling.get(VALUE) instanceof POJONode node && node.getPojo() instanceof RawValue raw
                ? String.valueOf(raw.rawValue())
                : null;
    }

    /**
     * Returns a sibling's stored bytes.
     *
     * @param sibling a sibling in a document from {@link #read}
     * @throws IllegalArgumentException if its Base64 is invalid
     */
    public static byte[] bytes(JsonNode sibling) {
        String inline = inline(sibling);
        if (sibling.has("valueBase64") || sibling.has("base64")) {
            String name = sibling.has("valueBase64") ? "valueBase64" : "base64";
            return Base64.getDecoder().decode(sibling.path(name).asText());
        }
        return (inline == null ? sibling.path("text").asText() : inline).getBytes(StandardCharsets.UTF_8);
    }

    private JsonNode node(JsonParser in) throws IOException {
        if (in.currentToken() == JsonToken.START_OBJECT) {
            return readObject(in);
        }
        if (in.currentToken() != JsonToken.START_ARRAY) {
            return MAPPER.readTree(in);
        }
        boolean isTerm = hasTerms && "term".equals(in.currentName());
        ArrayNode array = MAPPER.createArrayNode();
        while (in.nextToken() != JsonToken.END_ARRAY) {
            array.add(isTerm ? readRawValue(in) : node(in));
        }
        return array;
    }

    private ObjectNode readObject(JsonParser in) throws IOException {
        ObjectNode object = MAPPER.createObjectNode();
        while (in.nextToken() != JsonToken.END_OBJECT) {
            String name = in.currentName();
            in.nextToken();
            boolean isMetadata = name.equals("metadata");
            JsonNode member = name.equals(VALUE) ? readRawValue(in) : isMetadata ? MAPPER.readTree(in) : node(in);
            if (object.replace(name, member) != null) {
                throw new IOException(name + " appears twice");
            }
        }
        return object;
    }

    private POJONode readRawValue(JsonParser in) throws IOException {
        int start = (int) in.currentTokenLocation().getCharOffset();
        in.skipChildren();
        in.finishToken();
        int end = (int) in.currentLocation().getCharOffset();
        return new POJONode(new RawValue(new String(text, start, end - start)));
    }
}
