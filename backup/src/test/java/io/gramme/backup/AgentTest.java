package io.gramme.backup;

import static io.gramme.backup.ModelBackup.DEFAULTS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.gramme.backup.agent.AgentPorts.FeedTarget;
import io.gramme.backup.agent.AgentSettings;
import io.gramme.backup.catalog.RestorePoint;
import io.gramme.backup.format.Commit;
import io.gramme.backup.format.Names;
import io.gramme.backup.store.ObjectStore;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Tag("full")
class AgentTest {
    private final ModelBackup backup = new ModelBackup(1);
    private final ModelCluster cluster = backup.cluster;

    AgentTest() throws IOException {}

    @Test
    void makesEveryTimeAfterTheCopyRestorable() throws IOException {
        backup.start(DEFAULTS);
        backup.run(60);

        assertThat(cluster.lastReport().get("ranges")).hasSize(1);
        long from = cluster.lastReport().at("/ranges/0/from").asLong();
        for (long time = from;
                time <= cluster.lastReport().at("/ranges/0/until").asLong();
                time += 125) {
            backup.assertRestores(time);
        }
        backup.assertUpToDate();
        assertThatThrownBy(() -> backup.catalog.at(from - 1, true)).hasMessageContaining("before the first complete");
        assertThatThrownBy(() -> backup.catalog.at(cluster.millis + 1, true)).hasMessageContaining("after the last");
    }

    @Test
    void commitsWhileTheClusterIsIdle() throws IOException {
        backup.writing = false;
        backup.start(DEFAULTS);
        backup.run(600);

        backup.assertUpToDate();
        assertThat(cluster.lastReport().has("problem")).isFalse();
        assertThat(backup.repository.dataObjects(backup.generations().get(0))).hasSizeLessThan(4);
    }

    @Test
    void reportsTheCompletenessOfTheSlowestPartAndTriesOtherNodes() throws IOException {
        ModelAgent agent = backup.start(DEFAULTS);
        backup.run(20);
        for (int second = 0; second < 100; second++) {
            cluster.lagMillis += 1_000;
            backup.run(1);
        }

        RestorePoint latest = backup.catalog.latest();
        assertThat(cluster.millis - latest.completeMillis()).isGreaterThan(99_000);
        backup.assertGuarantee(backup.repository, latest);
        assertThat(cluster.lastReport().path("problem").asText()).contains("waits for the members n2");
        assertThat(agent.opened)
                .extracting(FeedTarget::part)
                .containsOnlyOnce(1)
                .hasSizeGreaterThan(4);
        backup.assertAdvertisedTimesRestore(cluster.reports);
    }

    /** The process stops at each upload in turn. A second agent takes over, and then the first continues. */
    @ParameterizedTest
    @ValueSource(strings = {"put", "stored"})
    void keepsEveryAdvertisedTimeWhenAnAgentStopsAroundAnyUpload(String moment) throws IOException {
        for (int upload = 1; upload <= 20; upload++) {
            ModelBackup run = new ModelBackup(upload);
            AgentSettings settings = ModelBackup.generationsOf(25, 3_600);
            ModelAgent first = run.start(settings);
            int[] remaining = {upload};
            run.store.hook = (operation, name) -> {
                if (operation.equals(moment) && --remaining[0] == 0) {
                    first.paused = true;
                    throw new IOException("the response was lost");
                }
            };
            run.run(40);
            assertThat(first.paused).isTrue();
            run.start(settings);
            run.run(50);
            first.paused = false;
            run.run(120);

            run.assertUpToDate();
            run.assertAdvertisedTimesRestore(run.cluster.reports.subList(0, 8));
            run.assertAdvertisedTimesRestore(List.of(run.cluster.lastReport()));
            assertThat(run.cluster.verifications).isEmpty();
        }
    }

    @Test
    void continuesFromTheLastCommitWithoutAGapAfterAKill() throws IOException {
        ModelAgent first = backup.start(DEFAULTS);
        ModelAgent second = backup.start(DEFAULTS);
        second.paused = true;
        backup.run(20);
        second.paused = false;
        backup.run(60);
        assertThat(second.opened).isEmpty();

        first.paused = true;
        backup.run(60);

        assertThat(second.opened).isNotEmpty().allMatch(target -> target.cursor() != null);
        assertThat(backup.generations()).hasSize(1);
        assertThat(cluster.lastReport().get("ranges")).hasSize(1);
        backup.assertUpToDate();
    }

    @Test
    void leavesOneOfTwoAgentsThatStartTogether() throws IOException {
        for (int seed = 0; seed < 8; seed++) {
            ModelBackup run = new ModelBackup(seed);
            List<ModelAgent> agents = List.of(run.start(DEFAULTS), run.start(DEFAULTS));
            run.run(150);
            agents.forEach(agent -> agent.pages = 0);
            run.run(60);

            assertThat(agents).filteredOn(agent -> agent.pages > 0).hasSize(1);
            run.assertUpToDate();
        }
    }

