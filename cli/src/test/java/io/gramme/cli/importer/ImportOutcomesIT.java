package io.gramme.cli.importer;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.gramme.cli.FakeNode;
import io.gramme.cli.Gramme;
import io.gramme.cli.InProcessCli;
import io.gramme.cli.InProcessCli.Result;
import io.gramme.cli.command.ExitCodes;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests what an import does with duplicate keys, existing values and values that the target rejects. */
class ImportOutcomesIT {
    private static final String CSV = "id,n\nk,2\n";

    @TempDir
    Path dir;

    private FakeNode node;
    private InputStream originalStdin;

    @BeforeEach
    void start() throws IOException {
        originalStdin = System.in;
        System.setProperty("gramme.dir", dir.resolve("home").toString());
        node = new FakeNode();
        node.on("GET /v1/ring", 200, Map.of(), json("{'members':[{'state':'alive','data':'" + node.address() + "'}]}"));
        List.of("k", "l", "m").forEach(key -> node.on("PUT /v1/kv/b/" + key, 204, Map.of(), ""));
    }

    @AfterEach
    void stop() {
        node.close();
        System.setIn(originalStdin);
        System.clearProperty("gramme.dir");
        System.clearProperty("gramme.inTerminal");
    }

    private static String json(String text) {
        return text.replace('\'', '"');
    }

    private static String line(String key, String value) {
        return json("{'key':'" + key + "','value':" + value + "}\n");
    }

    private static void type(String text) {
        System.setIn(new ByteArrayInputStream(text.getBytes(StandardCharsets.UTF_8)));
    }

    private Result run(String... args) {
        List<String> allArgs = new ArrayList<>(List.of(args));
        allArgs.addAll(List.of("-e", node.address()));
        return InProcessCli.run(allArgs);
    }

    private Result importText(String text, String... options) throws IOException {
        Path file = Files.writeString(dir.resolve("input"), text);
        List<String> args = new ArrayList<>(List.of("import", file.toString(), "--bucket=b", "--outstanding=1"));
        args.addAll(List.of(options));
        return run(args.toArray(String[]::new));
    }

    private void setSiblings(String setting) {
        node.on("GET /v1/buckets/b", 200, Map.of(), json("{'siblings':'" + setting + "'}"));
    }

    private void givenStored(String value) {
        node.on("PUT /v1/kv/b/k", 412, Map.of(), "").enqueue("PUT /v1/kv/b/k", 204, Map.of(), "");
        givenReadable("k", value);
    }

    private void givenReadable(String key, String value) {
        String sibling = "{'contentType':'application/json','value':" + value + "}";
        node.on("GET /v1/kv/b/" + key, 200, Map.of(), json("{'context':'C','siblings':[" + sibling + "]}"));
    }

    private void refuse(String key, int status, String problem) {
        node.on("PUT /v1/kv/b/" + key, status, Map.of(), json("{'type':'x/" + problem + "','detail':'no'}"));
    }

    private List<FakeNode.Request> puts() {
        return node.requests.stream()
                .filter(request -> request.line().startsWith("PUT"))
                .toList();
    }

