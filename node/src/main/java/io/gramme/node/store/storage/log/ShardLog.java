package io.gramme.node.store.storage.log;

import io.gramme.node.base.runtime.SerialExecutor;
import io.gramme.node.store.storage.KeySpace;
import io.gramme.node.store.storage.Storage.Durability;
import io.gramme.node.store.storage.Storage.Entry;
import io.gramme.node.store.storage.Storage.Fsync;
import io.gramme.node.store.storage.Storage.RefusalReason;
import io.gramme.node.store.storage.Storage.WriteKind;
import io.gramme.ring.Key;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/**
 * One shard's side of the log. It encodes frames into its own buffer and submits the buffer to the writer.
 *
 * <p>While one batch is in flight, new frames accumulate in the next, which is submitted when it is full, or when the
 * first has committed and the loop is {@linkplain IdleWait idle}. A busy shard therefore needs one fsync and one round trip to the writer's thread for all writes that
 * arrived during the previous fsync, and an idle shard adds no delay.
 *
 * <p>Confined to the shard's event loop.
 */
public final class ShardLog {
    /** A second batch may be in flight only if it is full; a small one would delay later writes by an extra fsync. */
    private static final int MAX_IN_FLIGHT = 2;

    private final LogSettings settings;
    private final SerialExecutor loop;
    private final LogWriter writer;
    private final CRC32C crc = new CRC32C();
    private final ArrayDeque<ShardBatch> spareBatches = new ArrayDeque<>();
    private final IdleWait idleWait;
    private ShardBatch currentBatch = new ShardBatch();
    private int inFlight;
    private long outstandingBytes;

    /** The part of {@link #outstandingBytes} that is reserved and not appended yet. It is 0 between two tasks. */
    private long unusedBytes;

    private long committedEnd;
    private DiskSpaceState diskSpace = DiskSpaceState.UNKNOWN;
    private boolean stopped;
    private @Nullable Runnable onDrained;
    private Runnable afterCommit = () -> {};
    /** The batch whose callbacks are being called. */
    private @Nullable ShardBatch completingBatch;
    /** The callbacks that wait for an fsync of the batch being filled. */
    private List<Runnable> forceCallbacks = new ArrayList<>();

    /** @param startPosition the log's end when it was opened */
    public ShardLog(LogSettings settings, SerialExecutor loop, LogWriter writer, long startPosition) {
        this.settings = settings;
        this.loop = loop;
        this.writer = writer;
        this.committedEnd = startPosition;
        this.idleWait = new IdleWait(loop, writer.clock(), this::submitBatch);
    }

    /** Sets the task that runs after all callbacks of a commit have been called. */
    public void afterCommit(Runnable task) {
        afterCommit = task;
    }

    /** The reason to reject a write of this size now, or {@code null} if the caller may {@link #reserve}. */
    public @Nullable RefusalReason refusalReason(WriteKind kind, int payloadBytes) {
        if (stopped || onDrained != null) {
            return RefusalReason.STOPPED;
        }
        if (payloadBytes > settings.maxPayloadBytes()) {
            return RefusalReason.TOO_LARGE;
        }
        if (!diskSpace.accepts(kind, payloadBytes)) {
            return RefusalReason.DISK_FULL;
        }
        boolean isQueueFull =
                outstandingBytes > 0 && outstandingBytes + reservedBytes(payloadBytes) > settings.outstandingBytes();
        return isQueueFull || diskSpace.yieldsToIndex(kind, payloadBytes) ? RefusalReason.OVERLOADED : null;
    }

    /** Reserves capacity for a payload. The caller must use it in an append or {@link #release} it. */
    public void reserve(int payloadBytes) {
        outstandingBytes += reservedBytes(payloadBytes);
        unusedBytes += reservedBytes(payloadBytes);
    }

    public void release(int payloadBytes) {
        outstandingBytes -= reservedBytes(payloadBytes);
        unusedBytes -= reservedBytes(payloadBytes);
    }

