package io.gramme.cli.importer;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import io.gramme.cli.api.NodeHttp;
import io.gramme.cli.command.CommandFailure;
import io.gramme.cli.command.ExitCodes;
import io.gramme.cli.data.BatchNodes;
import io.gramme.cli.data.BulkWriter;
import io.gramme.cli.data.ResumeCheckpoint;
import io.gramme.cli.importer.ImportWrites.Line;
import io.gramme.cli.output.Console;
import io.gramme.cli.output.Json;
import io.gramme.cli.output.ProgressBar;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Properties;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/**
 * Writes the records of a plan, with bounds on the records and bytes in flight. A {@link RejectedRecord} is reported
 * and passed over. Any other failure ends the import, which can later resume.
 *
 * <p>Others may have changed the target since a checkpoint was saved, so it never causes a record to be skipped. The
 * records that it covers are read first, and written only if the cluster does not hold them.
 *
 * <p>Most records create a new key, which a batch does in one attempt. A record whose key exists, or that is refused,
 * continues with single requests, which alone pause between attempts and report failures.
 */
final class ImportRun {
    private static final Duration MAX_RESUME_AGE = Duration.ofDays(1);
    private static final long CHECKPOINT_RECORDS = 500;
    private static final long CHECKPOINT_NANOS = 250_000_000;
    private static final int OPERATION_BYTES = 200;
    private static final int MAX_BYTES_IN_FLIGHT = 16 << 20;

    private final ResumeCheckpoint checkpoint;
    private final Console console;
    private final int maxInFlight;
    private final boolean skipExisting;
    private final Semaphore recordPermits;
    private final Semaphore bytePermits = new Semaphore(MAX_BYTES_IN_FLIGHT);
    private final ExecutorService threads = Executors.newCachedThreadPool();
    final ImportWrites.Resumption resumption;

    /** Its pieces are records, and its offsets are line numbers. */
    private final CompletedPrefix completed = new CompletedPrefix();

    private final AtomicReference<@Nullable CommandFailure> firstFailure = new AtomicReference<>();
    private final AtomicReference<@Nullable CommandFailure> firstRejection = new AtomicReference<>();
    private final AtomicLong rejected = new AtomicLong();
    private final AtomicLong settled = new AtomicLong();
    private long checkpointDueNanos = System.nanoTime();
    private volatile boolean storedImplicitItems;

    /** @param now the cluster's time, because the start of the import is compared with the timestamps of values */
    ImportRun(ResumeCheckpoint checkpoint, Instant now, int maxInFlight, boolean skipExisting, Console console) {
        this.checkpoint = checkpoint;
        this.console = console;
        this.maxInFlight = maxInFlight;
        this.skipExisting = skipExisting;
        this.recordPermits = new Semaphore(maxInFlight);
        Properties saved = checkpoint.load(MAX_RESUME_AGE);
        this.resumption = new ImportWrites.Resumption(
                saved.isEmpty() ? now : Instant.ofEpochMilli(Long.parseLong(saved.getProperty("started", "0"))),
                Long.parseLong(saved.getProperty("records", "0")));
        if (resumption.savedRecords() > 0) {
            console.note("resuming after line " + saved.getProperty("line") + ", and checking the earlier ones");
        }
    }

    void run(ImportPlan plan, ImportWrites writes, BatchNodes nodes, int batchedInFlight) throws IOException {
        boolean hasBatches = nodes.knowsOwners() && batchedInFlight >= BulkWriter.WRITES_PER_BATCH;
        BulkWriter<Line> batches =
                new BulkWriter<>(Math.max(batchedInFlight, BulkWriter.WRITES_PER_BATCH), new LineBatches(nodes));
        ProgressBar bar = new ProgressBar(console, "import", "records");
        try {
            bar.follow(settled::get, () -> plan.recordCount() - plan.duplicateCount());
            plan.forEach(ProgressBar.HIDDEN, entry -> {
                throwFirstFailure();
                completed.onStarted(entry.number(), entry.lineNumber());
                Line line = writes.prepare(entry);
                if (hasBatches && line.fitsBatch()) {
                    batches.add(nodes.firstOwner(entry.content().name()), line, OPERATION_BYTES + line.bytes());
                } else {
                    sendAlone(line);
                }
            });
        } catch (CommandFailure failure) {
            firstFailure.compareAndSet(null, failure);
        } finally {
            try (batches) {
                batches.finish();
            }
            // Every write ends, because its attempts and their timeouts are bounded.
            recordPermits.acquireUninterruptibly(maxInFlight);
            threads.shutdown();
            bar.close();
            if (storedImplicitItems) {
                console.note("lines with a sort field were stored as items of collections; to store plain keys, remove"
                        + " that field");
            }
            saveCheckpoint();
        }
        throwFirstFailure();
        checkpoint.delete();
    }

    long rejectedCount() {
        return rejected.get();
    }

