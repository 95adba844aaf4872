package io.gramme.node.cluster.membership;

import static org.assertj.core.api.Assertions.assertThat;

import io.gramme.gossip.Counters;
import io.gramme.node.base.metrics.MembershipMetrics;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class GossipMetricsTest {
    @Test
    void reportsEveryCountOnce() {
        List<String> reported = new ArrayList<>();
        GossipMetrics metrics = new GossipMetrics(new MembershipMetrics() {
            @Override
            public void packetRefused() {
                reported.add("refused");
            }

            @Override
            public void probeFailed() {
                reported.add("probe failed");
            }

            @Override
            public void refuted() {
                reported.add("refuted");
            }
        });
        metrics.reportCounters(new Counters(9, 9, 1, 1, 1, 0, 1, 5));
        assertThat(reported).containsExactly("refused", "refused", "refused", "refuted");
        reported.clear();
        metrics.reportCounters(new Counters(9, 9, 1, 2, 1, 2, 1, 5));
        assertThat(reported).containsExactly("refused", "probe failed", "probe failed");
        reported.clear();
        metrics.reportCounters(new Counters(9, 9, 1, 2, 1, 2, 1, 5));
        assertThat(reported).isEmpty();
    }
}
