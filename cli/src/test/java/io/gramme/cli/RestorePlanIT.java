package io.gramme.cli;

import static io.gramme.cli.WrittenBackup.deleted;
import static io.gramme.cli.WrittenBackup.event;
import static io.gramme.cli.WrittenBackup.value;
import static org.assertj.core.api.Assertions.assertThat;

import io.gramme.cli.InProcessCli.Result;
import io.gramme.cli.api.StrongSupport;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The decisions of a restore that depend on time, with a fake node whose clock the tests set. */
class RestorePlanIT extends FakeNodeRestore {
    private static final String UNDO = "b --in-place --dry-run -v --at " + BEFORE + " --until " + UNTIL;
    private static final String TOKENS = "POST /v1/admin/backup/tokens";
    private static final String LACKS_CHANGES = "may lack changes after ";

    @Test
    void doesNotOverwriteAKeyWithSiblingsThatCannotBeStoredTogether() throws IOException {
        String onMajority = sibling("a".repeat(4_000), BEFORE) + "," + sibling("b".repeat(4_000), BEFORE);
        backup.commit(
                BEFORE,
                event("b", "large", onMajority + "," + sibling("c".repeat(4_000), BEFORE)),
                event("b", "small", sibling("a", BEFORE) + "," + sibling("b", BEFORE)));
        setLiveKeys("{'key':'large','siblings':[" + onMajority + "]},{'key':'small','siblings':[" + onMajority + "]}");
        on("GET /v1/admin/backup/source", "{'time':" + NOW + ",'maxRecordBytes':11000}");
        on("POST /v1/batch", "{'results':[{'status':204}]}");

        Result result = restore("b --in-place --no-undo -y -v --at " + BEFORE);

        assertThat(result.err())
                .contains(
                        "conflict: b/large: its saved siblings exceed",
                        "replace b/small",
                        "the restore is incomplete",
                        "put one value into each of these keys")
                .doesNotContain("replace b/large");
        assertThat(restore("b/large --in-place --no-undo -y --at " + BEFORE).err())
                .contains("the restore is incomplete");
    }

    @ParameterizedTest
    @CsvSource({"alive, 33554432, replace b/k", "alive, 11000, (11000 bytes)", "dead, 33554432, replace b/k"})
    void overwritesAKeyOnlyWithSiblingsThatEveryMemberCanStore(String state, int limit, String expected)
            throws IOException {
        String large = sibling("a".repeat(6_000), BEFORE);
        backup.commit(BEFORE, event("b", "k", large + "," + large));
        setLiveKeys("{'key':'k','siblings':[" + sibling("live", ACCIDENT) + "]}");
        givenSecondMember(state, limit);

        assertThat(restore("b --in-place --dry-run -v --at " + BEFORE).err()).contains(expected);
    }

    @ParameterizedTest
    @CsvSource({"true", "false"})
    void advisesResumingIfSiblingsMayNotFitOnAMemberThatIsDown(boolean areSaved) throws IOException {
        String half = sibling("a".repeat(9 << 20), BEFORE);
        String large = half + "," + half;
        backup.commit(BEFORE, event("b", "k", areSaved ? large : sibling("old", BEFORE)));
        setLiveKeys("{'key':'k','siblings':[" + (areSaved ? sibling("live", ACCIDENT) : large) + "]}");
        givenSecondMember("dead", 32 << 20);

        Result result = restore("b --in-place --no-undo -y --at " + BEFORE);

        assertThat(result.code()).isNotZero();
        assertThat(result.err())
                .contains("conflict: b/k", "no response from n2", "once n2 can be reached, run gramme backup restore")
                .doesNotContain("gramme resolve");
    }

    private void givenSecondMember(String state, int limit) {
        String member = "{'id':'%s','name':'n%1$s','state':'%s','data':'%3$s','admin':'%3$s'}";
        on(
                "GET /v1/ring",
                "{'cluster':'ours','n':1,'rows':[[0]],'members':[%s,%s]}"
                        .formatted(
                                member.formatted(1, "alive", node.address()),
                                member.formatted(2, state, node.address())));
        on("GET /v1/admin/backup/source", "{'time':" + NOW + ",'maxRecordBytes':33554432}");
        on("GET /v1/admin/backup/source?node=2", "{'time':" + NOW + ",'maxRecordBytes':" + limit + "}");
    }

