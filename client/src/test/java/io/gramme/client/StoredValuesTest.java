package io.gramme.client;

import static org.assertj.core.api.Assertions.assertThat;

import io.gramme.client.VirtualWire.ScriptedResult;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

/** JSON values that are inlined in a node's response reach their codec as they were stored. */
class StoredValuesTest {
    private static final List<String> VALUES = List.of(
            "12345678901234567.89",
            "1E400",
            "-0",
            "{\"b\": 1, \"a\" : 1.10}",
            "{\"a\":1,\"a\":{\"value\":2e3}}",
            "\"\\u00e9\\/ 🍏\"",
            "null",
            "[{\n  \"a\": 1\n}]\n");

    private static String siblingsJson() {
        StringBuilder json = new StringBuilder("\"context\":\"c\",\"siblings\":[");
        for (String value : VALUES) {
            String line = value.replace('\n', ' ').strip();
            json.append("{\"value\":").append(line).append(" ,\"metadata\":{\"value\":\"m\"},");
            if (!line.equals(value)) {
                json.append("\"valueBase64\":\"")
                        .append(Base64.getEncoder().encodeToString(value.getBytes()))
                        .append("\",");
            }
            json.append("\"contentType\":\"application/json\"},");
        }
        return json.append("{\"text\":\"t\"},{\"base64\":\"YQ==\"}]").toString();
    }

    private static void assertUnchanged(Siblings<String> read) {
        assertThat(read.all())
                .extracting(Sibling::value)
                .hasSize(VALUES.size() + 2)
                .startsWith(VALUES.toArray(String[]::new))
                .endsWith("t", "a");
    }

    @Test
    void siblingsReachTheCodecUnchanged() {
        VirtualWire wire = new VirtualWire(sent -> sent.request().target().startsWith("/v1/ring")
                ? ScriptedResult.response(0, 503, Map.of(), "")
                : ScriptedResult.response(1, 300, Map.of("gramme-context", "c"), "{" + siblingsJson() + "}"));
        GrammeClient client =
                GrammeClient.builder().endpoint("http://127.0.0.1:7070").build(wire);
        Bucket<String, String> bucket = client.bucket("cart", Codec.utf8(), Codec.utf8());
        assertUnchanged(wire.run(bucket.async().getAll("k")).join());
    }

    @Test
    void batchValuesReachTheCodecUnchanged() {
        VirtualWire wire = new VirtualWire(sent -> sent.request().target().startsWith("/v1/ring")
                ? ScriptedResult.response(0, 503, Map.of(), "")
                : ScriptedResult.response(1, 200, Map.of(), "{\"results\":[{\"status\":300," + siblingsJson() + "}]}"));
        GrammeClient client =
                GrammeClient.builder().endpoint("http://127.0.0.1:7070").build(wire);
        Batch batch = client.batch();
        CompletableFuture<Siblings<String>> read = batch.get(client.bucket("cart", Codec.utf8(), Codec.utf8()), "k");
        assertThat(wire.run(batch.send())).isCompleted();
        assertUnchanged(read.join());
    }
}
