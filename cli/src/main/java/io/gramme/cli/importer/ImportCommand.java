package io.gramme.cli.importer;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.gramme.cli.api.CliContext;
import io.gramme.cli.api.CliResponse;
import io.gramme.cli.api.ConfirmationPrompt;
import io.gramme.cli.api.KeyName;
import io.gramme.cli.api.NodeHttp.CliRequest;
import io.gramme.cli.api.Sdk;
import io.gramme.cli.command.CommandFailure;
import io.gramme.cli.command.ExitCodes;
import io.gramme.cli.command.ShutdownHook;
import io.gramme.cli.data.BatchNodes;
import io.gramme.cli.data.BulkWriter;
import io.gramme.cli.data.ResumeCheckpoint;
import io.gramme.cli.output.Json;
import io.gramme.client.GrammeClient;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Clock;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Imports an export, or the records of an ordinary file. */
@Command(
        name = "import",
        description = {
            "Imports an export or, with --key-field or --row-numbers, the records of a CSV, TSV, JSON array or JSON"
                    + " lines file. The file may be compressed with gzip.",
            "The file is checked before the first write, and the last line of a key wins.",
            "An lww bucket overwrites existing values. Elsewhere, a record, strong key or document with a different"
                    + " value stops the import, unless --skip-existing or --replace is given; the plain keys of an"
                    + " export become siblings.",
            "To resume an import, run the same command again within a day."
        })
public final class ImportCommand implements Callable<Integer> {
    /** Each write in flight may need a thread. */
    private static final int MAX_IN_FLIGHT = 1_024;

    /** Fewer than in batches, because each may hold a stored value of any size for its comparison. */
    private static final int DEFAULT_SINGLE_REQUESTS = 64;

    private final CliContext cli;

    @Parameters(index = "0", paramLabel = "FILE", description = "The file; - reads stdin.")
    Path file = Path.of("");

    @Option(
            names = "--bucket",
            paramLabel = "BUCKET",
            description = "Target bucket (default: the bucket named in each line of an export).")
    @Nullable
    String bucket;

    @Mixin
    FormatOptions format = new FormatOptions();

    @Option(names = "--dry-run", description = "Checks the file and shows its first records. Contacts no node.")
    boolean dryRun;

    @Option(names = "--skip-existing", description = "Skips keys that already have a value (best effort).")
    boolean skipExisting;

    @Option(
            names = "--replace",
            description = "Overwrites the whole value and expiry of records, strong keys and documents that differ.")
    boolean replace;

    @Option(names = "--strong", description = "Stores all lines as strong keys. Items and siblings are errors.")
    boolean strong;

    @Option(names = "--plain", description = "Stores the lines of strong keys as plain keys.")
    boolean plain;

