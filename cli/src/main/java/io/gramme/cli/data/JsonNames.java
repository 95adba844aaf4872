package io.gramme.cli.data;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.gramme.cli.api.KeyName;
import io.gramme.cli.command.ArgumentBytes;
import java.nio.charset.StandardCharsets;
import org.jspecify.annotations.Nullable;

/**
 * Converts buckets, keys and sort keys between {@link ArgumentBytes} and JSON, where bytes that are not UTF-8 are in a
 * field with the suffix {@code Base64}.
 */
public final class JsonNames {
    private static final String BASE64_SUFFIX = "Base64";

    private JsonNames() {}

    public static void put(ObjectNode document, String field, String name) {
        if (StandardCharsets.UTF_8.newEncoder().canEncode(name)) {
            document.put(field, name);
        } else {
            document.put(field + BASE64_SUFFIX, ArgumentBytes.toBase64(name));
        }
    }

    /** The name in a field, or {@code null} if the document has none. */
    public static @Nullable String get(JsonNode document, String field) {
        String base64 = document.path(field + BASE64_SUFFIX).textValue();
        return base64 == null
                ? document.path(field).textValue()
                : ArgumentBytes.fromBase64(field + BASE64_SUFFIX, base64);
    }

    /** Adds a key's bucket, name and sort key. */
    public static void put(ObjectNode document, KeyName name) {
        put(document, "bucket", name.bucket());
        put(document, "key", name.key());
        if (name.sort() != null) {
            put(document, "sort", name.sort());
        }
    }

    /** The key that a batch's operation or an entry of a list names. A list without values may have only the text. */
    public static KeyName keyOf(JsonNode entry, String bucket, boolean strong) {
        String key = entry.isTextual() ? entry.asText() : get(entry, "key");
        return new KeyName(bucket, key == null ? "" : key, get(entry, "sort"), strong);
    }

    public static boolean has(JsonNode document, String field) {
        return document.has(field) || document.has(field + BASE64_SUFFIX);
    }
}
