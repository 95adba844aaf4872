package io.gramme.cli.data;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.gramme.cli.api.CliContext;
import io.gramme.cli.api.CliResponse;
import io.gramme.cli.api.DocumentSupport;
import io.gramme.cli.api.KeyName;
import io.gramme.cli.api.NodeHttp.CliRequest;
import io.gramme.cli.command.CommandFailure;
import io.gramme.cli.command.ExitCodes;
import io.gramme.cli.command.ShellQuoting;
import io.gramme.cli.command.ShutdownHook;
import io.gramme.cli.output.Console;
import io.gramme.cli.output.Json;
import io.gramme.cli.output.ProgressBar;
import java.io.Closeable;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Properties;
import java.util.concurrent.Callable;
import java.util.function.Predicate;
import java.util.zip.GZIPInputStream;
import java.util.zip.ZipException;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Exports a bucket as NDJSON, with one line per key or item that holds all its siblings. */
@Command(
        name = "export",
        description = {
            "Exports a bucket as NDJSON, with one line per key or item that holds all its siblings.",
            "Includes strong keys, but never locks. Like a list, an export of strong keys is not linearizable.",
            "To resume an export to a FILE, run the same command again within an hour; one with --records starts"
                    + " over. Concurrent writes may or may not be included."
        })
public final class ExportCommand implements Callable<Integer> {
    /**
     * An exported item has {@code "type":"item"}, and a strong key {@code "type":"strong"}. Release 0.3.0 rejects this
     * field, whereas it would ignore the sort key and import a collection as siblings of one plain key.
     */
    public static final String TYPE = "type";

    public static final String ITEM = "item";
    public static final String STRONG = "strong";

    /** A line from a merge bucket has {@code "document":true}, which release 0.3.0 ignores. */
    public static final String DOCUMENT = "document";

    /** A later run, such as the next one of a nightly job, must not mix the keys of an earlier time into its file. */
    private static final Duration MAX_RESUME_AGE = Duration.ofHours(1);

    private final CliContext cli;

    @Parameters(index = "0", paramLabel = "BUCKET", description = "The bucket.")
    String bucket = "";

    @Parameters(
            index = "1",
            arity = "0..1",
            paramLabel = "FILE",
            description =
                    "Output file (default: -, stdout). The extensions .csv and .tsv imply --records, and .gz compresses.")
    @Nullable
    Path file;

    @Option(names = "--prefix", paramLabel = "TEXT", description = "Exports only keys with this prefix.")
    @Nullable
    String prefix;

    @Option(
            names = "--no-items",
            description = "Exports only plain keys, without strong keys or the items of collections.")
    boolean noItems;

    @Option(names = "--strong", description = "Exports only strong keys.")
    boolean onlyStrong;

    @Mixin
    RecordOptions records = new RecordOptions();

    @Mixin
    PartialOption partial = new PartialOption();

    /** Whether the list includes items. Older nodes reject that parameter, and the cursors that depend on it. */
    private boolean withItems;

    /** Whether the bucket is known to be a merge bucket. */
    private boolean hasDocuments;

    /** Only an export to a file has a checkpoint, unless it writes bare records. */
    private @Nullable ResumeCheckpoint checkpoint;

    /** When the first run began, which is the earliest time at which a key of the file was read. */
    private String started = Instant.now().truncatedTo(ChronoUnit.SECONDS).toString();

    private @Nullable Path partialFile;
    private long keys;
    private long items;
    private long strongKeys;
    private boolean fullCoverage;

    public ExportCommand(CliContext cli) {
        this.cli = cli;
    }

    @Override
    public Integer call() throws IOException {
        if (onlyStrong && noItems) {
            throw CommandFailure.usage(
                    "--no-items exports only plain keys and --strong only strong keys; pass one of them");
        }
        String name = String.valueOf(file).toLowerCase(Locale.ROOT);
        if (records.format == null && name.matches(".*\\.[ct]sv(\\.gz)?")) {
            records.format = name.matches(".*csv(\\.gz)?") ? RecordOptions.Format.csv : RecordOptions.Format.tsv;
        }
        boolean isResumable = !records.isRequested();
        if (isResumable && name.matches(".*\\.(jsonl|xlsx?|ods|parquet)(\\.gz)?")) {
            String advice = "for other programs, pass --records jsonl, or write a .csv file";
            cli.console().warn(file + " gets the export format, for gramme import; " + advice);
        }
        cli.pinCluster();
        if (file == null || name.equals("-")) {
            inspectBucket();
            export(cli.console().out(), new Properties());
            return reportResult();
        }
        Path dir = file.toAbsolutePath().getParent();
        if (dir != null && !Files.isDirectory(dir)) {
            throw new NoSuchFileException(file.toString());
        }
        boolean compress = name.endsWith(".gz");
        checkpoint = isResumable ? checkpointFor(file, compress) : null;
        ExportFile output = ExportFile.of(file);
        Closeable lock = output.lock();
        try (lock) {
            return exportTo(output, compress);
        }
    }