    /** Releases, after the current task, the reservations of work that has failed. */
    public void releaseUnusedLater() {
        loop.execute(() -> {
            outstandingBytes -= unusedBytes;
            unusedBytes = 0;
        });
    }

    private static long reservedBytes(int payloadBytes) {
        return (long) payloadBytes + FrameFormat.HEADER_BYTES + FrameFormat.MAX_OVERHEAD_BYTES;
    }

    public int maxPayloadBytes() {
        return settings.maxPayloadBytes();
    }

    /** Whether appends are waiting for their commit. */
    public boolean hasUncommitted() {
        return inFlight > 0 || !currentBatch.isEmpty();
    }

    /** The durability that a write has when its callback is called. */
    public Durability ackDurability() {
        return settings.sync() == SyncMode.INTERVAL ? Durability.BUFFERED : Durability.DURABLE;
    }

    /** Every frame of this shard before this position has been committed and its callback called. */
    public long committedEnd() {
        return committedEnd;
    }

    /** The length of a record's frame, excluding the source position of a moved frame. */
    public static int putFrameBytes(Key key, int recordBytes) {
        return FrameFormat.HEADER_BYTES + FrameFormat.keyBytes(key) + FrameFormat.RECORD_HEADER_BYTES + recordBytes;
    }

    /** The length of a removal's frame. */
    public static int removeFrameBytes(Key key) {
        return FrameFormat.HEADER_BYTES + FrameFormat.keyBytes(key);
    }

    /** Appends a record and consumes the reservation. */
    public void put(long sequence, KeySpace space, Key key, Entry entry, AppendReservation reservation) {
        ByteBuffer buffer = currentBatch.ensureCapacity(putFrameBytes(key, entry.payload().length));
        int start = FrameFormat.begin(buffer, FrameType.PUT, sequence);
        FrameFormat.putKey(buffer, space, key);
        FrameFormat.putHeader(buffer, entry.header());
        buffer.put(entry.payload());
        finish(buffer, start, reservation);
    }

    /** Appends a removal and consumes the reservation. */
    public void remove(long sequence, KeySpace space, Key key, AppendReservation reservation) {
        ByteBuffer buffer = currentBatch.ensureCapacity(removeFrameBytes(key));
        int start = FrameFormat.begin(buffer, FrameType.REMOVE, sequence);
        FrameFormat.putKey(buffer, space, key);
        finish(buffer, start, reservation);
    }

    /** Appends compaction's copy of a frame, with its sequence number and source position. Consumes the reservation. */
    public void appendMoved(Frame frame, AppendReservation reservation) {
        boolean hasRecord = frame.type().hasRecord();
        int bytes =
                hasRecord ? putFrameBytes(frame.key(), frame.recordView().remaining()) : removeFrameBytes(frame.key());
        ByteBuffer buffer = currentBatch.ensureCapacity(bytes + FrameFormat.SOURCE_BYTES);
        FrameType type = hasRecord ? FrameType.MOVED_PUT : FrameType.MOVED_REMOVE;
        int start = FrameFormat.begin(buffer, type, frame.sequence());
        buffer.putLong(frame.position());
        currentBatch.framingBytes += FrameFormat.SOURCE_BYTES;
        FrameFormat.putKey(buffer, frame.keySpace(), frame.key());
        if (hasRecord) {
            FrameFormat.putHeader(buffer, frame.recordHeader());
            buffer.put(frame.recordView());
        }
        finish(buffer, start, reservation);
    }

    /** The reserved payload size for one append, and the callback to run when it commits. */
    public record AppendReservation(int payloadBytes, CommitCallback callback) {}

    private void finish(ByteBuffer buffer, int start, AppendReservation reservation) {
        FrameFormat.finish(buffer, start, crc);
        unusedBytes -= reservedBytes(reservation.payloadBytes());
        currentBatch.add(start, reservedBytes(reservation.payloadBytes()), reservation.callback());
        submitSoon();
    }

