package io.gramme.cli.importer;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.core.JsonLocation;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.JsonToken;
import io.gramme.cli.command.CommandFailure;
import io.gramme.cli.data.JsonText;
import io.gramme.cli.output.Console;
import io.gramme.common.text.JsonSyntax;
import java.io.IOException;
import java.io.StringWriter;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * JSON objects, in an array or one after another, as in JSON lines. A record is stored without whitespace, and its
 * numbers keep their digits.
 */
final class JsonFormat implements ImportFormat {
    /** Without a table of field names, which would grow with the input. */
    private static final JsonFactory FACTORY = JsonFactory.builder()
            .disable(JsonFactory.Feature.CANONICALIZE_FIELD_NAMES)
            .build();

    private static final Pattern UNPAIRED_SURROGATE = Pattern.compile("\\p{Cs}");
    private static final Pattern WHOLE_NUMBER = Pattern.compile("-?\\d+");
    private static final Pattern POSITION = Pattern.compile("^(line \\d+, )?column \\d+: ");
    private static final int CHARS_AFTER_ERROR = 64;

    private final ImportText text;
    private final RecordKeys keys;
    private final JsonOptions options;
    private final Console console;
    private boolean isFirstPass = true;
    private boolean warnedOfWrappers;
    private long position;
    private long accepted;
    private long line;
    private String lastRecord = "";

    JsonFormat(ImportText text, RecordKeys keys, JsonOptions options, Console console) {
        this.text = text;
        this.keys = keys;
        this.options = options;
        this.console = console;
    }

    @Override
    public void read(String label, Sink sink) throws IOException {
        position = 0;
        accepted = 0;
        String remedy = "close its quote or bracket; if the records are inside a field, pass --array FIELD";
        try (BoundedReader reader = text.reader(label, BoundedReader.MAX_RECORD_CHARS, remedy);
                JsonParser in = FACTORY.createParser(reader)) {
            if (options.array == null) {
                readRecords(in, reader, sink);
            } else {
                readArrays(in, reader, sink, options.array);
            }
        }
        for (long skipped : options.skippedRecords) {
            if (skipped < 1 || skipped > position) {
                throw CommandFailure.usage("--skip-record is " + skipped + ", but there are " + position + " records");
            }
        }
        if (isFirstPass
                && position == 1
                && options.array == null
                && keys.fields().isEmpty()) {
            arrayAdvice(JsonText.members(lastRecord))
                    .ifPresent(advice -> console.warn("the file is one record; " + advice));
        }
        isFirstPass = false;
    }

    /** Reads the array in each document, because a paged API leaves several documents in a file. */
    private void readArrays(JsonParser in, BoundedReader reader, Sink sink, String field) throws IOException {
        String pointer = field.startsWith("/") ? field : JsonText.pointerTo(field);
        long depth = pointer.chars().filter(c -> c == '/').count() + 1;
        try {
            boolean isFound = false;
            for (JsonToken token = in.nextToken(); token != null; token = in.nextToken()) {
                line = in.currentTokenLocation().getLineNr();
                reader.startRecord(line);
                if (token == JsonToken.START_ARRAY
                        && in.getParsingContext().getNestingDepth() == depth
                        && in.getParsingContext().pathAsPointer().toString().equals(pointer)) {
                    readRecords(in, reader, sink);
                    isFound = true;
                } else if (in.getParsingContext().inRoot()) {
                    if (!isFound) {
                        throw InputErrors.at(
                                line,
                                "the document that ends here has no array at " + InputErrors.quote(pointer),
                                "check the spelling and letter case of --array");
                    }
                    isFound = false;
                }
            }
        } catch (JsonProcessingException invalid) {
            throw syntaxError(in.currentLocation(), invalid.getOriginalMessage().split(" \\(start marker", 2)[0]);
        }
    }

