package io.gramme.cli;

import static io.gramme.cli.WrittenBackup.event;
import static io.gramme.cli.WrittenBackup.value;
import static org.assertj.core.api.Assertions.assertThat;

import io.gramme.cli.InProcessCli.Result;
import io.gramme.cli.local.SavedBackup;
import io.gramme.cli.output.Json;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** How an interrupted restore continues, on the same machine or on another. */
class ResumeRestoreIT extends FakeNodeRestore {
    @Test
    void resumesIntoABucketOnlyWithinADayOfTheLastRun() throws IOException {
        backup.commit(BEFORE, value("saved", "k", "old"));
        interruptWrites();
        String arguments = "saved --into b -y --at " + BEFORE;
        assertThat(restore(arguments).err()).contains("interruption");
        setLiveKeys("{'key':'other','siblings':[{'text':'of a client'}]}");

        for (int hours : List.of(20, 40)) {
            setTime(NOW + Duration.ofHours(hours).toMillis());
            assertThat(restore(arguments).err()).contains("resuming", "interruption");
        }
        setTime(NOW + Duration.ofHours(65).toMillis());
        assertThat(restore(arguments).err()).contains("is not resumed", "is not empty");
    }

    /** Otherwise a restore that takes over a day could never be resumed. */
    @Test
    void countsTheDayForResumingFromTheWritesOfTheLastRunNotFromItsStart() throws IOException {
        backup.commit(BEFORE, value("saved", "k", "old"));
        interruptWrites();
        String arguments = "saved --into b -y --at " + BEFORE;
        assertThat(restore(arguments).err()).contains("interruption");

        setTime(NOW + Duration.ofDays(1).toMillis());

        assertThat(restore(arguments).err()).contains("resuming");
    }

    private void interruptWrites() {
        node.on("POST /v1/batch", 403, Map.of(), "{\"type\":\"x/forbidden\",\"detail\":\"interruption\"}");
    }

    /** Runs the command that an earlier run has printed, without any of that run's files. */
    private Result followOnAnotherMachine(String printed) {
        System.setProperty(
                "gramme.dir", directory.resolve("home" + node.requests.size()).toString());
        return InProcessCli.run(ShellWords.of(printed + " -y"));
    }

    private static String commandAfter(String label, Result result) {
        assertThat(result.err()).contains(label + ": gramme ");
        return result.err().replaceFirst("(?s).*" + label + ": gramme ([^\n]*).*", "$1");
    }

    @Test
    void thePrintedCommandResumesOnAnotherMachineWithTheSameShiftOfLifetimes() throws IOException {
        backup.commit(BEFORE, event("b", "written", session(BEFORE + 600_000)), value("b", "missing", "v"));
        on("POST /v1/batch", "{'results':[{'status':412},{'status':412}]}");
        String printed = commandAfter("resume it with", restore("--all --latest --shift-ttl -y"));
        setTime(NOW + 60_000);
        setLiveKeys("{'key':'written','siblings':[" + session(NOW + 630_000) + "]}");
        on("POST /v1/batch", "{'results':[{'status':204}]}");

        Result resumed = followOnAnotherMachine(printed);

        assertThat(resumed.code()).as("%s", resumed).isZero();
        assertThat(resumed.err()).contains("creates: 1", "unchanged: 1").doesNotContain("over a day");
        setTime(NOW + Duration.ofDays(2).toMillis());
        assertThat(followOnAnotherMachine(printed + " --dry-run").err()).contains("over a day");
    }

    @Test
    void thePrintedCommandResumesNeitherInAnotherClusterNorAtAnotherTime() throws IOException {
        backup.commit(BEFORE, value("b", "k", "old"));
        backup.commit(UNTIL);
        on("POST /v1/batch", "{'results':[{'status':412}]}");
        String printed = commandAfter("resume it with", restore("--all -y --at " + BEFORE));
        String later = printed.replace(Instant.ofEpochMilli(BEFORE).toString(), Long.toString(UNTIL));

        assertThat(followOnAnotherMachine(later).err()).contains("belongs to another restore");
        setRing(",'cluster':'another'");
        assertThat(followOnAnotherMachine(printed).err()).contains("belongs to another restore");
        assertThat(bodies("POST /v1/batch")).hasSize(1);
    }

