package io.gramme.cli.data;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.gramme.cli.api.CliContext;
import io.gramme.cli.api.CliResponse;
import io.gramme.cli.api.DocumentSupport;
import io.gramme.cli.api.KeyName;
import io.gramme.cli.api.NodeHttp.CliRequest;
import io.gramme.cli.command.ArgumentBytes;
import io.gramme.cli.command.CommandFailure;
import io.gramme.cli.command.ExitCodes;
import io.gramme.cli.output.Json;
import io.gramme.cli.output.ProgressBar;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Exports a bucket as NDJSON, with one line per key or item that holds all its siblings. */
@Command(
        name = "export",
        description = {
            "Exports a bucket as NDJSON, with one line per key or item that holds all its siblings.",
            "Includes strong keys, but never locks. Like a list, an export of strong keys is not linearizable.",
            "To resume an export to a FILE, run the same command again. Concurrent writes may or may"
                    + " not be included."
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

    private static final Totals ZERO_TOTALS = new Totals(0, 0, 0, true);

    private final CliContext cli;

    @Parameters(index = "0", paramLabel = "BUCKET", description = "The bucket.")
    String bucket = "";

    @Parameters(
            index = "1",
            arity = "0..1",
            paramLabel = "FILE",
            description = "Output file; - means stdout (default: stdout).")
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

    /** Whether the list includes items. Older nodes reject that parameter, and the cursors that depend on it. */
    private boolean withItems;

    /** Whether the bucket is known to be a merge bucket. */
    private boolean hasDocuments;

    public ExportCommand(CliContext cli) {
        this.cli = cli;
    }

    @Override
    public Integer call() throws IOException {
        if (onlyStrong && noItems) {
            throw CommandFailure.usage(
                    "--no-items exports only plain keys and --strong only strong keys; pass one of them");
        }
        if (file == null || file.toString().equals("-")) {
            inspectBucket();
            return reportResult(export(cli.console().out(), null));
        }
        Path dir = file.toAbsolutePath().getParent();
        if (dir != null && !Files.isDirectory(dir)) {
            throw new NoSuchFileException(file.toString());
        }
        ResumeCheckpoint checkpoint = checkpointFor(file);
        Properties saved = loadCheckpoint(checkpoint, file);
        if (saved == null && Files.exists(file) && !cli.yes) {
            throw new CommandFailure(ExitCodes.ERROR, file + " already exists", "use -y to overwrite it");
        }
        inspectBucket();
        if (saved != null && Boolean.parseBoolean(saved.getProperty("withItems")) != withItems) {
            cli.console()
                    .note("starting over, because the interrupted export " + (withItems ? "omitted" : "included")
                            + " items");
            saved = null;
        }
        ResumeState state = new ResumeState(checkpoint, saved, withItems);
        state.truncate(file);
        try (OutputStream out = Files.newOutputStream(file, StandardOpenOption.CREATE, StandardOpenOption.APPEND)) {
            Totals totals = export(out, state);
            checkpoint.delete();
            return reportResult(totals);
        }
    }

    private void inspectBucket() {
        withItems = includesItems();
        hasDocuments = !onlyStrong && DocumentSupport.MERGE.equals(DocumentSupport.siblingsSetting(cli, bucket));
    }

    private boolean includesItems() {
        return !noItems && !onlyStrong && ItemsProbe.supportsItems(cli, bucket);
    }

    /** The checkpoint of an earlier run, or {@code null} if there is none or the file no longer matches it. */
    private static @Nullable Properties loadCheckpoint(ResumeCheckpoint checkpoint, Path file) throws IOException {
        Properties saved = Files.exists(file) ? checkpoint.load() : null;
        if (saved == null) {
            return null;
        }
        long length = Long.parseLong(saved.getProperty("bytes", "0"));
        return ResumeCheckpoint.tailHash(file, length).equals(saved.getProperty("end")) ? saved : null;
    }

    /** An export resumes only for the same file, cluster, bucket, prefix and {@code --strong}. */
    private ResumeCheckpoint checkpointFor(Path outputFile) {
        JsonNode ring = cli.fetch("/v1/ring");
        return new ResumeCheckpoint(
                cli.console(),
                onlyStrong ? "export-strong" : "export",
                outputFile.toAbsolutePath().normalize().toString(),
                ring.path("cluster").asText(),
                bucket,
                String.valueOf(prefix));
    }

    private record Totals(long keys, long items, long strongKeys, boolean fullCoverage) {
        long total() {
            return keys + items + strongKeys;
        }

        Totals plus(JsonNode line) {
            return switch (line.path(TYPE).asText()) {
                case STRONG -> new Totals(keys, items, strongKeys + 1, fullCoverage);
                case ITEM -> new Totals(keys, items + 1, strongKeys, fullCoverage);
                default -> new Totals(keys + 1, items, strongKeys, fullCoverage);
            };
        }

        Totals withCoverageOf(Pager pager) {
            return new Totals(keys, items, strongKeys, fullCoverage && pager.isCoverageFull());
        }
    }

    private String describe(Totals totals) {
        String strongText = totals.strongKeys() + " strong keys";
        if (onlyStrong) {
            return strongText;
        }
        String itemsText =
                totals.items() == 0 ? "" : (totals.strongKeys() == 0 ? " and " : ", ") + totals.items() + " items";
        return totals.keys() + " keys" + itemsText + (totals.strongKeys() == 0 ? "" : " and " + strongText);
    }

    /** The resume state of an export: the valid length of the file and the cursor to continue from. */
    private record ResumeState(
            ResumeCheckpoint checkpoint, @Nullable Properties saved, boolean withItems) {
        Totals savedTotals() {
            return saved == null
                    ? ZERO_TOTALS
                    : new Totals(
                            Long.parseLong(saved.getProperty("keys", "0")),
                            Long.parseLong(saved.getProperty("items", "0")),
                            Long.parseLong(saved.getProperty("strongKeys", "0")),
                            Boolean.parseBoolean(saved.getProperty("full")));
        }

        /** The cursor to resume a list from; {@code null} if the export was not interrupted in that list. */
        @Nullable
        String cursor(Pager.Scope scope) {
            return saved == null ? null : saved.getProperty(cursorProperty(scope));
        }

        private static String cursorProperty(Pager.Scope scope) {
            return scope == Pager.Scope.STRONG ? "strongCursor" : "cursor";
        }

        void truncate(Path file) throws IOException {
            long length = saved == null ? 0 : Long.parseLong(saved.getProperty("bytes", "0"));
            try (FileChannel channel = FileChannel.open(file, StandardOpenOption.CREATE, StandardOpenOption.WRITE)) {
                channel.truncate(length);
            }
        }

        void save(Path file, Totals totals, Pager.Scope scope, String cursor) throws IOException {
            long length = Files.size(file);
            Properties properties = new Properties();
            properties.setProperty(cursorProperty(scope), cursor);
            properties.setProperty("keys", Long.toString(totals.keys()));
            properties.setProperty("items", Long.toString(totals.items()));
            properties.setProperty("strongKeys", Long.toString(totals.strongKeys()));
            properties.setProperty("withItems", Boolean.toString(withItems));
            properties.setProperty("full", Boolean.toString(totals.fullCoverage()));
            properties.setProperty("bytes", Long.toString(length));
            properties.setProperty("end", ResumeCheckpoint.tailHash(file, length));
            checkpoint.save(properties);
        }
    }

    /** Writes the plain keys and items, and then the strong keys. */
    private Totals export(OutputStream out, @Nullable ResumeState state) throws IOException {
        Totals totals = state == null ? ZERO_TOTALS : state.savedTotals();
        if (totals.total() > 0) {
            cli.console().note("resuming after " + describe(totals));
        }
        boolean plainDone = state != null && state.cursor(Pager.Scope.STRONG) != null;
        try (ProgressBar bar = new ProgressBar(cli.console(), "export " + bucket, "keys")) {
            if (!onlyStrong && !plainDone) {
                totals = exportPages(
                        withItems ? Pager.Scope.PLAIN_AND_ITEMS : Pager.Scope.PLAIN, totals, out, state, bar);
            }
            return noItems ? totals : exportPages(Pager.Scope.STRONG, totals, out, state, bar);
        }
    }

    private Totals exportPages(
            Pager.Scope scope, Totals initialTotals, OutputStream out, @Nullable ResumeState state, ProgressBar bar)
            throws IOException {
        boolean isOptional = scope == Pager.Scope.STRONG && !onlyStrong;
        Pager pager = Pager.ofKeys(cli, bucket, prefix, true, isOptional ? Pager.Scope.STRONG_IF_SUPPORTED : scope)
                .from(state == null ? null : state.cursor(scope), Long.MAX_VALUE);
        Totals totals = initialTotals;
        while (pager.hasNext()) {
            for (JsonNode key : pager.next()) {
                ObjectNode line = toLine(key, scope == Pager.Scope.STRONG);
                if (line != null) {
                    out.write((Json.compact(line) + "\n").getBytes(StandardCharsets.UTF_8));
                    totals = totals.plus(line);
                }
            }
            out.flush();
            totals = totals.withCoverageOf(pager);
            String cursor = pager.cursor();
            bar.show(totals.total(), 0);
            if (state != null && cursor != null && file != null) {
                state.save(file, totals, scope, cursor);
            }
        }
        return totals;
    }

    private int reportResult(Totals totals) {
        cli.console().note(describe(totals) + " of " + bucket + " written");
        if (!totals.fullCoverage()) {
            cli.console().warn("some partitions did not respond; keys may be missing");
        }
        boolean upgraded = !withItems && includesItems();
        if (upgraded) {
            cli.console()
                    .warn(
                            "the cluster may have gained support for collections during the export, so items may be missing; export again");
        }
        return totals.fullCoverage() && !upgraded ? ExitCodes.OK : ExitCodes.UNAVAILABLE;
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
        KeyName name = new KeyName(
                bucket,
                ArgumentBytes.decode(ByteBuffer.wrap(bytes(listEntry))),
                JsonNames.get(listEntry, "sort"),
                strong);
        CliRequest read = new CliRequest("GET", name.valuePath(), Map.of("Accept", GetCommand.SIBLINGS_TYPE), null);
        CliResponse response = name.requireSupported(cli.send(read));
        return response.status() == ExitCodes.HTTP_NOT_FOUND
                ? null
                : (ObjectNode) response.orFail().storedJson();
    }

    /** Extracts the key's bytes from an export line or a list entry. */
    public static byte[] bytes(JsonNode key) {
        if (key.isTextual()) {
            return key.asText().getBytes(StandardCharsets.UTF_8);
        }
        return key.has("keyBase64")
                ? Base64.getDecoder().decode(key.path("keyBase64").asText())
                : key.path("key").asText().getBytes(StandardCharsets.UTF_8);
    }
}
