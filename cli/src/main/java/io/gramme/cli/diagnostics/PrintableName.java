package io.gramme.cli.diagnostics;

import com.fasterxml.jackson.databind.JsonNode;
import io.gramme.cli.api.KeyName;
import java.util.Base64;

/** Formats untrusted bucket and key names for a terminal: on one line and without control sequences. */
final class PrintableName {
    private static final String UNSAFE = "[\\p{Cntrl}\\u0080-\\u009f\\u2028\\u2029\\u202a-\\u202e\\u2066-\\u2069]";

    private PrintableName() {}

    /**
     * A document's {@code bucket/key}, with the sort key of an item, or only its bucket. Unsafe or binary names are
     * percent-encoded.
     */
    static String of(JsonNode document) {
        String bucket = part(document, "bucket");
        boolean key = document.has("key") || document.has("keyBase64");
        boolean sort = document.has("sort") || document.has("sortBase64");
        return bucket + (key ? "/" + part(document, "key") : "") + (sort ? " --sort " + part(document, "sort") : "");
    }

    private static String part(JsonNode document, String name) {
        if (document.has(name + "Base64")) {
            return KeyName.escaped(
                    Base64.getDecoder().decode(document.path(name + "Base64").asText()));
        }
        String text = document.path(name).asText();
        return text.replaceAll(UNSAFE, "").equals(text) ? text : KeyName.escaped(text);
    }
}
