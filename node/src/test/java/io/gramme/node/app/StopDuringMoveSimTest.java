package io.gramme.node.app;

import static org.assertj.core.api.Assertions.assertThat;

import io.gramme.node.cluster.transport.TransferMessage.TreeSumsRequest;
import io.gramme.ring.plan.Edit;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Test;

class StopDuringMoveSimTest {
    @Test
    void aNewOwnerIgnoresTheTreeThatArrivesAfterItsStoreHasClosed() {
        RegionScene scene = RegionScene.found("eu:3", RegionReplicas.ROUND_TRIP, Map.of("replication.partitions", "8"));
        int added = scene.start("eu");
        AtomicBoolean comparing = new AtomicBoolean();
        AtomicBoolean closed = new AtomicBoolean();
        scene.nodes.intercept((node, message) -> {
            if (node == added
                    && message instanceof TreeSumsRequest sums
                    && sums.branch() == TreeSumsRequest.BRANCHES
                    && !comparing.getAndSet(true)) {
                scene.nodes.lag(added, Duration.ofMillis(400));
            }
            return message;
        });
        scene.commit(0, new Edit.Join(scene.joining(added)));
        scene.runUntil("the new owner compares its copy", comparing::get);

        scene.node(added).stop(() -> closed.set(true));
        scene.run(Duration.ofSeconds(5));

        assertThat(closed).isTrue();
        assertThat(scene.process(added).fatal).isEmpty();
    }
}
