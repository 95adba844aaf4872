package io.gramme.cli.verify;

import com.fasterxml.jackson.databind.JsonNode;
import io.gramme.cli.api.CliContext;
import io.gramme.cli.api.DocumentSupport;
import io.gramme.cli.api.KeyName;
import io.gramme.cli.api.Sdk;
import io.gramme.cli.api.StrongSupport;
import io.gramme.cli.command.AmountConverters;
import io.gramme.cli.command.CommandFailure;
import io.gramme.cli.command.ExitCodes;
import io.gramme.cli.command.ShutdownHook;
import io.gramme.client.Bucket;
import io.gramme.client.Codec;
import io.gramme.client.GrammeClient;
import io.gramme.client.GrammeException;
import io.gramme.client.InvalidRequestException;
import io.gramme.client.KeyQuery;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.UUID;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** Checks the guarantees of a cluster under the faults that its operator injects. */
@Command(
        name = "verify",
        description = {
            "Runs a workload while you inject faults, then checks the cluster's guarantees.",
            "Checks that no acknowledged write was lost, and that strong keys and locks were linearizable.",
            "Uses an empty bucket and deletes its keys afterwards. Ctrl-C ends the workload early.",
            "Exits with 0 if all checks passed, 11 if one was violated, and 12 if one was inconclusive."
        })
public final class VerifyCommand implements Callable<Integer> {
    private static final int MAX_CLIENTS = 64;
    private static final int MAX_KEYS = 1000;
    private static final int MAX_RATE = 100_000;
    private static final int HEAP_BYTES_PER_OPERATION = 1000;

    private final CliContext cli;

    @Option(
            names = "--duration",
            paramLabel = "TIME",
            converter = AmountConverters.Seconds.class,
            description = "Duration of the workload, such as 30s or 10m (default: 1m).")
    double durationSeconds = 60;

    @Option(names = "--clients", paramLabel = "N", description = "Number of concurrent clients (default: 12).")
    int clients = 12;

    @Option(
            names = "--keys",
            paramLabel = "N",
            description = "Number of keys of each kind. More keys reach more nodes, fewer collide more (default: 4).")
    int keys = 4;

    @Option(
            names = "--rate",
            paramLabel = "N",
            converter = AmountConverters.WholeRate.class,
            description = "Maximum operations per second (default: 200).")
    int rate = 200;

    @Option(
            names = "--wait",
            paramLabel = "TIME",
            converter = AmountConverters.Seconds.class,
            description = "Time that the cluster gets to recover after the workload (default: 2m).")
    double waitSeconds = 120;

    @Option(
            names = "--bucket",
            paramLabel = "BUCKET",
            description = "Empty bucket to use (default: gramme-verify- and a random suffix).")
    @Nullable
    String bucket;

    @Option(
            names = "--history",
            paramLabel = "FILE",
            description = "Writes all operations to this file as JSON lines, or as EDN if its name ends in .edn.")
    @Nullable
    Path historyFile;

    @Option(names = "--keep", description = "Leaves the keys in the bucket, for inspection.")
    boolean keepKeys;

    public VerifyCommand(CliContext cli) {
        this.cli = cli;
    }

    @Override
    public Integer call() throws IOException {
        checkOptions();
        String runId = UUID.randomUUID().toString().substring(0, 8);
        JsonNode ring = cli.fetch("/v1/ring");
        VerifyPlan plan = new VerifyPlan(
                bucket == null ? "gramme-verify-" + runId : bucket,
                runId,
                keys,
                ring.path("rows").path(0).size(),
                ring.path(StrongSupport.ENABLED_FIELD).asBoolean());
        GrammeClient.Builder builder = Sdk.builder(cli);
        if (cli.timeout != null) {
            builder.requestTimeout(cli.timeoutOr(Duration.ZERO));
        }
        try (GrammeClient client = builder.build()) {
            checkBucket(client, plan);
            return runUntilDone(client, plan);
        }
    }

    private void checkOptions() {
        checkRange("--clients", clients, MAX_CLIENTS);
        checkRange("--keys", keys, MAX_KEYS);
        checkRange("--rate", rate, MAX_RATE);
        if (durationSeconds <= 0) {
            throw CommandFailure.usage("--duration must be above 0, such as 30s");
        }
        if (bucket != null && bucket.isEmpty()) {
            throw CommandFailure.usage("--bucket is empty", "name a bucket, or omit the option");
        }
        if (historyFile != null && Files.isRegularFile(historyFile) && !cli.yes) {
            throw new CommandFailure(ExitCodes.ERROR, historyFile + " already exists", "use -y to overwrite it");
        }
        long maxOperations = Runtime.getRuntime().maxMemory() / HEAP_BYTES_PER_OPERATION;
        long plannedOperations = (long) (durationSeconds * rate);
        if (plannedOperations > maxOperations) {
            throw CommandFailure.usage(
                    "--duration times --rate is " + plannedOperations + " operations, but the heap holds only "
                            + maxOperations,
                    "lower one of them, or raise the heap by 1 GB per million operations: GRAMME_TOOL_OPTS=-Xmx2g");
        }
    }

