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
import io.gramme.ring.change.ChangeResult;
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
    private static final long NOW_MILLIS = 1_000_000;
    private static final long LONG_AGO_MILLIS = 400_000;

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
        ChangeResult bootstrapped =
                InitialRing.create(RingShape.of(new ClusterId(1, 1), 16, 3), members, FeatureLevel.SUPPORTED);
        return ((ChangeResult.Changed) bootstrapped).next();
    }

    private void reportNoLag(int node, long atMillis, int... downMembers) {
        BitSet members = new BitSet();
        IntStream.of(downMembers).forEach(members::set);
        LagReport report = new LagReport(ring.epoch(), 1, true, List.of(new Lag(EU, 0, true, new BitSet())), members);
        reports.put(node, new NodeReport(report, atMillis, atMillis, 100));
    }

    private RegionStatus status(int writeQuorum, Integer... deadMembers) {
        ClusterView view = new ClusterView(ring, new NodeId(0, 0), Map.of(), true);
        return new RegionStatus(new LagReports(view, ring, reports, Set.of(deadMembers), NOW_MILLIS), writeQuorum);
    }

    @Test
    void theLagIsPartialUntilEveryMemberHasReportedOrBeenTakenOver() {
        reportNoLag(1, NOW_MILLIS);
        reportNoLag(2, NOW_MILLIS);
        assertThat(status(2).lag(US, EU).partial()).isTrue();
        assertThat(status(2, 3).lag(US, EU).partial()).isTrue();

        reportNoLag(1, NOW_MILLIS, 3);
        reportNoLag(2, NOW_MILLIS, 3);
        assertThat(status(2, 3).lag(US, EU).partial()).isFalse();
    }

    @Test
    void theLagIsPartialWhileAMemberStillReportsARemovedRegion() {
        IntStream.of(1, 2).forEach(node -> reportNoLag(node, NOW_MILLIS));
        List<Lag> lags = List.of(new Lag(EU, 0, true, new BitSet()), new Lag(US + 1, 0, true, new BitSet()));
        reports.put(3, new NodeReport(new LagReport(Epoch.NONE, 1, true, lags), NOW_MILLIS, NOW_MILLIS, 100));

        assertThat(status(2).lag(US, EU).partial()).isTrue();
    }

    @Test
    void aDeadMemberCountsOnlyUntilAllOthersHaveTakenOverItsLag() {
        reportNoLag(3, LONG_AGO_MILLIS);
        reportNoLag(1, NOW_MILLIS, 3);
        reportNoLag(2, NOW_MILLIS - 1);
        assertThat(status(2, 3).lag(US, EU).millis()).isEqualTo(NOW_MILLIS - LONG_AGO_MILLIS);
        assertThat(status(2, 1, 2, 3).missingSinceMillis(US)).hasValue(LONG_AGO_MILLIS);

        reportNoLag(2, NOW_MILLIS - 1, 3);
        assertThat(status(2, 3).lag(US, EU).millis()).isZero();
        assertThat(status(2, 1, 2, 3).missingSinceMillis(US)).hasValue(NOW_MILLIS - 1);
    }

    @Test
    void deadMembersThatMayHoldTheOnlyCopiesOfAWriteKeepCounting() {
        reportNoLag(3, LONG_AGO_MILLIS);
        reportNoLag(1, NOW_MILLIS, 3);
        reportNoLag(2, NOW_MILLIS, 3);
        assertThat(status(1, 3).lag(US, EU).millis()).isEqualTo(NOW_MILLIS - LONG_AGO_MILLIS);
        assertThat(status(1, 3).missingSinceMillis(US)).hasValue(LONG_AGO_MILLIS);

        reportNoLag(2, LONG_AGO_MILLIS);
        reportNoLag(1, NOW_MILLIS, 2, 3);
        assertThat(status(2, 2, 3).lag(US, EU).millis()).isEqualTo(NOW_MILLIS - LONG_AGO_MILLIS);
        assertThat(status(2, 2, 3).missingSinceMillis(US)).hasValue(LONG_AGO_MILLIS);
    }
}
