package io.gramme.cli.importer;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.gramme.cli.output.Json;
import io.gramme.client.transport.StoredJson;
import io.gramme.common.text.TextDecoding;
import io.gramme.common.text.Units;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.DateTimeException;
import java.time.Duration;
import java.time.Instant;
import java.time.OffsetDateTime;
import java.time.format.DateTimeFormatter;
import java.time.format.DateTimeFormatterBuilder;
import java.util.Arrays;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A value to import.
 *
 * @param contentType {@code null} if the value has none
 * @param metadata with names in lower case
 * @param expires the expiry time; {@code null} if the value never expires or {@code ttl} is given
 * @param ttl the TTL as text, for handwritten lines
 * @param lastModified the time of the original write, if the line has a valid one
 */
record ImportValue(
        byte[] bytes,
        @Nullable String contentType,
        Map<String, String> metadata,
        @Nullable Instant expires,
        @Nullable String ttl,
        @Nullable Instant lastModified) {
    /** Field names that are commonly mistaken for the value field. */
    static final Set<String> MISTAKEN_VALUE_FIELDS = Set.of("data", "body", "content", "payload", "val");

    /** The default content type of text, as in {@code gramme put}. */
    private static final String TEXT_TYPE = "text/plain; charset=utf-8";

    /** The longest TTL that a node accepts. */
    private static final long MAX_TTL_MILLIS = Duration.ofDays(20 * 366).toMillis();

    private static final DateTimeFormatter TIME_FORMAT = new DateTimeFormatterBuilder()
            .append(DateTimeFormatter.ISO_LOCAL_DATE_TIME)
            .optionalStart()
            .appendOffset("+HH:MM", "Z")
            .optionalEnd()
            .optionalStart()
            .appendOffset("+HHMM", "Z")
            .optionalEnd()
            .toFormatter(Locale.ROOT);

    ImportValue {
        if (ttl != null && !isValidTtl(ttl)) {
            throw new IllegalArgumentException("ttl is " + InputErrors.quote(ttl)
                    + ", but must be a duration with a unit, such as 30s, 1h or 7d, up to 20 years");
        } else if (expires != null && expires.isAfter(Instant.now().plusMillis(MAX_TTL_MILLIS))) {
            throw new IllegalArgumentException("expires is " + expires + ", but must be within 20 years, or omitted");
        }
    }

    private static boolean isValidTtl(String ttl) {
        try {
            long millis = Units.parseMillis(ttl);
            return millis > 0 && millis <= MAX_TTL_MILLIS;
        } catch (IllegalArgumentException invalid) {
            return false;
        }
    }

    /** @throws IllegalArgumentException if the JSON does not describe a valid value */
    static ImportValue of(JsonNode sibling) {
        long valueFieldCount =
                Stream.of("value", "text", "base64").filter(sibling::has).count();
        if (valueFieldCount != 1) {
            String hint = MISTAKEN_VALUE_FIELDS.stream()
                    .filter(sibling::has)
                    .findFirst()
                    .map(name -> ", not " + name)
                    .orElse("");
            throw new IllegalArgumentException(
                    valueFieldCount == 0
                            ? "missing value: a line needs value, text or base64" + hint
                            : "only one of value, text and base64 is allowed");
        }
        boolean hasContentType = sibling.has("contentType");
        String defaultType = sibling.has("value") ? "application/json" : sibling.has("text") ? TEXT_TYPE : null;
        String type = hasContentType
                ? ImportLine.requireString(sibling, "contentType").trim()
                : defaultType;
        if (sibling.has("ttl") && sibling.has("expires")) {
            throw new IllegalArgumentException("only one of ttl and expires is allowed");
        }
        return new ImportValue(
                bytes(sibling, hasContentType),
                type,
                sibling.has("metadata") ? ImportLine.parseMetadata(sibling.path("metadata")) : Map.of(),
                sibling.has("expires") ? parseTime(ImportLine.requireString(sibling, "expires")) : null,
                sibling.has("ttl") ? ImportLine.requireString(sibling, "ttl") : null,
                lastModified(sibling));
    }

    private static @Nullable Instant lastModified(JsonNode sibling) {
        try {
            return sibling.has("lastModified")
                    ? parseTime(sibling.path("lastModified").asText())
                    : null;
        } catch (IllegalArgumentException informationalOnly) {
            return null;
        }
    }

    private static byte[] bytes(JsonNode sibling, boolean hasContentType) {
        if (sibling.has("text")) {
            return ImportLine.requireString(sibling, "text").getBytes(StandardCharsets.UTF_8);
        }
        if (sibling.has("base64")) {
            return ImportLine.decodeBase64(sibling, "base64");
        }
        String inline = String.valueOf(StoredJson.inline(sibling));
        if (inline.equals("null") && !hasContentType) {
            throw new IllegalArgumentException("value is null; to store a JSON null, also set contentType");
        }
        if (!sibling.has("valueBase64")) {
            return inline.getBytes(StandardCharsets.UTF_8);
        }
        byte[] exact = ImportLine.decodeBase64(sibling, "valueBase64");
        if (!isSameJson(inline, new String(exact, StandardCharsets.UTF_8))) {
            throw new IllegalArgumentException("value and valueBase64 differ; remove the incorrect one");
        }
        return exact;
    }

    private static boolean isSameJson(String json, String otherJson) {
        try {
            return Json.read(json).equals(Json.read(otherJson));
        } catch (IOException notJson) {
            return false;
        }
    }

    /** The TTL of a write that begins now, or {@code null} if the value has none. */
    @Nullable
    String remainingTtl() {
        return expires == null
                ? ttl
                : Math.max(1, Duration.between(Instant.now(), expires).toMillis()) + "ms";
    }

    /**
     * Whether the value would expire after a time, or never.
     *
     * @param written when its TTL begins
     * @param bucketTtl applies if the value has no expiry of its own
     */
    boolean outlives(Instant time, Instant written, @Nullable String bucketTtl) {
        if (expires != null) {
            return expires.isAfter(time);
        }
        String lifetime = ttl == null ? bucketTtl : ttl;
        return lifetime == null
                || written.plusMillis(Units.parseMillis(lifetime)).isAfter(time);
    }

    /** Adds the value to a batch's put. */
    void addTo(ObjectNode put) {
        put.put("base64", bytes).put("contentType", contentType == null ? "" : contentType);
        metadata.forEach((name, text) -> put.withObjectProperty("metadata").put(name, text));
        String remaining = remainingTtl();
        if (remaining != null) {
            put.put("ttl", remaining);
        }
    }

    /** Whether a stored document is this value, apart from whitespace, escapes and the order of members. */
    boolean isSameDocument(JsonNode sibling) {
        // Unlike equals, this distinguishes 1.1 from 1.10.
        Comparator<JsonNode> byText = Comparator.comparing(JsonNode::toString);
        try {
            JsonNode value = Json.readStrict(TextDecoding.decode(bytes));
            return value.equals(byText, Json.read(StoredJson.bytes(sibling)));
        } catch (IOException notJson) {
            return false;
        }
    }

    private static Instant parseTime(String text) {
        try {
            return OffsetDateTime.parse(text.strip().replace(' ', 'T'), TIME_FORMAT)
                    .toInstant();
        } catch (DateTimeException e) {
            throw new IllegalArgumentException("expires is not a timestamp such as 2026-01-31T12:00:00Z", e);
        }
    }

    /**
     * Whether a stored sibling has the same bytes, content type and metadata as this value.
     *
     * @param ignoreFormatting whether equivalent JSON with different formatting also matches
     */
    boolean matches(JsonNode sibling, boolean ignoreFormatting) {
        String type = sibling.path("contentType").asText("").trim();
        Map<String, String> stored = new LinkedHashMap<>();
        sibling.path("metadata")
                .properties()
                .forEach(entry ->
                        stored.put(entry.getKey(), entry.getValue().asText().trim()));
        String inline = ignoreFormatting ? StoredJson.inline(sibling) : null;
        boolean sameValue = inline == null
                ? Arrays.equals(bytes, StoredJson.bytes(sibling))
                : isSameJson(inline, new String(bytes, StandardCharsets.UTF_8));
        // Release 0.1 imported text without a content type.
        boolean sameType = type.equals(contentType == null ? "" : contentType)
                || (type.isEmpty() && TEXT_TYPE.equals(contentType));
        return sameValue && sameType && metadata.equals(stored);
    }
}
