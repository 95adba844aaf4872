package io.gramme.cli;

import static io.gramme.cli.WrittenBackup.value;
import static org.assertj.core.api.Assertions.assertThat;

import io.gramme.cli.InProcessCli.Result;
import io.gramme.cli.command.ExitCodes;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests the restore of quotas, shares, states and protection, against a fake node. */
class RestorePoliciesIT {
    private static final long SAVED_MILLIS = 1_767_225_600_000L;

    @TempDir
    Path directory;

    private FakeNode node;
    private WrittenBackup backup;

    @BeforeEach
    void start() throws IOException {
        System.setProperty("gramme.dir", directory.resolve("home").toString());
        node = new FakeNode();
        node.reportFailingKeys("alive", "alive", "alive");
        on("GET /v1/admin/backup/source", 200, "{'time':" + (SAVED_MILLIS + 600_000) + "}");
        on("GET /v1/kv/b", 200, "{'keys':[]}");
        on("GET /v1/buckets/b", 200, "{'share':2,'quota':null}");
        on("PATCH /v1/buckets/b", 200, "{}");
        on("GET /v1/buckets/gone", 200, "{}");
        on("GET /v1/indexes/gone", 200, "{'indexes':[]}");
        on("GET /v1/kv/gone", 200, "{'keys':[]}");
        on("PATCH /v1/buckets/gone", 200, "{}");
        on("POST /v1/admin/backup/tokens", 200, "{}");
        on("POST /v1/batch", 200, "{'results':[{'status':204}]}");
        backup = new WrittenBackup(directory, "ours");
        backup.settings("b", "{'quota':1024,'share':8,'state':'closed','protected':true}");
        backup.settings("gone", "{'r':1,'state':'dropped'}");
        backup.commit(SAVED_MILLIS, value("b", "k", "kept"), value("gone", "k", "dropped"));
    }

    @AfterEach
    void stop() {
        node.close();
        System.clearProperty("gramme.dir");
    }

    private void on(String request, int status, String json) {
        node.on(request, status, Map.of(), json.replace('\'', '"'));
    }

    private Result restore(String arguments) {
        String line = "backup restore -y --latest " + arguments + backup.options() + " -e " + node.address();
        return InProcessCli.run(List.of(line.split(" ")));
    }

    private List<FakeNode.Request> changes() {
        return node.requests.stream()
                .filter(request -> !request.line().startsWith("GET "))
                .toList();
    }

    /** The changes other than those of keys, with single quotes. */
    private List<String> settingsChanges() {
        return changes().stream()
                .filter(request -> !request.line().startsWith("POST /v1/batch"))
                .map(request -> request.line() + " " + request.body().replace('"', '\''))
                .toList();
    }

    @Test
    void allAddsTheMissingPoliciesAndRetiresDroppedNamesAfterTheKeysAndBeforeTheTokens() {
        Result result = restore("--all --tokens");

        assertThat(result.code()).as("%s", result).isZero();
        assertThat(result.err()).contains("gone stays dropped", "gramme bucket set b state=open");
        assertThat(changes().get(0).body()).contains("\"bucket\":\"b\"").doesNotContain("gone");
        assertThat(settingsChanges())
                .containsExactly(
                        "PATCH /v1/buckets/b {'quota':1024,'state':'closed','protected':true}",
                        "PATCH /v1/buckets/gone {'state':'closed'}",
                        "PATCH /v1/buckets/gone {'state':'dropped'}",
                        "POST /v1/admin/backup/tokens {}");
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '"',
            value = {
                "GET /v1/kv/gone | {'keys':[{'key':'new'}]}",
                "GET /v1/indexes/gone | {'indexes':[{'name':'i','fields':['/a']}]}",
                "GET /v1/buckets/gone | {'ttl':'1h'}",
                "GET /v1/buckets/gone | {'state':'closed'}"
            })
    void allDropsNoBucketThatTheTargetClusterUses(String request, String response) {
        on(request, 200, response);

        Result result = restore("--all");

        assertThat(result.code()).as("%s", result).isZero();
        assertThat(result.err()).contains("gone had been dropped, but stays");
        assertThat(settingsChanges()).noneMatch(change -> change.contains("gone"));
    }

