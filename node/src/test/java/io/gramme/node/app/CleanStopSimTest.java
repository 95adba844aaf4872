package io.gramme.node.app;

import static org.assertj.core.api.Assertions.assertThat;

import io.gramme.node.base.requests.Phases;
import io.gramme.node.cluster.transport.TransferMessage.TreeSumsRequest;
import io.gramme.node.replication.coordinator.ListPosition;
import io.gramme.node.replication.coordinator.ListRequest;
import io.gramme.node.replication.coordinator.Selection;
import io.gramme.node.replication.purge.PurgeLedger;
import io.gramme.node.store.storage.LedgerRead;
import io.gramme.node.store.storage.RecordStore;
import io.gramme.ring.FeatureLevel;
import io.gramme.ring.Key;
import io.gramme.ring.plan.Edit;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Test;

/** Work that is in flight when a node stops must not read its closed store. */
class CleanStopSimTest {
    @Test
    void aListByHashEndsAfterTheStoreHasClosed() throws Exception {
        PurgeScene scene = PurgeScene.of(1, 3, new FeatureLevel(3, "0.3.0"), "replication.partitions", "256");
        SimCluster.Process stopping = scene.nodes.get(0);
        scene.cluster.net.lag(stopping.spec.at.host(), Duration.ofMillis(100));
        ListRequest request = new ListRequest(
                new Selection.OfBucket(new byte[] {'b'}, new byte[0], false),
                ListPosition.START,
                10,
                ListRequest.Detail.NAMES,
                null,
                10_000,
                "list",
                new Phases());
        List<String> events = new ArrayList<>();
        stopping.node.control().execute(() -> stopping.node.coordinator(0).list(request, page -> events.add("listed")));
        scene.run(Duration.ofMillis(10));

        stopping.node.stop(() -> events.add("closed"));
        scene.run(Duration.ofSeconds(15));

        assertThat(events).containsExactly("closed", "listed");
    }

    /** An acceptor of strong keys queries the ledger when its promise becomes durable, which may be after the stop. */
    @Test
    void thePurgeLedgerDoesNotScanAClosedStore() throws Exception {
        PurgeScene scene = PurgeScene.three(1);
        RecordStore records = scene.records(0);
        scene.nodes.get(0).node.stop(() -> {});
        scene.run(Duration.ofSeconds(15));
        PurgeLedger ledger =
                new PurgeLedger(records.storage(), scene.ring().shape().partitions(), scene.nodes.get(0).clock, 0);

        assertThat(records.storage().isClosed()).isTrue();
        assertThat(ledger.lookup(Key.of("b", "k"))).isEqualTo(LedgerRead.UNREADABLE);
    }

    @Test
    void aNewOwnerIgnoresTheTreeThatArrivesAfterItsStoreHasClosed() {
        RegionScene scene =
                RegionScene.bootstrap("eu:3", RegionReplicas.ROUND_TRIP, Map.of("replication.partitions", "8"));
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