    @Test
    void commitsWhenItStopsAndHandsOverAtOnce() throws IOException {
        ModelAgent first = backup.start(DEFAULTS);
        backup.run(29);
        long stopMillis = cluster.millis;
        first.agent.stop();
        backup.run(3);
        assertThat(first.agent.hasStopped()).isTrue();
        assertThat(backup.catalog.latest().atMillis()).isEqualTo(stopMillis);

        ModelAgent second = backup.start(DEFAULTS);
        backup.run(3);
        assertThat(second.pages).isPositive();
    }

    @Test
    void idlesWhileBackupsAreStopped() throws IOException {
        ModelAgent agent = backup.start(DEFAULTS);
        backup.run(20);
        cluster.stopped = true;
        backup.run(10);
        agent.pages = 0;
        backup.run(100);
        assertThat(agent.pages).isZero();

        cluster.stopped = false;
        backup.run(20);
        backup.assertUpToDate();
    }

    @Test
    void takesTokensAndFencesFromTheNewerBranchEvenIfTheOtherIsLonger() throws IOException {
        backup.start(DEFAULTS);
        backup.run(20);
        String generation = backup.generations().get(0);
        Commit stale = backup.repository.lastCommit(generation);
        cluster.setting = "revoked";
        cluster.fence = 77;
        backup.run(20);
        long newest = Names.sequenceOf(backup.repository.commits(generation).lastKey());

        for (long sequence = Names.sequenceOf(stale.name()) + 1; sequence <= newest + 1; sequence++) {
            stale = new Commit(
                    Names.commit(generation, sequence, "0123456789abcdef"),
                    stale.name(),
                    stale.cluster(),
                    stale.term(),
                    stale.ring(),
                    stale.home(),
                    stale.at() + 1,
                    List.of(),
                    List.of(),
                    stale.metadata(),
                    stale.regionLagMillis(),
                    stale.highestToken(),
                    stale.totals(),
                    stale.parts());
            backup.repository.putCommit(stale);
        }

        assertThat(backup.catalog.highestToken()).isEqualTo(77);
        assertThat(backup.catalog.readTokens().asText()).isEqualTo("tokens at revoked");
    }

    @Test
    void idlesWhileTheClusterRequiresAnotherLocation() {
        ModelAgent agent = backup.start(DEFAULTS);
        backup.run(20);
        cluster.requiredLocation = "elsewhere";
        backup.run(10);
        agent.pages = 0;
        backup.run(100);

        assertThat(agent.pages).isZero();
        assertThat(agent.log).anyMatch(line -> line.contains("the cluster's backup is at elsewhere"));
    }

    @Test
    void commitsAChangedSettingAtOnce() throws IOException {
        backup.start(DEFAULTS);
        backup.run(25);
        cluster.setting = "second";
        long soonAfter = cluster.millis + 3_000;
        backup.run(20);

        assertThat(backup.catalog.at(soonAfter, false).readBuckets(backup.repository))
                .hasToString("[\"second\"]");
    }

    @Test
    void doesNotDateASettingBackToPagesThatWaitedForTheStore() throws IOException {
        ModelAgent agent = backup.start(ModelBackup.generationsOf(3_600, 3_600));
        backup.run(20);
        int reports = cluster.reports.size();
        while (cluster.reports.size() == reports) {
            backup.run(1);
        }
        agent.storeHangs = true;
        for (int second = 0; second < 5; second++) {
            for (int key = 0; key < 20; key++) {
                cluster.write("logs/k" + key, "fills the queue of uploads");
            }
            backup.run(1);
        }
        long before = cluster.millis;
        cluster.setting = "accident";
        backup.run(10);
        agent.storeHangs = false;
        backup.run(30);

        assertThat(backup.catalog.at(before, true).readBuckets(backup.repository))
                .hasToString("[\"first\"]");
        assertThat(backup.catalog.latest().readBuckets(backup.repository)).hasToString("[\"accident\"]");
        assertThat(backup.catalog.latest().readIndexes(backup.repository)).hasToString("[\"index at accident\"]");
    }

    @Test
    void stopsReadingAndReportingProgressWhileTheStoreHangs() throws IOException {
        ModelAgent agent = backup.start(ModelBackup.generationsOf(3_600, 3_600));
        backup.run(20);
        agent.storeHangs = true;
        long hungMillis = cluster.millis;
        backup.run(60);
        agent.pages = 0;
        backup.run(300);

        assertThat(agent.pages).isZero();
        assertThat(cluster.lastReport().has("agent")).isFalse();
        assertThat(cluster.lastReport().path("problem").asText()).contains("does not finish");
        assertThat(cluster.lastReport().get("complete").asLong()).isLessThan(hungMillis);
        agent.storeHangs = false;
        backup.run(30);
        backup.assertUpToDate();
        backup.assertAdvertisedTimesRestore(cluster.reports);
    }

