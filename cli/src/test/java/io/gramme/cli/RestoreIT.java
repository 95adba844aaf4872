package io.gramme.cli;

import static io.gramme.cli.RestoreNode.endpoint;
import static io.gramme.cli.RestoreNode.get;
import static io.gramme.cli.RestoreNode.operation;
import static io.gramme.cli.RestoreNode.put;
import static io.gramme.cli.RestoreNode.run;
import static io.gramme.cli.RestoreNode.runWhileCommitting;
import static io.gramme.cli.RestoreNode.send;
import static io.gramme.cli.RestoreNode.succeed;
import static io.gramme.cli.RestoreNode.texts;
import static io.gramme.cli.WrittenBackup.deleted;
import static io.gramme.cli.WrittenBackup.event;
import static io.gramme.cli.WrittenBackup.value;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.gramme.cli.InProcessCli.Result;
import io.gramme.cli.api.NodeHttp.CliRequest;
import io.gramme.cli.output.Json;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** Restores backups that the tests write themselves into one real node. Each test has its own buckets. */
@EnabledOnOs({OS.LINUX, OS.MAC})
class RestoreIT {
    private static final String STRONG = "'key':'k','strong':true";

    @TempDir
    static Path home;

    private static String cluster;

    @TempDir
    Path directory;

    private final long then = System.currentTimeMillis() - 3_600_000;
    private WrittenBackup backup;

    @BeforeAll
    static void start() throws IOException {
        cluster = RestoreNode.start(home);
    }

    @AfterAll
    static void stop() throws IOException {
        RestoreNode.stop();
    }

    @BeforeEach
    void createBackup() throws IOException {
        backup = new WrittenBackup(directory, cluster);
    }

    private JsonNode restore(String arguments) throws IOException {
        return Json.read(succeed("backup restore -y -o json " + arguments + backup.options())
                .out());
    }

    private void assertRefused(String arguments, String... messages) {
        Result result = run("backup restore -y " + arguments + backup.options());
        assertThat(result.code()).as("%s", result).isNotZero();
        assertThat(result.err()).contains(messages);
    }

    private static String counts(JsonNode report) {
        return Stream.of("creates", "replacements", "deletes", "spared", "unchanged", "expired")
                .filter(name -> report.required(name).asInt() > 0)
                .map(name -> report.path(name) + " " + name)
                .collect(Collectors.joining(", "));
    }

    private static String expiring(String text, long atMillis) {
        return "{'contentType':'text/plain','text':'" + text + "','expires':'" + Instant.ofEpochMilli(atMillis) + "'}";
    }

    @Test
    void restoresEveryKindAlthoughTheBucketsLaterSettingsWouldAlterOrRefuseIt() throws IOException {
        backup.settings(
                "kinds",
                "{'ttl':'60000ms','requireContext':true,'maxValueBytes':1,'r':3,'pw':2,'writeRegions':'each'}");
        backup.commit(
                then,
                value("kinds", "k", "one", "two", "two"),
                value("kinds", "'key':'k','sortBase64':'/w=='", "item"),
                value("kinds", STRONG + ",'fence':7", "strong"),
                event("kinds", "'keyBase64':'/gA='", "{'metadata':{'by':'Zoë'},'base64':'AP8='}"),
                event("kinds", "lasting", expiring("x", then + 7_200_000)),
                event("kinds", "expired", expiring("x", then + 1_000)),
                "{'type':'lock','bucket':'kinds','key':'lock','token':9}",
                value("kinds", "gone", "x"),
                deleted("kinds", "gone"),
                value("another", "k", "x"));

        Result unconfirmed = run("backup restore kinds --latest --into copy" + backup.options());
        assertThat(unconfirmed.err())
                .contains("as of " + Instant.ofEpochMilli(then), "west were a further 1500ms", "creates: 5", "--yes");
        assertThat(counts(restore("kinds --latest --into copy --dry-run"))).isEqualTo("5 creates, 1 expired");
        assertThat(succeed("bucket list").out() + texts("copy", "k")).doesNotContain("copy", "one");
        restore("kinds --latest --into copy");

        assertThat(texts("copy", "k")).containsExactlyInAnyOrder("one", "two", "two");
        assertThat(get("copy", "k").findValues("expires")).isEmpty();
        assertThat(texts("copy", "'key':'k','sortBase64':'/w=='")).containsExactly("item");
        assertThat(texts("copy", STRONG)).containsExactly("strong");
        assertThat(operation("delete", "copy", STRONG, ",'fence':6")
                        .path("status")
                        .asInt())
                .isEqualTo(412);
        assertThat(get("copy", "'keyBase64':'/gA='").toString()).contains("AP8=", "Zoë");
        assertThat(get("copy", "lasting").findValuesAsText("expires"))
                .containsExactly(Instant.ofEpochMilli(then + 7_200_000).toString());
        assertThat(send(0, CliRequest.get("/v1/buckets/copy")).toString()).contains("\"r\":", "60000ms", "each");
        assertRefused("kinds --latest --into copy", "is not empty");

        assertThat(counts(restore("kinds/k --latest --into one-key"))).isEqualTo("3 creates");
        assertThat(counts(restore("kinds --prefix ex --latest --shift-ttl --into shifted")))
                .contains("1 creates");
    }

