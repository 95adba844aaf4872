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
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A drained node stops serving clients, and nothing else changes. */
@Tag("full")
class DrainSimTest {
    private static final Key KEY = Key.of("cart", "anna");

    private static Drain drainOf(PurgeFixture fixture, int node) {
        return fixture.nodes.get(node).node.shards.drain();
    }

    private static long pendingHints(PurgeFixture fixture, int node) {
        return fixture.nodes.get(node).node.hints(0).stream()
                .mapToLong(HintTarget::pending)
                .sum();
    }

    @Test
    void rejectsClientsButRemainsAReplica() throws Exception {
        PurgeFixture fixture = PurgeFixture.threeNodes(31);
        Drain drain = drainOf(fixture, 2);
        Task task = Objects.requireNonNull(drain.drain());
        fixture.run(Duration.ofSeconds(4));
        assertThat(task.state()).isEqualTo(Task.State.DONE);
        assertThat(drain.isDrained()).isTrue();
        assertThat(fixture.read(2, KEY, null))
                .isInstanceOfSatisfying(
                        RequestFailure.class,
                        failure -> assertThat(failure.reason()).isEqualTo(RequestFailure.Reason.DRAINING));
        fixture.put(0, KEY, "v");
        fixture.run(Duration.ofSeconds(1));
        assertThat(fixture.storedRecord(2, KEY)).as("it stores as before").isNotNull();
        assertThat(pendingHints(fixture, 0) + pendingHints(fixture, 1))
                .as("no fallback replaces it")
                .isZero();

        assertThat(Objects.requireNonNull(drain.undrain()).state()).isEqualTo(Task.State.DONE);
        fixture.run(Duration.ofSeconds(1));
        assertThat(fixture.get(2, KEY)).containsExactly("v");
        fixture.put(2, KEY, "w");
    }

    /** Load balancers probe readiness about once a second, and route clients to the node until a probe fails. */
    @Test
    void keepsServingUntilLoadBalancersCanDetectTheDrain() throws Exception {
        PurgeFixture fixture = PurgeFixture.threeNodes(34);
        Drain drain = drainOf(fixture, 2);
        Task task = Objects.requireNonNull(drain.drain());
        assertThat(drain.isDrained()).isTrue();
        fixture.run(Duration.ofSeconds(2));
        fixture.put(2, KEY, "v");
        assertThat(fixture.get(2, KEY)).containsExactly("v");
        assertThat(task.state()).isEqualTo(Task.State.RUNNING);
        drain.undrain();
        fixture.run(Duration.ofSeconds(5));
        assertThat(fixture.get(2, KEY)).as("undrain cancelled the drain").containsExactly("v");
    }

    /** Kills the last of three nodes, and returns the node that stores hints for it. */
    private static int killNodeAndFindHintHolder(PurgeFixture fixture) throws Exception {
        fixture.kill(2);
        for (int i = 0; i < 20; i++) {
            fixture.put(0, Key.of("cart", "k" + i), "v");
        }
        fixture.run(Duration.ofSeconds(5));
        int holder = pendingHints(fixture, 0) > 0 ? 0 : 1;
        assertThat(pendingHints(fixture, holder)).isPositive();
        return holder;
    }

    @Test
    void skipsADeadNodeAndReportsTheRemainingHints() throws Exception {
        PurgeFixture fixture = PurgeFixture.threeNodes(32);
        int holder = killNodeAndFindHintHolder(fixture);
        long hintCount = pendingHints(fixture, holder);
        Drain drain = drainOf(fixture, holder);
        Task task = Objects.requireNonNull(drain.drain());
        fixture.run(Duration.ofSeconds(30));
        assertThat(task.state()).isEqualTo(Task.State.DONE);
        assertThat(task.detail())
                .isEqualTo("not serving clients; " + hintCount
                        + " hints stay here until they can be delivered: n3 is down");
        assertThat(drain.isDrained()).isTrue();
        fixture.nodes.set(2, fixture.cluster.start(fixture.nodes.get(2).spec));
        fixture.run(Duration.ofSeconds(30));
        assertThat(pendingHints(fixture, holder))
                .as("a drained node delivers them later")
                .isZero();
    }

    @Test
    void completesWhenLiveNodesHaveReceivedTheirHints() throws Exception {
        PurgeFixture fixture = PurgeFixture.threeNodes(32);
        int holder = killNodeAndFindHintHolder(fixture);
        fixture.nodes.set(2, fixture.cluster.start(fixture.nodes.get(2).spec));
        fixture.run(Duration.ofMillis(500));
        Task task = Objects.requireNonNull(drainOf(fixture, holder).drain());
        fixture.run(Duration.ofSeconds(30));
        assertThat(task.state()).isEqualTo(Task.State.DONE);
        assertThat(task.detail()).isEqualTo("not serving clients; no hints remain");
        assertThat(List.of(pendingHints(fixture, holder))).containsExactly(0L);
    }

    /** The target is alive but never accepts a hint, as with a full disk or a broken return path. */
    @Test
    void waitsAtMostAMinuteForANodeThatAcceptsNoHints() throws Exception {
        PurgeFixture fixture = PurgeFixture.threeNodes(33);
        Node drained = fixture.nodes.get(0).node;
        String targetName = drained.views(0).current().name(1);
        Drain drain = new Drain(new Drain.Ports(
                drained.tasks(),
                drained.publisher(),
                drained.shards.get(0).loop().timers(),
                () -> List.of(new HintTarget(1, 7, 700, 0)),
                () -> false,
                rejectClients -> {}));
        Task task = Objects.requireNonNull(drain.drain());
        fixture.run(Duration.ofSeconds(30));
        assertThat(task.state()).isEqualTo(Task.State.RUNNING);
        assertThat(task.detail()).isEqualTo("not serving clients; delivering hints to " + targetName);
        fixture.run(Duration.ofSeconds(60));
        assertThat(task.state()).isEqualTo(Task.State.DONE);
        assertThat(task.detail())
                .endsWith("7 hints stay here until they can be delivered: " + targetName + " accepts no hints");
    }

    @Test
    void waitsUntilTheHintsAreCounted() throws Exception {
        PurgeFixture fixture = PurgeFixture.threeNodes(33);
        Node drained = fixture.nodes.get(0).node;
        boolean[] counting = {true};
        Drain drain = new Drain(new Drain.Ports(
                drained.tasks(),
                drained.publisher(),
                drained.shards.get(0).loop().timers(),
                List::of,
                () -> counting[0],
                rejectClients -> {}));
        Task task = Objects.requireNonNull(drain.drain());
        fixture.run(Duration.ofSeconds(10));
        assertThat(task.state()).isEqualTo(Task.State.RUNNING);

        counting[0] = false;
        fixture.run(Duration.ofSeconds(2));
        assertThat(task.state()).isEqualTo(Task.State.DONE);
    }
}
