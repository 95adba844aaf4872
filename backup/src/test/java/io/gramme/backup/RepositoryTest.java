package io.gramme.backup;

import static io.gramme.backup.ModelBackup.KEY;
import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.gramme.backup.catalog.Catalog;
import io.gramme.backup.catalog.GenerationSummary;
import io.gramme.backup.catalog.Ranges;
import io.gramme.backup.catalog.RestorePoint;
import io.gramme.backup.format.BackupException;
import io.gramme.backup.format.BackupKey;
import io.gramme.backup.format.Repository;
import io.gramme.backup.store.ObjectStore;
import java.io.IOException;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Tag("full")
class RepositoryTest {
    private final ModelBackup backup = new ModelBackup(1);

    RepositoryTest() throws IOException {
        backup.start(ModelBackup.generationsOf(3_600, 3_600));
        backup.run(50);
    }

    private static Repository open(ObjectStore store, BackupKey key) throws IOException {
        return Repository.open(store, key, Runnable::run);
    }

    @ParameterizedTest
    @ValueSource(strings = {"remove", "truncate", "empty", "flip", "swap"})
    void namesEachDamagedObjectAndRestoresOnlyTheTimesBeforeIt(String fault) throws IOException {
        backup.agents.get(0).agent.stop();
        backup.run(3);
        Ranges.Range all =
                Catalog.rangesOf(backup.catalog.examine(object -> true)).list().get(0);
        List<String> objects =
                List.copyOf(backup.store.objects.headMap(ObjectStore.MARKER).keySet());
        String newestCommit =
                backup.repository.commits(backup.generations().get(0)).lastKey();
        for (String object : objects) {
            if (fault.equals("remove") && object.equals(newestCommit)) {
                continue; // Only the cluster's record of the progress can reveal that.
            }
            MemoryStore store = backup.store.copy();
            byte[] other = store.objects.get(objects.get((objects.indexOf(object) + 1) % objects.size()));
            store.objects.compute(object, (name, bytes) -> damage(fault, bytes, other));
            Repository repository = open(store, KEY);
            Catalog catalog = new Catalog(repository);

            List<GenerationSummary> generations = catalog.examine(name -> true);

            assertThat(generations.get(0).damage()).containsOnlyKeys(object);
            Ranges remaining = Catalog.rangesOf(generations);
            assertThat(remaining.contains(all.until())).isFalse();
            for (long time = all.from(); time <= all.until(); time += 2_500) {
                assertRestoresOrNamesDamage(repository, time, remaining.contains(time), object);
            }
            assertThatThrownBy(() -> {
                        RestorePoint latest = catalog.latest();
                        latest.readBuckets(repository);
                        ModelBackup.read(repository, latest, null);
                    })
                    .hasMessageContaining(object);
        }
    }

    private void assertRestoresOrNamesDamage(Repository repository, long time, boolean advertised, String object)
            throws IOException {
        try {
            RestorePoint point = new Catalog(repository).at(time, true);
            point.readBuckets(repository);
            assertThat(point.completeMillis())
                    .isEqualTo(backup.catalog.at(time, false).completeMillis());
            backup.assertGuarantee(repository, point);
        } catch (BackupException e) {
            assertThat(advertised).as("%d is advertised, but %s", time, e).isFalse();
            assertThat(e).hasMessageContaining(object);
        }
    }

    private static byte[] damage(String fault, byte[] bytes, byte[] other) {
        byte[] flipped = bytes.clone();
        flipped[bytes.length / 2] ^= 1;
        return switch (fault) {
            case "remove" -> null;
            case "truncate" -> Arrays.copyOf(bytes, bytes.length - 1);
            case "empty" -> new byte[0];
            case "flip" -> flipped;
            default -> other;
        };
    }

    @ParameterizedTest
    @ValueSource(strings = {"remove", "truncate", "empty", "swap"})
    void readsABackupWithoutItsMarkerAndRepairsIt(String fault) throws IOException {
        byte[] other = backup.store.objects.firstEntry().getValue();
        backup.store.objects.compute(ObjectStore.MARKER, (name, bytes) -> damage(fault, bytes, other));

        Repository repository = open(backup.store, KEY);

        backup.assertGuarantee(repository, new Catalog(repository).latest());
        assertThat(repository.markerFault()).isNotNull();
        assertThat(repository.repairMarker()).isTrue();
        assertThat(repository.markerFault()).isNull();
    }

