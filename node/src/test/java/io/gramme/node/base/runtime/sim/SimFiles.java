package io.gramme.node.base.runtime.sim;

import io.gramme.node.base.runtime.Files;
import io.gramme.node.base.runtime.sim.DiskLatency.Access;
import io.gramme.node.base.runtime.sim.FileSystemEntry.Directory;
import io.gramme.node.base.runtime.sim.FileSystemEntry.Inode;
import io.gramme.node.base.runtime.sim.FileSystemEntry.Unsynced;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.NotDirectoryException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.Iterator;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * A disk in memory that knows exactly what a crash keeps: content after its force, names after the force of their
 * directory, and of the rest what a {@link Crash} specifies (the crash states that Pillai et al., OSDI 2014, found real
 * file systems to reach). One instance is one process's view; {@link #crash} ends it and gives the next process its
 * disk.
 *
 * <p>Content is kept in slices that all images share: a crash costs no copy of bytes. With {@link #recording()} every
 * operation is also kept, and {@link #atPrefix} gives the disk as it was after any number of them; without it, only
 * what is unsynced is remembered. What is not modelled throws (renames across directories or of directories). One
 * thread.
 */
public final class SimFiles implements Files {
    private final Disk disk;
    private final @Nullable Directory initialRoot;
    private final List<DiskOperation> history = new ArrayList<>();
    private final Set<String> locks = new TreeSet<>();
    private DiskFaults faults = DiskFaults.NONE;
    private DiskLatency latency = DiskLatency.NONE;
    private SimPageCache pageCache = new SimPageCache(latency);
    private long capacityBytes = Long.MAX_VALUE;
    private long otherUsageBytes;
    private boolean outOfInodes;
    private boolean crashed;
    /** The forces in flight, in the order in which they started. */
    private final List<PendingForce> pendingForces = new ArrayList<>();

    /** A force, and the later operations of its event, which take effect when it completes. */
    private static final class PendingForce {
        private final long eventId;
        private final long completionNanos;
        private final long fromSequence;
        private final Runnable effect;
        private long untilSequence = Long.MAX_VALUE;

        PendingForce(long eventId, long completionNanos, long fromSequence, Runnable effect) {
            this.eventId = eventId;
            this.completionNanos = completionNanos;
            this.fromSequence = fromSequence;
            this.effect = effect;
        }

        boolean delays(long sequence) {
            return sequence >= fromSequence && sequence < untilSequence;
        }
    }

    private SimFiles(Directory root, boolean recording) {
        this.disk = new Disk(root);
        this.initialRoot = recording ? CrashImage.of(root, Crash.syncedOnly(), operation -> true) : null;
    }

    /** An empty disk that remembers only what is unsynced: for long runs. */
    public static SimFiles empty() {
        return new SimFiles(new Directory(), false);
    }

    /** An empty disk that remembers every operation: for tests that crash after each of them. */
    public static SimFiles recording() {
        return new SimFiles(new Directory(), true);
    }

    /** The disk that the next process finds after a crash now. This instance and its open files throw from now on. */
    public SimFiles crash(Crash crash) {
        SimFiles next = crashImage(crash);
        crashed = true;
        return next;
    }

    /** Returns the disk that a crash now would leave, while this one continues. It serves as a clone or a backup. */
    public SimFiles crashImage(Crash crash) {
        requireRunning();
        completeForces();
        SimFiles next = new SimFiles(CrashImage.of(disk.root, crash, this::hasHappened), initialRoot != null);
        next.capacityBytes = capacityBytes;
        next.otherUsageBytes = otherUsageBytes;
        next.outOfInodes = outOfInodes;
        return next;
    }

    /**
     * Returns the disk as this process saw it after a prefix of the recorded operations, with the same operations
     * unsynced.
     */
    public SimFiles atPrefix(int operations) {
        if (initialRoot == null) {
            throw new IllegalStateException("this disk does not record: use SimFiles.recording()");
        }
        SimFiles replayed = new SimFiles(CrashImage.of(initialRoot, Crash.syncedOnly(), operation -> true), true);
        Replay replay = new Replay(replayed.disk);
        try {
            for (DiskOperation operation : history.subList(0, operations)) {
                replay.apply(operation);
                replayed.history.add(operation);
            }
        } catch (IOException e) {
            throw new IllegalStateException("a recorded operation fails on replay", e);
        }
        return replayed;
    }

    /** The operations since this disk was made, oldest first; empty unless it records. A view. */
    public List<DiskOperation> history() {
        return Collections.unmodifiableList(history);
    }

    /** How many operations a crash could lose now. */
    public int unsyncedCount() {
        completeForces();
        return CrashImage.unsynced(disk.root).size();
    }

    /** The unsynced operations, one line each, in the order they were made. */
    public List<String> unsynced() {
        completeForces();
        List<String> lines = new ArrayList<>();
        for (Unsynced operation : CrashImage.unsynced(disk.root)) {
            lines.add(operation.toString());
        }
        return lines;
    }

    /** Injects these faults from now on. A crash removes them. */
    public void inject(DiskFaults newFaults) {
        faults = newFaults;
    }

    /** Notifies this latency model of each access from now on. */
    public void setLatency(DiskLatency newLatency) {
        latency = newLatency;
        pageCache = new SimPageCache(latency);
    }

    /** The page cache, which {@link #setLatency} replaces with an empty one. */
    public SimPageCache pageCache() {
        return pageCache;
    }

    /** Sets the size of the volume in bytes; appends beyond it write what fits and fail. */
    public void setCapacity(long bytes) {
        capacityBytes = bytes;
    }

    /** Bytes of a file that are synced. */
    public long syncedSize(String path) throws IOException {
        completeForces();
        return disk.file(path).durable.length();
    }

    /** Inverts a bit of synced content, to simulate bit rot. */
    public void flipBit(String path, long offset, int bit) throws IOException {
        completeForces();
        Inode inode = disk.file(path);
        disk.flipBit(inode, offset, bit);
        record(new DiskOperation.FlipBit(inode.id, offset, bit));
    }

    /** Flips one bit in every occurrence of a text in the log. */
    public void flipBitsInLog(String text) throws IOException {
        for (String name : list("log")) {
            String path = "log/" + name;
            ByteBuffer bytes = ByteBuffer.allocate((int) size(path));
            try (ReadFile file = open(path)) {
                file.read(0, bytes);
            }
            String content = new String(bytes.array(), StandardCharsets.ISO_8859_1);
            for (int offset = content.indexOf(text); offset >= 0; offset = content.indexOf(text, offset + 1)) {
                flipBit(path, offset, 0);
            }
        }
    }

    /** Sets the space that other programs' files use on the volume, in bytes. */
    public void setOtherUsageBytes(long bytes) {
        otherUsageBytes = bytes;
    }

    /** Sets whether creating a file or directory fails for lack of inodes. */
    public void setOutOfInodes(boolean exhausted) {
        outOfInodes = exhausted;
    }

    @Override
    public boolean hasSmallCache() {
        return latency.isCacheAlwaysSmall();
    }

    @Override
    public boolean canCreateFile() {
        return !outOfInodes;
    }

    private void requireInode(String path) throws IOException {
        if (outOfInodes) {
            throw new InjectedFault(path + ": the disk has no free inodes");
        }
    }

    @Override
    public AppendFile create(String path) throws IOException {
        beforeNameChange(path);
        requireInode(path);
        long id = disk.nextInodeId();
        Inode inode = disk.create(path, id);
        record(new DiskOperation.Create(path, id));
        return new SimAppendFile(this, path, inode);
    }

    @Override
    public ReadFile open(String path) throws IOException {
        checkLookup(path);
        return new SimReadFile(this, path, disk.file(path));
    }

    @Override
    public void rename(String from, String to) throws IOException {
        beforeNameChange(to);
        disk.rename(from, to);
        record(new DiskOperation.Rename(from, to));
    }

    @Override
    public void link(String existing, String link) throws IOException {
        beforeNameChange(link);
        disk.link(existing, link);
        record(new DiskOperation.Link(existing, link));
    }

    @Override
    public void delete(String path) throws IOException {
        beforeNameChange(path);
        disk.delete(path);
        record(new DiskOperation.Delete(path));
    }

    @Override
    public void truncate(String path, long length) throws IOException {
        beforeNameChange(path);
        Inode inode = disk.file(path);
        if (length < 0 || length > inode.visible.length()) {
            throw new IOException(path + ": cannot cut " + inode.visible.length() + " bytes to " + length);
        }
        resize(inode, length);
        force(path, inode);
    }

    @Override
    public void rewrite(String path, long from, long to) throws IOException {
        Inode inode = disk.file(path);
        ByteBuffer bytes = ByteBuffer.allocate(Math.toIntExact(to - from));
        beforeRead(path, from, to - from);
        inode.visible.read(from, bytes);
        append(path, inode, from, Arrays.copyOf(bytes.array(), bytes.position()));
        force(path, inode);
    }

    @Override
    public boolean exists(String path) {
        checkLookup(path);
        return disk.find(path) != null;
    }

    @Override
    public long size(String path) throws IOException {
        checkLookup(path);
        return disk.file(path).visible.length();
    }

    Inode inode(String path) throws IOException {
        return disk.file(path);
    }

    @Override
    public List<String> list(String directory) {
        checkLookup(directory);
        FileSystemEntry found = disk.find(directory);
        if (found instanceof Inode) {
            throwUndeclared(new NotDirectoryException(directory));
        }
        return found instanceof Directory dir ? List.copyOf(dir.visible.keySet()) : List.of();
    }

    @Override
    public void createDirectories(String directory) throws IOException {
        beforeNameChange(directory);
        String prefix = "";
        for (String name : Files.requireRelative(directory).split("/", -1)) {
            prefix = prefix.isEmpty() ? name : prefix + "/" + name;
            if (!(disk.find(prefix) instanceof Directory)) {
                requireInode(prefix);
                disk.makeDirectory(prefix);
                record(new DiskOperation.MakeDirectory(prefix));
                forceDirectory(Files.parentOf(prefix));
            }
        }
    }

    @Override
    public void forceDirectory(String directory) throws IOException {
        beforeNameChange(directory);
        FileSystemEntry.Directory forced = disk.directory(directory);
        long endSequence = disk.nextSequence();
        addPendingForce(
                endSequence, () -> forced.force(operation -> operation < endSequence && hasHappened(operation)));
        record(new DiskOperation.ForceDirectory(directory));
    }

    @Override
    public AutoCloseable lock(String path) throws IOException {
        requireRunning();
        if (disk.find(path) == null) {
            create(path).close();
        }
        if (!locks.add(path)) {
            throw new IOException(path + ": locked by another process");
        }
        return () -> locks.remove(path);
    }

    @Override
    public Space space() {
        requireRunning();
        if (faults.failsSpaceQuery()) {
            throwUndeclared(new InjectedFault("injected fault on free space"));
        }
        return new Space(unusedBytes(), capacityBytes, outOfInodes);
    }

    private long unusedBytes() {
        return Math.max(0, capacityBytes - otherUsageBytes - disk.usedBytes());
    }

    private void checkLookup(String path) {
        requireRunning();
        if (faults.failsLookup(path)) {
            throwUndeclared(new InjectedFault(path + ": injected fault on a look"));
        }
    }

    /**
     * Throws an undeclared {@link IOException}. Nodes use this disk through {@link Files}, which declares it, and a
     * test that uses it directly gets only the faults that it injected.
     */
    @SuppressWarnings({"unchecked", "TypeParameterUnusedInFormals"})
    private static <E extends Exception> void throwUndeclared(IOException fault) throws E {
        throw (E) fault;
    }

    private void beforeNameChange(String path) throws IOException {
        beforeOperation();
        latency.onAccess(Access.NAME_CHANGE, path, 0);
        if (faults.failsNameChange(path)) {
            throw new InjectedFault(path + ": injected fault on names");
        }
    }

    /** Appends at an offset. On a full disk or a fault, writes as much as the disk accepts and then fails. */
    void append(String path, Inode inode, long offset, byte[] bytes) throws IOException {
        beforeOperation();
        latency.onAccess(Access.APPEND, path, bytes.length);
        int acceptedBytes = faults.bytesAppended(path, bytes.length);
        boolean full = false;
        long freeBytes = unusedBytes();
        long growth = offset + acceptedBytes - inode.visible.length();
        if (growth > freeBytes) {
            acceptedBytes = (int) Math.max(0, acceptedBytes - (growth - freeBytes));
            full = true;
        }
        byte[] written = acceptedBytes == bytes.length ? bytes : Arrays.copyOf(bytes, acceptedBytes);
        if (acceptedBytes > 0) {
            disk.write(inode, offset, FileContent.Slice.of(written));
            record(new DiskOperation.Append(inode.id, offset, written));
        }
        if (acceptedBytes < bytes.length) {
            throw full
                    ? new NoSpace(new InjectedFault(path + ": no space left on device"))
                    : new InjectedFault(path + ": injected short write");
        }
    }

    void allocate(String path, Inode inode, long length) throws IOException {
        beforeOperation();
        latency.onAccess(Access.APPEND, path, Math.max(0, length - inode.visible.length()));
        if (length - inode.visible.length() > unusedBytes()) {
            throw new InjectedFault(path + ": no space left on device");
        }
        if (length > inode.visible.length()) {
            resize(inode, length);
        }
    }

    private void resize(Inode inode, long length) {
        disk.resize(inode, length);
        record(new DiskOperation.Resize(inode.id, length));
    }

    void force(String path, Inode inode) throws IOException {
        beforeOperation();
        latency.onAccess(Access.FORCE, path, 0);
        if (faults.failsForce(path)) {
            completeForces(Long.MAX_VALUE);
            inode.loseUnsynced();
            record(new DiskOperation.ForceFailed(inode.id));
            throw new InjectedFault(path + ": injected fsync error");
        }
        long endSequence = disk.nextSequence();
        long length = inode.visible.length();
        addPendingForce(
                endSequence, () -> inode.force(operation -> operation < endSequence && hasHappened(operation), length));
        record(new DiskOperation.Force(inode.id));
    }

    /** Forced data becomes durable when the force's latency has elapsed. Until then, a crash may lose it. */
    private void addPendingForce(long sequence, Runnable effect) {
        completeForces();
        pendingForces.add(new PendingForce(latency.eventId(), latency.completionNanos(), sequence, effect));
    }

    /** Whether an operation has been made by now, and not only by an event that still waits for a force. */
    private boolean hasHappened(long sequence) {
        return pendingForces.stream().noneMatch(pending -> pending.delays(sequence));
    }

    /** When another event starts its operations, they wait only for that event's own forces. */
    private void beforeOperation() {
        requireRunning();
        for (PendingForce pending : pendingForces) {
            if (pending.untilSequence == Long.MAX_VALUE && pending.eventId != latency.eventId()) {
                pending.untilSequence = disk.nextSequence();
            }
        }
    }

    /** Applies the forces whose latency has elapsed. */
    private void completeForces() {
        completeForces(latency.nowNanos());
    }

    private void completeForces(long nowNanos) {
        for (Iterator<PendingForce> iterator = pendingForces.iterator(); iterator.hasNext(); ) {
            PendingForce pending = iterator.next();
            if (pending.completionNanos <= nowNanos) {
                pending.effect.run();
                iterator.remove();
            }
        }
    }

    void beforeRead(String path, long position, long bytes) throws IOException {
        requireRunning();
        latency.onAccess(Access.READ, path, bytes);
        if (faults.failsRead(path, position, bytes)) {
            throw new InjectedFault(path + ": injected read error at " + position);
        }
    }

    private void record(DiskOperation operation) {
        if (initialRoot != null) {
            history.add(operation);
        }
    }

    void requireRunning() {
        if (crashed) {
            throw new IllegalStateException("this process has crashed: its files are gone");
        }
    }
}
