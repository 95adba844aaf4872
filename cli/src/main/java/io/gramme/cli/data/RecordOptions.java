package io.gramme.cli.data;

import io.gramme.cli.command.CommandFailure;
import io.gramme.cli.command.ShellQuoting;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The options with which a command writes bare records, through a {@link RecordWriter}. */
final class RecordOptions {
    enum Format {
        csv,
        tsv,
        jsonl
    }

    @Option(
            names = "--records",
            paramLabel = "FORMAT",
            description = "Writes only the values, one per sibling, as csv, tsv or jsonl (JSON lines).")
    @Nullable
    Format format;

    @Option(
            names = "--fields",
            paramLabel = "FIELD",
            split = ",",
            description = "The fields of --records: names, JSON Pointers, _key, _sort or _value (default: all).")
    List<String> fields = new ArrayList<>();

    @Option(
            names = "--keep-formulas",
            description = "Omits the apostrophe before text that a spreadsheet would run as a formula.")
    boolean keepFormulas;

    @Option(names = "--bom", description = "Starts a table with the byte order mark that Excel needs to read UTF-8.")
    boolean bom;

    /** Whether the command must write bare records. Fails if the options are incomplete. */
    boolean isRequested() {
        if (format == null && (keepFormulas || !fields.isEmpty())) {
            throw CommandFailure.usage(
                    (keepFormulas ? "--keep-formulas" : "--fields") + " needs --records csv, tsv or jsonl");
        }
        if (bom && (format == null || format == Format.jsonl)) {
            throw CommandFailure.usage("--bom needs --records csv or tsv");
        }
        return format != null;
    }

    /** The options with which a suggested command continues this one. */
    String toCliArguments() {
        return (format == null ? "" : " --records " + format)
                + (fields.isEmpty() ? "" : ShellQuoting.formatOption("--fields", String.join(",", fields)))
                + (keepFormulas ? " --keep-formulas" : "")
                + (bom ? " --bom" : "");
    }
}
