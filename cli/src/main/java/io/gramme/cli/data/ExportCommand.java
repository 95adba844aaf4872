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
    private static final Done NOTHING = new Done(0, 0, 0, true);

    private final CliContext tool;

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

    public ExportCommand(CliContext tool) {
        this.tool = tool;
    }

    @Override
    public Integer call() throws IOException {
        if (onlyStrong && noItems) {
            throw new CommandFailure(
                    ExitCodes.USAGE,
                    "--no-items exports only plain keys and --strong only strong keys; pass one of them");
        }
        if (file == null || file.toString().equals("-")) {
            inspectBucket();
            return finished(export(tool.console().out(), null));
        }
        Path dir = file.toAbsolutePath().getParent();
        if (dir != null && !Files.isDirectory(dir)) {
            throw new NoSuchFileException(file.toString());
        }
        ResumeCheckpoint progress = progress(file);
        Properties saved = loadCheckpoint(progress, file);
        if (saved == null && Files.exists(file) && !tool.yes) {
            throw new CommandFailure(ExitCodes.ERROR, file + " already exists", "use -y to overwrite it");
        }
        inspectBucket();
        if (saved != null && Boolean.parseBoolean(saved.getProperty("withItems")) != withItems) {
            tool.console()
                    .note("starting over, because the interrupted export " + (withItems ? "omitted" : "included")
                            + " items");
            saved = null;
        }
        Begun state = new Begun(progress, saved, withItems);
        state.truncate(file);
        try (OutputStream out = Files.newOutputStream(file, StandardOpenOption.CREATE, StandardOpenOption.APPEND)) {
            Done done = export(out, state);
            progress.end();
            return finished(done);
        }
    }

    private void inspectBucket() {
        withItems = includesItems();
        hasDocuments = !onlyStrong && DocumentSupport.MERGE.equals(DocumentSupport.siblings(tool, bucket));
    }

    private boolean includesItems() {
        return !noItems && !onlyStrong && ItemsProbe.mayHaveItems(tool, bucket);
    }

    /** The checkpoint of an earlier run, or {@code null} if there is none or the file no longer matches it. */
    private static @Nullable Properties loadCheckpoint(ResumeCheckpoint progress, Path file) throws IOException {
        Properties saved = Files.exists(file) ? progress.load() : null;
        if (saved == null) {
            return null;
        }
        long length = Long.parseLong(saved.getProperty("bytes", "0"));
        return ResumeCheckpoint.end(file, length).equals(saved.getProperty("end")) ? saved : null;
    }

    /** An export resumes only for the same file, cluster, bucket, prefix and {@code --strong}. */
    private ResumeCheckpoint progress(Path to) {
        JsonNode ring = tool.http()
                .send(tool.bases(), CliRequest.get("/v1/ring"))
                .orFail()
                .json();
        return new ResumeCheckpoint(
                tool.console(),
                onlyStrong ? "export-strong" : "export",
                to.toAbsolutePath().normalize().toString(),
                ring.path("cluster").asText(),
                bucket,
                String.valueOf(prefix));
    }

    private record Done(long keys, long items, long strongKeys, boolean full) {
        long total() {
            return keys + items + strongKeys;
        }

        Done plus(JsonNode line) {
            return switch (line.path(ImportLine.TYPE).asText()) {
                case ImportLine.STRONG -> new Done(keys, items, strongKeys + 1, full);
                case ImportLine.ITEM -> new Done(keys, items + 1, strongKeys, full);
                default -> new Done(keys + 1, items, strongKeys, full);
            };
        }

        Done after(Listing.Page page) {
            return new Done(keys, items, strongKeys, full && page.complete());
        }
    }

    private String text(Done done) {
        String strong = done.strongKeys() + " strong keys";
        if (onlyStrong) {
            return strong;
        }
        String items = done.items() == 0 ? "" : (done.strongKeys() == 0 ? " and " : ", ") + done.items() + " items";
        return done.keys() + " keys" + items + (done.strongKeys() == 0 ? "" : " and " + strong);
    }

    /** The resume state of an export: the valid length of the file and the cursor to continue from. */
    private record Begun(
            ResumeCheckpoint progress, @Nullable Properties saved, boolean withItems) {
        Done done() {
            return saved == null
                    ? NOTHING
                    : new Done(
                            Long.parseLong(saved.getProperty("keys", "0")),
                            Long.parseLong(saved.getProperty("items", "0")),
                            Long.parseLong(saved.getProperty("strongKeys", "0")),
                            Boolean.parseBoolean(saved.getProperty("full")));
        }

        /** The cursor to resume a list from; {@code null} if the export was not interrupted in that list. */
        @Nullable
        String cursor(Listing.Scope scope) {
            return saved == null ? null : saved.getProperty(cursorName(scope));
        }

        private static String cursorName(Listing.Scope scope) {
            return scope == Listing.Scope.STRONG ? "strongCursor" : "cursor";
        }

        void truncate(Path file) throws IOException {
            long length = saved == null ? 0 : Long.parseLong(saved.getProperty("bytes", "0"));
            try (FileChannel channel = FileChannel.open(file, StandardOpenOption.CREATE, StandardOpenOption.WRITE)) {
                channel.truncate(length);
            }
        }

        void save(Path file, Done done, Listing.Scope scope, String cursor) throws IOException {
            long length = Files.size(file);
            Properties now = new Properties();
            now.setProperty(cursorName(scope), cursor);
            now.setProperty("keys", Long.toString(done.keys()));
            now.setProperty("items", Long.toString(done.items()));
            now.setProperty("strongKeys", Long.toString(done.strongKeys()));
            now.setProperty("withItems", Boolean.toString(withItems));
            now.setProperty("full", Boolean.toString(done.full()));
            now.setProperty("bytes", Long.toString(length));
            now.setProperty("end", ResumeCheckpoint.end(file, length));
            progress.save(now);
        }
    }

    /** Writes the plain keys and items, and then the strong keys. */
    private Done export(OutputStream out, @Nullable Begun state) throws IOException {
        Done done = state == null ? NOTHING : state.done();
        if (done.total() > 0) {
            tool.console().note("resuming after " + text(done));
        }
        boolean plainDone = state != null && state.cursor(Listing.Scope.STRONG) != null;
        try (ProgressBar bar = new ProgressBar(tool.console(), "export " + bucket, "keys")) {
            if (!onlyStrong && !plainDone) {
                done = pages(withItems ? Listing.Scope.PLAIN_AND_ITEMS : Listing.Scope.PLAIN, done, out, state, bar);
            }
            return noItems ? done : pages(Listing.Scope.STRONG, done, out, state, bar);
        }
    }

    private Done pages(Listing.Scope scope, Done before, OutputStream out, @Nullable Begun state, ProgressBar bar)
            throws IOException {
        Listing listing = new Listing(tool, bucket, prefix, true, scope);
        Done done = before;
        String cursor = state == null ? null : state.cursor(scope);
        do {
            Listing.Page page =
                    onlyStrong ? listing.page(Listing.PAGE, cursor) : listing.pageIfSupported(Listing.PAGE, cursor);
            for (JsonNode key : page.keys()) {
                ObjectNode line = line(key, scope == Listing.Scope.STRONG);
                if (line != null) {
                    out.write((Json.compact(line) + "\n").getBytes(StandardCharsets.UTF_8));
                    done = done.plus(line);
                }
            }
            out.flush();
            done = done.after(page);
            cursor = page.cursor();
            bar.show(done.total(), 0);
            if (state != null && cursor != null && file != null) {
                state.save(file, done, scope, cursor);
            }
        } while (cursor != null);
        return done;
    }

    private int finished(Done done) {
        tool.console().note(text(done) + " of " + bucket + " written");
        if (!done.full()) {
            tool.console().warn("some partitions did not respond; keys may be missing");
        }
        boolean upgraded = !withItems && includesItems();
        if (upgraded) {
            tool.console()
                    .warn(
                            "the cluster may have gained support for collections during the export, so items may be missing; export again");
        }
        return done.full() && !upgraded ? ExitCodes.OK : ExitCodes.UNAVAILABLE;
    }

    /** The key's siblings document without cluster-specific fields, or {@code null} for a lock or a key that no longer exists. */
    private @Nullable ObjectNode line(JsonNode listed, boolean strong) {
        ObjectNode document = listed.has("siblings") ? ((ObjectNode) listed).deepCopy() : fetched(listed, strong);
        if (document == null || document.path("siblings").isEmpty()) {
            return null;
        }
        if (strong && GetCommand.isLock(document.path("siblings").path(0))) {
            return null;
        }
        document.remove(List.of("context", "etag"));
        document.put("bucket", bucket);
        if (strong) {
            document.put(ImportLine.TYPE, ImportLine.STRONG);
        } else if (JsonNames.has(document, "sort")) {
            document.put(ImportLine.TYPE, ImportLine.ITEM);
        }
        if (hasDocuments && !strong) {
            document.put(ImportLine.DOCUMENT, true);
        }
        document.path("siblings").forEach(sibling -> ((ObjectNode) sibling).remove("tag"));
        return document;
    }

    private @Nullable ObjectNode fetched(JsonNode listed, boolean strong) {
        KeyName name = new KeyName(
                bucket, ArgumentBytes.text(ByteBuffer.wrap(bytes(listed))), JsonNames.get(listed, "sort"), strong);
        CliRequest read = new CliRequest("GET", name.valuePath(), Map.of("Accept", GetCommand.SIBLINGS), null);
        CliResponse answer = name.checked(tool.http().send(tool.bases(), read));
        return answer.status() == ExitCodes.HTTP_NOT_FOUND
                ? null
                : (ObjectNode) answer.orFail().storedJson();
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
