package io.gramme.node.app;

import static org.assertj.core.api.Assertions.assertThat;

import io.gramme.node.base.background.Task;
import io.gramme.node.base.requests.RequestTimeline;
import io.gramme.node.cluster.transport.TransferMessage.TreeSumsRequest;
import io.gramme.node.replication.coordinator.ListPosition;
import io.gramme.node.replication.coordinator.ListRequest;
import io.gramme.node.replication.coordinator.Selection;
import io.gramme.node.replication.purge.PurgeLedger;
import io.gramme.node.store.storage.KeyPage;
import io.gramme.node.store.storage.KeySpace;
import io.gramme.node.store.storage.LedgerRead;
import io.gramme.node.store.storage.RecordStore;
import io.gramme.node.store.storage.Storage;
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
    void aScanAfterTheStoreHasClosedIsDropped() throws Exception {
        PurgeFixture fixture = PurgeFixture.threeNodes(1);
        Storage storage = fixture.records(0).storage();
        fixture.nodes.get(0).node.stop(() -> {});
        fixture.run(Duration.ofSeconds(15));
        List<KeyPage> pages = new ArrayList<>();

        storage.scanPage(KeySpace.LIVE, 0, null, 10, pages::add);

        assertThat(pages).isEmpty();
    }

    @Test
    void aListByHashEndsAfterTheStoreHasClosed() throws Exception {
        PurgeFixture fixture = PurgeFixture.of(1, 3, new FeatureLevel(3, "0.3.0"), "replication.partitions", "256");
        SimCluster.Process stopping = fixture.nodes.get(0);
        fixture.cluster.net.addLatency(stopping.spec.address.host(), Duration.ofMillis(100));
        ListRequest request = new ListRequest(
                new Selection.OfBucket(new byte[] {'b'}, new byte[0], false),
                ListPosition.START,
                10,
                ListRequest.Detail.NAMES,
                null,
                10_000,
                "list",
                new RequestTimeline());
        List<String> events = new ArrayList<>();
        stopping.node.control().execute(() -> stopping.node.coordinator(0).list(request, page -> events.add("listed")));
        fixture.run(Duration.ofMillis(10));

        stopping.node.stop(() -> events.add("closed"));
        fixture.run(Duration.ofSeconds(15));

        assertThat(events).containsExactly("closed", "listed");
    }

    @Test
    void anOperatorsRepairStartsNoExchangeAfterTheStoreHasClosed() throws Exception {
        PurgeFixture fixture = PurgeFixture.threeNodes(1);
        Node stopped = fixture.nodes.get(0).node;
        stopped.stop(() -> {});
        fixture.run(Duration.ofSeconds(15));
        List<Task> repairs = new ArrayList<>();

        RingChangeFixture.repair(stopped, repairs::add);
        fixture.run(Duration.ofSeconds(15));

        assertThat(repairs.get(0).detail()).endsWith("this node is stopping");
    }

    /** An acceptor of strong keys queries the ledger when its promise becomes durable, which may be after the stop. */
    @Test
    void thePurgeLedgerDoesNotScanAClosedStore() throws Exception {
        PurgeFixture fixture = PurgeFixture.threeNodes(1);
        RecordStore records = fixture.records(0);
        fixture.nodes.get(0).node.stop(() -> {});
        fixture.run(Duration.ofSeconds(15));
        PurgeLedger ledger =
                new PurgeLedger(records.storage(), fixture.ring().shape().partitions(), fixture.nodes.get(0).clock, 0);

        assertThat(records.storage().isClosed()).isTrue();
        assertThat(ledger.lookup(Key.of("b", "k"))).isEqualTo(LedgerRead.UNREADABLE);
    }

    @Test
    void aNewOwnerIgnoresTheTreeThatArrivesAfterItsStoreHasClosed() {
        RegionFixture fixture =
                RegionFixture.bootstrap("eu:3", RegionReplicas.ROUND_TRIP, Map.of("replication.partitions", "8"));
        int newOwner = fixture.startNode("eu");
        AtomicBoolean comparing = new AtomicBoolean();
        AtomicBoolean closed = new AtomicBoolean();
        fixture.nodes.intercept((node, message) -> {
            if (node == newOwner
                    && message instanceof TreeSumsRequest sums
                    && sums.branch() == TreeSumsRequest.ALL_BRANCHES
                    && !comparing.getAndSet(true)) {
                fixture.nodes.addLatency(newOwner, Duration.ofMillis(400));
            }
            return message;
        });
        fixture.commit(0, new Edit.Join(fixture.joiningNode(newOwner)));
        fixture.runUntil("the new owner compares its copy", comparing::get);

        fixture.node(newOwner).stop(() -> closed.set(true));
        fixture.run(Duration.ofSeconds(5));

        assertThat(closed).isTrue();
        assertThat(fixture.process(newOwner).fatalFaults).isEmpty();
    }
}