    @Test
    void readsMatchAfterABucketBecameAnLwwOrMergeBucket() throws IOException {
        backup.settings("lww", "{'siblings':'lww'}");
        backup.settings("merge", "{'siblings':'merge'}");
        String json = "{'contentType':'application/json','value':%s}";
        backup.commit(
                then,
                value("lww", "k", "older", "newer"),
                value("merge", "text", "older", "newer"),
                event("merge", "json", json.formatted("{'a':1}") + "," + json.formatted("{'b':2}")),
                event("merge", "'key':'document','document':true", json.formatted("{'views':1}")));

        restore("lww --latest --into lww");
        restore("merge --latest --into merge");

        assertThat(texts("lww", "k")).containsExactly("newer");
        assertThat(counts(restore("lww --latest --in-place --no-undo"))).isEqualTo("1 unchanged");
        assertThat(texts("merge", "text")).containsExactly("newer");
        assertThat(get("merge", "json").findValue("value")).hasToString("{\"a\":1,\"b\":2}");
        operation("patch", "merge", "document", ",'patch':{'inc':{'/views':5}}");
        assertThat(counts(restore("merge/document --latest --in-place --no-undo")))
                .isEqualTo("1 replacements");
        assertThat(get("merge", "document").findValue("value")).hasToString("{\"views\":1}");
        assertThat(counts(restore("merge/document --latest --in-place"))).isEqualTo("1 unchanged");
        assertRefused("lww --latest --into merge", "siblings=merge, which is permanent");
    }

    @Test
    @Tag("slow")
    void restoresAKeyWithSixteenMebibytesOfSiblings() throws IOException {
        String half = "x".repeat((8 << 20) - 1);
        backup.commit(then, value("large", "k", half + "1", half + "2"));
        restore("large --latest --into large");
        assertThat(counts(restore("large --latest --in-place"))).isEqualTo("1 unchanged");
    }

    @Test
    void undoesOnlyTheAccidentAndCompletesAHalfRestoredKey() throws IOException {
        backup.commit(
                then,
                value("cart", "cleared", "a"),
                value("cart", "reused", "a"),
                value("cart", "half", "a", "b"),
                value("cart", STRONG, "1"));
        backup.commit(
                then + 1_000,
                deleted("cart", "cleared"),
                deleted("cart", "reused"),
                deleted("cart", "half"),
                value("cart", "junk", "x"),
                value("cart", STRONG, "2"));
        put("cart", "reused", "new");
        put("cart", "half", "a");
        put("cart", "junk", "x");
        put("cart", STRONG, "2");
        String arguments = "cart --in-place --no-undo --at " + then + " --until " + (then + 1_000);

        assertRefused(arguments, "strong keys (1)", "--no-strong");
        assertThat(counts(restore(arguments + " --no-strong")))
                .isEqualTo("1 creates, 1 replacements, 1 deletes, 1 spared");
        assertThat(texts("cart", STRONG)).containsExactly("2");
        assertThat(counts(restore(arguments + " --strong"))).isEqualTo("1 replacements, 1 spared, 2 unchanged");

        assertThat(Stream.of("cleared", "reused", "half", "junk", STRONG)
                        .map(key -> String.join("", texts("cart", key))))
                .containsExactly("a", "new", "ab", "", "1");
    }

    @Test
    void aFailedRestoreDoesNotChangeWhatALaterOneSelects() throws IOException {
        backup.commit(then, value("twice", "a", "old"), event("twice", "b", "{'metadata':{'a b':'c'},'text':''}"));
        assertRefused("twice --latest --in-place --no-undo", "the restore is incomplete");
        backup.commit(then + 1_000, deleted("twice", "b"), value("twice", "order", "paid"));

        restore("twice --latest --in-place --no-undo");

        assertThat(texts("twice", "order")).containsExactly("paid");
    }

