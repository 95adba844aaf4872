package io.gramme.node.api.http.exchange;

import com.fasterxml.jackson.core.JsonLocation;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.fasterxml.jackson.databind.node.POJONode;
import com.fasterxml.jackson.databind.node.TextNode;
import io.gramme.common.text.JsonSyntax;
import java.io.IOException;
import java.io.StringReader;
import java.nio.charset.StandardCharsets;
import java.util.AbstractList;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Parses large bodies of JSON objects that embed user values, in little more memory than the body itself.
 *
 * <p>One pass checks the syntax and records where the members of each object begin. An object's tree is built only
 * when the caller asks for it. Payloads stay in the body even then: parsing a value would change its digits, escapes
 * and whitespace, and decoding a string to characters would take several times its size.
 */
public final class VerbatimJson {
    private static final Set<String> VALUES = Set.of("value", "patch");
    private static final Set<String> STRINGS = Set.of("text", "base64", "encoded");

    /** Later members are dropped. No caller knows this many names, so an earlier one is already unknown. */
    private static final int MAX_MEMBERS = 64;
    /** The size of an object's members, without its payloads. */
    private static final int MAX_TREE_BYTES = 128 << 10;

    private final BodyText text;
    /** For each object, the offsets of its names and values in turn, and then that of its closing brace. */
    private final List<int[]> objects = new ArrayList<>();

    private VerbatimJson(byte[] body) {
        this.text = new BodyText(body);
    }

    /** Signals a body that cannot be parsed. */
    public static final class MalformedException extends Exception {
        private static final long serialVersionUID = 1;

        public MalformedException(@Nullable String reason) {
            super(reason, null, false, false);
        }
    }

    /** A member's value that remains in the body. */
    private record Unparsed(BodyText text, int from, int to, boolean isPayload) {}

    private interface Document {
        /** Reads from the first token. Returns {@code false} if it stopped before the last one. */
        boolean scan(JsonParser in, BodyText.RangeReader reader) throws IOException, MalformedException;
    }

    /** Parses a body that is one object. Any other JSON value has no members. */
    public static JsonNode object(byte[] body) throws MalformedException {
        VerbatimJson json = new VerbatimJson(body);
        json.scan(json.text.start(), json.text.end(), "", json::scanObject);
        return json.trees().get(0);
    }

    /**
     * Parses an array of objects, which is either the body or a member of it. Each access to the list builds a tree.
     *
     * @param maxObjects the number of objects after which parsing stops
     */
    public static List<JsonNode> parseArray(byte[] body, String member, int maxObjects) throws MalformedException {
        VerbatimJson json = new VerbatimJson(body);
        json.scan(json.text.start(), json.text.end(), "", (in, reader) -> {
            if (in.hasToken(JsonToken.START_ARRAY)) {
                return json.scanArray(in, reader, maxObjects);
            }
            boolean found = false;
            while (!in.getParsingContext().inRoot() && in.nextToken() == JsonToken.FIELD_NAME) {
                boolean matches = in.currentName().equals(member);
                if (matches && found) {
                    throw new MalformedException("member " + member + " is given twice");
                } else if (in.nextToken() != JsonToken.START_ARRAY || !matches) {
                    in.skipChildren();
                } else if (json.scanArray(in, reader, maxObjects)) {
                    found = true;
                } else {
                    return false;
                }
            }
            if (!found) {
                throw new MalformedException("it has no " + member);
            }
            return true;
        });
        return json.trees();
    }

    /** Like {@link #parseArray}, for a body with one object per line. It skips blank lines. */
    public static List<JsonNode> parseLines(byte[] body, int maxObjects) throws MalformedException {
        VerbatimJson json = new VerbatimJson(body);
        BodyText text = json.text;
        int unit = text.unitBytes;
        for (int from = text.start(), line = 1; from < text.end() && json.objects.size() < maxObjects; line++) {
            int to = from;
            while (to < text.end() && text.unitAt(to) != '\n' && text.unitAt(to) != '\r') {
                to = Math.min(to + unit, text.end());
            }
            if (!json.isBlank(from, to)) {
                json.scan(from, to, "line " + line + ": ", json::scanObject);
            }
            from = to + (text.unitAt(to) == '\r' && text.unitAt(to + unit) == '\n' ? 2 * unit : unit);
        }
        return json.trees();
    }

    /** Returns the exact JSON of a {@code value} or {@code patch} member, in UTF-8. */
    public static byte[] source(JsonNode member) {
        Unparsed value = (Unparsed) ((POJONode) member).getPojo();
        return value.text.utf8(value.from, value.to);
    }

    /** Returns the content of a string member in UTF-8, or {@code null} if the member is anything else. */
    public static byte @Nullable [] string(JsonNode member) {
        if (member instanceof POJONode node && node.getPojo() instanceof Unparsed value) {
            return unquote(value.text, value.from, value.to);
        }
        return member.isTextual() ? member.asText().getBytes(StandardCharsets.UTF_8) : null;
    }

    /** Returns an error if a member was too large to parse. Callers must check this before they read the object. */
    public static @Nullable Problem checkSize(JsonNode object) {
        for (Map.Entry<String, JsonNode> member : object.properties()) {
            if (member.getValue() instanceof POJONode node
                    && node.getPojo() instanceof Unparsed value
                    && !value.isPayload) {
                return Problem.invalidParameter("the member " + member.getKey()
                        + " is too large; apart from its value, an operation may have 128 KiB");
            }
        }
        return null;
    }

    private boolean isBlank(int from, int to) {
        int at = from;
        while (at < to && text.unitAt(at) < 0x80 && Character.isWhitespace(text.unitAt(at))) {
            at += text.unitBytes;
        }
        return at >= to
                || (text.unitAt(at) >= 0x80
                        && to - at <= MAX_TREE_BYTES
                        && text.string(at, to).isBlank());
    }

