package io.gramme.cli.importer;

import io.gramme.cli.command.CommandFailure;
import io.gramme.cli.command.ExitCodes;
import io.gramme.cli.output.Console;
import java.io.IOException;
import java.nio.charset.Charset;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** The options that determine how an input is parsed. */
final class FormatOptions {
    @Option(
            names = "--key-field",
            paramLabel = "FIELD",
            description = "Stores each record of a CSV, TSV or JSON file under the value of this field.")
    @Nullable
    String keyField;

    @Option(
            names = "--sort-field",
            paramLabel = "FIELD",
            description = "Stores the records as items of collections, with this field as the sort key.")
    @Nullable
    String sortField;

    @Option(
            names = "--encoding",
            paramLabel = "NAME",
            description = "The file's encoding, such as windows-1250 or Shift_JIS (default: detected).")
    @Nullable
    String encoding;

    @Mixin
    TableOptions table = new TableOptions();

    boolean hasRecords() {
        return keyField != null;
    }

    void validate(@Nullable String bucket, ImportLine.Conversion conversion) {
        table.validate();
        charset();
        String recordOption = sortField == null ? table.anyOption() : "--sort-field";
        reject(keyField == null && recordOption != null, recordOption + " needs --key-field");
        reject(keyField != null && bucket == null, "--key-field needs --bucket");
        reject("".equals(bucket), "--bucket is empty");
        reject(keyField != null && keyField.isBlank(), "--key-field is empty");
        reject(
                keyField != null && conversion == ImportLine.Conversion.TO_PLAIN,
                "--plain has no effect with --key-field, which stores plain keys unless --strong is given");
        reject(
                sortField != null && conversion == ImportLine.Conversion.TO_STRONG,
                "--sort-field does not apply to strong keys");
    }

    private static void reject(boolean invalid, String message) {
        if (invalid) {
            throw CommandFailure.usage(message);
        }
    }

    private @Nullable Charset charset() {
        try {
            return encoding == null ? null : Charset.forName(encoding);
        } catch (IllegalArgumentException unknown) {
            throw CommandFailure.usage(
                    encoding + " is not a known encoding; use a name such as UTF-8, windows-1250 or Shift_JIS");
        }
    }

    /** Detects the input's format, by its extension or else its first character. */
    ImportFormat open(ImportInput input, @Nullable String bucket, ImportLine.Conversion conversion, Console console)
            throws IOException {
        ImportText text = ImportText.detect(input, charset());
        if (keyField == null) {
            ExportFormat.requireObjects(text);
            return new ExportFormat(text.validated(false, console), bucket, conversion, console);
        }
        String head = text.head().stripLeading();
        if (head.isEmpty()) {
            throw new CommandFailure(ExitCodes.ERROR, "the input is empty");
        }
        boolean isJson = input.hasExtension("json", "jsonl", "ndjson")
                || ("[{".indexOf(head.charAt(0)) >= 0 && table.separator == null && !input.hasExtension("csv", "tsv"));
        reject(isJson && table.anyOption() != null, table.anyOption() + " applies to CSV and TSV, not to JSON");
        RecordKeys keys = new RecordKeys(
                Objects.requireNonNull(bucket), keyField, sortField, conversion == ImportLine.Conversion.TO_STRONG);
        ImportText valid = text.validated(encoding == null, console);
        return isJson ? new JsonFormat(valid, keys) : TableFormat.analyze(valid, keys, table, console);
    }

    /** Identifies the options in a checkpoint. */
    String fingerprint() {
        return keyField + "\n" + sortField + "\n" + encoding + "\n" + table.fingerprint();
    }
}
