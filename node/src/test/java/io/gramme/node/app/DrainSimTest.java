package io.gramme.node.app;

import static org.assertj.core.api.Assertions.assertThat;

import io.gramme.node.base.background.Task;
import io.gramme.node.replication.coordinator.RequestFailure;
import io.gramme.node.replication.handoff.Drain;
import io.gramme.node.replication.handoff.HintTarget;
import io.gramme.ring.Key;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.Test;

/** A drained node is out of the way of clients, and nothing else changes. */
class DrainSimTest {
    private static final Key KEY = Key.of("cart", "anna");

    private static Drain work(PurgeScene scene, int node) {
        return scene.nodes.get(node).node.shards.drain();
    }

    private static long kept(PurgeScene scene, int node) {
        return scene.nodes.get(node).node.hints(0).stream()
                .mapToLong(HintTarget::pending)
                .sum();
    }

    @Test
    void itTurnsClientsAwayAndGoesOnAsAReplica() throws Exception {
        PurgeScene scene = PurgeScene.three(31);
        Drain work = work(scene, 2);
        Task task = Objects.requireNonNull(work.drain());
        scene.run(Duration.ofSeconds(4));
        assertThat(task.state()).isEqualTo(Task.State.DONE);
        assertThat(work.isDrained()).isTrue();
        assertThat(scene.read(2, KEY, null))
                .isInstanceOfSatisfying(
                        RequestFailure.class,
                        failure -> assertThat(failure.reason()).isEqualTo(RequestFailure.Reason.DRAINING));
        scene.put(0, KEY, "v");
        scene.run(Duration.ofSeconds(1));
        assertThat(scene.held(2, KEY)).as("it stores as before").isNotNull();
        assertThat(kept(scene, 0) + kept(scene, 1))
                .as("nobody stands in for it")
                .isZero();

        assertThat(Objects.requireNonNull(work.undrain()).state()).isEqualTo(Task.State.DONE);
        scene.run(Duration.ofSeconds(1));
        assertThat(scene.get(2, KEY)).containsExactly("v");
        scene.put(2, KEY, "w");
    }

    /** Load balancers ask every second or so whether it is ready, and send it clients until they have heard that it is not. */
    @Test
    void itServesUntilOthersHaveHadTimeToNotice() throws Exception {
        PurgeScene scene = PurgeScene.three(34);
        Drain work = work(scene, 2);
        Task task = Objects.requireNonNull(work.drain());
        assertThat(work.isDrained()).isTrue();
        scene.run(Duration.ofSeconds(2));
        scene.put(2, KEY, "v");
        assertThat(scene.get(2, KEY)).containsExactly("v");
        assertThat(task.state()).isEqualTo(Task.State.RUNNING);
        work.undrain();
        scene.run(Duration.ofSeconds(5));
        assertThat(scene.get(2, KEY)).as("it has changed its mind").containsExactly("v");
    }

    /** Of three nodes the last one dies; the one that keeps hints for it. */
    private static int keeperOfHints(PurgeScene scene) throws Exception {
        scene.kill(2);
        for (int i = 0; i < 20; i++) {
            scene.put(0, Key.of("cart", "k" + i), "v");
        }
        scene.run(Duration.ofSeconds(5));
        int keeper = kept(scene, 0) > 0 ? 0 : 1;
        assertThat(kept(scene, keeper)).isPositive();
        return keeper;
    }

    @Test
    void aDeadNodeIsNotWaitedForAndWhatStaysIsTold() throws Exception {
        PurgeScene scene = PurgeScene.three(32);
        int keeper = keeperOfHints(scene);
        long hints = kept(scene, keeper);
        Drain work = work(scene, keeper);
        Task task = Objects.requireNonNull(work.drain());
        scene.run(Duration.ofSeconds(30));
        assertThat(task.state()).isEqualTo(Task.State.DONE);
        assertThat(task.detail())
                .isEqualTo(
                        "not serving clients; " + hints + " hints stay here until they can be delivered: n3 is down");
        assertThat(work.isDrained()).isTrue();
        scene.nodes.set(2, scene.cluster.start(scene.nodes.get(2).spec));
        scene.run(Duration.ofSeconds(30));
        assertThat(kept(scene, keeper)).as("a drained node brings them later").isZero();
    }

    @Test
    void itIsDoneWhenThoseWhoLiveHaveWhatItKeeps() throws Exception {
        PurgeScene scene = PurgeScene.three(32);
        int keeper = keeperOfHints(scene);
        scene.nodes.set(2, scene.cluster.start(scene.nodes.get(2).spec));
        scene.run(Duration.ofMillis(500));
        Task task = Objects.requireNonNull(work(scene, keeper).drain());
        scene.run(Duration.ofSeconds(30));
        assertThat(task.state()).isEqualTo(Task.State.DONE);
        assertThat(task.detail()).isEqualTo("not serving clients; no hints remain");
        assertThat(List.of(kept(scene, keeper))).containsExactly(0L);
    }

    /** It lives, and never takes one: a full disk, a broken way back. */
    @Test
    void aNodeThatTakesNothingIsWaitedForAMinuteAtMost() throws Exception {
        PurgeScene scene = PurgeScene.three(33);
        Node drained = scene.nodes.get(0).node;
        String other = drained.views(0).current().name(1);
        Drain work = new Drain(new Drain.Ports(
                drained.tasks(),
                drained.publisher(),
                drained.shards.get(0).loop().timers(),
                () -> List.of(new HintTarget(1, 7, 700, 0)),
                away -> {}));
        Task task = Objects.requireNonNull(work.drain());
        scene.run(Duration.ofSeconds(30));
        assertThat(task.state()).isEqualTo(Task.State.RUNNING);
        assertThat(task.detail()).isEqualTo("not serving clients; delivering hints to " + other);
        scene.run(Duration.ofSeconds(60));
        assertThat(task.state()).isEqualTo(Task.State.DONE);
        assertThat(task.detail())
                .endsWith("7 hints stay here until they can be delivered: " + other + " accepts no hints");
    }
}
