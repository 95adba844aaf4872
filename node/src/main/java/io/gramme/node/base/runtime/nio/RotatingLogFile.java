package io.gramme.node.base.runtime.nio;

import java.io.FileOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;

/**
 * A log file of bounded size. When it is full, it is copied to {@code NAME.1} and truncated. It is not renamed, because
 * the process's standard error may be appending to it as well, with the JVM's own messages. Writes never fail: on a
 * full disk lines are lost, but logging resumes afterwards. Thread-safe.
 */
public final class RotatingLogFile extends OutputStream {
    /** The size at which the node's log is rotated. */
    public static final long NODE_LOG_BYTES = 16 << 20;

    private final Path path;
    private final long maxBytes;
    /** Not a channel, which would be closed if a logging thread is interrupted. */
    private FileOutputStream out;

    public RotatingLogFile(Path path, long maxBytes) throws IOException {
        this.path = path;
        this.maxBytes = maxBytes;
        this.out = new FileOutputStream(path.toFile(), true);
    }

    /** Opens the path again, after another program has moved the file away. On failure, the old file stays in use. */
    public synchronized void reopen() throws IOException {
        FileOutputStream old = out;
        out = new FileOutputStream(path.toFile(), true);
        old.close();
    }

    @Override
    public void write(int b) {
        write(new byte[] {(byte) b}, 0, 1);
    }

    @Override
    public synchronized void write(byte[] bytes, int from, int length) {
        try {
            long size = path.toFile().length();
            if (size > 0 && size + length > maxBytes) {
                rotate();
            }
            out.write(bytes, from, length);
        } catch (IOException e) {
            // There is nowhere to report this, and an exception would stop the appender permanently.
        }
    }

    private void rotate() throws IOException {
        try {
            Files.copy(path, path.resolveSibling(path.getFileName() + ".1"), StandardCopyOption.REPLACE_EXISTING);
        } catch (IOException e) {
            // The bound matters more than the old lines, especially on a full disk.
        }
        new FileOutputStream(path.toFile()).close();
    }

    @Override
    public synchronized void close() throws IOException {
        out.close();
    }
}
