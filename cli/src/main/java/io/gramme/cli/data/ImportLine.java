package io.gramme.cli.data;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.gramme.cli.api.KeyName;
import io.gramme.cli.command.ArgumentBytes;
import io.gramme.client.transport.StoredJson;
import io.gramme.common.text.JsonSyntax;
import io.gramme.common.text.Suggestions;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Base64;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * One line of an import, exported or handwritten: a key or an item, with its siblings or with a single value. Invalid lines are
 * rejected, because an empty or altered value would look like a correct one once stored.
 *
 * @param implicitItem whether the line has a sort key but no type, and thus may not be meant as an item
 * @param document whether the line was exported from a merge bucket
 */
record ImportLine(KeyName name, List<ImportValue> values, boolean implicitItem, boolean document) {
    /**
     * An exported item has {@code "type":"item"}, and a strong key {@code "type":"strong"}. Release 0.3.0 rejects this
     * field, whereas it would ignore the sort key and import a collection as siblings of one plain key.
     */
    static final String TYPE = "type";

    static final String ITEM = "item";
    static final String STRONG = "strong";

    /** A line from a merge bucket has {@code "document":true}, which release 0.3.0 ignores. */
    static final String DOCUMENT = "document";

    /** Whether lines are stored as the kind of key that they name, or are converted. */
    enum Conversion {
        NONE,
        TO_STRONG,
        TO_PLAIN
    }

    private static final Set<String> OF_KEY = new TreeSet<>(
            Set.of("bucket", "bucketBase64", "key", "keyBase64", "sort", "sortBase64", "siblings", "context", "etag"));

    private static final Set<String> OF_VALUE = new TreeSet<>(Set.of(
            "value",
            "valueBase64",
            "text",
            "base64",
            "contentType",
            "metadata",
            "expires",
            "ttl",
            "tag",
            "lastModified",
            "size"));

    /**
     * Parses a line.
     *
     * @param bucket overrides the line's bucket, unless {@code null}
     * @param unknown receives the names of ignored fields
     * @throws IllegalArgumentException if the line is invalid; the message gives the reason
     */
    static ImportLine read(String line, @Nullable String bucket, Consumer<String> unknown) {
        if (line.stripLeading().startsWith("[")) {
            throw new IllegalArgumentException(
                    "found a JSON array, but an import needs one object per line; convert the file with: jq -c '.[]' FILE");
        }
        if (line.strip().equals("{")) {
            throw new IllegalArgumentException(
                    "found indented JSON, but an import needs one object per line; convert the file with: jq -c . FILE");
        }
        JsonNode document = document(line);
        if (!document.isObject()) {
            throw new IllegalArgumentException("not a JSON object; expected {\"bucket\":…,\"key\":…,\"text\":…}");
        }
        boolean typed = document.path(TYPE).asText().equals(ITEM);
        boolean strong = document.path(TYPE).asText().equals(STRONG);
        if (strong || (JsonNames.has(document, "sort") && typed)) {
            ((ObjectNode) document).remove(TYPE);
        }
        boolean merges = document.path(DOCUMENT).booleanValue();
        if (merges) {
            ((ObjectNode) document).remove(DOCUMENT);
        }
        List<ImportValue> values = new ArrayList<>();
        if (document.has("siblings")) {
            known(document, OF_KEY, unknown);
            JsonNode siblings = document.path("siblings");
            if (!siblings.isArray() || siblings.isEmpty()) {
                throw new IllegalArgumentException("siblings must be a non-empty array of values");
            }
            for (JsonNode sibling : siblings) {
                known(sibling, OF_VALUE, unknown);
                values.add(ImportValue.of(sibling));
            }
        } else {
            Set<String> all = new TreeSet<>(OF_KEY);
            all.addAll(OF_VALUE);
            known(document, all, unknown);
            values.add(ImportValue.of(document));
        }
        String into = bucket == null ? namePart(document, "bucket") : bucket;
        String sort = JsonNames.has(document, "sort") ? namePart(document, "sort") : null;
        return new ImportLine(
                new KeyName(into, namePart(document, "key"), sort, strong), values, sort != null && !typed, merges);
    }

    /**
     * Applies a conversion.
     *
     * @throws IllegalArgumentException if the result is a strong key, but the line does not fit into one
     */
    ImportLine converted(Conversion conversion) {
        boolean strong = conversion == Conversion.NONE ? name.strong() : conversion == Conversion.TO_STRONG;
        if (strong && name.sort() != null) {
            throw new IllegalArgumentException(
                    "an item of a collection cannot be a strong key; remove the line or its sort field");
        }
        if (strong && values.size() > 1) {
            throw new IllegalArgumentException(
                    "a strong key holds one value, but the line has " + values.size() + " siblings; keep one of them");
        }
        return new ImportLine(
                new KeyName(name.bucket(), name.key(), name.sort(), strong), values, implicitItem, document);
    }