    @Test
    void listsAllOwnersAndLeavesAnOversizedKeyWhileKeysAreFailing() throws IOException {
        backup.commit(BEFORE, event("b", "k", sibling("old", BEFORE)));
        node.reportFailingKeys("alive", "alive", "alive");
        on("GET /v1/admin/backup/source", "{'time':" + NOW + ",'maxRecordBytes':7000}");
        String large = sibling("a".repeat(4_000), ACCIDENT);
        setLiveKeys("{'key':'k','siblings':[" + large + "," + large + "]}");

        assertThat(restore("b --in-place --no-undo -y --at " + BEFORE).err())
                .contains("b/k: its live siblings exceed", "resolve any oversized ones");
        assertThat(node.requests).anyMatch(request -> request.line().matches("GET /v1/kv/b.*&r=3"));
    }

    @Test
    void advisesAnotherRunOnlyIfItCanSucceed() throws IOException {
        backup.commit(BEFORE, event("b", "k", sibling("a", BEFORE) + "," + sibling("b", BEFORE)));
        on("GET /v1/kv/c", "{'keys':[]}");
        on("GET /v1/buckets/c", "{}");

        on("POST /v1/batch", "{'results':[{'status':409,'problem':{'type':'problems/too-many-siblings'}}]}");
        assertThat(restore("b --into c -y --at " + BEFORE).err()).contains("put one value into each of these keys");

        on("POST /v1/batch", "{'results':[{'status':412}]}");
        assertThat(restore("b --in-place --no-undo -y --at " + BEFORE).err())
                .contains(
                        "it changed during the restore", "stop the writers of these keys, resolve any oversized ones");
    }

    @Test
    void sparesKeysThatHaveReturnedToTheirStateAfterTheAccident() throws IOException {
        String junk = sibling("junk", ACCIDENT);
        List<String> keys = List.of("recreated", "coalesced", "repeated", "back", "copied");
        backup.commit(BEFORE, keys.stream().map(key -> value("b", key, "old")).toArray(String[]::new));
        backup.commit(
                UNTIL,
                deletedAt("recreated", ACCIDENT),
                deletedAt("coalesced", ACCIDENT),
                deletedAt("repeated", ACCIDENT),
                event("b", "back", junk),
                event("b", "copied", junk));
        backup.commit(
                UNTIL + 10_000, event("b", "recreated", sibling("new", UNTIL + 1)), deletedAt("repeated", ACCIDENT));
        backup.beginGeneration(UNTIL + 9_000);
        backup.commit(UNTIL + 20_000, event("b", "back", junk), event("b", "copied", junk));
        String junkAgain = sibling("junk", NOW);
        backup.commit(NOW, deleted("b", "recreated"), deletedAt("coalesced", NOW), event("b", "back", junkAgain));
        setLiveKeys("{'key':'back','siblings':[" + junkAgain + "]},{'key':'copied','siblings':[" + junk + "]}");

        assertThat(restore(UNDO).err())
                .contains(
                        "spare b/recreated",
                        "spare b/coalesced",
                        "spare b/back",
                        "create b/repeated",
                        "replace b/copied")
                .doesNotContain(LACKS_CHANGES);
    }

    @Test
    void aCorrectedRestoreRecognizesTheDeleteOfAKeyWhoseSavedValueHadExpired() throws IOException {
        backup.commit(BEFORE, value("b", "k", "old"));
        backup.commit(ACCIDENT, event("b", "k", session(UNTIL)));
        String junk = sibling("junk", UNTIL);
        backup.commit(UNTIL, event("b", "k", junk));
        backup.commit(NOW);
        setLiveKeys("{'key':'k','siblings':[" + junk + "]}");
        on("POST /v1/batch", "{'results':[{'status':204}]}");
        assertThat(restore("b --in-place --no-undo -y -v --at " + ACCIDENT + " --until " + UNTIL)
                        .err())
                .contains("delete b/k");
        backup.commit(NOW + 1_000, deletedAt("k", NOW));
        setLiveKeys("");

        assertThat(restore(UNDO).err()).contains("create b/k");
    }

