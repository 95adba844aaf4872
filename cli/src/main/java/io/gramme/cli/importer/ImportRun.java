package io.gramme.cli.importer;

import io.gramme.cli.command.CommandFailure;
import io.gramme.cli.command.ExitCodes;
import io.gramme.cli.data.ResumeCheckpoint;
import io.gramme.cli.output.Console;
import java.io.IOException;
import java.time.Duration;
import java.util.Objects;
import java.util.Properties;
import java.util.UUID;
import java.util.concurrent.CompletionException;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/**
 * Writes the records of a plan, with bounds on the records and bytes in flight. A {@link RejectedRecord} is reported
 * and passed over. Any other failure ends the import, which can later resume after the last contiguous stored record.
 */
final class ImportRun {
    private static final long CHECKPOINT_RECORDS = 500;
    private static final int MAX_BYTES_IN_FLIGHT = 16 << 20;

    /** Identifies the import across resumptions. */
    final String id;

    private final ResumeCheckpoint checkpoint;
    private final Console console;
    private final int maxInFlight;
    private final Semaphore recordPermits;
    private final Semaphore bytePermits = new Semaphore(MAX_BYTES_IN_FLIGHT);
    private final long resumedRecords;

    /** Its pieces are records, and its offsets are line numbers. */
    private final CompletedPrefix completed;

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
        Properties saved = Objects.requireNonNullElseGet(checkpoint.load(), Properties::new);
        this.id = saved.getProperty("run", UUID.randomUUID().toString());
        this.resumedRecords = Long.parseLong(saved.getProperty("records", "0"));
        this.completed = new CompletedPrefix(Long.parseLong(saved.getProperty("line", "0")), resumedRecords);
    }

    /** @param maxWriteDuration how long to wait for the last responses */
    void run(ImportPlan plan, ImportWrites writes, Duration maxWriteDuration) throws IOException {
        if (resumedRecords > 0) {
            console.note("resuming after line " + completed.offset());
        }
        try {
            plan.forEach("import", entry -> send(entry, writes));
        } catch (CommandFailure failure) {
            firstFailure.compareAndSet(null, failure);
        } finally {
            if (!awaitResponses(maxWriteDuration)) {
                firstFailure.compareAndSet(
                        null,
                        new CommandFailure(
                                ExitCodes.TIMEOUT, "timed out waiting for the responses to the last writes"));
            }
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

    private void send(ImportPlan.Entry entry, ImportWrites writes) {
        if (entry.number() <= resumedRecords) {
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
            writes.write(entry).whenComplete((done, failure) -> {
                onResult(entry, failure);
                bytePermits.release(bytes);
                recordPermits.release();
            });
        } catch (RuntimeException notSent) {
            recordPermits.release();
            throw notSent;
        }
        if (++started % CHECKPOINT_RECORDS == 0) {
            saveCheckpoint();
        }
    }

    private void onResult(ImportPlan.Entry entry, @Nullable Throwable failure) {
        if (failure == null) {
            if (entry.content().implicitItem()) {
                storedImplicitItems = true;
            }
            completed.onDone(entry.number());
            return;
        }
        Throwable cause =
                failure instanceof CompletionException && failure.getCause() != null ? failure.getCause() : failure;
        String line = "line " + entry.lineNumber() + ": ";
        if (cause instanceof RejectedRecord rejection) {
            firstRejection.compareAndSet(null, rejection);
            rejected.incrementAndGet();
            console.warn(line + rejection.getMessage());
            completed.onDone(entry.number());
        } else if (cause instanceof CommandFailure known) {
            firstFailure.compareAndSet(
                    null, new CommandFailure(known.exitCode(), line + known.getMessage(), known.nextStep()));
        } else {
            firstFailure.compareAndSet(null, new CommandFailure(ExitCodes.ERROR, line + cause));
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

    private boolean awaitResponses(Duration timeout) {
        try {
            return recordPermits.tryAcquire(maxInFlight, timeout.toMillis(), TimeUnit.MILLISECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return false;
        }
    }
}
