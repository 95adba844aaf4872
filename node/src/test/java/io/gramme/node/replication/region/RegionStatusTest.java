package io.gramme.node.replication.region;

import static org.assertj.core.api.Assertions.assertThat;

import io.gramme.node.cluster.membership.ClusterView;
import io.gramme.node.cluster.transport.RoundMessage.Lag;
import io.gramme.node.cluster.transport.RoundMessage.LagReport;
import io.gramme.ring.Addresses;
import io.gramme.ring.ClusterId;
import io.gramme.ring.Epoch;
import io.gramme.ring.FeatureLevel;
import io.gramme.ring.NodeId;
import io.gramme.ring.Ring;
import io.gramme.ring.RingShape;
import io.gramme.ring.change.Change;
import io.gramme.ring.change.InitialRing;
import io.gramme.ring.plan.JoiningNode;
import java.util.BitSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** The status of us, whose members are 1, 2 and 3, as the only node of eu sees it. N is 3. */
class RegionStatusTest {
    private static final int EU = 0;
    private static final int US = 1;
    private static final long NOW = 1_000_000;
    private static final long LONG_AGO = 400_000;

    private final Ring ring = ring("eu", "us", "us", "us");
    private final Map<Integer, NodeReport> reports = new HashMap<>();

    private static Ring ring(String... regions) {
        Addresses[] addresses = IntStream.range(0, regions.length)
                .mapToObj(i -> "127.0.0.1:" + (7070 + i))
                .map(address -> new Addresses(address, address, address))
                .toArray(Addresses[]::new);
        List<JoiningNode> members = IntStream.range(0, regions.length)
                .mapToObj(i -> new JoiningNode(new NodeId(0, i), "n" + i, "z", 1, addresses[i], regions[i]))
                .toList();
        Change founded = InitialRing.create(RingShape.of(new ClusterId(1, 1), 16, 3), members, FeatureLevel.SUPPORTED);
        return ((Change.Changed) founded).next();
    }

    private void reportsNoLag(int node, long millis, int... down) {
        BitSet members = new BitSet();
        IntStream.of(down).forEach(members::set);
        LagReport report = new LagReport(ring.epoch(), 1, true, List.of(new Lag(EU, 0, true, new BitSet())), members);
        reports.put(node, new NodeReport(report, millis, millis, 100));
    }

    private RegionStatus status(int writeQuorum, Integer... gone) {
        ClusterView view = new ClusterView(ring, new NodeId(0, 0), Map.of(), true);
        return new RegionStatus(new Reports(view, ring, reports, Set.of(gone), NOW), writeQuorum);
    }

    @Test
    void theLagIsPartialUntilEveryMemberHasReportedOrBeenTakenOver() {
        reportsNoLag(1, NOW);
        reportsNoLag(2, NOW);
        assertThat(status(2).lag(US, EU).partial()).isTrue();
        assertThat(status(2, 3).lag(US, EU).partial()).isTrue();

        reportsNoLag(1, NOW, 3);
        reportsNoLag(2, NOW, 3);
        assertThat(status(2, 3).lag(US, EU).partial()).isFalse();
    }

    @Test
    void theLagIsPartialUntilEveryMemberKnowsThatARegionWasRemoved() {
        IntStream.of(1, 2).forEach(node -> reportsNoLag(node, NOW));
        List<Lag> lags = List.of(new Lag(EU, 0, true, new BitSet()), new Lag(US + 1, 0, true, new BitSet()));
        reports.put(3, new NodeReport(new LagReport(Epoch.NONE, 1, true, lags), NOW, NOW, 100));

        assertThat(status(2).lag(US, EU).partial()).isTrue();
    }

    @Test
    void aDeadMemberCountsOnlyUntilAllOthersHaveTakenOverItsLag() {
        reportsNoLag(3, LONG_AGO);
        reportsNoLag(1, NOW, 3);
        reportsNoLag(2, NOW - 1);
        assertThat(status(2, 3).lag(US, EU).millis()).isEqualTo(NOW - LONG_AGO);
        assertThat(status(2, 1, 2, 3).missingSinceMillis(US)).hasValue(LONG_AGO);

        reportsNoLag(2, NOW - 1, 3);
        assertThat(status(2, 3).lag(US, EU).millis()).isZero();
        assertThat(status(2, 1, 2, 3).missingSinceMillis(US)).hasValue(NOW - 1);
    }

    @Test
    void deadMembersThatMayHoldTheOnlyCopiesOfAWriteKeepCounting() {
        reportsNoLag(3, LONG_AGO);
        reportsNoLag(1, NOW, 3);
        reportsNoLag(2, NOW, 3);
        assertThat(status(1, 3).lag(US, EU).millis()).isEqualTo(NOW - LONG_AGO);
        assertThat(status(1, 3).missingSinceMillis(US)).hasValue(LONG_AGO);

        reportsNoLag(2, LONG_AGO);
        reportsNoLag(1, NOW, 2, 3);
        assertThat(status(2, 2, 3).lag(US, EU).millis()).isEqualTo(NOW - LONG_AGO);
        assertThat(status(2, 2, 3).missingSinceMillis(US)).hasValue(LONG_AGO);
    }
}
