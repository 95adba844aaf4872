package io.gramme.cli.importer;

import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The options that settle how a JSON file is read. */
final class JsonOptions {
    @Option(
            names = "--array",
            paramLabel = "FIELD",
            description = "Reads the records from the array in this field or at this JSON Pointer, such as features.")
    @Nullable
    String array;

    @Option(
            names = "--members",
            paramLabel = "FIELD",
            description = "Reads each member of the document, or of the object at --array, with its name in FIELD.")
    @Nullable
    String members;

    @Option(
            names = "--unwrap",
            paramLabel = "SOURCE",
            description = "Removes the type wrappers of an export of mongodb or dynamodb.")
    @Nullable
    Wrappers wrappers;

    @Option(
            names = "--skip-record",
            paramLabel = "N",
            split = ",",
            description = "Ignores the JSON records at these positions, counted from 1.")
    Set<Long> skippedRecords = new TreeSet<>();

    /** Whether each top-level value, or element of a top-level array, is a record. */
    boolean isFlat() {
        return array == null && members == null;
    }
}
