package io.gramme.cli.importer;

import io.gramme.cli.api.KeyName;
import io.gramme.cli.command.CommandFailure;
import io.gramme.cli.command.ExitCodes;
import io.gramme.cli.data.ResumeCheckpoint;
import io.gramme.cli.output.Console;
import java.io.IOException;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Properties;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Writes the records of a plan, with bounds on the records and bytes in flight. A {@link RejectedRecord} is reported
 * and passed over. Any other failure ends the import, which can later resume after the last contiguous stored record.
 */
final class ImportRun {
    private static final long CHECKPOINT_RECORDS = 500;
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

    /** Its pieces are records, and its offsets are line numbers. */
    private CompletedPrefix completed = new CompletedPrefix(0, 0);

    private final AtomicReference<@Nullable CommandFailure> firstFailure = new AtomicReference<>();
    private final AtomicReference<@Nullable CommandFailure> firstRejection = new AtomicReference<>();
    private final AtomicLong rejected = new AtomicLong();
    private long started;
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

    void run(ImportPlan plan, ImportWrites writes) throws IOException {
        try {
            plan.forEach("import", entry -> send(entry, writes));
        } catch (CommandFailure failure) {
            firstFailure.compareAndSet(null, failure);
        } finally {
            // Every write ends, because its attempts and their timeouts are bounded.
            recordPermits.acquireUninterruptibly(maxInFlight);
            threads.shutdown();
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

    private void send(ImportPlan.Entry entry, ImportWrites writes) {
        if (entry.number() <= resumedRecords) {
            importedEarlier++;
            return;
        }
        int bytes = (int) Math.min(
                MAX_BYTES_IN_FLIGHT,
                entry.content().values().stream()
                        .mapToLong(value -> value.bytes().length)
                        .sum());
        try {
            bytePermits.acquire(bytes);
            recordPermits.acquire();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new CommandFailure(ExitCodes.ERROR, "interrupted", "run the same command again to resume");
        }
        try {
            throwFirstFailure();
            completed.onStarted(entry.number(), entry.lineNumber());
            Supplier<CompletableFuture<Void>> write = writes.prepare(entry, threads);
            CompletableFuture.completedFuture(write).thenCompose(Supplier::get).whenComplete((stored, failure) -> {
                try {
                    if (failure == null) {
                        onStored(entry);
                    } else {
                        onFailure(
                                entry,
                                failure instanceof CompletionException && failure.getCause() != null
                                        ? failure.getCause()
                                        : failure);
                    }
                } finally {
                    bytePermits.release(bytes);
                    recordPermits.release();
                }
            });
        } catch (RuntimeException notSent) {
            recordPermits.release();
            throw notSent;
        }
        if (++started % CHECKPOINT_RECORDS == 0) {
            saveCheckpoint();
        }
    }

    private void onStored(ImportPlan.Entry entry) {
        if (entry.content().implicitItem()) {
            storedImplicitItems = true;
        }
        completed.onDone(entry.number());
    }

    private void onFailure(ImportPlan.Entry entry, Throwable cause) {
        String line = "line " + entry.lineNumber() + ": ";
        String key = " (key " + InputErrors.quote(entry.content().name().toString()) + ")";
        if (cause instanceof RejectedRecord rejection) {
            firstRejection.compareAndSet(null, rejection);
            rejected.incrementAndGet();
            console.warn(line + rejection.getMessage() + key);
            completed.onDone(entry.number());
        } else if (cause instanceof CommandFailure known) {
            firstFailure.compareAndSet(
                    null, new CommandFailure(known.exitCode(), line + known.getMessage() + key, known.nextStep()));
        } else {
            firstFailure.compareAndSet(null, new CommandFailure(ExitCodes.ERROR, line + cause + key));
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
