package io.gramme.chaos.named;

import io.gramme.chaos.cluster.Call;
import io.gramme.chaos.sim.DiskSpeed;
import io.gramme.node.base.runtime.sim.Crash;
import io.gramme.node.base.runtime.sim.ScriptedFaults;
import io.gramme.node.base.runtime.sim.SimFiles;
import io.gramme.node.cluster.membership.Liveness;
import io.gramme.node.cluster.membership.Membership;
import io.gramme.node.replication.coordinator.WriteResult;
import io.gramme.node.replication.coordinator.WriteResult.Written;
import io.gramme.node.store.causality.Actor;
import io.gramme.node.store.causality.CausalContext;
import io.gramme.node.store.storage.KeySpace;
import io.gramme.node.store.storage.Storage;
import io.gramme.ring.Key;
import io.gramme.ring.NodeId;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/** Scenarios with corrupt, full, slow or restored disks. */
final class DiskScenarios {
    private DiskScenarios() {}

    private static Key key(int number) {
        return Key.of("stage", "other" + number);
    }

    /** A disk is restored from a backup. The node's later writes are not lost, and none of its dots is reused. */
    static void restoredFromABackup(ScenarioFixture fixture) throws IOException {
        CausalContext context =
                fixture.put(fixture.owner(0), "v1").w(3).mustSucceed().context();
        SimFiles backup = fixture.backup(fixture.owner(0));
        for (int i = 2; i < 6; i++) {
            context = fixture.put(fixture.owner(0), "v" + i)
                    .context(context)
                    .w(3)
                    .mustSucceed()
                    .context();
        }
        // Long enough for the peers to learn this node's log position.
        fixture.runSeconds(60);
        fixture.restore(fixture.owner(0), backup);
        fixture.eventually("all nodes are serving", Duration.ofMinutes(1), fixture.cluster()::allServing);
        fixture.eventually(
                "the records have been checked", Duration.ofMinutes(1), () -> !fixture.isUntrusted(fixture.owner(0)));
        Written written = fixture.put(fixture.owner(0), "restored").mustSucceed();
        fixture.check(
                Actor.generation(written.dot().actor()) > 0, "written under the old generation: %s", written.dot());
        fixture.converge();
        fixture.get(fixture.owner(1)).mustReturn("restored", "v5");
    }

    /** A restored disk's records are not served until they have been checked with every owner, even a dead one. */
    static void restoredDiskWaitsForDeadOwner(ScenarioFixture fixture) throws IOException {
        int restored = fixture.owner(0);
        CausalContext context = fixture.put(restored, "v1").w(3).mustSucceed().context();
        SimFiles backup = fixture.backup(restored);
        fixture.put(restored, "v2").context(context).w(3).mustSucceed();
        // Long enough for the peers to learn this node's log position.
        fixture.runSeconds(60);
        fixture.kill(fixture.owner(2));
        fixture.restore(restored, backup);
        fixture.runSeconds(60);
        fixture.check(fixture.isUntrusted(restored), "the restored node serves its records while an owner is down");
        fixture.get(restored).r(2).mustFail();
        fixture.start(fixture.owner(2));
        fixture.eventually(
                "the partition has been checked with all owners",
                Duration.ofMinutes(1),
                () -> !fixture.isUntrusted(restored));
        fixture.converge();
        fixture.get(restored).mustReturn("v2");
    }

    /** Seconds after peers learn of a restart, all nodes lose power. Then a disk from before that restart returns. */
    static void restoredAfterAMassRestart(ScenarioFixture fixture) throws IOException {
        int restored = fixture.owner(0);
        long actor = fixture.put(restored, "v1").w(3).mustSucceed().dot().actor();
        SimFiles backup = fixture.backup(restored);
        CausalContext context = fixture.put(restored, "v2").w(3).mustSucceed().context();
        fixture.kill(restored);
        fixture.start(restored);
        fixture.eventually("all nodes are serving", Duration.ofSeconds(20), fixture.cluster()::allServing);
        fixture.put(restored, "v3").context(context).w(3).mustSucceed();
        for (int machine = 0; machine < 3; machine++) {
            fixture.kill(machine);
        }
        fixture.machine(restored).insertDisk(backup);
        fixture.heal();
        // Until its records are checked, the node forwards writes of their keys to another owner.
        fixture.eventually(
                "the records have been checked", Duration.ofMinutes(1), () -> !fixture.isUntrusted(restored));
        Written written = fixture.put(restored, "restored").mustSucceed();
        fixture.check(
                Actor.nodeIndex(written.dot().actor()) == Actor.nodeIndex(actor),
                "written by another node: %s",
                written.dot());
        fixture.check(
                Actor.generation(written.dot().actor()) > 0, "written under the old generation: %s", written.dot());
        fixture.converge();
        fixture.get(fixture.owner(1)).mustReturn("restored", "v1", "v3");
    }