    private static boolean hasContent(Path target, boolean isCompressed) throws IOException {
        try (InputStream stored = Files.newInputStream(target);
                InputStream in = isCompressed ? new GZIPInputStream(stored) : stored) {
            return in.read() >= 0;
        } catch (ZipException | EOFException notGzip) {
            return Files.size(target) > 0;
        }
    }

    private int exportTo(ExportFile output, boolean compress) throws IOException {
        partialFile = output.partial();
        if (Files.exists(output.target()) && !cli.yes) {
            throw new CommandFailure(ExitCodes.ERROR, file + " already exists", "use -y to overwrite it");
        }
        boolean hasContent = Files.isRegularFile(output.target()) && hasContent(output.target(), compress);
        // A file that cannot be replaced loses its content at the start, so the keys must exist and be readable.
        if (hasContent && !output.hasPrevious() && !mayHaveKeys(prefix, !onlyStrong, !noItems)) {
            refuseToEmptyFile();
        }
        inspectBucket();
        Properties saved = loadCheckpoint(output.partial());
        String advice = checkpoint == null
                ? "to start over, run the command again"
                : "to resume, run the command again within an hour";
        String warning = "the incomplete export is in " + output.partial() + "; " + advice;
        ShutdownHook hook =
                new ShutdownHook("report-export", () -> cli.console().warn(warning));
        try (hook;
                OutputStream out = output.openAt(countIn(saved, "bytes"))) {
            OutputStream encoded = compress ? new GzipMembers(out) : out;
            export(encoded, saved);
            encoded.flush();
        }
        if (checkpoint != null) {
            checkpoint.delete();
        }
        if (!fullCoverage && output.hasPrevious()) {
            cli.console().warn(file + " is unchanged; the incomplete export is in " + output.partial());
            return reportResult();
        }
        // An export without keys may still have a header.
        if (total() == 0
                && hasContent
                && output.hasPrevious()
                && Files.mismatch(output.partial(), output.target()) >= 0) {
            try {
                refuseToEmptyFile();
            } catch (CommandFailure refusal) {
                Files.delete(output.partial());
                throw refusal;
            }
        }
        output.complete();
        return reportResult();
    }

    /** The checkpoint to resume from; empty to start at the first key. */
    private Properties loadCheckpoint(Path incomplete) throws IOException {
        if (checkpoint == null || !Files.exists(incomplete)) {
            return new Properties();
        }
        Properties saved = checkpoint.load(MAX_RESUME_AGE);
        if (!ResumeCheckpoint.tailHash(incomplete, countIn(saved, "bytes")).equals(saved.getProperty("end"))) {
            return new Properties();
        }
        if (Boolean.parseBoolean(saved.getProperty("withItems")) != withItems) {
            String difference = withItems ? "omitted items" : "included items";
            cli.console().note("starting over, because the interrupted export " + difference);
            return new Properties();
        }
        return saved;
    }

    /** A misspelt name or filter selects nothing, so only an empty bucket with settings replaces a file with nothing. */
    private void refuseToEmptyFile() {
        String filter = (prefix == null ? "" : ShellQuoting.formatOption("--prefix", prefix))
                + (onlyStrong ? " --strong" : noItems ? " --no-items" : "");
        boolean hasOtherKeys = !filter.isEmpty() && mayHaveAnyKeys();
        if (hasOtherKeys || !hasSettings()) {
            String problem = hasOtherKeys ? " has no key that matches" + filter : " has neither keys nor settings";
            throw new CommandFailure(
                    ExitCodes.NOT_FOUND,
                    "the bucket " + bucket + problem + ", so " + file + " is unchanged",
                    "check the bucket's name and the options; to get an empty export, delete the file first");
        }
    }

