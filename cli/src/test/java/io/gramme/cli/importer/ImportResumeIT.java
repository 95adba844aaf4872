package io.gramme.cli.importer;

import static org.assertj.core.api.Assertions.assertThat;

import io.gramme.cli.FakeNode;
import io.gramme.cli.InProcessCli;
import io.gramme.cli.InProcessCli.Result;
import io.gramme.cli.command.ExitCodes;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests an import that is resumed or repeated, and finds keys that are incomplete, have changed or expire early. */
class ImportResumeIT {
    private static final String PUT_K = "PUT /v1/kv/b/k";
    private static final String PUT_L = "PUT /v1/kv/b/l";
    private static final String K = "{'key':'k','value':1}\n";
    private static final String L = "{'key':'l','value':2}\n";
    private static final String SIBLINGS = "{'key':'l','siblings':[{'value':1},{'value':2},{'value':3}]}\n";

    @TempDir
    Path dir;

    private FakeNode node;

    @BeforeEach
    void start() throws IOException {
        System.setProperty("gramme.dir", dir.toString());
        node = new FakeNode();
        on("GET /v1/ring", 200, "{}");
    }

    @AfterEach
    void stop() {
        node.close();
        System.clearProperty("gramme.dir");
    }

    private void on(String request, int status, String json) {
        node.on(request, status, Map.of(), json.replace('\'', '"'));
    }

    private Result importText(String text, String... options) throws IOException {
        Path file = Files.writeString(dir.resolve("input"), text.replace('\'', '"'));
        List<String> args = new ArrayList<>(
                List.of("import", file.toString(), "--bucket=b", "--outstanding=1", "-e", node.address()));
        args.addAll(List.of(options));
        return InProcessCli.run(args);
    }

    /** Leaves a checkpoint between the keys k and l. */
    private void interrupt(String text, String... options) throws IOException {
        on(PUT_K, 204, "");
        on(PUT_L, 400, "{'type':'x/invalid-parameter'}");
        assertThat(importText(text, options).code()).isEqualTo(ExitCodes.ERROR);
        on(PUT_L, 204, "");
        node.requests.clear();
    }

    private void forbidReads() {
        Stream.of("GET /v1/kv/b/k", "GET /v1/kv/b/l", "GET /v1/buckets/b")
                .forEach(read -> on(read, 403, "{'type':'x/forbidden'}"));
    }

    private void givenStored(String path, String... siblings) {
        node.on("PUT " + path, 412, Map.of(), "").enqueue("PUT " + path, 204, Map.of(), "");
        List<String> typed = Stream.of(siblings)
                .map(members -> "{'contentType':'application/json'," + members + "}")
                .toList();
        on("GET " + path, 200, "{'context':'C','siblings':" + typed + "}");
    }

    /** The bodies of the puts that are not conditional on an absent key, each followed by its context. */
    private List<String> laterPuts() {
        return node.requests.stream()
                .filter(request -> request.line().startsWith("PUT"))
                .filter(put -> !put.headers().containsKey("If-None-Match"))
                .map(put -> put.body() + put.headers().getOrDefault("Gramme-Context", ""))
                .toList();
    }

    private static String inHours(long hours) {
        return "'" + Instant.now().plus(Duration.ofHours(hours)) + "'";
    }

    @Test
    void aTokenThatCannotReadResumesPastTheWritesThatWereInFlight() throws IOException {
        forbidReads();
        interrupt(K + L);
        on(PUT_K, 412, "");
        on(PUT_L, 412, "");

        Result resumed = importText(K + L);

        assertThat(resumed.out()).contains("2 imported earlier");
        assertThat(resumed.err()).contains("the token cannot read");
        assertThat(laterPuts()).isEmpty();
    }

    @Test
    void aTokenThatCannotReadRejectsAKeyThatMayLackSiblings() throws IOException {
        forbidReads();
        interrupt(K + SIBLINGS);
        on(PUT_L, 412, "");

        Result resumed = importText(K + SIBLINGS);

        assertThat(resumed.code()).isEqualTo(ExitCodes.CONFLICT);
        assertThat(resumed.err()).contains("line 2: ", "a token that can read");
        assertThat(laterPuts()).isEmpty();
    }

    @Test
    void repeatingAnImportDoesNotPassTheKeyThatItsTokenCouldNotCompare() throws IOException {
        forbidReads();
        on(PUT_K, 204, "");
        on(PUT_L, 412, "");

        assertThat(importText(K + L).code()).isEqualTo(ExitCodes.AUTH);
        assertThat(importText(K + L).code()).isEqualTo(ExitCodes.AUTH);
    }

    @Test
    void resumesFromACheckpointOfRelease070() throws IOException {
        interrupt(K + L);
        try (Stream<Path> files = Files.list(dir.resolve("progress"))) {
            Files.writeString(files.findFirst().orElseThrow(), "run=an-id\nrecords=1\nline=1\n");
        }
        givenStored("/v1/kv/b/k", "'value':1");

        assertThat(importText(K + L).out()).contains("1 values written", "1 imported earlier");
    }

