package io.gramme.cli.bench;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.MissingNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.gramme.cli.api.CliContext;
import io.gramme.cli.api.CliResponse;
import io.gramme.cli.api.DocumentSupport;
import io.gramme.cli.api.NodeHttp.CliRequest;
import io.gramme.cli.api.Sdk;
import io.gramme.cli.command.AmountConverters;
import io.gramme.cli.command.CommandFailure;
import io.gramme.cli.command.ExitCodes;
import io.gramme.cli.data.Pager;
import io.gramme.cli.output.Json;
import io.gramme.cli.output.ProgressBar;
import io.gramme.cli.output.TextTable;
import io.gramme.client.Codec;
import io.gramme.client.GrammeClient;
import java.io.IOException;
import java.io.PrintStream;
import java.math.BigDecimal;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** A benchmark that reads and writes at a fixed rate and reports latencies. */
@Command(
        name = "bench",
        description = {
            "Reads and writes at a fixed rate through the Java SDK and reports latencies.",
            "Latency is measured from each operation's scheduled start, so it includes delays caused by stalls.",
            "A run of 10 seconds or more warns if its results were still improving, as they do on newly started nodes.",
            "Uses its own bucket with siblings=lww; the keys expire after an hour."
        })
public final class BenchCommand implements Callable<Integer> {
    private static final String DEFAULT_BUCKET = "gramme-bench";
    private static final int MAX_VALUE_BYTES = 1 << 20;
    private static final Duration TIMEOUT = Duration.ofSeconds(5);

    private final CliContext cli;

    @Option(
            names = "--rate",
            paramLabel = "N",
            converter = AmountConverters.Rate.class,
            description = "Operations per second (default: 500).")
    double rate = 500;

    @Option(
            names = "--seconds",
            paramLabel = "N",
            converter = AmountConverters.Seconds.class,
            description = "Duration of the benchmark (default: 10).")
    double seconds = 10;

    @Option(
            names = "--reads",
            paramLabel = "PERCENT",
            converter = AmountConverters.Percent.class,
            description = "Percentage of reads (default: 50).")
    int readPercent = 50;

    @Option(
            names = "--keys",
            paramLabel = "N",
            description = "Number of distinct keys, chosen uniformly (default: 1000).")
    int keys = 1000;

    @Option(
            names = "--size",
            paramLabel = "BYTES",
            converter = AmountConverters.Bytes.class,
            description = "Size of a value (default: 1000).")
    int valueBytes = 1000;

    @Option(
            names = "--outstanding",
            paramLabel = "N",
            description = "Maximum number of operations in flight (default: 512).")
    int maxInFlight = 512;

    @Option(
            names = "--bucket",
            paramLabel = "BUCKET",
            description = "Bucket to use (default: gramme-bench). A bucket that is in use requires --yes.")
    String bucket = DEFAULT_BUCKET;

    @Option(
            names = "--seed",
            paramLabel = "N",
            description = "Random seed for the sequence of operations (default: 1).")
    long seed = 1;

    @Option(names = "--hdr", paramLabel = "FILE", description = "Writes both histograms to this file in .hgrm format.")
    @Nullable
    Path histogramFile;

    public BenchCommand(CliContext cli) {
        this.cli = cli;
    }

    @Override
    public Integer call() throws IOException {
        checkOptions();
        prepareBucket();
        GrammeClient.Builder builder = Sdk.builder(cli)
                .requestTimeout(cli.timeoutOr(TIMEOUT))
                .maxPending(maxInFlight + 1)
                .maxInFlightPerNode(maxInFlight);
        try (GrammeClient client = builder.build()) {
            byte[] value = "x".repeat(valueBytes).getBytes(StandardCharsets.UTF_8);
            BenchRun run = new BenchRun(
                    client.bucket(bucket, Codec.utf8(), Codec.bytes()).async(),
                    new BenchSchedule(rate, readPercent, keys, seed),
                    value,
                    maxInFlight);
            printResults(run, loadAndRun(run));
            writeHistograms(run);
            boolean failed =
                    !run.reads.failures().isEmpty() || !run.writes.failures().isEmpty();
            return failed ? ExitCodes.UNAVAILABLE : ExitCodes.OK;
        }
    }

    private void checkOptions() {
        require(rate > 0 && rate <= 1e6, "--rate", rate, "above 0 and at most 1000000");
        require(seconds > 0, "--seconds", seconds, "above 0");
        require(readPercent >= 0 && readPercent <= 100, "--reads", readPercent, "from 0 to 100");
        require(keys > 0, "--keys", keys, "above 0");
        require(valueBytes >= 0 && valueBytes <= MAX_VALUE_BYTES, "--size", valueBytes, "at most 1MiB");
        require(maxInFlight > 0, "--outstanding", maxInFlight, "above 0");
    }

    private static void require(boolean isValid, String option, Number value, String range) {
        if (!isValid) {
            String text = Double.isFinite(value.doubleValue())
                    ? new BigDecimal(value.toString()).stripTrailingZeros().toPlainString()
                    : value.toString();
            throw CommandFailure.usage(option + " is " + text + ", but must be " + range);
        }
    }

