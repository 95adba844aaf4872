package io.gramme.cli.data;

import com.fasterxml.jackson.databind.JsonNode;
import io.gramme.cli.api.CliContext;
import io.gramme.cli.api.CliResponse;
import io.gramme.cli.api.KeyName;
import io.gramme.cli.api.NodeHttp.CliRequest;
import io.gramme.cli.api.QueryStringBuilder;
import io.gramme.cli.command.CliDirectory;
import io.gramme.cli.command.CommandFailure;
import io.gramme.cli.command.ExitCodes;
import io.gramme.cli.output.Json;
import io.gramme.client.transport.StoredJson;
import io.gramme.common.text.JsonSyntax;
import io.gramme.common.text.TextDecoding;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Base64;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.stream.StreamSupport;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.ArgGroup;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/**
 * Resolves a key's siblings into one value. The write carries the context of the read, so a concurrent write survives
 * as a sibling.
 */
@Command(
        name = "resolve",
        description = {
            "Resolves a key's siblings into one value.",
            "A value written in the meantime remains as a sibling; if so, run the command again."
        })
public final class ResolveCommand implements Callable<Integer> {
    private static final String MARK = "<<<<<<< sibling ";
    private static final String TTL = "Gramme-Ttl";

    private final CliContext tool;

    @Parameters(paramLabel = "B/K", description = "Bucket and key.")
    String key = "";

    @Mixin
    SortOption sort = new SortOption();

    @ArgGroup(exclusive = true, multiplicity = "0..1")
    How how = new How();

    @Mixin
    RegionsOption regions = new RegionsOption();

    @Option(names = "--w", paramLabel = "N", description = "Number of durable replicas to wait for.")
    @Nullable
    Integer w;

    /** The mutually exclusive resolution strategies. */
    static final class How {
        @Option(
                names = "--pick",
                paramLabel = "TAG",
                description = "Keeps the sibling with this tag or unique tag prefix.")
        @Nullable
        String pick;

        @Option(
                names = "--newest",
                description = "Keeps the sibling written last, according to the coordinators' clocks.")
        boolean newest;

        @Option(
                names = "--union",
                description = "Merges all siblings: JSON arrays as sets, objects field by field, text line by line.")
        boolean union;

        @Option(names = "--editor", description = "Opens all siblings in $VISUAL or $EDITOR and writes the saved text.")
        boolean editor;
    }

    public ResolveCommand(CliContext tool) {
        this.tool = tool;
    }

    /**
     * The resolved value to write.
     *
     * @param ttl the remaining TTL as the node reported it, if the write needs one
     */
    private record Chosen(
            byte[] value,
            @Nullable String contentType,
            Map<String, String> meta,
            @Nullable String ttl) {}

    @Override
    public Integer call() {
        KeyName name = sort.name(key);
        String path = name.valuePath() + new QueryStringBuilder().add("regions", regions.value);
        CliRequest read = new CliRequest("GET", path, Map.of("Accept", GetCommand.SIBLINGS), null);
        CliResponse response =
                name.checked(tool.http().send(tool.bases(), read)).orFail();
        List<JsonNode> siblings = StreamSupport.stream(
                        response.storedJson().path("siblings").spliterator(), false)
                .toList();
        if (siblings.size() < 2) {
            tool.console().done(name + " has only one value; nothing to resolve");
            return ExitCodes.OK;
        }
        int tied = how.newest ? newest(siblings).size() : 1;
        if (tied > 1) {
            return unresolved(
                    tied + " siblings were written in the same second, so the newest cannot be determined",
                    name.arguments() + " --pick TAG");
        }
        Chosen chosen = chosen(name, siblings, response.header(TTL));
        if (chosen == null) {
            JsonNode document = response.storedJson();
            tool.console().document(document, () -> GetCommand.table(document));
            return unresolved(
                    "choose which of the " + siblings.size() + " siblings to keep",
                    name.arguments() + " --pick TAG, or --union, --newest, --editor");
        }
        put(name, chosen, response, siblings.size());
        return ExitCodes.OK;
    }

    /** Prints the command separately, because a failure's text would mask a sort key that resembles a secret. */
    private int unresolved(String problem, String arguments) {
        tool.console().fail(new CommandFailure(ExitCodes.CONFLICT, problem));
        tool.console().next("gramme resolve " + arguments);
        return ExitCodes.CONFLICT;
    }

