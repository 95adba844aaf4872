package io.gramme.client.json;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.json.JsonMapper;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;

class JsonTest {
    private static final JsonMapper JACKSON = JsonMapper.builder().build();
    private static final List<String> TEXTS =
            List.of("", "a", "ü€😀", "\"quoted\" \\ / \n\t\b\f\r", "]}", "\u0001", "null", "12");

    private static Json json(String text) throws IOException {
        return Json.of(text.getBytes(StandardCharsets.UTF_8));
    }

    @Test
    void parsesLikeJackson() throws IOException {
        for (int seed = 0; seed < 10_000; seed++) {
            JsonNode node = node(new SplittableRandom(seed), 4);
            String text = seed % 2 == 0 ? node.toString() : node.toPrettyString();
            compare(json("\n " + text + " "), node, "seed " + seed + ": " + text);
        }
    }

    private static JsonNode node(SplittableRandom random, int depth) {
        switch (random.nextInt(depth == 0 ? 5 : 8)) {
            case 0:
                return JACKSON.getNodeFactory().textNode(TEXTS.get(random.nextInt(TEXTS.size())));
            case 1:
                return JACKSON.getNodeFactory().numberNode(random.nextInt());
            case 2:
                return JACKSON.getNodeFactory().numberNode(random.nextDouble() * 1e30);
            case 3:
                return JACKSON.getNodeFactory().booleanNode(random.nextBoolean());
            case 4:
                return JACKSON.getNodeFactory().nullNode();
            case 5:
                ArrayNode array = JACKSON.createArrayNode();
                for (int i = random.nextInt(4); i > 0; i--) {
                    array.add(node(random, depth - 1));
                }
                return array;
            default:
                ObjectNode object = JACKSON.createObjectNode();
                for (int i = random.nextInt(4); i > 0; i--) {
                    object.set(TEXTS.get(random.nextInt(TEXTS.size())) + i, node(random, depth - 1));
                }
                return object;
        }
    }

    private static void compare(Json json, JsonNode node, String description) throws IOException {
        assertThat(json.text("-")).as(description).isEqualTo(node.isValueNode() ? node.asText("-") : "-");
        assertThat(json.number(-7)).as(description).isEqualTo(node.isInt() ? node.intValue() : -7);
        assertThat(json.truth(true)).as(description).isEqualTo(!node.isBoolean() || node.booleanValue());
        assertThat(JACKSON.readTree(json.raw())).as(description).isEqualTo(JACKSON.readTree(node.toString()));
        List<Json> items = json.items();
        assertThat(items).as(description).hasSize(node.isArray() ? node.size() : 0);
        for (int i = 0; i < items.size(); i++) {
            compare(items.get(i), node.get(i), description);
        }
        for (var member : node.properties()) {
            compare(json.at(member.getKey()), member.getValue(), description);
        }
        assertThat(json.at("no such member").isMissing()).isTrue();
    }

    @Test
    void rejectsInvalidAndIncompleteDocuments() {
        for (String invalid : List.of("", " ", "<html>", "{\"a\":1", "[1,2", "\"a", "{} {}", "]", "nul", "OK", "a:b")) {
            assertThatThrownBy(() -> json(invalid)).as(invalid).isInstanceOf(IOException.class);
        }
    }

    /** A stored value may be nested to any depth. */
    @Test
    void parsesDeepNestingWithoutStackOverflow() throws IOException {
        byte[] deep = new byte[200_000];
        Arrays.fill(deep, 0, 100_000, (byte) '[');
        Arrays.fill(deep, 100_000, 200_000, (byte) ']');
        assertThat(Json.of(deep).items()).hasSize(1);
    }

    /** Parsing terminates on any input, and throws no unexpected exception. */
    @Test
    void rejectsOrPartlyReadsDamagedDocuments() {
        String valid = "{\"type\":\"a\\u00e4\",\"required\":2,\"rows\":[[0,1],[1,2]],\"x\":{\"y\":null}}";
        for (int seed = 0; seed < 20_000; seed++) {
            SplittableRandom random = new SplittableRandom(seed);
            byte[] bytes = valid.getBytes(StandardCharsets.UTF_8);
            for (int i = 0; i < 3; i++) {
                bytes[random.nextInt(bytes.length)] = (byte) "{}[]\",:\\u1 n".charAt(random.nextInt(12));
            }
            try {
                Json json = Json.of(bytes);
                json.at("type").text("");
                json.at("x").at("y").text("");
                json.at("rows").items().forEach(row -> row.items().forEach(element -> element.number(0)));
            } catch (IOException e) {
                // Rejecting the document is allowed.
            }
        }
    }
}
