package io.gramme.node.replication.restore;

import static org.assertj.core.api.Assertions.assertThat;

import io.gramme.node.app.FeedConsumer;
import io.gramme.node.app.PurgeFixture;
import io.gramme.node.app.RingChangeFixture;
import io.gramme.node.app.SimCluster;
import io.gramme.node.app.SimCluster.Spec;
import io.gramme.node.base.runtime.sim.Crash;
import io.gramme.node.base.runtime.sim.SimFiles;
import io.gramme.node.replication.feed.FeedStart;
import io.gramme.node.store.storage.engine.Restore;
import io.gramme.ring.Key;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The volumes of a cluster are rolled back, and marked as restored. */
class VolumeRollbackSimTest {
    private static final Key EARLY_KEY = Key.of("b", "early");
    private static final Key LATE_KEY = Key.of("b", "late");

    @ParameterizedTest
    @ValueSource(ints = {0, 30})
    void refusesACursorFromAfterTheVolumeSnapshots(int secondsUntilResume) throws Exception {
        PurgeFixture fixture = PurgeFixture.threeNodes(1);
        fixture.put(0, EARLY_KEY, "1");
        List<SimFiles> volumes = fixture.nodes.stream()
                .map(node -> node.spec.files.crashImage(Crash.syncedOnly()))
                .toList();
        FeedConsumer consumer = new FeedConsumer(fixture.cluster, FeedConsumer.WHOLE_BUCKET)
                .open(fixture.nodes.get(0), FeedStart.Initial.NOW);
        fixture.put(0, LATE_KEY, "2");
        fixture.run(Duration.ofSeconds(5));
        consumer.close();
        assertThat(consumer.valuesByKey).containsKey("late");

        fixture.nodes.forEach(SimCluster.Process::kill);
        for (int i = 0; i < volumes.size(); i++) {
            Spec spec = fixture.nodes.get(i).spec;
            spec.files = volumes.get(i);
            Restore.markRestored(spec.files);
            fixture.nodes.set(i, fixture.cluster.start(spec));
        }
        fixture.awaitServing();
        fixture.run(Duration.ofSeconds(secondsUntilResume));
        int pagesBefore = consumer.pages.size();
        consumer.reopen(fixture.nodes.get(0));
        fixture.run(Duration.ofSeconds(30));

        assertThat(consumer.failure).asString().contains("has been restored");
        assertThat(consumer.pages.stream().skip(pagesBefore)).noneMatch(page -> page.caughtUp());
        assertThat(fixture.get(0, EARLY_KEY)).containsExactly("1");
        assertThat(fixture.get(0, LATE_KEY)).isEmpty();
    }

    /** The cluster keeps its term, as after the restore of a region without most voters. */
    @ParameterizedTest
    @ValueSource(ints = {1, 3})
    void refusesACursorOnlyIfMostOwnersOfAPartitionWereRestored(int replicas) throws Exception {
        PurgeFixture fixture = PurgeFixture.threeNodes(1, "replication.n", Integer.toString(replicas));
        int owner = fixture.nodes.stream()
                .map(RingChangeFixture::index)
                .toList()
                .indexOf(fixture.ring().ownersOf(LATE_KEY).owner(0));
        int servingNode = (owner + 1) % 3;
        Spec spec = fixture.nodes.get(owner).spec;
        SimFiles volume = spec.files.crashImage(Crash.syncedOnly());
        FeedConsumer consumer = new FeedConsumer(fixture.cluster, FeedConsumer.WHOLE_BUCKET)
                .open(fixture.nodes.get(servingNode), FeedStart.Initial.NOW);
        fixture.put(servingNode, LATE_KEY, "2");
        fixture.run(Duration.ofSeconds(5));

        fixture.kill(owner);
        spec.files = volume;
        Restore.markRestored(volume);
        fixture.restart(owner);
        fixture.run(Duration.ofSeconds(40));

        if (replicas == 1) {
            assertThat(fixture.get(servingNode, LATE_KEY)).isEmpty();
            assertThat(consumer.failure).asString().contains("most owners");
        } else {
            assertThat(consumer.failure).isNull();
            assertThat(consumer.lastPage().maxMemberLagMillis()).isBetween(0L, 3_000L);
        }
    }
}
