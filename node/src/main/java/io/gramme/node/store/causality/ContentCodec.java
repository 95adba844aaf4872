package io.gramme.node.store.causality;

import io.gramme.common.bytes.ByteSink;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * Encodes a version's content. Common content types take one byte, and the modification time is stored as its offset
 * from the version's timestamp.
 */
public final class ContentCodec {
    private static final int LITERAL_TYPE = 0;
    /** New writes are limited to 255 bytes, but stored records may have up to 255 characters up to U+00FF. */
    private static final int MAX_TYPE_BYTES = 2 * 255;

    private static final int MAX_TEXT_BYTES = 1 << 16;

    /** Encoded as 1, 2, ... in this order. Part of the format: only append to this list. */
    private static final List<String> COMMON_TYPES = List.of(
            "",
            "application/octet-stream",
            "application/json",
            "text/plain",
            "text/plain; charset=utf-8",
            "text/plain;charset=UTF-8",
            "application/json; charset=utf-8",
            "application/x-www-form-urlencoded");

    private ContentCodec() {}

    public static void write(Content content, long hlc, ByteSink sink) {
        long offsetMillis = content.lastModifiedMillis() - HybridClock.millis(hlc);
        sink.varint(offsetMillis >= 0 ? offsetMillis << 1 : (-offsetMillis << 1) - 1);
        if (content.tombstone()) {
            return;
        }
        sink.varint(content.expiryMillis());
        int code = COMMON_TYPES.indexOf(content.contentType()) + 1;
        sink.varint(code);
        if (code == LITERAL_TYPE) {
            writeText(content.contentType(), sink);
        }
        sink.varint(content.metadata().size());
        for (Map.Entry<String, String> entry : content.metadata().entrySet()) {
            writeText(entry.getKey(), sink);
            writeText(entry.getValue(), sink);
        }
        ValueBytes value = content.value();
        sink.varint(value.length());
        sink.slice(value.array(), value.offset(), value.length());
    }

    public static Content read(boolean tombstone, long hlc, ByteSource source) throws MalformedRecordException {
        long zigzag = source.varint(1L << 49);
        long offsetMillis = (zigzag & 1) == 0 ? zigzag >>> 1 : -((zigzag + 1) >>> 1);
        long modifiedMillis = HybridClock.millis(hlc) + offsetMillis;
        if (modifiedMillis < 0) {
            throw new MalformedRecordException("modified at " + modifiedMillis + " ms");
        }
        if (tombstone) {
            return Content.deletion(modifiedMillis);
        }
        long expiryMillis = source.varint(Long.MAX_VALUE);
        String type = readType(source);
        SortedMap<String, String> metadata = readMetadata(source);
        ValueBytes value = source.slice((int) source.varint(source.remaining()));
        return new Content(false, value, type, metadata, modifiedMillis, expiryMillis, false);
    }

    private static String readType(ByteSource source) throws MalformedRecordException {
        int code = (int) source.varint(COMMON_TYPES.size());
        if (code != LITERAL_TYPE) {
            return COMMON_TYPES.get(code - 1);
        }
        String type = source.text(MAX_TYPE_BYTES);
        if (COMMON_TYPES.contains(type)) {
            throw new MalformedRecordException("content type '" + type + "' has a code and is written in full");
        }
        return type;
    }

    private static SortedMap<String, String> readMetadata(ByteSource source) throws MalformedRecordException {
        int count = source.readCount(2);
        if (count == 0) {
            return Content.NO_METADATA;
        }
        TreeMap<String, String> metadata = new TreeMap<>();
        for (int i = 0; i < count; i++) {
            String name = source.text(MAX_TEXT_BYTES);
            if (!metadata.isEmpty() && metadata.lastKey().compareTo(name) >= 0) {
                throw new MalformedRecordException("metadata name '" + name + "' out of order");
            }
            metadata.put(name, source.text(MAX_TEXT_BYTES));
        }
        return java.util.Collections.unmodifiableSortedMap(metadata);
    }

    private static void writeText(String text, ByteSink sink) {
        ValueBytes bytes = ValueBytes.of(text);
        sink.varint(bytes.length());
        sink.slice(bytes.array(), 0, bytes.length());
    }
}
