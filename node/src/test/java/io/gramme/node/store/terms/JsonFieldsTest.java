package io.gramme.node.store.terms;

import static io.gramme.node.store.terms.ScalarModel.number;
import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_16;
import static java.nio.charset.StandardCharsets.UTF_16LE;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.core.JsonPointer;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.gramme.node.store.causality.ValueBytes;
import java.io.IOException;
import java.util.List;
import java.util.Random;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

class JsonFieldsTest {
    private static final IndexSpec NESTED = ScalarModel.index("/a", "/a/b", "/b/a/b");
    private static final IndexSpec POSITIONS = ScalarModel.index("/a/0/b", "/a/b", "/a/1/0");

    /** Reads the field /a from the middle of an array, as a decoded record holds it. */
    private static List<Scalar> read(byte[] value) {
        byte[] padded = new byte[value.length + 10];
        System.arraycopy(value, 0, padded, 7, value.length);
        return JsonFields.read(ValueBytes.of(padded, 7, value.length), ScalarModel.index("/a"))
                .get(0);
    }

    private static List<Scalar> read(String json) {
        return read(json.replace('\'', '"').getBytes(UTF_8));
    }

    /** With only two names, most objects have duplicate members. */
    private static String randomJson(Random random, int depth) {
        int kind = depth == 0 ? 3 : random.nextInt(depth > 3 ? 2 : 6);
        if (kind < 2) {
            return List.of("null", "true", "7", "-3", "\"x\"", "\"\u00e9\"").get(random.nextInt(6));
        }
        return Stream.generate(() ->
                        (kind == 2 ? "" : random.nextBoolean() ? "\"a\":" : "\"b\":") + randomJson(random, depth + 1))
                .limit(random.nextInt(4))
                .collect(Collectors.joining(",", kind == 2 ? "[" : "{", kind == 2 ? "]" : "}"));
    }

    private static Stream<JsonNode> valuesAt(JsonNode node, JsonPointer pointer, boolean entersArrays) {
        if (pointer.matches()) {
            return node.isArray() ? node.valueStream() : Stream.of(node);
        } else if (!node.isArray()) {
            return valuesAt(node.path(pointer.getMatchingProperty()), pointer.tail(), entersArrays);
        } else if (!entersArrays) {
            return Stream.empty();
        }
        return pointer.mayMatchElement()
                ? valuesAt(node.path(pointer.getMatchingIndex()), pointer.tail(), true)
                : node.valueStream().filter(JsonNode::isObject).flatMap(item -> valuesAt(item, pointer, true));
    }

    @ParameterizedTest
    @EnumSource(names = {"OBJECTS_ONLY", "STANDARD"})
    void readsTheSameScalarsAsATree(IndexSpec.Extractor extractor) throws IOException {
        Random random = new Random(1);
        ObjectMapper mapper = new ObjectMapper();
        for (int i = 0; i < 6_000; i++) {
            String json = randomJson(random, 0);
            IndexSpec index = new IndexSpec(NESTED.bucket(), (i % 2 == 0 ? NESTED : POSITIONS).fields(), extractor);
            List<List<Scalar>> fields = JsonFields.read(ValueBytes.of(json), index);
            for (int field = 0; field < fields.size(); field++) {
                JsonPointer pointer = JsonPointer.compile(index.fields().get(field));
                assertThat(fields.get(field).stream().map(ScalarModel::json).toList())
                        .as("%s in %s", pointer, json)
                        .isEqualTo(valuesAt(mapper.readTree(json), pointer, index.entersArrays())
                                .filter(JsonNode::isValueNode)
                                .map(JsonNode::toString)
                                .toList());
            }
        }
    }

    @Test
    void aNumberIsAPositionInAnArrayAndANameInAnObject() {
        ValueBytes json = ValueBytes.of("[{\"0\":1,\"01\":2},{\"0\":3,\"01\":4}]");
        assertThat(JsonFields.read(json, ScalarModel.index("/1/0", "/01", "/0")))
                .containsExactly(List.of(number("3")), List.of(number("2"), number("4")), List.of());
    }

