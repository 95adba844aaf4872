package io.gramme.client.json;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import org.junit.jupiter.api.Test;

/** Written members can be read back, whatever characters they contain. */
class JsonObjectTest {
    @Test
    void membersAreWrittenAndReadBack() throws IOException {
        String special = "a \"b\" \\ \n\t\u0001 ü 🍏";
        String text = new JsonObject()
                .put("n", 7)
                .put("no", null)
                .put(special, special)
                .toString();
        Json read = Json.of(text.getBytes(StandardCharsets.UTF_8));
        assertThat(text).startsWith("{\"n\":7,");
        assertThat(read.at("n").number(0)).isEqualTo(7);
        assertThat(read.at("no").isMissing()).isTrue();
        assertThat(read.at(special).text("")).isEqualTo(special);
        assertThat(new JsonObject()).hasToString("{}");
    }
}
