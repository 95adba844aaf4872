package io.gramme.chaos.named;

import io.gramme.node.base.runtime.sim.SimFiles;
import io.gramme.node.store.causality.CausalContext;
import io.gramme.node.store.causality.KeyRecord;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;

/**
 * The six ways in which Riak lost acknowledged writes by continuing a causal history that it had forgotten (riak_kv
 * issue 679; the names are from riak_test). Riak's local not-found, caused by reaping or a bad disk, is modelled as a
 * restore from a backup that predates the key.
 */
final class Kv679Scenarios {
    private Kv679Scenarios() {}

    /** The owners reap a tombstone that a fallback still holds. The key is written again, and then the hint arrives. */
    static void tombstone(ScenarioFixture stage) throws IOException {
        List<SimFiles> before = new ArrayList<>();
        for (int slot = 0; slot < 3; slot++) {
            before.add(stage.backup(stage.owner(slot)));
        }
        CausalContext old = stage.put(stage.owner(0), "old").w(3).must().context();
        stage.cutOff(stage.owner(2));
        stage.delete(stage.owner(0)).context(old).w(3).must();
        for (int slot = 0; slot < 2; slot++) {
            stage.restore(stage.owner(slot), before.get(slot));
        }
        stage.run(20);
        // The third owner has also lost the key, and stays down until it is written again.
        stage.kill(stage.owner(2));
        stage.machine(stage.owner(2)).insert(before.get(2));
        stage.run(1);
        stage.put(stage.owner(0), "new").must();
        KeyRecord end = stage.converge();
        stage.check(stage.values(stage.owner(0)).contains("new"), "the old tombstone deleted the new value: %s", end);
    }

    /** One owner is down while the others lose the key, so it still has the tombstone of a long history. */
    static void tombstoneOfACrashedOwner(ScenarioFixture stage) throws IOException {
        SimFiles first = stage.backup(stage.owner(0));
        SimFiles second = stage.backup(stage.owner(1));
        CausalContext context = null;
        for (int i = 0; i < 5; i++) {
            context = stage.put(stage.owner(0), "old" + i)
                    .context(context)
                    .w(3)
                    .must()
                    .context();
        }
        stage.delete(stage.owner(0)).context(context).w(3).must();
        stage.kill(stage.owner(2));
        stage.restore(stage.owner(0), first);
        stage.restore(stage.owner(1), second);
        stage.run(20);
        CausalContext one = stage.put(stage.owner(0), "new1").must().context();
        stage.put(stage.owner(0), "new2").context(one).must();
        stage.start(stage.owner(2));
        stage.converge();
        stage.get(stage.owner(1)).mustReturn("new2");
    }

    /** The coordinator's disk has lost the key that it writes. */
    static void dataloss(ScenarioFixture stage) throws IOException {
        SimFiles before = stage.backup(stage.owner(0));
        CausalContext one = stage.put(stage.owner(0), "v1").w(3).must().context();
        stage.put(stage.owner(0), "v2").context(one).w(3).must();
        stage.restore(stage.owner(0), before);
        stage.run(20);
        stage.put(stage.owner(0), "v3").w(3).must();
        stage.converge();
        stage.get(stage.owner(1)).mustReturn("v2", "v3");
    }

    /** Read repair restores part of the history, and then the same node coordinates again. */
    static void datalossByReadRepair(ScenarioFixture stage) throws IOException {
        SimFiles before = stage.backup(stage.owner(0));
        CausalContext one = stage.put(stage.owner(0), "v1").w(3).must().context();
        stage.cutOffForLong(stage.owner(1), stage.fallback(0), stage.fallback(1));
        stage.put(stage.owner(0), "v2").context(one).must();
        stage.kill(stage.owner(2));
        stage.reconnect();
        // The hints for the second owner are on the first owner's disk and are lost with it.
        stage.restore(stage.owner(0), before);
        stage.run(20);
        CausalContext context = stage.get(stage.owner(0)).mustReturn("v1").context();
        stage.put(stage.owner(0), "v3").context(context).must();
        stage.start(stage.owner(2));
        stage.converge();
        stage.get(stage.owner(1)).mustReturn("v2", "v3");
    }

    /** A replica that lost data coordinates a write, and afterwards receives hints with its own earlier writes. */
    static void datalossByHandoff(ScenarioFixture stage) throws IOException {
        CausalContext one = stage.put(stage.owner(0), "v1").w(3).must().context();
        SimFiles early = stage.backup(stage.owner(0));
        CausalContext two =
                stage.put(stage.owner(0), "v2").context(one).w(3).must().context();
        stage.cutOffForLong(stage.owner(0));
        stage.put(stage.owner(1), "v3").context(two).must();
        stage.kill(stage.owner(0));
        stage.machine(stage.owner(0)).insert(early);
        stage.start(stage.owner(0));
        stage.reconnect();
        stage.eventually("all nodes are serving", java.time.Duration.ofMinutes(1), stage.cluster()::allServe);
        stage.put(stage.owner(0), "v4").context(one).must();
        stage.converge();
        stage.get(stage.owner(1)).mustReturn("v3", "v4");
    }

    /** Two machines share one disk's identity. The second is rejected, and the first keeps trusting its disk. */
    static void uid(ScenarioFixture stage) throws IOException {
        stage.put(stage.owner(0), "v1").w(3).must();
        SimFiles copy = stage.backup(stage.owner(0));
        CausalContext context = Objects.requireNonNull(
                stage.get(stage.owner(1)).mustReturn("v1").context());
        int clone = stage.cluster().addMachine(io.gramme.node.app.NodeMetrics.NONE);
        stage.machine(clone).insert(copy);
        stage.start(clone);
        stage.run(30);
        stage.check(!stage.machine(clone).isRunning(), "the clone is running alongside the original");
        int generation = stage.cluster().node(stage.owner(0)).generation();
        stage.check(generation == 0, "the original was treated as restored %d times", generation);
        stage.put(stage.owner(0), "v2").context(context).must();
        stage.machine(clone).insert(SimFiles.empty());
        stage.start(clone);
        stage.reconnect();
        stage.run(60);
        stage.check(
                stage.get(stage.owner(1)).must().values().contains("v2"),
                "the write of the first process is lost: %s",
                stage.values(stage.owner(1)));
    }
}
