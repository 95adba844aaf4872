package io.gramme.cli.importer;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import io.gramme.cli.api.KeyName;
import io.gramme.cli.api.NodeHttp;
import io.gramme.cli.command.CommandFailure;
import io.gramme.cli.command.ExitCodes;
import io.gramme.cli.data.BatchNodes;
import io.gramme.cli.data.BulkWriter;
import io.gramme.cli.data.ResumeCheckpoint;
import io.gramme.cli.importer.ImportWrites.Batched;
import io.gramme.cli.importer.ImportWrites.Line;
import io.gramme.cli.output.Console;
import io.gramme.cli.output.Json;
import io.gramme.cli.output.ProgressBar;
import java.io.IOException;
import java.net.HttpURLConnection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Properties;
import java.util.UUID;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/**
 * Writes the records of a plan, with bounds on the records and bytes in flight. A {@link RejectedRecord} is reported
 * and passed over. Any other failure ends the import, which can later resume after the last contiguous stored record.
 *
 * <p>Most records create a new key, which a batch does in one attempt. An unsettled record continues with
 * single requests, which alone retry, compare and report failures.
 */
final class ImportRun {
    private static final long CHECKPOINT_RECORDS = 500;
    private static final long CHECKPOINT_NANOS = 250_000_000;
    private static final int OPERATION_BYTES = 200;
    private static final int MAX_BYTES_IN_FLIGHT = 16 << 20;

    private final ResumeCheckpoint checkpoint;
    private final Console console;
    private final int maxInFlight;
    private final Semaphore recordPermits;
    private final Semaphore bytePermits = new Semaphore(MAX_BYTES_IN_FLIGHT);
    private final ExecutorService threads = Executors.newCachedThreadPool();
    private final Properties saved;

    /** The last record of each bucket that the checkpoint covers. */
    private final Map<String, KeyName> lastSavedRecords = new HashMap<>();

    private String id = UUID.randomUUID().toString();
    private long checkedRecords;
    private long resumedRecords;
    private long importedEarlier;
    private volatile long resumedDuplicates;

    /** Its pieces are records, and its offsets are line numbers. */
    private CompletedPrefix completed = new CompletedPrefix(0, 0);

    private final AtomicReference<@Nullable CommandFailure> firstFailure = new AtomicReference<>();
    private final AtomicReference<@Nullable CommandFailure> firstRejection = new AtomicReference<>();
    private final AtomicLong rejected = new AtomicLong();
    private final AtomicLong settled = new AtomicLong();
    private long checkpointDueNanos = System.nanoTime();
    private volatile boolean storedImplicitItems;

    ImportRun(ResumeCheckpoint checkpoint, int maxInFlight, Console console) {
        this.checkpoint = checkpoint;
        this.console = console;
        this.maxInFlight = maxInFlight;
        this.recordPermits = new Semaphore(maxInFlight);
        this.saved = checkpoint.load();
        this.resumedRecords = Long.parseLong(saved.getProperty("records", "0"));
    }

    /** Receives the key of every record, in order, before {@link #start}. */
    void onChecked(KeyName name) {
        if (++checkedRecords <= resumedRecords) {
            lastSavedRecords.put(name.bucket(), name);
        }
    }

    /**
     * Resumes from the checkpoint, unless a bucket has been cleared since, and returns the run's id.
     *
     * <p>The id is new, because a node acknowledges a repeated request id even if the value has been deleted. Instead,
     * the import recognizes its earlier writes by reading them. Only a token that cannot read needs the earlier id.
     */
    String start(ImportRequests requests) throws IOException {
        boolean canRead = true;
        for (KeyName name : lastSavedRecords.values()) {
            Optional<Boolean> exists = requests.exists(name);
            canRead &= exists.isPresent();
            if (!exists.orElse(true)) {
                console.note("starting over, because " + InputErrors.quote(name.toString()) + " is not stored");
                resumedRecords = 0;
                checkpoint.delete();
                return id;
            }
        }
        if (!canRead) {
            console.warn("the token cannot read, so the import assumes that the values of its last run still exist");
            id = saved.getProperty("run", id);
        }
        if (resumedRecords > 0) {
            completed = new CompletedPrefix(Long.parseLong(saved.getProperty("line", "0")), resumedRecords);
            console.note("resuming after line " + completed.offset());
        }
        return id;
    }

