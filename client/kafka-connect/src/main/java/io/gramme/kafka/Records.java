package io.gramme.kafka;

import io.gramme.client.Sibling;
import io.gramme.kafka.Feeds.Event;
import io.gramme.kafka.Feeds.Page;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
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

/** Creates the records of one part, in the format that docs/how-to/connect-to-kafka.md describes. */
final class Records {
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

    Records(Settings settings, int part, Offsets offsets) {
        this.settings = settings;
        this.part = part;
        this.offsets = offsets;
    }

    /** @throws DataException if the value format cannot hold the event's siblings */
    SourceRecord change(Event event, String cursor) {
        String key = RecordKeys.of(event.key(), event.sort());
        Headers headers = new ConnectHeaders().addString("gramme.bucket", settings.bucket());
        // Without a schema, because converters wrap a null that has one, and Kafka would not treat that as a delete.
        SchemaAndValue value = SchemaAndValue.NULL;
        if (event.siblings().isEmpty()) {
            headers.addString("gramme.reason", event.reason());
        } else {
            headers.addString("gramme.etag", event.siblings().etag());
            headers.addString("gramme.context", event.siblings().context().token());
            value = settings.writesBytes() ? bytes(key, event.siblings().all(), headers) : structValue(event);
        }
        return record(settings.topic(), key, value, headers, cursor);
    }

    /** A null value suits every converter. The key has two slashes, so that it cannot delete a key or an item. */
    SourceRecord heartbeat(Page page) {
        Headers headers = new ConnectHeaders()
                .addString("gramme.bucket", settings.bucket())
                .addLong("gramme.behind.ms", page.behind().toMillis())
                .addBoolean("gramme.copying", page.copying());
        String key = settings.topic() + "/" + part + "/" + settings.partCount();
        return record(settings.heartbeatTopic(), key, SchemaAndValue.NULL, headers, page.cursor());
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
        headers.addString("gramme.content.type", sibling.contentType());
        Instant expires = sibling.expires();
        if (expires != null) {
            headers.addString("gramme.expires", expires.toString());
        }
        return new SchemaAndValue(Schema.BYTES_SCHEMA, sibling.value());
    }

    private static SchemaAndValue structValue(Event event) {
        Struct value = new Struct(VALUE)
                .put("key", RecordKeys.escape(event.key()))
                .put("sort", event.sort().length == 0 ? null : RecordKeys.escape(event.sort()))
                .put(
                        "siblings",
                        event.siblings().all().stream().map(Records::sibling).toList());
        return new SchemaAndValue(VALUE, value);
    }

    private static Struct sibling(Sibling<byte[]> sibling) {
        Instant expires = sibling.expires();
        Struct struct = new Struct(SIBLING)
                .put("contentType", sibling.contentType())
                .put("lastModified", Date.from(sibling.lastModified()))
                .put("expires", expires == null ? null : Date.from(expires));
        try {
            ByteBuffer bytes = ByteBuffer.wrap(sibling.value());
            return struct.put(
                    "text", StandardCharsets.UTF_8.newDecoder().decode(bytes).toString());
        } catch (CharacterCodingException e) {
            return struct.put("bytes", sibling.value());
        }
    }
}