    @Test
    void refusesASelectionWithoutKeys() throws IOException {
        backup.commit(then, value("spelt", "k", "v"));

        assertRefused("misspelt --latest --into nothing", "the backup has no selected key of misspelt");
        assertRefused("spelt --at 2020-01-01T10:00 --into nothing", "was read in the time zone");
        assertRefused("spelt --latest --into nothing --s3-region north", "is a directory");
        assertRefused("spelt --prefix= --latest --in-place", "--prefix is empty");
    }

    @Test
    void undoesTheEndOfAnAccidentThatReachedTheBackupLate() throws IOException {
        backup.commit(then, value("late", "cleared", "a"), value("late", "reused", "b"));
        String rewritten = "{'contentType':'text/plain; charset=utf-8','text':'new','lastModified':'"
                + Instant.ofEpochMilli(then + 4_000) + "'}";
        backup.commit(then + 5_000, deleted("late", "cleared"), event("late", "reused", rewritten));
        put("late", "reused", "new");

        assertThat(counts(restore("late --in-place --no-undo --at " + then + " --until " + (then + 2_000))))
                .isEqualTo("1 creates, 1 spared");
        assertRefused("late --in-place --at " + then + " --until " + (then + 6_000), "is not complete until");
    }

    @Test
    void aKeyThatCannotBeWrittenFailsTheRestoreWhichResumesAtTheSameTime() throws IOException {
        backup.commit(then, value("resume", "a", "old"), event("resume", "b", "{'metadata':{'a b':'c'},'text':''}"));
        String printed = "--at " + Instant.ofEpochMilli(then);
        Result first = run("backup restore -y resume --latest --into resumed" + backup.options());
        assertThat(first.code()).isOne();
        assertThat(first.err()).contains("conflict: resumed/b", printed);
        String token = first.err().replaceFirst("(?s).*? --resume (\\S+).*", "$1");
        backup.commit(then + 1_000, value("resume", "a", "newer"));
        put("resumed", "b", "written meanwhile");

        assertRefused("resume --latest --into resumed", "is not empty", "the command that it printed");
        Result again = run(
                "backup restore -y -o json resume --into resumed " + printed + " --resume " + token + backup.options());

        assertThat(again.code()).isEqualTo(1);
        assertThat(counts(Json.read(again.out()))).isEqualTo("1 spared, 1 unchanged");
        assertThat(texts("resumed", "b")).containsExactly("written meanwhile");
    }

    @Test
    void needsOnlyTheAdminPort() throws IOException {
        String large = "x".repeat(100_000);
        backup.commit(then, value("tunnel", "k", large));
        String line =
                "backup restore -y tunnel --latest --into tunnel" + backup.options() + RestoreNode.adminPortOnly();

        Result result = InProcessCli.run(List.of(line.split(" ")));

        assertThat(result.code()).as(result.err()).isZero();
        assertThat(texts("tunnel", "k")).containsExactly(large);
    }

    @Test
    void writesNothingForATimeInAGapOrBehindDamage() throws IOException {
        backup.settings("gap", "{'requireContext':true}");
        backup.commit(then, value("gap", "k", "before"));
        Path object = backup.commit(then + 600_000, value("gap", "k", "accident"));
        String inGap = "gap --into gap --at " + (then + 300_000);
        byte[] bytes = Files.readAllBytes(object);
        bytes[bytes.length - 1] ^= 1;
        Files.write(object, bytes);

        assertRefused("gap --into gap --latest", object.getFileName().toString());
        assertThat(run("backup export gap --latest" + backup.options()).out()).isEmpty();
        bytes[bytes.length - 1] ^= 1;
        Files.write(object, bytes);
        assertRefused(inGap, "in a gap", "--allow-gap");
        assertThat(succeed("bucket list").out() + texts("gap", "k")).doesNotContain("gap", "before");

        restore(inGap + " --allow-gap");
        assertThat(texts("gap", "k")).containsExactly("before");
    }

    @Test
    void refusesInPlaceWhatItCannotRestoreExactly() throws IOException {
        backup.commit(then, value("changed", "k", "a"));
        succeed("bucket set changed siblings=lww");
        assertRefused("changed --latest --in-place --no-undo", "siblings=lww", "--into");

        backup = new WrittenBackup(Files.createDirectory(directory.resolve("other")), "another cluster");
        backup.commit(then, value("foreign", "k", "a"));
        assertRefused("foreign --latest --in-place --no-undo", "backup of another cluster");
        assertThat(texts("foreign", "k")).isEmpty();
    }

