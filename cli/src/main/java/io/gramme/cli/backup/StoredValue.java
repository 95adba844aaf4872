package io.gramme.cli.backup;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.MissingNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.gramme.cli.output.Json;
import io.gramme.client.transport.StoredJson;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The part of a sibling that a restore preserves and compares.
 *
 * @param expiryMillis 0 if it never expires
 */
record StoredValue(ByteBuffer bytes, String contentType, JsonNode metadata, long expiryMillis) {
    /** Covers a sibling's version, and its share of the record's context and request ids. */
    private static final int VERSION_BYTES = 1_024;

    /** Reads a sibling of a feed event, a list or a read, or the value of a batch's put. */
    static StoredValue of(JsonNode sibling) {
        return new StoredValue(
                ByteBuffer.wrap(StoredJson.bytes(sibling)),
                sibling.path("contentType").asText(""),
                sibling.path("metadata"),
                expiryOf(sibling));
    }

    private static long expiryOf(JsonNode sibling) {
        return sibling.has("expires")
                ? Instant.parse(sibling.path("expires").asText()).toEpochMilli()
                : 0;
    }

    /** The time of a line's newest sibling or of its delete, or 0 if it has neither. */
    static long lastModifiedMillis(JsonNode line) {
        return Stream.concat(Stream.of(line), line.path("siblings").valueStream())
                .filter(version -> version.has("lastModified"))
                .mapToLong(version ->
                        Instant.parse(version.path("lastModified").asText()).toEpochMilli())
                .max()
                .orElse(0);
    }

    /** Parses a saved or a listed line. A key without one has no siblings. */
    static JsonNode parseLine(byte @Nullable [] line) throws IOException {
        return line == null ? MissingNode.getInstance() : StoredJson.read(line);
    }

    /**
     * The siblings of a line that a read returns at a time, oldest first.
     *
     * @param siblingsSetting the bucket's setting, which may be newer than the line
     */
    static List<JsonNode> visibleSiblings(JsonNode line, String siblingsSetting, long atMillis) {
        List<JsonNode> all = Json.list(line.path("siblings"), sibling -> sibling);
        return all.stream()
                .skip(siblingsSetting.equals("lww") ? Math.max(0, all.size() - 1) : 0)
                .filter(sibling -> !sibling.has("expires") || expiryOf(sibling) > atMillis)
                .toList();
    }

    /** The values of {@link #visibleSiblings}. */
    static List<StoredValue> visible(JsonNode line, String siblingsSetting, long atMillis) {
        return visibleSiblings(line, siblingsSetting, atMillis).stream()
                .map(StoredValue::of)
                .toList();
    }

    /** Whether two keys have the same siblings, in any order. */
    static boolean same(List<StoredValue> first, List<StoredValue> second) {
        return first.size() == second.size() && includes(second, first);
    }

    /** Whether each of the second siblings has an equal one of its own among the first. */
    static boolean includes(List<StoredValue> all, List<StoredValue> some) {
        List<StoredValue> unmatched = new ArrayList<>(all);
        return some.stream().allMatch(unmatched::remove);
    }

    /** Whether siblings may be too large to store together, so that each owner held only some of them. */
    static boolean mayExceed(List<StoredValue> siblings, long maxRecordBytes) {
        return siblings.size() > 1
                && siblings.stream().mapToLong(StoredValue::sizeBound).sum() > maxRecordBytes;
    }

    private long sizeBound() {
        return VERSION_BYTES
                + bytes.remaining()
                + 3L * (contentType.length() + metadata.toString().length());
    }

    static List<StoredValue> withoutExpiry(List<StoredValue> values) {
        return values.stream()
                .map(value -> value.expiringLater(-value.expiryMillis))
                .toList();
    }

    /** Changes the expiry time of a batch's put, if it has one. */
    static void postponeExpiry(ObjectNode put, long millis) {
        if (put.has("expires")) {
            put.put("expires", PointInTime.format(expiryOf(put) + millis));
        }
    }

    StoredValue expiringLater(long millis) {
        return expiryMillis == 0 ? this : new StoredValue(bytes, contentType, metadata, expiryMillis + millis);
    }

    /** Adds the value to a batch's put. */
    @SuppressWarnings("ByteBufferBackingArray") // the buffer wraps a whole array, only to compare its content
    ObjectNode addTo(ObjectNode put) {
        put.put("contentType", contentType).put("base64", Base64.getEncoder().encodeToString(bytes.array()));
        if (!metadata.isEmpty()) {
            put.set("metadata", metadata);
        }
        return expiryMillis == 0 ? put : put.put("expires", PointInTime.format(expiryMillis));
    }
}
