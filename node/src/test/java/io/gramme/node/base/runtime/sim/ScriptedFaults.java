package io.gramme.node.base.runtime.sim;

import java.util.Set;
import java.util.TreeSet;

/** Faults that a test sets explicitly, one at a time. */
public final class ScriptedFaults implements DiskFaults {
    private static final long NEVER = -1;

    private long appendBytesLeft = NEVER;
    private long forcesLeft = NEVER;
    private final Set<String> unreadable = new TreeSet<>();
    private final Set<String> hidden = new TreeSet<>();

    /** Fails one append with a short write, after this many more bytes have been appended to any files. */
    public void failAppendAfter(long bytes) {
        appendBytesLeft = bytes;
    }

    /** Fails one fsync, after this many more successful ones (0 for the next one). */
    public void failForceAfter(long forces) {
        forcesLeft = forces;
    }

    /** Reads of this path fail until {@link #heal()}. */
    public void failReads(String path) {
        unreadable.add(path);
    }

    /** Lookups of this path fail until {@link #heal()}. */
    public void failLookups(String path) {
        hidden.add(path);
    }

    /** No more faults. */
    public void heal() {
        appendBytesLeft = NEVER;
        forcesLeft = NEVER;
        unreadable.clear();
        hidden.clear();
    }

    @Override
    public int bytesAppended(String path, int bytes) {
        if (appendBytesLeft == NEVER) {
            return bytes;
        }
        if (bytes > appendBytesLeft) {
            int written = (int) appendBytesLeft;
            appendBytesLeft = NEVER;
            return written;
        }
        appendBytesLeft -= bytes;
        return bytes;
    }

    @Override
    public boolean failsForce(String path) {
        if (forcesLeft == NEVER) {
            return false;
        }
        forcesLeft--;
        return forcesLeft == NEVER;
    }

    @Override
    public boolean failsRead(String path, long position) {
        return unreadable.contains(path);
    }

    @Override
    public boolean failsLookup(String path) {
        return hidden.contains(path);
    }
}
