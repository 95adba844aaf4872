package io.gramme.node.base.runtime.sim;

import java.util.Set;
import java.util.TreeSet;

/** Faults that a test sets explicitly, one at a time. */
public final class ScriptedFaults implements DiskFaults {
    private static final long NEVER = -1;

    private long bytesUntilFailure = NEVER;
    private long forcesUntilFailure = NEVER;
    private final Set<String> unreadable = new TreeSet<>();
    private final Set<String> inaccessible = new TreeSet<>();

    /** Fails one append with a short write, after this many more bytes have been appended to any files. */
    public void failAppendAfter(long bytes) {
        bytesUntilFailure = bytes;
    }

    /** Fails one fsync, after this many more successful ones (0 for the next one). */
    public void failForceAfter(long forces) {
        forcesUntilFailure = forces;
    }

    /** Reads of this path fail until {@link #heal()}. */
    public void failReads(String path) {
        unreadable.add(path);
    }

    /** Lookups of this path fail until {@link #heal()}. */
    public void failLookups(String path) {
        inaccessible.add(path);
    }

    /** No more faults. */
    public void heal() {
        bytesUntilFailure = NEVER;
        forcesUntilFailure = NEVER;
        unreadable.clear();
        inaccessible.clear();
    }

    @Override
    public int bytesAppended(String path, int bytes) {
        if (bytesUntilFailure == NEVER) {
            return bytes;
        }
        if (bytes > bytesUntilFailure) {
            int written = (int) bytesUntilFailure;
            bytesUntilFailure = NEVER;
            return written;
        }
        bytesUntilFailure -= bytes;
        return bytes;
    }

    @Override
    public boolean failsForce(String path) {
        if (forcesUntilFailure == NEVER) {
            return false;
        }
        forcesUntilFailure--;
        return forcesUntilFailure == NEVER;
    }

    @Override
    public boolean failsRead(String path, long position) {
        return unreadable.contains(path);
    }

    @Override
    public boolean failsLookup(String path) {
        return inaccessible.contains(path);
    }
}
