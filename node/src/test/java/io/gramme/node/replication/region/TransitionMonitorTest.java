package io.gramme.node.replication.region;

import static org.assertj.core.api.Assertions.assertThat;

import io.gramme.node.app.RegionFixture;
import io.gramme.node.cluster.membership.ClusterView;
import io.gramme.node.cluster.transport.RoundMessage.Lag;
import io.gramme.node.cluster.transport.RoundMessage.LagReport;
import io.gramme.ring.Epoch;
import io.gramme.ring.Ring;
import io.gramme.ring.plan.Edit;
import java.time.Duration;
import java.util.BitSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

class TransitionMonitorTest {
    /** The view of the only node of eu, while the only node of us is leaving. */
    private static ClusterView view;

    private final TransitionMonitor monitor = new TransitionMonitor(1);

    @BeforeAll
    static void startLeaving() {
        RegionFixture fixture =
                RegionFixture.bootstrap("eu:1,us:1", Duration.ofMillis(100), Map.of("replication.n", "1"));
        Ring ring = fixture.commit(0, new Edit.RemoveRegion(1, false));
        view = new ClusterView(ring, ring.member(fixture.ringIndex(0)).id(), Map.of(), true);
    }

    private boolean isDue(Epoch epoch, long requestedMillis, long nowMillis, int... duePartitions) {
        BitSet partitions = new BitSet();
        IntStream.of(duePartitions).forEach(partitions::set);
        LagReport report = new LagReport(epoch, 1, true, List.of(new Lag(0, 0, true, partitions)));
        int leavingMember = view.ring().members().inRegion(1).get(0).index();
        Map<Integer, NodeReport> reports =
                Map.of(leavingMember, new NodeReport(report, requestedMillis, requestedMillis, 100));
        return monitor.onReports(new LagReports(view, view.ring(), reports, Set.of(), nowMillis)) != null;
    }

    @Test
    void needsASecondReportThatWasRequestedAfterTheFirstArrived() {
        assertThat(isDue(view.epoch(), 900, 1_000)).isFalse();
        assertThat(isDue(view.epoch(), 950, 2_000)).isFalse();
        assertThat(isDue(view.epoch(), 1_900, 2_000)).isTrue();
    }

    @Test
    void startsAgainWhenAPartitionBecomesDue() {
        assertThat(isDue(view.epoch(), 900, 1_000)).isFalse();
        assertThat(isDue(view.epoch(), 1_900, 2_000, 5)).isFalse();
        assertThat(isDue(view.epoch(), 2_900, 3_000)).isFalse();
        assertThat(isDue(view.epoch(), 3_900, 4_000)).isTrue();
    }

    @Test
    void ignoresReportsOfAnotherRing() {
        for (Epoch other : List.of(Epoch.FIRST, view.epoch().next())) {
            assertThat(isDue(other, 900, 1_000)).isFalse();
            assertThat(isDue(other, 1_900, 2_000)).isFalse();
        }
    }
}
