package io.gramme.cli.importer;

import io.gramme.cli.command.CommandFailure;
import io.gramme.cli.data.JsonText;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * One record of a {@link JsonFormat}, and its conversion to a key and a value.
 *
 * @param position among all records of the input, from 1
 * @param number among those that are not skipped, from 1
 */
record JsonRecord(String source, long line, long position, long number, RecordKeys keys, JsonOptions options) {
    private static final Pattern UNPAIRED_SURROGATE = Pattern.compile("\\p{Cs}");
    private static final Pattern WHOLE_NUMBER = Pattern.compile("-?\\d+");

    ImportLine toLine() {
        if (!source.startsWith("{")) {
            throw failure(
                    "a record must be a JSON object, but this one is "
                            + InputErrors.quote(JsonText.unquote(JsonText.compact(source))),
                    "write each record as {\""
                            + keys.fields().stream().findFirst().orElse("FIELD") + "\":…}");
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
        List<String> names = List.copyOf(fields.keySet());
        int index = RecordKeys.indexOf(name, names, line);
        String value =
                index >= 0 ? fields.get(names.get(index)) : name.startsWith("/") ? JsonText.at(json, name) : null;
        if (value == null) {
            throw failure(
                    "the record has no field " + InputErrors.quote(name) + "; its fields are "
                            + InputErrors.quote(names),
                    unwrapAdvice(json)
                            .or(() -> pointerAdvice(name, fields))
                            .or(() -> position == 1 && options.array == null ? arrayAdvice(fields) : Optional.empty())
                            .orElse("name a field that every record has, or replace --key-field with --row-numbers"));
        }
        String part = JsonText.unquote(value);
        if (value.startsWith("\"")
                ? !part.isEmpty() && !UNPAIRED_SURROGATE.matcher(part).find()
                : WHOLE_NUMBER.matcher(value).matches()) {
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
                        ? unwrapAdvice(json).orElse("name a value inside it with a JSON Pointer, as in /FIELD/NAME")
                        : "write it as a whole number or a non-empty string");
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

    Optional<String> arrayAdvice() {
        return arrayAdvice(JsonText.members(unwrap(JsonText.compact(source))));
    }

    private static Optional<String> arrayAdvice(Map<String, String> fields) {
        return fields.entrySet().stream()
                .filter(field -> field.getValue().startsWith("[{"))
                .map(field -> "if the records are inside a field, pass"
                        + InputErrors.option("--array", JsonText.pointerTo(field.getKey())))
                .findFirst();
    }

    /** Names the record's position too, because an array is often on one line. */
    private CommandFailure failure(String problem, String remedy) {
        return InputErrors.at(
                line,
                problem + " (record " + position + ")",
                remedy + (position == 1 ? "" : "; --skip-record " + position + " ignores the record"));
    }
}