    /** @param withOthers whether items and strong keys count; locks never do */
    private boolean mayHaveKeys(@Nullable String keyPrefix, boolean withPlain, boolean withOthers) {
        Predicate<Pager.Scope> mayHaveKeys = scope -> {
            // Only its value identifies a lock.
            Pager pager = pager(keyPrefix, scope == Pager.Scope.STRONG_IF_SUPPORTED, scope);
            while (pager.hasNext()) {
                if (!pager.next().valueStream().allMatch(key -> GetCommand.isLock(key.at("/siblings/0")))) {
                    return true;
                }
            }
            return !pager.isCoverageFull();
        };
        boolean hasItems = withOthers && ItemsProbe.supportsItems(cli, bucket);
        return (withPlain && mayHaveKeys.test(hasItems ? Pager.Scope.PLAIN_AND_ITEMS : Pager.Scope.PLAIN))
                || (withOthers && mayHaveKeys.test(Pager.Scope.STRONG_IF_SUPPORTED));
    }

    private Pager pager(@Nullable String keyPrefix, boolean values, Pager.Scope scope) {
        return Pager.ofKeys(cli, new Pager.Keys(bucket, keyPrefix, scope, partial.isAllowed()), values);
    }

    private boolean mayHaveAnyKeys() {
        try {
            return mayHaveKeys(null, true, true);
        } catch (CommandFailure unavailable) {
            return true;
        }
    }

    private boolean hasSettings() {
        CliResponse settings = cli.send(CliRequest.get(DocumentSupport.settingsPath(bucket)));
        ObjectNode values = settings.isSuccess() && settings.json() instanceof ObjectNode json ? json : Json.object();
        return !values.remove(List.of("bucket", "bucketBase64", "n"))
                .valueStream()
                .allMatch(JsonNode::isNull);
    }

    private void inspectBucket() {
        withItems = includesItems();
        hasDocuments = !onlyStrong && DocumentSupport.MERGE.equals(DocumentSupport.siblingsSetting(cli, bucket));
    }

    private boolean includesItems() {
        return !noItems && !onlyStrong && ItemsProbe.supportsItems(cli, bucket);
    }

    /** An export resumes only for the same file, cluster, bucket, prefix and {@code --strong}. */
    private ResumeCheckpoint checkpointFor(Path outputFile, boolean compress) {
        JsonNode ring = cli.fetch("/v1/ring");
        return new ResumeCheckpoint(
                cli.console(),
                (onlyStrong ? "export-strong" : "export") + (compress ? "-gzip" : ""),
                outputFile.toAbsolutePath().normalize().toString(),
                ring.path("cluster").asText(),
                bucket,
                String.valueOf(prefix));
    }

    private long total() {
        return keys + items + strongKeys;
    }

    private String describeTotals() {
        String strongText = strongKeys + " strong keys";
        if (onlyStrong) {
            return strongText;
        }
        String itemsText = items == 0 ? "" : (strongKeys == 0 ? " and " : ", ") + items + " items";
        return keys + " keys" + itemsText + (strongKeys == 0 ? "" : " and " + strongText);
    }

    private static long countIn(Properties saved, String name) {
        return Long.parseLong(saved.getProperty(name, "0"));
    }

    private static String cursorProperty(Pager.Scope scope) {
        return scope == Pager.Scope.STRONG ? "strongCursor" : "cursor";
    }

    /** Saves the valid length of the file, and the cursor to continue from. */
    private void saveCheckpoint(Pager.Scope scope, @Nullable String cursor) throws IOException {
        if (checkpoint == null || partialFile == null || cursor == null) {
            return;
        }
        long length = Files.size(partialFile);
        Properties properties = new Properties();
        properties.setProperty(cursorProperty(scope), cursor);
        properties.setProperty("started", started);
        properties.setProperty("keys", Long.toString(keys));
        properties.setProperty("items", Long.toString(items));
        properties.setProperty("strongKeys", Long.toString(strongKeys));
        properties.setProperty("withItems", Boolean.toString(withItems));
        properties.setProperty("full", Boolean.toString(fullCoverage));
        properties.setProperty("bytes", Long.toString(length));
        properties.setProperty("end", ResumeCheckpoint.tailHash(partialFile, length));
        checkpoint.save(properties);
    }

    /**
     * Writes the plain keys and items, and then the strong keys.
     *
     * @param saved the checkpoint to resume from; empty to start at the first key
     */
    private void export(OutputStream out, Properties saved) throws IOException {
        keys = countIn(saved, "keys");
        items = countIn(saved, "items");
        strongKeys = countIn(saved, "strongKeys");
        fullCoverage = saved.isEmpty() || Boolean.parseBoolean(saved.getProperty("full"));
        if (!saved.isEmpty()) {
            // The checkpoints of release 0.7.0 have no start time.
            started = saved.getProperty("started", "any earlier time");
            cli.console()
                    .note("resuming after " + describeTotals() + ", which may date from " + started
                            + "; to start over, delete " + partialFile + " first");
        }
        try (RecordWriter writer = records.isRequested() ? new RecordWriter(records, out, cli.console()) : null) {
            exportScopes(out, writer, saved);
            if (writer != null) {
                writer.finish();
            }
        }
    }

