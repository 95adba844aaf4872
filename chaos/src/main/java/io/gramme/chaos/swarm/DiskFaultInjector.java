package io.gramme.chaos.swarm;

import io.gramme.chaos.cluster.Cluster;
import io.gramme.chaos.cluster.RunningNode;
import io.gramme.chaos.documents.DocumentClients;
import io.gramme.chaos.documents.DocumentWorkload;
import io.gramme.chaos.oracle.ReplicaInspector;
import io.gramme.chaos.reach.CoverageCollector;
import io.gramme.chaos.reach.CoverageDimension;
import io.gramme.chaos.reach.CoverageEvent;
import io.gramme.chaos.sim.SimNode;
import io.gramme.chaos.strong.StrongWorkload;
import io.gramme.node.base.runtime.Files.ReadFile;
import io.gramme.node.base.runtime.Randomness;
import io.gramme.node.base.runtime.sim.Crash;
import io.gramme.node.base.runtime.sim.SimFiles;
import io.gramme.node.cluster.membership.DiskIdentity;
import io.gramme.node.store.causality.DocumentEntry;
import io.gramme.node.store.causality.KeyRecord;
import io.gramme.node.store.causality.Sibling;
import io.gramme.node.store.storage.engine.Restore;
import io.gramme.node.store.storage.log.SegmentFile;
import io.gramme.node.store.storage.sim.LogFiles;
import io.gramme.ring.Key;
import io.gramme.ring.Member;
import io.gramme.ring.NodeId;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Injects disk loss, restores, clones and bit rot. A run targets one machine, because two could lose acknowledged
 * writes.
 */
final class DiskFaultInjector {
    private static final String PROMISES_FILE = "meta/promises";

    private final Cluster cluster;
    private final FaultInjector faults;
    private final boolean hasStrongKeys;
    private final CoverageCollector coverage;
    private final BitSet clones = new BitSet();
    private final BitSet damaged = new BitSet();
    private final Map<NodeId, String> machineByNode = new TreeMap<>();
    private @Nullable SimFiles backup;
    private boolean isBackupDamaged;

    /** The identity on the backup, or {@code null} if its node was not running. */
    private @Nullable DiskIdentity backupIdentity;

    DiskFaultInjector(Cluster cluster, FaultInjector faults, boolean hasStrongKeys, CoverageCollector coverage) {
        this.hasStrongKeys = hasStrongKeys;
        this.coverage = coverage;
        this.cluster = cluster;
        this.faults = faults;
    }

    void takeBackup(int machine) {
        backup = cluster.machine(machine).disk().crashImage(Crash.syncedOnly());
        isBackupDamaged = damaged.get(machine);
        backupIdentity = cluster.machine(machine).isRunning()
                ? cluster.node(machine).node().identity().current()
                : null;
    }

    /**
     * Restores the last backup. Strong keys do not survive an undetected restore, so with them the disk is
     * marked as {@code gramme snapshot restore} does, unless every peer can notice.
     */
    void restore(int machine) {
        SimFiles image = backup;
        if (image != null) {
            cluster.machine(machine).kill(Crash.syncedOnly());
            SimFiles restored = image.crashImage(Crash.syncedOnly());
            if (hasStrongKeys && allPeersDetectRestore(machine)) {
                coverage.count(CoverageEvent.RESTORE_UNMARKED);
            } else if (hasStrongKeys) {
                coverage.count(CoverageEvent.RESTORE_MARKED);
                markAsRestored(restored);
            }
            cluster.machine(machine).insertDisk(restored);
            coverage.report(CoverageDimension.RESTORED_DISK);
            damaged.set(machine, isBackupDamaged);
            faults.start(machine);
        }
    }

    /** The start on the backup will raise its boot counter by one, so the peers must have recorded a higher one. */
    private boolean allPeersDetectRestore(int machine) {
        DiskIdentity identity = backupIdentity;
        return identity != null
                && IntStream.range(0, cluster.machines().size())
                        .filter(peer -> peer != machine && cluster.machine(peer).startCount() > 0)
                        .allMatch(peer -> cluster.machine(peer).isRunning()
                                && cluster.node(peer).node().membership().member(identity.node()).stream()
                                        .anyMatch(
                                                member -> member.process().bootCounter() > identity.bootCounter() + 1));
    }

    /** Also frees space for the mark, because the image may be of a full disk. */
    static void markAsRestored(SimFiles disk) {
        disk.setCapacity(Long.MAX_VALUE);
        try {
            Restore.markRestored(disk);
        } catch (IOException e) {
            throw new IllegalStateException("cannot write to a simulated disk", e);
        }
    }

    /** Replaces the disk with an empty one and restarts the machine. */
    void loseDisk(int machine) {
        cluster.machine(machine).kill(Crash.syncedOnly());
        empty(machine);
        backup = null;
        coverage.report(CoverageDimension.LOST_DISK);
        faults.start(machine);
    }

