package io.gramme.backup.format;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import java.io.IOException;
import org.jspecify.annotations.Nullable;

/**
 * The state of one key, as an event of the cluster's change feed. A backup stores these events unchanged.
 *
 * @param fence a strong key's fence or a lock's fencing token; otherwise 0
 * @param line the event in JSON, without a line end
 */
@SuppressWarnings("ArrayRecordComponent") // entries are never compared
public record Entry(Kind kind, KeyId key, long fence, byte[] line) {
    /** The kind of the key's state. */
    public enum Kind {
        VALUE,
        DELETED,
        /** A lease, which is never restored. */
        LOCK
    }

    /** Parses an event up to its siblings, which come last. Returns {@code null} for an event of another type. */
    public static @Nullable Entry parse(byte[] line) throws IOException {
        try (JsonParser in = Encoding.JSON.getFactory().createParser(line)) {
            if (in.nextToken() != JsonToken.START_OBJECT || !"type".equals(in.nextFieldName())) {
                throw new IOException("an event does not begin with its type");
            }
            return switch (String.valueOf(in.nextTextValue())) {
                case "value" -> parse(in, Kind.VALUE, line);
                case "deleted" -> parse(in, Kind.DELETED, line);
                case "lock" -> parse(in, Kind.LOCK, line);
                default -> null;
            };
        }
    }

    private static Entry parse(JsonParser in, Kind kind, byte[] line) throws IOException {
        byte[] bucket = null;
        byte[] key = null;
        byte[] sort = null;
        boolean strong = kind == Kind.LOCK;
        long fence = 0;
        for (String field = in.nextFieldName();
                field != null && !field.equals("siblings");
                field = in.nextFieldName()) {
            in.nextToken();
            switch (field) {
                case "bucket", "bucketBase64" -> bucket = bytes(in, field);
                case "key", "keyBase64" -> key = bytes(in, field);
                case "sort", "sortBase64" -> sort = bytes(in, field);
                case "strong" -> strong = in.getBooleanValue();
                case "fence", "token" -> fence = Math.max(fence, in.getValueAsLong());
                default -> in.skipChildren();
            }
        }
        if (bucket == null || key == null) {
            throw new IOException("an event has no bucket or no key");
        }
        return new Entry(kind, new KeyId(bucket, key, sort, strong), fence, line);
    }

    private static byte[] bytes(JsonParser in, String field) throws IOException {
        return field.endsWith("Base64") ? in.getBinaryValue() : in.getText().getBytes(UTF_8);
    }
}
