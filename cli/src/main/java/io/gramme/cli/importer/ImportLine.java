package io.gramme.cli.importer;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.gramme.cli.api.KeyName;
import io.gramme.cli.data.ExportCommand;
import io.gramme.cli.data.JsonNames;
import io.gramme.client.transport.StoredJson;
import io.gramme.common.text.JsonSyntax;
import io.gramme.common.text.Suggestions;
import java.io.IOException;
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
 * One line of an import, exported or handwritten: a key or an item, with its siblings or with a single value. Invalid
 * lines are rejected, because an empty or altered value would look like a correct one once stored.
 *
 * @param implicitItem whether the line has a sort key but no type, and thus may not be meant as an item
 * @param document whether the line was exported from a merge bucket
 */
record ImportLine(KeyName name, List<ImportValue> values, boolean implicitItem, boolean document) {
    /** Whether lines are stored as the kind of key that they name, or are converted. */
    enum Conversion {
        NONE,
        TO_STRONG,
        TO_PLAIN
    }

    private static final Set<String> KEY_FIELDS = new TreeSet<>(
            Set.of("bucket", "bucketBase64", "key", "keyBase64", "sort", "sortBase64", "siblings", "context", "etag"));

    private static final Set<String> VALUE_FIELDS = new TreeSet<>(Set.of(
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
     * @param onUnknownField receives the names of ignored fields
     * @throws IllegalArgumentException if the line is invalid; the message gives the reason
     */
    static ImportLine read(String line, @Nullable String bucket, Consumer<String> onUnknownField) {
        if (line.stripLeading().startsWith("[")) {
            throw new IllegalArgumentException(
                    "found a JSON array, but an export has one object per line; convert the file with: jq -c '.[]' FILE");
        }
        if (line.strip().equals("{")) {
            throw new IllegalArgumentException(
                    "found indented JSON, but an export has one object per line; convert the file with: jq -c . FILE");
        }
        JsonNode document = document(line);
        if (!document.isObject()) {
            throw new IllegalArgumentException("not a JSON object; expected {\"bucket\":…,\"key\":…,\"text\":…}");
        }
        boolean hasItemType = document.path(ExportCommand.TYPE).asText().equals(ExportCommand.ITEM);
        boolean strong = document.path(ExportCommand.TYPE).asText().equals(ExportCommand.STRONG);
        if (strong || (JsonNames.has(document, "sort") && hasItemType)) {
            ((ObjectNode) document).remove(ExportCommand.TYPE);
        }
        boolean fromMergeBucket = document.path(ExportCommand.DOCUMENT).booleanValue();
        if (fromMergeBucket) {
            ((ObjectNode) document).remove(ExportCommand.DOCUMENT);
        }
        List<ImportValue> values = new ArrayList<>();
        if (document.has("siblings")) {
            checkFields(document, KEY_FIELDS, onUnknownField);
            JsonNode siblings = document.path("siblings");
            if (!siblings.isArray() || siblings.isEmpty()) {
                throw new IllegalArgumentException("siblings must be a non-empty array of values");
            }
            for (JsonNode sibling : siblings) {
                checkFields(sibling, VALUE_FIELDS, onUnknownField);
                values.add(ImportValue.of(sibling));
            }
        } else {
            Set<String> allFields = new TreeSet<>(KEY_FIELDS);
            allFields.addAll(VALUE_FIELDS);
            checkFields(document, allFields, onUnknownField);
            values.add(ImportValue.of(document));
        }
        String targetBucket = bucket == null ? namePart(document, "bucket") : bucket;
        String sort = JsonNames.has(document, "sort") ? namePart(document, "sort") : null;
        return new ImportLine(
                new KeyName(targetBucket, namePart(document, "key"), sort, strong),
                values,
                sort != null && !hasItemType,
                fromMergeBucket);
    }

    /**
     * Applies a conversion.
     *
     * @throws IllegalArgumentException if the result is a strong key, but the line does not fit into one
     */
    ImportLine convert(Conversion conversion) {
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
        } catch (IOException notSingleValue) {
            throw new IllegalArgumentException(notSingleValue.getMessage(), notSingleValue);
        }
    }

    /** Rejects a field that resembles a known one as a typo; reports any other unknown field as ignored. */
    private static void checkFields(JsonNode object, Set<String> knownFields, Consumer<String> onUnknownField) {
        Map<String, String> byLowerCase = new TreeMap<>();
        knownFields.forEach(name -> byLowerCase.put(name.toLowerCase(Locale.ROOT), name));
        object.fieldNames().forEachRemaining(field -> {
            if (knownFields.contains(field)) {
                return;
            }
            String normalized = field.toLowerCase(Locale.ROOT).replaceAll("[-_ ]", "");
            List<String> similar = similarNames(normalized, byLowerCase.keySet());
            if (!similar.isEmpty() && !ImportValue.MISTAKEN_VALUE_FIELDS.contains(normalized)) {
                throw new IllegalArgumentException(
                        field + " is not a known field; did you mean: " + byLowerCase.get(similar.get(0)));
            }
            onUnknownField.accept(field);
        });
    }

    /** The known fields that a field may be a mistake for. All names are in lower case. */
    private static List<String> similarNames(String normalized, Set<String> knownFields) {
        if (normalized.endsWith("type") || normalized.equals("mime")) {
            return List.of("contenttype");
        }
        // Ignoring a sort key would turn the items of a collection into siblings of one plain key. Unrelated words,
        // such as "port", remain ignorable.
        return Suggestions.closest(normalized.replace("sortkey", "sort"), knownFields).stream()
                .filter(name -> !name.equals("sort") || normalized.startsWith("s"))
                .toList();
    }

    private static String namePart(JsonNode document, String field) {
        byte[] bytes;
        JsonNode plainValue = document.path(field);
        if (document.has(field + "Base64")) {
            bytes = decodeBase64(document, field + "Base64");
        } else if (plainValue.isMissingNode()) {
            throw new IllegalArgumentException("missing field " + field
                    + (field.equals("bucket") ? "; use --bucket to set it for all lines" : ""));
        } else {
            // Table exporters often write a numeric key as a JSON number; use its digits.
            String text = plainValue.isIntegralNumber() ? plainValue.asText() : requireString(document, field);
            bytes = text.getBytes(StandardCharsets.UTF_8);
        }
        if (bytes.length == 0) {
            throw new IllegalArgumentException(field + " is empty");
        }
        return KeyName.text(bytes);
    }

    static String requireString(JsonNode object, String field) {
        JsonNode value = object.path(field);
        if (!value.isTextual()) {
            throw new IllegalArgumentException(field + (value.isNull() ? " is null" : " is not a string"));
        }
        return value.asText();
    }

    static byte[] decodeBase64(JsonNode object, String field) {
        String text = requireString(object, field);
        try {
            return Base64.getDecoder().decode(text);
        } catch (IllegalArgumentException e) {
            throw new IllegalArgumentException(
                    field
                            + " is not valid base64; use only A-Z, a-z, 0-9, + and /, with = as padding and no line breaks",
                    e);
        }
    }

    /** Parses metadata and checks that HTTP headers can carry it. As in headers, names are lower-cased and values trimmed. */
    static Map<String, String> parseMetadata(JsonNode metadata) {
        if (!metadata.isObject()) {
            throw new IllegalArgumentException("metadata must be an object with string values");
        }
        Map<String, String> parsed = new LinkedHashMap<>();
        for (Map.Entry<String, JsonNode> entry : metadata.properties()) {
            String name = entry.getKey();
            String value =
                    entry.getValue().isIntegralNumber() ? entry.getValue().asText() : requireString(metadata, name);
            boolean fitsHeader = name.matches("[!#$%&'*+.^_`|~0-9A-Za-z-]+")
                    && value.chars().allMatch(c -> c == '\t' || (c >= ' ' && c != 0x7f && c <= 0xff));
            if (!fitsHeader) {
                throw new IllegalArgumentException(
                        "metadata " + name + " has characters that are not allowed in an HTTP header");
            }
            parsed.put(name.toLowerCase(Locale.ROOT), value.trim());
        }
        return parsed;
    }
}
