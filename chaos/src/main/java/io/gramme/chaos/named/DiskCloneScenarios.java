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
    static void twoIsolatedCopies(ScenarioFixture fixture) throws IOException {
        writeOnBothCopies(fixture, machine -> {});
    }

    /** As above, but both copies detect data loss and raise their generation to the same value. */
    static void twoCopiesThatRaiseTheirGeneration(ScenarioFixture fixture) throws IOException {
        writeOnBothCopies(fixture, machine -> {
            fixture.cluster()
                    .node(machine)
                    .loops()
                    .get(0)
                    .execute(() -> fixture.cluster()
                            .node(machine)
                            .node()
                            .membership()
                            .generations()
                            .onDamage());
            fixture.eventually(
                    "the node has a new generation",
                    TIMEOUT,
                    () -> fixture.cluster().node(machine).generation() == 1
                            && fixture.cluster().node(machine).isServing());
        });
    }

    private static void writeOnBothCopies(ScenarioFixture fixture, IntConsumer beforeWriting) throws IOException {
        int original = fixture.owner(0);
        CausalContext context = Objects.requireNonNull(
                fixture.put(original, "v1").w(3).mustSucceed().context());
        fixture.check(fixture.cluster().stop(original, TIMEOUT), "the node did not stop");
        SimFiles disk = fixture.backup(original);
        int copy = fixture.cluster().addMachine(NodeMetrics.NONE);
        fixture.machine(copy).insertDisk(disk);
        fixture.cutOff(copy, fixture.owner(2), fixture.fallback(0));
        for (int machine : new int[] {original, copy}) {
            fixture.start(machine);
            fixture.eventually(
                    "the node is serving",
                    TIMEOUT,
                    () -> fixture.cluster().node(machine).isServing());
            beforeWriting.accept(machine);
        }
        Written originalWrite =
                fixture.put(original, "original's").context(context).mustSucceed();
        // The cut is so recent that the copy may forward the write to an owner on the other side first.
        int budgetMillis = (int) TIMEOUT.toMillis();
        Written copyWrite = fixture.put(copy, "copy's")
                .context(context)
                .budgetMillis(budgetMillis)
                .mustSucceed();
        fixture.check(
                !originalWrite.dot().equals(copyWrite.dot()), "dot %s identifies both writes", originalWrite.dot());
        fixture.kill(copy);
        fixture.machine(copy).insertDisk(SimFiles.empty());
        fixture.converge();
        fixture.get(fixture.owner(1)).mustReturn("copy's", "original's");
    }
}
