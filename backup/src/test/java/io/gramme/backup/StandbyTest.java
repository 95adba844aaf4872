package io.gramme.backup;

import static io.gramme.backup.ModelBackup.DEFAULTS;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.gramme.backup.format.Repository;
import io.gramme.backup.store.StoreRefusedException;
import java.io.IOException;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** A waiting agent counts as a standby only if it could commit after taking over. */
class StandbyTest {
    private final ModelBackup backup = new ModelBackup(1);
    private final List<JsonNode> reports = backup.cluster.standbyReports;
    private final MemoryStore store = backup.store.copy();
    private final Set<String> names = Set.copyOf(store.objects.keySet());
    private final ModelAgent standby;

    StandbyTest() throws IOException {
        backup.cluster.countsStandbys = true;
        backup.start(DEFAULTS);
        backup.run(20);
        Repository repository = Repository.open(store, ModelBackup.KEY, Runnable::run);
        standby = new ModelAgent(backup.cluster, repository, DEFAULTS, backup.random);
        backup.agents.add(standby);
    }

    private void refuse(String refused) {
        store.hook = (operation, name) -> {
            if (operation.equals(refused)) {
                throw new StoreRefusedException(name + " is read-only", new IOException("403"));
            }
        };
    }

    @Test
    void reportsOnlyWhileItsStoreAcceptsWrites() {
        refuse("put");
        backup.run(100);
        assertThat(reports).isEmpty();
        assertThat(standby.log).filteredOn(line -> line.contains("read-only")).hasSize(1);

        refuse("nothing");
        backup.run(40);
        assertThat(reports).isNotEmpty();
        assertThat(standby.log).last().asString().endsWith("waiting to take over.");
        assertThat(store.objects).containsOnlyKeys(names);

        refuse("put");
        backup.run(600);
        reports.clear();
        backup.run(100);
        assertThat(reports).isEmpty();
    }

    @Test
    void writesOnceInTenMinutesAndNeedsNoDeletes() {
        refuse("delete");
        backup.run(900);

        assertThat(reports).hasSizeGreaterThan(25);
        assertThat(store.objects).hasSize(names.size() + 2);
    }

    @Test
    void reportsThatItStandsByOnlyToAClusterThatAcceptsIt() throws IOException {
        ModelBackup older = new ModelBackup(1);
        older.start(DEFAULTS);
        older.run(20);
        older.start(DEFAULTS);
        older.run(40);
        assertThat(older.cluster.standbyReports).isEmpty();

        older.cluster.countsStandbys = true;
        older.run(55);
        assertThat(older.cluster.standbyReports)
                .extracting(report -> report.get("standbyFor"))
                .hasSize(2)
                .containsOnly(older.cluster.lastReport().get("agent"));
    }
}
