package io.gramme.node.api.http.exchange;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.core.StreamReadConstraints;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.JsonSerializable;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.ObjectReader;
import com.fasterxml.jackson.databind.SerializerProvider;
import com.fasterxml.jackson.databind.cfg.JsonNodeFeature;
import com.fasterxml.jackson.databind.jsontype.TypeSerializer;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.fasterxml.jackson.databind.node.POJONode;
import com.fasterxml.jackson.databind.node.ValueNode;
import io.gramme.common.text.JsonSyntax;
import io.gramme.common.text.TextDecoding;
import io.gramme.node.base.runtime.Pace;
import io.gramme.ring.Key;
import java.io.IOException;
import java.io.Reader;
import java.math.BigDecimal;
import java.nio.ByteBuffer;
import java.nio.CharBuffer;
import java.nio.charset.CoderResult;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import org.jspecify.annotations.Nullable;

/** Reads and writes the API's JSON. */
public final class Json {
    private static final int MIN_LIMITED_ESCAPE_BYTES = 1 << 10;

    /** Deeper values are treated as bytes, so that embedding one cannot exceed the writer's nesting limit. */
    private static final int MAX_DEPTH = 500;

    /** The largest document that becomes a tree. Larger bodies need {@link VerbatimJson}. */
    static final int MAX_BODY_BYTES = 1 << 20;
    /** Bounds a tree, whose nodes are far larger than their text. The largest snapshot manifest has 24,583 tokens. */
    private static final int MAX_TOKENS = 25_000;
    /** Converting a number to an integer writes out all the zeros that its exponent stands for. */
    private static final int MAX_EXPONENT = 10_000;

    private static final StreamReadConstraints LIMITS =
            StreamReadConstraints.builder().maxNestingDepth(MAX_DEPTH).build();

    /** It caches no names, because the cache would keep clients' text on the heap. */
    private static final ObjectMapper MAPPER = new ObjectMapper(JsonFactory.builder()
            .disable(JsonFactory.Feature.CANONICALIZE_FIELD_NAMES)
            .streamReadConstraints(LIMITS)
            .build());

    private static final ObjectReader TREE_READER = new ObjectMapper(MAPPER.getFactory()
                    .rebuild()
                    .streamReadConstraints(
                            LIMITS.rebuild().maxTokenCount(MAX_TOKENS).build())
                    .build())
            .enable(DeserializationFeature.FAIL_ON_TRAILING_TOKENS)
            .enable(DeserializationFeature.USE_BIG_DECIMAL_FOR_FLOATS)
            .configure(JsonNodeFeature.STRIP_TRAILING_BIGDECIMAL_ZEROES, false)
            .reader(new BoundedNumbers());

    private static final class BoundedNumbers extends JsonNodeFactory {
        private static final long serialVersionUID = 1;

        @Override
        public ValueNode numberNode(BigDecimal number) {
            if (Math.abs((long) number.scale()) > MAX_EXPONENT) {
                throw new NumberFormatException("the exponent is too large");
            }
            return super.numberNode(number);
        }
    }

    private Json() {}

    public static ObjectNode object() {
        return JsonNodeFactory.instance.objectNode();
    }

    public static ArrayNode array() {
        return JsonNodeFactory.instance.arrayNode();
    }

    public static byte[] bytes(JsonNode node) {
        try {
            return MAPPER.writeValueAsBytes(node);
        } catch (JsonProcessingException e) {
            throw new IllegalStateException("a JSON tree is always serializable", e);
        }
    }

    static ResponseBody body(JsonNode node) {
        return writeSequence(out -> out.writeTree(node));
    }

    /** Returns a streaming parser whose offsets count characters. */
    static JsonParser parser(Reader text) throws IOException {
        return MAPPER.getFactory().createParser(text);
    }

    /** Parses a document; returns {@code null} if the bytes are not valid JSON, or exceed a limit. */
    public static @Nullable JsonNode parse(byte[] bytes) {
        BodyText text = new BodyText(bytes);
        return bytes.length > MAX_BODY_BYTES ? null : parse(text.new RangeReader(text.start(), text.end()));
    }

