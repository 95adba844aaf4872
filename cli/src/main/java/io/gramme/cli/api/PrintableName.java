package io.gramme.cli.api;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.Base64;
import java.util.HexFormat;
import java.util.regex.Pattern;

/** Formats untrusted names and values for a terminal: on one line and without control sequences. */
public final class PrintableName {
    private static final Pattern UNSAFE =
            Pattern.compile("[\\p{Cntrl}\\u0080-\\u009f\\u2028\\u2029\\u202a-\\u202e\\u2066-\\u2069]");

    private PrintableName() {}

    /**
     * A document's {@code bucket/key}, with the option that addresses an item or a strong key, or only its bucket.
     * Unsafe or binary names are percent-encoded.
     */
    public static String of(JsonNode document) {
        String bucket = ofField(document, "bucket");
        boolean hasKey = document.has("key") || document.has("keyBase64");
        boolean hasSortKey = document.has("sort") || document.has("sortBase64");
        return bucket
                + (hasKey ? "/" + ofField(document, "key") : "")
                + (hasSortKey ? " --sort " + ofField(document, "sort") : "")
                + (document.path("strong").asBoolean() ? " --strong" : "");
    }

    /** One part of a name, such as {@code key}, which may also be in the field {@code keyBase64}. */
    public static String ofField(JsonNode document, String name) {
        if (document.has(name + "Base64")) {
            return KeyName.percentEncode(
                    Base64.getDecoder().decode(document.path(name + "Base64").asText()));
        }
        return text(document.path(name).asText());
    }

    /** The text itself if it is safe, and otherwise its percent-encoding. */
    public static String text(String text) {
        return UNSAFE.matcher(text).find() ? KeyName.percentEncode(text) : text;
    }

    /** Replaces the unsafe characters of a value with JSON's escapes. Tabs stay, so a line of JSON remains valid. */
    public static String escapeControls(String text) {
        return UNSAFE.matcher(text).replaceAll(match -> {
            char unsafe = match.group().charAt(0);
            return unsafe == '\t' ? "\t" : "\\\\u" + HexFormat.of().toHexDigits(unsafe);
        });
    }
}