    @Test
    void closesNoBucketWhileKeysHaveConflicts() {
        on("POST /v1/batch", 200, "{'results':[{'status':412}]}");
        on("GET /v1/kv/b/k", 200, "{'siblings':[{'text':'other'}]}");

        Result result = restore("--all");

        assertThat(result.code()).as("%s", result).isEqualTo(ExitCodes.ERROR);
        assertThat(result.err()).contains("b stays open", "gramme bucket set b state=closed");
        assertThat(settingsChanges()).contains("PATCH /v1/buckets/b {'quota':1024,'protected':true}");
    }

    @Test
    void allDropsNoBucketThatWasWrittenDuringTheRestore() {
        node.enqueue("GET /v1/kv/gone", 200, Map.of(), "{\"keys\":[{\"key\":\"new\"}]}");

        Result result = restore("--all");

        assertThat(result.err()).contains("gone stays dropped", "gone had been dropped, but stays");
        assertThat(settingsChanges()).noneMatch(change -> change.contains("gone"));
    }

    @ParameterizedTest
    @CsvSource({"PATCH /v1/buckets/b", "PATCH /v1/buckets/gone", "POST /v1/admin/backup/tokens"})
    void repeatsAChangeThatTimedOut(String request) {
        on(request, 504, "{'type':'x/quorum-timeout','outcome':'unknown'}");
        node.enqueue(request, 200, Map.of(), "{}");

        Result result = restore("--all --tokens");

        assertThat(result.code()).as("%s", result).isZero();
        assertThat(settingsChanges()).hasSize(5);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '"', textBlock = """
            []              | open closed dropped
            [{'key':'new'}] | open closed
            """)
    void aResumedRunDropsTheBucketThatItHadClosedIfThatIsStillEmpty(String keys, String states) {
        node.enqueue("PATCH /v1/buckets/gone", 400, Map.of(), "{}");
        assertThat(restore("--all").code()).isNotZero();
        on("PATCH /v1/buckets/gone", 200, "{}");
        on("GET /v1/kv/gone", 200, "{'keys':" + keys + "}");
        on("GET /v1/buckets/gone", 200, "{'state':'closed'}");
        node.enqueue("GET /v1/buckets/gone", 200, Map.of(), "{\"state\":\"closed\"}")
                .enqueue("GET /v1/buckets/gone", 200, Map.of(), "{}");
        node.requests.clear();

        Result result = restore("--all");

        assertThat(result.code()).as("%s", result).isZero();
        assertThat(settingsChanges())
                .filteredOn(change -> change.contains("gone"))
                .map(change -> change.replaceAll(".*'state':'|'}", ""))
                .containsExactly(states.split(" "));
    }

    @Test
    void aResumedRunSparesABucketThatSomeoneElseHasClosed() {
        on("GET /v1/buckets/gone", 200, "{'state':'closed'}");
        on("PATCH /v1/buckets/b", 400, "{}");
        assertThat(restore("--all").code()).isNotZero();
        on("PATCH /v1/buckets/b", 200, "{}");

        assertThat(restore("--all").err()).contains("resuming", "stays because it is closed", "bucket drop gone");
        assertThat(settingsChanges()).noneMatch(change -> change.contains("gone"));
    }

    @Test
    void aRunThatFailedAfterClosingABucketCanBeResumed() {
        on("POST /v1/admin/backup/tokens", 400, "{'type':'x/invalid-parameter'}");
        assertThat(restore("--all --tokens").code()).isNotZero();
        on("GET /v1/buckets/b", 200, "{'state':'closed'}");
        on("GET /v1/buckets/gone", 200, "{'state':'dropped'}");
        on("POST /v1/admin/backup/tokens", 200, "{}");

        // The second of these runs is no longer a resumed one.
        for (int run = 0; run < 2; run++) {
            node.requests.clear();
            Result result = restore("--all --tokens");

            assertThat(result.code()).as("%s", result).isZero();
            assertThat(result.err()).contains("b is already closed").doesNotContain("gone");
            assertThat(changes())
                    .singleElement()
                    .matches(request -> request.line().endsWith("/tokens"));
        }
        assertThat(restore("--all").code()).isEqualTo(ExitCodes.BUCKET_REFUSED);
    }