    /** Parses another node's response, whose size the transport has limited. Returns an empty object if it is none. */
    public static ObjectNode parseResponse(byte[] bytes) {
        try {
            return MAPPER.readTree(bytes) instanceof ObjectNode json ? json : object();
        } catch (IOException e) {
            return object();
        }
    }

    static @Nullable JsonNode parse(Reader text) {
        try {
            JsonNode node = TREE_READER.readTree(text);
            return node == null || node.isMissingNode() ? null : node;
        } catch (IOException | NumberFormatException e) {
            return null;
        }
    }

    /** Returns the problem for a body that should be a JSON object, with its syntax error if it has one. */
    public static Problem notAnObject(byte[] body) {
        String reason;
        try {
            reason = parse(body) == null ? ": " + JsonSyntax.explain(TextDecoding.decode(body)) : "";
        } catch (IOException e) {
            reason = ": " + e.getMessage();
        }
        return Problem.invalidParameter("the body is not a JSON object" + reason);
    }

    /** Decodes UTF-8; returns {@code null} if the bytes are not valid UTF-8. */
    public static @Nullable String decodeUtf8(byte[] bytes) {
        if (isAscii(bytes)) {
            return new String(bytes, StandardCharsets.US_ASCII);
        }
        // The simpler decode method throws, which costs more than everything else in a page of binary values.
        CharBuffer text = CharBuffer.allocate(bytes.length);
        CoderResult result = StandardCharsets.UTF_8.newDecoder().decode(ByteBuffer.wrap(bytes), text, true);
        return result.isError() ? null : text.flip().toString();
    }

    private static boolean isAscii(byte[] bytes) {
        for (byte b : bytes) {
            if (b < 0) {
                return false;
            }
        }
        return true;
    }

    /** Adds bytes as {@code name} if they are valid UTF-8, otherwise as {@code nameBase64}. */
    public static void putBytes(ObjectNode json, String name, byte[] bytes) {
        String text = decodeUtf8(bytes);
        if (text != null) {
            json.put(name, text);
        } else {
            json.put(name + "Base64", Base64.getEncoder().encodeToString(bytes));
        }
    }

    /** Adds the members that identify a key within its bucket: {@code key}, and {@code sort} for an item. */
    public static void putKey(ObjectNode json, Key key) {
        putBytes(json, "key", key.name());
        if (key.isItem()) {
            putBytes(json, "sort", key.sort());
        }
    }

    /** Like {@link #putKey}, and adds {@code "strong": true} for a strong key, for documents that mix kinds of keys. */
    public static void putKeyAndKind(ObjectNode json, Key key) {
        putKey(json, key);
        if (key.isStrong()) {
            json.put("strong", true);
        }
    }

    /** Writes a part of a document directly, which is much cheaper than building its tree. */
    @FunctionalInterface
    public interface Writer {
        void write(JsonGenerator out) throws IOException;
    }

    /** Returns a node that runs the writer when its document is serialized. It cannot be inspected. */
    public static JsonNode streamed(Writer writer) {
        return new POJONode(new JsonSerializable.Base() {
            @Override
            public void serialize(JsonGenerator out, SerializerProvider provider) throws IOException {
                writer.write(out);
            }

            @Override
            public void serializeWithType(JsonGenerator out, SerializerProvider provider, TypeSerializer types)
                    throws IOException {
                writer.write(out);
            }
        });
    }

    /** Serializes any number of documents. The writer puts its own separators between them. */
    public static ResponseBody writeSequence(Writer writer) {
        return append(new ResponseBody(), writer);
    }

    /** Like {@link #writeSequence}, at the end of an existing body, which it returns. */
    public static ResponseBody append(ResponseBody bytes, Writer writer) {
        try (JsonGenerator out = MAPPER.createGenerator(bytes)) {
            out.setRootValueSeparator(null);
            writer.write(out);
        } catch (IOException e) {
            throw new IllegalStateException("writing JSON to memory cannot fail", e);
        }
        return bytes;
    }

