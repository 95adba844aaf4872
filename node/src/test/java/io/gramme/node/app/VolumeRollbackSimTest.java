package io.gramme.node.app;

import static org.assertj.core.api.Assertions.assertThat;

import io.gramme.node.app.SimCluster.Spec;
import io.gramme.node.base.runtime.sim.Crash;
import io.gramme.node.base.runtime.sim.SimFiles;
import io.gramme.node.replication.feed.FeedStart;
import io.gramme.node.store.storage.engine.Restore;
import io.gramme.ring.FeatureLevel;
import io.gramme.ring.Key;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The volumes of a cluster are rolled back, and marked as restored. */
class VolumeRollbackSimTest {
    private static final Key EARLY = Key.of("b", "early");
    private static final Key LATE = Key.of("b", "late");

    @ParameterizedTest
    @ValueSource(ints = {0, 30})
    void refusesACursorFromAfterTheVolumeSnapshots(int secondsUntilResume) throws Exception {
        PurgeScene scene = PurgeScene.of(1, 3, FeatureLevel.SUPPORTED);
        scene.put(0, EARLY, "1");
        List<SimFiles> volumes = scene.nodes.stream()
                .map(node -> node.spec.files.image(Crash.syncedOnly()))
                .toList();
        FeedConsumer consumer =
                new FeedConsumer(scene.cluster, FeedConsumer.BUCKET).open(scene.nodes.get(0), FeedStart.Fresh.NOW);
        scene.put(0, LATE, "2");
        scene.run(Duration.ofSeconds(5));
        consumer.close();
        assertThat(consumer.copy).containsKey("late");

        scene.nodes.forEach(SimCluster.Process::kill);
        for (int i = 0; i < volumes.size(); i++) {
            Spec spec = scene.nodes.get(i).spec;
            spec.files = volumes.get(i);
            Restore.mark(spec.files);
            scene.nodes.set(i, scene.cluster.start(spec));
        }
        scene.untilServing();
        scene.run(Duration.ofSeconds(secondsUntilResume));
        int pagesBefore = consumer.pages.size();
        consumer.reopen(scene.nodes.get(0));
        scene.run(Duration.ofSeconds(30));

        assertThat(consumer.failure).asString().contains("has been restored");
        assertThat(consumer.pages.stream().skip(pagesBefore)).noneMatch(page -> page.caughtUp());
        assertThat(scene.get(0, EARLY)).containsExactly("1");
        assertThat(scene.get(0, LATE)).isEmpty();
    }

    /** The cluster keeps its term, as after the restore of a region without most voters. */
    @ParameterizedTest
    @ValueSource(ints = {1, 3})
    void refusesACursorOnlyIfMostOwnersOfAPartitionWereRestored(int replicas) throws Exception {
        PurgeScene scene = PurgeScene.of(1, 3, FeatureLevel.SUPPORTED, "replication.n", Integer.toString(replicas));
        int owner = scene.nodes.stream()
                .map(RingMoves::index)
                .toList()
                .indexOf(scene.ring().lookup(LATE).owner(0));
        int serving = (owner + 1) % 3;
        Spec spec = scene.nodes.get(owner).spec;
        SimFiles volume = spec.files.image(Crash.syncedOnly());
        FeedConsumer consumer = new FeedConsumer(scene.cluster, FeedConsumer.BUCKET)
                .open(scene.nodes.get(serving), FeedStart.Fresh.NOW);
        scene.put(serving, LATE, "2");
        scene.run(Duration.ofSeconds(5));

        scene.kill(owner);
        spec.files = volume;
        Restore.mark(volume);
        scene.restart(owner);
        scene.run(Duration.ofSeconds(40));

        if (replicas == 1) {
            assertThat(scene.get(serving, LATE)).isEmpty();
            assertThat(consumer.failure).asString().contains("most owners");
        } else {
            assertThat(consumer.failure).isNull();
            assertThat(consumer.last().slowestBehindMillis()).isBetween(0L, 3_000L);
        }
    }
}
