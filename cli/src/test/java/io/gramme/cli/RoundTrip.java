package io.gramme.cli;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.gramme.cli.api.KeyName;
import io.gramme.cli.data.GetCommand;
import io.gramme.cli.data.JsonNames;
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
    private static final List<String> CONTENT_TYPES = List.of(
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

    private static final List<String> JSON_VALUES = List.of(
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

    /** A value as it was stored; {@code expiresSeconds} in seconds since 1970, 0 for never. */
    private record StoredValue(String bytes, String type, Map<String, String> metadata, long expiresSeconds) {}

    void run(int keyCount, Path dir) throws IOException {
        for (int i = 0; i < keyCount; i++) {
            String key = randomKey(i);
            for (int sibling = random.nextInt(4) / 2; sibling >= 0; sibling--) {
                putRandomValue(key);
            }
        }
        Map<String, List<StoredValue>> before = readAll();
        assertThat(before).hasSize(keyCount);
        Path file = dir.resolve(bucket + ".ndjson");
        runCli("export", bucket, file.toString());
        assertThat(Files.readAllLines(file)).hasSize(keyCount);
        for (int round = 0; round < 2; round++) {
            before.keySet().forEach(key -> send("DELETE", key + "?force=true", Map.of(), new byte[0]));
            assertThat(readAll()).isEmpty();
            for (int repetition = 0; repetition < 2; repetition++) {
                runCli("import", file.toString());
                assertSame(before, readAll());
            }
        }
    }

    private void runCli(String... args) {
        List<String> allArgs = new ArrayList<>(List.of(args));
        allArgs.addAll(List.of("-e", node.toString(), "--timeout", "20s"));
        InProcessCli.Result result = InProcessCli.run(allArgs);
        assertThat(result.code()).as(result.toString()).isZero();
    }

    private static void assertSame(Map<String, List<StoredValue>> before, Map<String, List<StoredValue>> after) {
        assertThat(after.keySet()).isEqualTo(before.keySet());
        before.forEach((key, values) -> {
            List<StoredValue> unmatched = new ArrayList<>(after.get(key));
            for (StoredValue expected : values) {
                StoredValue match = unmatched.stream()
                        .filter(other -> other.bytes().equals(expected.bytes())
                                && other.type().equals(expected.type())
                                && other.metadata().equals(expected.metadata())
                                && (expected.expiresSeconds() == 0) == (other.expiresSeconds() == 0)
                                && Math.abs(other.expiresSeconds() - expected.expiresSeconds()) < 30)
                        .findFirst()
                        .orElse(null);
                assertThat(match)
                        .as("%s of %s among %s", expected, key, unmatched)
                        .isNotNull();
                unmatched.remove(match);
            }
            assertThat(unmatched).as("unexpected values of " + key).isEmpty();
        });
    }

    /** Returns the path segment of a key: letters or arbitrary bytes. */
    private String randomKey(int number) {
        byte[] bytes = new byte[random.nextInt(6)];
        random.nextBytes(bytes);
        return KeyName.percentEncode("k" + number + "/") + KeyName.percentEncode(bytes);
    }

    private void putRandomValue(String key) {
        String type = CONTENT_TYPES.get(random.nextInt(CONTENT_TYPES.size()));
        Map<String, String> headers = new LinkedHashMap<>();
        if (!type.isEmpty()) {
            headers.put("Content-Type", type);
        }
        for (int i = random.nextInt(6) - 2; i > 0; i--) {
            headers.put(
                    "Gramme-Meta-" + List.of("by", "value", "x.y_z", "Text").get(i), "m" + random.nextInt() + " é;\"");
        }
        String ttl = random.nextInt(3) == 0 ? "?ttl=" + (1 + random.nextInt(40)) + "h" : "";
        assertThat(send("PUT", key + ttl, headers, randomValue()).status()).isEqualTo(204);
    }

    private byte[] randomValue() {
        if (random.nextInt(4) == 0) {
            byte[] bytes = new byte[random.nextInt(300)];
            random.nextBytes(bytes);
            return bytes;
        }
        String text = randomWhitespace() + randomJson(0) + randomWhitespace();
        return text.getBytes(StandardCharsets.UTF_8);
    }

    private String randomWhitespace() {
        return List.of("", "", "", " ", "\n", "\r\n", "\t").get(random.nextInt(7));
    }

    private String randomJson(int depth) {
        if (depth > 2 || random.nextInt(3) == 0) {
            return JSON_VALUES.get(random.nextInt(JSON_VALUES.size()));
        }
        List<String> parts = new ArrayList<>();
        boolean isObject = random.nextBoolean();
        for (int i = random.nextInt(4); i > 0; i--) {
            String name = List.of("\"value\":", "\"b\" : ", "\"a\":").get(random.nextInt(3));
            parts.add(randomWhitespace() + (isObject ? name : "") + randomJson(depth + 1));
        }
        String members = String.join(",", parts) + randomWhitespace();
        return isObject ? "{" + members + "}" : "[" + members + "]";
    }

    private RawAnswer send(String method, String path, Map<String, String> headers, byte[] body) {
        return client.exchange(node, new RawRequest(method, "/v1/kv/" + bucket + "/" + path, headers, body), TIMEOUT)
                .join();
    }

    /** Returns all keys with their complete stored state, reading each value separately. */
    private Map<String, List<StoredValue>> readAll() throws IOException {
        RawRequest list = RawRequest.of("GET", "/v1/kv/" + bucket + "?limit=1000", Map.of());
        JsonNode page = Json.read(client.exchange(node, list, TIMEOUT).join().body());
        assertThat(page.path("cursor").asText("")).isEmpty();
        Map<String, List<StoredValue>> valuesByKey = new TreeMap<>();
        for (JsonNode listed : page.path("keys")) {
            String key =
                    KeyName.percentEncode(JsonNames.keyOf(listed, bucket, false).key());
            RawAnswer document = send("GET", key, Map.of("Accept", GetCommand.SIBLINGS_TYPE), new byte[0]);
            List<StoredValue> values = new ArrayList<>();
            for (JsonNode sibling : Json.read(document.body()).path("siblings")) {
                String tag = KeyName.percentEncode(sibling.path("tag").asText());
                values.add(toStoredValue(send("GET", key + "?sibling=" + tag, Map.of(), new byte[0])));
            }
            valuesByKey.put(key, values);
        }
        return valuesByKey;
    }

    private static StoredValue toStoredValue(RawAnswer response) {
        assertThat(response.status()).isEqualTo(200);
        Map<String, String> metadata = new TreeMap<>();
        new TreeSet<>(response.headers().keySet())
                .stream()
                        .filter(name -> name.startsWith("gramme-meta-"))
                        .forEach(name -> metadata.put(name, response.headers().get(name)));
        String expires = response.header("Gramme-Expires");
        return new StoredValue(
                HexFormat.of().formatHex(response.body()),
                String.valueOf(response.header("Content-Type")),
                metadata,
                expires == null ? 0 : Instant.parse(expires).getEpochSecond());
    }
}
