package io.gramme.chaos.swarm;

import io.gramme.chaos.cluster.Cluster;
import io.gramme.chaos.cluster.RunningNode;
import io.gramme.chaos.documents.DocumentClients;
import io.gramme.chaos.documents.DocumentWorkload;
import io.gramme.chaos.oracle.Replicas;
import io.gramme.chaos.reach.Aspect;
import io.gramme.chaos.reach.CoverageCollector;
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
import io.gramme.ring.Key;
import io.gramme.ring.Member;
import io.gramme.ring.NodeId;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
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
    private static final String PROMISES = "meta/promises";

    private final Cluster cluster;
    private final Faults machines;
    private final boolean strongKeys;
    private final CoverageCollector watch;
    private final BitSet clones = new BitSet();
    private final BitSet damaged = new BitSet();
    private final Map<NodeId, String> homes = new TreeMap<>();
    private @Nullable SimFiles backup;

    /** The identity on the backup, or {@code null} if its node was not running. */
    private @Nullable DiskIdentity backupIdentity;

    DiskFaultInjector(Cluster cluster, Faults machines, boolean strongKeys, CoverageCollector watch) {
        this.strongKeys = strongKeys;
        this.watch = watch;
        this.cluster = cluster;
        this.machines = machines;
    }

    void backup(int machine) {
        backup = cluster.machine(machine).disk().image(Crash.syncedOnly());
        backupIdentity = cluster.machine(machine).isRunning()
                ? cluster.node(machine).node().identity().current()
                : null;
    }

    /**
     * Restores the last backup. Strong keys do not survive an undetected restore, so with them the disk is
     * marked as {@code gramme snapshot restore} does, unless every peer can notice.
     */
    void restore(int machine) {
        SimFiles old = backup;
        if (old != null) {
            cluster.machine(machine).kill(Crash.syncedOnly());
            SimFiles restored = old.image(Crash.syncedOnly());
            if (strongKeys && allPeersKnowALaterStart(machine)) {
                watch.count(CoverageEvent.RESTORE_UNMARKED);
            } else if (strongKeys) {
                watch.count(CoverageEvent.RESTORE_MARKED);
                markAsRestored(restored);
            }
            cluster.machine(machine).insert(restored);
            watch.report(Aspect.RESTORED_DISK);
            damaged.clear(machine);
            machines.start(machine);
        }
    }

    /** The start on the backup will raise its boot counter by one, so the peers must know a higher one. */
    private boolean allPeersKnowALaterStart(int machine) {
        DiskIdentity old = backupIdentity;
        return old != null
                && IntStream.range(0, cluster.machines().size())
                        .filter(peer -> peer != machine && cluster.machine(peer).starts() > 0)
                        .allMatch(peer -> cluster.machine(peer).isRunning()
                                && cluster.node(peer).node().membership().member(old.node()).stream()
                                        .anyMatch(seen -> seen.process().bootCounter() > old.bootCounter() + 1));
    }

    /** Also makes room for the mark, because the image may be of a full disk. */
    static void markAsRestored(SimFiles disk) {
        disk.capacity(Long.MAX_VALUE);
        try {
            Restore.mark(disk);
        } catch (IOException impossible) {
            throw new IllegalStateException("cannot write to a simulated disk", impossible);
        }
    }

    /** Replaces the disk with an empty one and restarts the machine. */
    void lose(int machine) {
        cluster.machine(machine).kill(Crash.syncedOnly());
        empty(machine);
        backup = null;
        watch.report(Aspect.LOST_DISK);
        machines.start(machine);
    }

    /** Gives a stopped machine an empty disk. */
    void empty(int machine) {
        cluster.machine(machine).insert(SimFiles.empty());
        damaged.clear(machine);
        clones.clear(machine);
    }

    /** Starts the last spare machine on a copy of a machine's disk, unless the spare was used for anything else. */
    void copy(int machine) {
        int last = cluster.machines().size() - 1;
        SimNode<RunningNode> spare = cluster.machine(last);
        boolean free = !spare.isRunning() && (spare.starts() == 0 || clones.get(last));
        if (last != machine
                && free
                && !machines.isSwitchedOff(last)
                && cluster.machine(machine).isRunning()) {
            spare.insert(cluster.machine(machine).disk().image(Crash.syncedOnly()));
            clones.set(last);
            watch.report(Aspect.CLONED_DISK);
            machines.start(last);
        }
    }

    /** A clone lacks the votes that its original has made since, so with strong keys it is marked like a restore. */
    void beforeStart(int machine) {
        if (strongKeys && clones.get(machine)) {
            SimFiles marked = cluster.machine(machine).disk().image(Crash.everything());
            markAsRestored(marked);
            cluster.machine(machine).insert(marked);
        }
    }

    /** Powers off all clones, as an operator would on noticing the mistake. */
    void endCopies() {
        clones.stream().forEach(number -> cluster.machine(number).kill(Crash.syncedOnly()));
    }

    /** Whether a machine holds a copy of another one's disk. */
    boolean isCopy(int machine) {
        return clones.get(machine);
    }

    /** Records the node that runs on a machine's own disk. */
    void runs(int machine, NodeId node) {
        if (!clones.get(machine)) {
            homes.put(node, cluster.machine(machine).name());
        }
    }

    /**
     * Returns the machine that has or had a member's disk. The name is reliable only for initial members: a node that
     * joined while a clone ran may have been given the name of the clone's machine.
     */
    String home(Member member) {
        return homes.getOrDefault(member.id(), member.name().split("~", 2)[0]);
    }

    /** Whether a machine's disk has bit rot. */
    boolean isDamaged(int machine) {
        return damaged.get(machine);
    }

    /** Flips one bit in a live value, or anywhere in the synced log, index or promises. */
    void flip(int machine, Randomness random) {
        if (random.nextInt(3) > 0 && flipLive(machine, random)) {
            return;
        }
        SimFiles disk = cluster.machine(machine).disk();
        SimFiles synced = disk.image(Crash.syncedOnly());
        try {
            List<String> files = files(synced);
            if (files.isEmpty()) {
                return;
            }
            String path = files.get(random.nextInt(files.size()));
            int offset = written(synced, path, random);
            // The file may have been replaced by one that is not synced yet.
            if (offset >= 0 && disk.exists(path) && offset < disk.syncedSize(path)) {
                disk.flipBit(path, offset, random.nextInt(8));
                damaged.set(machine);
            }
        } catch (IOException impossible) {
            throw new IllegalStateException("cannot inspect a simulated disk", impossible);
        }
    }

    /** Flips one bit in a live value of a running node. Returns {@code false} if none was found. */
    boolean flipLive(int machine, Randomness random) {
        byte[] value = liveValue(machine, random);
        try {
            if (value != null) {
                damageValue(machine, cluster.machine(machine).disk().image(Crash.syncedOnly()), value);
            }
        } catch (IOException impossible) {
            throw new IllegalStateException("cannot inspect a simulated disk", impossible);
        }
        return value != null;
    }

    /** Picks a live value of a running node, so that a read or a scrub will encounter the damage. */
    private byte @Nullable [] liveValue(int machine, Randomness random) {
        byte[] value = null;
        for (int attempt = 0; attempt < 6 && value == null; attempt++) {
            value = someValue(machine, random);
        }
        return value;
    }

    private byte @Nullable [] someValue(int machine, Randomness random) {
        Key key = Key.of(random.nextInt(2) == 0 ? "kv" : Cluster.LWW_BUCKET, "k" + random.nextInt(4));
        if (strongKeys && random.nextInt(2) == 0) {
            key = StrongWorkload.key(random.nextInt(4));
        } else if (cluster.running().stream().anyMatch(DocumentClients::knowsBucket) && random.nextInt(2) == 0) {
            key = DocumentWorkload.anyObject(random);
        }
        KeyRecord record =
                cluster.machine(machine).isRunning() ? Replicas.liveRecord(cluster.node(machine), key) : null;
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
        for (String name : synced.list("log")) {
            byte[] content = content(synced, "log/" + name);
            for (int at = 0; at + value.length <= content.length; at++) {
                if (Arrays.equals(content, at, at + value.length, value, 0, value.length)
                        && disk.exists("log/" + name)) {
                    disk.flipBit("log/" + name, at, 0);
                    damaged.set(machine);
                }
            }
        }
    }

    private static byte[] content(SimFiles disk, String path) throws IOException {
        ByteBuffer bytes = ByteBuffer.allocate((int) disk.size(path));
        try (ReadFile file = disk.open(path)) {
            file.read(0, bytes);
        }
        return Arrays.copyOf(bytes.array(), bytes.position());
    }

    private static List<String> files(SimFiles disk) throws IOException {
        List<String> files = new ArrayList<>();
        for (String name : disk.list("log")) {
            files.add("log/" + name);
        }
        for (String group : disk.list("index")) {
            for (String name : disk.list("index/" + group)) {
                files.add("index/" + group + "/" + name);
            }
        }
        if (disk.exists(PROMISES)) {
            files.add(PROMISES);
        }
        return files;
    }

    /** Returns the offset of the first non-zero byte from a random position, or -1 if there is none. */
    private static int written(SimFiles disk, String path, Randomness random) throws IOException {
        byte[] bytes = content(disk, path);
        int length = bytes.length;
        int from = length == 0 ? 0 : random.nextInt(length);
        for (int i = 0; i < length; i++) {
            int at = (from + i) % length;
            if (bytes[at] != 0) {
                return at;
            }
        }
        return -1;
    }
}
