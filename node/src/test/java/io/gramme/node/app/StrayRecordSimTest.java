package io.gramme.node.app;

import static org.assertj.core.api.Assertions.assertThat;

import io.gramme.node.app.SimCluster.Process;
import io.gramme.node.base.runtime.sim.Crash;
import io.gramme.node.base.runtime.sim.SimFiles;
import io.gramme.node.store.causality.KeyRecord;
import io.gramme.node.store.storage.Cause;
import io.gramme.node.store.storage.RecordStore;
import io.gramme.node.store.storage.Space;
import io.gramme.ring.Key;
import io.gramme.ring.Ring;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class StrayRecordSimTest {
    @Test
    void aFormerOwnerRetiresARecordWhoseRemovalItsDiskHasLost() throws Exception {
        SimCluster cluster = new SimCluster(41);
        List<Process> nodes = new ArrayList<>(RingMoves.three(cluster));
        nodes.add(RingMoves.joiningNode(cluster, 4));
        RingMoves.commit(cluster, nodes.get(0), RingMoves.join(nodes.get(3)));
        RingMoves.untilBalanced(cluster, nodes);
        cluster.run(Duration.ofSeconds(10));
        Process former = nodes.get(1);
        Ring ring = former.knownRing();
        Key key = IntStream.range(0, 1_000)
                .mapToObj(i -> Key.of("b", "k" + i))
                .filter(each -> !ring.isOwner(ring.partition(each), RingMoves.index(former)))
                .findFirst()
                .orElseThrow();
        RingMoves.put(cluster, nodes.get(0), key, "v", 3);
        KeyRecord record = ((RecordStore.Held) records(nodes.get(3)).lookup(Space.LIVE, key))
                .stored()
                .record();
        former.node.control().execute(() -> records(former).replace(Cause.REPAIR, key, record));
        cluster.run(Duration.ofSeconds(1));

        // Going back to an earlier state of the disk raises the generation, as damage does.
        SimFiles earlier = former.spec.files.image(Crash.syncedOnly());
        former.kill();
        Process restarted = cluster.start(former.spec);
        cluster.run(Duration.ofSeconds(10));
        assertThat(records(restarted).lookup(Space.LIVE, key)).isInstanceOf(RecordStore.Held.class);
        restarted.kill();
        restarted.spec.files = earlier;
        Process damaged = cluster.start(restarted.spec);
        cluster.run(Duration.ofSeconds(30));

        assertThat(records(damaged).lookup(Space.LIVE, key)).isEqualTo(RecordStore.Missing.MISSING);
    }

    private static RecordStore records(Process node) {
        return Objects.requireNonNull(node.node.records(0));
    }
}
