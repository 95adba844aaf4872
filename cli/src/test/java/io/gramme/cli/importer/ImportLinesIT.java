package io.gramme.cli.importer;

import static org.assertj.core.api.Assertions.assertThat;

import io.gramme.cli.FakeNode;
import io.gramme.cli.InProcessCli;
import io.gramme.cli.command.ExitCodes;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests how import parses handwritten and editor-saved lines, and how it reports invalid ones. */
class ImportLinesIT {
    @TempDir
    Path dir;

    private FakeNode node;
    private InputStream originalStdin;

    @BeforeEach
    void start() throws IOException {
        originalStdin = System.in;
        System.setProperty("gramme.dir", dir.resolve("home").toString());
        node = new FakeNode();
        String member = "{\"name\":\"n1\",\"state\":\"alive\",\"data\":\"" + node.address() + "\"}";
        node.on("GET /v1/ring", 200, Map.of(), "{\"members\":[" + member + "]}");
        node.on("PUT /v1/kv/b/k", 204, Map.of(), "");
        node.on("PUT /v1/kv/b/l", 204, Map.of(), "");
    }

    @AfterEach
    void stop() {
        node.close();
        System.setIn(originalStdin);
        System.clearProperty("gramme.dir");
    }

    private InProcessCli.Result importFile(byte[] content) throws IOException {
        Path path = Files.write(dir.resolve("lines.ndjson"), content);
        return InProcessCli.run(List.of("import", path.toString(), "-e", node.address()));
    }

    private List<String> putBodies() {
        return node.requests.stream()
                .filter(request -> request.line().startsWith("PUT"))
                .map(FakeNode.Request::body)
                .toList();
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '`',
            value = {
                "{'bucket':'b','key':'k','data':'v'}                           | data",
                "{'bucket':'b','key':'k','sort':'','text':'v'}                 | sort is empty",
                "{'bucket':'b','key':'k','sort':null,'text':'v'}               | sort is null",
                "{'bucket':'b','key':'k','sort_key':'s','text':'v'}            | did you mean: sort",
                "{'bucket':'b','key':'k','Sort':'s','text':'v'}                | did you mean: sort",
                "{'bucket':'b','key':'k','text':null}                          | text is null",
                "{'bucket':'b','key':'k','value':null}                         | value is null",
                "{'bucket':'b','key':null,'text':'v'}                          | key is null",
                "{'bucket':'b','key':'k'}                                      | value, text or base64",
                "{'bucket':'b','key':'k','siblings':[]}                        | siblings",
                "{'bucket':'b','key':'k','siblings':[{'contentType':'a/b'}]}   | value, text or base64",
                "{'bucket':'b','key':'k','text':'v','base64':'AA=='}           | only one of value",
                "{'bucket':'b','key':'k','text':7}                             | text is not a string",
                "{'bucket':'b','key':'k','text':'v','text':'w'}                | twice",
                "{'bucket':'b','key':'k','base64':'*'}                         | base64",
                "{'bucket':'b','key':'k','text':'v','contenttype':'a/b'}       | contentType",
                "{'bucket':'b','key':'k','text':'v','type':'a/b'}              | contentType",
                "{'bucket':'b','key':'k','text':'v','expire':'x'}              | expires",
                "{'bucket':'b','key':'k','text':'v','expires':'soon'}          | expires",
                "{'bucket':'b','key':'k','text':'v','metadata':['a']}          | metadata",
                "{'bucket':'b','key':'k','text':'v','metadata':{'a b':'c'}}    | metadata",
                "{'bucket':'b','key':'k','value':1,'valueBase64':'Mg=='}       | valueBase64",
                "{'bucket':'b','text':'v'}                                     | missing field key",
                "{'key':'k','text':'v'}                                        | --bucket",
                "{'bucket':'b','key':'','text':'v'}                            | key is empty",
                "{'bucket':'b','key':'k','text':'v'}{'bucket':'b','key':'l','text':'w'} | content after the end",
                "{'bucket':'b','key':'k','text':'v'} nonsense                  | content after the end",
                "[{'bucket':'b','key':'k','text':'v'}]                         | one object per line",
                "[                                                             | one object per line",
                "{                                                             | one object per line",
                "{'bucket':'b','key':'k','value':NaN}                          | column 33: JSON has no NaN",
                "// exported on Monday                                         | JSON has no comments",
                "null                                                          | object",
                "{'bucket':'b','key':'k','text':'v'                            | JSON",
                "bucket,key,text                                               | JSON",
            })
    void anInvalidLineIsReportedByNumberAndStoresNothing(String line, String cause) throws IOException {
        String validLine = "{\"bucket\":\"b\",\"key\":\"l\",\"text\":\"good\"}\n\n";
        InProcessCli.Result result =
                importFile((validLine + line.replace('\'', '"') + "\n").getBytes(StandardCharsets.UTF_8));
        assertThat(result.code()).as(result.err()).isEqualTo(ExitCodes.ERROR);
        assertThat(result.err()).contains("line 3").contains(cause);
        assertThat(putBodies()).isEmpty();
    }

    @Test
    void reportsUndecodableBytesWithTheirLineAndTheRemedy() throws IOException {
        String lines =
                "{\"bucket\":\"b\",\"key\":\"l\",\"text\":\"good\"}\n{\"bucket\":\"b\",\"key\":\"k\",\"text\":\"Äpfel\"}\n";
        InProcessCli.Result result = importFile(lines.getBytes(Charset.forName("windows-1252")));
        assertThat(result.code()).isEqualTo(ExitCodes.ERROR);
        assertThat(result.err()).contains("line 2").contains("UTF-8");
        assertThat(putBodies()).isEmpty();
    }

