package io.gramme.backup;

import static org.assertj.core.api.Assertions.assertThat;

import io.gramme.backup.agent.AgentSettings;
import io.gramme.backup.store.StoreRefusedException;
import java.io.IOException;
import org.junit.jupiter.api.Test;

class RefusedListTest {
    @Test
    void advertisesNoTimeWhileTheStoreRefusesToListTheCommits() throws IOException {
        long day = 86_400_000;
        ModelBackup backup = new ModelBackup(1);
        backup.start(new AgentSettings(AgentSettings.FOREVER, 5_000, 6_000, day, day, day, 400));
        backup.run(20);
        backup.store.hook = (operation, name) -> {
            if (operation.equals("list") && name.endsWith("/commits/")) {
                throw new StoreRefusedException("the service truncated the list", new IOException());
            }
        };
        backup.run(20);

        assertThat(backup.cluster.lastReport().path("problem").asText()).contains("truncated the list");
        assertThat(backup.cluster.lastReport().get("ranges")).isEmpty();

        backup.store.hook = (operation, name) -> {};
        backup.run(130);
        assertThat(backup.cluster.lastReport().has("problem")).isFalse();
        assertThat(backup.cluster.lastReport().get("ranges")).hasSize(1);
        backup.assertUpToDate();
    }
}