    /** Sets last writer wins, because blind writes would otherwise accumulate siblings. */
    private void prepareBucket() {
        boolean isConfirmed = bucket.equals(DEFAULT_BUCKET) || cli.yes;
        CliResponse buckets = cli.send(CliRequest.get("/v1/buckets"));
        JsonNode settings = (isConfirmed ? buckets : buckets.orFail())
                .json()
                .path("buckets")
                .valueStream()
                .filter(listed -> listed.path("bucket").asText().equals(bucket))
                .findAny()
                .orElse(MissingNode.getInstance());
        if (settings.path("siblings").asText().equals("lww")
                && settings.path("ttl").asText().equals("3600000ms")) {
            // An earlier benchmark has prepared it, and the user may have changed its quorums since.
            return;
        }
        if (!isConfirmed && (settings.isObject() || Pager.hasKeys(cli, bucket))) {
            throw new CommandFailure(
                    ExitCodes.CONFLICT,
                    "bucket " + bucket + " has keys or settings; the benchmark would replace its settings with"
                            + " siblings=lww and ttl=1h",
                    "choose an unused bucket, or confirm with --yes");
        }
        ObjectNode wanted = Json.object().put("siblings", "lww").put("ttl", "1h");
        cli.send(CliRequest.json("PUT", DocumentSupport.settingsPath(bucket, cli.yes), wanted))
                .orFail();
    }

    private BenchRun.Result loadAndRun(BenchRun run) {
        ProgressBar loading = new ProgressBar(cli.console(), "loading", "keys");
        try (ProgressBar running = new ProgressBar(cli.console(), "running", "s")) {
            try (loading) {
                run.load(keys, loading);
            }
            return run.run(seconds, running);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new CommandFailure(ExitCodes.ERROR, "interrupted");
        }
    }

    private void printResults(BenchRun run, BenchRun.Result result) {
        double elapsedSeconds = result.elapsedSeconds();
        ObjectNode document = Json.object();
        document.put("rate", rate).put("seconds", Math.round(elapsedSeconds * 1000) / 1000.0);
        document.put("keys", keys).put("valueBytes", valueBytes);
        boolean isSustained = (run.reads.count() + run.writes.count()) / elapsedSeconds >= 0.95 * rate;
        document.put("rateSustained", isSustained);
        document.put("trend", result.trend().text());
        ArrayNode operations = document.putArray("operations");
        operations.add(run.reads.document("get", elapsedSeconds));
        operations.add(run.writes.document("put", elapsedSeconds));
        cli.console().document(document, () -> table(Map.of("get", run.reads, "put", run.writes), elapsedSeconds));
        warnings(isSustained, result.trend()).forEach(cli.console()::warn);
        if (seconds < BenchTrend.MIN_SECONDS) {
            cli.console()
                    .note("a run below " + BenchTrend.MIN_SECONDS
                            + " seconds cannot show whether the nodes have warmed up");
        }
    }

    static List<String> warnings(boolean isSustained, BenchTrend trend) {
        List<String> warnings = new ArrayList<>();
        if (!isSustained) {
            warnings.add("the cluster or this machine could not sustain the rate; latencies include queueing time");
        }
        if (trend == BenchTrend.IMPROVING) {
            warnings.add(
                    isSustained
                            ? "the results were still improving, probably because the nodes' JVMs are still compiling;"
                                    + " repeat the benchmark with --seconds 60 until this warning disappears"
                            : "the results were still improving; repeat the benchmark at a lower --rate first");
        }
        return warnings;
    }

    private static String table(Map<String, BenchMeter> meters, double elapsedSeconds) {
        TextTable table =
                new TextTable("OP", "COUNT", "PER S", "P50 MS", "P90 MS", "P99 MS", "P99.9 MS", "MAX MS", "FAILED");
        for (String operation : List.of("get", "put")) {
            BenchMeter meter = meters.get(operation);
            if (meter != null) {
                Object[] cells = new Object[9];
                cells[0] = operation;
                cells[1] = meter.count();
                cells[2] = Math.round(meter.count() / elapsedSeconds);
                for (int i = 0; i < BenchMeter.PERCENTILES.length; i++) {
                    cells[3 + i] = formatMillis(meter.percentileMillis(BenchMeter.PERCENTILES[i]));
                }
                cells[7] = formatMillis(meter.maxMillis());
                cells[8] = meter.failures().isEmpty() ? "0" : meter.failures().toString();
                table.row(cells);
            }
        }
        return table.text();
    }

    private static String formatMillis(double value) {
        return String.format(Locale.ROOT, "%.2f", value);
    }

    private void writeHistograms(BenchRun run) throws IOException {
        if (histogramFile != null) {
            try (PrintStream out =
                    new PrintStream(Files.newOutputStream(histogramFile), false, StandardCharsets.UTF_8)) {
                out.println("# get, milliseconds");
                run.reads.histogram().outputPercentileDistribution(out, 1000.0);
                out.println("# put, milliseconds");
                run.writes.histogram().outputPercentileDistribution(out, 1000.0);
            }
            cli.console().note("histograms written to " + histogramFile);
        }
    }
}
