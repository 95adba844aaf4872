package io.gramme.cli.data;

import static org.assertj.core.api.Assertions.assertThat;

import io.gramme.cli.FakeNode;
import io.gramme.cli.Gramme;
import io.gramme.cli.api.CliContext;
import io.gramme.cli.command.ExitCodes;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** Tests the writes of resolve that the golden scripts do not cover. */
class ResolveIT {
    private static final String SIBLINGS = """
            {"bucket":"b","key":"k","context":"CTX","siblings":[
             {"tag":"T1","contentType":"image/png","lastModified":"2026-01-01T00:00:00Z","size":3,"base64":"AAH/"},
             {"tag":"T2","contentType":"text/plain","lastModified":"2026-01-01T00:00:05Z","size":1,"text":"x"}]}
            """;

    @TempDir
    Path dir;

    private FakeNode node;
    private final ByteArrayOutputStream err = new ByteArrayOutputStream();

    @BeforeEach
    void start() throws IOException {
        node = new FakeNode();
        node.on("GET /v1/kv/b/k", 200, Map.of("Gramme-Context", "CTX"), SIBLINGS);
        node.on("PUT /v1/kv/b/k", 204, Map.of(), "");
    }

    @AfterEach
    void stop() {
        node.close();
        System.clearProperty("gramme.editor");
    }

    private int run(String... args) {
        PrintStream nullStream = new PrintStream(PrintStream.nullOutputStream(), false, StandardCharsets.UTF_8);
        CliContext context = new CliContext(nullStream, new PrintStream(err, true, StandardCharsets.UTF_8));
        context.endpoints.add(node.address());
        String[] allArgs = new String[args.length + 4];
        System.arraycopy(new String[] {"resolve", "b/k", "-e", node.address()}, 0, allArgs, 0, 4);
        System.arraycopy(args, 0, allArgs, 4, args.length);
        return Gramme.commandLine(context).execute(allArgs);
    }

    private FakeNode.Request lastPut() {
        return node.requests.get(node.requests.size() - 1);
    }

    /** The fake node has one response per path, regardless of the query. The picked sibling is requested by its tag. */
    @Test
    void aPickedSiblingKeepsItsBytesItsTypeAndItsMetadata() {
        node.on(
                "GET /v1/kv/b/k",
                200,
                Map.of("Gramme-Context", "CTX", "Content-Type", "image/png", "Gramme-Meta-Owner", "me"),
                SIBLINGS);
        assertThat(run("--pick", "T1", "--w", "3")).isZero();
        assertThat(node.requests.get(2).line()).isEqualTo("GET /v1/kv/b/k?sibling=T1");
        assertThat(lastPut().line()).isEqualTo("PUT /v1/kv/b/k?w=3");
        assertThat(lastPut().headers())
                .containsEntry("Gramme-Context", "CTX")
                .containsEntry("Content-Type", "image/png")
                .containsEntry("Gramme-Meta-Owner", "me")
                .containsKey("Idempotency-Key");
    }

    @Test
    void theResolvedValueKeepsTheExpiryTime() {
        node.on("GET /v1/kv/b/k", 200, Map.of("Gramme-Context", "CTX", "Gramme-Ttl", "5000ms"), SIBLINGS);
        assertThat(run("--newest")).isZero();
        assertThat(lastPut().line()).isEqualTo("PUT /v1/kv/b/k?ttl=5000ms");
    }

    @Test
    @DisabledOnOs(OS.WINDOWS)
    void editedTextKeepsItsLineBreaks() throws IOException {
        node.on("GET /v1/kv/b/k", 200, Map.of("Gramme-Context", "CTX"), SIBLINGS.replace("\"x\"", "\"one\\ntwo\""));
        setEditorScript("tail -n +4 \"$1\" > \"$1.new\" && mv \"$1.new\" \"$1\"");
        assertThat(run("--editor")).isZero();
        assertThat(lastPut().body()).isEqualTo("one\ntwo");
    }

    @Test
    void requestsTheNewestSiblingByItsTag() {
        assertThat(run("--newest")).isZero();
        assertThat(node.requests.get(2).line()).isEqualTo("GET /v1/kv/b/k?sibling=T2");
    }

    @Test
    void bothReadsUseTheRequestedRegions() {
        assertThat(run("--newest", "--regions", "local")).isZero();
        assertThat(node.requests)
                .extracting(FakeNode.Request::line)
                .containsSequence("GET /v1/kv/b/k?regions=local", "GET /v1/kv/b/k?regions=local&sibling=T2");
    }

    @Test
    void readsAllLiveOwnersWhileKeysAreFailing() {
        node.reportFailingKeys("alive", "alive", "alive");
        assertThat(run("--newest")).isZero();
        assertThat(node.requests)
                .extracting(FakeNode.Request::line)
                .containsSequence("GET /v1/kv/b/k?r=3", "GET /v1/kv/b/k?r=3&sibling=T2");

        node.reportFailingKeys("alive", "alive", "dead");
        assertThat(run("--newest")).isZero();
        assertThat(node.requests).extracting(FakeNode.Request::line).contains("GET /v1/kv/b/k?r=2");
        assertThat(err.toString(StandardCharsets.UTF_8)).contains("not all owners");
    }

    @Test
    @DisabledOnOs(OS.WINDOWS)
    void theEditorShowsAllSiblingsAndTheSavedTextIsWritten() throws IOException {
        Path editorInput = dir.resolve("seen");
        setEditorScript("cp \"$1\" " + editorInput + "\nprintf 'joined\\n' > \"$1\"");
        assertThat(run("--editor")).isZero();
        assertThat(Files.readString(editorInput))
                .contains("<<<<<<< sibling T1\nbase64 AAH/")
                .contains("<<<<<<< sibling T2\nx");
        assertThat(lastPut().body()).isEqualTo("joined");
    }