    /** Fails if a record was rejected. */
    void requireComplete() {
        CommandFailure first = firstRejection.get();
        if (first != null) {
            throw new CommandFailure(
                    first.exitCode(),
                    "the import is incomplete: it rejected " + rejected + " of the lines, as listed above",
                    first.nextStep());
        }
    }

    private void throwFirstFailure() {
        CommandFailure failure = firstFailure.get();
        if (failure != null) {
            throw failure;
        }
    }

    /** Records failures instead of throwing them, so that the command still waits for the other writes. */
    private final class LineBatches implements BulkWriter.Batches<Line> {
        private final BatchNodes nodes;

        LineBatches(BatchNodes nodes) {
            this.nodes = nodes;
        }

        @Override
        public List<Line> attempt(int turn, List<Line> lines) {
            try {
                return firstFailure.get() == null ? attemptBatch(nodes, turn, lines) : List.of();
            } catch (RuntimeException | Error failure) {
                onFailure(lines.get(0).entry, failure);
                return List.of();
            }
        }

        @Override
        public void writeAlone(int turn, Line line) {
            store(line);
        }

        @Override
        public void writeRest(int turn, List<Line> lines) {
            lines.forEach(ImportRun.this::sendAlone);
        }
    }

    /** Returns the lines that another batch may settle. */
    private List<Line> attemptBatch(BatchNodes nodes, int turn, List<Line> lines) {
        ArrayNode operations = Json.array();
        lines.forEach(line -> operations.add(line.toOperation()));
        JsonNode results = Json.array();
        boolean isRefused;
        try {
            BatchNodes.Response response = nodes.send(turn, operations);
            results = response.results();
            isRefused = response.batch().isBusy() || response.batch().status() / 100 == 4;
        } catch (CommandFailure noResponse) {
            isRefused = noResponse instanceof NodeHttp.NoNodeReachable;
        }
        List<Line> pending = new ArrayList<>();
        for (int i = 0; i < lines.size(); i++) {
            Line line = lines.get(i);
            switch (line.onResult(results.path(i), isRefused)) {
                case STORED -> onStored(line.entry);
                case NEEDS_SINGLE_REQUESTS -> sendAlone(line);
                case PENDING -> pending.add(line);
            }
        }
        return pending;
    }

    /** Blocks while too many single requests are in flight, which also holds back the batches. */
    private void sendAlone(Line line) {
        int bytes = Math.min(MAX_BYTES_IN_FLIGHT, line.bytes());
        bytePermits.acquireUninterruptibly(bytes);
        recordPermits.acquireUninterruptibly();
        boolean hasStopped = firstFailure.get() != null;
        threads.execute(() -> {
            try {
                if (!hasStopped) {
                    store(line);
                }
            } finally {
                bytePermits.release(bytes);
                recordPermits.release();
            }
        });
    }

    private void store(Line line) {
        try {
            line.store();
            onStored(line.entry);
        } catch (RuntimeException | Error failure) {
            onFailure(line.entry, failure);
        }
    }

    private void onStored(ImportPlan.Entry entry) {
        if (entry.content().implicitItem()) {
            storedImplicitItems = true;
        }
        onSettled(entry);
    }

    private void onFailure(ImportPlan.Entry entry, Throwable cause) {
        String line = "line " + entry.lineNumber() + ": ";
        String key = " (key " + InputErrors.quote(entry.content().name().toString()) + ")";
        if (cause instanceof RejectedRecord rejection) {
            firstRejection.compareAndSet(null, rejection);
            rejected.incrementAndGet();
            console.warn(line + rejection.getMessage() + key);
            onSettled(entry);
        } else if (cause instanceof CommandFailure known) {
            firstFailure.compareAndSet(
                    null, new CommandFailure(known.exitCode(), line + known.getMessage() + key, known.nextStep()));
        } else {
            firstFailure.compareAndSet(null, new CommandFailure(ExitCodes.ERROR, line + cause + key));
        }
    }

    private synchronized void onSettled(ImportPlan.Entry entry) {
        completed.onDone(entry.number());
        if (settled.incrementAndGet() % CHECKPOINT_RECORDS == 0 && System.nanoTime() - checkpointDueNanos >= 0) {
            saveCheckpoint();
            checkpointDueNanos = System.nanoTime() + CHECKPOINT_NANOS;
        }
    }

    /** The checkpoint never passes a rejected record or a skipped key, which a token that cannot read could not detect. */
    private void saveCheckpoint() {
        long records = completed.lastNumber();
        long line = completed.offset();
        if (records > resumption.savedRecords() && firstRejection.get() == null && !skipExisting) {
            Properties properties = new Properties();
            properties.setProperty("started", Long.toString(resumption.started().toEpochMilli()));
            properties.setProperty("records", Long.toString(records));
            properties.setProperty("line", Long.toString(line));
            checkpoint.save(properties);
        }
    }
}
