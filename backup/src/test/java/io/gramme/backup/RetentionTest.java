package io.gramme.backup;

import static org.assertj.core.api.Assertions.assertThat;

import io.gramme.backup.agent.AgentSettings;
import io.gramme.backup.catalog.Catalog;
import io.gramme.backup.catalog.Maintenance;
import io.gramme.backup.catalog.RestorePoint;
import io.gramme.backup.format.BackupException;
import io.gramme.backup.format.Repository;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.OptionalLong;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("full")
class RetentionTest {
    private static final long YEAR_MILLIS = Duration.ofDays(365).toMillis();
    private static final AgentSettings SETTINGS = ModelBackup.generationsOf(40, 100);

    private final ModelBackup backup = new ModelBackup(1);
    private final ModelCluster cluster = backup.cluster;

    RetentionTest() throws IOException {}

    /** Leaves four generations, and no agent. */
    private List<String> writeGenerations() throws IOException {
        ModelAgent agent = backup.start(ModelBackup.generationsOf(40, 3_600));
        backup.run(170);
        agent.paused = true;
        assertThat(backup.generations()).hasSize(4);
        return backup.generations();
    }

    private static Maintenance.Report expireAll(Repository repository) throws IOException {
        return new Maintenance(Set.of(), Set.of(), OptionalLong.of(Long.MAX_VALUE)).run(repository);
    }

    @Test
    void keepsTheWholePeriodRestorableAndDeletesTheRest() throws IOException {
        backup.start(SETTINGS);
        backup.run(110);
        for (int round = 0; round < 40; round++) {
            backup.run(10);
            backup.assertRestores(cluster.millis - SETTINGS.keepMillis());
            assertThat(backup.generations()).hasSizeLessThan(6);
        }
        assertThat(backup.generations().get(0)).isGreaterThan("00000006");
        backup.assertAdvertisedTimesRestore(List.of(cluster.lastReport()));
    }

    @Test
    void keepsTwoGenerationsAfterAMonthWithoutAnAgent() throws IOException {
        List<String> generations = writeGenerations();
        long lastMillis = backup.catalog.latest().atMillis();
        cluster.millis += Duration.ofDays(30).toMillis();
        cluster.term++;
        backup.start(SETTINGS);
        backup.run(30);

        assertThat(backup.generations()).hasSize(2).startsWith(generations.get(3));
        backup.assertRestores(lastMillis);
        backup.assertUpToDate();
    }

    @Test
    void keepsAGenerationThatOutlastedALaterOneIntoThePeriod() throws IOException {
        ModelBackup rival = new ModelBackup(2);
        rival.start(ModelBackup.generationsOf(10, 3_600));
        rival.run(60);
        rival.repository.delete(rival.generations().get(0));
        backup.start(ModelBackup.DEFAULTS);
        backup.run(200);
        rival.store.objects.forEach(backup.store.objects::putIfAbsent);

        new Maintenance(Set.of(), Set.of(), OptionalLong.of(cluster.millis - 50_000)).run(backup.repository);

        backup.assertRestores(cluster.millis - 20_000);
    }

    @Test
    void keepsTwoGenerationsIfAllClocksAreAYearAhead() throws IOException {
        List<String> generations = writeGenerations();

        assertThat(expireAll(backup.repository).deleted()).isEqualTo(generations.subList(0, 2));
    }

    @Test
    void deletesNothingWhileOneClockIsAYearAhead() throws IOException {
        List<String> generations = writeGenerations();
        cluster.millis += YEAR_MILLIS;
        backup.start(SETTINGS).clockOffsetMillis = -YEAR_MILLIS;
        backup.run(100);

        assertThat(backup.generations()).containsAll(generations);
        assertThat(cluster.lastReport().path("problem").asText()).contains("clock differs from the agent's");
    }

    @Test
    void neverDeletesIfItKeepsForever() throws IOException {
        List<String> generations = writeGenerations();
        cluster.millis += YEAR_MILLIS;
        backup.start(ModelBackup.DEFAULTS);
        backup.run(100);

        assertThat(backup.generations()).containsAll(generations);
    }

