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
    private final CliContext tool;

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
    int outstanding = 64;

    @Option(
            names = "--w",
            paramLabel = "N",
            description = "Number of durable replicas to wait for. Strong keys always use a majority.")
    @Nullable
    Integer w;

    public ImportCommand(CliContext tool) {
        this.tool = tool;
    }

    @Override
    public Integer call() throws IOException {
        rejectBoth(strong && plain, "--strong and --plain");
        rejectBoth(strong && w != null, "--strong and --w");
        rejectBoth(replace && skipExisting, "--replace and --skip-existing");
        boolean piped = file.toString().equals("-");
        if (!piped && !Files.exists(file)) {
            throw new NoSuchFileException(file.toString());
        }
        if (!piped && Files.isDirectory(file)) {
            throw new CommandFailure(ExitCodes.ERROR, file + " is a directory");
        }
        JsonNode ring = tool.http()
                .send(tool.bases(), CliRequest.get("/v1/ring"))
                .orFail()
                .json();
        if (piped) {
            return imported(System.in, 0, null, ring);
        }
        // A named pipe can be read only once, so it cannot be resumed.
        ResumeCheckpoint progress = Files.isRegularFile(file) ? progress(ring) : null;
        try (InputStream in = Files.newInputStream(file)) {
            return imported(in, progress == null ? 0 : Files.size(file), progress, ring);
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
    private ResumeCheckpoint progress(JsonNode ring) throws IOException {
        return new ResumeCheckpoint(
                tool.console(),
                "import" + (strong ? "-strong" : "") + (plain ? "-plain" : ""),
                ResumeCheckpoint.content(file),
                ring.path("cluster").asText(),
                String.valueOf(bucket),
                Boolean.toString(skipExisting));
    }

    private int imported(InputStream in, long total, @Nullable ResumeCheckpoint progress, JsonNode ring)
            throws IOException {
        Properties saved = progress == null ? null : progress.load();
        Properties resumed = saved == null ? new Properties() : saved;
        String name = resumed.getProperty("run", UUID.randomUUID().toString());
        long from = Long.parseLong(resumed.getProperty("bytes", "0"));
        long before = Long.parseLong(resumed.getProperty("lines", "0"));
        if (before > 0) {
            tool.console().note("resuming after line " + before);
        }
        ImportRun.Settings settings =
                new ImportRun.Settings(name, bucket, conversion(), skipExisting, replace, Math.max(1, outstanding), w);
        GrammeClient.Builder builder = Sdk.builder(tool).maxInFlightPerNode(settings.outstanding());
        try (GrammeClient client = builder.build();
                LineInput lines = new LineInput(in, from, before);
                ProgressBar bar = new ProgressBar(tool.console(), "import", "bytes")) {
            ImportWrites writes = new ImportWrites(client, tool, settings, ring);
            long done = new ImportRun(writes, settings, tool.console())
                    .run(lines, total, bar, (bytes, number) -> saveCheckpoint(progress, name, bytes, number));
            if (progress != null) {
                progress.end();
            }
            printSummary(writes, done);
            return ExitCodes.OK;
        }
    }

    private static void saveCheckpoint(@Nullable ResumeCheckpoint progress, String run, long bytes, long lines) {
        if (progress != null && lines > 0) {
            Properties now = new Properties();
            now.setProperty("run", run);
            now.setProperty("bytes", Long.toString(bytes));
            now.setProperty("lines", Long.toString(lines));
            progress.save(now);
        }
    }

    private void printSummary(ImportWrites writes, long lines) {
        ObjectNode document = Json.object()
                .put("lines", lines)
                .put("written", writes.written.get())
                .put("skipped", writes.skipped.get());
        String text = writes.written.get() + " values written, " + writes.skipped.get() + " skipped, from " + lines
                + " lines\n";
        tool.console().document(document, () -> text);
        if (writes.expired.get() > 0) {
            tool.console().note(writes.expired.get() + " of them had expired");
        }
    }
}
