package io.gramme.cli.data;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.fasterxml.jackson.databind.util.RawValue;
import io.gramme.cli.api.CliContext;
import io.gramme.cli.api.CliResponse;
import io.gramme.cli.api.KeyName;
import io.gramme.cli.command.CommandFailure;
import io.gramme.cli.command.ExitCodes;
import io.gramme.cli.command.ShellQuoting;
import io.gramme.common.text.FileErrors;
import io.gramme.common.text.TextDecoding;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Changes fields, sets and counters of a document in a merge bucket. */
@Command(
        name = "patch",
        description = {
            "Changes fields, sets and counters of a JSON document, and prints the result.",
            "The bucket needs siblings=merge. The patch creates the document if necessary, and is applied atomically, in"
                    + " this order: --merge; --unset, --replace and --set, outer fields first; --remove; --add; --inc."
                    + " All but --merge may be repeated.",
            "A PATH is a JSON Pointer, such as /stats/views, or empty for the whole document. It leads only through"
                    + " objects. In a name, write ~1 for / and ~0 for ~."
                    + " A name that contains = or ends in : needs a PATCH in JSON.",
            "Example: gramme patch posts/42 --set /title=Hi --add /tags=java --inc /views=1"
        })
public final class PatchCommand implements Runnable {
    private static final List<String> OPERATIONS =
            List.of("merge", "unset", "replace", "set", "remove", "add", "inc", "renew");
    private static final String STDIN = "-";

    private final CliContext cli;

    @Parameters(
            index = "1",
            arity = "0..1",
            paramLabel = "PATCH",
            description = "All operations as JSON, instead of options, such as"
                    + " {\"add\":{\"/tags\":[\"java\"]},\"inc\":{\"/views\":1}}; - reads stdin.")
    @Nullable
    String operations;

    @Option(
            names = {"-f", "--file"},
            paramLabel = "FILE",
            description = "Reads the PATCH from a file.")
    @Nullable
    Path file;

    @Option(
            names = "--merge",
            paramLabel = "JSON",
            description =
                    "Sets fields with a JSON Merge Patch (RFC 7396), in which null removes a field; - reads stdin.")
    @Nullable
    String merge;

    @Option(names = "--merge-file", paramLabel = "FILE", description = "Reads the JSON of --merge from a file.")
    @Nullable
    Path mergeFile;

    @Option(
            names = "--set",
            paramLabel = "PATH=TEXT",
            description = "Sets a field to a string. For another value, write PATH:=JSON; an object is merged into the"
                    + " field.")
    List<String> assignments = new ArrayList<>();

    @Option(
            names = "--replace",
            paramLabel = "PATH:=JSON",
            description = "Replaces a field with exactly this value, also if it is an object or null.")
    List<String> replacements = new ArrayList<>();

    @Option(names = "--unset", paramLabel = "PATH", description = "Removes a field, if it is there.")
    List<String> unsetPaths = new ArrayList<>();

    @Option(
            names = "--add",
            paramLabel = "PATH=TEXT",
            description = "Adds a string to a set. For a number, boolean or null, write PATH:=JSON, as in /ids:=7.")
    List<String> additions = new ArrayList<>();

    @Option(
            names = "--remove",
            paramLabel = "PATH=TEXT",
            description = "Removes a string from a set, or with PATH:=JSON any other element.")
    List<String> removals = new ArrayList<>();

    @Option(names = "--inc", paramLabel = "PATH=N", description = "Adds a number, which may be negative, to a counter.")
    List<String> increments = new ArrayList<>();

    @Option(
            names = "--context",
            paramLabel = "CONTEXT",
            description = "Encoded context from an earlier read (see get -v). The patch removes and replaces only what"
                    + " that read returned.")
    @Nullable
    String context;

    @Mixin
    KeyArgument key = new KeyArgument();

    @Mixin
    PatchWrite patchWrite = new PatchWrite();

    public PatchCommand(CliContext cli) {
        this.cli = cli;
    }

