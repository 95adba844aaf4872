package io.gramme.testkit.real;

import static org.assertj.core.api.Assertions.assertThat;

import io.gramme.testkit.RealCluster;
import io.gramme.testkit.RealNode;
import io.gramme.testkit.WithGramme;
import java.io.IOException;
import java.nio.file.Files;
import java.time.Duration;
import org.junit.jupiter.api.Test;

@WithGramme(nodes = 1)
class DeletedDirectoryIT {
    @Test
    void aNodeStopsWhenItsValueLogIsGone(RealCluster cluster) throws IOException {
        RealNode node = cluster.node(1);
        node.stop();
        node.start();
        cluster.awaitReady();
        Files.move(node.dataDirectory().resolve("log"), node.dataDirectory().resolve("elsewhere"));

        assertThat(node.awaitExit(Duration.ofSeconds(60))).isOne();
        assertThat(node.log()).content().contains("data files were deleted, replaced or unmounted");
    }
}