    private void scan(int from, int to, String errorPrefix, Document document) throws MalformedException {
        BodyText.RangeReader reader = text.new RangeReader(from, to);
        try (JsonParser in = Json.parser(reader)) {
            try {
                if (in.nextToken() == null) {
                    throw new MalformedException("it is empty");
                } else if (document.scan(in, reader) && in.nextToken() != null) {
                    throw new MalformedException("it has trailing content after the JSON document");
                }
            } catch (JsonProcessingException syntaxError) {
                JsonLocation place = in.currentLocation();
                throw new MalformedException("it is not valid JSON: "
                        + (to - from <= Json.MAX_BODY_BYTES
                                ? JsonSyntax.explain(text.string(from, to))
                                : "line " + place.getLineNr() + ", column " + place.getColumnNr()
                                        + ": the syntax is wrong, or a name, number or nesting exceeds its limit"));
            }
        } catch (MalformedException e) {
            throw new MalformedException(errorPrefix + e.getMessage());
        } catch (IOException invalidEncoding) {
            throw new MalformedException(invalidEncoding.getMessage());
        }
    }

    private boolean scanArray(JsonParser in, BodyText.RangeReader reader, int maxObjects)
            throws IOException, MalformedException {
        while (objects.size() < maxObjects && in.nextToken() != JsonToken.END_ARRAY) {
            scanObject(in, reader);
        }
        return objects.size() < maxObjects;
    }

    private boolean scanObject(JsonParser in, BodyText.RangeReader reader) throws IOException, MalformedException {
        int[] offsets = new int[2 * MAX_MEMBERS + 1];
        int count = 0;
        Set<String> names = new HashSet<>();
        if (!in.hasToken(JsonToken.START_OBJECT)) {
            in.skipChildren();
        } else {
            for (boolean atEnd = false; !atEnd; in.skipChildren()) {
                atEnd = in.nextToken() == JsonToken.END_OBJECT;
                if (count < offsets.length) {
                    offsets[count++] =
                            reader.byteOffsetOf(in.currentTokenLocation().getCharOffset());
                    if (in.hasToken(JsonToken.FIELD_NAME) && !names.add(in.currentName())) {
                        throw new MalformedException("member " + in.currentName() + " is given twice");
                    }
                }
            }
        }
        objects.add(Arrays.copyOf(offsets, count));
        return true;
    }

    private List<JsonNode> trees() {
        return new AbstractList<>() {
            @Override
            public JsonNode get(int index) {
                return tree(objects.get(index));
            }

            @Override
            public int size() {
                return objects.size();
            }
        };
    }

    private ObjectNode tree(int[] offsets) {
        ObjectNode object = Json.object();
        int treeBytes = 0;
        for (int i = 0; i + 2 < offsets.length; i += 2) {
            String name = parse(offsets[i], endBefore(offsets[i + 1])).asText();
            int from = offsets[i + 1];
            int to = endBefore(offsets[i + 2]);
            int size = (to - from) / text.unitBytes;
            boolean isPayload = VALUES.contains(name) || STRINGS.contains(name);
            if (isPayload || treeBytes + size > MAX_TREE_BYTES) {
                object.putPOJO(name, new Unparsed(text, from, to, isPayload));
            } else {
                treeBytes += size;
                object.set(name, parse(from, to));
            }
        }
        return object;
    }

    /** Returns the end of the name or value that precedes a token. */
    private int endBefore(int token) {
        int end = token;
        while (" \t\r\n,:".indexOf(text.unitAt(end - text.unitBytes)) >= 0) {
            end -= text.unitBytes;
        }
        return end;
    }

    private JsonNode parse(int from, int to) {
        String source = text.string(from, to);
        JsonNode node = source.charAt(0) == '"' && source.indexOf('\\') < 0
                ? TextNode.valueOf(source.substring(1, source.length() - 1))
                : Json.parse(new StringReader(source));
        return node == null ? new POJONode(new Unparsed(text, from, to, false)) : node;
    }

    /** Decodes valid escapes in place. Like {@link String#getBytes}, it replaces an unpaired surrogate with "?". */
    private static byte @Nullable [] unquote(BodyText text, int from, int to) {
        if (text.unitAt(from) != '"') {
            return null;
        }
        byte[] bytes = text.utf8(from + text.unitBytes, to - text.unitBytes);
        int length = 0;
        for (int i = 0; i < bytes.length; ) {
            if (bytes[i] != '\\') {
                bytes[length++] = bytes[i++];
            } else if (bytes[i + 1] != 'u') {
                bytes[length++] = (byte) "\"\\/\b\f\n\r\t".charAt("\"\\/bfnrt".indexOf(bytes[i + 1]));
                i += 2;
            } else {
                char first = escapedUnit(bytes, i);
                char second = escapedUnit(bytes, i + 6);
                boolean isPair = Character.isSurrogatePair(first, second);
                for (byte b : Character.toString(isPair ? Character.toCodePoint(first, second) : first)
                        .getBytes(StandardCharsets.UTF_8)) {
                    bytes[length++] = b;
                }
                i += isPair ? 12 : 6;
            }
        }
        return length == bytes.length ? bytes : Arrays.copyOf(bytes, length);
    }

    /** Returns the code unit of the Unicode escape at an offset, or 0 if there is none. */
    private static char escapedUnit(byte[] bytes, int offset) {
        int unit = 0;
        if (offset < bytes.length && bytes[offset] == '\\' && bytes[offset + 1] == 'u') {
            for (int i = offset + 2; i < offset + 6; i++) {
                unit = 16 * unit + Character.digit(bytes[i], 16);
            }
        }
        return (char) unit;
    }
}
