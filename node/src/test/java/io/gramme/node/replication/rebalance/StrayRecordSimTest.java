package io.gramme.node.replication.rebalance;

import static org.assertj.core.api.Assertions.assertThat;

import io.gramme.node.app.RingChangeFixture;
import io.gramme.node.app.SimCluster;
import io.gramme.node.app.SimCluster.Process;
import io.gramme.node.base.runtime.sim.Crash;
import io.gramme.node.base.runtime.sim.SimFiles;
import io.gramme.node.store.causality.KeyRecord;
import io.gramme.node.store.storage.ChangeCause;
import io.gramme.node.store.storage.KeySpace;
import io.gramme.node.store.storage.RecordStore;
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
    void aFormerOwnerRemovesAStrayRecordAfterItsDiskIsRolledBack() throws Exception {
        SimCluster cluster = new SimCluster(41);
        List<Process> nodes = new ArrayList<>(RingChangeFixture.startThreeNodes(cluster));
        nodes.add(RingChangeFixture.startJoiningNode(cluster, 4));
        RingChangeFixture.commit(cluster, nodes.get(0), RingChangeFixture.joinPlan(nodes.get(3)));
        RingChangeFixture.awaitBalanced(cluster, nodes);
        cluster.run(Duration.ofSeconds(10));
        Process formerOwner = nodes.get(1);
        Ring ring = formerOwner.knownRing();
        Key key = IntStream.range(0, 1_000)
                .mapToObj(i -> Key.of("b", "k" + i))
                .filter(each -> !ring.isOwner(ring.partition(each), RingChangeFixture.index(formerOwner)))
                .findFirst()
                .orElseThrow();
        RingChangeFixture.put(cluster, nodes.get(0), key, "v", 3);
        KeyRecord record = ((RecordStore.Present) records(nodes.get(3)).lookup(KeySpace.LIVE, key))
                .stored()
                .record();
        formerOwner.node.control().execute(() -> records(formerOwner).replace(ChangeCause.REPAIR, key, record));
        cluster.run(Duration.ofSeconds(1));

        // Going back to an earlier state of the disk raises the generation, as damage does.
        SimFiles earlierDisk = formerOwner.spec.files.crashImage(Crash.syncedOnly());
        formerOwner.kill();
        Process restarted = cluster.start(formerOwner.spec);
        cluster.run(Duration.ofSeconds(10));
        assertThat(records(restarted).lookup(KeySpace.LIVE, key)).isInstanceOf(RecordStore.Present.class);
        restarted.kill();
        restarted.spec.files = earlierDisk;
        Process damaged = cluster.start(restarted.spec);
        cluster.run(Duration.ofSeconds(30));

        assertThat(records(damaged).lookup(KeySpace.LIVE, key)).isEqualTo(RecordStore.Missing.MISSING);
    }

    private static RecordStore records(Process node) {
        return Objects.requireNonNull(node.node.records(0));
    }
}
