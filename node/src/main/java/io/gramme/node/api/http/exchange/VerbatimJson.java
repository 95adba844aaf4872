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
    public static final class MalformedException extends Exception {
        private static final long serialVersionUID = 1;

        public MalformedException(@Nullable String reason) {
            super(reason, null, false, false);
        }
    }

    /** Parses a body that contains exactly one document. */
    public static JsonNode document(byte[] body) throws MalformedException {
        return new VerbatimJson(text(body)).parseDocument();
    }

    /**
     * Parses a body with one document per line, skipping blank lines.
     *
     * @param maxLines the number of documents after which parsing stops
     */
    public static List<JsonNode> parseLines(byte[] body, int maxLines) throws MalformedException {
        List<JsonNode> documents = new ArrayList<>();
        int lineNumber = 0;
        for (String line : text(body).split("\r\n|\n|\r", -1)) {
            lineNumber++;
            if (line.isBlank()) {
                continue;
            }
            try {
                documents.add(new VerbatimJson(line).parseDocument());
            } catch (MalformedException e) {
                throw new MalformedException("line " + lineNumber + ": " + e.getMessage());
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

    private static String text(byte[] body) throws MalformedException {
        try {
            return TextDecoding.decode(body);
        } catch (IOException e) {
            throw new MalformedException(e.getMessage());
        }
    }

    private JsonNode parseDocument() throws MalformedException {
        try (JsonParser in = Json.parser(text)) {
            if (in.nextToken() == null) {
                throw new MalformedException("it is empty");
            }
            JsonNode document = node(in);
            if (in.nextToken() != null) {
                throw new MalformedException("it has trailing content after the JSON document");
            }
            return document;
        } catch (JsonProcessingException syntaxError) {
            throw new MalformedException("it is not valid JSON: " + JsonSyntax.explain(text));
        } catch (IOException e) {
            throw new IllegalStateException("reading from a string cannot fail", e);
        }
    }

    private JsonNode node(JsonParser in) throws IOException, MalformedException {
        if (in.currentToken() == JsonToken.START_OBJECT) {
            return readObject(in);
        }
        if (in.currentToken() != JsonToken.START_ARRAY) {
            return Json.readTree(in);
        }
        ArrayNode array = Json.array();
        while (in.nextToken() != JsonToken.END_ARRAY) {
            array.add(node(in));
        }
        return array;
    }

    private ObjectNode readObject(JsonParser in) throws IOException, MalformedException {
        ObjectNode object = Json.object();
        while (in.nextToken() != JsonToken.END_OBJECT) {
            String name = in.currentName();
            in.nextToken();
            boolean verbatim = name.equals(VALUE) || name.equals(PATCH);
            JsonNode member = verbatim ? readVerbatim(in) : name.equals(METADATA) ? Json.readTree(in) : node(in);
            if (object.replace(name, member) != null) {
                throw new MalformedException("member " + name + " is given twice");
            }
        }
        return object;
    }

    private POJONode readVerbatim(JsonParser in) throws IOException {
        int start = (int) in.currentTokenLocation().getCharOffset();
        in.skipChildren();
        in.finishToken();
        int end = (int) in.currentLocation().getCharOffset();
        return new POJONode(new RawValue(text.substring(start, end)));
    }
}
