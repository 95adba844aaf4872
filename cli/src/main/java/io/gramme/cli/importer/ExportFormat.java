package io.gramme.cli.importer;

import io.gramme.cli.command.CommandFailure;
import io.gramme.cli.command.ExitCodes;
import io.gramme.cli.output.Console;
import java.io.BufferedReader;
import java.io.IOException;
import java.util.HashSet;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** The format of {@code gramme export}: one {@link ImportLine} per line. */
final class ExportFormat implements ImportFormat {
    /** The Base64 of the largest record that a node stores fits. */
    private static final int MAX_LINE_CHARS = 48 << 20;

    private static final int MAX_REPORTED_FIELDS = 100;
    private static final String KEY_FIELD_ADVICE =
            "to store each record of a CSV, TSV or JSON file as a value, pass --bucket BUCKET --key-field FIELD";

    private final ImportText text;
    private final @Nullable String bucket;
    private final ImportLine.Conversion conversion;
    private final Console console;
    private final Set<String> ignoredFields = new HashSet<>();

    /** @param bucket overrides the lines' buckets, unless {@code null} */
    ExportFormat(ImportText text, @Nullable String bucket, ImportLine.Conversion conversion, Console console) {
        this.text = text;
        this.bucket = bucket;
        this.conversion = conversion;
        this.console = console;
    }

    /** Rejects a table or a JSON array by its first character, before its encoding can cause another error. */
    static void requireObjects(ImportText text) throws IOException {
        String head = text.head().stripLeading();
        if (!head.isEmpty() && head.charAt(0) != '{') {
            throw new CommandFailure(
                    ExitCodes.ERROR,
                    "the input is not an export, which has one JSON object per line",
                    KEY_FIELD_ADVICE + ", and --columns NAME,NAME,… if a table has no header");
        }
    }

    @Override
    public void read(String label, Sink sink) throws IOException {
        try (BoundedReader bounded = text.reader(
                        label,
                        MAX_LINE_CHARS,
                        "put each key on a line of its own, and remove siblings from a key that is larger");
                BufferedReader in = new BufferedReader(bounded)) {
            long number = 0;
            boolean first = true;
            for (String line = in.readLine(); line != null; line = in.readLine()) {
                number++;
                // Concatenated files have a byte-order mark each.
                String content = line.indexOf(ImportText.BYTE_ORDER_MARK) == 0 ? line.substring(1) : line;
                if (!content.isBlank()) {
                    long lineNumber = number;
                    boolean isFirst = first;
                    sink.accept(number, content.length(), () -> parse(content, lineNumber, isFirst));
                    first = false;
                }
                bounded.startRecord(number + 1);
            }
        }
    }

    private ImportLine parse(String line, long number, boolean first) {
        try {
            return ImportLine.read(line, bucket, this::onIgnoredField).convert(conversion);
        } catch (IllegalArgumentException invalid) {
            throw InputErrors.at(
                    number,
                    String.valueOf(invalid.getMessage()),
                    first ? "correct the line; or, " + KEY_FIELD_ADVICE : "correct it and run the same command again");
        }
    }

    private synchronized void onIgnoredField(String field) {
        if (ignoredFields.size() < MAX_REPORTED_FIELDS && ignoredFields.add(field)) {
            console.warn("ignoring the unknown field " + field
                    + (ignoredFields.size() == 1 ? "; to store whole records, pass --key-field FIELD" : ""));
        }
    }
}
