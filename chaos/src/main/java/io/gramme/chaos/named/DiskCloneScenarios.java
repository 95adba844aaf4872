package io.gramme.chaos.named;

import io.gramme.node.app.NodeMetrics;
import io.gramme.node.base.runtime.sim.SimFiles;
import io.gramme.node.replication.coordinator.WriteResult.Written;
import io.gramme.node.store.causality.CausalContext;
import java.io.IOException;
import java.time.Duration;
import java.util.Objects;
import java.util.function.IntConsumer;

/** Scenarios in which two processes run on copies of one disk. */
final class DiskCloneScenarios {
    private static final Duration TIMEOUT = Duration.ofSeconds(20);

    private DiskCloneScenarios() {}

    /** A node stops cleanly, its disk is copied, and both copies start while no node can reach them both. */
    static void twoIsolatedCopies(ScenarioFixture stage) throws IOException {
        twice(stage, machine -> {});
    }

    /** As above, but both copies detect data loss and raise their generation to the same value. */
    static void twoCopiesThatRaiseTheirGeneration(ScenarioFixture stage) throws IOException {
        twice(stage, machine -> {
            stage.cluster()
                    .node(machine)
                    .loops()
                    .get(0)
                    .execute(() ->
                            stage.cluster().node(machine).node().membership().onDamage());
            stage.eventually(
                    "the node has a new generation",
                    TIMEOUT,
                    () -> stage.cluster().node(machine).generation() == 1
                            && stage.cluster().node(machine).serves());
        });
    }

    private static void twice(ScenarioFixture stage, IntConsumer beforeWriting) throws IOException {
        int original = stage.owner(0);
        CausalContext context =
                Objects.requireNonNull(stage.put(original, "v1").w(3).must().context());
        stage.check(stage.cluster().stop(original, TIMEOUT), "the node did not stop");
        SimFiles disk = stage.backup(original);
        int copy = stage.cluster().addMachine(NodeMetrics.NONE);
        stage.machine(copy).insert(disk);
        stage.cutOff(copy, stage.owner(2), stage.fallback(0));
        for (int machine : new int[] {original, copy}) {
            stage.start(machine);
            stage.eventually(
                    "the node is serving",
                    TIMEOUT,
                    () -> stage.cluster().node(machine).serves());
            beforeWriting.accept(machine);
        }
        Written one = stage.put(original, "original's").context(context).must();
        Written other = stage.put(copy, "copy's").context(context).must();
        stage.check(!one.dot().equals(other.dot()), "dot %s identifies both writes", one.dot());
        stage.kill(copy);
        stage.machine(copy).insert(SimFiles.empty());
        stage.converge();
        stage.get(stage.owner(1)).mustReturn("copy's", "original's");
    }
}