    private @Nullable Chosen chosen(KeyName name, List<JsonNode> siblings, @Nullable String ttl) {
        if (how.pick != null) {
            return exactly(name, picked(siblings, how.pick));
        }
        if (how.newest) {
            return exactly(name, newest(siblings).get(0));
        }
        if (how.union) {
            return union(siblings, ttl);
        }
        return how.editor ? edited(siblings, ttl) : null;
    }

    private static JsonNode picked(List<JsonNode> siblings, String tag) {
        List<JsonNode> fitting = siblings.stream()
                .filter(sibling -> sibling.path("tag").asText().startsWith(tag))
                .toList();
        if (fitting.size() != 1) {
            throw new CommandFailure(
                    ExitCodes.USAGE, fitting.size() + " siblings have a tag that begins with '" + tag + "'");
        }
        return fitting.get(0);
    }

    /** The siblings with the latest timestamp. */
    private static List<JsonNode> newest(List<JsonNode> siblings) {
        Comparator<JsonNode> byTime =
                Comparator.comparing(one -> one.path("lastModified").asText());
        JsonNode newest = siblings.stream().max(byTime).orElseThrow();
        return siblings.stream().filter(one -> byTime.compare(one, newest) == 0).toList();
    }

    /** Fetches a sibling's exact bytes, content type, metadata and TTL. */
    private Chosen exactly(KeyName name, JsonNode sibling) {
        QueryStringBuilder query =
                new QueryStringBuilder().add("sibling", sibling.path("tag").asText());
        CliResponse raw = tool.http()
                .send(tool.bases(), CliRequest.get(name.valuePath() + query))
                .orFail();
        Map<String, String> meta = new LinkedHashMap<>();
        raw.headers().forEach((header, value) -> {
            if (header.regionMatches(true, 0, "Gramme-Meta-", 0, "Gramme-Meta-".length())) {
                meta.put(header, value);
            }
        });
        return new Chosen(raw.body(), raw.header("Content-Type"), meta, raw.header(TTL));
    }

    private static Chosen union(List<JsonNode> siblings, @Nullable String ttl) {
        List<SiblingText> texts = texts(siblings);
        boolean json = texts.stream().allMatch(SiblingText::isJson);
        if (texts.size() < siblings.size() || (!json && texts.stream().anyMatch(SiblingText::isJson))) {
            throw new CommandFailure(ExitCodes.CONFLICT, "--union requires the siblings to be all JSON or all text");
        }
        String united;
        if (json) {
            united = Json.compact(UnionMerge.json(texts.stream()
                            .map(one -> parsed(one.text(), "a sibling"))
                            .toList())
                    .orElseThrow(() -> new CommandFailure(
                            ExitCodes.CONFLICT,
                            "the siblings have conflicting values that a union cannot merge",
                            "resolve with --editor")));
        } else {
            united = UnionMerge.lines(texts.stream().map(SiblingText::text).toList());
        }
        return new Chosen(texts.get(0).encode(united), texts.get(0).type(), metadata(siblings), ttl);
    }

    private static List<SiblingText> texts(List<JsonNode> siblings) {
        return siblings.stream().flatMap(one -> SiblingText.of(one).stream()).toList();
    }

    /** Combines the siblings' metadata as headers; the later sibling wins where it differs. */
    private static Map<String, String> metadata(List<JsonNode> siblings) {
        Map<String, String> headers = new LinkedHashMap<>();
        siblings.stream()
                .sorted(Comparator.comparing(one -> one.path("lastModified").asText()))
                .flatMap(one -> one.path("metadata").properties().stream())
                .forEach(entry -> headers.put(
                        "Gramme-Meta-" + entry.getKey(), entry.getValue().asText()));
        return headers;
    }

    private static JsonNode parsed(String json, String subject) {
        try {
            JsonNode value = Json.readWhole(json);
            if (!value.isMissingNode()) {
                return value;
            }
        } catch (IOException invalid) {
            // Reported below, without the parser's own message.
        }
        throw new CommandFailure(
                ExitCodes.ERROR, "nothing was written: " + subject + " is not valid JSON: " + JsonSyntax.explain(json));
    }

    private static Chosen edited(List<JsonNode> siblings, @Nullable String ttl) {
        long start = System.nanoTime();
        try {
            Path file = Files.createTempFile("gramme-", ".txt");
            String saved = saved(file, siblings);
            try {
                Chosen chosen = fromSaved(saved, siblings, remaining(ttl, (System.nanoTime() - start) / 1_000_000));
                Files.deleteIfExists(file);
                return chosen;
            } catch (CommandFailure refused) {
                throw new CommandFailure(
                        refused.exitCode(), refused.getMessage() + "; your text is in " + file, refused.next());
            }
        } catch (IOException failed) {
            throw new CommandFailure(ExitCodes.ERROR, "the editor failed: " + failed.getMessage());
        }
    }