    private static void checkRange(String option, int value, int max) {
        if (value < 1 || value > max) {
            throw CommandFailure.usage(option + " must be 1 to " + max + ", not " + value);
        }
    }

    /** A bucket with a random name needs no check, so a run can start while the cluster is degraded. */
    private void checkBucket(GrammeClient client, VerifyPlan plan) {
        if (bucket == null) {
            return;
        }
        String remedy = "choose another bucket, or omit --bucket";
        JsonNode settings = cli.fetch("/v1/buckets/" + KeyName.percentEncode(bucket));
        if (settings.path("siblings").asText().equals("lww") || settings.hasNonNull("ttl")) {
            String setting = settings.hasNonNull("ttl") ? "a TTL" : "siblings=lww";
            throw new CommandFailure(
                    ExitCodes.CONFLICT, "bucket " + bucket + " has " + setting + ", which discards writes", remedy);
        }
        if (DocumentSupport.siblingsSetting(settings).equals(DocumentSupport.MERGE)) {
            throw new CommandFailure(
                    ExitCodes.CONFLICT, "bucket " + bucket + " has siblings=merge, which keeps no siblings", remedy);
        }
        boolean hasStrongKeys = plan.strongEnabled()
                && client.strongBucket(bucket, Codec.bytes(), Codec.bytes())
                        .allKeys(KeyQuery.all())
                        .findAny()
                        .isPresent();
        if (hasStrongKeys || hasKeysOrItems(client.bucket(bucket, Codec.bytes(), Codec.bytes()))) {
            throw new CommandFailure(ExitCodes.CONFLICT, "bucket " + bucket + " is not empty", remedy);
        }
    }

    private static boolean hasKeysOrItems(Bucket<byte[], byte[]> bucket) {
        try {
            return bucket.allKeysAndItems(KeyQuery.all()).findAny().isPresent();
        } catch (InvalidRequestException itemsUnsupported) {
            return bucket.allKeys(KeyQuery.all()).findAny().isPresent();
        }
    }

    /** After Ctrl-C, the process stays alive until the run has reported its result and deleted its keys. */
    @SuppressWarnings("try")
    private int runUntilDone(GrammeClient client, VerifyPlan plan) throws IOException {
        CompletableFuture<Boolean> done = new CompletableFuture<>();
        VerifyRun run = new VerifyRun(client, plan, cli.console(), historyFile);
        Runnable interrupt = () -> {
            run.stop();
            done.join();
        };
        try (ShutdownHook hook = new ShutdownHook("verify-stop", interrupt)) {
            int exitCode = ExitCodes.OK;
            try {
                exitCode = verify(run, plan);
            } finally {
                cleanUp(run, plan);
                exitCode = closeHistory(run, exitCode);
            }
            return exitCode;
        } finally {
            done.complete(true);
        }
    }

    private int verify(VerifyRun run, VerifyPlan plan) {
        Duration duration = Duration.ofMillis(Math.round(durationSeconds * 1000));
        cli.console()
                .note("running " + clients + " clients for " + CliContext.formatDuration(duration) + " in bucket "
                        + plan.bucket() + "; inject faults now");
        run.runWorkload(duration, clients, rate);
        cli.console().note("reading all keys; end all faults now");
        run.readBack(Duration.ofMillis(Math.round(waitSeconds * 1000)));
        VerifyReport report = new VerifyReport(plan.bucket(), run.check());
        cli.console().document(report.toJson(), report::text);
        return report.exitCode();
    }

    private void cleanUp(VerifyRun run, VerifyPlan plan) {
        if (keepKeys) {
            cli.console().note("the keys remain in bucket " + plan.bucket());
            return;
        }
        try {
            run.cleanUp();
        } catch (GrammeException failure) {
            cli.console().warn("keys may remain in bucket " + plan.bucket() + ": " + failure.getMessage());
        }
    }

    /** An incomplete history file turns a pass into an error, but never hides another result. */
    private int closeHistory(VerifyRun run, int exitCode) {
        try {
            run.close();
            return exitCode;
        } catch (IOException failure) {
            cli.console().warn("the history in " + historyFile + " is incomplete: " + failure.getMessage());
            return exitCode == ExitCodes.OK ? ExitCodes.ERROR : exitCode;
        }
    }
}