    @Test
    void addingTheTokensToATargetWithAllKeysOnlyWarnsOfThePoliciesThatItLacks() {
        on(
                "GET /v1/kv/b",
                200,
                "{'keys':[{'key':'k','etag':'e','context':'c','siblings':"
                        + "[{'contentType':'text/plain; charset=utf-8','text':'kept'}]}]}");

        Result result = restore("--all --tokens");

        assertThat(result.code()).as("%s", result).isZero();
        assertThat(settingsChanges()).containsExactly("POST /v1/admin/backup/tokens {}");
        assertThat(result.err()).contains("b lacks the saved", "closed", "gone had been dropped");
    }

    @Test
    void addingTheMissingKeysClosesNoBucketThatIsInUse() {
        addNewerKey();
        String resume = restore("--all").err().replaceFirst("(?s).*add the missing ones.*?(--resume \\S+).*", "$1");

        Result result = restore("--all " + resume);

        assertThat(result.code()).as("%s", result).isZero();
        assertThat(result.err()).contains("b stays open");
        assertThat(settingsChanges()).contains("PATCH /v1/buckets/b {'quota':1024,'protected':true}");
    }

    @Test
    void aBucketThatIsInUseGetsNoPolicyOfTheKeysThatAreAddedToIt() {
        on("GET /v1/buckets/live", 200, "{}");
        on("GET /v1/kv/live", 200, "{'keys':[{'key':'z','etag':'e','context':'c','siblings':[{'text':'new'}]}]}");
        String resume =
                restore("b --into live").err().replaceFirst("(?s).*add the missing ones.*?(--resume \\S+).*", "$1");

        Result result = restore("b --into live " + resume);

        assertThat(result.code()).as("%s", result).isZero();
        assertThat(changes()).hasSize(1);
        assertThat(settingsChanges()).isEmpty();
    }

    @Test
    void aCopyGetsThePolicyOrAWarningIfTheTokenMayNotSetIt() {
        on("GET /v1/buckets/copy", 200, "{}");
        on("GET /v1/kv/copy", 200, "{'keys':[]}");
        on("PATCH /v1/buckets/copy", 403, "{'type':'x/forbidden'}");

        Result result = restore("b --into copy");

        assertThat(result.code()).as("%s", result).isZero();
        assertThat(result.err()).contains("need the cluster's administrator").doesNotContain("is closed");
        assertThat(settingsChanges())
                .containsExactly("PATCH /v1/buckets/copy {'quota':1024,'share':8,'state':'closed','protected':true}");
    }

    @Test
    void aBucketKeepsItsOwnPolicy() {
        Result result = restore("b --in-place --no-undo");

        assertThat(result.code()).as("%s", result).isZero();
        assertThat(changes()).singleElement().matches(request -> request.line().startsWith("POST /v1/batch"));
    }

    /** Makes the bucket hold a key that is not in the backup, and that sorts behind the saved one. */
    private void addNewerKey() {
        on("GET /v1/kv/b", 200, "{'keys':[{'key':'z','etag':'e','context':'c','siblings':[{'text':'new'}]}]}");
    }

    @Test
    void deletesMakeRoomBeforeAnyPut() {
        addNewerKey();

        Result result = restore("b --in-place --no-undo");

        assertThat(result.code()).as("%s", result).isZero();
        assertThat(changes()).hasSize(2);
        assertThat(changes().get(0).body()).contains("\"op\":\"delete\"").doesNotContain("\"op\":\"put\"");
    }

    @Test
    void deletesNoKeyOfAProtectedBucket() {
        addNewerKey();
        on("GET /v1/buckets/b", 200, "{'protected':true}");

        Result result = restore("b --in-place --no-undo");

        assertThat(result.code()).as("%s", result).isEqualTo(ExitCodes.BUCKET_REFUSED);
        assertThat(result.err()).contains("would delete 1 keys", "gramme bucket set b protected=false");
        assertThat(changes()).isEmpty();
    }

    @Test
    void aFullBucketStopsTheRestoreInsteadOfCausingConflicts() {
        on("POST /v1/batch", 200, "{'results':[{'status':409,'problem':{'type':'x/quota-exceeded','detail':'full'}}]}");

        Result result = restore("b --in-place --no-undo");

        assertThat(result.code()).as("%s", result).isEqualTo(ExitCodes.BUCKET_REFUSED);
        assertThat(result.err()).contains("quota-exceeded", "its quota raised").doesNotContain("conflict");
    }
}
