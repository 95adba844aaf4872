package io.gramme.node.api.http.exchange;

import io.gramme.node.base.admission.BucketShare;
import io.gramme.node.base.admission.MemoryBudget;
import io.gramme.node.base.admission.MemoryHold;
import io.gramme.node.base.admission.Progress;
import io.gramme.node.base.metrics.MemoryPool;
import java.util.ArrayDeque;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The one way to write to a client. It passes a part to the socket only when the socket has taken the previous one, so
 * a connection needs direct memory for a single part, also with TLS. Whatever has to wait counts in the memory budget,
 * in its bucket's share. If the client has stopped reading while others need that memory, the socket is closed.
 * Confined to the connection's event loop.
 */
public final class Output {
    /** The sending side of a connection. */
    public interface Socket {
        /**
         * Sends a part, which is not modified afterwards.
         *
         * @param onEnd receives whether the operating system has accepted the part, possibly within this call
         */
        void write(byte[] part, Consumer<Boolean> onEnd);

        /**
         * The time since the operating system last transmitted data, if it is known. Its buffer may hold megabytes, so
         * it can do so for a long time without accepting a part.
         */
        default long idleMillis() {
            return Long.MAX_VALUE;
        }

        /** Closes the connection without waiting for unsent parts. */
        void close();
    }

    private static final class Entry {
        final ResponseBody body;
        final Runnable onSent;
        long unsentBytes;

        @Nullable
        MemoryHold memory;

        Entry(ResponseBody body, Runnable onSent) {
            this.body = body;
            this.onSent = onSent;
            this.unsentBytes = body.length();
        }
    }

    private final Socket socket;
    private final RequestGate.Ports ports;
    private final ArrayDeque<Entry> entries = new ArrayDeque<>(1);
    /** Exists while the socket keeps a part waiting. */
    private @Nullable Progress progress;

    private long unsentBytes;
    private boolean isWriting;
    private boolean isSending;
    private boolean isDiscarded;

    public Output(Socket socket, RequestGate.Ports ports) {
        this.socket = socket;
        this.ports = ports;
    }

    /**
     * Sends a body after the earlier ones.
     *
     * @param share is asked only if the body has to wait
     * @param onSent runs when the socket has taken the body, possibly within this call; never after a failure
     */
    public void add(ResponseBody body, Supplier<BucketShare> share, Runnable onSent) {
        if (isDiscarded) {
            return;
        }
        Entry entry = new Entry(body, onSent);
        entries.add(entry);
        unsentBytes += entry.unsentBytes;
        send();
        if (entry.unsentBytes > 0 && !isDiscarded) {
            MemoryHold memory = ports.memory().hold(MemoryPool.READS);
            entry.memory = entry.unsentBytes > MemoryBudget.TINY_BYTES ? memory.within(share.get()) : memory;
            memory.set(entry.unsentBytes);
            progress = progress == null ? new Progress(ports.memory()) : progress;
            memory.yieldIfStalled(ports.timers(), () -> idleMillis() >= Progress.CLIENT_STALL_MILLIS, this::fail);
        }
    }

    /** A loop instead of recursion, because the socket may take any number of parts at once. */
    private void send() {
        if (isSending) {
            return;
        }
        isSending = true;
        try {
            while (!isWriting && !entries.isEmpty()) {
                Entry entry = entries.element();
                if (entry.unsentBytes > 0) {
                    byte[] part = entry.body.takePart();
                    int bytes = part.length;
                    isWriting = true;
                    socket.write(part, isAccepted -> onWritten(entry, bytes, isAccepted));
                } else {
                    release(entries.remove());
                    entry.onSent.run();
                }
            }
        } finally {
            isSending = false;
        }
    }

    private void onWritten(Entry entry, int bytes, boolean isAccepted) {
        if (!isAccepted) {
            fail();
        } else if (!isDiscarded) {
            isWriting = false;
            entry.unsentBytes -= bytes;
            unsentBytes -= bytes;
            if (entry.memory != null) {
                entry.memory.set(entry.unsentBytes);
            }
            if (unsentBytes == 0) {
                progress = null;
            } else if (progress != null) {
                progress.restart();
            }
            send();
        }
    }

    public long unsentBytes() {
        return unsentBytes;
    }

    /** For how long the client has read nothing of the unsent bytes; 0 if there are none. */
    public long idleMillis() {
        return progress == null ? 0 : Math.min(progress.idleMillis(), socket.idleMillis());
    }

    private void fail() {
        if (!isDiscarded) {
            discard();
            socket.close();
        }
    }

    /** Frees everything, and ignores later bodies. */
    public void discard() {
        isDiscarded = true;
        entries.forEach(Output::release);
        entries.clear();
        unsentBytes = 0;
        progress = null;
    }

    private static void release(Entry entry) {
        if (entry.memory != null) {
            entry.memory.release();
        }
    }
}
