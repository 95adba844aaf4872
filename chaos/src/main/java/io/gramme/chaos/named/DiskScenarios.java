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
import io.gramme.node.store.storage.Space;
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
    static void restoredFromABackup(ScenarioFixture stage) throws IOException {
        CausalContext context = stage.put(stage.owner(0), "v1").w(3).must().context();
        SimFiles backup = stage.backup(stage.owner(0));
        for (int i = 2; i < 6; i++) {
            context = stage.put(stage.owner(0), "v" + i)
                    .context(context)
                    .w(3)
                    .must()
                    .context();
        }
        // Long enough for the peers to learn this node's log position.
        stage.run(60);
        stage.restore(stage.owner(0), backup);
        stage.eventually("all nodes are serving", Duration.ofMinutes(1), stage.cluster()::allServe);
        stage.eventually(
                "the records have been checked", Duration.ofMinutes(1), () -> !stage.holdsBack(stage.owner(0)));
        Written written = stage.put(stage.owner(0), "restored").must();
        stage.check(Actor.generation(written.dot().actor()) > 0, "written under the old generation: %s", written.dot());
        stage.converge();
        stage.get(stage.owner(1)).mustReturn("restored", "v5");
    }

    /** A restored disk's records are not served until they have been checked with every owner, even a dead one. */
    static void aRestoredDiskWaitsForTheDead(ScenarioFixture stage) throws IOException {
        int restored = stage.owner(0);
        CausalContext context = stage.put(restored, "v1").w(3).must().context();
        SimFiles backup = stage.backup(restored);
        stage.put(restored, "v2").context(context).w(3).must();
        // Long enough for the peers to learn this node's log position.
        stage.run(60);
        stage.kill(stage.owner(2));
        stage.restore(restored, backup);
        stage.run(60);
        stage.check(stage.holdsBack(restored), "the restored node serves its records while an owner is down");
        stage.get(restored).r(2).mustFail();
        stage.start(stage.owner(2));
        stage.eventually(
                "the partition has been checked with all owners",
                Duration.ofMinutes(1),
                () -> !stage.holdsBack(restored));
        stage.converge();
        stage.get(restored).mustReturn("v2");
    }

    /** Seconds after peers learn of a restart, all nodes lose power. Then a disk from before that restart returns. */
    static void restoredAfterAMassRestart(ScenarioFixture stage) throws IOException {
        int restored = stage.owner(0);
        long actor = stage.put(restored, "v1").w(3).must().dot().actor();
        SimFiles backup = stage.backup(restored);
        CausalContext context = stage.put(restored, "v2").w(3).must().context();
        stage.kill(restored);
        stage.start(restored);
        stage.eventually("all nodes are serving", Duration.ofSeconds(20), stage.cluster()::allServe);
        stage.put(restored, "v3").context(context).w(3).must();
        for (int machine = 0; machine < 3; machine++) {
            stage.kill(machine);
        }
        stage.machine(restored).insert(backup);
        stage.heal();
        // Until its records are checked, the node forwards writes of their keys to another owner.
        stage.eventually("the records have been checked", Duration.ofMinutes(1), () -> !stage.holdsBack(restored));
        Written written = stage.put(restored, "restored").must();
        stage.check(
                Actor.nodeIndex(written.dot().actor()) == Actor.nodeIndex(actor),
                "written by another node: %s",
                written.dot());
        stage.check(Actor.generation(written.dot().actor()) > 0, "written under the old generation: %s", written.dot());
        stage.converge();
        stage.get(stage.owner(1)).mustReturn("restored", "v1", "v3");
    }

    /** A disk from several starts ago returns after the node was declared dead. It rejoins and detects the restore. */
    static void anOlderDiskAfterADeath(ScenarioFixture stage) throws IOException {
        int restored = stage.owner(0);
        SimFiles backup = stage.backup(restored);
        NodeId node = stage.cluster().node(restored).id();
        for (int start = 0; start < 2; start++) {
            stage.kill(restored);
            stage.start(restored);
            stage.eventually("all nodes are serving", Duration.ofMinutes(1), stage.cluster()::allServe);
        }
        stage.put(restored, "v1").w(3).must();
        stage.kill(restored);
        for (int slot = 1; slot < 3; slot++) {
            Membership peer = stage.cluster().node(stage.owner(slot)).node().membership();
            stage.eventually(
                    "a peer considers the node dead",
                    Duration.ofMinutes(2),
                    () -> peer.liveness(node) == Liveness.DEAD);
        }
        stage.machine(restored).insert(backup);
        stage.start(restored);
        stage.eventually("all nodes are serving", Duration.ofMinutes(1), stage.cluster()::allServe);
        Written written = stage.put(restored, "restored").must();
        stage.check(Actor.generation(written.dot().actor()) > 0, "written under the old generation: %s", written.dot());
        stage.converge();
        stage.get(stage.owner(1)).mustReturn("restored", "v1");
    }

    /** All nodes lose power during writes. */
    static void massRestart(ScenarioFixture stage) throws IOException {
        List<Call<WriteResult>> calls = new ArrayList<>();
        for (int i = 0; i < 60; i++) {
            calls.add(stage.put(i % 5, "v" + i).to(key(i)).send());
            stage.cluster().run(Duration.ofNanos(300_000));
        }
        for (int machine = 0; machine < 5; machine++) {
            stage.machine(machine)
                    .kill(
                            machine % 2 == 0
                                    ? Crash.syncedOnly()
                                    : Crash.arbitrary(
                                            stage.cluster().simulation().fork("crash" + machine)));
        }
        stage.heal();
        stage.run(30);
        for (int i = 0; i < calls.size(); i++) {
            if (calls.get(i).result() instanceof Written) {
                stage.get((i + 1) % 5).of(key(i)).r(3).mustReturn("v" + i);
            }
        }
    }

    /** One of three disks is full. Writes continue, and the full node still serves reads and deletes. */
    static void oneDiskIsFull(ScenarioFixture stage) throws IOException {
        CausalContext context = stage.put(stage.owner(0), "before").w(3).must().context();
        stage.kill(stage.owner(2));
        long used = stage.machine(stage.owner(2)).disk().space().totalBytes()
                - stage.machine(stage.owner(2)).disk().space().freeBytes();
        stage.machine(stage.owner(2)).disk().capacity(used + (64 << 10));
        stage.start(stage.owner(2));
        stage.eventually("all nodes are serving", Duration.ofMinutes(1), stage.cluster()::allServe);
        CausalContext during =
                stage.put(stage.owner(0), "during").context(context).must().context();
        stage.get(stage.owner(2)).r(2).mustReturn("during");
        stage.delete(stage.owner(1)).context(during).must();
        stage.check(stage.machine(stage.owner(2)).isRunning(), "a full disk stopped the node");
        stage.converge();
        stage.get(stage.owner(2)).mustReturn();
    }

    /** A node whose fsyncs take 300 ms is slow, not dead. */
    static void aSlowDisk(ScenarioFixture stage) throws IOException {
        stage.machine(stage.owner(1)).disk(new DiskSpeed(Duration.ofMillis(300), 1));
        CausalContext context = null;
        for (int i = 0; i < 10; i++) {
            context = stage.put(stage.owner(i % 3), "v" + i)
                    .context(context)
                    .must()
                    .context();
        }
        stage.run(20);
        stage.get(stage.owner(1)).mustReturn("v9");
        stage.check(stage.machine(stage.owner(1)).isRunning(), "the slow node stopped");
        stage.converge();
    }

    /** An fsync fails. The node stops, and no unsynced write is acknowledged as durable. */
    static void aFailedFsync(ScenarioFixture stage) throws IOException {
        stage.put(stage.owner(0), "before").w(3).must();
        ScriptedFaults faults = new ScriptedFaults();
        faults.failForceAfter(0);
        stage.machine(stage.owner(1)).disk().inject(faults);
        Written during = stage.put(stage.owner(0), "during").must();
        stage.check(during.achieved().durable() >= 2, "acknowledged with %s", during.achieved());
        stage.eventually(
                "the node stops",
                Duration.ofSeconds(30),
                () -> !stage.machine(stage.owner(1)).isRunning());
        stage.converge();
        stage.get(stage.owner(1)).mustReturn("before", "during");
    }

    /** A bit flips in a live record. It does not read as not-found, and the other owners supply the record. */
    static void aFlippedBit(ScenarioFixture stage) throws IOException {
        stage.put(stage.owner(0), "value-to-be-damaged").w(3).must();
        damage(stage, stage.owner(0), "value-to-be-damaged");
        Storage storage = java.util.Objects.requireNonNull(
                        stage.cluster().node(stage.owner(0)).records(0))
                .storage();
        stage.check(
                storage.read(Space.LIVE, stage.key()) instanceof Storage.Unreadable,
                "the damaged record reads as %s",
                storage.read(Space.LIVE, stage.key()));
        stage.kill(stage.owner(2));
        // One of the two remaining owners has an unreadable copy, which counts neither towards R nor as not-found.
        stage.get(stage.owner(0)).r(2).mustFail();
        stage.get(stage.owner(0)).r(1).mustReturn("value-to-be-damaged");
        stage.heal();
        stage.run(5);
        stage.get(stage.owner(0)).r(2).mustReturn("value-to-be-damaged");
    }

    /** The coordinator's copy is unreadable. The write first merges another owner's copy, so no sibling is lost. */
    static void aWriteOnAnUnreadableCopy(ScenarioFixture stage) throws IOException {
        stage.put(stage.owner(0), "sibling-to-be-damaged").w(3).must();
        damage(stage, stage.owner(0), "sibling-to-be-damaged");
        stage.put(stage.owner(0), "blind").must();
        stage.converge();
        stage.get(stage.owner(0)).mustReturn("blind", "sibling-to-be-damaged");
    }

    /** Bits flip in a sealed segment while the node is down. Later records are not mistaken for a torn tail. */
    static void damageInASealedSegment(ScenarioFixture stage) throws IOException {
        // Fill two or three segments without an index flush, so that recovery has to replay them.
        for (int i = 0; i < 9; i++) {
            stage.put(stage.owner(0), "v" + i + "-" + "x".repeat(1_000))
                    .to(key(i))
                    .w(3)
                    .must();
        }
        stage.put(stage.owner(0), "the last one").w(3).must();
        stage.kill(stage.owner(0));
        flip(stage.machine(stage.owner(0)).disk(), "v0-xxx");
        stage.start(stage.owner(0));
        stage.eventually("all nodes are serving", Duration.ofMinutes(1), stage.cluster()::allServe);
        Storage storage = java.util.Objects.requireNonNull(
                        stage.cluster().node(stage.owner(0)).records(0))
                .storage();
        for (int i = 1; i < 9; i++) {
            Storage.ReadOutcome outcome = storage.read(Space.LIVE, key(i));
            stage.check(outcome instanceof Storage.Found, "v%d, intact and after the damage, reads as %s", i, outcome);
        }
        stage.check(
                stage.values(stage.owner(0)).contains("the last one"),
                "the records after the damage are lost: %s",
                stage.values(stage.owner(0)));
        stage.converge();
    }

    private static void damage(ScenarioFixture stage, int machine, String text) throws IOException {
        flip(stage.machine(machine).disk(), text);
    }

    /** Flips one bit in every occurrence of a string in the log. */
    private static void flip(SimFiles disk, String text) throws IOException {
        byte[] pattern = text.getBytes(java.nio.charset.StandardCharsets.UTF_8);
        for (String name : disk.list("log")) {
            String path = "log/" + name;
            java.nio.ByteBuffer bytes = java.nio.ByteBuffer.allocate((int) disk.size(path));
            try (io.gramme.node.base.runtime.Files.ReadFile file = disk.open(path)) {
                file.read(0, bytes);
            }
            byte[] content = bytes.array();
            for (int at = 0; at + pattern.length <= content.length; at++) {
                if (java.util.Arrays.equals(content, at, at + pattern.length, pattern, 0, pattern.length)) {
                    disk.flipBit(path, at, 0);
                }
            }
        }
    }
}
