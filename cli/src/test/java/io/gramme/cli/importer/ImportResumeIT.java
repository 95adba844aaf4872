package io.gramme.cli.importer;

import static org.assertj.core.api.Assertions.assertThat;

import io.gramme.cli.FakeNode;
import io.gramme.cli.InProcessCli;
import io.gramme.cli.InProcessCli.Result;
import io.gramme.cli.command.ExitCodes;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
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
import org.junit.jupiter.params.provider.ValueSource;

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

    @ParameterizedTest
    @CsvSource({"--replace", "-v"})
    void aTokenThatCannotReadFailsAtAnExistingKeyBeyondTheCheckpoint(String option) throws IOException {
        forbidReads();
        interrupt(K + L, option);
        on(PUT_K, 412, "");
        on(PUT_L, 412, "");

        Result resumed = importText(K + L, option);

        assertThat(resumed.code()).isEqualTo(ExitCodes.AUTH);
        assertThat(resumed.err()).contains("line 2: ", "a token that can read", "--skip-existing");
        assertThat(importText(K + L, "--skip-existing").out()).contains("1 skipped", "1 imported earlier");
        assertThat(laterPuts()).isEmpty();
    }

    @Test
    void aTokenThatCannotReadIsAdvisedHowToRepeatAnImportAfterARejection() throws IOException {
        forbidReads();
        on(PUT_K, 204, "");
        on(PUT_L, 413, "{'type':'x/too-large'}");
        assertThat(importText(K + L).err()).contains("run the same command again");
        on(PUT_K, 412, "");
        on(PUT_L, 204, "");

        assertThat(importText(K + L).err()).contains("--skip-existing");
        assertThat(importText(K + L, "--skip-existing").code()).isZero();
    }

    @Test
    void aSkippedKeyDoesNotCountAsImportedInALaterRun() throws IOException {
        forbidReads();
        on(PUT_K, 412, "");
        on(PUT_L, 400, "{'type':'x/invalid-parameter'}");
        assertThat(importText(K + L, "--skip-existing").code()).isEqualTo(ExitCodes.ERROR);
        on(PUT_L, 204, "");

        assertThat(importText(K + L, "--replace").code()).isEqualTo(ExitCodes.AUTH);
    }

    @Test
    void repeatingAnImportDoesNotPassTheKeyThatItsTokenCouldNotCompare() throws IOException {
        forbidReads();
        on(PUT_K, 204, "");
        on(PUT_L, 412, "");

        assertThat(importText(K + L).code()).isEqualTo(ExitCodes.AUTH);
        assertThat(importText(K + L).code()).isEqualTo(ExitCodes.AUTH);
        assertThat(importText(K + L).err()).contains("before it stopped").doesNotContain("run the command again");
    }

    @Test
    void finishingWithSkipExistingDeletesTheCheckpoint() throws IOException {
        interrupt(K + L);
        givenStored("/v1/kv/b/k", "'value':1");

        assertThat(importText(K + L, "--skip-existing").code()).isZero();

        assertThat(dir.resolve("progress")).isEmptyDirectory();
    }

    @ParameterizedTest
    @CsvSource({"23, '', resuming after", "25, 1, starting over"})
    void resumesOnlyWithinADay(int hours, String puts, String note) throws IOException {
        on("GET /v1/buckets/b", 200, "{'siblings':'lww'}");
        interrupt(K + L);
        try (Stream<Path> files = Files.list(dir.resolve("progress"))) {
            Files.setLastModifiedTime(
                    files.findFirst().orElseThrow(), FileTime.from(Instant.now().minus(Duration.ofHours(hours))));
        }
        givenStored("/v1/kv/b/k", "'value':7,'lastModified':" + inHours(1));

        assertThat(importText(K + L).err()).contains(note);

        assertThat(String.join(" ", laterPuts())).isEqualTo(puts);
    }

    @ParameterizedTest
    @CsvSource({"1, true", "3, true", "7, false", "1 2 3, false"})
    void skipExistingNeverRevivesSiblings(String stored, boolean warns) throws IOException {
        givenStored(
                "/v1/kv/b/l",
                Stream.of(stored.split(" ")).map(value -> "'value':" + value).toArray(String[]::new));

        Result result = importText(SIBLINGS, "--skip-existing");

        assertThat(laterPuts()).isEmpty();
        assertThat(result.out()).startsWith("0 values written, 3 skipped");
        assertThat(result.err().contains("1 skipped keys may have only some")).isEqualTo(warns);
    }

    @Test
    void skipExistingNeedsNoPermissionToRead() throws IOException {
        forbidReads();
        on(PUT_L, 412, "");

        Result result = importText(SIBLINGS, "--skip-existing");

        assertThat(result.out()).startsWith("0 values written, 3 skipped");
        assertThat(result.err()).contains("1 skipped keys may have only some");
    }

    @Test
    void addsNoSiblingsToAnExistingKeyInABucketThatRequiresAContext() throws IOException {
        givenStored("/v1/kv/b/l", "'value':1");
        node.on(PUT_L, 412, Map.of(), "").enqueue(PUT_L, 428, Map.of(), "").enqueue(PUT_L, 204, Map.of(), "");

        assertThat(importText(SIBLINGS).code()).isEqualTo(ExitCodes.CONFLICT);

        assertThat(laterPuts()).containsExactly("2");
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

    @ParameterizedTest
    @CsvSource({"-2, ''", "2, 1"})
    void theClustersClockDecidesWhetherAValueIsNewer(int clusterHours, String puts) throws IOException {
        long clusterMillis = Instant.now().plus(Duration.ofHours(clusterHours)).toEpochMilli();
        node.on("GET /v1/ring", 200, Map.of("Gramme-Clock", Long.toString(clusterMillis)), "{}");
        on("GET /v1/buckets/b", 200, "{'siblings':'lww'}");
        interrupt(K + L);
        givenStored("/v1/kv/b/k", "'value':7,'lastModified':" + inHours(clusterHours / 2));

        assertThat(importText(K + L).code()).isZero();

        assertThat(String.join(" ", laterPuts())).isEqualTo(puts);
    }

    @ParameterizedTest
    @ValueSource(strings = {"{'siblings':'lww'}", "{'siblings':'lww','ttl':'3h'}"})
    void anLwwBucketKeepsTheShorterTtlThatAClientHasGivenAnEqualValue(String settings) throws IOException {
        on("GET /v1/buckets/b", 200, settings);
        interrupt(K + L);
        givenStored("/v1/kv/b/k", "'value':1,'lastModified':" + inHours(0) + ",'expires':" + inHours(1));

        assertThat(importText(K + L).err()).contains("keep their newer values");

        assertThat(laterPuts()).isEmpty();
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

    /** The stored value is the interrupted run's, and would not expire early if its TTL began with that run. */
    @ParameterizedTest
    @CsvSource({"keep, --replace, 1", "keep, -v, 0", "lww, --replace, 1", "lww, -v, 1"})
    void aResumedImportRenewsARelativeTtlIfItMayOverwrite(String siblings, String option, int puts) throws IOException {
        on("GET /v1/buckets/b", 200, "{'siblings':'" + siblings + "','ttl':'2h'}");
        interrupt("id\nk\nl\n", "--key-field=id", option);
        givenStored("/v1/kv/b/k", "'value':{'id':'k'},'lastModified':" + inHours(0) + ",'expires':" + inHours(2));

        Result resumed = importText("id\nk\nl\n", "--key-field=id", option);

        assertThat(resumed.code()).as(resumed.err()).isZero();
        assertThat(laterPuts()).hasSize(puts);
        assertThat(resumed.err()).doesNotContain("have changed");
    }
}
