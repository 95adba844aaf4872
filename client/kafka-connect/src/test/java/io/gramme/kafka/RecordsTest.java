package io.gramme.kafka;

import static io.gramme.kafka.FakeWorker.deleted;
import static io.gramme.kafka.FakeWorker.item;
import static io.gramme.kafka.FakeWorker.page;
import static io.gramme.kafka.FakeWorker.value;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.tuple;

import io.gramme.client.Context;
import io.gramme.client.Sibling;
import io.gramme.client.Siblings;
import io.gramme.kafka.Feeds.Event;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Date;
import java.util.List;
import org.apache.kafka.connect.data.Schema;
import org.apache.kafka.connect.data.Struct;
import org.apache.kafka.connect.data.Timestamp;
import org.apache.kafka.connect.data.Values;
import org.apache.kafka.connect.errors.DataException;
import org.apache.kafka.connect.header.Header;
import org.apache.kafka.connect.source.SourceRecord;
import org.apache.kafka.connect.storage.SimpleHeaderConverter;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class RecordsTest {
    private final FakeWorker worker = new FakeWorker();

    private SourceRecord record(String format, Event event) {
        worker.settings.put("gramme.value.format", format);
        worker.startWithOffsets(1);
        return worker.deliver(page("c1", event)).get(0);
    }

    private static List<String> headers(SourceRecord record) {
        List<String> headers = new ArrayList<>();
        record.headers().forEach(header -> headers.add(header.key() + "=" + header.value()));
        return headers;
    }

    @Test
    void aStructHoldsEverySiblingAsTextOrBytes() {
        byte[] binary = {(byte) 0xff, 0};
        SourceRecord record =
                record("struct", item("room/1", "7", List.of("Zoë".getBytes(UTF_8), binary, new byte[0])));

        assertThat(record.topic()).isEqualTo("shop.orders");
        assertThat(record.key()).isEqualTo("room%2F1/7");
        assertThat(headers(record)).containsExactly("gramme.bucket=orders", "gramme.etag=e1", "gramme.context=ctx");
        Struct value = (Struct) record.value();
        value.validate();
        assertThat(List.of(value.get("key"), value.get("sort"))).containsExactly("room%2F1", "7");
        assertThat(value.<Struct>getArray("siblings"))
                .allMatch(sibling -> sibling.get("contentType").equals("text/plain"))
                .allMatch(sibling -> sibling.get("lastModified").equals(Date.from(FakeWorker.WRITE_TIME)))
                .extracting(sibling -> sibling.get("text"), sibling -> sibling.get("bytes"))
                .containsExactly(tuple("Zoë", null), tuple(null, binary), tuple("", null));
    }

    @ParameterizedTest
    @ValueSource(strings = {"struct", "bytes"})
    void aDeleteIsANullValueWithoutASchema(String format) {
        SourceRecord record = record(format, deleted("17", "expired"));

        assertThat(record.key()).isEqualTo("17");
        assertThat(record.value()).isNull();
        assertThat(record.valueSchema()).isNull();
        assertThat(headers(record)).containsExactly("gramme.bucket=orders", "gramme.reason=expired");
    }

    @Test
    void theBytesFormatPassesTheValueThrough() {
        SourceRecord record = record("bytes", value("17", "{\"total\":3}"));

        assertThat(record.valueSchema()).isEqualTo(Schema.BYTES_SCHEMA);
        assertThat(record.value()).isEqualTo("{\"total\":3}".getBytes(UTF_8));
        assertThat(headers(record)).contains("gramme.content.type=text/plain");
    }

    @Test
    void theBytesFormatFailsInsteadOfDroppingASibling() {
        assertThatThrownBy(() -> record("bytes", value("17", "one", "other")))
                .isInstanceOf(DataException.class)
                .hasMessageContainingAll("'17'", "2 siblings", "Resolve the siblings");
    }

    private static Event stored(String etag, String contentType) {
        Sibling<byte[]> sibling = new Sibling<>(new byte[1], "", contentType, FakeWorker.WRITE_TIME);
        return new Event(new byte[] {'k'}, new byte[0], new Siblings<>(List.of(sibling), new Context("AQ"), etag), "");
    }

    /** Returns a header as a sink connector with the default converter receives it. */
    private static Object headerInSink(SourceRecord record, String name) {
        Header header = record.headers().lastWithName(name);
        try (SimpleHeaderConverter converter = new SimpleHeaderConverter()) {
            byte[] bytes = converter.fromConnectHeader(record.topic(), name, header.schema(), header.value());
            return converter.toConnectHeader(record.topic(), name, bytes).value();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @ParameterizedTest
    @CsvSource({
        "514873e524383653, true",
        "0123456789012345, true",
        "12345678901234e1, true",
        "fafeb4cf6d4f2539, false",
        "123456789012345e, false",
        "123e456e78901234, false",
        "123456789012345d, false"
    })
    void quotesOnlyTheEtagsThatASinkWouldReadAsNumbers(String etag, boolean quoted) {
        SourceRecord record = record("struct", stored(etag, "text/plain"));

        assertThat(headerInSink(record, "gramme.etag")).isEqualTo(quoted ? '"' + etag + '"' : etag);
    }

    @ParameterizedTest
    @ValueSource(strings = {"1e99", "-1.5E+99", "[1, 1e99]", "7:x"})
    void quotesAContentTypeThatASinkWouldParse(String contentType) {
        SourceRecord record = record("bytes", stored("e1", contentType));

        assertThat(headerInSink(record, "gramme.content.type")).isEqualTo('"' + contentType + '"');
    }

    @ParameterizedTest
    @CsvSource({"514873e524383653, true", "2026, false", "1e5-orders, false"})
    void quotesABucketNameOnlyIfItIsANumberWithAnExponent(String name, boolean quoted) {
        worker.settings.put("gramme.bucket", name);

        assertThat(headers(record("struct", value("17", "one"))))
                .contains("gramme.bucket=" + (quoted ? '"' + name + '"' : name));
    }

    @ParameterizedTest
    @ValueSource(strings = {"2026-03-01T12:00:00.000Z", "2026-03-01T12:00:00.120Z"})
    void aSinkReadsEveryExpiryTimeAsATimestamp(String time) {
        String text = HeaderTexts.time(Instant.parse(time));

        assertThat(text).isEqualTo(time);
        assertThat(Values.parseString(text).schema()).isEqualTo(Timestamp.SCHEMA);
    }

    /** Returns the field that holds each sibling's value, and checks that the value is unchanged. */
    private List<String> valueFields(String... values) {
        List<Struct> siblings = ((Struct) record("struct", value("17", values)).value()).getArray("siblings");
        assertThat(siblings)
                .map(sibling -> sibling.get("text") == null
                        ? new String(sibling.getBytes("bytes"), UTF_8)
                        : sibling.getString("text"))
                .containsExactly(values);
        return siblings.stream()
                .map(sibling -> sibling.get("text") == null ? "bytes" : "text")
                .toList();
    }

    @Test
    void controlCharactersStayTextWhileTheRecordFitsKafkasDefaultLimit() {
        assertThat(valueFields("\0".repeat(166_000))).containsExactly("text");
    }

    @Test
    void controlCharactersBecomeBytesIfTheirEscapesWouldExceedKafkasDefaultLimit() {
        assertThat(valueFields("\0".repeat(175_000))).containsExactly("bytes");
    }

    @Test
    void theSizesOfSiblingsAddUp() {
        assertThat(valueFields("\0".repeat(90_000), "one", "\1".repeat(90_000)))
                .containsExactly("bytes", "text", "bytes");
    }

    @Test
    void ordinaryTextStaysTextInALargeRecord() {
        assertThat(valueFields("\"a\",\n\t".repeat(200_000), "\033[1m a line of a coloured log\n".repeat(40_000)))
                .containsExactly("text", "text");
    }

    @Test
    void aHeartbeatReportsProgressOnItsOwnTopic() {
        worker.settings.put("gramme.heartbeat.topic", "progress");
        worker.start(1);

        SourceRecord record = worker.deliver(page("c0")).get(0);

        assertThat(record.topic()).isEqualTo("progress");
        assertThat(record.key()).isEqualTo("shop.orders/1/1");
        assertThat(record.value()).isNull();
        assertThat(headers(record))
                .containsExactly("gramme.bucket=orders", "gramme.behind.ms=40", "gramme.copying=false");
    }
}