    /** A disk from several starts ago returns after the node was declared dead. It rejoins and detects the restore. */
    static void olderDiskAfterNodeDeclaredDead(ScenarioFixture fixture) throws IOException {
        int restored = fixture.owner(0);
        SimFiles backup = fixture.backup(restored);
        NodeId node = fixture.cluster().node(restored).id();
        for (int start = 0; start < 2; start++) {
            fixture.kill(restored);
            fixture.start(restored);
            fixture.eventually("all nodes are serving", Duration.ofMinutes(1), fixture.cluster()::allServing);
        }
        fixture.put(restored, "v1").w(3).mustSucceed();
        fixture.kill(restored);
        for (int slot = 1; slot < 3; slot++) {
            Membership peer = fixture.cluster().node(fixture.owner(slot)).node().membership();
            fixture.eventually(
                    "a peer considers the node dead",
                    Duration.ofMinutes(2),
                    () -> peer.liveness(node) == Liveness.DEAD);
        }
        fixture.machine(restored).insertDisk(backup);
        fixture.start(restored);
        fixture.eventually("all nodes are serving", Duration.ofMinutes(1), fixture.cluster()::allServing);
        Written written = fixture.put(restored, "restored").mustSucceed();
        fixture.check(
                Actor.generation(written.dot().actor()) > 0, "written under the old generation: %s", written.dot());
        fixture.converge();
        fixture.get(fixture.owner(1)).mustReturn("restored", "v1");
    }

    /** All nodes lose power during writes. */
    static void massRestart(ScenarioFixture fixture) throws IOException {
        List<Call<WriteResult>> calls = new ArrayList<>();
        for (int i = 0; i < 60; i++) {
            calls.add(fixture.put(i % 5, "v" + i).forKey(key(i)).send());
            fixture.cluster().run(Duration.ofNanos(300_000));
        }
        for (int machine = 0; machine < 5; machine++) {
            fixture.machine(machine)
                    .kill(
                            machine % 2 == 0
                                    ? Crash.syncedOnly()
                                    : Crash.arbitrary(
                                            fixture.cluster().simulation().fork("crash" + machine)));
        }
        fixture.heal();
        fixture.runSeconds(30);
        for (int i = 0; i < calls.size(); i++) {
            if (calls.get(i).result() instanceof Written) {
                fixture.get((i + 1) % 5).forKey(key(i)).r(3).mustReturn("v" + i);
            }
        }
    }

    /** One of three disks is full. Writes continue, and the full node still serves reads and deletes. */
    static void oneDiskIsFull(ScenarioFixture fixture) throws IOException {
        CausalContext context =
                fixture.put(fixture.owner(0), "before").w(3).mustSucceed().context();
        fixture.kill(fixture.owner(2));
        long usedBytes = fixture.machine(fixture.owner(2)).disk().space().totalBytes()
                - fixture.machine(fixture.owner(2)).disk().space().freeBytes();
        fixture.machine(fixture.owner(2)).disk().setCapacity(usedBytes + (64 << 10));
        fixture.start(fixture.owner(2));
        fixture.eventually("all nodes are serving", Duration.ofMinutes(1), fixture.cluster()::allServing);
        CausalContext contextWhileFull = fixture.put(fixture.owner(0), "during")
                .context(context)
                .mustSucceed()
                .context();
        fixture.get(fixture.owner(2)).r(2).mustReturn("during");
        fixture.delete(fixture.owner(1)).context(contextWhileFull).mustSucceed();
        fixture.check(fixture.machine(fixture.owner(2)).isRunning(), "a full disk stopped the node");
        fixture.converge();
        fixture.get(fixture.owner(2)).mustReturn();
    }

    /** A node whose fsyncs take 300 ms is slow, not dead. */
    static void slowDisk(ScenarioFixture fixture) throws IOException {
        fixture.machine(fixture.owner(1)).disk(new DiskSpeed(Duration.ofMillis(300), 1));
        CausalContext context = null;
        for (int i = 0; i < 10; i++) {
            context = fixture.put(fixture.owner(i % 3), "v" + i)
                    .context(context)
                    .mustSucceed()
                    .context();
        }
        fixture.runSeconds(20);
        fixture.get(fixture.owner(1)).mustReturn("v9");
        fixture.check(fixture.machine(fixture.owner(1)).isRunning(), "the slow node stopped");
        fixture.converge();
    }

