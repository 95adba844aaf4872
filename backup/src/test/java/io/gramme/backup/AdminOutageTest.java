package io.gramme.backup;

import static io.gramme.backup.ModelBackup.DEFAULTS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.gramme.backup.catalog.RestorePoint;
import java.io.IOException;
import org.junit.jupiter.api.Test;

/** An agent that reads the feed, but reaches no admin port. */
class AdminOutageTest {
    private final ModelBackup backup = new ModelBackup(1);
    private final ModelCluster cluster = backup.cluster;

    AdminOutageTest() throws IOException {}

    @Test
    void isNotCompleteBeyondTheLastSettingsThatItCouldFetch() throws IOException {
        ModelAgent agent = backup.start(DEFAULTS);
        backup.run(25);
        agent.adminUnreachable = true;
        backup.run(1);
        cluster.setting = "second";
        long changedMillis = cluster.millis;
        backup.run(90);

        RestorePoint latest = backup.catalog.latest();
        assertThat(latest.atMillis()).isGreaterThan(changedMillis + 70_000);
        assertThat(latest.completeMillis()).isLessThanOrEqualTo(changedMillis + 3_000);
        assertThatThrownBy(() -> backup.catalog.at(latest.atMillis(), false)).hasMessageContaining("is in a gap");

        agent.adminUnreachable = false;
        backup.run(20);
        backup.assertUpToDate();
        assertThat(backup.catalog.latest().readBuckets(backup.repository)).hasToString("[\"second\"]");
    }
}