    @Test
    @Tag("slow")
    void aWholeRestoreFencesOldHoldersAndRefusesAClockThatIsBehind() throws IOException {
        long token = then << 16;
        String deletedKey = "'key':'gone','strong':true";
        backup.commit(
                then,
                value("fenced", STRONG + ",'fence':" + token, "v"),
                deleted("fenced", deletedKey + ",'fence':" + token));
        restore("--all --latest");

        long grantedAfterTheBackup = (then + 60_000) << 16;
        long fresh = send(0, new CliRequest("POST", "/v1/locks/fenced/lock?ttl=10s", Map.of(), null))
                .path("token")
                .asLong();
        for (String key : List.of(STRONG, deletedKey)) {
            assertThat(Stream.of(grantedAfterTheBackup, fresh)
                            .map(fence -> operation("put", "fenced", key, ",'text':'','fence':" + fence)
                                    .path("status")
                                    .asInt()))
                    .containsExactly(412, 204);
        }

        backup.commit(
                then + 1_000, "{'type':'lock','bucket':'b','key':'l','token':" + ((then + 7_200_000) << 16) + "}");
        assertRefused("--all --at " + then, "the cluster's clock shows", "nothing was changed");
    }

    @Test
    void refusesAClockBeforeTheLastCommitAlthoughTheBackupHasNoToken() throws IOException {
        backup.commit(then + 7_200_000, value("released", "k", "v"));

        assertRefused("--all --latest", "the cluster's clock shows", "nothing was changed");
    }

    @Test
    void waitsForTheBackupAndPrintsTheCommandThatUndoesTheRestore() throws IOException {
        backup.commit(then, value("undo", "k", "old"));
        put("undo", "k", "present");
        send(1, new CliRequest("DELETE", "/v1/admin/backup", Map.of(), null));
        assertRefused("undo --in-place --at " + then, "does not cover the present", "--no-undo");
        enableBackups();
        assertRefused("undo --in-place --timeout 2s --at " + then, "does not cover the present after 2s");
        assertThat(texts("undo", "k")).containsExactly("present");

        Result restored = runWhileCommitting(
                backup, "backup restore -y -o json undo --in-place --at " + then, value("undo", "k", "present"));

        assertThat(texts("undo", "k")).containsExactly("old");
        put("undo", "later", "of a client");
        long later = send(1, CliRequest.get("/v1/admin/backup")).path("time").asLong() + 1;
        String sibling = "{'contentType':'text/plain; charset=utf-8','text':'of a client','lastModified':'%s'}";
        backup.commit(
                later,
                value("undo", "k", "old"),
                event("undo", "later", sibling.formatted(Instant.ofEpochMilli(later))));
        follow(Json.read(restored.out()).path("undo").asText() + " --no-undo");
        assertThat(texts("undo", "k")).containsExactly("present");
        assertThat(texts("undo", "later")).containsExactly("of a client");
    }

    @Test
    void theUndoCommandAlsoRevertsTheSettings() throws IOException {
        backup.commit(then, value("undo settings", "k", "old"));
        follow("gramme bucket set 'undo settings' ttl=1h" + endpoint());
        backup.settings("undo settings", "{'ttl':'3600000ms'}");
        enableBackups();
        String undo = Json.read(
                        runWhileCommitting(backup, "backup restore -y -o json 'undo settings' --in-place --at " + then)
                                .out())
                .path("undo")
                .asText();
        CliRequest settings = CliRequest.get("/v1/buckets/undo%20settings");
        assertThat(send(0, settings).hasNonNull("ttl")).isFalse();
        commitLiveState("undo settings", "k");

        follow(undo + " --no-undo");

        assertThat(send(0, settings).path("ttl").asText()).isEqualTo("3600000ms");
    }

    /** Runs a command that the CLI has printed. */
    private static Result follow(String advice) {
        Result result = InProcessCli.run(ShellWords.of(advice.substring("gramme ".length()) + " -y"));
        assertThat(result.code()).as("%s: %s", advice, result).isZero();
        return result;
    }

    /** Commits the present state of these keys, as the agent would. */
    private void commitLiveState(String bucket, String... keys) throws IOException {
        backup.commit(
                send(1, CliRequest.get("/v1/admin/backup")).path("time").asLong(),
                Stream.of(keys)
                        .map(key -> get(bucket, key).has("siblings")
                                ? event(
                                        bucket,
                                        key,
                                        get(bucket, key).at("/siblings/0").toString())
                                : deleted(bucket, key))
                        .toArray(String[]::new));
    }

