package io.gramme.node.base.admission;

import io.gramme.node.base.metrics.AdmissionMetrics;
import java.util.HashMap;
import java.util.Map;

/**
 * Limits the values that a node holds for its clients' reads: in reads in flight, in unfinished pages and batches, and
 * in unsent responses. Thread-safe.
 *
 * <p>The size of a value is known only once it has been loaded, so nothing is reserved in advance. A request may keep
 * a value as long as the <em>other</em> requests hold less than the limit. The total thus exceeds the limit by at most
 * one request, and a request that runs alone is never restricted.
 */
public final class ReadMemory {
    /** A hold of up to this size is neither counted nor refused, so reads of small values share no lock. */
    public static final int SMALL_BYTES = 64 << 10;

    private final long limitBytes;
    private final AdmissionMetrics metrics;
    private final Map<String, Long> bytesByRequest = new HashMap<>();
    private volatile long totalBytes;

    public ReadMemory(long limitBytes) {
        this(limitBytes, AdmissionMetrics.NONE);
    }

    public ReadMemory(long limitBytes, AdmissionMetrics metrics) {
        this.limitBytes = limitBytes;
        this.metrics = metrics;
    }

    /** Returns a hold that belongs to no node, for work that has its own bounds. */
    public static Hold unlimited() {
        return new ReadMemory(Long.MAX_VALUE).hold("");
    }

    /** Opens an empty hold, which the caller must release. Holds with the same id count as one request. */
    public Hold hold(String requestId) {
        return new Hold(requestId);
    }

    public long totalBytes() {
        return totalBytes;
    }

    /** Records that a read was refused for lack of room. */
    public void countRefusal() {
        metrics.shed(AdmissionMetrics.ShedReason.READ_MEMORY);
    }

    /** Counts bytes that belong to no running request, or frees them if negative. */
    public synchronized void addUnsent(long bytes) {
        totalBytes += bytes;
        metrics.setReadMemoryBytes(totalBytes);
    }

    /** Whether the other requests hold less than the limit. */
    public boolean hasRoomFor(String requestId) {
        return totalBytes < limitBytes || bytesOfOthers(requestId) < limitBytes;
    }

    private synchronized long bytesOfOthers(String requestId) {
        return totalBytes - bytesByRequest.getOrDefault(requestId, 0L);
    }

    private synchronized boolean count(String requestId, long bytes, boolean evenIfFull) {
        if (!evenIfFull && !hasRoomFor(requestId)) {
            return false;
        }
        totalBytes += bytes;
        metrics.setReadMemoryBytes(totalBytes);
        bytesByRequest.merge(requestId, bytes, (held, added) -> held + added == 0 ? null : held + added);
        return true;
    }

    /** The values that one operation keeps. */
    public final class Hold {
        private final String requestId;
        private long heldBytes;
        private long countedBytes;
        private boolean released;

        private Hold(String requestId) {
            this.requestId = requestId;
        }

        /** Returns {@code false} if the caller must drop these bytes. */
        public boolean tryAdd(long bytes) {
            return bytes == 0 || add(bytes, false);
        }

        /** Counts bytes that the caller keeps in any case. */
        public void add(long bytes) {
            add(bytes, true);
        }

        private synchronized boolean add(long bytes, boolean evenIfFull) {
            long newBytes = heldBytes + bytes;
            if (newBytes > SMALL_BYTES) {
                if (released || !count(requestId, newBytes - countedBytes, evenIfFull)) {
                    return false;
                }
                countedBytes = newBytes;
            }
            heldBytes = newBytes;
            return true;
        }

        /** Whether these bytes count and half of the limit is used, so that optional work should give them up. */
        public synchronized boolean isUnderPressure() {
            return countedBytes > 0 && totalBytes >= limitBytes / 2;
        }

        /** Frees the bytes; later ones are not counted. May be repeated. */
        public synchronized void release() {
            if (!released && countedBytes > 0) {
                count(requestId, -countedBytes, true);
            }
            released = true;
        }

        public synchronized boolean isReleased() {
            return released;
        }
    }
}
