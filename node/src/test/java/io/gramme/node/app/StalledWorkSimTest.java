package io.gramme.node.app;

import static io.gramme.node.app.StrongCommands.put;
import static io.gramme.node.replication.coordinator.StrongCommand.DELETE;
import static org.assertj.core.api.Assertions.assertThat;

import io.gramme.node.app.RequestInterceptor.Rule;
import io.gramme.node.base.admission.AdmissionGate;
import io.gramme.node.base.metrics.AdmissionMetrics.RequestOrigin;
import io.gramme.node.cluster.transport.PurgeMessage.PurgePrepare;
import io.gramme.node.replication.feed.FeedStart;
import io.gramme.ring.Key;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Background work on complete nodes whose clients or peers leave it no room. */
@Tag("full")
class StalledWorkSimTest {
    private final StrongFixture fixture = StrongFixture.withThreeNodes(StrongFixture.FAST_PURGE);

    private List<String> reasons() {
        return SignalsTest.reasons(fixture.b.process().node);
    }

    private static void fillSlots(StrongNode node, RequestOrigin origin) {
        for (NodeShard shard : node.process().node.shards.all()) {
            AdmissionGate gate = shard.coordinator().shard().ports.gate();
            boolean admitted = true;
            while (admitted) {
                admitted = gate.tryAdmit(origin);
            }
        }
    }

    @Test
    void aBackupCopiesWhileClientsHoldEverySlot() {
        fixture.a.apply(put("strong"));
        for (int i = 0; i < 100; i++) {
            RingChangeFixture.put(fixture.cluster, fixture.a.process(), Key.of("b", "plain" + i), "v", 3);
        }
        fixture.nodes.forEach(node -> fillSlots(node, RequestOrigin.CLIENT));

        FeedConsumer backup = FeedConsumer.ofCluster(fixture.cluster);
        backup.open(fixture.c.process(), FeedStart.Initial.COPY).awaitCaughtUp();

        assertThat(backup.valuesByKey).hasSize(101);
    }

    @Test
    void healthReportsAFeedWhoseReadsAreAllRefused() {
        FeedConsumer backup = FeedConsumer.ofCluster(fixture.cluster);
        backup.open(fixture.c.process(), FeedStart.Initial.COPY).awaitCaughtUp().full = true;
        RingChangeFixture.put(fixture.cluster, fixture.a.process(), Key.of("b", "plain"), "v", 3);
        fixture.nodes.forEach(node -> fillSlots(node, RequestOrigin.REPLICA));
        backup.resume();

        fixture.run(Duration.ofMinutes(11));
        assertThat(reasons()).singleElement().asString().endsWith(" work-stalled");
    }

    @Test
    void healthReportsPurgesThatLivePeersDoNotAnswer() {
        Rule unanswered = fixture.interceptor.drop(PurgePrepare.class);
        fixture.a.apply(put("v"));
        fixture.a.apply(DELETE);
        fixture.run(Duration.ofMinutes(9));
        assertThat(reasons()).isEmpty();
        fixture.run(Duration.ofMinutes(4));
        assertThat(reasons()).isNotEmpty().allMatch(reason -> reason.endsWith(" work-stalled"));

        unanswered.remove();
        fixture.awaitPurged(fixture.a, fixture.b, fixture.c);
        fixture.run(Duration.ofSeconds(90));
        assertThat(reasons()).isEmpty();
    }
}
