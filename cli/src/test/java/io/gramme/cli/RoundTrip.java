package io.gramme.cli;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.gramme.cli.api.KeyName;
import io.gramme.cli.data.ExportCommand;
import io.gramme.cli.data.GetCommand;
import io.gramme.cli.output.Json;
import io.gramme.client.GrammeClient;
import io.gramme.client.transport.RawAnswer;
import io.gramme.client.transport.RawRequest;
import java.io.IOException;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * Exports, deletes and imports random records. Read raw and sibling by sibling, they must equal the originals, however
 * often the file is imported.
 */
final class RoundTrip {
    private static final Duration TIMEOUT = Duration.ofSeconds(20);
    private static final List<String> TYPES = List.of(
            "",
            "text/plain",
            "text/plain; charset=utf-8",
            "text/html",
            "application/json",
            "application/json",
            "application/geo+json; v=1",
            "application/xml",
            "application/x-www-form-urlencoded",
            "application/octet-stream",
            "image/png",
            "odd");

    private static final List<String> PIECES = List.of(
            "12345678901234567.89",
            "1E400",
            "-0",
            "-0.0",
            "1.10",
            "1e-7",
            "0.1",
            "9007199254740993",
            "null",
            "true",
            "\"\\u00e9\\/\\ud83c\\udf4f é🍏\\u0000\"",
            "\"line\\nbreak\"",
            "\"\"",
            "{}",
            "[ ]");

    private final GrammeClient client;
    private final URI node;
    private final String bucket;
    private final Random random;

    RoundTrip(GrammeClient client, URI node, String bucket, long seed) {
        this.client = client;
        this.node = node;
        this.bucket = bucket;
        this.random = new Random(seed);
    }

    /** A value as it was stored; {@code expires} in seconds since 1970, 0 for never. */
    private record Stored(String bytes, String type, Map<String, String> metadata, long expires) {}

    void run(int keys, Path dir) throws IOException {
        for (int i = 0; i < keys; i++) {
            String key = key(i);
            for (int sibling = random.nextInt(4) / 2; sibling >= 0; sibling--) {
                put(key);
            }
        }
        Map<String, List<Stored>> before = state();
        assertThat(before).hasSize(keys);
        Path file = dir.resolve(bucket + ".ndjson");
        tool("export", bucket, file.toString());
        assertThat(Files.readAllLines(file)).hasSize(keys);
        for (int round = 0; round < 2; round++) {
            before.keySet().forEach(key -> send("DELETE", key + "?force=true", Map.of(), new byte[0]));
            assertThat(state()).isEmpty();
            for (int times = 0; times < 2; times++) {
                tool("import", file.toString());
                assertSame(before, state());
            }
        }
    }

    private void tool(String... args) {
        List<String> all = new ArrayList<>(List.of(args));
        all.addAll(List.of("-e", node.toString(), "--timeout", "20s"));
        InProcess.Ran ran = InProcess.run(all);
        assertThat(ran.code()).as(ran.toString()).isZero();
    }

    private static void assertSame(Map<String, List<Stored>> before, Map<String, List<Stored>> after) {
        assertThat(after.keySet()).isEqualTo(before.keySet());
        before.forEach((key, values) -> {
            List<Stored> left = new ArrayList<>(after.get(key));
            for (Stored one : values) {
                Stored same = left.stream()
                        .filter(other -> other.bytes().equals(one.bytes())
                                && other.type().equals(one.type())
                                && other.metadata().equals(one.metadata())
                                && (one.expires() == 0) == (other.expires() == 0)
                                && Math.abs(other.expires() - one.expires()) < 30)
                        .findFirst()
                        .orElse(null);
                assertThat(same).as("%s of %s among %s", one, key, left).isNotNull();
                left.remove(same);
            }
            assertThat(left).as("more than there was, of " + key).isEmpty();
        });
    }

