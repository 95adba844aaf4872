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

/** A drained node stops serving clients, and nothing else changes. */
class DrainSimTest {
    private static final Key KEY = Key.of("cart", "anna");

    private static Drain drainOf(PurgeScene scene, int node) {
        return scene.nodes.get(node).node.shards.drain();
    }

    private static long pendingHints(PurgeScene scene, int node) {
        return scene.nodes.get(node).node.hints(0).stream()
                .mapToLong(HintTarget::pending)
                .sum();
    }

    @Test
    void rejectsClientsButRemainsAReplica() throws Exception {
        PurgeScene scene = PurgeScene.three(31);
        Drain work = drainOf(scene, 2);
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
        assertThat(scene.storedRecord(2, KEY)).as("it stores as before").isNotNull();
        assertThat(pendingHints(scene, 0) + pendingHints(scene, 1))
                .as("no fallback replaces it")
                .isZero();

        assertThat(Objects.requireNonNull(work.undrain()).state()).isEqualTo(Task.State.DONE);
        scene.run(Duration.ofSeconds(1));
        assertThat(scene.get(2, KEY)).containsExactly("v");
        scene.put(2, KEY, "w");
    }

    /** Load balancers probe readiness about once a second, and route clients to the node until a probe fails. */
    @Test
    void servesUntilOthersHaveHadTimeToNotice() throws Exception {
        PurgeScene scene = PurgeScene.three(34);
        Drain work = drainOf(scene, 2);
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

    /** Kills the last of three nodes, and returns the node that stores hints for it. */
    private static int hintHolder(PurgeScene scene) throws Exception {
        scene.kill(2);
        for (int i = 0; i < 20; i++) {
            scene.put(0, Key.of("cart", "k" + i), "v");
        }
        scene.run(Duration.ofSeconds(5));
        int holder = pendingHints(scene, 0) > 0 ? 0 : 1;
        assertThat(pendingHints(scene, holder)).isPositive();
        return holder;
    }

    @Test
    void skipsADeadNodeAndReportsTheRemainingHints() throws Exception {
        PurgeScene scene = PurgeScene.three(32);
        int holder = hintHolder(scene);
        long hints = pendingHints(scene, holder);
        Drain work = drainOf(scene, holder);
        Task task = Objects.requireNonNull(work.drain());
        scene.run(Duration.ofSeconds(30));
        assertThat(task.state()).isEqualTo(Task.State.DONE);
        assertThat(task.detail())
                .isEqualTo(
                        "not serving clients; " + hints + " hints stay here until they can be delivered: n3 is down");
        assertThat(work.isDrained()).isTrue();
        scene.nodes.set(2, scene.cluster.start(scene.nodes.get(2).spec));
        scene.run(Duration.ofSeconds(30));
        assertThat(pendingHints(scene, holder))
                .as("a drained node brings them later")
                .isZero();
    }

    @Test
    void completesWhenLiveNodesHaveReceivedTheirHints() throws Exception {
        PurgeScene scene = PurgeScene.three(32);
        int holder = hintHolder(scene);
        scene.nodes.set(2, scene.cluster.start(scene.nodes.get(2).spec));
        scene.run(Duration.ofMillis(500));
        Task task = Objects.requireNonNull(drainOf(scene, holder).drain());
        scene.run(Duration.ofSeconds(30));
        assertThat(task.state()).isEqualTo(Task.State.DONE);
        assertThat(task.detail()).isEqualTo("not serving clients; no hints remain");
        assertThat(List.of(pendingHints(scene, holder))).containsExactly(0L);
    }

    /** The target is alive but never accepts a hint, as with a full disk or a broken return path. */
    @Test
    void waitsAtMostAMinuteForANodeThatAcceptsNoHints() throws Exception {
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