    private void exportScopes(OutputStream out, @Nullable RecordWriter writer, Properties saved) throws IOException {
        // On one terminal, the bar would overwrite the records.
        String label = partialFile == null && Console.isTerminal() ? ProgressBar.HIDDEN : "export " + bucket;
        if (!onlyStrong && !saved.containsKey(cursorProperty(Pager.Scope.STRONG))) {
            try (ProgressBar bar = new ProgressBar(cli.console(), label, "keys")) {
                exportPages(withItems ? Pager.Scope.PLAIN_AND_ITEMS : Pager.Scope.PLAIN, out, writer, saved, bar);
            }
        }
        if (!noItems) {
            try (ProgressBar bar = new ProgressBar(cli.console(), label, "strong keys")) {
                exportPages(Pager.Scope.STRONG, out, writer, saved, bar);
            }
        }
    }

    private void exportPages(
            Pager.Scope scope, OutputStream out, @Nullable RecordWriter writer, Properties saved, ProgressBar bar)
            throws IOException {
        boolean isOptional = scope == Pager.Scope.STRONG && !onlyStrong;
        Pager pager = pager(prefix, true, isOptional ? Pager.Scope.STRONG_IF_SUPPORTED : scope)
                .from(saved.getProperty(cursorProperty(scope)), Long.MAX_VALUE);
        long totalBefore = total();
        while (pager.hasNext()) {
            for (JsonNode key : pager.next()) {
                ObjectNode line = toLine(key, scope == Pager.Scope.STRONG);
                if (line == null) {
                    continue;
                }
                if (writer == null) {
                    out.write((Json.compact(line) + "\n").getBytes(StandardCharsets.UTF_8));
                } else {
                    writer.write(line);
                }
                switch (line.path(TYPE).asText()) {
                    case STRONG -> strongKeys++;
                    case ITEM -> items++;
                    default -> keys++;
                }
            }
            out.flush();
            fullCoverage &= pager.isCoverageFull();
            bar.showAt(total() - totalBefore, pager.progress());
            saveCheckpoint(scope, pager.cursor());
        }
    }

    private int reportResult() {
        cli.console().note(describeTotals() + " of " + bucket + " written");
        if (!fullCoverage) {
            cli.console().warn("some partitions did not respond; keys may be missing");
        }
        boolean upgraded = !withItems && includesItems();
        if (upgraded) {
            cli.console()
                    .warn(
                            "the cluster may have gained support for collections during the export, so items may be missing; export again");
        }
        return fullCoverage && !upgraded ? ExitCodes.OK : ExitCodes.UNAVAILABLE;
    }

    /**
     * The key's siblings document without cluster-specific fields, or {@code null} for a lock or a key that no longer
     * exists.
     */
    private @Nullable ObjectNode toLine(JsonNode listEntry, boolean strong) {
        ObjectNode document =
                listEntry.has("siblings") ? ((ObjectNode) listEntry).deepCopy() : fetchSiblings(listEntry, strong);
        if (document == null || document.path("siblings").isEmpty()) {
            return null;
        }
        if (strong && GetCommand.isLock(document.path("siblings").path(0))) {
            return null;
        }
        document.remove(List.of("context", "etag"));
        JsonNames.put(document, "bucket", bucket);
        if (strong) {
            document.put(TYPE, STRONG);
        } else if (JsonNames.has(document, "sort")) {
            document.put(TYPE, ITEM);
        }
        if (hasDocuments && !strong) {
            document.put(DOCUMENT, true);
        }
        document.path("siblings").forEach(sibling -> ((ObjectNode) sibling).remove("tag"));
        return document;
    }

    private @Nullable ObjectNode fetchSiblings(JsonNode listEntry, boolean strong) {
        KeyName name = JsonNames.keyOf(listEntry, bucket, strong);
        CliRequest read = new CliRequest("GET", name.valuePath(), Map.of("Accept", GetCommand.SIBLINGS_TYPE), null);
        CliResponse response = name.requireSupported(cli.send(read));
        return response.status() == ExitCodes.HTTP_NOT_FOUND
                ? null
                : (ObjectNode) response.orFail().storedJson();
    }
}
