package io.gramme.node.api.http.exchange;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.HexFormat;
import java.util.Map;
import java.util.function.IntFunction;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** How stored bytes appear in JSON responses. */
class JsonValueTest {
    private static String render(String value) {
        byte[] document = Json.bytes(Json.streamed(out -> {
            out.writeStartObject();
            Json.writeValue(out, "application/json", value.getBytes(UTF_8));
            out.writeEndObject();
        }));
        return new String(document, UTF_8);
    }

    @ParameterizedTest
    @ValueSource(strings = {"1", "-1.5e3", "null", "\"é\\n\"", "[]", "{\"a\":[1,{\"b\":\"c\"}]}"})
    void aJsonDocumentIsInlined(String value) {
        assertThat(render(value)).isEqualTo("{\"value\":" + value + "}");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "",
                " ",
                "[1",
                "1 2",
                "{}}",
                "1,\"x\":2",
                "\"open",
                "[\"\\x\"]",
                "\"\t\"",
                "{\"a\"}",
                "01",
                "1e99999999999"
            })
    void encodesInvalidJsonAsBase64(String value) {
        assertThat(render(value)).matches("\\{\"base64\":\"[A-Za-z0-9+/=]*\"}");
    }

    /** The limits are documented, so an upgrade of the parser must not move them. */
    @Test
    void encodesJsonBeyondTheLimitsAsBase64() {
        Map<Integer, IntFunction<String>> limits = Map.of(
                500, depth -> "[".repeat(depth) + "]".repeat(depth),
                1_000, "1"::repeat,
                50_000, length -> "{\"" + "n".repeat(length) + "\":1}");
        limits.forEach((limit, json) -> {
            assertThat(render(json.apply(limit))).startsWith("{\"value\":");
            assertThat(render(json.apply(limit + 1))).startsWith("{\"base64\":");
        });
    }

    @ParameterizedTest
    @ValueSource(strings = {"ff", "61c3", "c080", "eda080", "f4908080"})
    void invalidUtf8IsNotText(String hex) {
        assertThat(Json.decodeUtf8(HexFormat.of().parseHex(hex))).isNull();
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "plain", "é€😀"})
    void validUtf8IsText(String text) {
        assertThat(Json.decodeUtf8(text.getBytes(UTF_8))).isEqualTo(text);
    }
}