    /** Runs the editor on all siblings and returns the saved text. Deletes the file if the user gave up. */
    private static String saved(Path file, List<JsonNode> siblings) throws IOException {
        try {
            StringBuilder text = new StringBuilder();
            for (JsonNode sibling : siblings) {
                String ending =
                        SiblingText.of(sibling).map(SiblingText::lineEnding).orElse("\n");
                text.append(MARK)
                        .append(sibling.path("tag").asText())
                        .append(ending)
                        .append(editable(sibling));
            }
            Files.writeString(file, text);
            edit(file);
            String saved = TextDecoding.of(Files.readAllBytes(file));
            if (saved.contains(MARK) || saved.isBlank()) {
                throw new CommandFailure(
                        ExitCodes.ERROR, "nothing was written: the text is empty or still has lines with " + MARK);
            }
            return saved;
        } catch (IOException | CommandFailure failed) {
            Files.deleteIfExists(file);
            throw failed;
        }
    }

    private static String editable(JsonNode sibling) {
        return SiblingText.of(sibling)
                .map(SiblingText::editable)
                .orElseGet(() -> "base64 " + Base64.getEncoder().encodeToString(StoredJson.bytes(sibling)) + "\n");
    }

    /** A sibling that the user kept unchanged keeps its bytes; other text takes the form of the first text sibling. */
    private static Chosen fromSaved(String saved, List<JsonNode> siblings, @Nullable String ttl) {
        for (JsonNode sibling : siblings) {
            if (saved.equals(editable(sibling))) {
                return new Chosen(
                        StoredJson.bytes(sibling), sibling.path("contentType").asText(), metadata(siblings), ttl);
            }
        }
        String type = siblings.get(0).path("contentType").asText();
        SiblingText form =
                texts(siblings).stream().findFirst().orElse(new SiblingText(type, "", StandardCharsets.UTF_8, false));
        if (form.isJson()) {
            parsed(saved, "the text");
        }
        return new Chosen(form.encode(form.restored(saved)), form.type(), metadata(siblings), ttl);
    }

    /** Subtracts the time spent in the editor from a TTL. */
    private static @Nullable String remaining(@Nullable String ttl, long elapsedMillis) {
        if (ttl == null) {
            return null;
        }
        long millis = Long.parseLong(ttl.replace("ms", "")) - elapsedMillis;
        if (millis <= 0) {
            throw new CommandFailure(ExitCodes.ERROR, "nothing was written: the siblings expired during the edit");
        }
        return millis + "ms";
    }

    private static void edit(Path file) throws IOException {
        String editor = CliDirectory.first(
                System.getProperty("gramme.editor"), System.getenv("VISUAL"), System.getenv("EDITOR"), "vi");
        List<String> command =
                new ArrayList<>(List.of(String.valueOf(editor).strip().split("\\s+", -1)));
        command.add(file.toString());
        try {
            int code = new ProcessBuilder(command).inheritIO().start().waitFor();
            if (code != 0) {
                throw new CommandFailure(
                        ExitCodes.ERROR, "nothing was written: " + editor + " exited with code " + code);
            }
        } catch (InterruptedException stop) {
            Thread.currentThread().interrupt();
            throw new CommandFailure(ExitCodes.ERROR, "interrupted");
        }
    }

    private void put(KeyName name, Chosen chosen, CliResponse read, int siblings) {
        WriteOptions write = new WriteOptions();
        write.context = read.header("Gramme-Context");
        Map<String, String> headers = write.headers(tool);
        headers.putAll(chosen.meta());
        if (chosen.contentType() != null && !chosen.contentType().isEmpty()) {
            headers.put("Content-Type", chosen.contentType());
        }
        QueryStringBuilder query = new QueryStringBuilder()
                .add("w", w)
                .add("regions", regions.value)
                .add("ttl", chosen.ttl())
                .add("timeout", tool.timeout);
        CliResponse response = tool.http()
                .send(tool.bases(), new CliRequest("PUT", name.valuePath() + query, headers, chosen.value()))
                .orFail();
        WriteOptions.report(tool, "resolved " + name + ": " + siblings + " siblings became one", response);
    }
}
