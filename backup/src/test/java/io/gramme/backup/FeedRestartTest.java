package io.gramme.backup;

import static io.gramme.backup.ModelBackup.DEFAULTS;
import static org.assertj.core.api.Assertions.assertThat;

import io.gramme.backup.agent.AgentPorts.FeedListener;
import io.gramme.backup.agent.AgentPorts.FeedTarget;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Where a part of the feed continues after its first connection has failed. */
@Tag("full")
class FeedRestartTest {
    private final ModelBackup backup = new ModelBackup(1);
    private final ModelAgent agent = backup.start(DEFAULTS);

    FeedRestartTest() throws IOException {}

    /** Fails a part's connection after its first page, and returns the cursor with which the part reconnects. */
    private String cursorAfterFirstPage(int part) {
        backup.writing = false;
        while (agent.pages == 0) {
            backup.cluster.millis += ModelBackup.STEP_MILLIS;
            agent.step(ModelBackup.STEP_MILLIS);
        }
        assertThat(agent.pages).isEqualTo(ModelCluster.PARTS);
        FeedListener listener = agent.listeners.get(part - 1);
        listener.onFailure("the connection was reset");
        backup.run(30);
        List<FeedTarget> targets =
                agent.opened.stream().filter(target -> target.part() == part).toList();
        assertThat(targets).hasSize(2);
        return targets.get(1).cursor();
    }

    /** Adds keys of one part that fill the first page of the copy, so that the other part's page is empty. */
    private void fillFirstPageOf(int part) {
        for (int i = 0; i < 10; i++) {
            String name = "a/k" + i;
            if (Math.floorMod(name.hashCode(), ModelCluster.PARTS) + 1 == part) {
                backup.cluster.write(name, "first");
            }
        }
    }

    @Test
    void aPartThatHasDeliveredNothingStartsAgain() throws IOException {
        fillFirstPageOf(1);

        assertThat(cursorAfterFirstPage(2)).isNull();
        backup.assertUpToDate();
    }

    @Test
    void aPartThatHasDeliveredAKeyResumes() throws IOException {
        fillFirstPageOf(1);

        assertThat(cursorAfterFirstPage(1)).isNotNull();
        backup.assertUpToDate();
    }
}
