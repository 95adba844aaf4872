package io.gramme.cli.data;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.core.JsonPointer;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.dataformat.csv.CsvFactory;
import com.fasterxml.jackson.dataformat.csv.CsvGenerator;
import com.fasterxml.jackson.dataformat.csv.CsvSchema;
import io.gramme.cli.api.PrintableName;
import io.gramme.cli.command.CommandFailure;
import io.gramme.cli.command.ExitCodes;
import io.gramme.cli.command.Spill;
import io.gramme.cli.output.Console;
import io.gramme.client.transport.StoredJson;
import java.io.BufferedWriter;
import java.io.Closeable;
import java.io.IOException;
import java.io.OutputStream;
import java.io.OutputStreamWriter;
import java.io.Writer;
import java.nio.charset.CharsetEncoder;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.StringJoiner;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Writes stored values as bare records, one per sibling. A table without {@code --fields} has a column for every field
 * of any record, so its records wait in a temporary file until {@link #finish}.
 */
final class RecordWriter implements Closeable {
    private static final String KEY = "_key";
    private static final String SORT = "_sort";
    private static final String VALUE = "_value";
    private static final int MAX_COLUMNS = 16_384;
    private static final Pattern FORMULA = Pattern.compile("[\t\r\n]|[\\h\\v]*[-=+@\uff0d\uff1d\uff0b\uff20]");

    /** A spreadsheet that expects semicolons ignores the quotes after a comma, and so starts cells within a text. */
    private static final Pattern INNER_FORMULA = Pattern.compile("[;\r\n](?=\\h*[-=+@])");

    private final RecordOptions options;
    private final Console console;
    private final Writer out;
    private final @Nullable JsonGenerator table;
    private final CharsetEncoder encoder = UTF_8.newEncoder();
    private final Spill pending = new Spill();
    private final Set<String> recordFields = new LinkedHashSet<>();

    /** Those of {@link #KEY}, {@link #SORT} and {@link #VALUE} without which a table would lose information. */
    private final Set<String> addedFields = new LinkedHashSet<>();

    /** For {@link #KEY} and {@link #SORT}, the fields that have held that name in every record so far. */
    private final Map<String, Set<String>> fieldsWithName = new HashMap<>();

    private final Set<String> unmatchedFields;
    private String firstWithSiblings = "";
    private long keysWithSiblings;
    private long binaryValues;
    private long unencodableCells;
    private long formulas;
    private long rows;

    /** Each part is JSON; a name that the entry lacks is {@code null} in JSON. */
    private record Row(String key, String sort, String value) {}

    /** @param destination is flushed by {@link #finish}, but never closed */
    RecordWriter(RecordOptions options, OutputStream destination, Console console) throws IOException {
        this.options = options;
        this.console = console;
        this.out = new BufferedWriter(new OutputStreamWriter(destination, UTF_8));
        this.unmatchedFields = new LinkedHashSet<>(options.fields);
        if (options.format == RecordOptions.Format.jsonl) {
            table = null;
            return;
        }
        out.write(options.bom ? "\ufeff" : "");
        table = new CsvFactory()
                .enable(CsvGenerator.Feature.ALWAYS_QUOTE_STRINGS)
                .createGenerator(out);
        table.setSchema(
                CsvSchema.emptySchema().withColumnSeparator(options.format == RecordOptions.Format.tsv ? '\t' : ','));
    }

    /** @param entry an entry of a list, range or find, as {@link Pager} returns it */
    void write(JsonNode entry) throws IOException {
        String key = JsonNames.has(entry, "key") ? JsonText.quote(EntryText.formatKey(entry)) : "null";
        String sort = JsonNames.has(entry, "sort") ? JsonText.quote(EntryText.formatSortKey(entry)) : "null";
        if (entry.path("siblings").size() > 1 && keysWithSiblings++ == 0) {
            firstWithSiblings = key.equals("null") ? sort : key;
        }
        for (JsonNode sibling : entry.path("siblings")) {
            Row row = new Row(key, sort, toJson(sibling));
            if (table != null && options.fields.isEmpty()) {
                collectFields(row);
                pending.add(key.getBytes(UTF_8), sort.getBytes(UTF_8), row.value.getBytes(UTF_8));
            } else {
                if (rows == 0) {
                    writeHeader(options.fields);
                }
                writeRow(row, options.fields);
            }
            rows++;
        }
    }

    /** Like an index, this accepts an object whatever its content type. Other text becomes a string. */
    private String toJson(JsonNode sibling) {
        SiblingText decoded = SiblingText.of(sibling).orElse(null);
        if (decoded == null) {
            binaryValues++;
            return JsonText.quote("base64:" + Base64.getEncoder().encodeToString(StoredJson.bytes(sibling)));
        }
        String text = decoded.text();
        return (decoded.isJson() || text.stripLeading().startsWith("{")) && JsonText.isValid(text)
                ? SiblingText.reformatJson(text, false)
                : JsonText.quote(text);
    }

    private void collectFields(Row row) {
        Map<String, String> members = JsonText.members(row.value);
        recordFields.addAll(members.keySet());
        if (recordFields.size() > MAX_COLUMNS) {
            throw new CommandFailure(
                    ExitCodes.ERROR,
                    "the records have more than " + MAX_COLUMNS + " different fields",
                    "choose some with --fields, or pass --records jsonl");
        }
        Map.of(KEY, row.key, SORT, row.sort).forEach((field, name) -> {
            if (name.equals("null")) {
                return;
            }
            Set<String> candidates = fieldsWithName.computeIfAbsent(field, first -> new HashSet<>(members.keySet()));
            candidates.removeIf(candidate -> !name.equals(members.get(candidate))
                    && !JsonText.unquote(name).equals(members.get(candidate)));
            if (candidates.isEmpty()) {
                addedFields.add(field);
            }
        });
        if (!row.value.startsWith("{")) {
            addedFields.add(VALUE);
        }
    }

    /** Writes what is pending, and reports where the output differs from the stored values. */
    void finish() throws IOException {
        if (options.fields.isEmpty()) {
            writePending();
        } else if (rows == 0) {
            writeHeader(options.fields);
        }
        if (table != null) {
            table.flush();
        }
        out.flush();
        if (keysWithSiblings > 0) {
            console.warn(keysWithSiblings + " keys, such as " + PrintableName.escapeControls(firstWithSiblings)
                    + ", have siblings, and each sibling is a record of its own; gramme resolve keeps one");
        }
        if (rows > 0 && !unmatchedFields.isEmpty()) {
            console.warn("no record has the field " + PrintableName.escapeControls(String.join(" or ", unmatchedFields))
                    + "; check the spelling and letter case");
        }
        if (binaryValues > 0) {
            console.warn(binaryValues + " values are not text, and are represented as base64:BASE64");
        }
        if (unencodableCells > 0) {
            console.warn(unencodableCells + " cells have half of a surrogate pair, which became a question mark;"
                    + " --records jsonl keeps it");
        }
        if (formulas > 0) {
            console.warn(formulas + " cells got an apostrophe, so that a spreadsheet does not run them as"
                    + " formulas; --keep-formulas omits it");
        }
    }

    private void writePending() throws IOException {
        List<String> fields = new ArrayList<>(List.of(KEY, SORT, VALUE));
        fields.retainAll(addedFields);
        List<String> header = new ArrayList<>(fields);
        for (String name : recordFields) {
            boolean isReserved = List.of(KEY, SORT, VALUE).contains(name) || name.startsWith("/");
            fields.add(isReserved ? JsonText.pointerTo(name) : name);
            header.add(addedFields.contains(name) ? JsonText.pointerTo(name) : name);
        }
        writeHeader(header);
        pending.forEach(parts -> writeRow(
                new Row(new String(parts[0], UTF_8), new String(parts[1], UTF_8), new String(parts[2], UTF_8)),
                fields));
    }

    private void writeHeader(List<String> names) throws IOException {
        if (table != null && !names.isEmpty()) {
            writeCells(table, names.stream().map(JsonText::quote).toList());
        }
    }

    private void writeRow(Row row, List<String> fields) throws IOException {
        if (fields.isEmpty()) {
            out.append(row.value).append('\n');
            return;
        }
        Map<String, String> members = JsonText.members(row.value);
        List<String> values = new ArrayList<>();
        for (String field : fields) {
            String value = switch (field) {
                case KEY -> row.key;
                case SORT -> row.sort;
                case VALUE -> options.fields.isEmpty() && row.value.startsWith("{") ? null : row.value;
                default -> field.startsWith("/") ? select(row.value, JsonPointer.compile(field)) : members.get(field);
            };
            if (value != null) {
                unmatchedFields.remove(field);
            }
            values.add(value == null ? "null" : value);
        }
        if (table != null) {
            writeCells(table, values);
            return;
        }
        StringJoiner object = new StringJoiner(",", "{", "}\n");
        for (int i = 0; i < fields.size(); i++) {
            object.add(JsonText.quote(fields.get(i)) + ":" + values.get(i));
        }
        out.write(object.toString());
    }

    /** Text, arrays and objects are in quotes, numbers and booleans are not, and null is an empty cell. */
    private void writeCells(JsonGenerator cells, List<String> values) throws IOException {
        cells.writeStartArray();
        for (String json : values) {
            if ("\"[{".indexOf(json.charAt(0)) < 0) {
                cells.writeRawValue(json.equals("null") ? "" : json);
                continue;
            }
            String text = JsonText.unquote(json);
            unencodableCells += encoder.canEncode(text) ? 0 : 1;
            String cell = options.keepFormulas ? text : protect(text);
            formulas += cell.equals(text) ? 0 : 1;
            cells.writeString(cell);
        }
        cells.writeEndArray();
    }

    private String protect(String text) {
        String start = FORMULA.matcher(text).lookingAt() && !JsonText.isNumber(text) ? "'" : "";
        return start
                + (options.format == RecordOptions.Format.csv
                        ? INNER_FORMULA.matcher(text).replaceAll("$0'")
                        : text);
    }

    /** As in an index, a name applies to each element of an array. The matches form an array. */
    private static @Nullable String select(String json, JsonPointer pointer) {
        if (pointer.matches()) {
            return json;
        } else if (!json.startsWith("[") || pointer.getMatchingIndex() >= 0) {
            String member = JsonText.at(json, JsonText.pointerTo(pointer.getMatchingProperty()));
            return member == null ? null : select(member, pointer.tail());
        }
        List<String> matches = new ArrayList<>();
        JsonText.forEach(json, (position, element) -> {
            String match = select(element, pointer);
            if (match != null) {
                matches.add(match);
            }
        });
        return matches.isEmpty() ? null : "[" + String.join(",", matches) + "]";
    }

    @Override
    public void close() throws IOException {
        pending.close();
    }
}
