package io.gramme.client;

import static io.gramme.client.FeedCluster.cursorLine;
import static io.gramme.client.FeedCluster.valueLine;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.gramme.client.json.Json;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.NoSuchElementException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests how the lines of a feed become pages and changes. */
class FeedParserTest {
    private static final int MAX_PAGE_BYTES = 1000;

    private final FeedCluster cluster = new FeedCluster();

    /** Parses text in pieces of a given size, through one reused buffer. */
    private static <V> List<ChangePage<String, V>> parse(Bucket<String, V> bucket, String text, int pieceBytes)
            throws IOException {
        List<ChangePage<String, V>> pages = new ArrayList<>();
        FeedParser<String, V> parser = new FeedParser<>(bucket.async(), MAX_PAGE_BYTES, new FeedParser.Listener<>() {
            @Override
            public void onPage(ChangePage<String, V> page) {
                pages.add(page);
            }

            @Override
            public void onProblem(Json problem) {
                throw new AssertionError("unexpected problem");
            }
        });
        byte[] bytes = text.getBytes(UTF_8);
        byte[] buffer = new byte[pieceBytes + 2];
        for (int offset = 0; offset < bytes.length; offset += pieceBytes) {
            int length = Math.min(pieceBytes, bytes.length - offset);
            System.arraycopy(bytes, offset, buffer, 1, length);
            parser.accept(buffer, 1, 1 + length);
            Arrays.fill(buffer, (byte) '\n');
        }
        return pages;
    }

    private static <V> List<Change<String, V>> changes(Bucket<String, V> bucket, String lines) throws IOException {
        return parse(bucket, lines + cursorLine("c"), 4096).get(0).changes();
    }

    @Test
    void distinguishesAStrongKeyFromThePlainKeyOfTheSameName() throws IOException {
        String strong =
                "{\"type\":\"value\",\"key\":\"k\",\"strong\":true,\"etag\":\"e\",\"siblings\":[{\"text\":\"2\"}]}\n";

        List<Change<String, String>> changes = changes(cluster.bucket, valueLine("k", "1") + strong);

        assertThat(changes).extracting(Change::isStrong).containsExactly(false, true);
        assertThat(changes).extracting(Change::value).containsExactly("1", "2");
        assertThat(changes.get(1).context().isNone()).isTrue();
    }

    @Test
    void pagesDoNotDependOnHowTheBytesArrive() throws IOException {
        String text = cursorLine("c0", "\"copying\":true") + valueLine("größe", "€\\n")
                + "\n{\"type\":\"future\",\"key\":7}\n"
                + "{\"type\":\"synced\"}\n"
                + cursorLine("c1", "\"behindMillis\":40,\"caughtUp\":true,\"silent\":[\"n3\"]")
                + cursorLine("c2") + valueLine("without", "a cursor");
        for (int pieceBytes = 1; pieceBytes <= text.length() + 4; pieceBytes++) {
            List<ChangePage<String, String>> pages = parse(cluster.bucket, text, pieceBytes);
            assertThat(pages).extracting(ChangePage::cursor).containsExactly("c0", "c1", "c2");
            assertThat(pages).extracting(ChangePage::copying).containsExactly(true, false, false);
            assertThat(pages).extracting(ChangePage::synced).containsExactly(false, true, false);
            assertThat(pages).extracting(ChangePage::caughtUp).containsExactly(false, true, false);
            assertThat(pages).extracting(page -> page.changes().size()).containsExactly(0, 1, 0);
            ChangePage<String, String> page = pages.get(1);
            assertThat(page.behind()).isEqualTo(Duration.ofMillis(40));
            assertThat(page.silent()).containsExactly("n3");
            assertThat(page.changes().get(0).key()).isEqualTo("größe");
            assertThat(page.changes().get(0).value()).isEqualTo("€\n");
        }
    }

