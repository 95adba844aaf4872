package io.gramme.node.api.http.data;

import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.core.SerializableString;
import com.fasterxml.jackson.core.io.SerializedString;
import io.gramme.node.api.http.exchange.ValueEncoding;
import io.gramme.node.store.causality.Content;
import io.gramme.node.store.causality.LiveView;
import io.gramme.node.store.causality.Sibling;
import io.gramme.node.store.causality.SiblingTag;
import java.io.IOException;
import java.time.Instant;
import java.util.List;
import java.util.Map;

/** Writes the array {@code siblings} of documents, batch results, pages and exports. Confined to one thread. */
final class SiblingsJson {
    private static final SerializableString TAG = new SerializedString("tag");
    private static final SerializableString CONTENT_TYPE = new SerializedString("contentType");
    private static final SerializableString LAST_MODIFIED = new SerializedString("lastModified");
    private static final SerializableString SIZE = new SerializedString("size");

    private final boolean includeTags;
    private final boolean exactTimes;
    private long lastSecond;
    private SerializableString lastSecondText = new SerializedString(Instant.EPOCH.toString());

    /** @param includeTags whether to include the siblings' tags, which are meaningful only in this cluster */
    SiblingsJson(boolean includeTags) {
        this(includeTags, false);
    }

    /** @param exactTimes whether modification times have milliseconds, by which a restore tells later writes apart */
    SiblingsJson(boolean includeTags, boolean exactTimes) {
        this.includeTags = includeTags;
        this.exactTimes = exactTimes;
    }

    void write(JsonGenerator out, LiveView view) throws IOException {
        write(out, view, ValueEncoding.AUTO);
    }

    void write(JsonGenerator out, LiveView view, ValueEncoding encoding) throws IOException {
        out.writeStartArray();
        // Without tags, only the order shows which sibling wins if the bucket later becomes an lww or merge bucket.
        List<Sibling> ordered = includeTags || view.siblings().size() < 2
                ? view.siblings()
                : view.siblings().stream().sorted(Sibling::byTimestamp).toList();
        for (Sibling sibling : ordered) {
            out.writeStartObject();
            if (includeTags) {
                out.writeFieldName(TAG);
                out.writeString(SiblingTag.encode(sibling.dot()));
            }
            write(out, sibling.content(), encoding);
            out.writeEndObject();
        }
        out.writeEndArray();
    }

    private void write(JsonGenerator out, Content content, ValueEncoding encoding) throws IOException {
        if (!content.contentType().isEmpty()) {
            out.writeFieldName(CONTENT_TYPE);
            out.writeString(content.contentType());
        }
        out.writeFieldName(LAST_MODIFIED);
        if (exactTimes) {
            out.writeString(Instant.ofEpochMilli(content.lastModifiedMillis()).toString());
        } else {
            out.writeString(formatSecond(content.lastModifiedMillis()));
        }
        if (content.expiryMillis() > 0) {
            out.writeStringField(
                    "expires", Instant.ofEpochMilli(content.expiryMillis()).toString());
        }
        out.writeFieldName(SIZE);
        out.writeNumber(content.value().length());
        if (!content.metadata().isEmpty()) {
            out.writeObjectFieldStart("metadata");
            for (Map.Entry<String, String> entry : content.metadata().entrySet()) {
                out.writeStringField(entry.getKey(), entry.getValue());
            }
            out.writeEndObject();
        }
        encoding.write(out, content.contentType(), content.value().toByteArray());
    }

    /** Caches the last result, because neighbouring items were often written in the same second. */
    private SerializableString formatSecond(long millis) {
        long second = Math.floorDiv(millis, 1_000);
        if (second != lastSecond) {
            lastSecond = second;
            lastSecondText = new SerializedString(Instant.ofEpochSecond(second).toString());
        }
        return lastSecondText;
    }
}
