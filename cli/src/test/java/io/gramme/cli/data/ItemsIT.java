package io.gramme.cli.data;

import static org.assertj.core.api.Assertions.assertThat;

import io.gramme.cli.FakeNode;
import io.gramme.cli.InProcessCli;
import io.gramme.cli.InProcessCli.Result;
import io.gramme.cli.ShellWords;
import io.gramme.cli.api.KeyName;
import io.gramme.cli.api.RetryPolicy;
import io.gramme.cli.command.ArgumentBytes;
import io.gramme.cli.command.ExitCodes;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The requests that commands send for items: sort keys, ranges, export and import, and older clusters. */
class ItemsIT {
    private static final String RANGE = "GET /v1/items/b/k";
    private static final String PROBE = "GET /v1/items/b/-";
    private static final String LIST = "GET /v1/kv/b";
    private static final String OLDER_MEMBERS = "{\"type\":\"x/older-members\",\"detail\":\"level 3\"}";

    @TempDir
    Path dir;

    private FakeNode node;

    @BeforeEach
    void start() throws IOException {
        System.setProperty("gramme.dir", dir.toString());
        node = new FakeNode();
        node.on("GET /v1/ring", 200, Map.of(), "{\"members\":[]}");
    }

    @AfterEach
    void stop() {
        node.close();
        System.clearProperty("gramme.dir");
    }

    private Result run(String... args) {
        List<String> allArgs = new ArrayList<>(List.of(args));
        allArgs.addAll(List.of("-e", node.address()));
        return InProcessCli.run(allArgs);
    }

    private List<String> requests(String prefix) {
        return node.requests.stream()
                .map(FakeNode.Request::line)
                .filter(line -> line.startsWith(prefix))
                .toList();
    }

    private static String json(String text) {
        return text.replace('\'', '"');
    }

    /** Runs the command that another one suggested, without the alternatives after its first comma. */
    private Result runSuggested(Result result) {
        String line = result.err().substring(result.err().indexOf("next: gramme ") + "next: gramme ".length());
        assertThat(ArgumentBytes.isPrintable(line.strip())).as(line).isTrue();
        return run(ShellWords.of(line.replaceFirst(", or .*", "")).toArray(String[]::new));
    }

    static Stream<String> sortKeys() {
        return Stream.of(
                "a/b",
                "..",
                "50% + a&b",
                "it's \"x\"",
                "-5",
                "-v",
                "--force",
                "--",
                "é🍏",
                "a\nb\0",
                "\udcff",
                "f".repeat(64));
    }

    @ParameterizedTest
    @MethodSource("sortKeys")
    void suggestedCommandsAddressTheSameItem(String sort) {
        String path = "/v1/items/b/k/" + KeyName.percentEncode(sort);
        node.on("GET " + path, 300, Map.of(), json("{'siblings':[{'tag':'TAG','text':'1'},{'tag':'U','text':'2'}]}"));
        node.on("PUT " + path, 204, Map.of(), "");
        for (String command : List.of("get", "resolve")) {
            Result resolved = runSuggested(run(command, "b/k", "--sort=" + sort));
            assertThat(resolved.code()).as(resolved.err()).isZero();
        }
        assertThat(requests("PUT")).containsExactly("PUT " + path, "PUT " + path);
    }

    @ParameterizedTest
    @MethodSource("sortKeys")
    void theSuggestedRangeRepeatsTheQueryWithTheCursor(String bound) {
        node.on(RANGE, 200, Map.of(), json("{'items':[{'sort':'s'}],'next':'C'}"));
        runSuggested(run("range", "b/k", "--prefix=" + bound, "--to", "~", "--reverse", "--limit", "1", "--keys-only"));
        String query = RANGE + "?prefix=" + KeyName.percentEncode(bound) + "&to=~&reverse=true&limit=1";
        assertThat(requests(RANGE)).containsExactly(query + "&values=false", query + "&cursor=C&values=false");
    }