    /** Like {@link #putKey}. */
    public static void writeKey(JsonGenerator out, Key key) throws IOException {
        writeBytes(out, "key", key.name());
        if (key.isItem()) {
            writeBytes(out, "sort", key.sort());
        }
    }

    /** Like {@link #putBytes}. */
    public static void writeBytes(JsonGenerator out, String name, byte[] bytes) throws IOException {
        String text = decodeUtf8(bytes);
        if (text != null) {
            out.writeStringField(name, text);
        } else {
            writeBase64(out, name + "Base64", bytes);
        }
    }

    static void writeBase64(JsonGenerator out, String name, byte[] bytes) throws IOException {
        byte[] encoded = Base64.getEncoder().encode(bytes);
        out.writeFieldName(name);
        out.writeRawUTF8String(encoded, 0, encoded.length);
    }

    /**
     * Writes a stored value: JSON inline, UTF-8 text as {@code text}, and anything else as {@code base64}. Inline JSON
     * is copied verbatim, except for line breaks and surrounding whitespace. A value that has those also gets its exact
     * bytes as {@code valueBase64}.
     */
    public static void writeValue(JsonGenerator out, String contentType, byte[] bytes) throws IOException {
        boolean hasJsonType = isJson(contentType);
        String text = hasJsonType || isText(contentType) ? decodeUtf8(bytes) : null;
        if (text != null && hasJsonType && isValidJson(text)) {
            String line = text.replace('\n', ' ').replace('\r', ' ').strip();
            out.writeFieldName("value");
            out.writeRawValue(line);
            if (!line.equals(text)) {
                writeBase64(out, "valueBase64", bytes);
            }
        } else if (text != null && isText(contentType) && !isMostlyEscapes(bytes)) {
            out.writeStringField("text", text);
        } else {
            writeBase64(out, "base64", bytes);
        }
    }

    /** JSON needs six bytes for a control character, but the memory of a response is reserved by the stored size. */
    private static boolean isMostlyEscapes(byte[] bytes) {
        long extraBytes = 0;
        for (byte each : bytes) {
            extraBytes += each >= 0 && each < ' ' && each != '\n' && each != '\r' && each != '\t' ? 5 : 0;
        }
        return extraBytes > Math.max(bytes.length, MIN_LIMITED_ESCAPE_BYTES);
    }

    /** Checks the syntax without building a tree. */
    private static boolean isValidJson(String text) {
        try (JsonParser parser = MAPPER.createParser(text)) {
            for (JsonToken token = parser.nextToken(); token != null; token = parser.nextToken()) {
                if (token == JsonToken.VALUE_NUMBER_FLOAT) {
                    // Fails for an exponent that a client could not parse either.
                    parser.getDecimalValue();
                }
                if (parser.getParsingContext().inRoot()) {
                    return parser.nextToken() == null;
                }
            }
            return false;
        } catch (IOException | NumberFormatException e) {
            return false;
        }
    }

    private static boolean isJson(String contentType) {
        String type = mediaType(contentType);
        return type.equals("application/json") || type.endsWith("+json");
    }

    /** Whether the type is human-readable. Form data counts because it is curl's default content type. */
    private static boolean isText(String contentType) {
        String type = mediaType(contentType);
        return type.startsWith("text/")
                || type.equals("application/x-www-form-urlencoded")
                || type.equals("application/xml")
                || type.endsWith("+xml");
    }

    private static String mediaType(String contentType) {
        int semicolon = contentType.indexOf(';');
        return (semicolon < 0 ? contentType : contentType.substring(0, semicolon)).strip();
    }

    /** Adds the members that describe the pace of long work, if it is known. */
    public static void putPace(ObjectNode json, Pace.@Nullable Estimate pace) {
        if (pace != null) {
            json.put("progress", pace.fraction())
                    .put("progressPerSecond", pace.fractionPerSecond())
                    .put("remainingSeconds", pace.remainingSeconds());
        }
    }
}
