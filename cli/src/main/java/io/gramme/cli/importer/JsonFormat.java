package io.gramme.cli.importer;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonLocation;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.JsonToken;
import io.gramme.cli.command.CommandFailure;
import io.gramme.cli.data.JsonText;
import io.gramme.cli.output.Console;
import io.gramme.common.text.JsonSyntax;
import java.io.IOException;
import java.io.Reader;
import java.util.Objects;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * JSON objects, in an array or one after another, as in JSON lines. A record is stored without whitespace, and its
 * numbers keep their digits.
 */
final class JsonFormat implements ImportFormat {
    /** Without a table of field names, which would grow with the input. */
    private static final JsonFactory FACTORY = JsonFactory.builder()
            .disable(JsonFactory.Feature.CANONICALIZE_FIELD_NAMES)
            .build();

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
    private @Nullable JsonRecord lastRecord;
    private RetainingReader retained = new RetainingReader(Reader.nullReader());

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
                RetainingReader source = new RetainingReader(reader);
                JsonParser in = FACTORY.createParser(source)) {
            retained = source;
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
                && lastRecord != null
                && options.array == null
                && keys.fields().isEmpty()) {
            lastRecord.arrayAdvice().ifPresent(advice -> console.warn("the file is one record; " + advice));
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
                startRecord(in, reader);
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
                startRecord(in, reader);
                if (token == JsonToken.END_ARRAY && isNested) {
                    return;
                } else if (token == JsonToken.END_ARRAY || (token == JsonToken.START_ARRAY && context.isEmpty())) {
                    context = token == JsonToken.START_ARRAY ? "[" : "";
                } else {
                    String json = skipValue(in);
                    if (!options.skippedRecords.contains(++position)) {
                        accept(json, sink);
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

    private void startRecord(JsonParser in, BoundedReader reader) {
        JsonLocation start = in.currentTokenLocation();
        line = start.getLineNr();
        reader.startRecord(line);
        retained.keepFrom(start.getCharOffset());
    }

    /** Validates the value at the current token, and returns its text. */
    private String skipValue(JsonParser in) throws IOException {
        if (in.currentToken().isStructStart()) {
            return retained.until(in.skipChildren().currentLocation().getCharOffset());
        }
        return in.hasToken(JsonToken.VALUE_STRING) ? JsonText.quote(in.getText()) : in.getText();
    }

    private void accept(String json, Sink sink) throws IOException {
        lastRecord = new JsonRecord(json, line, position, ++accepted, keys, options);
        Wrappers wrappers = isFirstPass && !warnedOfWrappers && options.wrappers == null ? Wrappers.detect(json) : null;
        if (wrappers != null) {
            warnedOfWrappers = true;
            console.warn("line " + line + ": the record has type wrappers; to remove them, pass --unwrap " + wrappers);
        }
        sink.accept(line, json.length(), lastRecord::toLine);
    }
}