    void run(ImportPlan plan, ImportWrites writes, BatchNodes nodes, int batchedInFlight) throws IOException {
        boolean hasBatches = nodes.knowsOwners() && batchedInFlight >= BulkWriter.WRITES_PER_BATCH;
        BulkWriter<Line> batches =
                new BulkWriter<>(Math.max(batchedInFlight, BulkWriter.WRITES_PER_BATCH), (owner, lines) -> {
                    // A failure must not keep the command from waiting for the other writes.
                    try {
                        sendBatch(nodes, owner, lines, writes);
                    } catch (RuntimeException | Error failure) {
                        onFailure(lines.get(0).entry, failure);
                    }
                });
        ProgressBar bar = new ProgressBar(console, "import", "records");
        long total = plan.recordCount() - resumedRecords;
        try {
            bar.follow(settled::get, () -> total - (plan.duplicateCount() - resumedDuplicates));
            plan.forEach(ProgressBar.HIDDEN, entry -> {
                Line line = begin(entry, writes);
                if (line != null && hasBatches && line.fitsBatch()) {
                    batches.add(nodes.firstOwner(entry.content().name()), line, OPERATION_BYTES + line.bytes());
                } else if (line != null) {
                    sendAlone(line, Batched.NOTHING);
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
        CommandFailure failure = firstFailure.get();
        // The user may settle a conflict by changing the bucket, so the next run checks every record.
        if (failure == null || failure.exitCode() == ExitCodes.CONFLICT) {
            checkpoint.delete();
        }
        throwFirstFailure();
    }

    /** The number of records that were passed over because the checkpoint covers them. */
    long resumedCount() {
        return importedEarlier;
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

    /** Returns {@code null} if an earlier run has imported the record. */
    private @Nullable Line begin(ImportPlan.Entry entry, ImportWrites writes) {
        if (entry.number() <= resumedRecords) {
            importedEarlier++;
            resumedDuplicates = entry.number() - importedEarlier;
            return null;
        }
        throwFirstFailure();

        completed.onStarted(entry.number(), entry.lineNumber());
        return writes.prepare(entry);
    }

    private void sendBatch(BatchNodes nodes, int owner, List<Line> lines, ImportWrites writes) {
        if (firstFailure.get() != null) {
            return;
        }
        ArrayNode operations = Json.array();
        lines.forEach(line -> operations.add(line.toOperation()));
        JsonNode results = Json.array();
        boolean isRefused;
        try {
            BatchNodes.Response response = nodes.send(owner, operations);
            results = response.results();
            isRefused = response.batch().isBusy() || response.batch().status() / 100 == 4;
        } catch (CommandFailure noResponse) {
            isRefused = noResponse instanceof NodeHttp.NoNodeReachable;
        }
        for (int i = 0; i < lines.size(); i++) {
            int status = results.path(i).path("status").asInt();
            if (status == HttpURLConnection.HTTP_NO_CONTENT) {
                writes.written.incrementAndGet();
                onStored(lines.get(i).entry);
            } else if (status == ImportRequests.HTTP_PRECONDITION_FAILED) {
                sendAlone(lines.get(i), Batched.KEY_EXISTS);
            } else {
                String outcome = results.path(i).at("/problem/outcome").asText(status / 100 == 4 ? "none" : "");
                sendAlone(lines.get(i), isRefused || outcome.equals("none") ? Batched.NOTHING : Batched.UNKNOWN);
            }
        }
    }

    /** Blocks while too many single requests are in flight, which also holds back the batches. */
    private void sendAlone(Line line, Batched batched) {
        int bytes = Math.min(MAX_BYTES_IN_FLIGHT, line.bytes());
        bytePermits.acquireUninterruptibly(bytes);
        recordPermits.acquireUninterruptibly();
        boolean hasStopped = firstFailure.get() != null;
        threads.execute(() -> {
            try {
                if (!hasStopped) {
                    line.store(batched);
                    onStored(line.entry);
                }
            } catch (RuntimeException | Error failure) {
                onFailure(line.entry, failure);
            } finally {
                bytePermits.release(bytes);
                recordPermits.release();
            }
        });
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

    /** The checkpoint never passes a rejected record, because a resumed import would then report success. */
    private void saveCheckpoint() {
        long records = completed.lastNumber();
        long line = completed.offset();
        if (records > 0 && firstRejection.get() == null) {
            Properties properties = new Properties();
            properties.setProperty("run", id);
            properties.setProperty("records", Long.toString(records));
            properties.setProperty("line", Long.toString(line));
            checkpoint.save(properties);
        }
    }
}