    @Test
    @DisabledOnOs(OS.WINDOWS)
    void writesNothingIfTheEditorFailsOrLeavesConflictMarkers() throws IOException {
        setEditorScript("exit 3");
        assertThat(run("--editor")).isEqualTo(ExitCodes.ERROR);
        setEditorScript("true");
        assertThat(run("--editor")).isEqualTo(ExitCodes.ERROR);
        assertThat(node.requests).noneMatch(request -> request.line().startsWith("PUT"));
        assertThat(err.toString(StandardCharsets.UTF_8))
                .contains("exited with code 3")
                .contains("still has lines");
    }

    /** Serves two siblings of one type with metadata and a TTL. Each value has one character per byte. */
    private void stubSiblings(String type, String first, String second) {
        String sibling = "{\"tag\":\"T%d\",\"contentType\":\"%s\",\"lastModified\":\"2026-01-01T00:00:0%1$dZ\","
                + "\"metadata\":{\"by\":\"w%1$d\",\"only%1$d\":\"x\"},\"base64\":\"%s\"}";
        Base64.Encoder base64 = Base64.getEncoder();
        String firstSibling =
                sibling.formatted(1, type, base64.encodeToString(first.getBytes(StandardCharsets.ISO_8859_1)));
        String secondSibling =
                sibling.formatted(2, type, base64.encodeToString(second.getBytes(StandardCharsets.ISO_8859_1)));
        Map<String, String> headers = Map.of("Gramme-Context", "CTX", "Gramme-Ttl", "9000000ms");
        node.on("GET /v1/kv/b/k", 200, headers, "{\"siblings\":[" + secondSibling + "," + firstSibling + "]}");
    }

    @Test
    void aUnionKeepsTheTypeCharsetLineEndingsMetadataAndTtl() {
        stubSiblings("text/plain; charset=utf-16le", "a\0\r\0\n\0", "b\0\r\0\n\0");
        assertThat(run("--union")).isZero();
        assertThat(lastPut().body()).isEqualTo("b\0\r\0\n\0a\0\r\0\n\0");
        assertThat(lastPut().line()).endsWith("?ttl=9000000ms");
        assertThat(lastPut().headers())
                .containsEntry("Gramme-Meta-By", "w2")
                .containsKeys("Gramme-Meta-Only1", "Gramme-Meta-Only2");
        stubSiblings("application/cart+json", "[1]", "[2]");
        assertThat(run("--union")).isZero();
        assertThat(lastPut().headers()).containsEntry("Content-Type", "application/cart+json");
    }

    @Test
    @DisabledOnOs(OS.WINDOWS)
    void theEditorChangesOnlyWhatTheUserEdited() throws IOException {
        setEditorScript("sed -e 1d -e '/^<<</,$d' -e s/b/c/ \"$1\" > \"$1.new\" && mv \"$1.new\" \"$1\"");
        stubSiblings("text/plain; charset=utf-16le", "a\0", " \0b\0\r\0\n\0");
        assertThat(run("--editor")).isZero();
        assertThat(lastPut().body()).isEqualTo(" \0c\0\r\0\n\0");
        assertThat(lastPut().headers()).containsEntry("Gramme-Meta-By", "w2");
        assertThat(lastPut().line()).matches(".*ttl=8\\d{6}ms");
        stubSiblings("application/json", "1", "{\"b \\\" ,\":[1e3,{}]}");
        assertThat(run("--editor")).isZero();
        assertThat(lastPut().body()).isEqualTo("{\"c \\\" ,\":[1e3,{}]}");
    }

    @Test
    @DisabledOnOs(OS.WINDOWS)
    void aBinarySiblingThatIsKeptInTheEditorKeepsItsBytes() throws IOException {
        stubSiblings("image/png", "\1\2", "\3");
        setEditorScript("echo 'base64 AQI=' > \"$1\"");
        assertThat(run("--editor")).isZero();
        assertThat(lastPut().body()).isEqualTo("\1\2");
    }

    @Test
    @DisabledOnOs(OS.WINDOWS)
    void rejectsTextThatIsInvalidForItsTypeAndSavesIt() throws IOException {
        setEditorScript("echo '[\"€\",]' > \"$1\"");
        for (String type : List.of("application/json", "text/plain; charset=iso-8859-1")) {
            stubSiblings(type, "1", "2");
            assertThat(run("--editor")).isEqualTo(ExitCodes.ERROR);
        }
        String errors = err.toString(StandardCharsets.UTF_8);
        assertThat(errors).contains("JSON allows no comma before ]").contains("ISO-8859-1");
        List<MatchResult> savedFiles = Pattern.compile("your text is in (.+)")
                .matcher(errors)
                .results()
                .toList();
        assertThat(savedFiles).hasSize(2);
        for (MatchResult match : savedFiles) {
            assertThat(Files.readString(Path.of(match.group(1)))).contains("€");
            Files.delete(Path.of(match.group(1)));
        }
        assertThat(node.requests).noneMatch(request -> request.line().startsWith("PUT"));
    }

    private void setEditorScript(String body) throws IOException {
        Path script = dir.resolve("editor");
        Files.writeString(script, "#!/bin/sh\n" + body + "\n");
        assertThat(script.toFile().setExecutable(true)).isTrue();
        System.setProperty("gramme.editor", script.toString());
    }
}