    @Test
    void anEarlyWriteOfAnApplicationDoesNotBlockTheRestoreOfEverything() throws IOException {
        backup.commit(BEFORE, value("b", "k", "old"));
        setLiveKeys("{'key':'early','siblings':[{'text':'of a client'}]}");
        on("POST /v1/batch", "{'results':[{'status':204}]}");

        Result result = followOnAnotherMachine(commandAfter("saved settings", restore("--all --latest -y")));

        assertThat(result.code()).as("%s", result).isZero();
        assertThat(bodies("POST /v1/batch"))
                .singleElement()
                .asString()
                .contains("\"k\"")
                .doesNotContain("early");
    }

    @Test
    void aCorrectedRestoreOnAnotherMachineOverwritesTheEarlierOneButNoClient() throws IOException {
        backup.commit(BEFORE, value("b", "k", "good"), value("b", "changed", "good"));
        backup.commit(ACCIDENT, value("b", "k", "bad"), value("b", "changed", "bad"));
        backup.commit(UNTIL, deletedAt("k", UNTIL), deletedAt("changed", UNTIL));
        on("POST /v1/batch", "{'results':[{'status':204},{'status':204}]}");
        String printed = commandAfter(
                "resume it with", restore("b --in-place --no-undo -y --at " + ACCIDENT + " --until " + UNTIL));
        String restored = restored("bad", NOW);
        String ofClient = sibling("of a client", NOW + 5_000);
        backup.commit(NOW + 10_000, event("b", "k", restored), event("b", "changed", ofClient));
        setTime(NOW + 10_000);
        setLiveKeys("{'key':'k','siblings':[" + restored + "]},{'key':'changed','siblings':[" + ofClient + "]}");

        Result corrected = followOnAnotherMachine(
                printed.replace(Instant.ofEpochMilli(ACCIDENT).toString(), Long.toString(BEFORE)) + " --dry-run -v");

        assertThat(corrected.err()).contains("replace b/k", "spare b/changed");
    }

    @Test
    void thePrintedCommandCoversEveryCorrectedRun() throws IOException {
        backup.commit(BEFORE - 1_000, value("b", "k", "v1"), value("b", "once", "v1"));
        backup.commit(BEFORE, value("b", "k", "v2"), value("b", "once", "v2"));
        backup.commit(ACCIDENT, value("b", "k", "v3"));
        backup.commit(UNTIL, deletedAt("k", UNTIL), deletedAt("once", UNTIL));
        on("POST /v1/batch", "{'results':[{'status':204},{'status':204}]}");
        String options = "b --in-place --no-undo -y --until " + UNTIL + " --at ";
        String first = commandAfter("resume it with", restore(options + ACCIDENT));
        commitAndList(NOW + 10_000, restored("v3", NOW), restored("v2", NOW));
        on("POST /v1/batch", "{'results':[{'status':204}]}");

        // The second run knows the first from this machine's history, or from the token.
        List<Result> seconds = List.of(restore(options + BEFORE), followOnAnotherMachine(withTime(first, BEFORE)));
        commitAndList(NOW + 20_000, restored("v2", NOW + 10_000), restored("v2", NOW));

        for (Result second : seconds) {
            String third = withTime(commandAfter("resume it with", second), BEFORE - 1_000);
            assertThat(followOnAnotherMachine(third + " --dry-run").out()).contains("replacements: 2", "spared: 0");
        }
    }

    private static String withTime(String printed, long atMillis) {
        return printed.replaceFirst("--at \\S+", "--at " + atMillis);
    }

    private static String restored(String text, long millis) {
        return sibling(text, millis).replace("{", "{'contentType':'text/plain; charset=utf-8',");
    }

    private void commitAndList(long millis, String ofK, String ofOnce) throws IOException {
        backup.commit(millis, event("b", "k", ofK), event("b", "once", ofOnce));
        setTime(millis);
        setLiveKeys("{'key':'k','siblings':[" + ofK + "]},{'key':'once','siblings':[" + ofOnce + "]}");
    }

    @Test
    void theCommandThatKeepsExistingKeysSucceedsIfTheBackupHasThemToo() throws IOException {
        backup.commit(BEFORE, value("b", "alice", "old"), value("b", "bob", "old"));
        setLiveKeys("{'key':'bob','siblings':[{'text':'of a client'}]}");
        on("POST /v1/batch", "{'results':[{'status':204}]}");

        for (String selection : List.of("b --into b", "--all")) {
            Result first = followOnAnotherMachine(commandAfter("saved settings", restore(selection + " --latest -y")));
            Result resumed = followOnAnotherMachine(commandAfter("resume it with", first) + " -v");

            assertThat(List.of(first.code(), resumed.code())).as("%s", first).containsOnly(0);
            assertThat(resumed.err()).contains("are kept (1)", "spare b/bob").doesNotContain("conflict:");
        }
        assertThat(bodies("POST /v1/batch")).hasSize(4).noneMatch(body -> body.contains("bob"));
    }

