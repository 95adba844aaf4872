package io.gramme.node.api.http.exchange;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.HexFormat;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** How stored bytes appear in JSON responses. */
class JsonValueTest {
    private static ObjectNode shown(String value) {
        ObjectNode json = Json.object();
        Json.putValue(json, "application/json", value.getBytes(UTF_8));
        return json;
    }

    @ParameterizedTest
    @ValueSource(strings = {"1", "-1.5e3", "null", "\"é\\n\"", "[]", "{\"a\":[1,{\"b\":\"c\"}]}"})
    void aJsonDocumentIsInlined(String value) {
        assertThat(new String(Json.bytes(shown(value)), UTF_8)).isEqualTo("{\"value\":" + value + "}");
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
    void anythingElseCannotBreakTheResponse(String value) {
        assertThat(shown(value).fieldNames()).toIterable().containsExactly("base64");
    }

    @ParameterizedTest
    @ValueSource(strings = {"ff", "61c3", "c080", "eda080", "f4908080"})
    void invalidUtf8IsNotText(String hex) {
        assertThat(Json.text(HexFormat.of().parseHex(hex))).isNull();
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "plain", "é€😀"})
    void validUtf8IsText(String text) {
        assertThat(Json.text(text.getBytes(UTF_8))).isEqualTo(text);
    }
}
