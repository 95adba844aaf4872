package io.gramme.cli.importer;

import io.gramme.cli.command.CommandFailure;
import io.gramme.cli.command.ExitCodes;
import io.gramme.cli.output.Console;
import java.io.IOException;
import java.nio.charset.Charset;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** The options that determine how an input is parsed. */
final class FormatOptions {
    @Option(
            names = "--key-field",
            paramLabel = "FIELD",
            description = "Stores each record of a CSV, TSV or JSON file under the value of this field or JSON Pointer."
                    + " Repeat it to join several.")
    List<String> keyFields = new ArrayList<>();

    @Option(
            names = "--key-separator",
            paramLabel = "CHAR",
            description = "Joins several key fields (default: a colon).")
    @Nullable
    Character keySeparator;

    @Option(names = "--row-numbers", description = "Stores each record under its number, from 1, instead of a field.")
    boolean rowNumbers;

    @Option(
            names = "--sort-field",
            paramLabel = "FIELD",
            description = "Stores the records as items of collections, with this field as the sort key.")
    @Nullable
    String sortField;

    @Option(
            names = "--encoding",
            paramLabel = "NAME",
            description =
                    "The file's encoding, such as Shift_JIS, or mixed for UTF-8 with stray bytes (default: detected).")
    @Nullable
    String encoding;

    @Mixin
    TableOptions table = new TableOptions();

    @Mixin
    JsonOptions json = new JsonOptions();

    @Spec
    CommandSpec spec = CommandSpec.create();

    boolean hasRecords() {
        return rowNumbers || !keyFields.isEmpty();
    }

    private static Stream<OptionSpec> given(CommandSpec options) {
        return options.options().stream()
                .filter(option -> !option.originalStringValues().isEmpty());
    }

    private void rejectOptionsOf(String mixin, String reason) {
        given(Objects.requireNonNull(spec.mixins().get(mixin)))
                .forEach(option -> reject(true, option.longestName() + reason));
    }

    void validate(@Nullable String bucket, ImportLine.Conversion conversion) {
        table.validate();
        charset();
        if (!hasRecords()) {
            String reason = " needs --key-field or --row-numbers";
            reject(sortField != null, "--sort-field" + reason);
            rejectOptionsOf("table", reason);
            rejectOptionsOf("json", reason);
        }
        String keyOption = rowNumbers ? "--row-numbers" : "--key-field";
        reject(rowNumbers && !keyFields.isEmpty(), "--row-numbers replaces --key-field; pass only one of them");
        reject(keySeparator != null && keyFields.size() < 2, "--key-separator needs --key-field at least twice");
        reject(hasRecords() && bucket == null, keyOption + " needs --bucket");
        reject(json.members != null && json.wrappers == Wrappers.dynamodb, "--members does not apply to dynamodb");
        reject("".equals(bucket), "--bucket is empty");
        reject(keyFields.stream().anyMatch(String::isBlank), "--key-field is empty");
        reject(
                hasRecords() && conversion == ImportLine.Conversion.TO_PLAIN,
                "--plain has no effect with " + keyOption + ", which stores plain keys unless --strong is given");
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
            return encoding == null ? null : Charset.forName(encoding.equalsIgnoreCase("mixed") ? "UTF-8" : encoding);
        } catch (IllegalArgumentException unknown) {
            throw CommandFailure.usage(
                    encoding + " is not a known encoding; use a name such as UTF-8, windows-1250 or Shift_JIS");
        }
    }

    /** Detects the input's format, by its extension or else its first character. */
    ImportFormat open(ImportInput input, @Nullable String bucket, ImportLine.Conversion conversion, Console console)
            throws IOException {
        ImportText text = ImportText.detect(input, charset(), "mixed".equalsIgnoreCase(encoding));
        String head = text.head().stripLeading();
        if (head.startsWith("$ion_1_0")) {
            throw InputErrors.at(1, "the input is in Amazon Ion", "export the table in the format DynamoDB JSON");
        }
        if (!hasRecords()) {
            ExportFormat.requireObjects(text);
            return new ExportFormat(text.validated(false, console), bucket, conversion, console);
        }
        // An export has a file even for an empty partition or collection.
        if (head.isEmpty() && json.wrappers == null) {
            throw new CommandFailure(ExitCodes.ERROR, "the input is empty");
        }
        boolean isTable = table.separator != null || !table.columns.isEmpty() || input.hasExtension("csv", "tsv");
        boolean isJson = head.isEmpty()
                || input.hasExtension("json", "jsonl", "ndjson")
                || ("[{".indexOf(head.charAt(0)) >= 0 && !isTable);
        rejectOptionsOf(
                isJson ? "table" : "json", isJson ? " applies to CSV and TSV, not to JSON" : " applies only to JSON");
        RecordKeys keys = new RecordKeys(
                Objects.requireNonNull(bucket),
                keyFields,
                keySeparator == null ? ':' : keySeparator,
                sortField,
                conversion == ImportLine.Conversion.TO_STRONG);
        ImportText valid = text.validated(encoding == null, console);
        return isJson ? new JsonFormat(valid, keys, json, console) : TableFormat.analyze(valid, keys, table, console);
    }

    /** Identifies the options in a checkpoint. */
    String fingerprint() {
        return given(spec)
                .map(option -> option.longestName() + option.originalStringValues())
                .collect(Collectors.joining("\n"));
    }
}
