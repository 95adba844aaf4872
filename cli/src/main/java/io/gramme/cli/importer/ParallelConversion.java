package io.gramme.cli.importer;

import io.gramme.cli.api.Await;
import io.gramme.cli.command.CommandFailure;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import java.util.function.Supplier;

/**
 * One pass over an input, whose records are converted on all cores. The receiver gets them in the input's order, on the
 * calling thread, and the failure that ends the pass is that of the first invalid record.
 */
final class ParallelConversion {
    private static final int THREADS = Math.min(Runtime.getRuntime().availableProcessors(), 16);
    private static final int CHUNK_CHARS = 128 << 10;

    /** The memory of a record's objects, apart from its text. */
    private static final int RECORD_CHARS = 200;

    interface Receiver {
        void accept(long lineNumber, ImportLine record) throws IOException;
    }

    private record Pending(long lineNumber, FutureTask<ImportLine> line) {}

    private record Chunk(List<Pending> records, long chars, Future<?> converted) {}

    private final Receiver receiver;
    private final ExecutorService threads = Executors.newFixedThreadPool(THREADS);
    private final Deque<Chunk> chunks = new ArrayDeque<>();
    private List<Pending> open = new ArrayList<>();
    private long openChars;
    private long queuedChars;
    private boolean isDelivering;

    private ParallelConversion(Receiver receiver) {
        this.receiver = receiver;
    }

    static void read(ImportFormat format, String label, Receiver receiver) throws IOException {
        ParallelConversion pass = new ParallelConversion(receiver);
        try {
            format.read(label, pass::add);
            pass.finish();
        } catch (CommandFailure | IOException failure) {
            // An earlier record may be invalid too.
            if (!pass.isDelivering) {
                pass.finish();
            }
            throw failure;
        } finally {
            pass.threads.shutdownNow();
        }
    }

    private void add(long lineNumber, long chars, Supplier<ImportLine> conversion) throws IOException {
        open.add(new Pending(lineNumber, new FutureTask<>(conversion::get)));
        openChars += RECORD_CHARS + chars;
        if (openChars >= CHUNK_CHARS) {
            submit();
            deliverUntil(2L * THREADS * CHUNK_CHARS);
        }
    }

    private void finish() throws IOException {
        submit();
        deliverUntil(0);
    }

    private void submit() {
        List<Pending> records = open;
        chunks.add(new Chunk(records, openChars, threads.submit(() -> records.forEach(record -> record.line.run()))));
        queuedChars += openChars;
        open = new ArrayList<>();
        openChars = 0;
    }

    private void deliverUntil(long maxQueuedChars) throws IOException {
        isDelivering = true;
        while (queuedChars > maxQueuedChars) {
            Chunk chunk = chunks.remove();
            queuedChars -= chunk.chars;
            Await.result(chunk.converted);
            for (Pending record : chunk.records) {
                receiver.accept(record.lineNumber, Await.result(record.line));
            }
        }
        isDelivering = false;
    }
}