    /** An fsync fails. The node stops, and no unsynced write is acknowledged as durable. */
    static void failedFsync(ScenarioFixture fixture) throws IOException {
        fixture.put(fixture.owner(0), "before").w(3).mustSucceed();
        ScriptedFaults faults = new ScriptedFaults();
        faults.failForceAfter(0);
        fixture.machine(fixture.owner(1)).disk().inject(faults);
        Written written = fixture.put(fixture.owner(0), "during").mustSucceed();
        fixture.check(written.achievedQuorum().durable() >= 2, "acknowledged with %s", written.achievedQuorum());
        fixture.eventually(
                "the node stops",
                Duration.ofSeconds(30),
                () -> !fixture.machine(fixture.owner(1)).isRunning());
        fixture.converge();
        fixture.get(fixture.owner(1)).mustReturn("before", "during");
    }

    /** A bit flips in a live record. It does not read as not-found, and the other owners supply the record. */
    static void flippedBit(ScenarioFixture fixture) throws IOException {
        fixture.put(fixture.owner(0), "value-to-be-damaged").w(3).mustSucceed();
        corruptLog(fixture, fixture.owner(0), "value-to-be-damaged");
        Storage storage = java.util.Objects.requireNonNull(
                        fixture.cluster().node(fixture.owner(0)).records(0))
                .storage();
        fixture.check(
                storage.read(KeySpace.LIVE, fixture.key()) instanceof Storage.Unreadable,
                "the damaged record reads as %s",
                storage.read(KeySpace.LIVE, fixture.key()));
        fixture.kill(fixture.owner(2));
        // One of the two remaining owners has an unreadable copy, which counts neither towards R nor as not-found.
        fixture.get(fixture.owner(0)).r(2).mustFail();
        fixture.get(fixture.owner(0)).r(1).mustReturn("value-to-be-damaged");
        fixture.heal();
        fixture.runSeconds(5);
        fixture.get(fixture.owner(0)).r(2).mustReturn("value-to-be-damaged");
    }

    /** The coordinator's copy is unreadable. The write first merges another owner's copy, so no sibling is lost. */
    static void writeOnUnreadableCopy(ScenarioFixture fixture) throws IOException {
        fixture.put(fixture.owner(0), "sibling-to-be-damaged").w(3).mustSucceed();
        corruptLog(fixture, fixture.owner(0), "sibling-to-be-damaged");
        fixture.put(fixture.owner(0), "blind").mustSucceed();
        fixture.converge();
        fixture.get(fixture.owner(0)).mustReturn("blind", "sibling-to-be-damaged");
    }

    /** Bits flip in a sealed segment while the node is down. Later records are not mistaken for a torn tail. */
    static void damageInASealedSegment(ScenarioFixture fixture) throws IOException {
        // Fill two or three segments without an index flush, so that recovery has to replay them.
        for (int i = 0; i < 9; i++) {
            fixture.put(fixture.owner(0), "v" + i + "-" + "x".repeat(1_000))
                    .forKey(key(i))
                    .w(3)
                    .mustSucceed();
        }
        fixture.put(fixture.owner(0), "the last one").w(3).mustSucceed();
        fixture.kill(fixture.owner(0));
        corruptLog(fixture, fixture.owner(0), "v0-xxx");
        fixture.start(fixture.owner(0));
        fixture.eventually("all nodes are serving", Duration.ofMinutes(1), fixture.cluster()::allServing);
        Storage storage = java.util.Objects.requireNonNull(
                        fixture.cluster().node(fixture.owner(0)).records(0))
                .storage();
        for (int i = 1; i < 9; i++) {
            Storage.ReadOutcome outcome = storage.read(KeySpace.LIVE, key(i));
            fixture.check(
                    outcome instanceof Storage.Found, "v%d, intact and after the damage, reads as %s", i, outcome);
        }
        fixture.check(
                fixture.values(fixture.owner(0)).contains("the last one"),
                "the records after the damage are lost: %s",
                fixture.values(fixture.owner(0)));
        fixture.converge();
    }

    private static void corruptLog(ScenarioFixture fixture, int machine, String text) throws IOException {
        fixture.machine(machine).disk().flipBitsInLog(text);
    }
}