    @ParameterizedTest
    @CsvSource({"1, 2 3", "3, 1 2", "7, ''"})
    void skipExistingCompletesAKeyThatHasOnlySomeOfItsSiblings(int stored, String added) throws IOException {
        givenStored("/v1/kv/b/l", "'value':" + stored);

        assertThat(importText(SIBLINGS, "--skip-existing").code()).isZero();

        assertThat(String.join(" ", laterPuts())).isEqualTo(added);
    }

    @Test
    void skipExistingNeedsNoPermissionToRead() throws IOException {
        forbidReads();
        on(PUT_L, 412, "");

        assertThat(importText(SIBLINGS, "--skip-existing").out()).startsWith("0 values written, 3 skipped");
    }

    @ParameterizedTest
    @CsvSource({"--skip-existing", "--quiet"})
    void completesAKeyInABucketThatRequiresAContext(String option) throws IOException {
        givenStored("/v1/kv/b/l", "'value':1");
        node.on(PUT_L, 412, Map.of(), "").enqueue(PUT_L, 428, Map.of(), "").enqueue(PUT_L, 204, Map.of(), "");

        assertThat(importText(SIBLINGS, option).out()).startsWith("3 values written, 0 skipped");

        assertThat(laterPuts()).containsExactly("2", "1C", "2C", "3C");
    }

    @ParameterizedTest
    @CsvSource({"1, --plain, ''", "-1, --plain, 1", "1, --replace, 1C"})
    void anLwwBucketKeepsAValueThatIsNewerThanTheInterruptedImport(int hours, String option, String puts)
            throws IOException {
        on("GET /v1/buckets/b", 200, "{'siblings':'lww'}");
        interrupt(K + L, option);
        givenStored("/v1/kv/b/k", "'value':7,'lastModified':" + inHours(hours));

        Result resumed = importText(K + L, option);

        assertThat(resumed.code()).isZero();
        assertThat(String.join(" ", laterPuts())).isEqualTo(puts);
        assertThat(resumed.err().contains("keep their newer values")).isEqualTo(puts.isEmpty());
    }

    /** The stored value expires in two hours. */
    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            {'siblings':'lww'}            | ``                   | --plain         | 1C
            {'siblings':'lww'}            | ,'ttl':'3h'          | --plain         | 1C
            {'siblings':'lww'}            | ,'expires':IN_3_HOURS | --plain        | 1C
            {'siblings':'lww'}            | ,'ttl':'1h'          | --plain         | ``
            {'siblings':'lww','ttl':'1h'} | ``                   | --plain         | ``
            {'siblings':'lww'}            | ``                   | --skip-existing | ``
            {'siblings':'merge'}          | ``                   | --replace       | 1
            {'siblings':'merge'}          | ,'ttl':'3h'          | --plain         | ``
            {}                            | ``                   | --plain         | ``
            """)
    void rewritesAnEqualValueThatExpiresEarlierIfItMayOverwrite(
            String settings, String expiry, String option, String puts) throws IOException {
        on("GET /v1/buckets/b", 200, settings);
        givenStored("/v1/kv/b/k", "'value':1,'expires':" + inHours(2));

        Result result = importText("{'key':'k','value':1" + expiry.replace("IN_3_HOURS", inHours(3)) + "}", option);

        assertThat(result.code()).as(result.err()).isZero();
        assertThat(String.join(" ", laterPuts())).isEqualTo(puts);
    }

    @Test
    void warnsIfReplaceLeavesTheEarlierExpiryOfAPlainKey() throws IOException {
        givenStored("/v1/kv/b/k", "'value':1,'expires':" + inHours(2));

        assertThat(importText(K, "--replace").err()).contains("--replace does not apply", "expiry");
        assertThat(laterPuts()).isEmpty();
    }

    @Test
    void aResumedImportReplacesARecordThatExpiresEarlier() throws IOException {
        String[] options = {"--key-field=id", "--replace"};
        interrupt("id\nk\nl\n", options);
        givenStored("/v1/kv/b/k", "'value':{'id':'k'},'expires':" + inHours(2));

        assertThat(importText("id\nk\nl\n", options).code()).isZero();

        assertThat(laterPuts()).containsExactly("{\"id\":\"k\"}C");
    }

    @Test
    void aResumedImportRecognizesItsOwnWriteWithARelativeTtl() throws IOException {
        String lines = "{'key':'k','value':1,'ttl':'2h'}\n" + L;
        on("GET /v1/buckets/b", 200, "{'siblings':'lww'}");
        interrupt(lines, "--replace");
        givenStored("/v1/kv/b/k", "'value':1,'expires':" + inHours(2));

        assertThat(importText(lines, "--replace").out()).contains("1 imported earlier");
    }
}