    /** Returns the path segment of a key: letters or arbitrary bytes. */
    private String key(int number) {
        byte[] bytes = new byte[random.nextInt(6)];
        random.nextBytes(bytes);
        return KeyName.escaped("k" + number + "/") + KeyName.escaped(bytes);
    }

    private void put(String key) {
        String type = TYPES.get(random.nextInt(TYPES.size()));
        Map<String, String> headers = new LinkedHashMap<>();
        if (!type.isEmpty()) {
            headers.put("Content-Type", type);
        }
        for (int i = random.nextInt(6) - 2; i > 0; i--) {
            headers.put(
                    "Gramme-Meta-" + List.of("by", "value", "x.y_z", "Text").get(i), "m" + random.nextInt() + " é;\"");
        }
        String ttl = random.nextInt(3) == 0 ? "?ttl=" + (1 + random.nextInt(40)) + "h" : "";
        assertThat(send("PUT", key + ttl, headers, value()).status()).isEqualTo(204);
    }

    private byte[] value() {
        if (random.nextInt(4) == 0) {
            byte[] bytes = new byte[random.nextInt(300)];
            random.nextBytes(bytes);
            return bytes;
        }
        String text = space() + json(0) + space();
        return text.getBytes(StandardCharsets.UTF_8);
    }

    private String space() {
        return List.of("", "", "", " ", "\n", "\r\n", "\t").get(random.nextInt(7));
    }

    private String json(int depth) {
        if (depth > 2 || random.nextInt(3) == 0) {
            return PIECES.get(random.nextInt(PIECES.size()));
        }
        List<String> parts = new ArrayList<>();
        boolean object = random.nextBoolean();
        for (int i = random.nextInt(4); i > 0; i--) {
            String name = List.of("\"value\":", "\"b\" : ", "\"a\":").get(random.nextInt(3));
            parts.add(space() + (object ? name : "") + json(depth + 1));
        }
        String all = String.join(",", parts) + space();
        return object ? "{" + all + "}" : "[" + all + "]";
    }

    private RawAnswer send(String method, String path, Map<String, String> headers, byte[] body) {
        return client.exchange(node, new RawRequest(method, "/v1/kv/" + bucket + "/" + path, headers, body), TIMEOUT)
                .join();
    }

    /** Returns all keys with their complete stored state, reading each value separately. */
    private Map<String, List<Stored>> state() throws IOException {
        RawRequest list = RawRequest.of("GET", "/v1/kv/" + bucket + "?limit=1000", Map.of());
        JsonNode page = Json.read(client.exchange(node, list, TIMEOUT).join().body());
        assertThat(page.path("cursor").asText("")).isEmpty();
        Map<String, List<Stored>> all = new TreeMap<>();
        for (JsonNode listed : page.path("keys")) {
            String key = KeyName.escaped(ExportCommand.bytes(listed));
            RawAnswer document = send("GET", key, Map.of("Accept", GetCommand.SIBLINGS), new byte[0]);
            List<Stored> values = new ArrayList<>();
            for (JsonNode sibling : Json.read(document.body()).path("siblings")) {
                String tag = KeyName.escaped(sibling.path("tag").asText());
                values.add(stored(send("GET", key + "?sibling=" + tag, Map.of(), new byte[0])));
            }
            all.put(key, values);
        }
        return all;
    }

    private static Stored stored(RawAnswer response) {
        assertThat(response.status()).isEqualTo(200);
        Map<String, String> metadata = new TreeMap<>();
        new TreeSet<>(response.headers().keySet())
                .stream()
                        .filter(name -> name.startsWith("gramme-meta-"))
                        .forEach(name -> metadata.put(name, response.headers().get(name)));
        String expires = response.header("Gramme-Expires");
        return new Stored(
                HexFormat.of().formatHex(response.body()),
                String.valueOf(response.header("Content-Type")),
                metadata,
                expires == null ? 0 : Instant.parse(expires).getEpochSecond());
    }
}
