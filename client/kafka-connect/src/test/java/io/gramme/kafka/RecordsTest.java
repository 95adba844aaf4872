package io.gramme.kafka;

import static io.gramme.kafka.FakeWorker.deleted;
import static io.gramme.kafka.FakeWorker.item;
import static io.gramme.kafka.FakeWorker.page;
import static io.gramme.kafka.FakeWorker.value;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.tuple;

import io.gramme.kafka.Feeds.Event;
import java.util.ArrayList;
import java.util.Date;
import java.util.List;
import org.apache.kafka.connect.data.Schema;
import org.apache.kafka.connect.data.Struct;
import org.apache.kafka.connect.errors.DataException;
import org.apache.kafka.connect.source.SourceRecord;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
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
