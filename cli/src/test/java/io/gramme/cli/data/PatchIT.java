package io.gramme.cli.data;

import static org.assertj.core.api.Assertions.assertThat;

import io.gramme.cli.FakeNode;
import io.gramme.cli.InProcessCli;
import io.gramme.cli.InProcessCli.Result;
import io.gramme.cli.command.ExitCodes;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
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
import org.junit.jupiter.params.provider.ValueSource;

/** The inputs of patch and put that the golden files cannot hold: files, stdin and arbitrary bytes. */
class PatchIT {
    private static final String FIELDS = "{\r\n  \"é\": 1.10\r\n}";

    @TempDir
    Path dir;

    private FakeNode node;
    private InputStream originalStdin;

    @BeforeEach
    void start() throws IOException {
        originalStdin = System.in;
        node = new FakeNode().on("PATCH /v1/kv/b/k", 200, Map.of(), "{}");
    }

    @AfterEach
    void stop() {
        node.close();
        System.setIn(originalStdin);
    }

    private Result run(String... args) {
        List<String> allArgs = new ArrayList<>(List.of(args));
        allArgs.addAll(List.of("-e", node.address()));
        return InProcessCli.run(allArgs);
    }

    private String bodySentBy(String... args) {
        Result result = run(args);
        assertThat(result.code()).as(result.toString()).isZero();
        return node.requests.get(node.requests.size() - 1).body();
    }

    private String writeFileAndStdin(String text, String charset) throws IOException {
        byte[] bytes = ("\ufeff" + text).getBytes(Charset.forName(charset));
        System.setIn(new ByteArrayInputStream(bytes));
        return Files.write(dir.resolve("patch.json"), bytes).toString();
    }

    @ParameterizedTest
    @ValueSource(strings = {"UTF-8", "UTF-16LE", "UTF-16BE"})
    void readsFilesAndStdinWithAByteOrderMarkAndCrLf(String charset) throws IOException {
        String patch = "{\"merge\":" + FIELDS + "}";
        assertThat(bodySentBy("patch", "b/k", "-f", writeFileAndStdin(patch, charset)))
                .isEqualTo(patch);
        assertThat(bodySentBy("patch", "b/k", "-")).isEqualTo(patch);
        assertThat(bodySentBy("patch", "b/k", "--merge-file", writeFileAndStdin(FIELDS + "\r\n", charset)))
                .isEqualTo(patch);
        assertThat(bodySentBy("patch", "b/k", "--merge", "-")).isEqualTo(patch);
    }

    @Test
    void namesTheFileAndTheLineOfAnError() throws IOException {
        Result invalid = run("patch", "b/k", "-f", writeFileAndStdin("{\n\"inc\": {,}}", "UTF-8"));
        assertThat(invalid.err()).contains("patch.json is not valid JSON: line 2");

        Path latin = Files.write(dir.resolve("latin.json"), FIELDS.getBytes(StandardCharsets.ISO_8859_1));
        assertThat(run("patch", "b/k", "--merge-file", latin.toString()).err()).contains("line 2 is not valid UTF-8");
        assertThat(node.requests).isEmpty();
    }

    @Test
    void escapesElementsAndRejectsBytesThatAreNotText() {
        assertThat(bodySentBy("patch", "b/k", "--add", "/a\"=\"],\n\\%")).isEqualTo("""
                {"add":{"/a\\"":["\\"],\\n\\\\%"]}}""");
        node.requests.clear();
        for (String argument : List.of("--add=/tags=\udce9", "--merge=\"\udce9\"", "{\"merge\":\"\udce9\"}")) {
            Result result = run("patch", "b/k", argument);
            assertThat(result.code()).isEqualTo(ExitCodes.USAGE);
            assertThat(result.err()).contains("not valid UTF-8");
        }
        assertThat(node.requests).isEmpty();
    }

    @Test
    void sendsAContextWithoutItsLineEnd() {
        bodySentBy("patch", "b/k", "--remove", "/tags=old", "--context", "CTX\r\n");
        assertThat(node.requests.get(0).headers())
                .containsEntry("Gramme-Context", "CTX")
                .containsEntry("Content-Type", "application/vnd.gramme.patch+json");
    }

    @Test
    void incrementsWithATokenThatMayOnlyWrite() {
        node.on("PATCH /v1/kv/b/k", 403, Map.of(), "{\"type\":\"x/forbidden\"}");
        assertThat(run("inc", "b/k").code()).isEqualTo(ExitCodes.AUTH);

        node.requests.clear();
        node.enqueue("PATCH /v1/kv/b/k", 204, Map.of(), "");
        assertThat(run("inc", "b/k"))
                .isEqualTo(new Result(0, "", "patched b/k; the access token may not read the result\n"));
        assertThat(node.requests)
                .extracting(FakeNode.Request::line)
                .containsExactly("PATCH /v1/kv/b/k?returnbody=true", "PATCH /v1/kv/b/k");
    }

    @Test
    void putConvertsUtf16OnlyForAMergeBucket() throws IOException {
        String file = writeFileAndStdin(FIELDS, "UTF-16LE");
        node.on("PUT /v1/kv/b/k", 400, Map.of(), "{\"type\":\"x/invalid-patch\"}");
        node.enqueue("PUT /v1/kv/b/k", 204, Map.of(), "");
        assertThat(bodySentBy("put", "b/k", "-f", file)).isEqualTo(FIELDS);
        assertThat(bodySentBy("put", "b/k", "-f", file)).contains("{\0");
    }

    @Test
    void changesFieldsByPath() {
        assertThat(bodySentBy(
                        "patch", "b/k", "--set", "/a=1", "--set", "/b:=1.10", "--replace", "/c:={}", "--unset", "/d"))
                .isEqualTo("{\"unset\":[\"/d\"],\"replace\":{\"/c\":{}},\"set\":{\"/a\":\"1\",\"/b\":1.10}}");
        assertThat(run("patch", "b/k", "--set", "/a=1", "--set", "/a=2").err()).contains("'/a' twice");
        assertThat(run("patch", "b/k", "--replace", "/c={}").err()).contains("PATH:=JSON");
        assertThat(run("patch", "b/k", "{}", "--unset", "/a").code()).isEqualTo(ExitCodes.USAGE);

        node.on("PATCH /v1/kv/b/k", 409, Map.of(), "{\"type\":\"x/older-members\"}");
        assertThat(run("patch", "b/k", "--unset", "/a").err()).contains("feature level 5", "use --merge");
    }

    @Test
    void sendsConditionsAndRenewals() {
        assertThat(bodySentBy("patch", "b/k", "--renew", "--ttl", "1h", "--if-match", "e1"))
                .isEqualTo("{\"renew\":true}");
        assertThat(bodySentBy("inc", "b/k", "--renew", "--if-exists")).isEqualTo("{\"inc\":{\"\":1},\"renew\":true}");
        bodySentBy("patch", "b/k", "--inc", "/n=1", "--if-absent");

        assertThat(node.requests.get(0).headers()).containsEntry("If-Match", "e1");
        assertThat(node.requests.get(1).headers()).containsEntry("If-Match", "*");
        assertThat(node.requests.get(2).headers()).containsEntry("If-None-Match", "*");
        assertThat(run("inc", "b/k", "--if-exists", "--if-absent").code()).isEqualTo(ExitCodes.USAGE);
    }
}
