package io.gramme.node.base.logging;

import java.io.IOException;
import java.io.OutputStream;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Deque;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.Future;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/**
 * A bounded queue in front of the log's output, so that a blocked pipe or a slow disk never stalls an event loop. Each
 * write is one line. A full queue drops its oldest lines, because the newest explain a stop. Thread-safe.
 */
final class LogQueue extends OutputStream {
    private final OutputStream out;
    private final Executor writer;
    private final int maxBytes;
    private final LongConsumer onDropped;
    private final Deque<byte[]> lines = new ArrayDeque<>();
    private long queuedBytes;
    private long dropped;

    /** Incomplete while the writer has work. */
    private CompletableFuture<Boolean> written = CompletableFuture.completedFuture(true);

    /** @param onDropped receives the number of dropped lines on the writer, once the output accepts data again */
    LogQueue(OutputStream out, Executor writer, int maxBytes, LongConsumer onDropped) {
        this.out = out;
        this.writer = writer;
        this.maxBytes = maxBytes;
        this.onDropped = onDropped;
    }

    @Override
    public void write(int oneByte) {
        write(new byte[] {(byte) oneByte}, 0, 1);
    }

    @Override
    public synchronized void write(byte[] bytes, int from, int length) {
        lines.add(Arrays.copyOfRange(bytes, from, from + length));
        queuedBytes += length;
        for (; queuedBytes > maxBytes && lines.size() > 1; dropped++) {
            queuedBytes -= lines.remove().length;
        }
        if (written.isDone()) {
            written = new CompletableFuture<>();
            writer.execute(this::writeAll);
        }
    }

    /** Completes when the queue has become empty. */
    synchronized Future<Boolean> written() {
        return written;
    }

    private void writeAll() {
        for (byte[] line = take(); line != null; line = take()) {
            try {
                out.write(line);
                out.flush();
            } catch (IOException ignored) {
                // There is no other place to report it, and the next line may succeed.
            }
            long count = takeDropped();
            if (count > 0) {
                onDropped.accept(count);
            }
        }
    }

    private synchronized byte @Nullable [] take() {
        byte[] line = lines.poll();
        if (line == null) {
            written.complete(true);
        } else {
            queuedBytes -= line.length;
        }
        return line;
    }

    /** A report is a line too, so it waits until it does not displace another. */
    private synchronized long takeDropped() {
        long count = queuedBytes <= maxBytes / 2 ? dropped : 0;
        dropped -= count;
        return count;
    }
}
