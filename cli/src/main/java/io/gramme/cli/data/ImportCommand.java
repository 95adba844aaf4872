package io.gramme.cli.data;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.gramme.cli.api.CliContext;
import io.gramme.cli.api.NodeHttp.CliRequest;
import io.gramme.cli.api.Sdk;
import io.gramme.cli.command.CommandFailure;
import io.gramme.cli.command.ExitCodes;
import io.gramme.cli.output.Json;
import io.gramme.cli.output.ProgressBar;
import io.gramme.client.GrammeClient;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.Properties;
import java.util.UUID;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Imports the keys of an export file. */
@Command(
        name = "import",
        description = {
            "Imports keys and items from an NDJSON file in the format of gramme export, preserving siblings.",
            "Existing values are kept as siblings, unless --skip-existing is given. Duplicate values" + " are skipped.",
            "A strong key or a document that has a different value stops the import, unless --skip-existing or"
                    + " --replace is given.",
            "To resume an import, run the same command again."
        })
public final class ImportCommand implements Callable<Integer> {
    private final CliContext cli;

    @Parameters(index = "0", paramLabel = "FILE", description = "The file; - reads stdin.")
    Path file = Path.of("");

    @Option(
            names = "--bucket",
            paramLabel = "BUCKET",
            description = "Target bucket (default: the bucket named in each line).")
    @Nullable
    String bucket;

    @Option(names = "--skip-existing", description = "Skips keys that already have a value (best effort).")
    boolean skipExisting;

    @Option(names = "--replace", description = "Overwrites strong keys and documents that have a different value.")
    boolean replace;

    @Option(names = "--strong", description = "Stores all lines as strong keys. Items and siblings are errors.")
    boolean strong;

    @Option(names = "--plain", description = "Stores the lines of strong keys as plain keys.")
    boolean plain;

    @Option(
            names = "--outstanding",
            paramLabel = "N",
            description = "Maximum number of writes in flight (default: 64).")
    int maxInFlight = 64;

    @Option(
            names = "--w",
            paramLabel = "N",
            description = "Number of durable replicas to wait for. Strong keys always use a majority.")
    @Nullable
    Integer w;

    public ImportCommand(CliContext cli) {
        this.cli = cli;
    }

    @Override
    public Integer call() throws IOException {
        rejectBoth(strong && plain, "--strong and --plain");
        rejectBoth(strong && w != null, "--strong and --w");
        rejectBoth(replace && skipExisting, "--replace and --skip-existing");
        boolean fromStdin = file.toString().equals("-");
        if (!fromStdin && !Files.exists(file)) {
            throw new NoSuchFileException(file.toString());
        }
        if (!fromStdin && Files.isDirectory(file)) {
            throw new CommandFailure(ExitCodes.ERROR, file + " is a directory");
        }
        JsonNode ring = cli.http()
                .send(cli.baseUris(), CliRequest.get("/v1/ring"))
                .orFail()
                .json();
        if (fromStdin) {
            return runImport(System.in, 0, null, ring);
        }
        // A named pipe can be read only once, so it cannot be resumed.
        ResumeCheckpoint checkpoint = Files.isRegularFile(file) ? checkpointFor(ring) : null;
        try (InputStream in = Files.newInputStream(file)) {
            return runImport(in, checkpoint == null ? 0 : Files.size(file), checkpoint, ring);
        }
    }

    private static void rejectBoth(boolean bothSet, String options) {
        if (bothSet) {
            throw new CommandFailure(ExitCodes.USAGE, options + " contradict each other; pass only one of them");
        }
    }

    private ImportLine.Conversion conversion() {
        return strong
                ? ImportLine.Conversion.TO_STRONG
                : plain ? ImportLine.Conversion.TO_PLAIN : ImportLine.Conversion.NONE;
    }

    /** An import resumes only for the same file content, cluster and options. */
    private ResumeCheckpoint checkpointFor(JsonNode ring) throws IOException {
        return new ResumeCheckpoint(
                cli.console(),
                "import" + (strong ? "-strong" : "") + (plain ? "-plain" : ""),
                ResumeCheckpoint.contentHash(file),
                ring.path("cluster").asText(),
                String.valueOf(bucket),
                Boolean.toString(skipExisting));
    }

    private int runImport(InputStream in, long totalBytes, @Nullable ResumeCheckpoint checkpoint, JsonNode ring)
            throws IOException {
        Properties saved = checkpoint == null ? null : checkpoint.load();
        Properties resumed = saved == null ? new Properties() : saved;
        String runId = resumed.getProperty("run", UUID.randomUUID().toString());
        long startOffset = Long.parseLong(resumed.getProperty("bytes", "0"));
        long completedLines = Long.parseLong(resumed.getProperty("lines", "0"));
        if (completedLines > 0) {
            cli.console().note("resuming after line " + completedLines);
        }
        ImportRun.Settings settings =
                new ImportRun.Settings(runId, bucket, conversion(), skipExisting, replace, Math.max(1, maxInFlight), w);
        GrammeClient.Builder builder = Sdk.builder(cli).maxInFlightPerNode(settings.maxInFlight());
        try (GrammeClient client = builder.build();
                LineInput lines = new LineInput(in, startOffset, completedLines);
                ProgressBar bar = new ProgressBar(cli.console(), "import", "bytes")) {
            ImportWrites writes = new ImportWrites(client, cli, settings, ring);
            long lineCount = new ImportRun(writes, settings, cli.console())
                    .run(lines, totalBytes, bar, (bytes, number) -> saveCheckpoint(checkpoint, runId, bytes, number));
            if (checkpoint != null) {
                checkpoint.delete();
            }
            printSummary(writes, lineCount);
            return ExitCodes.OK;
        }
    }

    private static void saveCheckpoint(@Nullable ResumeCheckpoint checkpoint, String runId, long bytes, long lines) {
        if (checkpoint != null && lines > 0) {
            Properties properties = new Properties();
            properties.setProperty("run", runId);
            properties.setProperty("bytes", Long.toString(bytes));
            properties.setProperty("lines", Long.toString(lines));
            checkpoint.save(properties);
        }
    }

    private void printSummary(ImportWrites writes, long lines) {
        ObjectNode document = Json.object()
                .put("lines", lines)
                .put("written", writes.written.get())
                .put("skipped", writes.skipped.get());
        String text = writes.written.get() + " values written, " + writes.skipped.get() + " skipped, from " + lines
                + " lines\n";
        cli.console().document(document, () -> text);
        if (writes.expired.get() > 0) {
            cli.console().note(writes.expired.get() + " of them had expired");
        }
    }
}
