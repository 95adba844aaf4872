package io.gramme.kafka;

import io.gramme.client.Sibling;
import io.gramme.kafka.Feeds.Event;
import io.gramme.kafka.Feeds.Page;
import java.time.Instant;
import java.util.Date;
import java.util.List;
import org.apache.kafka.connect.data.Schema;
import org.apache.kafka.connect.data.SchemaAndValue;
import org.apache.kafka.connect.data.SchemaBuilder;
import org.apache.kafka.connect.data.Struct;
import org.apache.kafka.connect.data.Timestamp;
import org.apache.kafka.connect.errors.DataException;
import org.apache.kafka.connect.header.ConnectHeaders;
import org.apache.kafka.connect.header.Headers;
import org.apache.kafka.connect.source.SourceRecord;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Creates the records of one part, in the format that docs/how-to/connect-to-kafka.md describes. Not thread-safe. */
final class Records {
    private static final Logger LOG = LoggerFactory.getLogger(Records.class);
    private static final Schema SIBLING = SchemaBuilder.struct()
            .name("io.gramme.kafka.Sibling")
            .field("text", Schema.OPTIONAL_STRING_SCHEMA)
            .field("bytes", Schema.OPTIONAL_BYTES_SCHEMA)
            .field("contentType", Schema.STRING_SCHEMA)
            .field("lastModified", Timestamp.SCHEMA)
            .field("expires", Timestamp.builder().optional().build())
            .build();
    private static final Schema VALUE = SchemaBuilder.struct()
            .name("io.gramme.kafka.Value")
            .field("key", Schema.STRING_SCHEMA)
            .field("sort", Schema.OPTIONAL_STRING_SCHEMA)
            .field("siblings", SchemaBuilder.array(SIBLING).build())
            .build();

    private final Settings settings;
    private final int part;
    private final Offsets offsets;
    private long warningThresholdBytes = EncodedSibling.LARGE_RECORD_BYTES;

    Records(Settings settings, int part, Offsets offsets) {
        this.settings = settings;
        this.part = part;
        this.offsets = offsets;
    }

    /** @throws DataException if the value format cannot hold the event's siblings */
    SourceRecord change(Event event, String cursor) {
        String key = RecordKeys.of(event.key(), event.sort());
        Headers headers = commonHeaders();
        // Without a schema, because converters wrap a null that has one, and Kafka would not treat that as a delete.
        SchemaAndValue value = SchemaAndValue.NULL;
        if (event.siblings().isEmpty()) {
            headers.addString("gramme.reason", event.reason());
        } else {
            headers.addString("gramme.etag", HeaderTexts.etag(event.siblings().etag()));
            headers.addString("gramme.context", event.siblings().context().token());
            value = settings.writesBytes() ? bytes(key, event.siblings().all(), headers) : structValue(key, event);
        }
        return record(settings.topic(), key, value, headers, cursor);
    }

    /** A null value suits every converter. The key has two slashes, so that it cannot delete a key or an item. */
    SourceRecord heartbeat(Page page) {
        Headers headers = commonHeaders()
                .addLong("gramme.behind.ms", page.behind().toMillis())
                .addBoolean("gramme.copying", page.copying());
        String key = settings.topic() + "/" + part + "/" + settings.partCount();
        return record(settings.heartbeatTopic(), key, SchemaAndValue.NULL, headers, page.cursor());
    }

    private Headers commonHeaders() {
        return new ConnectHeaders().addString("gramme.bucket", HeaderTexts.bucket(settings.bucket()));
    }

    private SourceRecord record(String topic, String key, SchemaAndValue value, Headers headers, String cursor) {
        return new SourceRecord(
                Offsets.sourcePartition(part),
                offsets.offset(cursor),
                topic,
                null,
                Schema.STRING_SCHEMA,
                key,
                value.schema(),
                value.value(),
                null,
                headers);
    }

    private SchemaAndValue bytes(String key, List<Sibling<byte[]>> siblings, Headers headers) {
        if (siblings.size() > 1) {
            throw new DataException("The key '" + key + "' of the bucket " + settings.bucket() + " has "
                    + siblings.size() + " siblings, but a record with " + SettingDefinitions.VALUE_FORMAT
                    + "=bytes holds only one value. Resolve the siblings and restart the task, or use the format"
                    + " struct, or set the bucket's siblings to lww.");
        }
        Sibling<byte[]> sibling = siblings.get(0);
        warnIfLarge(key, sibling.value().length);
        headers.addString("gramme.content.type", HeaderTexts.contentType(sibling.contentType()));
        Instant expires = sibling.expires();
        if (expires != null) {
            headers.addString("gramme.expires", HeaderTexts.time(expires));
        }
        return new SchemaAndValue(Schema.BYTES_SCHEMA, sibling.value());
    }

    private SchemaAndValue structValue(String key, Event event) {
        List<EncodedSibling> siblings =
                EncodedSibling.encodeAll(event.siblings().all());
        warnIfLarge(key, EncodedSibling.jsonBytes(siblings));
        Struct value = new Struct(VALUE)
                .put("key", RecordKeys.escape(event.key()))
                .put("sort", event.sort().length == 0 ? null : RecordKeys.escape(event.sort()))
                .put("siblings", siblings.stream().map(Records::sibling).toList());
        return new SchemaAndValue(VALUE, value);
    }

    private static Struct sibling(EncodedSibling encoded) {
        Sibling<byte[]> sibling = encoded.sibling();
        Instant expires = sibling.expires();
        return new Struct(SIBLING)
                .put("text", encoded.text())
                .put("bytes", encoded.text() == null ? sibling.value() : null)
                .put("contentType", sibling.contentType())
                .put("lastModified", Date.from(sibling.lastModified()))
                .put("expires", expires == null ? null : Date.from(expires));
    }

    /** Kafka's error does not name the key. A record that it rejects is the largest so far, so only those are logged. */
    private void warnIfLarge(String key, long bytes) {
        if (bytes > warningThresholdBytes) {
            warningThresholdBytes = bytes;
            LOG.warn(
                    "The record for the key '{}' of the bucket {} has about {} bytes. If Kafka rejects it, raise the"
                            + " connector's producer.override.max.request.size and max.message.bytes of the topic {}.",
                    key,
                    settings.bucket(),
                    bytes,
                    settings.topic());
        }
    }
}