    @Test
    void reportsWhyItCannotWrite() {
        backup.start(DEFAULTS);
        backup.run(20);
        backup.store.hook = (operation, name) -> {
            if (operation.equals("put")) {
                throw new IOException("the disk is full");
            }
        };
        backup.run(45);

        assertThat(cluster.lastReport().path("problem").asText()).isEqualTo("cannot write to memory: the disk is full");
    }

    @Test
    void refusesATimeInAnOutageAndExcludesTheAccidentIfTheGapIsAllowed() throws IOException {
        ModelAgent first = backup.start(DEFAULTS);
        backup.run(20);
        first.paused = true;
        backup.run(100);
        long beforeAccident = cluster.millis;
        backup.run(1);
        cluster.write("cart/k0", "accident");
        backup.writing = false;
        backup.start(DEFAULTS);
        backup.run(30);

        assertThatThrownBy(() -> backup.catalog.at(beforeAccident, false))
                .hasMessageContainingAll("is in a gap", "--allow-gap", "the restorable times are");
        RestorePoint point = backup.catalog.at(beforeAccident, true);
        assertThat(point.isInGap()).isTrue();
        assertThat(ModelBackup.read(backup.repository, point, null)).doesNotContainValue("accident");
        backup.assertGuarantee(backup.repository, point);
        assertThat(cluster.lastReport().get("ranges")).hasSize(2);
    }

    @Test
    void beginsANewGenerationWhenItsCursorIsRefused() throws IOException {
        backup.start(DEFAULTS);
        cluster.fence = 77;
        backup.run(30);
        long before = cluster.millis;
        cluster.fence = 5;
        cluster.term++;
        cluster.write("cart/k0", null);
        backup.run(30);

        assertThat(backup.generations()).hasSize(2);
        backup.assertUpToDate();
        backup.assertRestores(before);
        backup.repository.delete(backup.generations().get(0));
        assertThat(backup.catalog.highestToken()).isEqualTo(77);
    }