    private void submitSoon() {
        if (isFull()) {
            submitBatch();
        } else if (inFlight == 0 && !currentBatch.isEmpty()) {
            idleWait.start();
        }
    }

    private boolean isFull() {
        return currentBatch.bytes() >= settings.batchBytes();
    }

    private void submitBatch() {
        if (currentBatch.isEmpty() || stopped || inFlight >= (isFull() ? MAX_IN_FLIGHT : 1)) {
            return;
        }
        ShardBatch batch = currentBatch;
        inFlight++;
        ShardBatch next = spareBatches.poll();
        currentBatch = next == null ? new ShardBatch() : next;
        writer.submit(this, batch);
        requestBarrier();
    }

    /** Runs a task on the loop once all earlier appends are fsynced, regardless of the sync mode. */
    public void force(Runnable onForced) {
        forceCallbacks.add(onForced);
        if (currentBatch.isEmpty()) {
            requestBarrier();
        } else {
            submitBatch();
        }
    }

    /** Requests a barrier for the waiting callbacks. The writer already has their frames, so it covers them. */
    private void requestBarrier() {
        List<Runnable> waiting = forceCallbacks;
        if (!waiting.isEmpty() && !stopped) {
            forceCallbacks = new ArrayList<>();
            writer.barrier(() -> loop.execute(() -> notifyForced(waiting)));
        }
    }

    private void notifyForced(List<Runnable> waiting) {
        if (!stopped) {
            waiting.forEach(Runnable::run);
        }
    }

    /** Called by the writer when a batch has been committed at {@code basePosition}. */
    void deliver(ShardBatch batch, long basePosition, Durability durability) {
        loop.execute(() -> onCommitted(batch, basePosition, durability));
    }

    private void onCommitted(ShardBatch batch, long basePosition, Durability durability) {
        if (stopped) {
            return;
        }
        inFlight--;
        submitSoon();
        outstandingBytes -= batch.reservedBytes();
        completingBatch = batch;
        for (int i = 0; i < batch.frameCount(); i++) {
            batch.callback(i).onCommitted(basePosition + batch.offset(i), durability);
        }
        completingBatch = null;
        committedEnd = basePosition + batch.bytes();
        batch.clear();
        spareBatches.add(batch);
        afterCommit.run();
        notifyIfEmpty();
    }

    /** During a commit callback, the fsync of its commit; {@code null} if there was none. */
    public @Nullable Fsync commitFsync() {
        ShardBatch batch = completingBatch;
        return batch == null || batch.forceEndNanos == 0 ? null : new Fsync(batch.forceStartNanos, batch.forceEndNanos);
    }

    /**
     * Advances the committed end to a new segment, so that an idle shard does not hold back the replay position. This
     * is safe because all of the shard's batches in older segments were delivered before this call.
     */
    public void onNewSegment(int segment) {
        committedEnd = Math.max(committedEnd, LogPosition.of(segment, 0));
    }

    /**
     * Advances the committed end to another shard's, so that an idle shard does not hold back the replay position. This
     * is safe if no batch is in flight, because later batches are appended after that position.
     */
    public void onOtherShardEnd(long position) {
        if (inFlight == 0) {
            committedEnd = Math.max(committedEnd, position);
        }
    }

    /** The disk's state at the last check. */
    public DiskSpaceState diskSpace() {
        return diskSpace;
    }

    /** The disk's state changed. */
    public void onDiskSpace(DiskSpaceState state) {
        diskSpace = state;
    }

    /** Rejects further writes. {@code callback} runs on the loop once all appends are committed and acknowledged. */
    public void close(Runnable callback) {
        onDrained = callback;
        notifyIfEmpty();
    }

    private void notifyIfEmpty() {
        if (onDrained != null && inFlight == 0 && currentBatch.isEmpty()) {
            onDrained.run();
            onDrained = null;
            stopped = true;
        }
    }
}