    @Test
    void anUndoSparesTheDeleteOfAKeyThatTheRestoreHadSpared() throws IOException {
        String junk = sibling("junk", ACCIDENT);
        String ofClient = sibling("signed in", UNTIL + 1_000);
        backup.commit(BEFORE);
        backup.commit(UNTIL, event("b", "junk", junk));
        backup.commit(NOW, event("b", "session", ofClient));
        setLiveKeys("{'key':'junk','siblings':[" + junk + "]},{'key':'session','siblings':[" + ofClient + "]}");
        on("POST /v1/batch", "{'results':[{'status':204}]}");
        setTime(NOW + 5_000);
        assertThat(restore("b --in-place --no-undo -y -v --at " + BEFORE + " --until " + UNTIL)
                        .err())
                .contains("delete b/junk", "spare b/session");
        // The first delete is the restore's, on a node whose clock is ahead.
        backup.commit(NOW + 6_000, deletedAt("junk", NOW + 5_500), deletedAt("session", NOW + 5_500));
        setLiveKeys("");

        assertThat(restore("b --in-place --dry-run -v --at " + NOW + " --until " + (NOW + 5_000))
                        .err())
                .contains("create b/junk", "spare b/session");
    }

    @ParameterizedTest
    @CsvSource({"b/k", "b --prefix ke", "'b --prefix a,b'"})
    void sparesADeleteDuringARestoreOfOtherKeys(String selection) throws IOException {
        backup.commit(BEFORE, value("b", "k", "old"), value("b", "key", "old"), value("b", "a,b", "old"));
        backup.commit(ACCIDENT, value("b", "kv", "of a client"));
        backup.commit(UNTIL);
        on("POST /v1/batch", "{'results':[{'status':204}]}");
        assertThat(restore(selection + " --in-place --no-undo -y --at " + BEFORE)
                        .out())
                .contains("keys written: 1");
        backup.commit(NOW + 1_000, deletedAt("kv", NOW));

        assertThat(restore("b --in-place --dry-run -v --at " + ACCIDENT + " --until " + UNTIL)
                        .err())
                .contains("spare b/kv");
    }

    @Test
    void sparesSettingsThatARestoreOfOneKeyDidNotWrite() throws IOException {
        backup.commit(BEFORE, value("b", "k", "old"));
        backup.settings("b", "{'r':1}");
        backup.commit(ACCIDENT);
        backup.commit(UNTIL);
        backup.commit(NOW);
        on("POST /v1/batch", "{'results':[{'status':204}]}");
        assertThat(restore("b/k --in-place --no-undo -y --at " + BEFORE).code()).isZero();

        assertThat(restore("b --in-place --dry-run --at " + ACCIDENT + " --until " + UNTIL)
                        .err())
                .contains("the settings of b stay {}");
    }

    @Test
    void ignoresDamagedProgressFiles() throws IOException {
        backup.commit(BEFORE, value("b", "k", "old"));
        on("POST /v1/batch", "{'results':[{'status':412}]}");
        String arguments = "b --in-place --no-undo -y --at " + BEFORE;
        restore(arguments);
        try (Stream<Path> files = Files.list(directory.resolve("home/progress"))) {
            for (Path file : files.toList()) {
                Files.writeString(file, Files.readString(file).replace("17672", "\0\0\0\0\0"));
            }
        }
        on("POST /v1/batch", "{'results':[{'status':204}]}");

        Result result = restore(arguments);

        assertThat(result.out()).as("%s", result).contains("keys written: 1");
    }

    @Test
    void blamesAnOutdatedKeyFileInsteadOfWaitingForTheBackup() throws IOException {
        backup.commit(BEFORE, value("b", "k", "old"));
        backup.commit(ACCIDENT);
        backup.rotateKeyInAnotherFile();
        backup.commit(NOW);
        on("GET /v1/admin/backup/source", "{'time':" + NOW + ",'backup':{'state':'on'}}");

        Result refused = restore("b --in-place -y --timeout 20s --at " + BEFORE);

        assertThat(refused.code()).as("%s", refused).isEqualTo(1);
        assertThat(refused.err()).contains("the key file does not open", "--key-file", "nothing was changed");
        assertThat(bodies("POST")).isEmpty();
    }

    @Test
    void recognizesTheWritesOfTheLastEightRestores() throws IOException {
        backup.commit(BEFORE, value("b", "k", "old"), value("b", "other", "old"));
        backup.commit(ACCIDENT, deletedAt("k", ACCIDENT));
        backup.commit(UNTIL, value("b", "k", "junk"));
        setLiveKeys("{'key':'k','siblings':[{'text':'junk'}]}");
        on("POST /v1/batch", "{'results':[{'status':204}]}");
        assertThat(restore("b/k --in-place --no-undo -y --at " + ACCIDENT).code())
                .isZero();
        setLiveKeys("");
        for (int run = 2; run <= 8; run++) {
            setTime(NOW + run * 10_000L);
            assertThat(restore("b/other --in-place --no-undo -y --at " + BEFORE).code())
                    .isZero();
        }
        backup.commit(NOW + 80_000, deletedAt("k", NOW));

        assertThat(restore(UNDO).err()).contains("create b/k");
    }