    @Test
    void refusesAnotherKeyOrClusterAndWritesNothing() {
        Map<String, byte[]> before = backup.store.copy().objects;

        assertThatThrownBy(() -> Repository.create(backup.store, BackupKey.generate(), Runnable::run, "cluster-1"))
                .hasMessageContaining("the key file does not open the backup at memory");
        assertThatThrownBy(() -> Repository.create(backup.store, KEY, Runnable::run, "cluster-2"))
                .hasMessageContaining("holds the backup of another cluster");
        assertThatThrownBy(() -> backup.repository.useKey(BackupKey.generate())).isInstanceOf(BackupException.class);
        assertThat(backup.store.objects).isEqualTo(before);
    }

    @Test
    void refusesAnEmptyLocationAndANewerFormat() {
        MemoryStore store = new MemoryStore();
        assertThatThrownBy(() -> open(store, KEY)).hasMessageContaining("there is no backup at memory");

        store.objects.put(ObjectStore.MARKER, "{\"format\":2}".getBytes(UTF_8));
        assertThatThrownBy(() -> open(store, KEY)).hasMessageContaining("has format 2");
    }

    @Test
    void readsOldAndNewObjectsWithARotatedKey() throws IOException {
        long beforeRotation = backup.catalog.latest().atMillis();
        BackupKey rotated = KEY.rotate();
        backup.repository.useKey(rotated);
        backup.run(30);

        Repository withNewFile = open(backup.store, BackupKey.parse(rotated.format(), "new.key"));
        backup.assertGuarantee(withNewFile, new Catalog(withNewFile).latest());
        Repository withOldFile = open(backup.store, KEY);
        backup.assertGuarantee(withOldFile, new Catalog(withOldFile).at(beforeRotation, false));
        assertThatThrownBy(new Catalog(withOldFile)::latest).hasMessageContaining("needs a newer key file");
    }

    @Test
    void acceptsAKeyFileAsEditorsSaveItAndNeverQuotesABadOne() throws IOException {
        String saved = "\uFEFF" + KEY.format().replace(",", ",\r\n") + "\r\n";
        assertThat(open(backup.store, BackupKey.parse(saved, "a.key")).cluster())
                .isEqualTo("cluster-1");

        for (String text : List.of("", "secret", "{}", KEY.format().substring(0, 150))) {
            assertThatThrownBy(() -> BackupKey.parse(text, "a.key"))
                    .hasMessageStartingWith("a.key is not a backup key file")
                    .hasNoCause();
        }
    }

    @Test
    void downloadsOnlyTheBlocksOfASelectedBucket() throws IOException {
        RestorePoint point = backup.catalog.latest();
        Map<String, String> expected = ModelBackup.read(backup.repository, point, null);
        expected.keySet().removeIf(name -> !name.startsWith("cart/"));
        backup.store.bytesRead = 0;

        assertThat(ModelBackup.read(backup.repository, point, "cart"))
                .isNotEmpty()
                .isEqualTo(expected);
        assertThat(backup.store.bytesRead).isLessThan(point.bytes() * 2 / 3);
    }

    @Test
    void storesNoNameOrValueInClear() {
        backup.store.objects.forEach((name, bytes) ->
                assertThat(name + new String(bytes, ISO_8859_1)).doesNotContain("cart", "first"));
    }

    @Test
    void leavesOtherFilesAlone() throws IOException {
        String generation = backup.generations().get(0);
        List<String> foreign = List.of("notes/a.txt", generation + "/commits/.DS_Store", generation + "/data/a copy");
        foreign.forEach(name -> backup.store.objects.put(name, new byte[1]));

        backup.assertUpToDate();
        backup.repository.delete(generation);
        assertThat(backup.store.objects.keySet()).containsAll(foreign).hasSize(foreign.size() + 1);
    }
}