    /** Gives a stopped machine an empty disk. */
    void empty(int machine) {
        cluster.machine(machine).insertDisk(SimFiles.empty());
        damaged.clear(machine);
        clones.clear(machine);
    }

    /** Starts the last spare machine on a copy of a machine's disk, unless the spare was used for anything else. */
    void startClone(int machine) {
        int spareIndex = cluster.machines().size() - 1;
        SimNode<RunningNode> spare = cluster.machine(spareIndex);
        boolean available = !spare.isRunning() && (spare.startCount() == 0 || clones.get(spareIndex));
        if (spareIndex != machine
                && available
                && !faults.isSwitchedOff(spareIndex)
                && cluster.machine(machine).isRunning()) {
            spare.insertDisk(cluster.machine(machine).disk().crashImage(Crash.syncedOnly()));
            clones.set(spareIndex);
            coverage.report(CoverageDimension.CLONED_DISK);
            faults.start(spareIndex);
        }
    }

    /** A clone lacks the votes that its original has made since, so with strong keys it is marked like a restore. */
    void beforeStart(int machine) {
        if (hasStrongKeys && clones.get(machine)) {
            SimFiles marked = cluster.machine(machine).disk().crashImage(Crash.everything());
            markAsRestored(marked);
            cluster.machine(machine).insertDisk(marked);
        }
    }

    /** Powers off all clones, as an operator would on noticing the mistake. */
    void stopClones() {
        clones.stream().forEach(machine -> cluster.machine(machine).kill(Crash.syncedOnly()));
    }

    /** Whether a machine holds a copy of another one's disk. */
    boolean isClone(int machine) {
        return clones.get(machine);
    }

    /** Records the node that runs on a machine's own disk. */
    void recordNode(int machine, NodeId node) {
        if (!clones.get(machine)) {
            machineByNode.put(node, cluster.machine(machine).name());
        }
    }

    /**
     * Returns the machine that has or had a member's disk. The name is reliable only for initial members: a node that
     * joined while a clone ran may have been given the name of the clone's machine.
     */
    String machineOf(Member member) {
        return machineByNode.getOrDefault(member.id(), member.name().split("~", 2)[0]);
    }

    /** Whether a machine's disk has bit rot. */
    boolean isDamaged(int machine) {
        return damaged.get(machine);
    }

    /** Flips one bit in a live value, or anywhere in the synced log, index or promises. */
    void flipBit(int machine, Randomness random) {
        if (random.nextInt(3) > 0 && corruptLiveValue(machine, random)) {
            return;
        }
        SimFiles disk = cluster.machine(machine).disk();
        SimFiles synced = disk.crashImage(Crash.syncedOnly());
        try {
            List<String> files = corruptibleFiles(synced);
            if (files.isEmpty()) {
                return;
            }
            String path = files.get(random.nextInt(files.size()));
            int offset = randomNonZeroOffset(synced, path, random);
            // The file may have been replaced by one that is not synced yet.
            if (offset >= 0 && disk.exists(path) && offset < disk.syncedSize(path)) {
                disk.flipBit(path, offset, random.nextInt(8));
                damaged.set(machine);
            }
        } catch (IOException e) {
            throw new IllegalStateException("cannot inspect a simulated disk", e);
        }
    }

    /** Restarts a machine, so that its later writes go to new segments, and returns the number of the first. */
    int startSegment(int machine) {
        cluster.machine(machine).kill(Crash.everything());
        int next = LogFiles.all(cluster.machine(machine).disk()).stream().reduce(0, Math::max) + 1;
        faults.start(machine);
        return next;
    }

    /** Empties the segments from {@code first} on, deletes the index, and restarts the machine. */
    void truncateSegmentsAndRebuild(int machine, int first) {
        // The loss of the last segment would look like a torn tail.
        int last = startSegment(machine);
        cluster.run(Duration.ofSeconds(1));
        cluster.machine(machine).kill(Crash.everything());
        SimFiles disk = cluster.machine(machine).disk().crashImage(Crash.everything());
        try {
            for (int segment : LogFiles.all(disk)) {
                if (segment >= first && segment < last) {
                    disk.truncate(SegmentFile.path(segment), 0);
                }
            }
        } catch (IOException e) {
            throw new IllegalStateException("cannot write to a simulated disk", e);
        }
        cluster.machine(machine).insertDisk(disk.crashImage(Crash.everything()));
        deleteIndex(machine);
        damaged.set(machine);
        faults.start(machine);
    }

    /** Deletes the index of a stopped machine, which must then rebuild it and fill in the names again. */
    void deleteIndex(int machine) {
        SimFiles disk = cluster.machine(machine).disk().crashImage(Crash.everything());
        try {
            for (String path : corruptibleFiles(disk)) {
                if (path.startsWith("index/")) {
                    disk.delete(path);
                }
            }
        } catch (IOException e) {
            throw new IllegalStateException("cannot write to a simulated disk", e);
        }
        cluster.machine(machine).insertDisk(disk.crashImage(Crash.everything()));
    }