    @Test
    void warnsIfTheBackupEndsEarlyOrHasAGapBetweenGenerations() throws IOException {
        backup.commit(BEFORE, value("b", "k", "old"));
        backup.commit(UNTIL + 1_000, deletedAt("k", ACCIDENT));
        String warning = LACKS_CHANGES + Instant.ofEpochMilli(UNTIL + 1_000);
        assertThat(restore(UNDO + " --no-undo").err()).contains("create b/k", warning);

        backup.beginGeneration(UNTIL + 2_000);
        backup.commit(NOW);
        assertThat(restore(UNDO).err()).contains("create b/k", warning);
    }

    @ParameterizedTest
    @CsvSource({"west, 9.5, false", "west, 20, true", "elsewhere, 0, true"})
    void refusesInPlaceThroughARegionThatIsBehindTheHomeRegion(String to, double seconds, boolean isRefused)
            throws IOException {
        backup.commit(BEFORE, value("b", "k", "old"));
        setRing(",'region':'west','regions':[{'name':'home'},{'name':'west'}]");
        on(
                "GET /v1/admin/regions",
                "{'regions':[{'name':'home','lag':[{'to':'" + to + "','seconds':" + seconds
                        + "}]},{'name':'west','lag':[{'to':'home','seconds':0}]}]}");

        Result result = restore("b --in-place --dry-run --latest");

        assertThat(result.code()).as("%s", result).isEqualTo(isRefused ? 1 : 0);
        assertThat(result.err().contains("another region is cut off or behind")).isEqualTo(isRefused);
    }

    @Test
    void restoresTheTokensAfterTheKeys() throws IOException {
        backup.commit(BEFORE, value("b", "k", "old"));
        on(TOKENS, "{'added':[]}");
        String restored = "{'key':'k','siblings':[{'contentType':'text/plain; charset=utf-8','text':'old'}]}";
        setLiveKeys(restored);
        assertThat(restore("--all --latest -y").err()).contains("is not empty");
        assertThat(restore("--all --latest --tokens -y").code()).isZero();
        assertThat(bodies(TOKENS)).hasSize(1);

        setLiveKeys(restored + ",{'key':'new','siblings':[{'text':'of a client'}]}");
        Result refused = restore("--all --latest --tokens -y");
        assertThat(refused.code()).isEqualTo(1);
        List<String> advice =
                ShellWords.of(refused.err().replaceFirst("(?s).*only the tokens: gramme ([^\n]*).*", "$1"));
        assertThat(InProcessCli.run(advice).err()).contains("confirm with --yes");
        assertThat(restore("--tokens --dry-run").code()).isZero();
        assertThat(bodies(TOKENS)).hasSize(1);

        assertThat(InProcessCli.run(
                                Stream.concat(advice.stream(), Stream.of("-y")).toList())
                        .code())
                .isZero();
        assertThat(bodies(TOKENS)).hasSize(2);
        assertThat(bodies("POST /v1/batch")).isEmpty();
    }

    @Test
    void anOutdatedKeyFileRestoresNeitherTokensNorFences() throws IOException {
        backup.commit(BEFORE, value("b", "k", "old"));
        backup.commit(ACCIDENT);
        backup.rotateKeyInAnotherFile();
        backup.commit(UNTIL);
        setRing(",'%s':true".formatted(StrongSupport.ENABLED_FIELD));
        on("GET /v1/strong/b", "{'keys':[]}");
        on("POST /v1/batch", "{'results':[{'status':204}]}");
        on(TOKENS, "{'added':[]}");
        String all = "--all -y --at " + BEFORE;

        for (String arguments : List.of(all + " --tokens --no-strong", "--tokens -y", all)) {
            Result refused = restore(arguments);
            assertThat(refused.code()).as("%s", refused).isEqualTo(1);
            assertThat(refused.err()).contains("nothing was changed", "the newest key file");
        }
        assertThat(bodies("POST")).isEmpty();

        assertThat(restore(all + " --no-strong").out()).contains("keys written: 1");
    }
}
