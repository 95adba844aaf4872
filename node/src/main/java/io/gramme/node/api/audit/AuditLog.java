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
    private static final long FILE_BYTES = 1 << 20;
    private static final String SUFFIX = ".jsonl";

    private final Files files;
    private final SerialExecutor disk;
    private final long fileBytes;
    private Files.@Nullable AppendFile open;
    private boolean failing;

    /** @param disk the executor for blocking file I/O */
    public AuditLog(Files files, SerialExecutor disk) {
        this(files, disk, FILE_BYTES);
    }

    /** @param fileBytes the size at which a file is full */
    AuditLog(Files files, SerialExecutor disk, long fileBytes) {
        this.files = files;
        this.disk = disk;
        this.fileBytes = fileBytes;
    }

    /** Appends a line. A write failure is reported in the node's log. */
    public void append(String line) {
        disk.execute(() -> {
            try {
                write(ByteBuffer.wrap((line + "\n").getBytes(StandardCharsets.UTF_8)));
                failing = false;
            } catch (IOException fault) {
                closeFile();
                if (!failing) {
                    LOG.error("cannot write audit events to {}: {}", DIRECTORY, fault.getMessage());
                }
                failing = true;
            }
        });
    }

    /** Closes the current file. The next line starts a new one. */
    public void close() {
        disk.execute(this::closeFile);
    }

    private void write(ByteBuffer line) throws IOException {
        if (open != null && open.position() >= fileBytes) {
            closeFile();
        }
        if (open == null) {
            open = begin();
        }
        open.append(line);
        open.force();
    }

    private Files.AppendFile begin() throws IOException {
        files.createDirectories(DIRECTORY);
        List<String> names = names();
        deleteOldFiles(names);
        long number = names.isEmpty() ? 1 : number(names.get(names.size() - 1)) + 1;
        Files.AppendFile file = files.create(DIRECTORY + "/" + String.format(Locale.ROOT, "%010d", number) + SUFFIX);
        files.forceDirectory(DIRECTORY);
        return file;
    }

    private void deleteOldFiles(List<String> names) throws IOException {
        long bytes = fileBytes;
        int count = 1;
        for (int i = names.size() - 1; i >= 0; i--) {
            String path = DIRECTORY + "/" + names.get(i);
            bytes += files.size(path);
            count++;
            if (bytes > fileBytes * (MAX_BYTES / FILE_BYTES) || count > MAX_FILES) {
                files.delete(path);
            }
        }
    }

    /** Returns the file names, oldest first. */
    private List<String> names() throws IOException {
        return files.list(DIRECTORY).stream()
                .filter(name -> name.matches("\\d{10}\\" + SUFFIX))
                .toList();
    }

    private static long number(String name) {
        return Long.parseLong(name.substring(0, name.length() - SUFFIX.length()));
    }

    private void closeFile() {
        Files.AppendFile file = open;
        open = null;
        if (file != null) {
            try {
                file.close();
            } catch (IOException fault) {
                LOG.warn("cannot close a file in {}: {}", DIRECTORY, fault.getMessage());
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
        disk.execute(() -> {
            Deque<String> found = new ArrayDeque<>();
            try {
                List<String> names = names();
                boolean needsMore = true;
                for (int i = names.size() - 1; i >= 0 && needsMore; i--) {
                    needsMore = take(lines(names.get(i)), filter, limit, found);
                }
            } catch (IOException fault) {
                LOG.error("{} cannot be read: {}", DIRECTORY, fault.getMessage());
            }
            onLines.accept(new ArrayList<>(found));
        });
    }

    /** Collects lines from the end. Returns whether to continue with older files. */
    private static boolean take(List<String> lines, Predicate<String> filter, int limit, Deque<String> found) {
        for (int i = lines.size() - 1; i >= 0; i--) {
            if (found.size() == limit || !filter.test(lines.get(i))) {
                return false;
            }
            found.addFirst(lines.get(i));
        }
        return true;
    }

    private List<String> lines(String name) throws IOException {
        try (Files.ReadFile file = files.open(DIRECTORY + "/" + name)) {
            ByteBuffer bytes = ByteBuffer.allocate(Math.toIntExact(file.size()));
            file.read(0, bytes);
            String text = new String(bytes.array(), 0, bytes.position(), StandardCharsets.UTF_8);
            int end = text.lastIndexOf('\n');
            return end < 0 ? List.of() : List.of(text.substring(0, end).split("\n", -1));
        }
    }
}