    @Test
    void anExistingKeyOfAMergeBucketIsKeptEvenIfTheFirstCommandIsRepeated() throws IOException {
        backup.settings("b", "{'siblings':'merge'}");
        backup.commit(BEFORE, value("b", "alice", "old"), value("b", "bob", "one", "two"));
        on("GET /v1/buckets/b", "{'siblings':'merge'}");
        setLiveKeys("{'key':'bob','siblings':[{'text':'of a client'}]}");
        on("POST /v1/batch", "{'results':[{'status':412}]}");

        Result raced = followOnAnotherMachine(commandAfter("saved settings", restore("--all --latest -y")));

        assertThat(raced.err()).contains("are kept (1)", "to keep these keys").doesNotContain("delete the keys");
        assertThat(followOnAnotherMachine(commandAfter("saved settings", restore("--all --latest -y")))
                        .err())
                .contains("are kept (1)");
        assertThat(bodies("POST /v1/batch")).hasSize(2).noneMatch(body -> body.contains("bob"));
    }

    @Test
    void anOrdinaryResumedRestoreReportsAKeyWithAnotherValue() throws IOException {
        backup.commit(BEFORE, value("b", "bob", "old"));
        on("POST /v1/batch", "{'results':[{'status':412}]}");
        String printed = commandAfter("resume it with", restore("--all --latest -y"));
        setLiveKeys("{'key':'bob','siblings':[{'text':'of a client'}]}");

        Result resumed = followOnAnotherMachine(printed);

        assertThat(resumed.code()).isOne();
        assertThat(resumed.err()).contains("conflict: b/bob", "delete the keys");
    }

    @Test
    void aShiftedLifetimeCountsFromTheWriteHoweverLongTheDownloadTakes() throws IOException {
        backup.commit(BEFORE, event("saved", "k", session(BEFORE + 11_000)));
        long afterDownload = NOW + 3_600_000;
        node.enqueue("GET /v1/admin/backup/source", 200, Map.of(), "{\"time\":" + afterDownload + "}");
        on("POST /v1/batch", "{'results':[{'status':204}]}");

        Result result = restore("saved --into b -y --shift-ttl --at " + BEFORE);

        assertThat(result.out()).as("%s", result).contains("keys written: 1");
        assertThat(Instant.parse(Json.read(bodies("POST /v1/batch").get(0))
                        .at("/0/expires")
                        .asText()))
                .isBetween(
                        Instant.ofEpochMilli(afterDownload + 11_000), Instant.ofEpochMilli(afterDownload + 3_600_000));
    }

    @Test
    void aResumedRestoreRecognizesTheLifetimesThatItShifted() throws IOException {
        String saved = session(BEFORE + 600_000);
        backup.commit(BEFORE, event("saved", "written", saved), event("saved", "renewed", saved));
        interruptWrites();
        String arguments = "saved --into b -y --shift-ttl --at " + BEFORE;
        restore(arguments);
        setTime(NOW + 60_000);
        setLiveKeys("{'key':'written','siblings':[" + session(NOW + 630_000) + "]},{'key':'renewed','siblings':["
                + session(NOW + 700_000) + "]}");

        assertThat(restore(arguments).err()).contains("spared: 1, unchanged: 1", "conflict: b/renewed");
    }

    /** Leaves the note of a restore of the keys k and deleted, of which the target then has k. */
    private String interruptRestore(long writtenMillis) throws IOException {
        backup.commit(BEFORE, value("saved", "k", "old"), value("saved", "deleted", "old"));
        interruptWrites();
        String arguments = "saved --into b -y --at " + BEFORE;
        restore(arguments);
        setTime(NOW + Duration.ofHours(2).toMillis());
        setLiveKeys("{'key':'k','siblings':[" + restored("old", writtenMillis) + "]},{'key':'other','siblings':["
                + sibling("of a client", NOW + Duration.ofHours(1).toMillis()) + "]}");
        on("POST /v1/batch", "{'results':[{'status':204}]}");
        return arguments;
    }

