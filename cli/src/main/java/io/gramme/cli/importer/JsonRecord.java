package io.gramme.cli.importer;

import io.gramme.cli.command.CommandFailure;
import io.gramme.cli.data.JsonText;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * One record of a {@link JsonFormat}, and its conversion to a key and a value.
 *
 * @param position among all records of the input, from 1
 * @param number among those that are not skipped, from 1
 */
record JsonRecord(String source, long line, long position, long number, RecordKeys keys, JsonOptions options) {
    private static final String KEY_ADVICE =
            "name a field that every record has, or replace --key-field with --row-numbers";
    private static final Pattern UNPAIRED_SURROGATE = Pattern.compile("\\p{Cs}");

    ImportLine toLine() {
        if (!source.startsWith("{")) {
            throw failure(
                    "a record must be a JSON object, but this one is "
                            + InputErrors.quote(JsonText.unquote(JsonText.compact(source))),
                    "write each record as {\""
                            + keys.fields().stream().findFirst().orElse("FIELD") + "\":…}");
        }
        if (!keys.fields().isEmpty() && source.contains(Wrappers.TIME_OF_CHANGE)) {
            Wrappers.rejectOtherFile(source, line);
        }
        String json = unwrap(JsonText.compact(source));
        Map<String, String> fields = new LinkedHashMap<>();
        JsonText.forEach(json, (name, value) -> {
            if (fields.put(name, value) != null) {
                throw failure("the field " + InputErrors.quote(name) + " appears twice", "remove one of them");
            }
        });
        List<String> names = keys.fields().stream()
                .map(field -> keyPart(field, fields, json))
                .toList();
        return keys.toLine(number, names, encodable(json), this::failure);
    }

    /** UTF-8 cannot encode half of a surrogate pair, so it remains an escape. */
    private static String encodable(String json) {
        for (int i = 0; i < json.length(); i++) {
            if (Character.isSurrogate(json.charAt(i))) {
                return UNPAIRED_SURROGATE
                        .matcher(json)
                        .replaceAll(half -> "\\\\u"
                                + HexFormat.of().toHexDigits(half.group().charAt(0)));
            }
        }
        return json;
    }

    private String unwrap(String json) {
        if (options.wrappers != null) {
            try {
                return options.wrappers.remove(json);
            } catch (IllegalArgumentException invalid) {
                throw failure(
                        String.valueOf(invalid.getMessage()),
                        "check that the file is an export of " + options.wrappers);
            }
        }

        return json;
    }

    private String keyPart(String name, Map<String, String> fields, String json) {
        String value = valueOf(name, fields, json);
        if (value == null) {
            throw failure(
                    "the record has no field " + InputErrors.quote(name) + "; its fields are "
                            + InputErrors.quote(List.copyOf(fields.keySet())),
                    unwrapAdvice(json)
                            .or(() -> NestedRecords.areAlike(fields.values()) ? nestedAdvice(json) : Optional.empty())
                            .or(() -> pointerAdvice(name, fields))
                            .or(() -> nestedAdvice(json)
                                    .map(advice ->
                                            "if the file is one document, " + advice + "; otherwise, " + KEY_ADVICE))
                            .orElse(KEY_ADVICE));
        }
        String part = JsonText.unquote(value);
        if (value.startsWith("\"")
                ? !part.isEmpty() && !UNPAIRED_SURROGATE.matcher(part).find()
                : JsonText.isNumber(value)) {
            return part;
        }
        boolean isContainer = value.startsWith("{") || value.startsWith("[");
        throw failure(
                "the field " + InputErrors.quote(name) + " is "
                        + (isContainer
                                ? value.charAt(0) + "…"
                                : value.startsWith("\"") ? InputErrors.quote(part) : value)
                        + ", which cannot be a key",
                isContainer
                        ? unwrapAdvice(json)
                                .orElse(
                                        nested().hasColumns(json)
                                                ? NestedRecords.COLUMNS_ADVICE
                                                : "name a value inside it with a JSON Pointer, as in /FIELD/NAME")
                        : "write it as a number or a non-empty string");
    }

    private @Nullable String valueOf(String name, Map<String, String> fields, String json) {
        List<String> names = List.copyOf(fields.keySet());
        int index = RecordKeys.indexOf(name, names, line);
        return index >= 0 ? fields.get(names.get(index)) : name.startsWith("/") ? JsonText.at(json, name) : null;
    }

    private Optional<String> unwrapAdvice(String json) {
        return Optional.ofNullable(options.wrappers == null ? Wrappers.detect(json) : null)
                .map(wrappers -> "pass --unwrap " + wrappers);
    }

    private static Optional<String> pointerAdvice(String name, Map<String, String> fields) {
        return fields.entrySet().stream()
                .filter(field -> JsonText.members(field.getValue()).containsKey(name))
                .map(field -> JsonText.pointerTo(field.getKey()) + JsonText.pointerTo(name))
                .map(pointer ->
                        "name the nested field with a pointer, as in" + InputErrors.option("--key-field", pointer))
                .findFirst();
    }

    /** The advice for a file without other records. An option may show that this is intended. */
    Optional<String> soleRecordAdvice() {
        String json = unwrap(JsonText.compact(source));
        if (!keys.fields().isEmpty() || options.wrappers != null) {
            String key = JsonText.quote(keys.keyFields().stream().findFirst().orElse("")) + ":";
            boolean hasOnlyKey = json.contains(key) && json.indexOf(key) == json.lastIndexOf(key);
            return json.contains("},") && !hasOnlyKey ? nestedAdvice(json) : Optional.empty();
        }
        return Optional.of(nestedAdvice(json).orElse("if each member is a record, pass --members member"));
    }

    private Optional<String> nestedAdvice(String json) {
        return position > 1 || !options.isFlat() ? Optional.empty() : nested().advice(json);
    }

    /** A key field also counts if it is one level deeper, because the next hint then names its pointer. */
    private NestedRecords nested() {
        return new NestedRecords(keys, record -> {
            Map<String, String> fields = JsonText.members(record);
            return keys.keyFields().stream()
                    .allMatch(name -> valueOf(name, fields, record) != null
                            || pointerAdvice(name, fields).isPresent());
        });
    }

    /** Names the record's position too, because an array is often on one line. */
    private CommandFailure failure(String problem, String remedy) {
        Wrappers.rejectOtherFile(source, line);
        return InputErrors.at(
                line,
                problem + " (record " + position + ")",
                remedy + (position == 1 ? "" : "; --skip-record " + position + " discards this one record"));
    }
}
