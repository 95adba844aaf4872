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
 * Imports the lines of an input, with up to {@code outstanding} lines in flight. The calling thread reads the input;
 * responses arrive on the client's event loops. The first line that cannot be parsed or written ends the import, which
 * can later resume after the last contiguous stored line.
 */
final class ImportRun {
    private static final long CHECKPOINT_LINES = 500;

    /**
     * The options of an import.
     *
     * @param run identifies the import across resumptions; request ids are derived from it
     * @param bucket overrides the lines' buckets, unless {@code null}
     * @param replace whether to overwrite strong keys and documents that have another value
     * @param outstanding the maximum number of lines in flight
     */
    record Settings(
            String run,
            @Nullable String bucket,
            ImportLine.Conversion conversion,
            boolean skipExisting,
            boolean replace,
            int outstanding,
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
    private final Set<String> unknown = new ConcurrentSkipListSet<>();
    private final AtomicReference<@Nullable CommandFailure> failed = new AtomicReference<>();
    private volatile boolean storedImplicitItems;

    ImportRun(ImportWrites writes, Settings settings, Console console) {
        this.writes = writes;
        this.settings = settings;
        this.console = console;
        this.permits = new Semaphore(settings.outstanding());
    }

    /**
     * Runs the import.
     *
     * @param in positioned at the first line to import
     * @param total the size of the input in bytes, or 0 if unknown
     * @return the number of non-blank lines
     */
    long run(LineInput in, long total, ProgressBar bar, CheckpointListener listener) throws IOException {
        CompletedPrefix acknowledged = new CompletedPrefix(in.offset(), in.number());
        long lines = 0;
        try {
            String line = next(in);
            while (line != null && failed.get() == null) {
                permits.acquire();
                acknowledged.onStarted(in.number(), in.offset());
                if (line.isBlank()) {
                    acknowledged.onDone(in.number());
                    permits.release();
                } else {
                    lines++;
                    send(line, in.number(), acknowledged);
                }
                bar.show(acknowledged.offset(), total);
                if (in.number() % CHECKPOINT_LINES == 0) {
                    listener.onCheckpoint(acknowledged.offset(), acknowledged.number());
                }
                line = next(in);
            }
            if (!permits.tryAcquire(
                    settings.outstanding(), writes.longestWrite().toMillis(), TimeUnit.MILLISECONDS)) {
                throw new CommandFailure(ExitCodes.TIMEOUT, "timed out waiting for the responses to the last writes");
            }
        } catch (InterruptedException stop) {
            Thread.currentThread().interrupt();
            throw new CommandFailure(ExitCodes.ERROR, "interrupted", "run the same command again to resume");
        } finally {
            if (storedImplicitItems) {
                console.note("lines with a sort field were stored as items of collections; to store plain keys, remove"
                        + " that field");
            }
            listener.onCheckpoint(acknowledged.offset(), acknowledged.number());
        }
        CommandFailure first = failed.get();
        if (first != null) {
            throw first;
        }
        return lines;
    }

    /** Reads the next line. An unreadable line ends the import but lets the writes in flight finish. */
    private @Nullable String next(LineInput in) throws IOException {
        try {
            return in.next();
        } catch (CommandFailure noText) {
            failed.compareAndSet(null, noText);
            return null;
        }
    }

    private void send(String text, long number, CompletedPrefix acknowledged) {
        CompletableFuture<Void> all;
        try {
            ImportLine line = ImportLine.read(text, settings.bucket(), this::onIgnoredField)
                    .converted(settings.conversion());
            all = writes.write(line, text);
            if (line.implicitItem()) {
                all = all.thenRun(() -> storedImplicitItems = true);
            }
        } catch (IllegalArgumentException fault) {
            all = CompletableFuture.failedFuture(new CommandFailure(
                    ExitCodes.ERROR, String.valueOf(fault.getMessage()), "correct it and run the same command again"));
        }
        all.whenComplete((done, failure) -> {
            if (failure == null) {
                acknowledged.onDone(number);
            } else {
                failed.compareAndSet(null, of(number, failure));
            }
            permits.release();
        });
    }

    private static CommandFailure of(long number, Throwable failure) {
        Throwable cause =
                failure instanceof CompletionException && failure.getCause() != null ? failure.getCause() : failure;
        return cause instanceof CommandFailure known
                ? new CommandFailure(known.exitCode(), "line " + number + ": " + known.getMessage(), known.next())
                : new CommandFailure(ExitCodes.ERROR, "line " + number + ": " + cause);
    }

    private void onIgnoredField(String field) {
        if (unknown.add(field)) {
            console.warn("ignoring the unknown field " + field);
        }
    }
}