    @Option(
            names = "--outstanding",
            paramLabel = "N",
            description =
                    "Maximum number of concurrent writes (default: 64, and 256 in batches; at most 1024). Below 16, none are batched.")
    @Nullable
    Integer maxInFlight;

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
        format.validate(bucket, conversion());
        ImportInput.requireExists(file);
        // An unreachable cluster is reported before a pipe is consumed.
        CliResponse ring = dryRun ? null : cli.send(CliRequest.get("/v1/ring")).orFail();
        Clock clusterClock = ring == null ? Clock.systemUTC() : ring.nodeClock();
        try (ImportInput input = ImportInput.open(file, cli.console());
                ImportPlan plan = new ImportPlan(
                        format.open(input, bucket, conversion(), cli.console()), format, cli.console())) {
            if (ring == null) {
                plan.check(record -> {});
                DryRun.show(plan, unit(), cli.console());
            } else {
                runImport(plan, checkpointFor(input, ring.json()), ring.json(), clusterClock);
            }
            return ExitCodes.OK;
        }
    }

    private static void rejectBoth(boolean bothSet, String options) {
        if (bothSet) {
            throw CommandFailure.usage(options + " contradict each other; pass only one of them");
        }
    }

    private ImportLine.Conversion conversion() {
        return strong
                ? ImportLine.Conversion.TO_STRONG
                : plain ? ImportLine.Conversion.TO_PLAIN : ImportLine.Conversion.NONE;
    }

    private String unit() {
        return format.hasRecords() ? "records" : "lines";
    }

    /** An import resumes only for the same content, cluster and conversion, however it treats existing keys. */
    private ResumeCheckpoint checkpointFor(ImportInput input, JsonNode ring) throws IOException {
        return new ResumeCheckpoint(
                cli.console(),
                "import" + (strong ? "-strong" : "") + (plain ? "-plain" : ""),
                ResumeCheckpoint.contentHash(input.storedBytes("checksum")),
                ring.path("cluster").asText(),
                String.valueOf(bucket),
                format.fingerprint());
    }

    private void runImport(ImportPlan plan, ResumeCheckpoint checkpoint, JsonNode ring, Clock clusterClock)
            throws IOException {
        int inFlight = inFlightOr(DEFAULT_SINGLE_REQUESTS);
        try (GrammeClient client = Sdk.builder(cli).maxInFlightPerNode(inFlight).build()) {
            ImportRequests requests = new ImportRequests(client, cli, ring, inFlight);
            Set<String> lwwBuckets = new TreeSet<>();
            IndexCheck indexes = bucket != null && format.hasRecords() && !strong ? new IndexCheck(cli, bucket) : null;
            plan.check(record -> {
                KeyName name = record.name();
                if (indexes != null) {
                    indexes.observe(record);
                }
                if (!name.strong() && requests.siblingsSetting(name.bucket()).equals(Optional.of(ImportWrites.LWW))) {
                    lwwBuckets.add(name.bucket());
                }
            });
            if (indexes != null) {
                indexes.confirm();
            }
            confirmOverwriting(lwwBuckets);
            ConfirmationPrompt.checkLifetime(cli, plan.ambiguousTtl());
            ImportRun run = new ImportRun(checkpoint, clusterClock.instant(), inFlight, skipExisting, cli.console());
            ImportWrites writes = new ImportWrites(
                    requests,
                    new ImportWrites.Settings(
                            run.resumption, format.hasRecords(), skipExisting, replace, w, plan.recordCount()),
                    cli.console());
            ShutdownHook hook = new ShutdownHook("report-import", () -> reportStop(writes, true));
            try (hook) {
                run.run(
                        plan,
                        writes,
                        new BatchNodes(cli, ring, ImportRequests.DEFAULT_TIMEOUT),
                        inFlightOr(BulkWriter.DEFAULT_WRITES_IN_FLIGHT));
            } catch (CommandFailure failure) {
                if (writes.written.get() > 0) {
                    int code = failure.exitCode();
                    reportStop(writes, code != ExitCodes.CONFLICT && code != ExitCodes.AUTH);
                }
                throw failure;
            }
            printSummary(plan, writes, run);
            run.requireComplete();
        }
    }

    private int inFlightOr(int defaultCount) {
        return maxInFlight == null ? defaultCount : Math.min(Math.max(1, maxInFlight), MAX_IN_FLIGHT);
    }

    private void reportStop(ImportWrites writes, boolean canRepeat) {
        cli.console()
                .warn("before it stopped, the import wrote at least " + writes.written + " values, which remain"
                        + clause(writes.replaced.get(), "values replaced")
                        + (canRepeat ? "; to continue, run the command again" : ""));
    }

    private void confirmOverwriting(Set<String> lwwBuckets) {
        if (lwwBuckets.isEmpty() || skipExisting || replace) {
            return;
        }
        String warning = "the import overwrites existing values in " + String.join(", ", lwwBuckets)
                + " (siblings=lww), even newer ones; --skip-existing keeps them";
        ConfirmationPrompt.getOnTerminal(cli, warning, "import now?", "to import");
    }

    private void printSummary(ImportPlan plan, ImportWrites writes, ImportRun run) {
        long rejected = run.rejectedCount();
        ObjectNode document = Json.object()
                .put("lines", plan.recordCount())
                .put("written", writes.written.get())
                .put("skipped", writes.skipped.get())
                .put("replaced", writes.replaced.get())
                .put("duplicates", plan.duplicateCount())
                .put("rejected", rejected)
                .put("resumed", writes.importedEarlier.get())
                .put("changedCells", plan.changedCells());
        String text = writes.written + " values written, " + writes.skipped + " skipped, from " + plan.recordCount()
                + " " + unit() + clause(writes.importedEarlier.get(), "imported earlier")
                + clause(writes.replaced.get(), "values replaced")
                + clause(plan.duplicateCount(), "duplicates ignored") + clause(rejected, "rejected")
                + plan.changedCellsClause() + "\n";
        cli.console().document(document, () -> text);
        if (writes.expired.get() > 0) {
            cli.console().note(writes.expired + " of them had expired");
        }
        if (writes.partialKeys.get() > 0) {
            cli.console()
                    .warn(writes.partialKeys + " skipped keys may have only some of their line's siblings; without"
                            + " --skip-existing, the import adds the others, even those that clients have resolved");
        }
        if (writes.olderSiblings.get() > 0) {
            cli.console()
                    .warn(writes.olderSiblings + " siblings were skipped, because an lww bucket keeps only the newest");
        }
    }

    private static String clause(long count, String label) {
        return count == 0 ? "" : "; " + count + " " + label;
    }
}