    @Test
    void replaceUsesTheContextOfTheItem() {
        node.on("GET /v1/items/b/k/s", 200, Map.of("Gramme-Context", "ITEM"), "old");
        node.on("PUT /v1/items/b/k/s", 204, Map.of(), "");
        assertThat(run("put", "b/k", "--sort", "s", "new", "--replace").code()).isZero();
        assertThat(node.requests.get(1).headers()).containsEntry("Gramme-Context", "ITEM");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "get b/k --sort s",
                "watch b/k --sort s --count 1",
                "put b/k v --sort s --replace",
                "locate b/k --sort s",
                "range b/k",
                "count b",
                "clear b -y"
            })
    void anOlderNodeIsNotMistakenForAMissingItem(String line) {
        node.on("GET /v1/locate/b/k", 200, Map.of(), "{\"partition\":1}");
        Result result = run(line.split(" ", -1));
        assertThat(result.code()).isEqualTo(ExitCodes.ERROR);
        assertThat(result.err()).contains("does not support collections");
    }

    @Test
    void theLimitOfARangeSpansShortAndEmptyPages() {
        node.on(RANGE, 200, Map.of(), json("{'items':[{'sort':'a'}],'next':'C1'}"))
                .enqueue(RANGE, 200, Map.of(), json("{'items':[],'next':'C2'}"))
                .enqueue(RANGE, 200, Map.of(), json("{'items':[{'sort':'b'},{'sort':'c'}],'next':'C3'}"));
        Result result = run("range", "b/k", "--limit", "3", "--keys-only");
        assertThat(result.out()).isEqualTo("a\nb\nc\n");
        assertThat(result.err()).contains("--cursor C3");
        assertThat(requests(RANGE))
                .containsExactly(
                        RANGE + "?limit=3&values=false",
                        RANGE + "?limit=2&cursor=C1&values=false",
                        RANGE + "?limit=2&cursor=C2&values=false");
    }

    @Test
    void aLargeRangeIsPrintedInPartsUnderOneHeader() {
        String large = json("{'items':[{'sort':'%s','siblings':[{'text':'" + "v".repeat(1 << 20) + "'}]}],'next':'C'}");
        node.on(RANGE, 200, Map.of(), large.formatted("a"))
                .enqueue(RANGE, 200, Map.of(), large.formatted("b"))
                .enqueue(RANGE, 503, Map.of(), "{}");
        Result result = run("range", "b/k", "--all");
        assertThat(result.code()).isEqualTo(ExitCodes.UNAVAILABLE);
        assertThat(result.out().lines().map(line -> line.substring(0, 4).strip()))
                .containsExactly("SORT", "a", "b");
        assertThat(requests(RANGE).get(0)).endsWith("?limit=1000");
    }

    @Test
    void exportIncludesItemsAndImportRestoresThem() throws IOException {
        node.on(PROBE, 200, Map.of(), "{\"items\":[]}");
        node.on(
                LIST,
                200,
                Map.of(),
                json("{'keys':[{'key':'k','siblings':[{'text':'plain'}]},"
                        + "{'key':'k','sort':'a/b','siblings':[{'text':'1'}]},{'key':'k','sortBase64':'AP8='}]}"));
        node.on(
                "GET /v1/items/b/k/%00%FF",
                200, Map.of(), json("{'key':'k','sortBase64':'AP8=','siblings':[{'text':'2'}]}"));
        String file = dir.resolve("b.ndjson").toString();
        assertThat(run("export", "b", file).err()).contains("1 keys and 2 items of b written");
        assertThat(requests(LIST)).singleElement().asString().contains("items=true");
        assertThat(Files.readAllLines(Path.of(file)))
                .map(line -> line.contains(json("'type':'item'")))
                .containsExactly(false, true, true);

        List<String> puts = List.of("PUT /v1/kv/b/k", "PUT /v1/items/b/k/a%2Fb", "PUT /v1/items/b/k/%00%FF");
        puts.forEach(put -> node.on(put, 204, Map.of(), ""));
        Result imported = run("import", file);
        assertThat(imported.code()).isZero();
        assertThat(imported.err()).doesNotContain("stored as items");
        assertThat(node.requests.stream()
                        .filter(request -> request.line().startsWith("PUT"))
                        .collect(Collectors.toMap(FakeNode.Request::line, FakeNode.Request::body)))
                .isEqualTo(Map.of(puts.get(0), "plain", puts.get(1), "1", puts.get(2), "2"));
    }

    @Test
    void importNamesTheLineOfAnItemThatAnOlderClusterCannotStore() throws IOException {
        node.on("PUT /v1/kv/b/k", 204, Map.of(), "");
        Path file = Files.writeString(
                dir.resolve("b.ndjson"), json("{'key':'k','text':'v','port':80}\n{'key':'k','sort':'s','text':'v'}\n"));
        Result result = run("import", file.toString(), "--bucket", "b", "--outstanding", "1");
        assertThat(result.code()).isEqualTo(ExitCodes.ERROR);
        assertThat(result.err())
                .contains("ignoring the unknown field port", "line 2: ", "does not support collections")
                .doesNotContain("stored as items");
    }

    @Test
    void exportOmitsTheItemsParameterOnlyIfThereCanBeNoItemsOrOnRequest() {
        node.on(LIST, 200, Map.of(), "{\"keys\":[]}");
        assertThat(run("export", "b").code()).as("a node of 0.3.0").isZero();
        node.on(PROBE, 409, Map.of(), OLDER_MEMBERS);
        assertThat(run("export", "b").code()).as("a mixed cluster").isZero();
        node.on(PROBE, 503, Map.of(), "{\"type\":\"x/quorum-failed\"}");
        assertThat(run("export", "b", "--no-items").code()).isZero();
        run("export", "b");
        assertThat(requests(LIST)).map(line -> line.contains("items=true")).containsExactly(false, false, false, true);
    }

    @Test
    void exportFailsIfTheFeatureLevelRoseMeanwhile() {
        node.on(LIST, 200, Map.of(), "{\"keys\":[]}");
        node.on(PROBE, 409, Map.of(), OLDER_MEMBERS).enqueue(PROBE, 200, Map.of(), "{\"items\":[]}");
        Result result = run("export", "b");
        assertThat(result.code()).isEqualTo(ExitCodes.UNAVAILABLE);
        assertThat(result.err()).contains("items may be missing");
    }

    @Test
    void anExportResumesOnlyIfItsCompletedPartIncludesItems() throws IOException {
        String page = json("{'keys':[{'key':'k',%s'siblings':[{'text':'v'}]}],'cursor':%s}");
        Path file = dir.resolve("b.ndjson");
        node.on(LIST, 200, Map.of(), page.formatted("", "\"PLAIN\"")).enqueue(LIST, 503, Map.of(), "{}");
        run("export", "b", file.toString());

        node.on(PROBE, 200, Map.of(), "{\"items\":[]}");
        node.on(LIST, 200, Map.of(), page.formatted(json("'sort':'a',"), "\"ITEMS\""))
                .enqueue(LIST, 503, Map.of(), "{}");
        node.requests.clear();
        assertThat(run("export", "b", file.toString()).err()).contains("starting over");
        assertThat(requests(LIST).get(0)).doesNotContain("cursor");

        node.on(LIST, 200, Map.of(), page.formatted(json("'sort':'b',"), "null"));
        assertThat(run("export", "b", file.toString()).err())
                .contains("resuming after 0 keys and 1 items", "0 keys and 2 items of b written");
        assertThat(requests(LIST)).last().asString().contains("cursor=ITEMS");
        assertThat(Files.readAllLines(file)).hasSize(2).allMatch(line -> line.contains("\"sort\""));
    }

    @Test
    void importReportsOnceThatUntypedLinesBecameItems() throws IOException {
        node.on("PUT /v1/items/b/k/1", 204, Map.of(), "").on("PUT /v1/items/b/k/2", 204, Map.of(), "");
        Path file = Files.writeString(
                dir.resolve("b.ndjson"), json("{'key':'k','sort':1,'text':'v'}\n{'key':'k','sort':2,'text':'v'}\n"));
        Result result = run("import", file.toString(), "--bucket", "b");
        assertThat(result.code()).isZero();
        assertThat(result.err()).containsOnlyOnce("stored as items");
    }

    @ParameterizedTest
    @ValueSource(ints = {429, 503})
    void exportRepeatsAProbeThatWasRateLimitedOrFailed(int status) {
        Map<String, String> retryNow = Map.of("Retry-After", "0");
        node.on(LIST, 200, Map.of(), "{\"keys\":[]}");
        node.on(PROBE, status, retryNow, "{}")
                .enqueue(PROBE, 409, Map.of(), OLDER_MEMBERS)
                .enqueue(PROBE, status, retryNow, "{}")
                .enqueue(PROBE, 409, Map.of(), OLDER_MEMBERS);
        assertThat(run("export", "b").code()).isZero();
        assertThat(requests(LIST)).singleElement().asString().doesNotContain("items=true");

        node.requests.clear();
        node.on(PROBE, 409, Map.of(), OLDER_MEMBERS).enqueue(PROBE, status, retryNow, "{}");
        assertThat(run("export", "b").code()).isEqualTo(ExitCodes.UNAVAILABLE);
        assertThat(requests(PROBE)).hasSize(1 + RetryPolicy.MAX_ATTEMPTS);
    }

    @Test
    void aRangeRepeatsAPageThatAnOverloadedNodeRefuses() {
        node.on(RANGE, 503, Map.of("Retry-After", "0"), "{\"type\":\"x/overloaded\"}");
        node.enqueue(RANGE, 200, Map.of(), "{\"items\":[{\"sort\":\"a\"}]}");

        assertThat(run("range", "b/k", "--keys-only").out()).isEqualTo("a\n");
    }
}
