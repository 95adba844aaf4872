package io.gramme.cli.diagnostics;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.gramme.cli.api.CliContext;
import io.gramme.cli.command.CommandFailure;
import io.gramme.cli.command.ExitCodes;
import io.gramme.cli.output.Json;
import io.gramme.cli.output.TextTable;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.LocalDateTime;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.Locale;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Collects diagnostics for support requests. */
@Command(name = "debug", description = "Collects diagnostics to attach to a support request.")
public final class DebugCommand {
    private static final DateTimeFormatter FILE_NAME_FORMAT =
            DateTimeFormatter.ofPattern("'gramme-debug-'uuuuMMdd-HHmmss'.zip'", Locale.ROOT);

    private final CliContext cli;

    public DebugCommand(CliContext cli) {
        this.cli = cli;
    }

    public CommandLine commandLine() {
        return new CommandLine(this);
    }

    @Command(
            name = "bundle",
            description = {
                "Writes the diagnostics of all nodes to one archive, without keys, values, tokens or secrets.",
                "Includes settings, recent logs, metrics, ring, health, slow requests, events, audit log"
                        + " and threads."
            })
    int bundle(
            @Parameters(
                            arity = "0..1",
                            paramLabel = "FILE",
                            description =
                                    "The zip file to create (default: gramme-debug-TIME.zip in the current directory).")
                    @Nullable
                    Path outputPath,
            @Option(
                            names = "--dir",
                            paramLabel = "DIR",
                            description =
                                    "Adds the settings and the log in this node's directory (default: those on this machine, if a node does not respond).")
                    @Nullable
                    Path directory)
            throws IOException {
        Path file =
                outputPath == null ? Path.of(FILE_NAME_FORMAT.format(LocalDateTime.now(ZoneOffset.UTC))) : outputPath;
        if (Files.exists(file)) {
            throw CommandFailure.usage(file + " already exists", "choose a different file name");
        }
        DebugBundle bundle = DebugBundle.collect(cli, directory);
        bundle.write(file);
        ObjectNode document = Json.object().put("file", file.toString()).put("bytes", Files.size(file));
        TextTable table = new TextTable("NODE", "FILES", "MISSING");
        for (DebugBundle.Part part : bundle.parts()) {
            document.withArray("nodes")
                    .addObject()
                    .put("node", part.node())
                    .put("files", part.files().size())
                    .put("missing", part.missingFiles());
            table.row(
                    part.node(),
                    Integer.toString(part.files().size()),
                    part.missingFiles().isEmpty() ? "-" : part.missingFiles());
        }
        cli.console().document(document, table::text);
        cli.console()
                .note(file + " written, " + (Files.size(file) + 1023) / 1024
                        + " KiB; its README.txt describes the contents");
        cli.console().suggestNext("review it before you send it: it names nodes, addresses, buckets and token owners");
        return bundle.parts().stream().allMatch(part -> part.files().isEmpty()) ? ExitCodes.UNAVAILABLE : ExitCodes.OK;
    }
}