    @Override
    public void run() {
        KeyName name = key.parse();
        String patch = operations == null && file == null ? fromOptions() : fromJson();
        PatchWrite.Result result = patchWrite.send(cli, name, patch, context);
        CliResponse response = result.response();
        String value = new String(response.body(), StandardCharsets.UTF_8);
        ObjectNode document = WriteOptions.document(response);
        if (!value.isEmpty()) {
            document.putRawValue("value", new RawValue(value));
        }
        cli.console().document(document, () -> value.isEmpty() ? "" : value + "\n");
        if (value.isEmpty() && result.tokenMayRead()) {
            cli.console().note("patched " + name + ": nothing remains of the document");
        }
        removals.forEach(argument -> warnOfOtherType(argument, response));
    }

    /** Removing the string "7" leaves the number 7, which the user may well have meant. */
    private void warnOfOtherType(String removal, CliResponse response) {
        String[] parts = removal.split("=", 2);
        if (parts[0].endsWith(":")) {
            return;
        }
        for (JsonNode element : response.json().at(parts[0])) {
            if (element.isValueNode()
                    && !element.isTextual()
                    && element.toString().equals(parts[1])) {
                cli.console()
                        .warn("the set still contains " + element + ", which is not a string; remove it with"
                                + ShellQuoting.formatOption("--remove", parts[0] + ":=" + element));
                return;
            }
        }
    }

    private String fromOptions() {
        if (merge != null && mergeFile != null) {
            throw CommandFailure.usage("pass only one of --merge and --merge-file");
        }
        PatchBuilder patch = new PatchBuilder().renew(patchWrite.renew);
        unsetPaths.forEach(patch::unset);
        replacements.forEach(argument -> patch.addFieldOperation("replace", argument));
        assignments.forEach(argument -> patch.addFieldOperation("set", argument));
        removals.forEach(argument -> patch.addSetOperation("remove", argument));
        additions.forEach(argument -> patch.addSetOperation("add", argument));
        increments.forEach(patch::inc);
        if (merge != null || mergeFile != null) {
            Input input = Input.of("--merge", merge, mergeFile);
            patch.merge(input.source(), input.text());
        }
        if (patch.isEmpty()) {
            throw CommandFailure.usage(
                    "there is nothing to change; give an option such as --set, --add or --inc, or a PATCH",
                    "gramme patch --help");
        }
        return patch.toJson();
    }

    private String fromJson() {
        boolean hasOptions = merge != null
                || mergeFile != null
                || patchWrite.renew
                || !Stream.of(assignments, replacements, unsetPaths, additions, removals, increments)
                        .allMatch(List::isEmpty);
        if (hasOptions || (operations != null && file != null)) {
            throw CommandFailure.usage(
                    "give only one of PATCH, --file, and the options for operations, such as --set and --add",
                    hasOptions ? "repeat an option for several values, as in --add /tags=a --add /tags=b" : null);
        }
        Input input = Input.of("PATCH", operations, file);
        JsonNode parsed = PatchBuilder.parse(input.source(), input.text());
        parsed.fieldNames().forEachRemaining(member -> {
            if (!OPERATIONS.contains(member)) {
                throw CommandFailure.usage(
                        input.source() + " has the unknown operation '" + member + "'; the operations are "
                                + String.join(", ", OPERATIONS),
                        "to set fields, pass this JSON with " + (file == null ? "--merge" : "--merge-file"));
            }
        });
        return PatchBuilder.requireUnicode(input.text());
    }

    /**
     * JSON from an argument, a file or stdin.
     *
     * @param source names its origin in error messages
     */
    private record Input(String source, String text) {
        static Input of(String argumentName, @Nullable String argument, @Nullable Path file) {
            if (argument != null && !argument.equals(STDIN)) {
                return new Input(argumentName, argument);
            }
            Path inputFile = file == null || file.toString().equals(STDIN) ? null : file;
            String source = inputFile == null ? "stdin" : inputFile.toString();
            try {
                return new Input(
                        source,
                        TextDecoding.decode(
                                inputFile == null ? System.in.readAllBytes() : Files.readAllBytes(inputFile)));
            } catch (IOException unreadable) {
                throw new CommandFailure(
                        ExitCodes.ERROR, "cannot read the patch: " + FileErrors.describe(source, unreadable));
            }
        }
    }
}
