package io.gramme.cli.data;

import static org.assertj.core.api.Assertions.assertThat;

import io.gramme.cli.FakeNode;
import io.gramme.cli.InProcessCli;
import io.gramme.cli.InProcessCli.Result;
import io.gramme.cli.command.ExitCodes;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Exports and imports of strong keys. */
class StrongTransferIT {
    private static final String PLAIN_LIST = "GET /v1/kv/b";
    private static final String STRONG_LIST = "GET /v1/strong/b";
    private static final String PLAIN_LINE = json("{'key':'p','siblings':[{'text':'v'}],'bucket':'b'}\n");

    @TempDir
    Path dir;

    private FakeNode node;

    @BeforeEach
    void start() throws IOException {
        System.setProperty("gramme.dir", dir.toString());
        node = new FakeNode();
        node.on("GET /v1/ring", 200, Map.of(), "{\"members\":[]}");
        node.on(PLAIN_LIST, 200, Map.of(), page("p", null));
    }

    @AfterEach
    void stop() {
        node.close();
        System.clearProperty("gramme.dir");
    }

    private static String json(String text) {
        return text.replace('\'', '"');
    }

    private static String page(String key, String cursor) {
        return json("{'keys':[{'key':'" + key + "','siblings':[{'text':'v'}]}]"
                + (cursor == null ? "" : ",'cursor':'" + cursor + "'") + "}");
    }

    private static String strongLine(String key) {
        return json("{'key':'" + key + "','siblings':[{'text':'v'}],'bucket':'b','type':'strong'}\n");
    }

    private Result run(String... args) {
        List<String> allArgs = new ArrayList<>(List.of(args));
        allArgs.addAll(List.of("-e", node.address()));
        return InProcessCli.run(allArgs);
    }

    private Result importLines(String lines, String option) throws IOException {
        String file = Files.writeString(dir.resolve("in.ndjson"), lines).toString();
        return run("import", file, option);
    }

    private List<FakeNode.Request> requests(String prefix) {
        return node.requests.stream()
                .filter(request -> request.line().startsWith(prefix))
                .toList();
    }

    @Test
    void exportsStrongKeysButNoLocks() {
        String lock = "'siblings':[{'contentType':'application/vnd.gramme.lock','base64':'AA=='}]";
        node.on(STRONG_LIST, 200, Map.of(), json("{'keys':[{'key':'held'," + lock + "},{'key':'s'},{'key':'l'}]}"));
        node.on("GET /v1/strong/b/s", 200, Map.of(), json("{'key':'s','siblings':[{'text':'v'}]}"));
        node.on("GET /v1/strong/b/l", 200, Map.of(), json("{'key':'l'," + lock + "}"));
        assertThat(run("export", "b").out()).isEqualTo(PLAIN_LINE + strongLine("s"));
        assertThat(run("export", "b", "--strong").out()).isEqualTo(strongLine("s"));
        assertThat(run("export", "b", "--no-items").out()).isEqualTo(PLAIN_LINE);
    }

    @ParameterizedTest
    @CsvSource({
        "404, no-such-route, 0, 1",
        "409, older-members, 0, 1",
        "409, strong-disabled, 0, 1",
        "503, not-enough-replicas, 5, 5"
    })
    void omitsStrongKeysOnlyIfTheClusterHasNone(int status, String problem, int exitCode, int strongExitCode) {
        node.on(STRONG_LIST, status, Map.of(), json("{'type':'x/" + problem + "'}"));
        assertThat(run("export", "b").code()).isEqualTo(exitCode);
        assertThat(run("export", "b", "--strong").code()).isEqualTo(strongExitCode);
    }

    @Test
    void resumesAnExportWithinTheStrongKeys() throws IOException {
        Path file = dir.resolve("out.ndjson");
        node.on(STRONG_LIST, 200, Map.of(), page("s1", "C"));
        node.enqueue(STRONG_LIST, 503, Map.of(), "{}");
        assertThat(run("export", "b", file.toString()).code()).isEqualTo(ExitCodes.UNAVAILABLE);

        node.on(STRONG_LIST, 200, Map.of(), page("s2", null));
        assertThat(run("export", "b", file.toString()).err()).contains("1 keys and 2 strong keys of b written");
        assertThat(file).hasContent(PLAIN_LINE + strongLine("s1") + strongLine("s2"));
        assertThat(requests(STRONG_LIST).get(2).line()).contains("cursor=C");
    }

    @ParameterizedTest
    @CsvSource({
        "--w=3, /v1/kv/b/p?w=3, /v1/strong/b/s",
        "--strong, /v1/strong/b/p, /v1/strong/b/s",
        "--plain, /v1/kv/b/p, /v1/kv/b/s"
    })
    void importsEachLineAsItsKindUnlessItConverts(String option, String plainPath, String strongPath)
            throws IOException {
        node.on("PUT " + plainPath.replace("?w=3", ""), 204, Map.of(), "").on("PUT " + strongPath, 204, Map.of(), "");
        Result result = importLines(PLAIN_LINE + strongLine("s"), option);
        assertThat(result.code()).as(result.err()).isZero();
        assertThat(requests("PUT"))
                .extracting(FakeNode.Request::line)
                .containsExactlyInAnyOrder("PUT " + plainPath, "PUT " + strongPath);
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '"',
            value = {
                "'siblings':[{'text':'1'},{'text':'2'}] | the line has 2 siblings",
                "'sort':'a','text':'1' | an item of a collection cannot be a strong key"
            })
    void refusesLinesThatDoNotFitAStrongKey(String fields, String message) throws IOException {
        Result result = importLines(json("{'bucket':'b','key':'k'," + fields + "}"), "--strong");
        assertThat(result.code()).isEqualTo(ExitCodes.ERROR);
        assertThat(result.err()).contains("line 1: ", message);
        assertThat(requests("PUT")).isEmpty();
    }

    @ParameterizedTest
    @CsvSource({"v, -q, 0, 1", "other, -q, 4, 1", "other, --skip-existing, 0, 1", "other, --replace, 0, 2"})
    void overwritesADifferentValueOnlyOnRequest(String stored, String option, int exitCode, int putCount)
            throws IOException {
        node.on("PUT /v1/strong/b/s", 412, Map.of(), "").enqueue("PUT /v1/strong/b/s", 204, Map.of(), "");
        node.on("GET /v1/strong/b/s", 200, Map.of(), json("{'siblings':[{'text':'" + stored + "'}]}"));
        assertThat(importLines(strongLine("s"), option).code()).isEqualTo(exitCode);
        assertThat(requests("PUT"))
                .extracting(request -> request.headers().get("Idempotency-Key"))
                .hasSize(putCount)
                .doesNotHaveDuplicates();
    }

    @Test
    void aRepeatedImportDoesNotReuseTheIdOfARefusedWrite() throws IOException {
        node.on("PUT /v1/kv/b/p", 204, Map.of(), "").on("PUT /v1/strong/b/s", 412, Map.of(), "");
        node.on("GET /v1/strong/b/s", 200, Map.of(), json("{'siblings':[{'text':'other'}]}"));
        importLines(PLAIN_LINE + strongLine("s"), "--outstanding=1");
        importLines(PLAIN_LINE + strongLine("s"), "--outstanding=1");
        assertThat(requests("PUT /v1/kv")).as("a conflict leaves no checkpoint").hasSize(2);
        assertThat(requests("PUT /v1/strong"))
                .extracting(request -> request.headers().get("Idempotency-Key"))
                .hasSize(2)
                .doesNotHaveDuplicates();
    }
}
