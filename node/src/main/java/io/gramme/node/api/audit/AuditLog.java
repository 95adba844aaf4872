package io.gramme.node.api.audit;

import io.gramme.node.base.runtime.Files;
import io.gramme.node.base.runtime.SerialExecutor;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Locale;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * An append-only log of text lines, each fsynced before the next is written. A process starts a new file with its first
 * line and whenever the current file is full; the oldest files are then deleted. A line truncated by a crash is
 * ignored. Thread-safe: all I/O runs on one serial executor.
 */
public final class AuditLog {
    /** The location of the files within the data directory. */
    public static final String DIRECTORY = "audit";

    /** The maximum total size of the files, which the last line may exceed. */
    public static final long MAX_BYTES = 16 << 20;
    /** The maximum number of files, which matters if many processes each write only a few lines. */
    static final int MAX_FILES = 256;

    private static final Logger LOG = LoggerFactory.getLogger("io.gramme.audit");
    private static final long MAX_FILE_BYTES = 1 << 20;
    private static final String SUFFIX = ".jsonl";

    private final Files files;
    private final SerialExecutor ioExecutor;
    private final long maxFileBytes;
    private Files.@Nullable AppendFile open;
    private volatile boolean failing;

    /** @param ioExecutor the executor for blocking file I/O */
    public AuditLog(Files files, SerialExecutor ioExecutor) {
        this(files, ioExecutor, MAX_FILE_BYTES);
    }

    /** @param maxFileBytes the size at which a file is full */
    AuditLog(Files files, SerialExecutor ioExecutor, long maxFileBytes) {
        this.files = files;
        this.ioExecutor = ioExecutor;
        this.maxFileBytes = maxFileBytes;
    }

    /** Appends a line. A write failure is reported in the node's log. */
    public void append(String line) {
        ioExecutor.execute(() -> {
            try {
                write(ByteBuffer.wrap((line + "\n").getBytes(StandardCharsets.UTF_8)));
                failing = false;
            } catch (IOException e) {
                closeFile();
                if (!failing) {
                    LOG.error("cannot write audit events to {}: {}", DIRECTORY, e.getMessage());
                }
                failing = true;
            }
        });
    }

    /** Whether the last line could not be written. */
    public boolean isFailing() {
        return failing;
    }

    /** Closes the current file. The next line starts a new one. */
    public void close() {
        ioExecutor.execute(this::closeFile);
    }

    private void write(ByteBuffer line) throws IOException {
        if (open != null && open.position() >= maxFileBytes) {
            closeFile();
        }
        if (open == null) {
            open = startNewFile();
        }
        open.append(line);
        open.force();
    }

    private Files.AppendFile startNewFile() throws IOException {
        files.createDirectories(DIRECTORY);
        List<String> names = listFileNames();
        deleteOldFiles(names);
        long number = names.isEmpty() ? 1 : fileNumber(names.get(names.size() - 1)) + 1;
        Files.AppendFile file = files.create(DIRECTORY + "/" + String.format(Locale.ROOT, "%010d", number) + SUFFIX);
        files.forceDirectory(DIRECTORY);
        return file;
    }

    private void deleteOldFiles(List<String> names) throws IOException {
        long totalBytes = maxFileBytes;
        int count = 1;
        for (int i = names.size() - 1; i >= 0; i--) {
            String path = DIRECTORY + "/" + names.get(i);
            totalBytes += files.size(path);
            count++;
            if (totalBytes > maxFileBytes * (MAX_BYTES / MAX_FILE_BYTES) || count > MAX_FILES) {
                files.delete(path);
            }
        }
    }

    /** Returns the file names, oldest first. */
    private List<String> listFileNames() throws IOException {
        return files.list(DIRECTORY).stream()
                .filter(name -> name.matches("\\d{10}\\" + SUFFIX))
                .toList();
    }

    private static long fileNumber(String name) {
        return Long.parseLong(name.substring(0, name.length() - SUFFIX.length()));
    }

    private void closeFile() {
        Files.AppendFile file = open;
        open = null;
        if (file != null) {
            try {
                file.close();
            } catch (IOException e) {
                LOG.warn("cannot close a file in {}: {}", DIRECTORY, e.getMessage());
            }
        }
    }

    /**
     * Reads the newest lines, stopping at the first one that the predicate rejects.
     *
     * @param filter tested against the newest line first
     * @param limit the maximum number of lines
     * @param onLines receives the lines on the executor, oldest first; unreadable lines are omitted
     */
    public void read(Predicate<String> filter, int limit, Consumer<List<String>> onLines) {
        ioExecutor.execute(() -> {
            Deque<String> collected = new ArrayDeque<>();
            try {
                List<String> names = listFileNames();
                boolean needsMore = true;
                for (int i = names.size() - 1; i >= 0 && needsMore; i--) {
                    needsMore = collectFromEnd(readLines(names.get(i)), filter, limit, collected);
                }
            } catch (IOException e) {
                LOG.error("{} cannot be read: {}", DIRECTORY, e.getMessage());
            }
            onLines.accept(new ArrayList<>(collected));
        });
    }

    /** Collects lines from the end. Returns whether to continue with older files. */
    private static boolean collectFromEnd(
            List<String> lines, Predicate<String> filter, int limit, Deque<String> collected) {
        for (int i = lines.size() - 1; i >= 0; i--) {
            if (collected.size() == limit || !filter.test(lines.get(i))) {
                return false;
            }
            collected.addFirst(lines.get(i));
        }
        return true;
    }

    private List<String> readLines(String name) throws IOException {
        try (Files.ReadFile file = files.open(DIRECTORY + "/" + name)) {
            ByteBuffer bytes = ByteBuffer.allocate(Math.toIntExact(file.size()));
            file.read(0, bytes);
            String text = new String(bytes.array(), 0, bytes.position(), StandardCharsets.UTF_8);
            int end = text.lastIndexOf('\n');
            return end < 0 ? List.of() : List.of(text.substring(0, end).split("\n", -1));
        }
    }
}
