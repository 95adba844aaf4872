package io.gramme.cli.data;

import io.gramme.cli.command.CommandFailure;
import io.gramme.cli.command.ExitCodes;
import io.gramme.cli.output.Console;
import io.gramme.cli.output.ProgressBar;
import java.io.IOException;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/**
 * Imports the lines of an input, with a bounded number of lines in flight. The calling thread reads the input;
 * responses arrive on the client's event loops. The first line that cannot be parsed or written ends the import, which
 * can later resume after the last contiguous stored line.
 */
final class ImportRun {
    private static final long CHECKPOINT_LINES = 500;

    /**
     * The options of an import.
     *
     * @param runId identifies the import across resumptions; request ids are derived from it
     * @param bucket overrides the lines' buckets, unless {@code null}
     * @param replace whether to overwrite strong keys and documents that have another value
     * @param maxInFlight the maximum number of lines in flight
     */
    record Settings(
            String runId,
            @Nullable String bucket,
            ImportLine.Conversion conversion,
            boolean skipExisting,
            boolean replace,
            int maxInFlight,
            @Nullable Integer w) {}

    /** Receives periodic checkpoints. */
    interface CheckpointListener {
        /**
         * Saves a checkpoint.
         *
         * @param bytes the offset up to which all lines are complete
         * @param lines the number of lines before that offset
         */
        void onCheckpoint(long bytes, long lines);
    }

    private final ImportWrites writes;
    private final Settings settings;
    private final Console console;
    private final Semaphore permits;
    private final Set<String> ignoredFields = new ConcurrentSkipListSet<>();
    private final AtomicReference<@Nullable CommandFailure> firstFailure = new AtomicReference<>();
    private volatile boolean storedImplicitItems;

    ImportRun(ImportWrites writes, Settings settings, Console console) {
        this.writes = writes;
        this.settings = settings;
        this.console = console;
        this.permits = new Semaphore(settings.maxInFlight());
    }

    /**
     * Runs the import.
     *
     * @param in positioned at the first line to import
     * @param totalBytes the size of the input in bytes, or 0 if unknown
     * @return the number of non-blank lines
     */
    long run(LineInput in, long totalBytes, ProgressBar bar, CheckpointListener listener) throws IOException {
        CompletedPrefix acknowledged = new CompletedPrefix(in.offset(), in.lineNumber());
        long lines = 0;
        try {
            String line = readLine(in);
            while (line != null && firstFailure.get() == null) {
                permits.acquire();
                acknowledged.onStarted(in.lineNumber(), in.offset());
                if (line.isBlank()) {
                    acknowledged.onDone(in.lineNumber());
                    permits.release();
                } else {
                    lines++;
                    send(line, in.lineNumber(), acknowledged);
                }
                bar.show(acknowledged.offset(), totalBytes);
                if (in.lineNumber() % CHECKPOINT_LINES == 0) {
                    listener.onCheckpoint(acknowledged.offset(), acknowledged.lastNumber());
                }
                line = readLine(in);
            }
            if (!permits.tryAcquire(
                    settings.maxInFlight(), writes.maxWriteDuration().toMillis(), TimeUnit.MILLISECONDS)) {
                throw new CommandFailure(ExitCodes.TIMEOUT, "timed out waiting for the responses to the last writes");
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new CommandFailure(ExitCodes.ERROR, "interrupted", "run the same command again to resume");
        } finally {
            if (storedImplicitItems) {
                console.note("lines with a sort field were stored as items of collections; to store plain keys, remove"
                        + " that field");
            }
            listener.onCheckpoint(acknowledged.offset(), acknowledged.lastNumber());
        }
        CommandFailure failure = firstFailure.get();
        if (failure != null) {
            throw failure;
        }
        return lines;
    }

    /** Reads the next line. An unreadable line ends the import but lets the writes in flight finish. */
    private @Nullable String readLine(LineInput in) throws IOException {
        try {
            return in.next();
        } catch (CommandFailure undecodable) {
            firstFailure.compareAndSet(null, undecodable);
            return null;
        }
    }

    private void send(String text, long lineNumber, CompletedPrefix acknowledged) {
        CompletableFuture<Void> written;
        try {
            ImportLine line = ImportLine.read(text, settings.bucket(), this::onIgnoredField)
                    .convert(settings.conversion());
            written = writes.write(line, text);
            if (line.implicitItem()) {
                written = written.thenRun(() -> storedImplicitItems = true);
            }
        } catch (IllegalArgumentException invalid) {
            written = CompletableFuture.failedFuture(new CommandFailure(
                    ExitCodes.ERROR,
                    String.valueOf(invalid.getMessage()),
                    "correct it and run the same command again"));
        }
        written.whenComplete((done, failure) -> {
            if (failure == null) {
                acknowledged.onDone(lineNumber);
            } else {
                firstFailure.compareAndSet(null, lineFailure(lineNumber, failure));
            }
            permits.release();
        });
    }

    private static CommandFailure lineFailure(long lineNumber, Throwable failure) {
        Throwable cause =
                failure instanceof CompletionException && failure.getCause() != null ? failure.getCause() : failure;
        return cause instanceof CommandFailure commandFailure
                ? new CommandFailure(
                        commandFailure.exitCode(),
                        "line " + lineNumber + ": " + commandFailure.getMessage(),
                        commandFailure.nextStep())
                : new CommandFailure(ExitCodes.ERROR, "line " + lineNumber + ": " + cause);
    }

    private void onIgnoredField(String field) {
        if (ignoredFields.add(field)) {
            console.warn("ignoring the unknown field " + field);
        }
    }
}