    private static JsonNode document(String line) {
        try {
            return StoredJson.read(line);
        } catch (JsonProcessingException notJson) {
            throw new IllegalArgumentException("invalid JSON: " + JsonSyntax.explain(line), notJson);
        } catch (IOException notOne) {
            throw new IllegalArgumentException(notOne.getMessage(), notOne);
        }
    }

    /** Rejects a field that resembles a known one as a typo; reports any other unknown field as ignored. */
    private static void known(JsonNode object, Set<String> names, Consumer<String> unknown) {
        Map<String, String> lower = new TreeMap<>();
        names.forEach(name -> lower.put(name.toLowerCase(Locale.ROOT), name));
        object.fieldNames().forEachRemaining(field -> {
            if (names.contains(field)) {
                return;
            }
            String typed = field.toLowerCase(Locale.ROOT).replaceAll("[-_ ]", "");
            List<String> similar = similarNames(typed, lower.keySet());
            if (!similar.isEmpty() && !ImportValue.OTHER_NAMES.contains(typed)) {
                throw new IllegalArgumentException(
                        field + " is not a known field; did you mean: " + lower.get(similar.get(0)));
            }
            unknown.accept(field);
        });
    }

    /** The known fields that a field may be a mistake for. All names are in lower case. */
    private static List<String> similarNames(String typed, Set<String> names) {
        if (typed.endsWith("type") || typed.equals("mime")) {
            return List.of("contenttype");
        }
        // Ignoring a sort key would turn the items of a collection into siblings of one plain key. Unrelated words,
        // such as "port", remain ignorable.
        return Suggestions.closest(typed.replace("sortkey", "sort"), names).stream()
                .filter(name -> !name.equals("sort") || typed.startsWith("s"))
                .toList();
    }

    private static String namePart(JsonNode document, String field) {
        byte[] bytes;
        JsonNode plain = document.path(field);
        if (document.has(field + "Base64")) {
            bytes = base64(document, field + "Base64");
        } else if (plain.isMissingNode()) {
            throw new IllegalArgumentException("missing field " + field
                    + (field.equals("bucket") ? "; use --bucket to set it for all lines" : ""));
        } else {
            // Table exporters often write a numeric key as a JSON number; use its digits.
            String text = plain.isIntegralNumber() ? plain.asText() : string(document, field);
            bytes = text.getBytes(StandardCharsets.UTF_8);
        }
        if (bytes.length == 0) {
            throw new IllegalArgumentException(field + " is empty");
        }
        return ArgumentBytes.text(ByteBuffer.wrap(bytes));
    }

    static String string(JsonNode object, String field) {
        JsonNode value = object.path(field);
        if (!value.isTextual()) {
            throw new IllegalArgumentException(field + (value.isNull() ? " is null" : " is not a string"));
        }
        return value.asText();
    }

    static byte[] base64(JsonNode object, String field) {
        String text = string(object, field);
        try {
            return Base64.getDecoder().decode(text);
        } catch (IllegalArgumentException fault) {
            throw new IllegalArgumentException(
                    field
                            + " is not valid base64; use only A-Z, a-z, 0-9, + and /, with = as padding and no line breaks",
                    fault);
        }
    }

    /** Parses metadata and checks that HTTP headers can carry it. Names are lower-cased, as on the nodes. */
    static Map<String, String> metadata(JsonNode metadata) {
        if (!metadata.isObject()) {
            throw new IllegalArgumentException("metadata must be an object with string values");
        }
        Map<String, String> all = new LinkedHashMap<>();
        for (Map.Entry<String, JsonNode> one : metadata.properties()) {
            String name = one.getKey();
            String value = one.getValue().isIntegralNumber() ? one.getValue().asText() : string(metadata, name);
            boolean carried = name.matches("[!#$%&'*+.^_`|~0-9A-Za-z-]+")
                    && value.chars().allMatch(c -> c == '\t' || (c >= ' ' && c != 0x7f && c <= 0xff));
            if (!carried) {
                throw new IllegalArgumentException(
                        "metadata " + name + " has characters that are not allowed in an HTTP header");
            }
            all.put(name.toLowerCase(Locale.ROOT), value);
        }
        return all;
    }
}
