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
import java.util.List;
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
            if (options.isFlat()) {
                readRecords(in, reader, sink);
            } else {
                readDocuments(in, reader, sink);
            }
        }
        for (long skipped : options.skippedRecords) {
            if (skipped < 1 || skipped > position) {
                throw CommandFailure.usage("--skip-record is " + skipped + ", but there are " + position + " records");
            }
        }
        if (isFirstPass && position == 1 && lastRecord != null && options.isFlat()) {
            lastRecord.soleRecordAdvice().ifPresent(advice -> console.warn("the file is one record; " + advice));
        }
        isFirstPass = false;
    }

    /** Reads the array or object in each document, because a paged API leaves several documents in a file. */
    private void readDocuments(JsonParser in, BoundedReader reader, Sink sink) throws IOException {
        String field = options.array;
        String pointer = field == null ? "" : field.startsWith("/") ? field : JsonText.pointerTo(field);
        long depth = pointer.chars().filter(c -> c == '/').count() + 1;
        String nextPage = null;
        try {
            boolean isFound = false;
            for (JsonToken token = in.nextToken(); token != null; token = in.nextToken()) {
                startRecord(in, reader);
                nextPage = nextPageField(in, nextPage);
                if (token == (options.members == null ? JsonToken.START_ARRAY : JsonToken.START_OBJECT)
                        && in.getParsingContext().getNestingDepth() == depth
                        && in.getParsingContext().pathAsPointer().toString().equals(pointer)) {
                    if (options.members == null) {
                        readRecords(in, reader, sink);
                    } else {
                        readMembers(in, reader, sink, options.members);
                    }
                    isFound = true;
                }
                if (in.getParsingContext().inRoot()) {
                    if (!isFound) {
                        throw InputErrors.at(
                                line,
                                "the document that ends here has no " + (options.members == null ? "array" : "object")
                                        + " at " + InputErrors.quote(pointer),
                                "check the spelling and letter case of --array; an object of records needs --members");
                    }
                    isFound = false;
                }
            }
        } catch (JsonProcessingException invalid) {
            throw syntaxError(in.currentLocation(), invalid.getOriginalMessage().split(" \\(start marker", 2)[0]);
        }
        if (nextPage != null) {
            String remedy = "append the other pages; to import only these items, extract them with jq -c '.Items[]'";
            throw InputErrors.at(line, "the scan is incomplete, because its last page has " + nextPage, remedy);
        }
    }

    /** The field with which the current document refers to a further page of a DynamoDB scan, if it has one so far. */
    private @Nullable String nextPageField(JsonParser in, @Nullable String earlier) throws IOException {
        int depth = in.getParsingContext().getNestingDepth();
        String name = in.currentName();
        if (in.hasToken(JsonToken.START_OBJECT)) {
            return depth == 1 ? null : depth == 2 && "LastEvaluatedKey".equals(name) ? name : earlier;
        }
        boolean isToken = in.hasToken(JsonToken.VALUE_STRING) && depth == 1 && "NextToken".equals(name);
        return isToken && options.wrappers == Wrappers.dynamodb ? name : earlier;
    }

    /** Adds each member's name to its record, unless the field holds that name already. */
    private void readMembers(JsonParser in, BoundedReader reader, Sink sink, String field) throws IOException {
        for (String name = in.nextFieldName(); name != null; name = in.nextFieldName()) {
            in.nextToken();
            startRecord(in, reader);
            String json = toObject(JsonText.compact(skipValue(in)));
            String own = JsonText.members(json).get(field);
            if (own != null && !JsonText.unquote(own).equals(name) && !options.skippedRecords.contains(position + 1)) {
                String other = NestedRecords.nameField(keys, List.of(json));
                throw InputErrors.at(
                        line,
                        "the member " + InputErrors.quote(name) + " already has the field " + InputErrors.quote(field)
                                + ", with another value",
                        "pass --members " + other + " to store the member's name there");
            }
            String start = "{" + JsonText.quote(field) + ":" + JsonText.quote(name) + (json.equals("{}") ? "" : ",");
            accept(own != null ? json : start + json.substring(1), sink);
        }
    }

    private static String toObject(String json) {
        return json.startsWith("{") ? json : "{\"value\":" + json + "}";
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
                    accept(isNested && keys.fields().isEmpty() ? toObject(skipValue(in)) : skipValue(in), sink);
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
        if (options.skippedRecords.contains(++position)) {
            return;
        }
        lastRecord = new JsonRecord(json, line, position, ++accepted, keys, options);
        Wrappers wrappers = isFirstPass && !warnedOfWrappers && options.wrappers == null ? Wrappers.detect(json) : null;
        if (wrappers != null) {
            warnedOfWrappers = true;
            console.warn("line " + line + ": the record has type wrappers; to remove them, pass --unwrap " + wrappers);
        }
        sink.accept(line, json.length(), lastRecord::toLine);
    }
}
