package io.gramme.cli.importer;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.core.JsonLocation;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.JsonToken;
import io.gramme.cli.command.CommandFailure;
import io.gramme.common.text.JsonSyntax;
import java.io.IOException;
import java.io.StringWriter;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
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
    private static final Pattern POSITION = Pattern.compile("^(line \\d+, )?column \\d+: ");
    private static final int CHARS_AFTER_ERROR = 64;

    private final ImportText text;
    private final RecordKeys keys;

    JsonFormat(ImportText text, RecordKeys keys) {
        this.text = text;
        this.keys = keys;
    }

    /** The first token of a field's value. */
    private record Field(JsonToken token, String text) {}

    @Override
    public void read(String label, Sink sink) throws IOException {
        try (BoundedReader reader = text.reader(label, BoundedReader.MAX_RECORD_CHARS);
                JsonParser in = FACTORY.createParser(reader)) {
            long validChars = 0;
            // The shortest JSON that leaves a parser in the state that it has after those characters.
            String context = "";
            try {
                for (JsonToken token = in.nextToken(); token != null; token = in.nextToken()) {
                    long line = in.currentTokenLocation().getLineNr();
                    reader.startRecord(line);
                    if (token == JsonToken.START_OBJECT) {
                        sink.accept(line, readRecord(in, line));
                        context = context.isEmpty() ? "" : "[{}";
                    } else if (token == JsonToken.END_ARRAY || (token == JsonToken.START_ARRAY && context.isEmpty())) {
                        context = token == JsonToken.START_ARRAY ? "[" : "";
                    } else {
                        throw InputErrors.at(
                                line,
                                "a record must be a JSON object, but this one starts with "
                                        + InputErrors.quote(in.getText()),
                                "write each record as {\"" + keys.keyField() + "\":…}");
                    }
                    validChars = in.currentLocation().getCharOffset();
                }
            } catch (JsonProcessingException invalid) {
                throw syntaxError(
                        Objects.requireNonNullElse(invalid.getLocation(), in.currentLocation()), validChars, context);
            }
        }
    }

    private CommandFailure syntaxError(JsonLocation error, long validChars, String context) throws IOException {
        long length = Math.min(Math.max(0, error.getCharOffset() - validChars), BoundedReader.MAX_RECORD_CHARS);
        String rest = text.substring(validChars, (int) length + CHARS_AFTER_ERROR);
        String cause = context.isEmpty() && rest.stripLeading().startsWith(",")
                ? "records outside an array have no comma between them; remove the comma"
                : POSITION.matcher(JsonSyntax.explain(context + rest)).replaceFirst("");
        return InputErrors.at(
                error.getLineNr(),
                "invalid JSON near column " + error.getColumnNr() + ": " + cause,
                "correct it and run the same command again");
    }

    private ImportLine readRecord(JsonParser in, long line) throws IOException {
        Map<String, Field> fields = new LinkedHashMap<>();
        StringWriter json = new StringWriter();
        try (JsonGenerator out = FACTORY.createGenerator(json)) {
            out.writeStartObject();
            for (int depth = 1; depth > 0; ) {
                JsonToken token = in.nextToken();
                boolean isFieldValue = depth == 1 && token != JsonToken.FIELD_NAME && !token.isStructEnd();
                if (isFieldValue && fields.put(in.currentName(), new Field(token, in.getText())) != null) {
                    throw InputErrors.at(
                            line,
                            "the field " + InputErrors.quote(in.currentName()) + " appears twice",
                            "remove one of them");
                }
                depth += token.isStructStart() ? 1 : token.isStructEnd() ? -1 : 0;
                if (token.isNumeric()) {
                    out.writeNumber(in.getText());
                } else {
                    out.copyCurrentEvent(in);
                }
            }
        }
        List<String> names = new ArrayList<>();
        for (String field : keys.fields()) {
            names.add(keyPart(field, fields, line));
        }
        // UTF-8 cannot encode half of a surrogate pair, so it remains an escape.
        String encodable = UNPAIRED_SURROGATE
                .matcher(json.toString())
                .replaceAll(half ->
                        "\\\\u" + HexFormat.of().toHexDigits(half.group().charAt(0)));
        return keys.toLine(line, names, encodable);
    }

    private static String keyPart(String name, Map<String, Field> fields, long line) {
        List<String> names = List.copyOf(fields.keySet());
        int index = RecordKeys.indexOf(name, names, line);
        if (index < 0) {
            boolean hasArray = fields.values().stream().anyMatch(field -> field.token() == JsonToken.START_ARRAY);
            throw InputErrors.at(
                    line,
                    "the record has no field " + InputErrors.quote(name) + "; its fields are "
                            + InputErrors.quote(names),
                    "name a field that every record has"
                            + (hasArray ? "; if the records are inside a field, extract them: jq .FIELD FILE" : ""));
        }
        Field field = Objects.requireNonNull(fields.get(names.get(index)));
        boolean isText = field.token() == JsonToken.VALUE_STRING;
        if (field.token() == JsonToken.VALUE_NUMBER_INT
                || (isText
                        && !field.text().isEmpty()
                        && !UNPAIRED_SURROGATE.matcher(field.text()).find())) {
            return field.text();
        }
        throw InputErrors.at(
                line,
                "the field " + InputErrors.quote(name) + " is "
                        + (isText ? InputErrors.quote(field.text()) : field.text())
                        + (field.token().isStructStart() ? "…" : "") + ", which cannot be a key",
                "write it as a whole number or a non-empty string");
    }
}
