package io.gramme.client;

import static org.assertj.core.api.Assertions.assertThat;

import io.gramme.testkit.RealCluster;
import io.gramme.testkit.WithGramme;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Tests that the SDK decodes the events of real nodes exactly. */
@WithGramme
@Timeout(120)
class ChangeFeedIT {
    private static final Duration TIMEOUT = Duration.ofSeconds(30);
    private static final HexFormat HEX = HexFormat.of();

    @AutoClose
    private final GrammeClient client;

    ChangeFeedIT(RealCluster cluster) {
        client = cluster.clientBuilder()
                .requestTimeout(TIMEOUT)
                .attemptTimeout(TIMEOUT)
                .build();
    }

    /** Returns a codec that stores bytes unchanged under a content type. */
    private static Codec<byte[]> rawCodec(String contentType) {
        return new Codec<>() {
            @Override
            public byte[] encode(byte[] value) {
                return value;
            }

            @Override
            public byte[] decode(byte[] bytes, String storedContentType) {
                return bytes;
            }

            @Override
            public String contentType() {
                return contentType;
            }
        };
    }

    @Test
    void keysAndValuesArriveByteForByte() {
        Bucket<byte[], byte[]> bucket = client.bucket("feed bytes", Codec.bytes(), Codec.bytes());
        List<String> texts = List.of("", "{\n \"a\": 1.50\r\n}\n", " [1] ", "{\"cut\":", "\"\\u0000\"", "ä\u2028\0");
        Map<String, String> expected = new HashMap<>();
        try (Changes<byte[], byte[]> feed = bucket.changes(From.now())) {
            for (String type : List.of("application/json", "text/plain", "application/octet-stream")) {
                for (String text : texts) {
                    byte[] key = {(byte) 0xff, '\n', (byte) expected.size()};
                    byte[] value = text.getBytes(StandardCharsets.UTF_8);
                    client.bucket("feed bytes", Codec.bytes(), rawCodec(type)).put(key, value, Context.none());
                    expected.put(HEX.formatHex(key) + "/", HEX.formatHex(value));
                }
            }
            bucket.items(HEX.parseHex("61"), Codec.bytes()).put(HEX.parseHex("80"), HEX.parseHex("fe"), Context.none());
            expected.put("61/80", "fe");

            Map<String, String> received = new HashMap<>();
            while (received.size() < expected.size()) {
                for (Change<byte[], byte[]> change : feed.iterator().next()) {
                    String name = HEX.formatHex(change.key()) + "/" + HEX.formatHex(change.sortBytes());
                    received.put(name, HEX.formatHex(change.value()));
                }
            }
            assertThat(received).isEqualTo(expected);
        }
    }

    @Test
    void theContextOfAChangeReplacesItsSiblings() {
        Bucket<String, String> bucket = client.bucket("feed contexts", Codec.utf8(), Codec.utf8());
        try (Changes<String, String> feed = bucket.changes(From.now())) {
            bucket.put("cart", "milk", Context.none());
            bucket.put("cart", "eggs", Context.none());
            Change<String, String> conflict = null;
            while (conflict == null) {
                for (Change<String, String> change : feed.iterator().next()) {
                    conflict = change.siblings().isConflict() ? change : conflict;
                }
            }
            bucket.put("cart", "milk, eggs", conflict.context());
            assertThat(bucket.get("cart").orElseThrow().value()).isEqualTo("milk, eggs");
        }
    }
}
