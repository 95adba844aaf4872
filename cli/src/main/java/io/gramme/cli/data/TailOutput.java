package io.gramme.cli.data;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.gramme.cli.api.CliContext;
import io.gramme.cli.api.PrintableName;
import io.gramme.cli.command.CommandFailure;
import io.gramme.cli.output.Console;
import io.gramme.cli.output.Json;
import io.gramme.client.Change;
import io.gramme.client.ChangePage;
import io.gramme.client.transport.StoredJson;
import java.io.IOException;
import java.io.PrintStream;
import java.io.UncheckedIOException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;

/**
 * Prints the pages of a change feed, and keeps the cursor file from getting ahead of stdout. One thread prints; a
 * shutdown hook may call {@link #onShutdown}.
 */
final class TailOutput implements AutoCloseable {
    /** How long Ctrl-C waits for the current page. It takes longer only if nothing reads stdout. */
    private static final int SHUTDOWN_TIMEOUT_SECONDS = 2;

    private static final int LABEL_WIDTH = 9;

    /** Fair, so that the shutdown hook gets it before the next page. */
    private final ReentrantLock lock = new ReentrantLock(true);

    private final CliContext cli;
    private final PrintStream out;
    private final String bucket;
    private final @Nullable CursorFile cursorFile;

    TailOutput(CliContext cli, String bucket, @Nullable CursorFile cursorFile) {
        this.cli = cli;
        this.out = cli.console().out();
        this.bucket = bucket;
        this.cursorFile = cursorFile;
    }

    void print(ChangePage<?, ?> page) {
        lock.lock();
        try {
            // If this page cannot be written, the reader of a pipe may not have read the previous ones either.
            if (cursorFile != null) {
                cursorFile.discard();
            }
            page.forEach(this::print);
            if (page.synced() && !cli.console().isTable()) {
                cli.console().event(Json.object().put("type", "synced"));
            }
            out.flush();
            if (page.synced()) {
                cli.console().note("the initial copy is complete");
            }
            if (cursorFile != null) {
                cursorFile.advance(page.cursor());
            }
        } finally {
            lock.unlock();
        }
    }

    private void print(Change<?, ?> change) {
        String json = change.json();
        switch (cli.format) {
            case table -> printReadable(parse(json));
            case yaml -> cli.console().event(parse(json));
            // In a pipe, stored JSON keeps its exact text.
            case json, ndjson -> out.println(Console.isTerminal() ? PrintableName.escapeControls(json) : json);
        }
    }

    private void printReadable(ObjectNode event) {
        String label = event.path("reason").asText("value");
        String linePrefix = label
                + " ".repeat(Math.max(1, LABEL_WIDTH - label.length()))
                + PrintableName.of(event.put("bucket", bucket));
        JsonNode siblings = event.path("siblings");
        if (siblings.isEmpty()) {
            out.println(linePrefix);
        }
        for (int i = 0; i < siblings.size(); i++) {
            String suffix = siblings.size() == 1 ? "" : " (sibling " + (i + 1) + " of " + siblings.size() + ")";
            out.println(
                    linePrefix + suffix + "  " + PrintableName.escapeControls(GetCommand.formatValue(siblings.get(i))));
        }
    }

    private static ObjectNode parse(String json) {
        try {
            return (ObjectNode) StoredJson.read(json);
        } catch (IOException invalid) {
            throw new UncheckedIOException(invalid);
        }
    }

    void saveIfDue(long nowNanos) {
        lock.lock();
        try {
            if (cursorFile != null) {
                cursorFile.saveIfDue(nowNanos);
            }
        } finally {
            lock.unlock();
        }
    }

    /** Saves the cursor of the last page. */
    @Override
    public void close() {
        lock.lock();
        try {
            if (cursorFile != null) {
                cursorFile.save();
            }
        } finally {
            lock.unlock();
        }
    }

    /** Waits for the current page and saves its cursor. It keeps the lock, so that no further page is begun. */
    void onShutdown() {
        try {
            if (lock.tryLock(SHUTDOWN_TIMEOUT_SECONDS, TimeUnit.SECONDS)) {
                close();
            }
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
        } catch (CommandFailure notSaved) {
            cli.console().fail(notSaved);
        }
    }
}