    @Test
    void doesNotTakeAFutureDatedGenerationForTheLatest() throws IOException {
        long year = Duration.ofDays(365).toMillis();
        backup.writing = false;
        backup.start(DEFAULTS);
        backup.run(20);
        cluster.millis += year;
        backup.run(20);
        cluster.millis -= year;
        backup.writing = true;
        backup.run(40);

        backup.assertUpToDate();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void doesNotCopyNodesThatReturnAfterTheyWereDeclaredLost(boolean restarts) throws IOException {
        ModelAgent first = backup.start(DEFAULTS);
        cluster.term = 2;
        backup.run(30);
        first.paused = restarts;
        cluster.term = 1;
        cluster.write("cart/k0", "outdated");
        if (restarts) {
            backup.start(DEFAULTS);
        }
        backup.run(100);

        assertThat(ModelBackup.read(backup.repository, backup.catalog.latest(), null))
                .doesNotContainValue("outdated");
        assertThat(backup.generations()).hasSize(1);
        cluster.term = 2;
        backup.run(60);
        backup.assertUpToDate();
    }

    @Test
    void doesNotRestoreALaterCopyOfNodesThatWereDeclaredLost() throws IOException {
        ModelBackup lost = new ModelBackup(2);
        lost.cluster.write("cart/k0", "outdated");
        lost.writing = false;
        lost.start(ModelBackup.generationsOf(10, 3_600));
        lost.run(50);
        lost.repository.delete(lost.generations().get(0));
        cluster.term = 2;
        backup.start(DEFAULTS);
        backup.run(45);

        lost.store.objects.forEach(backup.store.objects::putIfAbsent);

        backup.assertUpToDate();
        backup.assertRestores(cluster.millis - 15_000);
    }

    @Test
    void storesNothingFromAnotherCluster() throws IOException {
        ModelAgent agent = backup.start(DEFAULTS);
        backup.run(20);
        cluster.id = "cluster-2";
        cluster.write("cart/k0", "foreign");
        backup.run(60);

        assertThat(ModelBackup.read(backup.repository, backup.catalog.latest(), null))
                .doesNotContainValue("foreign");
        assertThat(agent.log).anyMatch(line -> line.contains("holds the backup of another cluster"));
    }

    @Test
    void takesSettingsFromBeforeTheTimeAndTokensFromTheNewestCommit() throws IOException {
        backup.start(DEFAULTS);
        backup.run(30);
        long before = cluster.millis;
        cluster.setting = "second";
        backup.run(30);

        assertThat(backup.catalog.at(before, false).readBuckets(backup.repository))
                .hasToString("[\"first\"]");
        assertThat(backup.catalog.latest().readBuckets(backup.repository)).hasToString("[\"second\"]");
        assertThat(backup.catalog.readTokens().asText()).isEqualTo("tokens at second");
    }

    @Test
    void continuesAGenerationUntilItsSuccessorIsRestorable() throws IOException {
        backup.start(ModelBackup.generationsOf(40, 3_600));
        backup.run(200);

        assertThat(backup.generations()).hasSizeBetween(4, 5);
        assertThat(cluster.lastReport().get("ranges")).hasSize(1);
        backup.assertAdvertisedTimesRestore(cluster.reports);
    }

    @Test
    void beginsAGenerationEarlyOnlyIfTheChangesOutgrowTheCopy() throws IOException {
        backup.writing = false;
        backup.start(new AgentSettings(AgentSettings.FOREVER, 10_000, 30_000, 100_000, 3_600_000, 60_000, 400));
        backup.run(200);
        assertThat(backup.generations()).hasSize(1);

        backup.writing = true;
        backup.run(90);
        assertThat(backup.generations()).hasSize(2);
    }

    @Test
    void reportsAMissingObjectOnceAndReplacesItsGeneration() throws IOException {
        backup.start(DEFAULTS);
        backup.run(100);
        String lost = backup.repository
                .newestCommit(backup.generations().get(0))
                .data()
                .get(0)
                .name();
        backup.store.objects.remove(lost);
        backup.run(70);
        assertThat(cluster.verifications).isNotEmpty();
        backup.run(200);

        assertThat(cluster.verifications).hasSize(1);
        assertThat(cluster.verifications.get(0).get("detail").asText()).isEqualTo(lost + " is missing");
        assertThat(backup.generations()).hasSize(2);
        backup.assertUpToDate();
        backup.assertAdvertisedTimesRestore(List.of(cluster.lastReport()));
    }

    @Test
    void readsBackACompletedCopy() {
        backup.store.hook = (operation, name) -> {
            if (operation.equals("stored") && name.startsWith("00000001") && name.contains("/data/")) {
                backup.store.objects.get(name)[20] ^= 1;
            }
        };
        backup.start(DEFAULTS);
        backup.run(30);

        assertThat(cluster.verifications.get(0).get("detail").asText()).contains("is damaged");
    }

    @Test
    void replacesAGenerationInWhichAUserHasFoundDamage() throws IOException {
        backup.start(DEFAULTS);
        backup.run(40);
        String damaged =
                backup.repository.dataObjects(backup.generations().get(0)).firstKey();
        backup.store.objects.get(damaged)[20] ^= 1;
        ObjectNode verification = JsonNodeFactory.instance.objectNode();
        verification.putArray("damaged").add(damaged);
        cluster.verifications.add(verification);
        backup.run(30);

        assertThat(backup.generations()).hasSize(2);
        backup.assertUpToDate();
    }

    @Test
    void noticesThatTheStoreWasEmptied() throws IOException {
        backup.start(DEFAULTS);
        backup.run(40);
        backup.store.objects.clear();
        backup.run(60);

        assertThat(cluster.verifications).isNotEmpty();
        assertThat(backup.store.objects).containsKey(ObjectStore.MARKER);
        backup.assertUpToDate();
    }

    @Test
    void survivesRandomFaults() throws IOException {
        for (int seed = 0; seed < 30; seed++) {
            ModelBackup run = new ModelBackup(seed);
            AgentSettings settings = ModelBackup.generationsOf(90, 3_600);
            run.start(settings);
            run.start(settings);
            run.run(15);
            run.store.hook = (operation, name) -> {
                if (!operation.equals("get") && run.random.nextInt(12) == 0) {
                    throw new IOException("the store failed");
                }
            };
            for (int fault = 0; fault < 10; fault++) {
                ModelAgent agent = run.agents.get(run.random.nextInt(2));
                switch (run.random.nextInt(5)) {
                    case 0, 1 -> agent.paused = !agent.paused;
                    case 2 -> agent.storeHangs = !agent.storeHangs;
                    case 3 -> run.cluster.term++;
                    default -> run.cluster.lagMillis = run.random.nextInt(2) * 20_000L;
                }
                run.run(run.random.nextInt(1, 50));
            }
            run.store.hook = (operation, name) -> {};
            run.cluster.lagMillis = 0;
            for (ModelAgent agent : run.agents) {
                agent.paused = false;
                agent.storeHangs = false;
            }
            run.run(150);

            run.assertUpToDate();
            run.assertAdvertisedTimesRestore(List.of(run.cluster.lastReport()));
            assertThat(run.cluster.verifications).as("seed %d", seed).isEmpty();
        }
    }
}