    @Test
    void aRepeatedCommandRevivesNoKeyAfterAnotherMachineHasContinuedTheRestore() throws IOException {
        String arguments = interruptRestore(NOW + Duration.ofHours(1).toMillis());
        int batchesOfFirstRun = bodies("POST /v1/batch").size();

        Result refused = restore(arguments);

        assertThat(refused.code()).as("%s", refused).isOne();
        assertThat(refused.err()).contains("another run has continued", "may have been deleted");
        assertThat(bodies("POST /v1/batch")).hasSize(batchesOfFirstRun);
        assertThat(followOnAnotherMachine(commandAfter("even if they were deleted", refused))
                        .out())
                .contains("keys written: 1");
    }

    @Test
    void aRepeatedCommandRevivesNoKeyAfterARunThatEndedWithConflicts() throws IOException {
        backup.commit(BEFORE, value("saved", "k", "old"), value("saved", "deleted", "old"));
        on("POST /v1/batch", "{'results':[{'status':204},{'status':412}]}");
        String arguments = "saved --into b -y --at " + BEFORE;
        restore(arguments);
        setLiveKeys("{'key':'k','siblings':[" + sibling("of a client", NOW) + "]}");

        assertThat(restore(arguments).code()).isOne();
        assertThat(bodies("POST /v1/batch")).hasSize(1);
    }

    @Test
    void aRepeatedCommandContinuesItsOwnRestoreAlthoughClientsHaveWrittenSince() throws IOException {
        Result resumed = restore(interruptRestore(NOW));

        assertThat(resumed.out()).as("%s", resumed).contains("keys written: 1");
    }

    @ParameterizedTest
    @CsvSource({"lww, true", "merge, true", "lww, false"})
    void theCommandThatKeepsExistingKeysHidesNoneOfTheirSiblings(String setting, boolean hasSiblings)
            throws IOException {
        backup.settings("saved", "{'siblings':'" + setting + "','ttl':'1h'}");
        backup.commit(BEFORE, value("saved", "k", "old"));
        on("GET /v1/buckets/b", "{'r':1}");
        setLiveKeys("{'key':'cart','siblings':[{'text':'apples'}" + (hasSiblings ? ",{'text':'pears'}" : "") + "]}");
        node.onQuery("GET /v1/kv/b", "prefix=k", "{\"keys\":[]}");
        on("POST /v1/batch", "{'results':[{'status':204}]}");
        on("PUT /v1/buckets/b", "{}");

        Result result = followOnAnotherMachine(
                commandAfter("saved settings", restore("saved --prefix k --into b --latest -y")));

        assertThat(result.code()).as("%s", result).isZero();
        String settings = bodies("PUT /v1/buckets/b").get(0);
        assertThat(settings).contains("1h");
        assertThat(settings.contains(setting)).isEqualTo(!hasSiblings);
        assertThat(result.err().contains("gramme bucket set b siblings=" + setting))
                .isEqualTo(hasSiblings);
        assertThat(result.err()).contains("! the saved settings replace those of b: {\"r\":1}");
    }

    @Test
    void aConflictFirstOffersTheCommandThatKeepsTheKey() throws IOException {
        backup.commit(BEFORE, value("b", "bob", "old"));
        on("POST /v1/batch", "{'results':[{'status':412}]}");
        Result conflict = restore("--all --latest -y");
        setLiveKeys("{'key':'bob','siblings':[{'text':'of a client'}]}");

        Result kept = followOnAnotherMachine(commandAfter("as they are now", conflict));

        assertThat(kept.code()).as("%s", kept).isZero();
        assertThat(kept.err()).contains("are kept (1)");
    }

    @Test
    void thePrintedCommandNamesTheLocationAndKeyFileThatThisMachineHasSaved() throws IOException {
        backup.commit(BEFORE, value("b", "k", "old"));
        SavedBackup.of("ours")
                .save(
                        Map.of(
                                "location",
                                backup.location.toString(),
                                "key-file",
                                backup.keyFile.toString(),
                                "keep",
                                "1d"),
                        List.of());
        on("POST /v1/batch", "{'results':[{'status':204}]}");
        Result first = InProcessCli.run(ShellWords.of("backup restore --all --latest -y -e " + node.address()));

        Result resumed = followOnAnotherMachine(commandAfter("resume it with", first));

        assertThat(resumed.code()).as("%s", resumed).isZero();
    }
}