    /** Reads the rest of the array that has just started, or else the whole input. */
    private void readRecords(JsonParser in, BoundedReader reader, Sink sink) throws IOException {
        boolean isNested = in.hasCurrentToken();
        long validChars = in.currentLocation().getCharOffset();
        // The shortest JSON that leaves a parser in the state that it has after those characters.
        String context = isNested ? "[" : "";
        try {
            for (JsonToken token = in.nextToken(); token != null; token = in.nextToken()) {
                line = in.currentTokenLocation().getLineNr();
                reader.startRecord(line);
                if (token == JsonToken.END_ARRAY && isNested) {
                    return;
                } else if (token == JsonToken.END_ARRAY || (token == JsonToken.START_ARRAY && context.isEmpty())) {
                    context = token == JsonToken.START_ARRAY ? "[" : "";
                } else {
                    String json = copyValue(in);
                    if (!options.skippedRecords.contains(++position)) {
                        sink.accept(line, toLine(json));
                    }
                    context = context.isEmpty() ? "" : "[{}";
                }
                validChars = in.currentLocation().getCharOffset();
            }
        } catch (JsonProcessingException invalid) {
            JsonLocation error = Objects.requireNonNullElse(invalid.getLocation(), in.currentLocation());
            long length = Math.min(Math.max(0, error.getCharOffset() - validChars), BoundedReader.MAX_RECORD_CHARS);
            String rest = text.substring(validChars, (int) length + CHARS_AFTER_ERROR);
            throw syntaxError(
                    error,
                    context.isEmpty() && rest.stripLeading().startsWith(",")
                            ? "records outside an array have no comma between them; remove the comma"
                            : POSITION.matcher(JsonSyntax.explain(context + rest))
                                    .replaceFirst(""));
        }
    }

    private static CommandFailure syntaxError(JsonLocation error, String cause) {
        return InputErrors.at(
                error.getLineNr(),
                "invalid JSON near column " + error.getColumnNr() + ": " + cause,
                "correct it and run the same command again");
    }

    private static String copyValue(JsonParser in) throws IOException {
        StringWriter json = new StringWriter();
        try (JsonGenerator out = FACTORY.createGenerator(json)) {
            int depth = 0;
            do {
                JsonToken token = depth == 0 ? in.currentToken() : in.nextToken();
                depth += token.isStructStart() ? 1 : token.isStructEnd() ? -1 : 0;
                if (token.isNumeric()) {
                    out.writeNumber(in.getText());
                } else {
                    out.copyCurrentEvent(in);
                }
            } while (depth > 0);
        }
        return json.toString();
    }

    private ImportLine toLine(String source) {
        if (!source.startsWith("{")) {
            throw failure(
                    "a record must be a JSON object, but this one is " + InputErrors.quote(JsonText.unquote(source)),
                    "write each record as {\""
                            + keys.fields().stream().findFirst().orElse("FIELD") + "\":…}");
        }
        String json = unwrap(source);
        lastRecord = json;
        Map<String, String> fields = new LinkedHashMap<>();
        JsonText.forEach(json, (name, value) -> {
            if (fields.put(name, value) != null) {
                throw failure("the field " + InputErrors.quote(name) + " appears twice", "remove one of them");
            }
        });
        List<String> names = keys.fields().stream()
                .map(field -> keyPart(field, fields, json))
                .toList();
        // UTF-8 cannot encode half of a surrogate pair, so it remains an escape.
        String encodable = UNPAIRED_SURROGATE
                .matcher(json)
                .replaceAll(half ->
                        "\\\\u" + HexFormat.of().toHexDigits(half.group().charAt(0)));
        return keys.toLine(++accepted, names, encodable, this::failure);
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
        Wrappers wrappers = isFirstPass && !warnedOfWrappers ? Wrappers.detect(json) : null;
        if (wrappers != null) {
            warnedOfWrappers = true;
            console.warn("line " + line + ": the record has type wrappers; to remove them, pass --unwrap " + wrappers);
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
