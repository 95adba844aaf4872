package io.gramme.client;

import io.gramme.client.json.Json;
import io.gramme.client.transport.RawAnswer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * The stored versions that an update replaces, with the properties that the new version inherits.
 *
 * @param values the stored bytes of each sibling, newest first
 * @param metadataHeaders the metadata of the newest sibling
 * @param ttl the remaining TTL that the node reported, or {@code null} if the write needs none
 * @param readNanos the time of the read, on the client's monotonic clock
 */
record ReplacedVersions(
        Context context,
        List<byte[]> values,
        Map<String, String> metadataHeaders,
        @Nullable Duration ttl,
        long readNanos) {
    private static final String METADATA_PREFIX = "gramme-meta-";
    private static final Pattern MILLIS_PATTERN = Pattern.compile("[0-9]{1,15}ms");
    private static final Pattern HEADER_NAME = Pattern.compile("[-!#$%&'*+.^_`|~0-9a-zA-Z]+");
    private static final Pattern HEADER_VALUE = Pattern.compile("[\\t\\x20-\\x7e\\x80-\\xff]*");

    /** Reads the response to a GET, which has the status 200, 300 or 404. */
    static ReplacedVersions of(FinalResponse response, long nowNanos) {
        RawAnswer raw = response.raw();
        List<byte[]> values = new ArrayList<>();
        Map<String, String> metadata = new HashMap<>();
        if (raw.status() == 200) {
            values.add(raw.body());
            metadata.putAll(raw.headers());
            metadata.keySet().removeIf(name -> !name.startsWith(METADATA_PREFIX));
        } else if (raw.status() == 300) {
            List<Json> siblings =
                    new ArrayList<>(ValueDecoder.json(response).at("siblings").items());
            siblings.sort(Comparator.comparing(
                            (Json entry) -> entry.at("lastModified").text(""))
                    .reversed());
            siblings.forEach(sibling -> values.add(new JsonSibling(sibling.reader()).bytes()));
            siblings.stream().findFirst().ifPresent(newest -> addMetadata(newest, metadata));
        }
        return new ReplacedVersions(ValueDecoder.context(raw), values, metadata, parseTtl(raw), nowNanos);
    }

    /** Returns the time until the last sibling expires, or {@code null} if the node reported none. */
    static @Nullable Duration parseTtl(RawAnswer raw) {
        String ttl = raw.header("gramme-ttl");
        return ttl == null || !MILLIS_PATTERN.matcher(ttl).matches()
                ? null
                : Duration.ofMillis(Long.parseLong(ttl, 0, ttl.length() - 2, 10));
    }

    /** A batch can store metadata that no header can carry. A read of a single value omits that too. */
    private static void addMetadata(Json sibling, Map<String, String> headers) {
        sibling.at("metadata").members().forEach((name, json) -> {
            String value = json.text("");
            if (HEADER_NAME.matcher(name).matches()
                    && HEADER_VALUE.matcher(value).matches()) {
                headers.put(METADATA_PREFIX + name, value);
            }
        });
    }

    /** Encodes the new value, with the parts of the replaced ones that decoding dropped. */
    <V> byte[] encode(Codec<V> codec, V value) {
        return codec instanceof StructuredCodec<V> structured
                ? structured.encodeReplacing(value, values)
                : codec.encode(value);
    }

    /** Returns the options with the TTL that keeps the expiry time, unless they have their own. */
    WriteOptions withRemainingTtl(WriteOptions options, long nowNanos) {
        Duration remainingTtl = ttlAt(nowNanos);
        return remainingTtl == null || options.ttl() != null ? options : options.withTtl(remainingTtl);
    }

    /** Returns the TTL with which a write at the given time keeps the expiry time, or {@code null} if it needs none. */
    @Nullable
    Duration ttlAt(long nowNanos) {
        return ttl == null
                ? null
                : Duration.ofMillis(
                        Math.max(1, ttl.minusNanos(nowNanos - readNanos).toMillis()));
    }
}