    @Test
    void aChangeHasItsBinaryNamesSiblingsAndContext() throws IOException {
        String line = """
                {"type":"value","keyBase64":"/wA=","key":"?","sortBase64":"gA==","etag":"e","context":"x","siblings":[\
                {"tag":"a","contentType":"application/json","value":{"n": 1.50},"expires":"2027-01-01T00:00:00Z"},\
                {"tag":"b","base64":"Yg=="}]}""";
        Change<String, String> change = changes(cluster.bucket, line + "\n").get(0);

        assertThat(change.keyBytes()).containsExactly(0xff, 0);
        assertThat(change.isItem()).isTrue();
        assertThat(change.sort(Codec.bytes()).orElseThrow()).containsExactly(0x80);
        assertThat(change.isDeleted()).isFalse();
        assertThat(change.etag()).isEqualTo("e");
        assertThat(change.context()).isEqualTo(new Context("x"));
        assertThat(change.json()).isEqualTo(line);
        assertThat(change.siblings().all()).extracting(Sibling::value).containsExactly("{\"n\": 1.50}", "b");
        assertThatThrownBy(change::value).isInstanceOf(SiblingsException.class);

        Bucket<String, String> resolving = cluster.bucket.withResolver(values -> values.get(1));
        Versioned<String> resolved = changes(resolving, line + "\n").get(0).versioned();
        assertThat(resolved.value()).isEqualTo("b");
        assertThat(resolved.expires()).isEqualTo(Instant.parse("2027-01-01T00:00:00Z"));
    }

    @Test
    void aDeletionHasAReasonAndNoValue() throws IOException {
        StringBuilder lines = new StringBuilder();
        for (String reason : List.of("deleted", "expired", "purged", "future")) {
            lines.append("{\"type\":\"deleted\",\"key\":\"9\",\"reason\":\"" + reason + "\"}\n");
        }
        List<Change<String, String>> changes = changes(cluster.bucket, lines.toString());

        assertThat(changes)
                .extracting(change -> change.reason().orElseThrow().name())
                .containsExactly("DELETED", "EXPIRED", "PURGED", "DELETED");
        Change<String, String> change = changes.get(0);
        assertThat(change.isDeleted()).isTrue();
        assertThat(change.sort(Codec.utf8())).isEmpty();
        assertThat(change.siblings().isEmpty()).isTrue();
        assertThatThrownBy(change::value)
                .isInstanceOf(NoSuchElementException.class)
                .hasMessageContaining("isDeleted()");
    }

    @Test
    void anUndecodableValueFailsOnlyItsOwnAccessor() throws IOException {
        Bucket<String, Long> numbers = cluster.client.bucket("orders", Codec.utf8(), Codec.decimal());
        List<Change<String, Long>> changes = changes(numbers, valueLine("a", "seven") + valueLine("b", "8"));

        assertThatThrownBy(changes.get(0)::value).isInstanceOf(RuntimeException.class);
        assertThat(changes.get(0).rawSiblings().all().get(0).value()).asString().isEqualTo("seven");
        assertThat(changes.get(1).value()).isEqualTo(8);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "<html>",
                "{\"type\":\"value\",\"key\":\"a\",\"siblings\":[{\"text\":\"cut",
                "{\"type\":\"value\",\"key\":\"a\"}",
                "{\"type\":\"deleted\"}",
                "{\"type\":\"deleted\",\"keyBase64\":\"*\"}",
                "{\"type\":\"cursor\"}"
            })
    void aMalformedLineIsNotSkipped(String line) {
        assertThatThrownBy(() -> changes(cluster.bucket, line + "\n")).isInstanceOf(IOException.class);
    }

    @Test
    void theSizeLimitAppliesToEachPage() throws IOException {
        String event = valueLine("a", "x".repeat(MAX_PAGE_BYTES / 2));
        assertThat(parse(cluster.bucket, (event + cursorLine("c")).repeat(3), 100))
                .hasSize(3);
        assertThatThrownBy(() -> parse(cluster.bucket, event + event, 100)).hasMessage("a page exceeds 1000 bytes");
        assertThatThrownBy(() -> parse(cluster.bucket, "x".repeat(MAX_PAGE_BYTES + 1), 100))
                .hasMessage("a page exceeds 1000 bytes");
    }
}