    @Test
    void invalidJsonHasNoFields() {
        assertThat(List.of("", " ", "1", "[{'a':1}", "{'a':1", "{'a':[1", "{'a':1}}", "{'a':1} 2", "{'a':1,'b':01}"))
                .allSatisfy(json -> assertThat(read(json)).isEmpty());
    }

    @Test
    void readsFilesWithAByteOrderMark() {
        String json = "{\"a\":1}\r\n";
        assertThat(List.of(
                        ("\ufeff" + json).getBytes(UTF_8), json.getBytes(UTF_16), ("\ufeff" + json).getBytes(UTF_16LE)))
                .allSatisfy(bytes -> assertThat(read(bytes)).containsExactly(number("1")));
    }

    /** A parser that caches names takes the first of these for a name that it has seen before. */
    @Test
    void invalidUtf8HasNoFieldsWhateverWasReadBefore() {
        assertThat(read("{'a':1}")).hasSize(1);
        assertThat(List.of("{'\u00ffa':1}", "{'a':'\u00e9'}", "{'a':'\u00c0\u0080'}", "{'a':1,'b':'\u00c0\u0080'}"))
                .allSatisfy(json -> assertThat(read(json.replace('\'', '"').getBytes(ISO_8859_1)))
                        .isEmpty());
    }

    @Test
    void readsEscapedNulsAndUnpairedSurrogatesExceptInNames() {
        assertThat(read("{'a':['\\u0000','\\udc00','\ufffd'],'\\u0000a':2}"))
                .containsExactly(Scalar.string("\0"), Scalar.string("\udc00"), Scalar.string("\ufffd"));
        assertThat(read("{'\\ud800':0,'a':1}")).as("invalid, as in a document").isEmpty();
    }

    @Test
    void readsLongNumbersAndNames() {
        String digits = "1".repeat(100_000);
        assertThat(read("{'" + digits + "':0,'a':" + digits + "}")).containsExactly(number(digits));
    }

    @Test
    void jsonBeyondTheMaximumDepthIsInvalid() {
        for (int depth : List.of(JsonFields.MAX_DEPTH, JsonFields.MAX_DEPTH + 1, 500_000)) {
            assertThat(read("{'a':1,'b':" + "[".repeat(depth - 1) + "]".repeat(depth - 1) + "}"))
                    .hasSize(depth == JsonFields.MAX_DEPTH ? 1 : 0);
        }
    }

    @Test
    void noChangedByteMakesItThrow() {
        Random random = new Random(2);
        String alphabet = "\0\0\u00ff\u00fe\u00ef\u00c3{}[]\",:\\eE.-+0u";
        int withScalars = 0;
        for (int i = 0; i < 10_000; i++) {
            byte[] bytes = randomJson(random, 0).getBytes(i % 8 == 0 ? UTF_16 : UTF_8);
            for (int changes = 1 + random.nextInt(3); changes > 0; changes--) {
                bytes[random.nextInt(bytes.length)] = (byte) alphabet.charAt(random.nextInt(alphabet.length()));
            }
            List<Scalar> scalars = read(bytes);
            scalars.forEach(scalar -> assertThat(scalar.exact()).containsOnlyOnce(0));
            withScalars += scalars.isEmpty() ? 0 : 1;
        }
        assertThat(withScalars).isPositive();
    }

    @Test
    void parsesOnlyWholeScalarsAndArraysOfScalars() {
        assertThat(JsonFields.parseScalar(" 1.50 ")).isEqualTo(number("1.50"));
        assertThat(List.of("", "Ghent", "1 2", "01", "2026-03", "[1]", "{}", "\"a"))
                .allSatisfy(json -> assertThat(JsonFields.parseScalar(json)).isNull());
        assertThat(JsonFields.parseScalars("[null,\"1\",1]"))
                .containsExactly(Scalar.NULL, Scalar.string("1"), number("1"));
        assertThat(List.of("", "1", "[1", "[[1]]", "[{}]", "[1] 2"))
                .allSatisfy(json -> assertThat(JsonFields.parseScalars(json)).isNull());
    }
}
