package io.gramme.client;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.annotation.JsonAlias;
import com.fasterxml.jackson.annotation.JsonInclude;
import io.gramme.client.VirtualWire.ScriptedResult;
import io.gramme.client.transport.RawRequest;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.ZonedDateTime;
import java.util.List;
import java.util.Map;
import java.util.TreeSet;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.Test;

/** An update keeps everything that its change function does not touch. */
class UpdateTest {
    record Booking(String guest, ZonedDateTime at, double price) {}

    record Line(String item) implements Comparable<Line> {
        @Override
        public int compareTo(Line other) {
            return item.compareTo(other.item);
        }
    }

    record Order(List<Line> lines) {}

    record Sorted(TreeSet<Line> lines) {}

    @JsonInclude(JsonInclude.Include.NON_NULL)
    record Renamed(@JsonAlias("old") String name) {}

    /** Runs an update against a node that responds to the read as given, and returns the write. */
    private static <V> RawRequest update(
            ScriptedResult read, Codec<V> codec, UnaryOperator<V> change, WriteOptions options) {
        VirtualWire wire = new VirtualWire(sent -> sent.request().method().equals("PUT")
                ? ScriptedResult.response(1, 204, Map.of(), "")
                : sent.request().target().startsWith("/v1/ring")
                        ? ScriptedResult.response(0, 503, Map.of(), "")
                        : read);
        GrammeClient client = GrammeClient.builder().endpoint("127.0.0.1:7070").build(wire);
        Bucket<String, V> bucket = client.bucket("b", Codec.utf8(), codec).withResolver(values -> values.get(0));
        wire.run(bucket.async().update("k", () -> null, change, options)).join();
        return wire.dataRequests().get(1).request();
    }

    private static <V> String updated(String stored, Class<V> type, UnaryOperator<V> change) {
        RawRequest write = update(
                ScriptedResult.response(1, 200, Map.of(), stored), Codec.json(type), change, WriteOptions.defaults());
        return new String(write.body(), StandardCharsets.UTF_8);
    }

    private static RawRequest updateText(Map<String, String> headers, WriteOptions options) {
        return update(ScriptedResult.response(1, 200, headers, "a"), Codec.utf8(), text -> text + "b", options);
    }

    @Test
    void keepsTheExpiryTimeUnlessTheOptionsSetATtl() {
        Map<String, String> ttlHeaders = Map.of("gramme-ttl", "1799000ms");
        assertThat(updateText(ttlHeaders, WriteOptions.defaults()).target()).contains("ttl=1799000ms");
        assertThat(updateText(ttlHeaders, WriteOptions.defaults().withTtl(Duration.ofSeconds(5)))
                        .target())
                .contains("ttl=5000ms");
        assertThat(updateText(Map.of(), WriteOptions.defaults()).target()).doesNotContain("ttl");
    }

    @Test
    void subtractsTheTimeThatTheChangeTook() {
        ReplacedVersions replaced =
                new ReplacedVersions(Context.none(), List.of(), Map.of(), Duration.ofSeconds(10), 0);
        assertThat(replaced.withRemainingTtl(WriteOptions.defaults(), 3_000_000_000L)
                        .ttl())
                .hasSeconds(7);
        assertThat(replaced.withRemainingTtl(WriteOptions.defaults(), 11_000_000_000L)
                        .ttl())
                .hasMillis(1);
    }

    @Test
    void keepsMetadata() {
        assertThat(updateText(Map.of("gramme-meta-owner", "ann", "etag", "e"), WriteOptions.defaults())
                        .headers())
                .containsEntry("gramme-meta-owner", "ann")
                .doesNotContainKey("etag");
    }

    @Test
    void keepsTheNewestMetadataAndTheUnknownFieldsOfAllSiblings() {
        ScriptedResult siblings = ScriptedResult.response(1, 300, Map.of("gramme-context", "c"), """
                {"siblings":[
                 {"lastModified":"2026-01-01T00:00:00Z","metadata":{"by":"old"},"value":{"item":"a","x":1,"y":1}},
                 {"lastModified":"2026-01-02T00:00:00Z","metadata":{"by":"new","two words":"-"},"value":{"item":"b","y":2}}]}""");
        RawRequest write = update(siblings, Codec.json(Line.class), line -> new Line("c"), WriteOptions.defaults());
        assertThat(new String(write.body(), StandardCharsets.UTF_8)).isEqualTo("{\"x\":1,\"y\":2,\"item\":\"c\"}");
        assertThat(write.headers())
                .containsEntry("gramme-meta-by", "new")
                .containsEntry("Gramme-Context", "c")
                .doesNotContainKey("gramme-meta-two words");
    }

    @Test
    void keepsUnknownFieldsAndTheFormOfUntouchedTimesAndNumbers() {
        String stored =
                "{\"room\":{\"floor\":2},\"guest\":\"ann\",\"at\":\"2027-03-01T00:30+01:00\",\"price\":12345678901234567.10}";
        assertThat(updated(stored, Booking.class, old -> new Booking("bob", old.at(), old.price())))
                .isEqualTo(stored.replace("ann", "bob"));
    }

    @Test
    void keepsAnUnknownFieldWithLoneSurrogates() {
        assertThat(updated("{\"\\udc00\":\"\\ud83d\",\"item\":\"a\"}", Line.class, old -> new Line("b")))
                .isEqualTo("{\"\\uDC00\":\"\\uD83D\",\"item\":\"b\"}");
    }

    @Test
    void keepsTheUnknownFieldsOfUnchangedArrayElements() {
        String stored = "{\"lines\":[{\"item\":\"a\",\"n\":1},{\"item\":\"b\",\"n\":2}]}";
        assertThat(updated(
                        stored,
                        Order.class,
                        old -> new Order(List.of(old.lines().get(1), new Line("c")))))
                .isEqualTo("{\"lines\":[{\"item\":\"b\",\"n\":2},{\"item\":\"c\"}]}");
    }

    @Test
    void neverMovesAFieldToAnotherElementOfAReorderedSet() {
        String stored = "{\"lines\":[{\"item\":\"b\",\"n\":2},{\"item\":\"a\",\"n\":1}]}";
        assertThat(updated(
                        stored,
                        Sorted.class,
                        old -> new Sorted(new TreeSet<>(old.lines().headSet(new Line("b"))))))
                .isEqualTo("{\"lines\":[{\"item\":\"a\"}]}");
    }

    @Test
    void anAliasDoesNotRestoreAFieldThatWasCleared() {
        assertThat(updated("{\"old\":\"x\"}", Renamed.class, old -> new Renamed(null)))
                .isEqualTo("{}");
    }
}
