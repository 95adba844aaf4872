package io.gramme.node.api.http.exchange;

import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.fasterxml.jackson.databind.node.POJONode;
import com.fasterxml.jackson.databind.util.RawValue;
import io.gramme.common.text.JsonSyntax;
import io.gramme.common.text.TextDecoding;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Parses JSON that embeds user values. A member named {@code value} or {@code patch} is kept verbatim, because parsing
 * it would change its digits, escapes and whitespace, and drop duplicate members.
 */
public final class VerbatimJson {
    private static final String VALUE = "value";
    private static final String PATCH = "patch";
    private static final String METADATA = "metadata";

    private final String text;

    private VerbatimJson(String text) {
        this.text = text;
    }

    /** Signals a body that cannot be parsed. */
    public static final class Unreadable extends Exception {
        private static final long serialVersionUID = 1;

        public Unreadable(@Nullable String reason) {
            super(reason, null, false, false);
        }
    }

    /** Parses a body that contains exactly one document. */
    public static JsonNode document(byte[] body) throws Unreadable {
        return new VerbatimJson(text(body)).whole();
    }

    /**
     * Parses a body with one document per line, skipping blank lines.
     *
     * @param maxLines the number of documents after which parsing stops
     */
    public static List<JsonNode> lines(byte[] body, int maxLines) throws Unreadable {
        List<JsonNode> documents = new ArrayList<>();
        int number = 0;
        for (String line : text(body).split("\r\n|\n|\r", -1)) {
            number++;
            if (line.isBlank()) {
                continue;
            }
            try {
                documents.add(new VerbatimJson(line).whole());
            } catch (Unreadable reason) {
                throw new Unreadable("line " + number + ": " + reason.getMessage());
            }
            if (documents.size() == maxLines) {
                break;
            }
        }
        return documents;
    }

    /** Returns the verbatim text of the {@code value} member. */
    public static String value(JsonNode operation) {
        return raw(operation.path(VALUE));
    }

    /** Returns the verbatim text of the {@code patch} member. */
    public static String patch(JsonNode operation) {
        return raw(operation.path(PATCH));
    }

    private static String raw(JsonNode member) {
        return ((RawValue) ((POJONode) member).getPojo()).rawValue().toString();
    }

    private static String text(byte[] body) throws Unreadable {
        try {
            return TextDecoding.of(body);
        } catch (IOException noText) {
            throw new Unreadable(noText.getMessage());
        }
    }

    private JsonNode whole() throws Unreadable {
        try (JsonParser in = Json.parser(text)) {
            if (in.nextToken() == null) {
                throw new Unreadable("it is empty");
            }
            JsonNode document = node(in);
            if (in.nextToken() != null) {
                throw new Unreadable("it has trailing content after the JSON document");
            }
            return document;
        } catch (JsonProcessingException notJson) {
            throw new Unreadable("it is not valid JSON: " + JsonSyntax.explain(text));
        } catch (IOException impossible) {
            throw new IllegalStateException("reading from a string cannot fail", impossible);
        }
    }

    private JsonNode node(JsonParser in) throws IOException, Unreadable {
        if (in.currentToken() == JsonToken.START_OBJECT) {
            return object(in);
        }
        if (in.currentToken() != JsonToken.START_ARRAY) {
            return Json.tree(in);
        }
        ArrayNode array = Json.array();
        while (in.nextToken() != JsonToken.END_ARRAY) {
            array.add(node(in));
        }
        return array;
    }

    private ObjectNode object(JsonParser in) throws IOException, Unreadable {
        ObjectNode object = Json.object();
        while (in.nextToken() != JsonToken.END_OBJECT) {
            String name = in.currentName();
            in.nextToken();
            boolean verbatim = name.equals(VALUE) || name.equals(PATCH);
            JsonNode member = verbatim ? sent(in) : name.equals(METADATA) ? Json.tree(in) : node(in);
            if (object.replace(name, member) != null) {
                throw new Unreadable("member " + name + " is given twice");
            }
        }
        return object;
    }

    private POJONode sent(JsonParser in) throws IOException {
        int start = (int) in.currentTokenLocation().getCharOffset();
        in.skipChildren();
        in.finishToken();
        int end = (int) in.currentLocation().getCharOffset();
        return new POJONode(new RawValue(text.substring(start, end)));
    }
}
