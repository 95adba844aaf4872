package io.gramme.backup;

import static io.gramme.backup.store.ObjectStore.MARKER;
import static org.assertj.core.api.Assertions.assertThat;

import io.gramme.backup.agent.AgentSettings;
import io.gramme.backup.catalog.Catalog;
import io.gramme.backup.format.BackupKey;
import io.gramme.backup.format.Repository;
import io.gramme.backup.store.StoreRefusedException;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** The agent with a store that refuses to overwrite or delete an object. */
class WriteOnceTest {
    private static final long DAY_MILLIS = 86_400_000;

    private final ModelBackup backup = new ModelBackup(1);
    private final List<String> refused = new ArrayList<>();
    private boolean locked = true;
    private boolean losesResponses;

    WriteOnceTest() throws IOException {
        backup.store.hook = (operation, name) -> {
            if (locked && operation.matches("put|delete") && backup.store.objects.containsKey(name)) {
                refused.add(name);
                throw new StoreRefusedException("the object is locked", new IOException());
            } else if (losesResponses && operation.equals("stored")) {
                throw new IOException("no response");
            }
        };
    }

    @Test
    void continuesAfterLostResponsesEvenAcrossAKeyRotation() throws IOException {
        losesResponses = true;
        backup.start(ModelBackup.DEFAULTS);
        BackupKey key = ModelBackup.KEY;
        for (int second = 0; second < 60; second++) {
            backup.run(1);
            key = key.rotate();
            backup.repository.useKey(key);
        }
        losesResponses = false;
        backup.run(30);

        assertThat(refused).anyMatch(name -> name.contains("/commits/")).anyMatch(name -> name.contains("/data/"));
        backup.assertUpToDate();
        assertThat(new Catalog(Repository.open(backup.store, key, Runnable::run)).examine(object -> true))
                .singleElement()
                .matches(generation -> !generation.isDamaged());
    }

    @Test
    void reportsARefusedUploadThatCannotBeReadBack() {
        backup.store.hook = (operation, name) -> {
            if (operation.equals("put")) {
                backup.store.objects.put(name, new byte[9]);
                throw new StoreRefusedException("the object is locked", new IOException());
            }
        };
        backup.start(ModelBackup.DEFAULTS);
        backup.run(70);

        assertThat(backup.cluster.lastReport().path("problem").asText()).contains("the object is locked");
        assertThat(backup.cluster.reports).noneMatch(report -> report.has("complete"));
    }

    @Test
    void continuesBesideADamagedMarkerThatItCannotReplace() throws IOException {
        ModelAgent first = backup.start(ModelBackup.DEFAULTS);
        backup.run(20);
        first.paused = true;
        backup.store.objects.put(MARKER, new byte[] {'{'});
        backup.start(ModelBackup.DEFAULTS);
        backup.run(100);

        assertThat(refused).contains(MARKER);
        assertThat(backup.cluster.lastReport().has("ranges")).isTrue();
        backup.assertUpToDate();
    }

    @Test
    void keepsAdvertisingALockedGenerationAndDeletesItOnceItMay() throws IOException {
        backup.writing = false;
        ModelAgent agent = backup.start(ModelBackup.generationsOf(40, 3_600));
        backup.run(130);
        agent.paused = true;
        String oldest = backup.generations().get(0);
        long firstMillis = backup.cluster.lastReport().at("/ranges/0/from").asLong();
        backup.start(new AgentSettings(1_000, 5_000, 6_000, DAY_MILLIS, DAY_MILLIS, DAY_MILLIS, 400));

        backup.run(420);

        assertThat(backup.cluster.lastReport().path("problem").asText()).contains("cannot delete", oldest);
        assertThat(backup.cluster.lastReport().at("/ranges/0/from").asLong()).isEqualTo(firstMillis);
        backup.assertRestores(firstMillis);
        // At once, and after two and four more minutes, because each attempt reads a whole generation back.
        assertThat(refused).hasSize(3);

        locked = false;
        backup.run(480);
        assertThat(backup.generations()).doesNotContain(oldest);
        assertThat(backup.cluster.lastReport().has("problem")).isFalse();
    }
}