    @Test
    void keepsOlderGenerationsIfTheirSuccessorCannotBeReadBack() throws IOException {
        List<String> generations = writeGenerations();
        backup.store
                .objects
                .get(backup.repository.dataObjects(generations.get(2)).firstKey())[20] ^= 1;

        Maintenance.Report report = expireAll(backup.repository);

        assertThat(backup.generations()).isEqualTo(generations);
        assertThat(report.generations().get(2).isDamaged()).isTrue();
    }

    @Test
    void keepsAnUnfinishedCopyUntilItExpiresBecauseAnotherAgentMayCompleteIt() throws IOException {
        backup.start(SETTINGS);
        for (int key = 0; key < 100; key++) {
            cluster.write("logs/k" + key, "first");
        }
        backup.run(4);
        cluster.term++;
        backup.run(2);
        List<String> abandoned = backup.generations();
        assertThat(abandoned).hasSize(1);
        backup.run(30);

        assertThat(backup.generations()).hasSize(2).containsAll(abandoned);
        backup.run(200);
        assertThat(backup.generations()).doesNotContainAnyElementsOf(abandoned);
    }

    @Test
    void doesNotReportALateCommitInADeletedGenerationAsDamage() throws IOException {
        String oldest = writeGenerations().get(0);
        String commit = backup.repository.commits(oldest).lastKey();
        byte[] bytes = backup.store.get(commit);
        expireAll(backup.repository);
        backup.store.put(commit, bytes);

        Maintenance.Report ofItsWriter =
                new Maintenance(Set.of(), Set.of(oldest), OptionalLong.of(Long.MAX_VALUE)).run(backup.repository);

        assertThat(ofItsWriter.generations()).hasSize(3).noneMatch(generation -> generation.isDamaged());
        assertThat(expireAll(backup.repository).deleted()).containsExactly(oldest);
    }

    @Test
    void reportsThatItMayNotDelete() {
        backup.store.hook = (operation, name) -> {
            if (operation.equals("delete")) {
                throw new IOException("access denied");
            }
        };
        backup.start(SETTINGS);
        backup.run(300);

        assertThat(cluster.lastReport().path("problem").asText()).contains("cannot delete", "access denied");
    }

    /** The retention deletes a varying number of objects before each store operation of the restore in turn. */
    @Test
    void neverLetsARestoreSucceedWithAPartOfADeletedGeneration() throws IOException {
        writeGenerations();
        long atMillis = ModelCluster.START_MILLIS + 35_000;
        long completeMillis = backup.catalog.at(atMillis, false).completeMillis();
        int refused = 0;
        for (int moment = 1; ; moment++) {
            MemoryStore store = backup.store.copy();
            Repository repository = Repository.open(store, ModelBackup.KEY, Runnable::run);
            int[] operations = {moment, 1 + backup.random.nextInt(20)};
            store.hook = (operation, name) -> {
                if (operation.equals("delete") && operations[1]-- == 0) {
                    throw new IOException("interrupted");
                } else if (--operations[0] == 0) {
                    expireAll(repository);
                }
            };
            try {
                RestorePoint point = new Catalog(repository).at(atMillis, false);
                backup.assertGuarantee(repository, point);
                assertThat(point.completeMillis()).isBetween(atMillis - 60_000, completeMillis);
            } catch (BackupException e) {
                refused++;
            }
            if (operations[0] > 0) {
                break;
            }
        }
        assertThat(refused).isPositive();
    }

    @Test
    void doesNotReportAGenerationThatIsBeingDeletedAsDamaged() throws IOException {
        String oldest = writeGenerations().get(0);
        backup.store.hook = (operation, name) -> {
            if (operation.equals("get") && name.startsWith(oldest)) {
                backup.repository.delete(oldest);
            }
        };

        assertThat(backup.catalog.examine(object -> true)).noneMatch(generation -> generation.isDamaged());
    }
}
