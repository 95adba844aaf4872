package io.gramme.node.store.terms;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.core.StreamReadConstraints;
import io.gramme.node.store.causality.ValueBytes;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.CharBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Reads scalars from JSON. The result depends only on the text, because every replica must derive the same terms. */
public final class JsonFields {
    /** Deeper JSON counts as invalid, because the parser needs heap for each level. */
    public static final int MAX_DEPTH = 1_000;

    private static final char BYTE_ORDER_MARK = 0xFEFF;

    /** It caches no names, because the cache would keep users' text on the heap. */
    private static final JsonFactory FACTORY = JsonFactory.builder()
            .disable(JsonFactory.Feature.CANONICALIZE_FIELD_NAMES)
            .streamReadConstraints(StreamReadConstraints.builder()
                    .maxNestingDepth(MAX_DEPTH)
                    .maxNumberLength(Integer.MAX_VALUE)
                    .maxNameLength(Integer.MAX_VALUE)
                    .build())
            .build();

    private JsonFields() {}

    /** Parses a JSON scalar; {@code null} if the text is anything else. */
    public static @Nullable Scalar parseScalar(String json) {
        try (JsonParser in = FACTORY.createParser(json)) {
            JsonToken token = in.nextToken();
            Scalar scalar = token != null && token.isScalarValue() ? scalarAt(in) : null;
            return in.nextToken() == null ? scalar : null;
        } catch (IOException e) {
            return null;
        }
    }

    /** Parses a JSON array that holds only scalars; {@code null} if the text is anything else. */
    public static @Nullable List<Scalar> parseScalars(String json) {
        try (JsonParser in = FACTORY.createParser(json)) {
            List<Scalar> scalars = new ArrayList<>();
            boolean valid = in.nextToken() == JsonToken.START_ARRAY && readElements(in, scalars);
            return valid && in.nextToken() == null ? scalars : null;
        } catch (IOException e) {
            return null;
        }
    }

    /** Adds the scalars of each field from the JSON of a document's entry at a path. */
    static void addScalars(String json, List<String> path, IndexSpec index, List<List<Scalar>> fields) {
        if (index.paths().stream().noneMatch(field -> PointerWalk.leadsTo(path, field))) {
            return;
        }
        try (JsonParser in = FACTORY.createParser(json)) {
            new PointerWalk(in, index, fields, Terms.MAX_ELEMENTS + 1).readAt(path);
        } catch (IOException e) {
            // A read cannot render such an entry either.
        }
    }

    /** Reads a value for an index. It stops collecting a field's scalars once they are too many for that. */
    static List<List<Scalar>> read(ValueBytes value, IndexSpec index) {
        return read(value, index, Terms.MAX_ELEMENTS + 1);
    }

    /** Returns the scalars of each field of a value. All lists are empty if the value is not valid JSON. */
    static List<List<Scalar>> read(ValueBytes value, IndexSpec index, int maxScalars) {
        List<List<Scalar>> fields = emptyFields(index.fields().size());
        try (JsonParser in = createParser(value)) {
            new PointerWalk(in, index, fields, maxScalars).readAt(List.of());
            return in.nextToken() == null ? fields : emptyFields(fields.size());
        } catch (IOException e) {
            return emptyFields(fields.size());
        }
    }

    /** Accepts the same encodings as a document: valid UTF-8, or UTF-16 with a byte order mark. */
    private static JsonParser createParser(ValueBytes value) throws IOException {
        ByteBuffer bytes = ByteBuffer.wrap(value.array(), value.offset(), value.length());
        char first = value.length() < 2 ? 0 : bytes.getChar(value.offset());
        boolean utf16 = first == BYTE_ORDER_MARK || Character.reverseBytes(first) == BYTE_ORDER_MARK;
        CharBuffer text = (utf16 ? StandardCharsets.UTF_16 : StandardCharsets.UTF_8)
                .newDecoder()
                .decode(bytes);
        int from = text.length() > 0 && text.get(0) == BYTE_ORDER_MARK ? 1 : 0;
        return FACTORY.createParser(text.array(), from, text.length() - from);
    }

    static List<List<Scalar>> emptyFields(int count) {
        List<List<Scalar>> fields = new ArrayList<>(count);
        for (int i = 0; i < count; i++) {
            fields.add(new ArrayList<>(1));
        }
        return fields;
    }

    /** Adds an array's scalar elements, and returns whether it has no others. */
    private static boolean readElements(JsonParser in, List<Scalar> into) throws IOException {
        boolean onlyScalars = true;
        for (JsonToken token = in.nextToken(); token != JsonToken.END_ARRAY; token = in.nextToken()) {
            if (token.isScalarValue()) {
                into.add(scalarAt(in));
            } else {
                onlyScalars = false;
                in.skipChildren();
            }
        }
        return onlyScalars;
    }

    static Scalar scalarAt(JsonParser in) throws IOException {
        Scalar.Type type = switch (in.currentToken()) {
            case VALUE_STRING -> Scalar.Type.STRING;
            case VALUE_TRUE, VALUE_FALSE -> Scalar.Type.BOOLEAN;
            case VALUE_NULL -> Scalar.Type.NULL;
            default -> Scalar.Type.NUMBER;
        };
        return new Scalar(type, in.getText());
    }
}
