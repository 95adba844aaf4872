package io.gramme.node.cluster.membership;

import static org.assertj.core.api.Assertions.assertThat;

import io.gramme.gossip.Counters;
import io.gramme.node.base.metrics.MembershipMetrics;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class GossipCountsTest {
    @Test
    void reportsEveryCountOnce() {
        List<String> reported = new ArrayList<>();
        GossipCounts counts = new GossipCounts(new MembershipMetrics() {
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
        counts.take(new Counters(9, 9, 1, 1, 1, 0, 1, 5));
        assertThat(reported).containsExactly("refused", "refused", "refused", "refuted");
        reported.clear();
        counts.take(new Counters(9, 9, 1, 2, 1, 2, 1, 5));
        assertThat(reported).containsExactly("refused", "probe failed", "probe failed");
        reported.clear();
        counts.take(new Counters(9, 9, 1, 2, 1, 2, 1, 5));
        assertThat(reported).isEmpty();
    }
}