    private void givenIndex(String fields, String term) {
        node.on(
                "GET /v1/indexes/b",
                200,
                Map.of(),
                json("{'indexes':[{'name':'i','entersArrays':true,'fields':[" + fields + "]}]}"));
        node.on("GET /v1/find/b/i", 200, Map.of(), json("{'rows':[{'key':'x','term':[" + term + "]}]}"));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            id,n¶k,21¶l,n/a | '/n'       | 5     | has text in '/n', but the index i has numbers | --null=n/a
            id,n¶k,21       | '/id','/n' | 'a','07' | has numbers in '/n', but the index i has text | --type=n=text
            id,N¶k,21       | '/n'       | 5     | spells it 'N', so for a table, pass --rename N=n | --rename=N=n
            """)
    void asksBeforeRecordsDropOutOfAnIndex(String sample, String fields, String term, String warning, String remedy)
            throws IOException {
        givenIndex(fields, term);
        String text = sample.replace('¶', '\n');
        System.setProperty("gramme.inTerminal", "true");
        type("n\n");
        Result declined = importText(text, "--key-field=id");
        assertThat(declined.err()).contains(json(warning));
        assertThat(puts()).isEmpty();

        Result corrected = importText(text, "--key-field=id", "--quiet", remedy);
        assertThat(corrected.err()).isEmpty();
        assertThat(corrected.code()).isZero();
    }

    @Test
    void followsTheFieldsOfAnIndexIntoArrays() throws IOException {
        givenIndex("'/a/n','/xy/1','/tags'", "1,2,'t'");
        String record = json("{'id':'k','a':[{'n':1},{}],'xy':['x',2],'tags':['u']}");
        assertThat(importText(record, "--key-field=id").err()).isEmpty();
        Result result = importText(record.replace("\"u\"", "7"), "--key-field=id");
        assertThat(result.err()).contains(json("numbers in '/tags'"));
        assertThat(result.code()).isZero();
    }

    @Test
    void warnsIfOnlySomeRecordsWouldDropOutOfAnEmptyIndex() throws IOException {
        givenIndex("'/v'", "");
        assertThat(importText(json("{'id':'k','v':1}\n{'id':'l','v':'2'}"), "--key-field=id")
                        .err())
                .contains("numbers and text");
        assertThat(importText(json("{'id':'k','v':1}\n{'id':'l','V':2}"), "--key-field=id")
                        .err())
                .contains("omit some records", json("spells it 'V'"));
    }

    @Test
    void warnsOfAnOlderIndexThatDoesNotEnterArrays() throws IOException {
        givenIndex("'/a/n'", "1");
        node.on("GET /v1/indexes/b", 200, Map.of(), json("{'indexes':[{'name':'i','fields':['/a/n']}]}"));
        assertThat(importText(json("{'id':'k','a':{'n':[1]}}"), "--key-field=id")
                        .err())
                .isEmpty();
        assertThat(importText(json("{'id':'k','a':[{'n':1}]}"), "--key-field=id")
                        .err())
                .contains("through an array");
    }

    @Test
    void importsIfTheIndexesCannotBeRead() throws IOException {
        node.on("GET /v1/indexes/b", 503, Map.of(), "{}");
        Result result = importText(CSV, "--key-field=id");
        assertThat(result.err()).contains("cannot compare the file with the bucket's indexes");
        assertThat(result.code()).isZero();
    }

    @ParameterizedTest
    @ValueSource(strings = {"keep", "lww", "merge"})
    void writesOnlyTheLastLineOfAKey(String setting) throws IOException {
        setSiblings(setting);
        Result result = importText(line("k", "1") + line("k", "2") + line("l", "3") + line("k", "4"));
        assertThat(puts()).extracting(FakeNode.Request::body).containsExactly("3", "4");
        assertThat(result.out()).isEqualTo("2 values written, 0 skipped, from 4 lines; 2 duplicates ignored\n");
        assertThat(result.err()).contains("line 1 is ignored");
    }

    @Test
    void theLastLineOfAPipeWinsAcrossAResume() {
        String lines = line("k", "1") + line("l", "2") + line("m", "3") + line("k", "4");
        refuse("m", 400, "invalid-parameter");
        type(lines);
        assertThat(run("import", "-", "--bucket=b", "--outstanding=1").code()).isEqualTo(ExitCodes.ERROR);
        node.on("PUT /v1/kv/b/m", 204, Map.of(), "");
        givenReadable("l", "2");
        type(lines);
        Result resumed = run("import", "-", "--bucket=b", "--outstanding=1");
        assertThat(resumed.err()).contains("resuming after line 2");
        assertThat(resumed.out()).endsWith("from 4 lines; 1 imported earlier; 1 duplicates ignored\n");
        assertThat(puts()).extracting(FakeNode.Request::body).containsExactly("2", "3", "3", "4");
    }

    @Test
    void resumesAUtf16FileWithMixedLineEnds() throws IOException {
        String text = "\ufeff" + line("k", "'ä'").replace("\n", "\r\n")
                + line("l", "'ö'").replace('\n', '\r') + line("m", "3").strip();
        Path file = Files.writeString(dir.resolve("wide.jsonl"), text, StandardCharsets.UTF_16LE);
        String[] args = {"import", file.toString(), "--bucket=b", "--outstanding=1"};
        refuse("l", 400, "invalid-parameter");
        assertThat(run(args).code()).isEqualTo(ExitCodes.ERROR);
        node.on("PUT /v1/kv/b/l", 204, Map.of(), "");
        givenReadable("k", "'ä'");

        assertThat(run(args).err()).contains("resuming after line 1");

        assertThat(puts()).extracting(FakeNode.Request::body).containsExactly("\"ä\"", "\"ö\"", "\"ö\"", "3");
    }

    @Test
    void writesARecordAgainThatItsBucketHasLost() {
        String lines = json("{'bucket':'a','key':'k','value':1}\n{'bucket':'b','key':'l','value':2}\n"
                + "{'bucket':'b','key':'m','value':3}");
        node.on("PUT /v1/kv/a/k", 204, Map.of(), "");
        givenReadable("l", "2");
        refuse("m", 400, "invalid-parameter");
        type(lines);
        run("import", "-", "--outstanding=1");
        node.on("PUT /v1/kv/b/m", 204, Map.of(), "");
        type(lines);
        Result repeated = run("import", "-", "--outstanding=1");
        assertThat(repeated.out()).isEqualTo("2 values written, 0 skipped, from 3 lines; 1 imported earlier\n");
    }

    @ParameterizedTest
    @CsvSource({"--replace, 0, 1 values replaced", "--quiet, 4, already has a different value"})
    void aCheckpointDoesNotHideAValueThatHasChangedSince(String option, int exitCode, String message)
            throws IOException {
        String table = "id,n\nk,2\nl,2\nm,2\n";
        refuse("m", 400, "invalid-parameter");
        importText(table, "--key-field=id", option);
        node.on("PUT /v1/kv/b/m", 204, Map.of(), "");
        givenStored("{'id':'k','n':1}");
        givenReadable("l", "{'id':'l','n':2}");

        Result resumed = importText(table, "--key-field=id", option);

        assertThat(resumed.out() + resumed.err()).contains(message);
        assertThat(resumed.code()).isEqualTo(exitCode);
    }

    /** The prompt for an lww bucket comes between the pass that checks and the one that writes. */
    @ParameterizedTest
    @CsvSource({"'l,k', 1", "'k,l,m', 1", "k, 1", "'k,l', 0"})
    void failsIfTheFileChangesBetweenTwoPasses(String newKeys, int exitCode) throws IOException {
        setSiblings("lww");
        System.setProperty("gramme.inTerminal", "true");
        System.setIn(new ByteArrayInputStream("y\n".getBytes(StandardCharsets.UTF_8)) {
            @Override
            public synchronized int read(byte[] bytes, int offset, int length) {
                try {
                    Files.writeString(dir.resolve("input"), "id\n" + newKeys.replace(',', '\n'));
                } catch (IOException e) {
                    throw new UncheckedIOException(e);
                }
                return super.read(bytes, offset, length);
            }
        });

        Result result = importText("id\nk\nl", "--key-field=id");

        assertThat(result.code()).as(result.err()).isEqualTo(exitCode);
        assertThat(result.err().contains("changed during the import")).isEqualTo(exitCode == 1);
        assertThat(puts()).hasSize(exitCode == 1 ? 0 : 2);
    }

    @Test
    void theSummaryCountsChangedCells() throws IOException {
        assertThat(importText("id,n\nk, x\n", "--key-field=id", "--quiet").out())
                .isEqualTo("1 values written, 0 skipped, from 1 records; 1 cells changed, which --exact keeps\n");
    }

    @ParameterizedTest
    @CsvSource({"412, '1 values written, 0 skipped, from 2 lines; 1 imported earlier'", "204, 2 values written"})
    void aTokenThatCannotReadChecksOnlyThatItsEarlierKeysExist(int status, String summary) throws IOException {
        String lines = line("k", "1") + line("l", "2");
        List.of("GET /v1/kv/b/k", "GET /v1/buckets/b")
                .forEach(read -> node.on(read, 403, Map.of(), json("{'type':'x/forbidden'}")));
        refuse("l", 400, "invalid-parameter");
        importText(lines);
        node.on("PUT /v1/kv/b/k", status, Map.of(), "").on("PUT /v1/kv/b/l", 204, Map.of(), "");

        Result resumed = importText(lines);

        assertThat(resumed.err()).contains("resuming after line 1");
        assertThat(resumed.err().contains("the token cannot read")).isEqualTo(status == 412);
        assertThat(resumed.out()).startsWith(summary);
        List<String> ids =
                puts().stream().map(put -> put.headers().get("Idempotency-Key")).toList();
        assertThat(ids)
                .as("a node acknowledges a repeated id even if the value has been deleted")
                .hasSize(4)
                .doesNotHaveDuplicates();
    }

    @Test
    void aConflictReportsItsKeyAndTheWrites() throws IOException {
        givenStored("1");
        Result result = importText("id\nl\nm\nk\n", "--key-field=id");
        assertThat(result.err())
                .contains("(key \"b/k\")", "wrote at least 2 values", "whole stored value", "expiry")
                .doesNotContain("run the command again");
    }

    @Test
    @EnabledOnOs({OS.LINUX, OS.MAC})
    void reportsItsWritesWhenTerminated() throws Exception {
        refuse("l", 503, "overloaded");
        Path file = Files.writeString(dir.resolve("input"), line("k", "1") + line("l", "2"));
        Path err = dir.resolve("err");
        Process process = new ProcessBuilder(
                        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                        "-XX:TieredStopAtLevel=1",
                        "-Dgramme.dir=" + dir,
                        "-cp",
                        System.getProperty("java.class.path"),
                        Gramme.class.getName(),
                        "import",
                        file.toString(),
                        "--bucket=b",
                        "--outstanding=1",
                        "--endpoints=" + node.address())
                .redirectError(err.toFile())
                .start();
        try {
            await().atMost(Duration.ofMinutes(1)).until(() -> puts().size() > 1);
            process.destroy();
            assertThat(process.waitFor()).isNotZero();
        } finally {
            process.destroyForcibly();
        }
        assertThat(Files.readString(err)).contains("wrote at least 1 values", "run the command again");
    }

    @ParameterizedTest
    @CsvSource({"1, true", "2, false"})
    void warnsIfReplaceLeavesAnotherValueAsASibling(String stored, boolean warns) throws IOException {
        givenStored(stored);
        Result result = importText(line("k", "2"), "--replace");
        assertThat(result.code()).isZero();
        assertThat(result.err().contains("--replace does not apply")).isEqualTo(warns);
        assertThat(puts()).noneMatch(put -> put.headers().containsKey("Gramme-Context"));
    }

    @Test
    void aReplacedDocumentGetsAContextOnlyIfItsBucketRequiresOne() throws IOException {
        setSiblings("merge");
        givenStored("1");
        node.on("PUT /v1/kv/b/k", 412, Map.of(), "")
                .enqueue("PUT /v1/kv/b/k", 428, Map.of(), "")
                .enqueue("PUT /v1/kv/b/k", 204, Map.of(), "");
        assertThat(importText(line("k", "2"), "--replace").out()).contains("1 values replaced");
        assertThat(puts())
                .extracting(put -> put.headers().get("Gramme-Context"))
                .containsExactly(null, null, "C");
    }

    @Test
    void anLwwBucketIsOverwrittenWithAWarningAndACount() throws IOException {
        setSiblings("lww");
        givenStored("20");
        Result result = importText(line("k", "10") + line("l", "1"));
        assertThat(result.code()).isZero();
        assertThat(result.err()).contains("overwrites existing values in b", "--skip-existing");
        assertThat(result.out()).isEqualTo("2 values written, 0 skipped, from 2 lines; 1 values replaced\n");
    }

    @ParameterizedTest
    @CsvSource({"n, -v, true, 2, 0", "y, -v, true, 0, 1", "n, -y, false, 0, 1", "n, --skip-existing, false, 0, 1"})
    void aTerminalIsAskedBeforeAnLwwBucketIsOverwritten(
            String reply, String option, boolean asks, int exitCode, int putCount) throws IOException {
        setSiblings("lww");
        System.setProperty("gramme.inTerminal", "true");
        type(reply + "\n");
        Result result = importText(line("k", "10"), option);
        assertThat(result.err().contains("[y/N]")).isEqualTo(asks);
        assertThat(result.code()).isEqualTo(exitCode);
        assertThat(puts()).hasSize(putCount);
    }

    @Test
    void anLwwBucketReceivesTheNewestSibling() throws IOException {
        setSiblings("lww");
        Result result = importText(json("{'key':'k','siblings':[{'value':2,'lastModified':'2026-01-02T00:00:00Z'},"
                + "{'value':1,'lastModified':'2026-01-01T00:00:00Z'}]}"));
        assertThat(puts()).extracting(FakeNode.Request::body).containsExactly("2");
        assertThat(result.err()).contains("1 siblings were skipped");
    }

    @ParameterizedTest
    @CsvSource({
        "400, invalid-patch, 1",
        "409, document-too-large, 4",
        "409, too-many-siblings, 4",
        "413, value-too-large, 1",
        "428, context-required, 4"
    })
    void reportsARejectedLineAndContinues(int status, String problem, int exitCode) throws IOException {
        refuse("l", status, problem);
        Result result = importText(line("k", "1") + line("l", "2") + line("m", "3"));
        assertThat(puts()).extracting(FakeNode.Request::body).containsExactly("1", "2", "3");
        assertThat(result.out()).isEqualTo("2 values written, 0 skipped, from 3 lines; 1 rejected\n");
        assertThat(result.err()).contains("line 2: ", "the import is incomplete");
        assertThat(result.code()).isEqualTo(exitCode);
    }

    @Test
    void doesNotForceADocumentIntoAnIndexThatItWouldOverflow() throws IOException {
        setSiblings("merge");
        refuse("k", 413, "too-large-to-index");
        node.enqueue("PUT /v1/kv/b/k", 204, Map.of(), "");
        Result result = importText(json("{'key':'k','document':true,'value':1}"));
        assertThat(puts()).hasSize(1);
        assertThat(result.err()).contains("line 1: too-large-to-index");
        assertThat(result.code()).isNotZero();
    }

    @Test
    void repeatsARejectedExportedDocumentAsAnOversizePut() throws IOException {
        setSiblings("merge");
        refuse("k", 400, "invalid-patch");
        node.enqueue("PUT /v1/kv/b/k", 204, Map.of(), "");
        refuse("l", 409, "document-too-large");
        node.enqueue("PUT /v1/kv/b/l", 409, Map.of(), json("{'type':'x/older-members','detail':'no'}"));
        Result result =
                importText(json("{'key':'k','document':true,'value':1}\n{'key':'l','document':true,'value':2}"));
        assertThat(puts())
                .extracting(put -> put.line().contains("oversize=true"))
                .containsExactly(false, true, false, true);
        assertThat(result.out()).isEqualTo("1 values written, 0 skipped, from 2 lines; 1 rejected\n");
        assertThat(result.err()).contains("line 2: document-too-large");
    }

    @Test
    void aValueTooLargeToIndexHasItsOwnRemedy() throws IOException {
        refuse("k", 413, "too-large-to-index");
        assertThat(importText(line("k", "1")).err()).contains("drop the index").doesNotContain("maxValueBytes");
    }

    @Test
    void aResumedImportDoesNotHideAnEarlierRejection() throws IOException {
        String lines = line("k", "1") + line("l", "2") + line("m", "3");
        refuse("k", 413, "value-too-large");
        refuse("m", 400, "invalid-parameter");
        assertThat(importText(lines).err()).contains("line 1: ", "line 3: ");
        node.on("PUT /v1/kv/b/m", 204, Map.of(), "");
        Result resumed = importText(lines);
        assertThat(resumed.err()).contains("line 1: value-too-large");
        assertThat(resumed.code()).isEqualTo(ExitCodes.ERROR);
    }

    @Test
    void exportsABucketNameThatIsNotUtf8() throws IOException {
        node.on("GET /v1/kv/%FF", 200, Map.of(), json("{'keys':[{'key':'k','siblings':[{'text':'v'}]}]}"));
        node.on("PUT /v1/kv/%FF/k", 204, Map.of(), "");
        type(run("export", "\udcff").out());
        run("import", "-");
        assertThat(puts()).extracting(FakeNode.Request::line).containsExactly("PUT /v1/kv/%FF/k");
    }

    @Test
    void anEqualRecordIsSkipped() throws IOException {
        givenStored("{'n':2,'id':'k'}");
        assertThat(importText(CSV, "--key-field=id").out()).isEqualTo("0 values written, 1 skipped, from 1 records\n");
    }

    @Test
    void aDifferentRecordNeverBecomesASibling() throws IOException {
        givenStored("{'id':'k','n':1}");
        Result refused = importText(CSV, "--key-field=id");
        assertThat(refused.code()).isEqualTo(ExitCodes.CONFLICT);
        assertThat(refused.err()).contains("line 2: the key already has a different value", "--replace");
        assertThat(puts()).hasSize(1);

        givenStored("{'id':'k','n':1}");
        assertThat(importText(CSV, "--key-field=id", "--replace").out()).contains("1 values replaced");
        assertThat(puts().get(2).headers()).containsEntry("Gramme-Context", "C");
    }

    @Test
    void anInvalidLastRecordPreventsAllWrites() throws IOException {
        assertThat(importText(CSV + ",3\n", "--key-field=id").code()).isEqualTo(ExitCodes.ERROR);
        assertThat(puts()).isEmpty();
    }

    @Test
    void aDryRunSendsNoRequest() throws IOException {
        assertThat(importText(CSV, "--key-field=id", "--dry-run").code()).isZero();
        assertThat(node.requests).isEmpty();
    }
}