    @Test
    void aCorrectedRestoreOverwritesTheEarlierRestoresButNoClient() throws IOException {
        succeed("bucket set price siblings=lww");
        backup.settings("price", "{'siblings':'lww'}");
        List<String> keys = List.of("tea", "changed", "same-again", "dropped");
        for (int step = 0; step < 4; step++) {
            String text = step == 0 ? "good" : "bad-" + step;
            boolean isDropped = step == 1;
            backup.commit(
                    then + step * 1_000L,
                    keys.stream()
                            .map(key -> isDropped && key.equals("dropped")
                                    ? deleted("price", key)
                                    : value("price", key, text))
                            .toArray(String[]::new));
        }
        keys.forEach(key -> put("price", key, "bad-3"));
        String arguments = "price --in-place --no-undo --until " + (then + 3_000) + " --at ";

        restore(arguments + (then + 2_000));
        put("price", "changed", "of a client");
        put("price", "same-again", "bad-3");
        commitLiveState("price", keys.toArray(String[]::new));
        assertThat(counts(restore(arguments + (then + 1_000)))).isEqualTo("1 replacements, 1 deletes, 2 spared");
        Result third = succeed("backup restore -y " + arguments + then + backup.options());

        assertThat(keys.stream().map(key -> String.join("", texts("price", key))))
                .containsExactly("good", "of a client", "bad-3", "good");
        assertThat(third.err()).contains("! keys that changed after --until are left as they are (2)");
    }

    @Test
    void theCommandForResumingKeepsTheTimeAndTheOptions() throws IOException {
        backup.commit(then, event("kept", "a b", expiring("x", then + 600_000)), value("kept", "other", "x"));
        Result first =
                succeed("backup restore -y kept --prefix a --latest --shift-ttl --into kept-copy" + backup.options());
        succeed("clear kept-copy -y");
        backup.commit(then + 1_000, value("kept", "added", "x"));

        follow(first.err().replaceFirst("(?s).*resume it with: ([^\n]*).*", "$1"));

        assertThat(succeed("list kept-copy").out()).isEqualTo("a b\n");
    }

    @Test
    void refusesToExportABucketThatTheBackupDoesNotKnow() throws IOException {
        backup.settings("configured", "{'r':1}");
        backup.commit(then, value("spelt", "k", "v"), deleted("emptied", "k"));

        assertThat(Stream.of("misspelt", "spelt/x", "spelt --prefix x", "emptied/k", "emptied", "configured", "--all")
                        .map(name -> run("backup export --latest " + name + backup.options())
                                .code()))
                .containsExactly(3, 3, 3, 3, 0, 0, 0);
    }

    @Test
    void comparesTheKeysThatDidNotChangeInBothDirections() throws IOException {
        backup.commit(
                then,
                value("compared", "same", "a"),
                value("compared", "differs", "a"),
                value("compared", "extra", "a"));
        Stream.of("same", "differs", "missing", "transient")
                .forEach(key -> put("compared", key, key.equals("same") ? "a" : "b"));
        enableBackups();

        Result result = runWhileCommitting(backup, "backup verify --live -o json", deleted("compared", "transient"));

        assertThat(result.code()).as("%s", result).isEqualTo(1);
        assertThat(Json.strings(Json.read(result.out()).at("/live/examples")))
                .filteredOn(example -> example.startsWith("compared/"))
                .containsExactlyInAnyOrder(
                        "compared/differs: differs",
                        "compared/extra: only in the backup",
                        "compared/missing: missing in the backup");
    }

    private void enableBackups() {
        send(1, CliRequest.json("PUT", "/v1/admin/backup", Json.object().put("location", backup.location.toString())));
    }

    @Test
    void exportsLinesThatImportReads() throws IOException {
        backup.commit(
                then,
                value("lines", "k", "one", "two"),
                value("lines", "'key':'k','sort':'s'", "item"),
                value("lines", STRONG + ",'fence':7", "strong"),
                deleted("lines", "gone"),
                "{'type':'lock','bucket':'lines','key':'lock','token':9}");
        String lines =
                succeed("backup export lines --latest" + backup.options()).out();

        Result imported = succeed("import " + Files.writeString(directory.resolve("lines.ndjson"), lines));

        assertThat(lines).hasLineCount(3);
        assertThat(imported.err()).doesNotContain("ignoring");
        assertThat(counts(restore("lines --latest --in-place"))).isEqualTo("3 unchanged");
    }
}
