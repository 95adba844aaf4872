package io.gramme.backup;

import static io.gramme.backup.ModelBackup.DEFAULTS;
import static io.gramme.backup.ModelBackup.KEY;
import static org.assertj.core.api.Assertions.assertThat;

import io.gramme.backup.catalog.Catalog;
import io.gramme.backup.format.Repository;
import io.gramme.backup.format.StoreId;
import java.io.IOException;
import org.junit.jupiter.api.Test;

/** Agents of two stores that have the same location. */
class StoreIdTest {
    private final ModelBackup backup = new ModelBackup(1);

    StoreIdTest() throws IOException {
        backup.cluster.requiredLocation = "memory";
        backup.start(DEFAULTS);
        backup.run(20);
    }

    @Test
    void onlyTheAgentOfTheChosenStoreWritesEvenIfThatIsACopy() throws IOException {
        MemoryStore copy = backup.store.copy();
        Repository moved = Repository.open(copy, KEY, Runnable::run);
        backup.cluster.requiredLocation = StoreId.assign(copy, backup.random);
        backup.agents.add(new ModelAgent(backup.cluster, moved, DEFAULTS, backup.random));
        backup.run(10);
        int objects = backup.store.objects.size();
        backup.run(30);

        assertThat(backup.store.objects).hasSize(objects);
        assertThat(backup.agents.get(0).log).anyMatch(line -> line.contains("backup is at memory #"));
        assertThat(backup.cluster.lastReport().path("location").asText()).isEqualTo(backup.cluster.requiredLocation);
        assertThat(new Catalog(moved).latest().completeMillis()).isGreaterThan(backup.cluster.millis - 13_000);
    }

    @Test
    void anAgentFindsItsStoresIdAfterAnOutageAndAcceptsTheBareLocationAgain() throws IOException {
        backup.cluster.requiredLocation = StoreId.assign(backup.store, backup.random);
        backup.store.hook = (operation, name) -> {
            throw new IOException("no response");
        };
        backup.run(10);
        backup.store.hook = (operation, name) -> {};
        backup.run(60);
        backup.assertUpToDate();

        backup.cluster.requiredLocation = "memory";
        backup.run(20);
        backup.assertUpToDate();
        assertThat(backup.cluster.lastReport().path("location").asText()).isEqualTo("memory");
    }
}
