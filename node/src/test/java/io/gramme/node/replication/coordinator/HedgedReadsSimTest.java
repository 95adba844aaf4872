package io.gramme.node.replication.coordinator;

import static io.gramme.node.replication.coordinator.CoordinationSimTest.values;
import static io.gramme.node.replication.coordinator.CoordinationSimTest.written;
import static org.assertj.core.api.Assertions.assertThat;

import io.gramme.node.base.admission.Deadline;
import io.gramme.node.cluster.transport.ReplicaMessage.ReplicaRead;
import io.gramme.node.replication.coordinator.TestCluster.TestNode;
import io.gramme.node.store.causality.CausalContext;
import io.gramme.ring.Key;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** A busy coordinator first queries only R owners. */
class HedgedReadsSimTest {
    private static final Key KEY = Key.of("cart", "alice");
    private static final Key OTHER = Key.of("cart", "bob");

    private final TestCluster cluster = new TestCluster(3);
    private final TestNode coordinator = cluster.owner(KEY, 0);
    private final TestNode secondOwner = cluster.owner(KEY, 1);
    private final TestNode thirdOwner = cluster.owner(KEY, 2);
    private CausalContext context;
    private int replicaReads;

    @BeforeEach
    void write() {
        context = written(coordinator.put(KEY, "old", null)).context();
        cluster.runFor(50);
        cluster.network.setTap((message, bytes) -> replicaReads += message instanceof ReplicaRead ? 1 : 0);
    }

    /** Starts reads at a fixed rate, and returns how long each took, in milliseconds. */
    private List<Long> read(Key key, int count, int readsPerMilli, String expected) {
        List<Long> latenciesMillis = new ArrayList<>();
        for (int i = 1; i <= count; i++) {
            long startNanos = cluster.loop.nowNanos();
            coordinator.coordinator.execute(
                    new ReadRequest(key, null, null, Deadline.after(2_000), false, null, "r"), result -> {
                        assertThat(result).isNotInstanceOf(RequestFailure.class);
                        if (key.equals(KEY)) {
                            assertThat(values(result)).containsExactly(expected);
                        }
                        latenciesMillis.add((cluster.loop.nowNanos() - startNanos) / 1_000_000);
                    });
            if (i % readsPerMilli == 0) {
                cluster.runFor(1);
            }
        }
        cluster.runFor(20);
        assertThat(latenciesMillis).hasSize(count);
        return latenciesMillis;
    }

    private void becomeBusy() {
        read(OTHER, 600, 2, "");
        replicaReads = 0;
    }

    @Test
    void anIdleCoordinatorQueriesAllOwners() {
        for (int i = 0; i < 50; i++) {
            read(KEY, 1, 1, "old");
        }
        assertThat(replicaReads).isEqualTo(100);
    }

    @Test
    void aBusyCoordinatorQueriesOneOtherOwnerUntilItIsIdleAgain() {
        becomeBusy();
        read(KEY, 320, 2, "old");
        assertThat(replicaReads).isBetween(335, 345);

        cluster.runFor(300);
        replicaReads = 0;
        read(KEY, 10, 1, "old");
        assertThat(replicaReads).isEqualTo(20);
    }

    @Test
    void anUnresponsiveOwnerDelaysFewReadsAndOnlyUntilTheNextTick() {
        becomeBusy();
        cluster.network.setFault(coordinator.id, secondOwner.id, FakeNetwork.Fault.REQUEST_LOST);

        List<Long> latenciesMillis = read(KEY, 300, 6, "old");

        assertThat(latenciesMillis).allMatch(latency -> latency <= 15);
        assertThat(latenciesMillis.stream()
                        .filter(latencyMillis -> latencyMillis > 2)
                        .count())
                .isBetween(1L, 10L);
    }

    @Test
    void anUnreachableOwnerIsReplacedAtOnce() {
        becomeBusy();
        cluster.kill(secondOwner);
        assertThat(read(KEY, 100, 2, "old")).allMatch(each -> each <= 3);
    }

    @Test
    void readRepairReachesAnOwnerThatIsAlwaysTheBusiest() {
        cluster.network.setFault(coordinator.id, thirdOwner.id, FakeNetwork.Fault.REQUEST_LOST);
        written(coordinator.put(KEY, "new", context));
        becomeBusy();
        // The lost requests remain in flight, so this owner is left out whenever one is.
        cluster.network.setFault(coordinator.id, thirdOwner.id, FakeNetwork.Fault.NONE);
        assertThat(thirdOwner.localRecord(KEY)).isNotEqualTo(coordinator.localRecord(KEY));

        read(KEY, 32, 2, "new");

        assertThat(thirdOwner.localRecord(KEY)).isEqualTo(coordinator.localRecord(KEY));
    }
}
