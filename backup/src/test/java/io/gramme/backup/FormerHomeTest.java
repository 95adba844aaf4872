package io.gramme.backup;

import static io.gramme.backup.ModelBackup.DEFAULTS;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import org.junit.jupiter.api.Test;

/** A plan has dropped the home region, whose nodes still have the old ring, in the same term. */
class FormerHomeTest {
    private final ModelBackup backup = new ModelBackup(1);
    private final ModelCluster cluster = backup.cluster;

    FormerHomeTest() throws IOException {}

    @Test
    void storesNothingFromItsNodes() throws IOException {
        backup.start(DEFAULTS);
        backup.run(15);
        cluster.ring = 5;
        cluster.home = 1;
        backup.run(15);
        cluster.ring = 4;
        cluster.home = 0;
        cluster.setting = "outdated";
        cluster.write("cart/k0", "outdated");
        backup.run(40);

        assertThat(ModelBackup.read(backup.repository, backup.catalog.latest(), null))
                .doesNotContainValue("outdated");
        assertThat(backup.catalog.latest().readBuckets(backup.repository)).hasToString("[\"first\"]");
    }

    @Test
    void aRestartedAgentThatReachesOnlyItsNodesStoresNothing() throws IOException {
        cluster.ring = 5;
        cluster.home = 1;
        ModelAgent first = backup.start(DEFAULTS);
        backup.run(30);
        backup.agents.remove(first);
        long lastMillis = backup.catalog.latest().atMillis();
        cluster.ring = 4;
        cluster.home = 0;
        backup.start(DEFAULTS);
        backup.run(90);

        assertThat(backup.catalog.latest().atMillis()).isEqualTo(lastMillis);
    }

    @Test
    void acceptsAnOlderRingWithTheSameHome() throws IOException {
        cluster.ring = 5;
        backup.start(DEFAULTS);
        backup.run(15);
        cluster.ring = 4;
        backup.run(60);

        backup.assertUpToDate();
    }
}
