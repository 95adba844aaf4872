package io.gramme.cli.data;

import static org.assertj.core.api.Assertions.assertThat;

import io.gramme.cli.FakeNode;
import io.gramme.cli.InProcess;
import io.gramme.cli.InProcess.Ran;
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
    private InputStream stdin;

    @BeforeEach
    void start() throws IOException {
        stdin = System.in;
        node = new FakeNode().on("PATCH /v1/kv/b/k", 200, Map.of(), "{}");
    }

    @AfterEach
    void stop() {
        node.close();
        System.setIn(stdin);
    }

    private Ran run(String... args) {
        List<String> all = new ArrayList<>(List.of(args));
        all.addAll(List.of("-e", node.address()));
        return InProcess.run(all);
    }

    private String sentBy(String... args) {
        Ran ran = run(args);
        assertThat(ran.code()).as(ran.toString()).isZero();
        return node.requests.get(node.requests.size() - 1).body();
    }

    private String saved(String text, String charset) throws IOException {
        byte[] bytes = ("\ufeff" + text).getBytes(Charset.forName(charset));
        System.setIn(new ByteArrayInputStream(bytes));
        return Files.write(dir.resolve("patch.json"), bytes).toString();
    }

    @ParameterizedTest
    @ValueSource(strings = {"UTF-8", "UTF-16LE", "UTF-16BE"})
    void readsFilesAndStdinWithAByteOrderMarkAndCrLf(String charset) throws IOException {
        String patch = "{\"merge\":" + FIELDS + "}";
        assertThat(sentBy("patch", "b/k", "-f", saved(patch, charset))).isEqualTo(patch);
        assertThat(sentBy("patch", "b/k", "-")).isEqualTo(patch);
        assertThat(sentBy("patch", "b/k", "--merge-file", saved(FIELDS + "\r\n", charset)))
                .isEqualTo(patch);
        assertThat(sentBy("patch", "b/k", "--merge", "-")).isEqualTo(patch);
    }

    @Test
    void namesTheFileAndTheLineOfAnError() throws IOException {
        Ran invalid = run("patch", "b/k", "-f", saved("{\n\"inc\": {,}}", "UTF-8"));
        assertThat(invalid.err()).contains("patch.json is not valid JSON: line 2");

        Path latin = Files.write(dir.resolve("latin.json"), FIELDS.getBytes(StandardCharsets.ISO_8859_1));
        assertThat(run("patch", "b/k", "--merge-file", latin.toString()).err()).contains("line 2 is not valid UTF-8");
        assertThat(node.requests).isEmpty();
    }

    @Test
    void escapesElementsAndRejectsBytesThatAreNotText() {
        assertThat(sentBy("patch", "b/k", "--add", "/a\"=\"],\n\\%")).isEqualTo("""
                {"add":{"/a\\"":["\\"],\\n\\\\%"]}}""");
        node.requests.clear();
        for (String argument : List.of("--add=/tags=\udce9", "--merge=\"\udce9\"", "{\"merge\":\"\udce9\"}")) {
            Ran ran = run("patch", "b/k", argument);
            assertThat(ran.code()).isEqualTo(ExitCodes.USAGE);
            assertThat(ran.err()).contains("not valid UTF-8");
        }
        assertThat(node.requests).isEmpty();
    }

    @Test
    void sendsAContextWithoutItsLineEnd() {
        sentBy("patch", "b/k", "--remove", "/tags=old", "--context", "CTX\r\n");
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
                .isEqualTo(new Ran(0, "", "patched b/k; the access token may not read the result\n"));
        assertThat(node.requests)
                .extracting(FakeNode.Request::line)
                .containsExactly("PATCH /v1/kv/b/k?returnbody=true", "PATCH /v1/kv/b/k");
    }

    @Test
    void putConvertsUtf16OnlyForAMergeBucket() throws IOException {
        String file = saved(FIELDS, "UTF-16LE");
        node.on("PUT /v1/kv/b/k", 400, Map.of(), "{\"type\":\"x/invalid-patch\"}");
        node.enqueue("PUT /v1/kv/b/k", 204, Map.of(), "");
        assertThat(sentBy("put", "b/k", "-f", file)).isEqualTo(FIELDS);
        assertThat(sentBy("put", "b/k", "-f", file)).contains("{\0");
    }
}
