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
    static void tombstone(ScenarioFixture fixture) throws IOException {
        List<SimFiles> backups = new ArrayList<>();
        for (int slot = 0; slot < 3; slot++) {
            backups.add(fixture.backup(fixture.owner(slot)));
        }
        CausalContext old =
                fixture.put(fixture.owner(0), "old").w(3).mustSucceed().context();
        fixture.cutOff(fixture.owner(2));
        fixture.delete(fixture.owner(0)).context(old).w(3).mustSucceed();
        for (int slot = 0; slot < 2; slot++) {
            fixture.restore(fixture.owner(slot), backups.get(slot));
        }
        fixture.runSeconds(20);
        // The third owner has also lost the key, and stays down until it is written again.
        fixture.kill(fixture.owner(2));
        fixture.machine(fixture.owner(2)).insertDisk(backups.get(2));
        fixture.runSeconds(1);
        fixture.put(fixture.owner(0), "new").mustSucceed();
        KeyRecord converged = fixture.converge();
        fixture.check(
                fixture.values(fixture.owner(0)).contains("new"),
                "the old tombstone deleted the new value: %s",
                converged);
    }

    /** One owner is down while the others lose the key, so it still has the tombstone of a long history. */
    static void tombstoneOfACrashedOwner(ScenarioFixture fixture) throws IOException {
        SimFiles firstBackup = fixture.backup(fixture.owner(0));
        SimFiles secondBackup = fixture.backup(fixture.owner(1));
        CausalContext context = null;
        for (int i = 0; i < 5; i++) {
            context = fixture.put(fixture.owner(0), "old" + i)
                    .context(context)
                    .w(3)
                    .mustSucceed()
                    .context();
        }
        fixture.delete(fixture.owner(0)).context(context).w(3).mustSucceed();
        fixture.kill(fixture.owner(2));
        fixture.restore(fixture.owner(0), firstBackup);
        fixture.restore(fixture.owner(1), secondBackup);
        fixture.runSeconds(20);
        CausalContext firstContext =
                fixture.put(fixture.owner(0), "new1").mustSucceed().context();
        fixture.put(fixture.owner(0), "new2").context(firstContext).mustSucceed();
        fixture.start(fixture.owner(2));
        fixture.converge();
        fixture.get(fixture.owner(1)).mustReturn("new2");
    }

    /** The coordinator's disk has lost the key that it writes. */
    static void dataloss(ScenarioFixture fixture) throws IOException {
        SimFiles backup = fixture.backup(fixture.owner(0));
        CausalContext firstContext =
                fixture.put(fixture.owner(0), "v1").w(3).mustSucceed().context();
        fixture.put(fixture.owner(0), "v2").context(firstContext).w(3).mustSucceed();
        fixture.restore(fixture.owner(0), backup);
        fixture.runSeconds(20);
        fixture.put(fixture.owner(0), "v3").w(3).mustSucceed();
        fixture.converge();
        fixture.get(fixture.owner(1)).mustReturn("v2", "v3");
    }

    /** Read repair restores part of the history, and then the same node coordinates again. */
    static void datalossByReadRepair(ScenarioFixture fixture) throws IOException {
        SimFiles backup = fixture.backup(fixture.owner(0));
        CausalContext firstContext =
                fixture.put(fixture.owner(0), "v1").w(3).mustSucceed().context();
        fixture.cutOffUntilDead(fixture.owner(1), fixture.fallback(0), fixture.fallback(1));
        fixture.put(fixture.owner(0), "v2").context(firstContext).mustSucceed();
        fixture.kill(fixture.owner(2));
        fixture.reconnect();
        // The hints for the second owner are on the first owner's disk and are lost with it.
        fixture.restore(fixture.owner(0), backup);
        fixture.runSeconds(20);
        CausalContext context = fixture.get(fixture.owner(0)).mustReturn("v1").context();
        fixture.put(fixture.owner(0), "v3").context(context).mustSucceed();
        fixture.start(fixture.owner(2));
        fixture.converge();
        fixture.get(fixture.owner(1)).mustReturn("v2", "v3");
    }

    /** A replica that lost data coordinates a write, and afterwards receives hints with its own earlier writes. */
    static void datalossByHandoff(ScenarioFixture fixture) throws IOException {
        CausalContext firstContext =
                fixture.put(fixture.owner(0), "v1").w(3).mustSucceed().context();
        SimFiles backup = fixture.backup(fixture.owner(0));
        CausalContext secondContext = fixture.put(fixture.owner(0), "v2")
                .context(firstContext)
                .w(3)
                .mustSucceed()
                .context();
        fixture.cutOffUntilDead(fixture.owner(0));
        fixture.put(fixture.owner(1), "v3").context(secondContext).mustSucceed();
        fixture.kill(fixture.owner(0));
        fixture.machine(fixture.owner(0)).insertDisk(backup);
        fixture.start(fixture.owner(0));
        fixture.reconnect();
        fixture.eventually("all nodes are serving", java.time.Duration.ofMinutes(1), fixture.cluster()::allServing);
        fixture.put(fixture.owner(0), "v4").context(firstContext).mustSucceed();
        fixture.converge();
        fixture.get(fixture.owner(1)).mustReturn("v3", "v4");
    }

    /** Two machines share one disk's identity. The second is rejected, and the first keeps trusting its disk. */
    static void duplicateNodeId(ScenarioFixture fixture) throws IOException {
        fixture.put(fixture.owner(0), "v1").w(3).mustSucceed();
        SimFiles copy = fixture.backup(fixture.owner(0));
        CausalContext context = Objects.requireNonNull(
                fixture.get(fixture.owner(1)).mustReturn("v1").context());
        int clone = fixture.cluster().addMachine(io.gramme.node.app.NodeMetrics.NONE);
        fixture.machine(clone).insertDisk(copy);
        fixture.start(clone);
        fixture.runSeconds(30);
        fixture.check(!fixture.machine(clone).isRunning(), "the clone is running alongside the original");
        int generation = fixture.cluster().node(fixture.owner(0)).generation();
        fixture.check(generation == 0, "the original was treated as restored %d times", generation);
        fixture.put(fixture.owner(0), "v2").context(context).mustSucceed();
        fixture.machine(clone).insertDisk(SimFiles.empty());
        fixture.start(clone);
        fixture.reconnect();
        fixture.runSeconds(60);
        fixture.check(
                fixture.get(fixture.owner(1)).mustSucceed().values().contains("v2"),
                "the write of the first process is lost: %s",
                fixture.values(fixture.owner(1)));
    }
}
