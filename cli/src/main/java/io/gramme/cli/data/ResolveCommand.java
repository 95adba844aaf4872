package io.gramme.cli.data;

import com.fasterxml.jackson.databind.JsonNode;
import io.gramme.cli.api.CliContext;
import io.gramme.cli.api.CliResponse;
import io.gramme.cli.api.KeyName;
import io.gramme.cli.api.NodeHttp.CliRequest;
import io.gramme.cli.api.OversizedKeys;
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
    private static final String SIBLING_MARKER = "<<<<<<< sibling ";
    private static final String TTL_HEADER = "Gramme-Ttl";

    private final CliContext cli;
    private @Nullable Integer readQuorum;

    @Mixin
    KeyArgument key = new KeyArgument();

    @ArgGroup(exclusive = true, multiplicity = "0..1")
    Strategy how = new Strategy();

    @Mixin
    RegionsOption regions = new RegionsOption();

    @Option(names = "--w", paramLabel = "N", description = "Number of durable replicas to wait for.")
    @Nullable
    Integer w;

    /** The mutually exclusive resolution strategies. */
    static final class Strategy {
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

    public ResolveCommand(CliContext cli) {
        this.cli = cli;
    }

    /**
     * The resolved value to write.
     *
     * @param ttl the remaining TTL as the node reported it, if the write needs one
     */
    private record ResolvedValue(
            byte[] value,
            @Nullable String contentType,
            Map<String, String> metadataHeaders,
            @Nullable String ttl) {}

    @Override
    public Integer call() {
        KeyName name = key.parse();
        readQuorum = chooseReadQuorum();
        String path = name.valuePath() + readQuery();
        CliRequest read = new CliRequest("GET", path, Map.of("Accept", GetCommand.SIBLINGS_TYPE), null);
        CliResponse response = name.requireSupported(cli.send(read)).orFail();
        List<JsonNode> siblings = StreamSupport.stream(
                        response.storedJson().path("siblings").spliterator(), false)
                .toList();
        if (siblings.size() < 2) {
            cli.console().reportSuccess(name + " has only one value; nothing to resolve");
            return ExitCodes.OK;
        }
        int newestCount = how.newest ? newest(siblings).size() : 1;
        if (newestCount > 1) {
            return reportUnresolved(
                    newestCount + " siblings were written in the same second, so the newest cannot be determined",
                    name.toCliArguments() + " --pick TAG");
        }
        ResolvedValue resolved = applyStrategy(name, siblings, response.header(TTL_HEADER));
        if (resolved == null) {
            JsonNode document = response.storedJson();
            cli.console().document(document, () -> GetCommand.table(document));
            return reportUnresolved(
                    "choose which of the " + siblings.size() + " siblings to keep",
                    name.toCliArguments() + " --pick TAG, or --union, --newest, --editor");
        }
        put(name, resolved, response, siblings.size());
        return ExitCodes.OK;
    }

    /** Returns {@code null} for the bucket's quorum. */
    private @Nullable Integer chooseReadQuorum() {
        CliResponse response = cli.send(CliRequest.get("/v1/ring"));
        JsonNode ring = response.isSuccess() ? response.json() : Json.object();
        if (!OversizedKeys.mayExist(ring)) {
            return null;
        }
        int quorum = OversizedKeys.largestQuorum(ring);
        int replicas = ring.path("n").asInt();
        if (quorum < replicas) {
            cli.console().warn("not all owners are alive, so some siblings of an oversized key may be missed");
        }
        return quorum > replicas / 2 ? Math.min(quorum, replicas) : null;
    }

    private QueryStringBuilder readQuery() {
        return new QueryStringBuilder()
                .add("r", readQuorum)
                .add("timeout", cli.timeout)
                .add("regions", regions.value);
    }

    /** Prints the command separately, because a failure's text would mask a sort key that resembles a secret. */
    private int reportUnresolved(String problem, String arguments) {
        cli.console().fail(new CommandFailure(ExitCodes.CONFLICT, problem));
        cli.console().suggestNext("gramme resolve " + arguments);
        return ExitCodes.CONFLICT;
    }

    private @Nullable ResolvedValue applyStrategy(KeyName name, List<JsonNode> siblings, @Nullable String ttl) {
        if (how.pick != null) {
            return fetchSibling(name, findByTag(siblings, how.pick));
        }
        if (how.newest) {
            return fetchSibling(name, newest(siblings).get(0));
        }
        if (how.union) {
            return union(siblings, ttl);
        }
        return how.editor ? resolveInEditor(siblings, ttl) : null;
    }

    private static JsonNode findByTag(List<JsonNode> siblings, String tag) {
        List<JsonNode> matching = siblings.stream()
                .filter(sibling -> sibling.path("tag").asText().startsWith(tag))
                .toList();
        if (matching.size() != 1) {
            throw CommandFailure.usage(matching.size() + " siblings have a tag that begins with '" + tag + "'");
        }
        return matching.get(0);
    }

    /** The siblings with the latest timestamp. */
    private static List<JsonNode> newest(List<JsonNode> siblings) {
        Comparator<JsonNode> byTime =
                Comparator.comparing(sibling -> sibling.path("lastModified").asText());
        JsonNode newest = siblings.stream().max(byTime).orElseThrow();
        return siblings.stream()
                .filter(candidate -> byTime.compare(candidate, newest) == 0)
                .toList();
    }

    /** Fetches a sibling's exact bytes, content type, metadata and TTL. */
    private ResolvedValue fetchSibling(KeyName name, JsonNode sibling) {
        QueryStringBuilder query =
                readQuery().add("sibling", sibling.path("tag").asText());
        CliResponse raw = cli.send(CliRequest.get(name.valuePath() + query)).orFail();
        Map<String, String> metadataHeaders = new LinkedHashMap<>();
        raw.headers().forEach((header, value) -> {
            if (header.regionMatches(true, 0, "Gramme-Meta-", 0, "Gramme-Meta-".length())) {
                metadataHeaders.put(header, value);
            }
        });
        return new ResolvedValue(raw.body(), raw.header("Content-Type"), metadataHeaders, raw.header(TTL_HEADER));
    }

    private static ResolvedValue union(List<JsonNode> siblings, @Nullable String ttl) {
        List<SiblingText> texts = decodeSiblings(siblings);
        boolean allJson = texts.stream().allMatch(SiblingText::isJson);
        if (texts.size() < siblings.size() || (!allJson && texts.stream().anyMatch(SiblingText::isJson))) {
            throw new CommandFailure(ExitCodes.CONFLICT, "--union requires the siblings to be all JSON or all text");
        }
        String merged;
        if (allJson) {
            merged = Json.compact(UnionMerge.mergeJson(texts.stream()
                            .map(text -> parseJson(text.text(), "a sibling"))
                            .toList())
                    .orElseThrow(() -> new CommandFailure(
                            ExitCodes.CONFLICT,
                            "the siblings have conflicting values that a union cannot merge",
                            "resolve with --editor")));
        } else {
            merged = UnionMerge.mergeLines(texts.stream().map(SiblingText::text).toList());
        }
        return new ResolvedValue(texts.get(0).encode(merged), texts.get(0).contentType(), mergeMetadata(siblings), ttl);
    }

    private static List<SiblingText> decodeSiblings(List<JsonNode> siblings) {
        return siblings.stream()
                .flatMap(sibling -> SiblingText.of(sibling).stream())
                .toList();
    }

    /** Combines the siblings' metadata as headers; the later sibling wins where it differs. */
    private static Map<String, String> mergeMetadata(List<JsonNode> siblings) {
        Map<String, String> headers = new LinkedHashMap<>();
        siblings.stream()
                .sorted(Comparator.comparing(s -> s.path("lastModified").asText()))
                .flatMap(sibling -> sibling.path("metadata").properties().stream())
                .forEach(entry -> headers.put(
                        "Gramme-Meta-" + entry.getKey(), entry.getValue().asText()));
        return headers;
    }

    private static JsonNode parseJson(String json, String subject) {
        try {
            JsonNode value = Json.readStrict(json);
            if (!value.isMissingNode()) {
                return value;
            }
        } catch (IOException invalid) {
            // Reported below, without the parser's own message.
        }
        throw new CommandFailure(
                ExitCodes.ERROR, "nothing was written: " + subject + " is not valid JSON: " + JsonSyntax.explain(json));
    }

    private static ResolvedValue resolveInEditor(List<JsonNode> siblings, @Nullable String ttl) {
        long startNanos = System.nanoTime();
        try {
            Path file = Files.createTempFile("gramme-", ".txt");
            String editedText = editSiblings(file, siblings);
            try {
                ResolvedValue resolved = fromEditedText(
                        editedText, siblings, remainingTtl(ttl, (System.nanoTime() - startNanos) / 1_000_000));
                Files.deleteIfExists(file);
                return resolved;
            } catch (CommandFailure invalid) {
                throw new CommandFailure(
                        invalid.exitCode(), invalid.getMessage() + "; your text is in " + file, invalid.nextStep());
            }
        } catch (IOException e) {
            throw new CommandFailure(ExitCodes.ERROR, "the editor failed: " + e.getMessage());
        }
    }

    /** Runs the editor on all siblings and returns the saved text. Deletes the file if the user aborted the edit. */
    private static String editSiblings(Path file, List<JsonNode> siblings) throws IOException {
        try {
            StringBuilder text = new StringBuilder();
            for (JsonNode sibling : siblings) {
                String lineEnding =
                        SiblingText.of(sibling).map(SiblingText::lineEnding).orElse("\n");
                text.append(SIBLING_MARKER)
                        .append(sibling.path("tag").asText())
                        .append(lineEnding)
                        .append(editable(sibling));
            }
            Files.writeString(file, text);
            runEditor(file);
            String editedText = TextDecoding.decode(Files.readAllBytes(file));
            if (editedText.contains(SIBLING_MARKER) || editedText.isBlank()) {
                throw new CommandFailure(
                        ExitCodes.ERROR,
                        "nothing was written: the text is empty or still has lines with " + SIBLING_MARKER);
            }
            return editedText;
        } catch (IOException | CommandFailure e) {
            Files.deleteIfExists(file);
            throw e;
        }
    }

    private static String editable(JsonNode sibling) {
        return SiblingText.of(sibling)
                .map(SiblingText::editable)
                .orElseGet(() -> "base64 " + Base64.getEncoder().encodeToString(StoredJson.bytes(sibling)) + "\n");
    }

    /** A sibling that the user kept unchanged keeps its bytes; other text takes the form of the first text sibling. */
    private static ResolvedValue fromEditedText(String editedText, List<JsonNode> siblings, @Nullable String ttl) {
        for (JsonNode sibling : siblings) {
            if (editedText.equals(editable(sibling))) {
                return new ResolvedValue(
                        StoredJson.bytes(sibling), sibling.path("contentType").asText(), mergeMetadata(siblings), ttl);
            }
        }
        String type = siblings.get(0).path("contentType").asText();
        SiblingText template = decodeSiblings(siblings).stream()
                .findFirst()
                .orElse(new SiblingText(type, "", StandardCharsets.UTF_8, false));
        if (template.isJson()) {
            parseJson(editedText, "the text");
        }
        return new ResolvedValue(
                template.encode(template.restoreFormat(editedText)),
                template.contentType(),
                mergeMetadata(siblings),
                ttl);
    }

    /** Subtracts the time spent in the editor from a TTL. */
    private static @Nullable String remainingTtl(@Nullable String ttl, long elapsedMillis) {
        if (ttl == null) {
            return null;
        }
        long millis = Long.parseLong(ttl.replace("ms", "")) - elapsedMillis;
        if (millis <= 0) {
            throw new CommandFailure(ExitCodes.ERROR, "nothing was written: the siblings expired during the edit");
        }
        return millis + "ms";
    }

    private static void runEditor(Path file) throws IOException {
        String editor = CliDirectory.firstNonBlank(
                System.getProperty("gramme.editor"), System.getenv("VISUAL"), System.getenv("EDITOR"), "vi");
        List<String> command =
                new ArrayList<>(List.of(String.valueOf(editor).strip().split("\\s+", -1)));
        command.add(file.toString());
        try {
            int exitCode = new ProcessBuilder(command).inheritIO().start().waitFor();
            if (exitCode != 0) {
                throw new CommandFailure(
                        ExitCodes.ERROR, "nothing was written: " + editor + " exited with code " + exitCode);
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new CommandFailure(ExitCodes.ERROR, "interrupted");
        }
    }

    private void put(KeyName name, ResolvedValue resolved, CliResponse readResponse, int siblingCount) {
        WriteOptions writeOptions = new WriteOptions();
        writeOptions.context = readResponse.header("Gramme-Context");
        Map<String, String> headers = writeOptions.headers(cli);
        headers.putAll(resolved.metadataHeaders());
        if (resolved.contentType() != null && !resolved.contentType().isEmpty()) {
            headers.put("Content-Type", resolved.contentType());
        }
        QueryStringBuilder query = new QueryStringBuilder()
                .add("w", w)
                .add("regions", regions.value)
                .add("ttl", resolved.ttl())
                .add("timeout", cli.timeout);
        CliResponse response = cli.send(new CliRequest("PUT", name.valuePath() + query, headers, resolved.value()))
                .orFail();
        WriteOptions.report(cli, "resolved " + name + ": " + siblingCount + " siblings became one", response);
    }
}