    /** Flips one bit in a live value of a running node. Returns {@code false} if none was found. */
    boolean corruptLiveValue(int machine, Randomness random) {
        byte[] value = pickLiveValue(machine, random);
        try {
            if (value != null) {
                SimFiles synced = cluster.machine(machine).disk().crashImage(Crash.syncedOnly());
                damageValue(machine, synced, value);
                damagePackedSegment(machine, synced, random.fork("packed"));
            }
        } catch (IOException e) {
            throw new IllegalStateException("cannot inspect a simulated disk", e);
        }
        return value != null;
    }

    /** Picks a live value of a running node, so that a read or a scrub will encounter the damage. */
    private byte @Nullable [] pickLiveValue(int machine, Randomness random) {
        byte[] value = null;
        for (int attempt = 0; attempt < 6 && value == null; attempt++) {
            value = tryPickLiveValue(machine, random);
        }
        return value;
    }

    private byte @Nullable [] tryPickLiveValue(int machine, Randomness random) {
        Key key = Key.of(random.nextInt(2) == 0 ? "kv" : Cluster.LWW_BUCKET, "k" + random.nextInt(4));
        if (hasStrongKeys && random.nextInt(2) == 0) {
            key = StrongWorkload.key(random.nextInt(4));
        } else if (cluster.running().stream().anyMatch(DocumentClients::hasDocumentBucket) && random.nextInt(2) == 0) {
            key = DocumentWorkload.anyObject(random);
        }
        KeyRecord record =
                cluster.machine(machine).isRunning() ? ReplicaInspector.liveRecord(cluster.node(machine), key) : null;
        if (record == null || record.siblings().isEmpty()) {
            return null;
        }
        List<Sibling> siblings = record.siblings();
        if (record.isDocument()) {
            // An element's text is unique to its document.
            List<String> elements = siblings.stream()
                    .map(sibling -> sibling.entry() instanceof DocumentEntry.Element element ? element.json() : "")
                    .filter(json -> json.startsWith("\"e"))
                    .toList();
            return elements.isEmpty()
                    ? null
                    : elements.get(random.nextInt(elements.size())).getBytes(StandardCharsets.UTF_8);
        }
        byte[] value =
                siblings.get(random.nextInt(siblings.size())).content().value().toByteArray();
        // The bytes of a counter occur all over the log.
        return value.length == 0 || Character.isDigit(value[0]) ? null : value;
    }

    private void damageValue(int machine, SimFiles synced, byte[] value) throws IOException {
        SimFiles disk = cluster.machine(machine).disk();
        for (int segment : LogFiles.all(synced)) {
            String path = SegmentFile.path(segment);
            byte[] content = readFile(synced, path);
            for (int offset = 0; offset + value.length <= content.length; offset++) {
                if (Arrays.equals(content, offset, offset + value.length, value, 0, value.length)
                        && disk.exists(path)
                        && offset < disk.syncedSize(path)) {
                    disk.flipBit(path, offset, 0);
                    damaged.set(machine);
                }
            }
        }
    }

    /** A value cannot be located in a packed segment, so any of its bytes is damaged instead. */
    private void damagePackedSegment(int machine, SimFiles synced, Randomness random) throws IOException {
        SimFiles disk = cluster.machine(machine).disk();
        List<Integer> packed = LogFiles.packed(synced).stream()
                .filter(LogFiles.packed(disk)::contains)
                .toList();
        if (!packed.isEmpty() && random.nextInt(2) == 0) {
            String path = SegmentFile.path(packed.get(random.nextInt(packed.size())));
            disk.flipBit(path, random.nextInt((int) disk.syncedSize(path)), random.nextInt(8));
            damaged.set(machine);
        }
    }

    private static byte[] readFile(SimFiles disk, String path) throws IOException {
        ByteBuffer bytes = ByteBuffer.allocate((int) disk.size(path));
        try (ReadFile file = disk.open(path)) {
            file.read(0, bytes);
        }
        return Arrays.copyOf(bytes.array(), bytes.position());
    }

    private static List<String> corruptibleFiles(SimFiles disk) throws IOException {
        List<String> files = new ArrayList<>();
        for (String name : disk.list("log")) {
            files.add("log/" + name);
        }
        for (String group : disk.list("index")) {
            for (String name : disk.list("index/" + group)) {
                files.add("index/" + group + "/" + name);
            }
        }
        if (disk.exists(PROMISES_FILE)) {
            files.add(PROMISES_FILE);
        }
        return files;
    }

    /** Returns the offset of the first non-zero byte from a random position, or -1 if there is none. */
    private static int randomNonZeroOffset(SimFiles disk, String path, Randomness random) throws IOException {
        byte[] bytes = readFile(disk, path);
        int length = bytes.length;
        int from = length == 0 ? 0 : random.nextInt(length);
        for (int i = 0; i < length; i++) {
            int offset = (from + i) % length;
            if (bytes[offset] != 0) {
                return offset;
            }
        }
        return -1;
    }
}