    @Test
    void readsFilesAsEditorsSaveThem() throws IOException {
        String lines =
                "{\"bucket\":\"b\",\"key\":\"k\",\"text\":\"Äpfel 🍏\"}\n \n{\"bucket\":\"b\",\"key\":\"l\",\"value\": 1.10 }";
        String windows = "\ufeff" + lines.replace("\n", "\r\n") + "\r\n\r\n";
        for (byte[] content : List.of(
                lines.getBytes(StandardCharsets.UTF_8),
                lines.replace('\n', '\r').getBytes(StandardCharsets.UTF_8),
                windows.getBytes(StandardCharsets.UTF_8),
                windows.getBytes(StandardCharsets.UTF_16LE),
                windows.getBytes(StandardCharsets.UTF_16BE),
                windows.substring(1).getBytes(StandardCharsets.UTF_16LE))) {
            node.requests.clear();
            InProcessCli.Result result = importFile(content);
            assertThat(result.code()).as(result.err()).isZero();
            assertThat(putBodies()).containsExactlyInAnyOrder("Äpfel 🍏", "1.10");
            assertThat(result.out()).contains("2 values written, 0 skipped, from 2 lines");
        }
    }

    @Test
    void reportsAndIgnoresUnknownFields() throws IOException {
        InProcessCli.Result result = importFile(
                "{\"bucket\":\"b\",\"key\":\"k\",\"text\":\"v\",\"remark\":\"n\"}\n".getBytes(StandardCharsets.UTF_8));
        assertThat(result.code()).isZero();
        assertThat(result.err()).contains("remark");
        assertThat(putBodies()).containsExactly("v");
    }

    @Test
    void reportsAMissingFileBeforeSendingAnyRequest() {
        InProcessCli.Result result =
                InProcessCli.run(List.of("import", dir.resolve("none").toString(), "-e", node.address()));
        assertThat(result.code()).isEqualTo(ExitCodes.ERROR);
        assertThat(result.err()).contains("none does not exist");
        assertThat(node.requests).isEmpty();
    }

    @Test
    void storesTextAsPlainTextAndSkipsAnEqualUntypedValue() throws IOException {
        byte[] line = "{\"bucket\":\"b\",\"key\":\"k\",\"text\":\"v\"}\n".getBytes(StandardCharsets.UTF_8);
        assertThat(importFile(line).code()).isZero();
        assertThat(node.requests.get(node.requests.size() - 1).headers())
                .containsEntry("Content-Type", "text/plain; charset=utf-8");
        node.on("PUT /v1/kv/b/k", 412, Map.of(), "{\"type\":\"x/precondition-failed\"}");
        node.on("GET /v1/kv/b/k", 200, Map.of(), "{\"siblings\":[{\"base64\":\"dg==\"}]}");
        assertThat(importFile(line).out()).contains("0 values written, 1 skipped");
    }

    @Test
    void importsFromStdin() {
        byte[] lines = "{\"bucket\":\"b\",\"key\":\"k\",\"text\":\"piped\"}\n".getBytes(StandardCharsets.UTF_8);
        System.setIn(new ByteArrayInputStream(lines));
        InProcessCli.Result result = InProcessCli.run(List.of("import", "-", "-e", node.address()));
        assertThat(result.code()).as(result.err()).isZero();
        assertThat(putBodies()).containsExactly("piped");
    }

    @Test
    void writesTheRemainingTtlAndSkipsExpiredValues() throws IOException {
        String line = "{\"bucket\":\"b\",\"key\":\"%s\",\"text\":\"v\",\"expires\":\"%s\"}\n";
        String inOneHour = java.time.Instant.now().plusSeconds(3600).toString();
        InProcessCli.Result result =
                importFile((line.formatted("k", inOneHour) + line.formatted("l", "2020-01-01T00:00:00Z"))
                        .getBytes(StandardCharsets.UTF_8));
        assertThat(result.code()).as(result.err()).isZero();
        assertThat(result.out()).contains("1 values written, 1 skipped, from 2 lines");
        assertThat(result.err()).contains("expired");
        String put = node.requests.get(node.requests.size() - 1).line();
        assertThat(put).matches("PUT /v1/kv/b/k\\?ttl=3[56]\\d{5}ms");
    }

    @Test
    void linesOfTheReleasedVersionAreStillRead() throws IOException {
        String released = "{\"key\":\"k\",\"siblings\":[{\"contentType\":\"application/json\",\"lastModified\":"
                + "\"2026-01-01T00:00:00Z\",\"size\":4,\"value\":null}],\"bucket\":\"b\"}\n"
                + "{\"bucket\":\"b\",\"keyBase64\":\"bA==\",\"siblings\":[{\"lastModified\":\"2026-01-01T00:00:00Z\","
                + "\"size\":2,\"metadata\":{\"by\":\"me\"},\"base64\":\"QUI=\"}]}\n";
        InProcessCli.Result result = importFile(released.getBytes(StandardCharsets.UTF_8));
        assertThat(result.code()).as(result.err()).isZero();
        assertThat(putBodies()).containsExactlyInAnyOrder("null", "AB");
    }
}
